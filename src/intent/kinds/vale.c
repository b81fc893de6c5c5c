/* vale.c: see intent/kinds/vale.h. */
#include "intent/kinds/vale.h"

#include <stdio.h>
#include <string.h>

#include "base/name.h"
#include "intent/ifname.h"

static const struct object *find_on(
    const struct intent *in, enum kind kind, const char *name, const char *node)
{
    const struct object *o = name ? intent_find(in, kind, intent_ifname(in, node, name), node, NULL)
                                  : NULL;
    return o && intent_on_node(in, o, node) ? o : NULL;
}

bool vale_name_is_identifier(const char *name)
{
    return strpbrk(name, ".-") == NULL;
}

bool vale_is_netmap(const struct object *vale)
{
    return strcmp(object_text(vale, "backend", NULL), "netmap") == 0;
}

const char *vale_parent_field(const struct object *vale, const char *node)
{
    return object_text(vale, "overlay", node) ? "overlay" : "vlan";
}

const struct object *vale_parent(
    const struct intent *in, const struct object *vale, const char *node)
{
    const char *overlay = object_text(vale, "overlay", node);
    return overlay ? find_on(in, KIND_OVERLAY, overlay, node)
                   : find_on(in, KIND_VLAN, object_text(vale, "vlan", node), node);
}

char *vale_parent_ifname(
    const struct object *vale, const struct object *parent, char ret_name[IFNAME_BYTES])
{
    if (parent->kind == KIND_OVERLAY)
        return vale_uplink_ifname(&vale->id, ret_name);
    ifname_copy(ret_name, parent->name);
    return ret_name;
}

char *vale_uplink_ifname(const object_id *vale, char ret_name[IFNAME_BYTES])
{
    snprintf(ret_name, IFNAME_BYTES, "vu-%.8s", ID_TEXT(vale));
    return ret_name;
}

char *vale_overlay_ifname(const object_id *vale, char ret_name[IFNAME_BYTES])
{
    snprintf(ret_name, IFNAME_BYTES, "vo-%.8s", ID_TEXT(vale));
    return ret_name;
}

const struct object *vale_above(const struct intent *in, const struct object *o, const char *node)
{
    const struct object *vale;
    for (size_t i = 0; (vale = intent_each_on(in, node, KIND_VALE, &i));) {
        const struct object *parent = vale_parent(in, vale, node);
        if (parent && ID_EQ(&parent->id, &o->id))
            return vale;
    }
    return NULL;
}

const char *vale_named_by(const struct object *o)
{
    return o->kind == KIND_PORT ? value_get_text(o->spec, "vale") : NULL;
}

const struct object *vale_of_port(
    const struct intent *in, const struct object *port, const char *node)
{
    return find_on(in, KIND_VALE, vale_named_by(port), node);
}

bool vale_port_is(const struct object *port, const char *type)
{
    return strcmp(object_text(port, "type", NULL), type) == 0;
}

bool vale_port_has_link(const struct object *port)
{
    return !vale_port_is(port, "vhost-user") && !vale_port_is(port, "memif") &&
           !vale_port_is(port, "netmap");
}

bool vale_port_fits(const struct object *port, const struct object *vale)
{
    return vale_port_has_link(port) || vale_port_is(port, "netmap") == vale_is_netmap(vale);
}
