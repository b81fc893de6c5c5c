/* replace.c: see membership/replace.h.
 *
 * Objects name nodes by their names. So one change does it: the old node is removed, the new one
 * gets its name, labels and roles, and what was said of the new one under its former name follows.
 * Where both were named the old one's word holds: that is what is taken over. */
#include "agent/membership/replace.h"

#include <stdlib.h>
#include <string.h>

#include "agent/changes/job.h"
#include "agent/cluster/members.h"
#include "agent/cluster/quorum.h"
#include "agent/cluster/self.h"
#include "agent/draft/offline_nodes.h"
#include "agent/draft/version_gate.h"
#include "agent/membership/node.h"
#include "agent/requests/reply.h"
#include "base/mem.h"
#include "intent/kinds/ends.h"
#include "intent/kinds/public_address.h"
#include "intent/node_rename.h"
#include "intent/words.h"
#include "schema/action.h"

struct replace_job { /* what is asked for, until its turn comes */
    char *name, *by, *author, *message;
};

static void replace_job_free(void *ctx)
{
    struct replace_job *j = ctx;
    free(j->name);
    free(j->by);
    free(j->author);
    free(j->message);
    free(j);
}

/* --- whether it may --------------------------------------------------------------------------- */

/* Two hosts with the same addresses are worse than none. */
static int is_gone(const struct agent *a, const struct object *old, struct err *e)
{
    const struct cluster_member *m = members_named(a->members, old->name);
    enum member_state state = m ? m->state : MEMBER_DEAD;
    bool self = m && ID_EQ(&m->is.id, &a->identity.self);
    struct member_life life = {.heard = TIME_NEVER};
    if (self || member_is_reached(m)) {
        bool heard = !self && a->gossip && gossip_member(a->gossip, &m->is.id, &life) &&
                     life.heard != TIME_NEVER;
        long long ago_s = heard ? (agent_now(a) - life.heard) / 1000 : 0;
        return err_set(e, ERR_IN_USE, what("%s is still running", old->name),
            why("the node was last seen %lld s ago, and only an unreachable node can be replaced",
                ago_s),
            offer(fix("power that host off, and try again when the node is shown as unreachable"),
                action_list(KIND_NODE, NULL)));
    }
    if (state == MEMBER_UNKNOWN && agent_now(a) < a->started + REPLACE_KNOWN_MS)
        return err_set(e, ERR_BUSY, what("it is not known yet whether %s is running", old->name),
            why("kard has just started on this node"), fix("try again in a moment"));
    if (m && ledger_is_acceptor(a->ledger, &a->identity.cluster, &m->is.id) &&
        !quorum_is_reached(a)) {
        err_set(e, ERR_IN_USE, what("%s cannot be replaced now", old->name),
            why("without that node there is no quorum"),
            fix("start the other voting nodes; otherwise export the configuration, remove %s as "
                "lost, and apply its objects again",
                old->name));
        err_detail(e, "no-quorum");
        return -ERR_IN_USE;
    }
    return 0;
}

static int joins_both(const struct agent *a, const char *old, const char *new, struct err *e)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each(a->intent, KIND_OVERLAY, &i));) {
        struct ends ends;
        ends_of(a->intent, o, &ends);
        bool both = ends_are_pair(&ends) && ends_on_node(&ends, old) && ends_on_node(&ends, new);
        ends_done(&ends);
        if (both)
            return err_set(e, ERR_IN_USE, what("%s connects %s and %s", TITLE_OF(o), old, new),
                why("a point-to-point overlay needs two different nodes"),
                offer(fix("delete the overlay first"),
                    action_delete("delete-overlay-to-replaced", o)));
    }
    return 0;
}

static bool is_admitted(const struct verdicts *v, const struct object *o)
{
    const struct verdict *x = admission_verdict(v, &o->id);
    return !x || x->type == VERDICT_ADMITTED;
}

/* What stood on one of the two hosts has to stand beside what stood on the other. */
static int fits(
    const struct agent *a, const struct draft *d, const char *old, const char *new, struct err *e)
{
    struct verdicts was_old, was_new, after;
    const struct object *o;
    int r = 0;
    admission_judge(a->intent, a->ledger, old, &was_old);
    admission_judge(a->intent, a->ledger, new, &was_new);
    admission_judge(d->after, d->ledger, old, &after);
    for (size_t i = 0; r == 0 && (o = intent_each(d->after, -1, &i));) {
        if (!intent_on_node(d->after, o, old) || is_admitted(&after, o) ||
            !is_admitted(&was_old, o) || !is_admitted(&was_new, o))
            continue;
        const struct object *before = intent_get(a->intent, &o->id);
        r = err_set(e, ERR_NAME_TAKEN,
            what("%s collides with an object on %s", TITLE_OF(before ? before : o),
                before && intent_on_node(a->intent, before, new) ? old : new),
            why("%s", admission_verdict(&after, &o->id)->reason.what),
            offer(fix("delete or change one of the two objects first"), action_list(o->kind, NULL),
                action_delete("delete-before-replace", before ? before : o)));
    }
    admission_done(&was_old);
    admission_done(&was_new);
    admission_done(&after);
    return r;
}

/* --- the change ------------------------------------------------------------------------------- */

/* The old one's entries, unless the new one has its own. */
static void inherit(struct object *to, const struct object *from, const char *field)
{
    const struct value *were = value_get(from->spec, field), *own = value_get(to->spec, field);
    struct value *all = value_is(were, VALUE_MAP) ? value_clone(were) : NULL;
    for (size_t i = 0; all && value_is(own, VALUE_MAP) && i < own->n; i++)
        value_set(all, own->keys[i], value_clone(own->v[i]));
    if (all)
        value_set(to->spec, field, all);
}

static void put_new(
    const struct agent *a, struct draft *d, const struct object *old, const struct object *new)
{
    struct object *after = object_clone(new);
    free(after->name);
    after->name = mem_strdup(old->name);
    inherit(after, old, "labels");
    inherit(after, old, "roles");
    if (!node_site_differs(new, NULL)) { /* it has none of these fields */
        static const char *const fields[] = {PUBLIC_ADDRESS_FIELD, PUBLIC_PORT_FIELD, SITE_FIELD};
        for (size_t i = 0; i < ARRAY_LEN(fields); i++)
            if (value_get(old->spec, fields[i]))
                value_set(after->spec, fields[i], value_clone(value_get(old->spec, fields[i])));
    }
    if (!value_get(after->spec, "description"))
        value_set_text(after->spec, "description", value_get_text(old->spec, "description"));
    draft_put(a, d, after);
}

/* What names the new host by its former name. */
static void put_followers(const struct agent *a, struct draft *d, const char *old, const char *new)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each(a->intent, -1, &i));) {
        struct object *after = object_clone(o), *without = object_clone(o);
        bool both = node_renamed_in(without, old, NULL);
        object_free(without);
        if (o->kind != KIND_NODE && node_renamed_in(after, new, both ? NULL : old))
            draft_put(a, d, after);
        else
            object_free(after);
    }
}

static void warn_of_two(struct draft *d, const struct object *old, const struct object *new)
{
    err_set(errs_add(&d->warnings), ERR_CONFIRM_NEEDED,
        what("%s takes over the addresses and interfaces of %s", new->name, old->name),
        why("if the old host is still running, both hosts will use these addresses"),
        offer(fix("make sure that the old host is powered off"), action_repeat("yes")));
}

static int replace_make(
    struct agent *a, struct draft *d, struct store_batch *b, void *ctx, struct err *e)
{
    const struct replace_job *j = ctx;
    const struct object *old, *new;
    (void)b;
    int r = node_find(a, j->name, &old, e);
    if (r == 0 && (r = node_find(a, j->by, &new, e)) < 0)
        err_at(e, "/by");
    if (r == 0 && old == new)
        r = err_set(e, ERR_IN_USE, what("%s cannot replace itself", old->name), NULL,
            offer(
                fix("name the node that replaces %s, or make the request on that node", old->name),
                action_list(KIND_NODE, NULL)));
    if (r == 0)
        r = is_gone(a, old, e);
    if (r == 0)
        r = joins_both(a, old->name, new->name, e);
    if (r < 0)
        return r;
    const char *said = what("node %.63s replaced %.63s", new->name, old->name);
    draft_delete(a, d, old);
    put_new(a, d, old, new);
    put_followers(a, d, old->name, new->name);
    warn_of_two(d, old, new);
    presence_warn_of_removed(a, d);
    d->gated = true;
    r = draft_managed(a, d, j->author, j->message[0] ? j->message : said, e);
    if (r == 0)
        r = version_gate(a, d);
    return r < 0 ? r : fits(a, d, old->name, new->name, e);
}

struct agent_task *agent_node_replace(
    void *ctx, const struct agent_node_ask *ask, const struct agent_sink *sink)
{
    struct agent *a = ctx;
    struct err e = {0};
    if (agent_is_member(a, &e) < 0)
        return sink_fail(sink, &e);
    struct replace_job *j = MEM_NEW(struct replace_job);
    j->name = mem_strdup(ask->name);
    j->by = mem_strdup(ask->to ? ask->to : a->node);
    j->author = mem_strdup(ask->author);
    j->message = mem_strdup(ask->message ? ask->message : "");
    return ask->dry
               ? job_plan(a, replace_make, j, replace_job_free, sink)
               : job_with_lease(job_make_judged(a, replace_make, j, replace_job_free, ask, sink));
}
