/* command.c: objects as karctl commands.
 *
 * Owns the form of flags as messages print them: "--" and the field's name with dashes. The command
 * line itself is read by the schema (schema_set_from_text), which takes what this file writes. */
#include <string.h>

#include "intent/command.h"
#include "intent/ifname.h"

void command_create(const struct object *o, struct buf *ret)
{
    buf_printf(ret, "karctl %s create %s", schema_kinds[o->kind].name, o->name);
    const struct value *ends = value_get(o->spec, "endpoints");
    if (!value_is(ends, VALUE_LIST) || ends->n == 0) {
        struct value *nodes = nodes_to_value(&o->nodes);
        command_add_option("node", nodes, ret);
        value_free(nodes);
    }
    for (const struct field *f = schema_kinds[o->kind].fields; f->name; f++) {
        const struct value *v = value_get(o->spec, f->name);
        if (v && !(f->flags & FIELD_READ_ONLY))
            command_add_field(f, v, ret);
    }
}

/* A mesh has one VLAN or underlay for all its ends, each at the first static address there. */
static bool make_mesh(struct object *o)
{
    const struct value *ends = value_get(o->spec, "endpoints");
    const char *vlan = NULL;
    for (size_t i = 0; value_is(ends, VALUE_LIST) && i < ends->n; i++) {
        const char *own = value_get_text(ends->v[i], "vlan");
        own = own ? own : value_get_text(o->spec, "vlan");
        if (value_get(ends->v[i], "address") || (i > 0 && (!own != !vlan)) ||
            (own && vlan && !ifname_same(own, vlan)))
            return false;
        vlan = own;
    }
    if (vlan)
        value_set(o->spec, "vlan", value_text(vlan));
    value_set(o->spec, "endpoints", NULL);
    return true;
}

const char *command_instead_of_pair(
    const struct object *overlay, bool vni, const char *or_delete, struct err_text *ret)
{
    struct object *mesh = object_clone(overlay);
    struct buf create = BUF_INIT;
    if (!vni)
        value_set(mesh->spec, "vni", NULL);
    if (make_mesh(mesh))
        command_create(mesh, &create);
    /* The rest of the sentence must still fit behind it. */
    if (create.n > 0 && create.n + strlen(or_delete) + 80 < ERR_TEXT_MAX)
        err_text_format(ret, "for a second network there: %s, or choose other ends%s",
            buf_cstr(&create), or_delete);
    else
        err_text_format(ret,
            "for a second network there choose other ends, or name one VLAN for all in place of "
            "them: karctl explain overlay.vlan%s",
            or_delete);
    buf_done(&create);
    object_free(mesh);
    return ret->s;
}
