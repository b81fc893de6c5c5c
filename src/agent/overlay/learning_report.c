/* learning_report.c: reports the faults, counts and addresses of `learning: gossip`, and unfreezes
 * duplicates. */
#include "agent/overlay/learning_inner.h"

#include <string.h>

#include "agent/cluster/members.h"
#include "agent/cluster/self.h"
#include "agent/converge/converge.h"
#include "agent/status/health.h"
#include "schema/action.h"

enum { FAILED_SYNCS_MAX = 2 };

static struct segment *segment_of(const struct agent *a, const object_id *overlay)
{
    struct segment *s = map_get(&a->learning->segments, overlay->b, sizeof(overlay->b));
    return s && a->gossip && s->phase != SEGMENT_RETIRED ? s : NULL;
}

/* --- faults ----------------------------------------------------------------------------------- */

struct duplicate_search {
    const node_id *self;
    struct binding first;
    size_t n;
};

/* Only its two nodes report a duplicate. A MAC address comes before its IP addresses.  */
static void find_duplicate(void *ctx, const struct binding *x)
{
    struct duplicate_search *d = ctx;
    if (!x->duplicate || (!x->local && !ID_EQ(&x->other, d->self)))
        return;
    int order = ip_cmp(&x->ip, &d->first.ip);
    if (d->n++ == 0 || order < 0 || (order == 0 && memcmp(&x->mac, &d->first.mac, 6) < 0))
        d->first = *x;
}

static void judge_duplicates(struct agent *a, struct segment *s, const struct object *o)
{
    struct duplicate_search d = {.self = &a->identity.self};
    struct bindings_status status = {0};
    char address[IP_TEXT];
    struct err e;
    (void)bindings_status(bindings_of(s), &s->overlay, &status);
    s->duplicates = status.duplicates;
    if (s->duplicates > 0)
        bindings_each(bindings_of(s), &s->overlay, find_duplicate, &d);
    if (d.n == 0)
        return;
    const struct binding *x = &d.first;
    const char *at = members_name(a->members, &x->node),
               *also = members_name(a->members, &x->other);
    const char *type = x->ip.family != 0 ? "IP" : "MAC";
    if (x->ip.family != 0)
        ip_format(&x->ip, address);
    else
        mac_format(&x->mac, address);
    bool ordered = strverscmp(at, also) < 0;
    err_set(&e, ERR_ADDRESS_TAKEN,
        ID_EQ(&x->node, &x->other)
            ? what("duplicate %s address %s on two guests of %s", type, address, at)
            : what("duplicate %s address %s on %s and %s", type, address, ordered ? at : also,
                  ordered ? also : at),
        why("it moved %d times within %d s, so overlay %s has frozen it at %s%s", BINDING_MOVES_MAX,
            BINDING_MOVES_MS / 1000, o->name, at, d.n > 1 ? "; there are more duplicates" : ""),
        offer(fix("give one of the two guests another %s address, then unfreeze the overlay's "
                  "addresses",
                  type),
            action_param(action_call("unfreeze-addresses", "overlay.unfreeze", "name", o->name),
                "node", value_text(a->node))));
    health_note(a, &s->overlay, OBJ_DEGRADED, &e);
}

static void judge_port(struct agent *a, const struct port *p)
{
    const struct netstate *actual = converge_last_actual(a);
    const struct segment *s = p->segment;
    const char *name = "a port";
    struct err e;
    for (size_t i = 0; i < actual->links.n; i++)
        if (actual->links.v[i].index == p->link)
            name = actual->links.v[i].name;
    err_set(&e, ERR_LIMIT, what("too many MAC addresses on %s of %s", name, a->node),
        why("a port may have %d, and a node %d MAC and IP addresses; other nodes cannot reach the "
            "rest",
            LEARNING_PORT_MACS_MAX, BINDINGS_NODE_MAX),
        fix("check the guest for a loop or a MAC flood, spread its addresses over several ports, "
            "or set the overlay's learning to flood"));
    health_note(a, &s->overlay, OBJ_DEGRADED, &e);
}

static void judge_writes(struct agent *a, const struct segment *s, const struct object *o)
{
    struct err e;
    bool limited = object_uint(o, "limit", a->node) != 0;
    if (s->failed_syncs < FAILED_SYNCS_MAX)
        return;
    err_set(&e, ERR_KERNEL,
        what("the kernel of %s rejects forwarding entries of overlay %s", a->node, o->name),
        why("%s", strerror(s->error)),
        offer(limited ? fix("raise or remove the overlay's MAC table limit")
                      : fix("check the kernel log of %s", a->node),
            action_show(o)));
    health_note(a, &s->overlay, OBJ_DEGRADED, &e);
}

static void judge_dispute(struct agent *a, const struct segment *s, const struct object *o)
{
    struct err e;
    if (!s->disputed[0])
        return;
    err_set(&e, ERR_IN_USE,
        what("another program on %s keeps changing forwarding entries of overlay %s", a->node,
            o->name),
        why("the entry for %s was changed again after each repair, so kar now repairs it less "
            "often",
            s->disputed),
        offer(fix("keep the other program, such as FRR with advertise-all-vni, away from this VNI, "
                  "or turn the overlay's learning off"),
            action_show(o)));
    health_note(a, &s->overlay, OBJ_DEGRADED, &e);
}

void learning_judge(struct agent *a)
{
    void *v;
    for (size_t i = 0; map_each(&a->learning->segments, &i, NULL, NULL, &v);) {
        struct segment *s = v;
        const struct object *o = intent_get(intent_in_effect(a), &s->overlay);
        if (!o || !segment_of(a, &s->overlay))
            continue;
        judge_duplicates(a, s, o);
        judge_writes(a, s, o);
        judge_dispute(a, s, o);
    }
    for (size_t i = 0; map_each(&a->learning->ports, &i, NULL, NULL, &v);) {
        const struct port *p = v;
        if (p->full && segment_of(a, &p->segment->overlay))
            judge_port(a, p);
    }
}

/* --- counts and addresses --------------------------------------------------------------------- */

struct learning_status {
    object_id overlay;
    struct bindings_status bindings;
    size_t full_ports;
    uint64_t rejected; /* entries, since the start */
};

static bool status_of(const struct agent *a, const object_id *overlay, struct learning_status *ret)
{
    const struct segment *s = segment_of(a, overlay);
    void *v;
    if (!s)
        return false;
    *ret = (struct learning_status){.overlay = *overlay, .rejected = s->rejected};
    for (size_t i = 0; map_each(&a->learning->ports, &i, NULL, NULL, &v);) {
        const struct port *p = v;
        ret->full_ports += p->segment == s && p->full;
    }
    return bindings_status(bindings_of(s), overlay, &ret->bindings);
}

static bool learning_each(const struct agent *a, size_t *cursor, struct learning_status *ret)
{
    void *s;
    while (map_each(&a->learning->segments, cursor, NULL, NULL, &s))
        if (status_of(a, &((const struct segment *)s)->overlay, ret))
            return true;
    return false;
}

struct value *learning_value(const struct agent *a, const object_id *overlay)
{
    struct learning_status s;
    if (!status_of(a, overlay, &s))
        return NULL;
    struct value *v = value_map();
    value_set_int(v, "macs", (int64_t)s.bindings.all.macs);
    value_set_int(v, "ips", (int64_t)s.bindings.all.ips);
    value_set_int(v, "local_macs", (int64_t)s.bindings.local.macs);
    value_set_int(v, "local_ips", (int64_t)s.bindings.local.ips);
    value_set_int(v, "duplicates", (int64_t)s.bindings.duplicates);
    value_set_int(v, "nodes_pending", (int64_t)s.bindings.unheard);
    return v;
}

struct lowest_ips {
    struct ip v[LEARNING_IPS_SHOWN + 1];
    size_t n;
};

static void keep_lowest(void *ctx, const struct binding *x)
{
    struct lowest_ips *l = ctx;
    size_t i = l->n;
    for (; i > 0 && ip_cmp(&x->ip, &l->v[i - 1]) < 0; i--)
        l->v[i] = l->v[i - 1];
    l->v[i] = x->ip;
    l->n += l->n < LEARNING_IPS_SHOWN;
}

struct value *learning_ips(const struct agent *a, uint32_t bridge, const struct mac *mac)
{
    const struct segment *s = segment_of_device(a, bridge);
    struct lowest_ips ips = {.n = 0};
    char text[IP_TEXT];
    if (s && segment_of(a, &s->overlay))
        bindings_each_ip(bindings_of(s), &s->overlay, mac, keep_lowest, &ips);
    const struct declared *d = s ? declared_mac(s, mac) : NULL;
    for (size_t i = 0; d && i < d->ips_n; i++)
        if (ip_cmp(&d->ips[i], &d->used6) != 0) /* that one has a binding */
            keep_lowest(&ips, &(struct binding){.ip = d->ips[i]});
    struct value *list = ips.n > 0 ? value_list() : NULL;
    for (size_t i = 0; i < ips.n; i++)
        value_add(list, value_text(ip_format(&ips.v[i], text)));
    return list;
}

/* --- overlay.unfreeze ------------------------------------------------------------------------- */

int agent_overlay_unfreeze(
    void *ctx, const char *name, const char *node, struct value **ret, struct err *e)
{
    struct agent *a = ctx;
    int r = agent_is_member(a, e);
    if (r == 0)
        r = agent_node_known(a, node, e);
    if (r < 0)
        return r;
    const struct object *o = intent_find(intent_in_effect(a), KIND_OVERLAY, name, a->node, NULL);
    if (!o)
        return err_set(e, ERR_NOT_FOUND, what("there is no overlay %s on %s", name, a->node), NULL,
            offer(fix("check the name, or ask one of the overlay's nodes"),
                action_list(KIND_OVERLAY, NULL)));
    const struct segment *s = segment_of(a, &o->id);
    *ret = value_map();
    value_set_text(*ret, "name", o->name);
    value_set_int(
        *ret, "unfrozen", s ? (int64_t)bindings_thaw(bindings_of(s), &o->id, agent_now(a)) : 0);
    return 0;
}

METRIC(learning_addresses, gauge, "name type origin",
    "MAC and IP addresses of an overlay that learns by gossip, of local and of remote guests.");
METRIC(learning_moves, counter, "name", "Addresses that moved to another node or guest.");
METRIC(learning_duplicates, gauge, "name", "Addresses that are frozen as duplicates.");
METRIC(learning_full_ports, gauge, "name", "Ports with more MAC addresses than can be advertised.");
METRIC(learning_rejected_entries, counter, "name",
    "Forwarding and neighbour entries that the kernel rejected.");
const struct metric *const learning_metrics[] = {M_learning_addresses, M_learning_moves,
    M_learning_duplicates, M_learning_full_ports, M_learning_rejected_entries, NULL};

void learning_sample(struct agent *a, struct exposition *x)
{
    struct learning_status s;
    for (size_t i = 0; learning_each(a, &i, &s);) {
        const struct object *o = intent_get(intent_in_effect(a), &s.overlay);
        const struct binding_count *all = &s.bindings.all, *local = &s.bindings.local;
        const size_t counts[2][2] = {{local->macs, all->macs}, {local->ips, all->ips}};
        if (!o)
            continue;
        for (size_t ip = 0; ip < 2; ip++) {
            const char *type = ip ? "ip" : "mac";
            size_t here = counts[ip][0], remote = counts[ip][1] > here ? counts[ip][1] - here : 0;
            exposition_add(x, M_learning_addresses, here, LABELS(o->name, type, "local"));
            exposition_add(x, M_learning_addresses, remote, LABELS(o->name, type, "remote"));
        }
        exposition_add(x, M_learning_moves, s.bindings.moves, LABELS(o->name));
        exposition_add(x, M_learning_duplicates, s.bindings.duplicates, LABELS(o->name));
        exposition_add(x, M_learning_full_ports, s.full_ports, LABELS(o->name));
        exposition_add(x, M_learning_rejected_entries, s.rejected, LABELS(o->name));
    }
}
