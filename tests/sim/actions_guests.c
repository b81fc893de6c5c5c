/* actions_guests.c: the actions for guests that a hypervisor has attached. See actions.h. */
#include "actions.h"

#include "agent/status/peer_status.h"

static void attach(struct cluster *c, struct cnode *n, struct netif l)
{
    const struct kop op = {.type = KOP_LINK_CREATE, .link = &l};
    struct err e;
    l.kind = LINK_TAP;
    netif_set_uint(&l, NA_UP, 1);
    netif_set_name(&l, NA_MASTER, "web");
    if (netstate_apply(kernel_fake_state(n->t.kernel), &op, &e) < 0)
        cluster_fail(c, "%s", e.what);
}

static void as_proxmox(struct cluster *c, struct cnode *n)
{
    attach(c, n, (struct netif){.name = "tap100i0"});
}

static void by_hand(struct cluster *c, struct cnode *n)
{
    attach(c, n, (struct netif){.name = "tap-ci"});
}

static void hear_level(struct cnode *n, const struct cnode *of, int level)
{
    struct value *v = value_map();
    struct buf b = BUF_INIT;
    value_set_int(v, "level", level);
    value_to_msgpack(v, &b);
    agent_fact_heard(
        n->t.agent, &(struct gossip_action){.member = of->t.agent->identity.self, .bytes = b});
    value_free(v);
    buf_done(&b);
}

static void router_is_old(struct cluster *c, struct cnode *n)
{
    hear_level(n, &c->node[1], LEVEL_0_3);
    must(c, "router create acme --exit host");
    hear_level(n, &c->node[1], LEVEL_0_6);
}

#define TENANT                                                   \
    "nic set eth1 --address 10.60.0.1/24", "router create acme", \
        "overlay create web --underlay eth1 --router acme"

static const struct action_row rows[] = {
    {"create-guest-port", .setup = {TENANT}, .prepare = as_proxmox, .ask = "doctor",
        .inputs = {"52:54:00:00:00:07"}},
    {"create-guest-port", .setup = {TENANT}, .prepare = by_hand, .ask = "doctor",
        .inputs = {"52:54:00:00:00:07"}},
    {"block-host-networks", .nodes = 2, .prepare = router_is_old, .ask = "doctor"},
    {"allow-host-networks", .nodes = 2, .prepare = router_is_old, .ask = "doctor"},
};
ACTION_ROWS(rows)
