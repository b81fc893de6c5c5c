/* node_self.c: keeps this node's own object up to date: its session key and addresses, the
 * management interface if none is set, the names of the devices in its roles, and an expired
 * pause. */
#include "agent/membership/node.h"

#include <stdlib.h>
#include <string.h>

#include "agent/changes/job.h"
#include "agent/cluster/members.h"
#include "agent/cluster/self.h"
#include "agent/cluster/token_table.h"
#include "agent/converge/address.h"
#include "agent/converge/devices.h"
#include "agent/converge/management.h"
#include "agent/converge/pause.h"
#include "agent/host/host_addresses.h"
#include "agent/membership/self_edits.h"
#include "agent/overlay/encryption.h"
#include "agent/overlay/underlays.h"
#include "agent/requests/reply.h"
#include "agent/status/peer_status.h"
#include "base/mem.h"
#include "gossip/session/join.h"
#include "intent/history/conflict.h"
#include "netcfg/rows/row.h"

struct self_edit {
    time_ms at, last; /* of the next check, and of the last edit */
    unsigned merges;  /* in a row */
    bool is_merge;    /* of the last draft */
};

static void self_edit_init(struct agent *a)
{
    *a->self_edit = (struct self_edit){.at = TIME_NEVER, .last = -AGENT_SELF_GAP_MS};
}

/* Reads this node's object, which any member may write. false: it is missing or lacks our key. */
static bool self_reads(const struct agent *a, struct member_record *ret)
{
    const struct object *o = intent_node(a->intent, ID_TEXT(&a->identity.self));
    *ret = (struct member_record){0};
    return o && member_from_spec(o->spec, ret);
}

static bool field_is_bad(const struct value *spec, size_t i)
{
    const struct kind_info *kind = &schema_kinds[KIND_NODE];
    const char *at = what("/spec/%.64s", spec->keys[i]);
    struct value *one = value_map(), *checked = NULL;
    struct errs errs = {0};
    bool bad = false;
    value_set(one, spec->keys[i], value_clone(spec->v[i]));
    if (schema_field(kind->fields, spec->keys[i])) /* else a newer version's */
        schema_check(kind, one, "", &checked, &errs);
    for (size_t k = 0; k < errs.n; k++) /* ignores errors about other, missing fields */
        bad |= strncmp(errs.v[k].at, at, strlen(at)) == 0;
    errs_done(&errs);
    value_free(checked);
    value_free(one);
    return bad;
}

/* Removes the fields that fail validation. true: there were any. */
static bool self_mend(struct value *spec)
{
    bool mended = false;
    for (size_t i = spec->n; i-- > 0;) {
        if (!field_is_bad(spec, i))
            continue;
        char *name = mem_strdup(spec->keys[i]);
        value_set(spec, name, NULL);
        free(name);
        mended = true;
    }
    return mended;
}

static bool self_is_spoilt(const struct agent *a)
{
    const struct object *o = intent_node(a->intent, ID_TEXT(&a->identity.self));
    struct value *spec = o ? value_clone(o->spec) : NULL;
    bool spoilt = spec && self_mend(spec);
    value_free(spec);
    return spoilt;
}

/* An edit made elsewhere that conflicts with nothing but kard's own. kard repeats its own on top of
 * that one, so that no operator has to resolve it. NULL: there is none. */
static const struct revision *self_rival(struct agent *a)
{
    enum { MERGES_MAX = 8 }; /* no member can make this node write without end */
    const struct object *o = intent_node(a->intent, ID_TEXT(&a->identity.self));
    const struct entry *x = o ? intent_entry(a->intent, &o->id) : NULL;
    if (!x || x->revs_n != 2 || a->self_edit->merges >= MERGES_MAX)
        return NULL;
    bool ours_wins = ID_EQ(&x->revs[0]->origin, &a->identity.self);
    const struct revision *ours = x->revs[!ours_wins], *rival = x->revs[ours_wins];
    if (!ID_EQ(&ours->origin, &a->identity.self) || rival->type != OP_PUT ||
        rival->standing != CHANGE_COMMITTED || rival->object->kind != KIND_NODE)
        return NULL;
    return edits_are_automatic(a, &x->id, &ours->rev, &rival->rev, NULL) ? rival : NULL;
}

/* Computes the correct content of this node's object. false: it is up to date, or nothing better is
 * known. ret_management: "" to leave that field unchanged. */
static bool self_differs(
    struct agent *a, struct member_record *ret, char ret_management[IFNAME_BYTES])
{
    const struct cluster_member *m = members_find(a->members, &a->identity.self);
    struct member_record told;
    struct address_list at;
    if (!m || !m->seen || m->is.removed)
        return false;
    bool same = self_reads(a, &told);
    *ret = m->is;
    crypto_dh_public(&a->identity.session, &ret->session);
    agent_addresses(a, &at);
    if (at.n) {
        memset(ret->at, 0, sizeof(ret->at));
        memcpy(ret->at, at.v, at.n * sizeof(at.v[0]));
        ret->at_n = at.n;
    }
    same = same && memcmp(&ret->session, &told.session, sizeof(ret->session)) == 0 &&
           ret->at_n == told.at_n;
    for (size_t i = 0; same && i < ret->at_n; i++)
        same = ip_cmp(&ret->at[i].ip, &told.at[i].ip) == 0 && ret->at[i].port == told.at[i].port;
    ret_management[0] = '\0';
    bool finds = !management_named(a) && management_find(a, ret_management);
    const struct object *o = intent_node(a->intent, ID_TEXT(&a->identity.self));
    same = same && !(o && encryption_is_unpublished(a, o->spec));
    return !same || finds || pause_is_over(a) || self_is_spoilt(a) || self_rival(a) ||
           devices_are_stale(a) || host_addresses_are_stale(a) || underlays_are_stale(a);
}

/* A copy of this node's object to edit, even if a member has overwritten its key or kind. */
static struct object *self_object(const struct agent *a, const struct member_record *is,
    const uint8_t signature[SIGNATURE_BYTES], struct errs *errs)
{
    const struct object *o = intent_node(a->intent, ID_TEXT(&a->identity.self));
    const struct cluster_member *m = members_find(a->members, &a->identity.self);
    struct object *ret = NULL;
    if (o || !m || m->let_in.n == 0)
        return o ? object_clone(o) : NULL;
    o = intent_get(a->intent, &m->let_in.v[0].object);
    if (o && o->kind == KIND_NODE)
        ret = object_clone(o);
    else if (node_object(m->name, is, signature, NULL, &ret, errs) == 0)
        ret->id = m->let_in.v[0].object;
    return ret;
}

/* Supersedes kard's own earlier edits too, but leaves an operator's conflicting edit listed. */
static void self_put(struct agent *a, struct draft *d, struct object *after, bool merges)
{
    rev_id all[CHANGE_BASES_MAX], bases[CHANGE_BASES_MAX];
    size_t all_n = intent_bases(a->intent, &after->id, all);
    size_t n = conflict_edit_bases(a->intent, after, bases);
    for (size_t i = 1; i < all_n; i++)
        if (merges || edits_are_automatic(a, &after->id, &all[i], &all[0], NULL))
            n = bases_add(bases, n, &all[i]);
    change_add_put(d->change, after, bases, n);
}

static int self_make(
    struct agent *a, struct draft *d, struct store_batch *b, void *ctx, struct err *e)
{
    struct member_record is;
    uint8_t signature[SIGNATURE_BYTES];
    char management[IFNAME_BYTES];
    (void)b, (void)ctx;
    if (!self_differs(a, &is, management))
        return err_set(e, ERR_STALE, what("this node's object is up to date"), NULL, NULL);
    session_key_sign(&a->identity.key, &is.session, signature);
    const struct revision *rival = self_rival(a);
    a->self_edit->is_merge = rival != NULL;
    if (rival && !value_get(rival->object->spec, "management"))
        management_find(a, management);
    struct object *after = rival ? object_clone(rival->object)
                                 : self_object(a, &is, signature, &d->errs);
    if (!after)
        return err_set(e, ERR_STALE, what("this node has no node object"), NULL, NULL);
    self_mend(after->spec);
    devices_publish(a, after->spec);
    host_addresses_publish(a, after->spec);
    underlays_publish(a, after->spec);
    member_to_spec(&is, signature, after->spec);
    if (management[0] && !(rival && value_get(after->spec, "management")))
        value_set_text(after->spec, "management", management);
    bool key = encryption_is_unpublished(a, after->spec);
    if (key)
        encryption_publish(a, after->spec);
    const char *said = pause_is_over(a) ? what("pause of node %.63s expired", after->name)
                       : key            ? what("WireGuard key of node %.63s published", after->name)
                                        : what("addresses of node %.63s updated", after->name);
    if (pause_is_over(a) && !rival) /* that may be a new pause */
        pause_forget(after->spec);
    self_put(a, d, after, rival != NULL);
    return draft_managed(a, d, "kard", said, e);
}

static void self_done(void *ctx, struct value *result)
{
    struct agent *a = ctx;
    a->self_edit->merges = a->self_edit->is_merge ? a->self_edit->merges + 1 : 0;
    value_free(result);
}

static void self_fail(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    struct agent *a = ctx;
    (void)warnings;
    if (errs->v[0].code != ERR_STALE && !a->closing && !a->removed)
        agent_log(a, LOG_WARN, "cannot publish this node's addresses: %s", errs->v[0].what);
}

/* A single node without join tokens need not publish its addresses. It still needs its management
 * interface, so that no change cuts it off. */
void agent_self_touch(struct agent *a)
{
    time_ms soon = agent_now(a) + AGENT_SELF_SOON_MS;
    bool wanted = a->tokens->n || members_count(a->members) > 1 || !management_named(a) ||
                  pause_is_over(a) || devices_are_stale(a) || host_addresses_are_used(a);
    if (a->gossip && (self_rival(a) || host_addresses_are_missing(a)))
        a->self_edit->at = agent_now(a);
    else if (a->gossip && wanted && a->self_edit->at == TIME_NEVER)
        a->self_edit->at = soon > a->self_edit->last + AGENT_SELF_GAP_MS
                               ? soon
                               : a->self_edit->last + AGENT_SELF_GAP_MS;
}

/* The link-local addresses of containers' interfaces come and go all the time. */
static bool has_new_address(const struct netstate *before, const struct netstate *after)
{
    for (const struct netaddr *x = after->addrs.v; x < VEC_END(&after->addrs); x++)
        if (!ip_is_link_local(&x->prefix.ip) && !netstate_addr(before, x))
            return true;
    return false;
}

static bool changes_addresses(const struct delta *d)
{
    return d->input == INPUT_KERNEL &&
           (!rows_equal(d->before, d->actual, ROW_ROUTE) || has_new_address(d->before, d->actual) ||
               has_new_address(d->actual, d->before));
}

/* INPUT_NODES counts because any member can write this node's object. */
static void on_change(struct agent *a, const struct delta *d)
{
    if (d->input == INPUT_NODE_FIELD || (d->member && peer_status_changed(d, "rolled_back")) ||
        (d->object && a->gossip && underlay_is_missing(a, d->object)))
        a->self_edit->at = agent_now(a);
    else if (d->input == INPUT_CONFIG ? host_addresses_become_missing(a, d)
                                      : d->all || d->input == INPUT_NODES || changes_addresses(d))
        agent_self_touch(a);
    /* Guests reach a new address and its subnet until it is published. */
    const time_ms soon = agent_now(a) + AGENT_SELF_SOON_MS;
    if (d->input == INPUT_KERNEL && a->self_edit->at > soon && a->self_edit->at != TIME_NEVER &&
        host_addresses_are_used(a) && has_new_address(d->before, d->actual))
        a->self_edit->at = soon;
}

static bool agent_self_work(struct agent *a)
{
    struct member_record is;
    char management[IFNAME_BYTES];
    if (a->self_edit->at > agent_now(a))
        return false;
    a->self_edit->at = TIME_NEVER;
    if (!a->gossip || agent_is_member(a, NULL) < 0 || !self_differs(a, &is, management))
        return true;
    a->self_edit->last = agent_now(a);
    job_with_lease(job_make(a, self_make, NULL, NULL,
        &(struct agent_sink){.ctx = a, .event = sink_skips, .done = self_done, .fail = self_fail}));
    return true;
}

static time_ms agent_self_deadline(const struct agent *a)
{
    return a->self_edit->at;
}

const struct component self_edit_component = {
    .state_bytes = sizeof(struct self_edit),
    .init = self_edit_init,
    .runs = RUNS_UNTIL_STOP,
    .work = agent_self_work,
    .deadline = agent_self_deadline,
    .inputs = INPUT_CONFIG | INPUT_NODES | INPUT_GOSSIP | INPUT_PEER_STATUS | INPUT_NODE_FIELD |
              INPUT_KERNEL | INPUT_OBJECT_STATE,
    .changed = on_change,
};
