/* ifname.c: the interface names that objects make or mean on a node.
 *
 * Owns only names. Knows nothing of which interfaces a host has. */
#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "base/name.h"
#include "intent/ifname.h"
#include "intent/intent_inner.h"
#include "intent/kinds/role.h"

enum { DEVICE_DIGITS = 8, PEER_STEM_MAX = 11 };

static const char DEVICE_PREFIX[] = "vx-", PEER_SUFFIX[] = "-gst";

char *ifname_key(const char *name, char ret_key[IFNAME_KEY])
{
    size_t n = 0;
    if (name_is_long(name))
        return ifname_derive(name, "", ret_key);
    for (; name[n] && n + 1 < IFNAME_KEY; n++)
        ret_key[n] = (char)tolower((unsigned char)name[n]);
    ret_key[n] = 0;
    return ret_key;
}

char *ifname_of_overlay(const object_id *overlay, char ret_name[IFNAME_BYTES])
{
    snprintf(ret_name, IFNAME_BYTES, "%s%.*s", DEVICE_PREFIX, DEVICE_DIGITS, ID_TEXT(overlay));
    return ret_name;
}

char *exit_link_name(const object_id *router, enum exit_link link, char ret_name[IFNAME_BYTES])
{
    memset(ret_name, 0, IFNAME_BYTES);
    snprintf(ret_name, IFNAME_BYTES, "x%c-%.8s", "rht"[link], ID_TEXT(router));
    return ret_name;
}

char *ifname_of_service_link(const object_id *of_switch, char ret_name[IFNAME_BYTES])
{
    snprintf(ret_name, IFNAME_BYTES, SERVICE_LINK_PREFIX "%.8s", ID_TEXT(of_switch));
    return ret_name;
}

char *ifname_of_service_port(const object_id *of_switch, char ret_name[IFNAME_BYTES])
{
    snprintf(ret_name, IFNAME_BYTES, SERVICE_PORT_PREFIX "%.8s", ID_TEXT(of_switch));
    return ret_name;
}

char *ifname_of_queue(const object_id *port, char ret_name[IFNAME_BYTES])
{
    snprintf(ret_name, IFNAME_BYTES, "ifb-%.10s", ID_TEXT(port));
    return ret_name;
}

bool ifname_is_reserved(const char *name)
{
    size_t prefix = sizeof(DEVICE_PREFIX) - 1;
    static const char *const reserved[] = {DEVICE_PREFIX, "xr-", "xh-", "xt-"};
    bool begins = false;
    for (size_t i = 0; i < sizeof(reserved) / sizeof(*reserved); i++)
        begins |= strncasecmp(name, reserved[i], prefix) == 0;
    return begins && strspn(name + prefix, "0123456789abcdefABCDEF") == DEVICE_DIGITS &&
           name[prefix + DEVICE_DIGITS] == 0;
}

char *ifname_of_peer(const struct object *port, char ret_name[IFNAME_BYTES])
{
    const char *given = value_get_text(port->spec, "peer");
    if (given)
        snprintf(ret_name, IFNAME_BYTES, "%.*s", IFNAME_MAX, given);
    else if (name_is_long(port->name))
        ifname_of_unique_peer(port->name, 0, ret_name);
    else
        snprintf(ret_name, IFNAME_BYTES, "%.*s%s", PEER_STEM_MAX, port->name, PEER_SUFFIX);
    return ret_name;
}

char *ifname_of_unique_peer(const char *port, unsigned attempt, char ret_name[IFNAME_BYTES])
{
    char part[16] = "peer";
    if (attempt > 0)
        snprintf(part, sizeof(part), "peer%u", attempt);
    return ifname_derive(port, part, ret_name);
}

struct owner_search {
    const char *ifname;
    const struct object *candidate, *found;
};

static void compare_name(void *ctx, const char *name)
{
    struct owner_search *s = ctx;
    if (ifname_same(name, s->ifname))
        s->found = s->candidate;
}

static void try_owner(void *ctx, const struct object *o)
{
    ((struct owner_search *)ctx)->candidate = o;
    if (schema_kinds[o->kind].is_interface)
        object_names(o, compare_name, ctx);
}

const struct object *ifname_owner(const struct intent *in, const char *node, const char *ifname)
{
    struct owner_search s = {.ifname = ifname};
    mentions_each_but_ports(in, node, ifname, try_owner, &s);
    return s.found;
}

const char *ifname_long_name(const struct intent *in, const char *node, const char *ifname)
{
    for (enum kind k = 0; ifname_may_be_derived(ifname) && k < KIND_COUNT; k++) {
        const struct object *o = schema_kinds[k].is_interface
                                     ? intent_find(in, k, ifname, node, NULL)
                                     : NULL;
        if (o)
            return o->name;
    }
    return ifname;
}

const struct object *ifname_nic(const struct intent *in, const char *node, const char *ifname)
{
    const char *real = intent_ifname(in, node, ifname);
    const struct object *nic = intent_find(in, KIND_NIC, real, node, NULL);
    if (nic)
        return nic;
    const struct object *self = intent_node(in, node);
    const struct value *roles = self ? value_get(self->spec, "roles") : NULL;
    for (size_t i = 0; value_is(roles, VALUE_MAP) && i < roles->n; i++) {
        if (strcmp(role_ifname(self, roles->keys[i]), real) != 0)
            continue;
        nic = intent_find(in, KIND_NIC, roles->keys[i], node, NULL);
        if (nic)
            return nic;
    }
    return NULL;
}

const struct object *ifname_carrier(const struct intent *in, const char *node, const char *ifname)
{
    const struct object *bond = intent_find(
        in, KIND_BOND, intent_ifname(in, node, ifname), node, NULL);
    return bond ? bond : ifname_nic(in, node, ifname);
}
