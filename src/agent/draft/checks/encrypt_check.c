/* encrypt_check.c: what the other nodes mean for a change that turns encryption on. */
#include "agent/cluster/members.h"
#include "agent/draft/checks/checks.h"
#include "agent/state.h"
#include "intent/kinds/encryption.h"
#include "intent/words.h"
#include "schema/action.h"

/* A version before 0.3 would ignore the field, and build a clear tunnel. Only later ones publish a
 * WireGuard key. */
static bool version_is_unknown(const struct agent *a, const struct cluster_member *m)
{
    const struct object *node = intent_node(a->intent, m->name);
    return !m->fact && !(node && value_get(node->spec, "wireguard"));
}

static bool applies_later(const struct agent *a, const struct cluster_member *m)
{
    const struct object *node = intent_node(a->intent, m->name);
    return (node && value_get(node->spec, "paused_until")) ||
           (!ID_EQ(&m->is.id, &a->identity.self) && !member_is_reached(m));
}

static void check_op(const struct agent *a, struct draft *d, size_t op)
{
    const struct object *o = d->change->ops[op].object, *was = intent_get(a->intent, &o->id);
    struct words unknown = {{0}}, late = {{0}};
    if (d->change->ops[op].type != OP_PUT || !overlay_is_encrypted(o) || overlay_is_encrypted(was))
        return;
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (m->is.removed)
            continue;
        if (!ID_EQ(&m->is.id, &a->identity.self) && version_is_unknown(a, m))
            words_add(&unknown, m->name);
        if (was && intent_on_node(a->intent, was, m->name) && applies_later(a, m))
            words_add(&late, m->name);
    }
    if (unknown.n == 0 && late.n == 0)
        return;
    struct err *e = errs_add(unknown.n ? &d->errs : &d->warnings);
    if (unknown.n)
        err_set(e, ERR_UNREACHABLE,
            what("the version of kar on %s is unknown", words_text(&unknown)),
            why("a version before 0.3 would send the frames of %s in the clear", TITLE_OF(o)),
            offer(fix("start kard there, or remove the node; then repeat the change"),
                action_list(KIND_NODE, NULL)));
    else
        err_set(e, ERR_UNREACHABLE,
            what("%s stays unencrypted on %s for now", TITLE_OF(o), words_text(&late)),
            why("a node that is paused or unreachable keeps its clear tunnel until it applies the "
                "change"),
            offer(fix("resume or start the node before its guests send anything confidential"),
                action_list(KIND_NODE, NULL)));
    err_at(e, "/docs/%zu/spec/encrypt", d->doc_of_op[op]);
}

/* Refuses it while the version of a member is unknown, and warns of nodes that keep their clear
 * tunnel for now. */
void encrypt_check(struct agent *a, struct draft *d)
{
    for (size_t i = 0; i < d->change->ops_n; i++)
        check_op(a, d, i);
}
