/* admission.c: decides which of the existing objects take effect, as a verdict for each.
 *
 * Every object reserves its resources (site.h), admitted or not. Of several with the same resource
 * the oldest wins, and the others are rejected with the winner's name. So the verdicts do not
 * depend on the order in which changes arrived, and repairing a loser disturbs nothing that runs.
 * The ledger decides cluster-wide claims.
 *
 * Missing uplinks are not checked: a switch whose VLAN was deleted is isolated, not removed, since
 * VMs may be attached to it; and only the live kernel shows whether a host interface exists. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/yield.h"
#include "intent/history/lineage.h"
#include "intent/ifname.h"
#include "intent/kinds/router.h"
#include "intent/ledger/port_address.h"
#include "intent/words.h"
#include "rules/kind.h"

bool judge_keeps_out(struct verdict *v, enum verdict_type type, enum err_code code,
    const char *what_, const char *why_, const struct fix *fix_)
{
    v->type = type;
    err_set(&v->reason, code, what_, why_, fix_);
    return true;
}

struct value *judge_delete(const struct judge *j, const struct object *o)
{
    return action_delete("delete-inactive", TARGET_OF(j->in, o));
}

static struct fix *rename_node(const node_id *id, struct fix *f)
{
    return offer(f, action_param(action_call("rename-namesake", "node.rename", "name", ID_TEXT(id)),
                        "to", action_input("NEW-NAME")));
}

static bool lost_to(const struct judge *j, const struct object *o, const struct object *winner,
    enum verdict_type type, enum err_code code, const char *what_, struct verdict *v)
{
    char since[WORDS_SINCE];
    return judge_keeps_out(v, type, code, what_,
        why("the conflicting object is %s%s", TITLE_OF(winner), words_since(j->in, winner, since)),
        offer(fix("change or delete either %s or %s", TITLE_OF(o), TITLE_OF(winner)),
            action_show(TARGET_OF(j->in, winner)), judge_delete(j, o)));
}

/* --- claims --- */

bool judge_undecided(const struct judge *j, const struct object *o, struct verdict *v)
{
    if (entry_is_restored(intent_entry(j->in, &o->id)))
        return false; /* no decision will come; it runs without tunnels if its VNI is released */
    return judge_keeps_out(v, VERDICT_PENDING, ERR_BUSY,
        what("%s is waiting for the quorum", TITLE_OF(o)),
        port_each_claim(o, &(size_t){0}, &(struct port_claim){0})
            ? why("a majority of the voting nodes must grant its name or address")
            : why("a majority of the voting nodes must grant its name, VNI or tunnel"),
        offer(fix("wait until a quorum is reachable, or delete %s to cancel it", TITLE_OF(o)),
            action_list(KIND_NODE, NULL), judge_delete(j, o)));
}

/* At its author's request, the object runs until another is known to own one of its claims. */
static bool is_provisional(const struct judge *j, const struct object *o)
{
    const struct revision *r = intent_entry(j->in, &o->id)->revs[0];
    return r->claims == OP_CLAIMS_PROVISIONAL && !ledger_decision(j->ledger, &r->change);
}

static void advise_loser(
    const struct judge *j, const struct object *o, const struct claim *c, struct fix *ret)
{
    if (c->type == CLAIM_VNI && schema_field(schema_kinds[o->kind].fields, "vni"))
        *ret = *offer(fix("choose another VNI, or delete %s", TITLE_OF(o)),
            action_set("auto-vni", TARGET_OF(j->in, o), "vni", value_text("auto")),
            judge_delete(j, o));
    else
        *ret = *offer(fix("delete %s%s", TITLE_OF(o),
                          c->type == CLAIM_NAME ? ", and create it again under another name" : ""),
            judge_delete(j, o));
}

/* The larger side of a split may lose, which needs explaining. */
static void name_acceptors(const struct judge *j, uint64_t slot, struct err *reason)
{
    const struct acceptors *l = &ledger_term_of(j->ledger, slot)->acceptors;
    struct words names = {0};
    struct err_text text;
    if (l->n < 2)
        return;
    for (unsigned i = 0; i < l->n; i++) {
        const struct object *node = intent_node(j->in, ID_TEXT(&l->v[i].id));
        words_add(&names, node ? node->name : "a removed node");
    }
    err_text_format(&text, "%s; decided by a majority of %s", reason->why, words_text(&names));
    memcpy(reason->why, text.s, sizeof(reason->why));
}

/* The verdict from the ledger's decision on the object's change. */
static bool change_lost(const struct judge *j, const struct object *o, struct verdict *v)
{
    const struct revision *r = intent_entry(j->in, &o->id)->revs[0];
    if (r->standing == CHANGE_PENDING)
        return judge_undecided(j, o, v);
    const struct decision *d = ledger_decision(j->ledger, &r->change);
    if (r->standing != CHANGE_REFUSED || !d)
        return false;
    v->type = VERDICT_CONFLICTED;
    v->lost_provisional = r->claims == OP_CLAIMS_PROVISIONAL;
    refusal_explain(&d->refusal, j->in, NULL, &v->reason);
    advise_loser(j, o, &d->refusal.claim, &v->reason.fix);
    if (d->refusal.claim.type && !ledger_needs(j->in, o, &d->refusal.claim)) {
        struct err_text first;
        err_text_format(&first, "%s", v->reason.what);
        err_set(&v->reason, v->reason.code,
            what("%s was rejected with the rest of its change", TITLE_OF(o)),
            why("%s; a change is granted all of its names, VNIs and tunnels, or none", first.s),
            offer(fix("apply %s again without the conflicting object, or delete it", TITLE_OF(o)),
                judge_delete(j, o)));
    }
    if (v->lost_provisional)
        name_acceptors(j, d->slot, &v->reason);
    return true;
}

/* The claim belongs to the object itself, to another existing object, or to none yet. */
bool judge_claim(const struct judge *j, const struct object *o, enum claim_type type,
    const char *key, enum err_code code, const char *what_, struct verdict *v)
{
    const object_id *holder = ledger_claim_owner(j->ledger, type, key);
    if (holder && ID_EQ(holder, &o->id))
        return false;
    const struct object *winner = holder ? intent_get(j->in, holder) : NULL;
    v->lost_provisional = winner && is_provisional(j, o);
    if (winner)
        return lost_to(j, o, winner, VERDICT_CONFLICTED, code, what_, v);
    return !is_provisional(j, o) && judge_undecided(j, o, v);
}

/* Its node's name now refers to another host, which must not create it. */
static bool made_on_namesake(const struct judge *j, const struct object *o, struct verdict *v)
{
    const struct object *owner = intent_namesake_owner(j->in, o);
    node_id id;
    if (!owner || !object_node_id(owner, &id, NULL))
        return false;
    return judge_keeps_out(v, VERDICT_BLOCKED, ERR_NAME_TAKEN,
        what("%s belongs to another node named %s", TITLE_OF(o), owner->name),
        why("the object was created on node %.8s, which joined under the same name", ID_TEXT(&id)),
        rename_node(&id, fix("rename node %.8s", ID_TEXT(&id))));
}

/* The deletion stays in effect in the kernel until an operator decides. */
static bool revived(const struct judge *j, const struct object *o, struct verdict *v)
{
    if (!lineage_is_revived(j->in, o))
        return false;
    const struct object *node = intent_node(
        j->in, ID_TEXT(&intent_entry(j->in, &o->id)->created_by));
    v->lost_provisional = true;
    return judge_keeps_out(v, VERDICT_CONFLICTED, ERR_STALE,
        what("%s was edited after its deletion", TITLE_OF(o)),
        why("%s edited the object in a database from before the deletion, after a long "
            "absence or a restore",
            node ? node->name : "a removed node"),
        offer(fix("delete %s again; to keep it, apply or edit it again", TITLE_OF(o)),
            judge_delete(j, o)));
}

static bool claims_lost(const struct judge *j, const struct object *o, struct verdict *v)
{
    char key[IFNAME_KEY];
    if (revived(j, o, v) || change_lost(j, o, v) || made_on_namesake(j, o, v))
        return true;
    if (schema_kinds[o->kind].is_interface && !nodes_is_local(&o->nodes) &&
        judge_claim(j, o, CLAIM_NAME, ifname_key(o->name, key), ERR_NAME_TAKEN,
            what("the name %s is taken in the cluster", o->name), v))
        return true;
    const struct kind_rules *kind = rules_of(o->kind);
    return kind->lost_claims && kind->lost_claims(j, o, v);
}

/* --- resources on a node --- */

static const char *take_lost_text(
    const struct judge *j, const struct take *t, struct err_text *ret, enum err_code *ret_code)
{
    const char *node = j->site->node;
    switch (t->type) {
    case TAKE_TAG:
        *ret_code = ERR_VLAN_TAG_TAKEN;
        return err_text_format(
            ret, "VLAN tag %u is taken on %s", (unsigned)object_uint(t->by, "tag", node), node);
    case TAKE_SLAVE:
        *ret_code = ERR_UPLINK_TAKEN;
        return err_text_format(ret,
            schema_field(schema_kinds[t->by->kind].fields, "members")
                ? "%s is used by another object on %s"
                : "%s is attached to another switch on %s",
            take_text(t), node);
    case TAKE_ROUTE:
        *ret_code = ERR_FIELD_CONFLICT;
        return err_text_format(ret, "%s has two routes to %s", node, take_text(t));
    default:
        *ret_code = ERR_NAME_TAKEN;
        return err_text_format(ret, "the name %s is taken on %s",
            schema_kinds[t->by->kind].is_interface ? take_text(t) : t->by->name, node);
    }
}

static bool takes_lost(const struct judge *j, const struct object *o, struct verdict *v)
{
    const struct take *t;
    for (size_t i = 0; (t = site_take(j->site, o, &i));) {
        if (t->type != TAKE_NAME && t->type != TAKE_TAG && t->type != TAKE_SLAVE &&
            t->type != TAKE_ROUTE)
            continue; /* duplicate addresses and MACs are admitted; the rules refuse new ones */
        const struct object *winner = NULL;
        for (const struct take *x = NULL; (x = site_rival(j->site, t, x));) {
            struct verdict out = {0};
            if (site_rank(j->in, x->by, winner ? winner : o) < 0 && !claims_lost(j, x->by, &out))
                winner = x->by; /* an object that lost its claims displaces no other */
        }
        if (!winner)
            continue;
        /* A local and a spanning object: this node keeps one, and the spanning one stays valid on
         * other nodes. */
        bool meet = nodes_is_local(&winner->nodes) != nodes_is_local(&o->nodes);
        struct err_text text;
        enum err_code code;
        const char *what_ = take_lost_text(j, t, &text, &code);
        return lost_to(j, o, winner, meet ? VERDICT_BLOCKED : VERDICT_CONFLICTED, code, what_, v);
    }
    return false;
}

/* --- dependencies --- */

bool judge_foundation(
    const struct judge *j, const struct object *o, const char *name, struct verdict *v)
{
    const struct object *under = site_maker(j->site, name);
    const char *node = j->site->node;
    v->is_local = !under;
    if (!under)
        return judge_keeps_out(v, VERDICT_BLOCKED, ERR_REF_UNKNOWN,
            what("%s does not exist on %s", name, node), why("%s depends on it", TITLE_OF(o)),
            offer(fix("create %s again, or delete %s", name, TITLE_OF(o)), judge_delete(j, o)));
    bool is_its_router = under == overlay_router(j->in, o);
    if (!is_its_router && !rules_carries(under->kind, o->kind))
        return judge_keeps_out(v, VERDICT_BLOCKED, ERR_REF_KIND,
            what("%s cannot use %s on %s", TITLE_OF(o), name, node),
            why("the name refers to %s, which is of the wrong kind", TITLE_OF(under)),
            offer(fix("replace %s with an object of the right kind, or delete %s", TITLE_OF(under),
                      TITLE_OF(o)),
                action_show(TARGET_OF(j->in, under)), judge_delete(j, o)));
    const struct verdict *below = admission_verdict(j->out, &under->id);
    if (below && below->type != VERDICT_ADMITTED)
        return judge_keeps_out(v, VERDICT_BLOCKED, below->reason.code,
            what("%s is waiting for %s", TITLE_OF(o), TITLE_OF(under)),
            why("%s", below->reason.what), &below->reason.fix);
    return false;
}

/* --- verdicts --- */

static void verdict_set(struct verdicts *out, const struct verdict *v)
{
    if (v->type == VERDICT_ADMITTED)
        return;
    struct verdict *was = map_get(&out->by_id, v->object.b, sizeof(v->object.b));
    if (!was) {
        was = MEM_NEW(struct verdict);
        map_set(&out->by_id, v->object.b, sizeof(v->object.b), was);
    } else if (was->type >= v->type) {
        return; /* the worst verdict of all nodes wins, and of equal ones the first */
    }
    *was = *v;
}

/* If two nodes joined concurrently under one name, objects refer to the first. */
static bool node_lost(const struct judge *j, const struct object *o, struct verdict *v)
{
    const struct object *first = o->kind == KIND_NODE ? intent_node(j->in, o->name) : NULL;
    node_id id;
    if (!first || first == o || !object_node_id(o, &id, NULL))
        return false;
    char since[WORDS_SINCE];
    return judge_keeps_out(v, VERDICT_CONFLICTED, ERR_NAME_TAKEN,
        what("two nodes are named %s: this one is %.8s", o->name, ID_TEXT(&id)),
        why("the name refers to the node that joined first%s", words_since(j->in, first, since)),
        rename_node(&id, fix("rename node %.8s", ID_TEXT(&id))));
}

static void judge_object(const struct judge *j, const struct object *o)
{
    struct verdict v; /* not zeroed: the reason is large, and is set only with a rejection */
    v.object = o->id;
    v.type = VERDICT_ADMITTED;
    v.lost_provisional = v.is_local = false;
    const struct kind_rules *kind = rules_of(o->kind);
    if (!node_lost(j, o, &v) && !claims_lost(j, o, &v) && j->site && !takes_lost(j, o, &v) &&
        kind->isolated)
        kind->isolated(j, o, &v);
    verdict_set(j->out, &v);
}

/* Adds the node's objects to `placed`, which may be NULL. */
static void judge_node(const struct intent *in, const struct ledger *l, const char *node,
    struct verdicts *out, struct map *placed)
{
    struct site site;
    site_open(in, l, node, &site);
    const struct judge j = {.in = in, .ledger = l, .site = &site, .out = out};
    for (size_t i = 0; i < site.objects.n; i++) {
        yield();
        judge_object(&j, site.objects.v[i]);
        if (placed)
            map_set(placed, site.objects.v[i]->id.b, ID_BYTES, out);
    }
    site_done(&site);
}

/* Dependencies are per node, so each node is evaluated separately and the verdicts are merged. */
static void judge_every_node(const struct intent *in, const struct ledger *l, struct verdicts *out)
{
    const struct object *node, *o;
    struct map placed = MAP_INIT;
    for (size_t i = 0; (node = intent_each(in, KIND_NODE, &i));) {
        struct verdicts here = {.by_id = MAP_INIT};
        judge_node(in, l, node->name, &here, &placed);
        void *v;
        for (size_t k = 0; map_each(&here.by_id, &k, NULL, NULL, &v);)
            verdict_set(out, v);
        admission_done(&here);
    }
    const struct judge nowhere = {.in = in, .ledger = l, .out = out};
    for (size_t i = 0; (o = intent_each(in, -1, &i));)
        if (!map_get(&placed, o->id.b, ID_BYTES)) /* it is on no known node */
            judge_object(&nowhere, o);
    map_done(&placed);
}

void admission_judge(
    const struct intent *in, const struct ledger *l, const char *node, struct verdicts *ret)
{
    *ret = (struct verdicts){.by_id = MAP_INIT};
    if (node)
        judge_node(in, l, node, ret, NULL);
    else
        judge_every_node(in, l, ret);
    const struct judge j = {.in = in, .ledger = l, .out = ret};
    const struct object *o;
    for (size_t i = 0; (o = intent_each(in, KIND_CLUSTER, &i));)
        judge_object(&j, o);
    for (size_t i = 0; (o = intent_each(in, KIND_NODE, &i));)
        judge_object(&j, o);
}

const struct verdict *admission_verdict(const struct verdicts *v, const object_id *id)
{
    return map_get(&v->by_id, id->b, sizeof(id->b));
}

void admission_done(struct verdicts *v)
{
    map_done_with(&v->by_id, free);
}

void admission_renew(struct verdicts *all, const struct map *objects, const struct verdicts *part)
{
    const void *id;
    for (size_t i = 0; map_each(objects, &i, &id, NULL, NULL);) {
        const struct verdict *is = map_get(&part->by_id, id, ID_BYTES);
        free(map_remove(&all->by_id, id, ID_BYTES));
        if (is)
            map_set(&all->by_id, id, ID_BYTES, mem_dup(is, sizeof(*is)));
    }
}
