/* arp_check.c: finds the new addresses of a change, and an existing link to probe each through. */
#include "agent/draft/checks/arp_check.h"

#include <stdlib.h>
#include <string.h>

#include "agent/probe/arp_watch.h"
#include "base/mem.h"
#include "intent/kinds/uplinks.h"
#include "intent/words.h"
#include "netcfg/kinds/switch_guests.h"
#include "schema/action.h"

enum { DEPTH_MAX = 4, TPID_8021Q = 0x8100, TPID_8021AD = 0x88a8 };

struct arp_check {
    struct arp_query query; /* first: the callback casts it back */
    struct agent *agent;
    size_t ops[ARP_QUERY_PROBES_MAX];
    char titles[ARP_QUERY_PROBES_MAX][OBJECT_TITLE];
    struct errs *warnings;
    void (*done)(void *ctx);
    void *ctx;
};

struct search {
    struct agent *agent;
    const struct draft *draft;
    const struct netstate *actual;
    const char *node;
    struct map old; /* addresses that are not new; filled when first needed */
    bool old_known;
};

/* --- which addresses are new ------------------------------------------------------------------ */

/* v: a list of addresses, or one for each node. */
static void old_add(struct search *s, const struct value *v)
{
    struct prefix p;
    if (value_is(v, VALUE_TEXT) && prefix_parse(v->s, &p) == 0)
        map_set(&s->old, &p.ip, sizeof(p.ip), s);
    for (size_t i = 0; (value_is(v, VALUE_LIST) || value_is(v, VALUE_MAP)) && i < v->n; i++)
        old_add(s, v->v[i]);
}

/* An address that this host has, or that an object of the change has on any node, only moves. */
static bool is_new(struct search *s, const struct ip *ip)
{
    const struct change *c = s->draft->change;
    for (size_t i = 0; !s->old_known && i < s->actual->addrs.n; i++)
        if (!netstate_faces_guests(s->actual, s->actual->addrs.v[i].link))
            map_set(&s->old, &s->actual->addrs.v[i].prefix.ip, sizeof(*ip), s);
    for (size_t i = 0; !s->old_known && i < c->ops_n; i++) {
        const struct object *was = intent_get(s->agent->intent, &c->ops[i].object->id);
        old_add(s, was ? value_get(was->spec, "address") : NULL);
        old_add(s, was ? value_get(was->spec, "assigned") : NULL);
    }
    s->old_known = true;
    return map_get(&s->old, ip, sizeof(*ip)) == NULL;
}

/* --- where to probe --------------------------------------------------------------------------- */

static bool use_link(const struct search *s, const struct netif *l, struct arp_probe *ret)
{
    const struct netif *master = netstate_link(s->actual, netif_name(l, NA_MASTER));
    l = master ? master : l;
    ret->link = l->index;
    ret->from = l->attr[NA_MAC].mac;
    return l->carrier && !netif_is_routed(l) && netif_has(l, NA_MAC);
}

/* The host's untagged frames are in VLAN 1 of the switch. */
static void tag_for_uplink(const struct object *o, struct arp_probe *probe)
{
    uint16_t vid = probe->tag ? probe->tag : NATIVE_VLAN_DEFAULT;
    if (!object_value(o, "native_vlan", NULL) || (probe->tag && probe->tag_protocol != TPID_8021Q))
        return;
    probe->tag = vid == uplinks_native_vlan(o) ? 0 : vid;
    probe->tag_protocol = TPID_8021Q;
}

/* An interface that the change creates is probed through the one below it. */
static bool find_link(const struct search *s, const char *ref, int depth, struct arp_probe *ret)
{
    const struct intent *in = s->draft->after;
    const struct object *o;
    if (!ref || depth == DEPTH_MAX)
        return false;
    const char *name = intent_ifname(in, s->node, ref);
    const struct netif *l = netstate_link(s->actual, name);
    if (l)
        return use_link(s, l, ret);
    o = intent_find(in, KIND_SWITCH, name, s->node, NULL);
    for (size_t i = 0; (ref = uplinks_each(o, s->node, &i));) {
        struct arp_probe probe = *ret;
        tag_for_uplink(o, &probe);
        if (!find_link(s, ref, depth + 1, &probe))
            continue;
        *ret = probe;
        return true;
    }
    if ((o = intent_find(in, KIND_VLAN, name, s->node, NULL)) && ret->tag == 0) {
        const char *protocol = object_text(o, "protocol", s->node);
        ret->tag = (uint16_t)object_uint(o, "tag", s->node);
        ret->tag_protocol = protocol && strcmp(protocol, "802.1ad") == 0 ? TPID_8021AD : TPID_8021Q;
        return find_link(s, object_text(o, "parent", s->node), depth + 1, ret);
    }
    o = intent_find(in, KIND_BOND, name, s->node, NULL);
    const struct value *members = o ? object_value(o, "members", s->node) : NULL;
    for (size_t i = 0; value_is(members, VALUE_LIST) && i < members->n; i++)
        if (find_link(s, members->v[i]->s, depth + 1, ret))
            return true;
    return false;
}

static void probes_add(struct search *s, size_t op, struct arp_check *c)
{
    const struct object *o = s->draft->change->ops[op].object;
    struct arp_query *q = &c->query;
    if (s->draft->change->ops[op].type != OP_PUT || !(K_ADDRESSED & 1U << o->kind) ||
        !intent_on_node(s->draft->after, o, s->node))
        return;
    const struct value *list = object_value(o, "address", s->node);
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n && q->n < ARRAY_LEN(q->probes);
         i++) {
        struct arp_probe probe = {0};
        struct prefix p;
        if (!value_is(list->v[i], VALUE_TEXT) || prefix_parse(list->v[i]->s, &p) < 0 ||
            p.ip.family != 4 || !is_new(s, &p.ip) || !find_link(s, o->name, 0, &probe))
            continue;
        probe.address = p.ip;
        c->ops[q->n] = op;
        object_title(o, c->titles[q->n]);
        q->probes[q->n++] = probe;
    }
}

/* --- the check -------------------------------------------------------------------------------- */

static void on_answers(struct arp_query *q)
{
    struct arp_check *c = (struct arp_check *)q;
    for (size_t i = 0; i < q->n; i++) {
        char ip[IP_TEXT], mac[MAC_TEXT];
        if (!mac_is_unicast(&q->holders[i]))
            continue;
        struct err *w = errs_add(c->warnings);
        mac_format(&q->holders[i], mac);
        err_set(w, ERR_ADDRESS_TAKEN,
            what("another host (%s) already has the address %s", mac,
                ip_format(&q->probes[i].address, ip)),
            why("the host answered an ARP probe for %s on %s; both hosts would lose packets",
                c->titles[i], c->agent->node),
            offer(fix("choose another address, or locate the other host by its MAC address"),
                action_call(NULL, "why", "what", mac)));
        err_at(w, "/docs/%zu/spec/address", c->ops[i]);
    }
    void (*done)(void *) = c->done;
    void *ctx = c->ctx;
    free(c);
    done(ctx);
}

struct arp_check *arp_check_start(struct agent *a, const struct draft *d,
    const struct netstate *actual, struct errs *warnings, void (*done)(void *ctx), void *ctx)
{
    if (!a->opt.frames || !a->founded || a->removed)
        return NULL;
    struct search s = {.agent = a, .draft = d, .actual = actual, .node = draft_self(a, d)};
    struct arp_check found = {
        .query.done = on_answers, .agent = a, .warnings = warnings, .done = done, .ctx = ctx};
    for (size_t i = 0; i < d->change->ops_n; i++)
        probes_add(&s, i, &found);
    map_done(&s.old);
    if (found.query.n == 0)
        return NULL;
    struct arp_check *c = mem_dup(&found, sizeof(found));
    arp_query_start(a, &c->query);
    return c;
}

void arp_check_forget(struct arp_check *c)
{
    if (c)
        arp_query_forget(c->agent, &c->query);
    free(c);
}
