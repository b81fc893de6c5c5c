/* arrival.c: see libvirt/arrival.h. */
#include "libvirt/arrival.h"

#include <string.h>

#include "base/mem.h"
#include "libvirt/spec.h"
#include "schema/annotation.h"

/* Evidence that a port is the domain's; a higher bit outweighs all lower ones. */
enum {
    SAME_SWITCH = 1 << 0,
    HAS_GUEST = 1 << 1,
    SAME_OWNER = 1 << 2,
    SAME_MAC = 1 << 3,
    IS_SOURCE = 1 << 4, /* it has a guest, and the domain's MAC address, name or source */
};

static bool same_text(const char *a, const char *b)
{
    return a && b && strcmp(a, b) == 0;
}

static bool same_field(const struct value *a, const struct value *b, const char *field)
{
    return same_text(value_get_text(a, field), value_get_text(b, field));
}

static bool has_guest(const struct value *port)
{
    const struct value *live = value_get(port, "live");
    for (size_t i = 0; value_is(live, VALUE_MAP) && i < live->n; i++)
        if (port_is_used_on(port, live->keys[i]))
            return true;
    return false;
}

/* 0: it is another guest's. Only a migration proves that the domain has a port somewhere. */
static unsigned evidence(
    const struct record *r, const struct value *port, const struct value *wanted)
{
    const struct value *spec = value_get(port, "spec");
    const char *mac = spec_guest_mac(spec), *creator = port_creator(port);
    bool same_mac = same_text(mac, spec_guest_mac(wanted)), is_own = same_text(creator, r->uuid);
    bool same_switch = same_field(spec, wanted, "switch") || same_field(spec, wanted, "vale");
    bool same_owner = is_own || same_field(spec, wanted, "owner");
    if (!spec_is(spec, spec_type(wanted)) || !value_is(value_get(port, "nodes"), VALUE_LIST))
        return 0;
    if (!record_cause_is(r, "migrate"))
        return same_mac && same_switch ? SAME_MAC : 0;
    if (!same_mac && !is_own && (creator || (mac && spec_guest_mac(wanted))))
        return 0;
    if (!same_mac && !same_owner && !same_switch)
        return 0;
    return (same_switch ? SAME_SWITCH : 0) | (same_owner ? SAME_OWNER : 0) |
           (same_mac ? SAME_MAC : 0) |
           (has_guest(port) ? HAS_GUEST | (same_mac || same_owner ? IS_SOURCE : 0) : 0);
}

struct value *arrival_copy(const struct value *port, const struct value *wanted)
{
    static const char *const of_node[] = {"mac", "mirror", "user", "owner"};
    struct value *spec = value_clone(value_get(port, "spec"));
    for (size_t i = 0; i < ARRAY_LEN(of_node); i++) {
        const struct value *v = value_get(wanted, of_node[i]);
        value_set(spec, of_node[i], v ? value_clone(v) : NULL);
    }
    return spec;
}

static bool same_copy(const struct value *a, const struct value *b)
{
    struct value *x = arrival_copy(a, NULL), *y = arrival_copy(b, NULL);
    bool same = settings_equal(schema_kinds[KIND_PORT].fields, x, y);
    value_free(x);
    value_free(y);
    return same;
}

int arrival_find(const struct record *r, const char *name, const char *node,
    const struct value *ports, struct arrival *ret, struct err *e)
{
    const struct value *wanted = value_get(r->ports, name);
    unsigned best = 0;
    bool is_ambiguous = false;
    *ret = (struct arrival){0};
    for (size_t i = 0; value_is(ports, VALUE_LIST) && i < ports->n; i++) {
        const struct value *o = ports->v[i];
        if (!same_text(value_get_text(o, "name"), name) || value_get(value_get(o, "status"), node))
            continue;
        unsigned its = evidence(r, o, wanted);
        ret->namesakes++;
        if (its > best) {
            best = its;
            ret->port = o;
            is_ambiguous = false;
        } else if (its && its == best) {
            is_ambiguous |= !same_copy(o, ret->port);
        }
    }
    const struct value *spec = value_get(ret->port, "spec");
    ret->can_span = ret->namesakes == 1 && !value_get(spec, "mac") && !value_get(spec, "mirror");
    if (is_ambiguous && record_cause_is(r, "migrate"))
        return err_set(e, ERR_FIELD_CONFLICT, what("several nodes have a port %s", name),
            why("their settings differ, and nothing shows which of them is the domain's"),
            fix("set the owner of the domain's port to %s", value_get_text(wanted, "owner")));
    return 0;
}
