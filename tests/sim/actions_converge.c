/* actions_converge.c: the actions of src/agent/converge and src/agent/changes (actions.h). Those of
 * findings that need real packets are in tests/netns/faults. */
#include "actions.h"
#include "agent/cluster/change_log.h"
#include "agent/guests/vale_driver.h"

enum { DETECTION_MS = 20000 }; /* until the others know that a node is down */

/* --- nodes --- */

static void n2_is_down(struct cluster *c, struct cnode *n)
{
    cnode_crash(&n[1]);
    world_run(c, DETECTION_MS);
}

/* The pause keeps n1 from completing the handshake while n2 is up. */
static void endpoint_is_down(struct cluster *c, struct cnode *n)
{
    n2_is_down(c, n);
    must(c, "node resume n1");
}

static void no_overlay_waits(struct cluster *c, struct cnode *n)
{
    AWAIT(c, DETECTION_MS, !answers(n, "status", "{}", "overlay-ends"));
}

static void n3_keeps_a_tunnel(struct cluster *c, struct cnode *n)
{
    cnode_crash(&n[2]);
    world_run(c, DETECTION_MS);
    must(c, "overlay delete old");
}

static void two_nodes_join_as_n4(struct cluster *c, struct cnode *n)
{
    struct cnode *first = cluster_add(c), *second = cluster_add(c);
    snprintf(second->name, sizeof(second->name), "%s", "n4");
    world_split(c, 1u << 2 | 1u << second->i);
    world_run(c, 10000);
    EXPECT(c, life_join(first, &n[0], 30000) && life_join(second, &n[2], 30000));
    net_heal(&c->net);
    world_run(c, DETECTION_MS);
}

static void clock_is_ahead(struct cluster *c, struct cnode *n)
{
    n[0].wall_off += 60000;
    world_run(c, DETECTION_MS);
}

static void node_is_renamed(struct cluster *c, struct cnode *n)
{
    EXPECT(c, strcmp(n->t.agent->node, "n9") == 0);
}

/* --- changes --- */

static char roll_back_confirmed[64];

static void change_is_confirmed(struct cluster *c, struct cnode *n)
{
    const struct history *h = n->t.agent->history;
    snprintf(roll_back_confirmed, sizeof(roll_back_confirmed), "rollback %.8s",
        ID_TEXT(&h->v[h->n - 1].id));
    must(c, "confirm");
}

static void lan_is_gone(struct cluster *c, struct cnode *n)
{
    EXPECT(c, !netstate_link(kernel_fake_state(n->t.kernel), "lan"));
}

static void host_has_an_address(struct cluster *c, struct cnode *n)
{
    struct kop op = {.type = KOP_ADDR_ADD, .addr.link = "eth1"};
    EXPECT(c, prefix_parse("198.51.100.1/24", &op.addr.prefix) == 0 &&
                  netstate_apply(kernel_fake_state(n->t.kernel), &op, NULL) == 0);
    world_run(c, 1000);
}

static void stp_follows_without_a_warning(struct cluster *c, struct cnode *n)
{
    struct value *answer = request_send(n, request_of(c, "switch set lan --stp"));
    EXPECT(c, value_get(answer, "result"));
    value_free(answer);
}

/* --- bonds and fast switches --- */

static void no_lacp_partner(struct cluster *c, struct cnode *n)
{
    struct netstate *s = kernel_fake_state(n->t.kernel);
    (void)c;
    netstate_link(s, "eth1")->member = (struct bond_member){
        .is = true, .link = true, .aggregator = 1};
    netstate_link(s, "up0")->lacp = (struct bond_lacp){.aggregator = 1, .members = 1};
}

static void bond_is_healthy(struct cluster *c, struct cnode *n)
{
    AWAIT(c, DETECTION_MS, answers(n, "status", "{}", "\"converged\":true"));
}

/* A back end that carries out every order. */
static const struct vale_order *ordered;

static void vale_take_order(void *ctx, const struct vale_order *order)
{
    (void)ctx;
    ordered = order;
}

static bool vale_give_report(void *ctx, struct vale_report *ret)
{
    (void)ctx;
    if (!ordered)
        return false;
    *ret = (struct vale_report){.number = ordered->number};
    for (size_t i = 0; i < ordered->layout.n; i++) {
        struct vale_item made = ordered->layout.v[i];
        made.outcome.made = true;
        vale_layout_put(&ret->layout, &made);
    }
    ordered = NULL;
    return true;
}

static int vale_accept(void *ctx, const struct vale_item *x, struct err *e)
{
    (void)ctx, (void)x, (void)e;
    return 0;
}

static void vale_loses_its_vlan(struct cluster *c, struct cnode *n)
{
    static const struct vale_driver driver = {
        .order = vale_take_order, .report = vale_give_report, .check = vale_accept};
    ordered = NULL;
    n->t.agent->opt.vale = &driver;
    must(c, "vale create fast --vlan lane");
    must(c, "vlan delete lane --force");
}

#define UNDERLAY                                                    \
    "vlan create under --node all --parent eth1 --tag 7 --address " \
    "n1=10.7.0.1/24,n2=10.7.0.2/24,n3=10.7.0.3/24"
#define OLD_OVERLAY "overlay create old --node all --vlan under --vni 5000"
#define NEW_OVERLAY "overlay create new --node n1,n2 --vlan under --vni 5000"
#define LACP_BOND "bond create up0 --members eth1 --mode 802.3ad"
#define TIMED_EDIT                                                        \
    {                                                                     \
        "switch create lan", "switch set lan --ageing-s 100 --confirm 1h" \
    }

static const struct action_row rows[] = {
    {"resume-paused-node", .setup = {"node pause n1"}, .ask = "doctor"},
    {"resume-paused-node", .nodes = 2, .setup = {"node pause n2", "switch create lan --node all"},
        .ask = "status", .code = "paused"},
    {"resume-paused-node", .nodes = 3,
        .setup = {UNDERLAY, OLD_OVERLAY, "node pause n3", "overlay delete old"}, .ask = NEW_OVERLAY,
        .code = "vni-taken"},
    {"remove-node-with-vni", .nodes = 3, .setup = {UNDERLAY, OLD_OVERLAY},
        .prepare = n3_keeps_a_tunnel, .ask = NEW_OVERLAY, .code = "vni-taken"},
    {"delete-waiting-overlay", .nodes = 2,
        .setup = {"node pause n1",
            "overlay create pair --endpoint node=n1 --endpoint node=n2 --underlay eth2"},
        .prepare = endpoint_is_down, .ask = "overlay set pair --ttl 5", .code = "overlay-ends",
        .replaces = true, .check = no_overlay_waits},
    {"rename-namesake", .nodes = 3, .setup = {"switch create lan --node all"},
        .prepare = two_nodes_join_as_n4, .ask = "@5 switch show lan", .code = "name-taken",
        .inputs = {"n5"}},
    {"rename-node-itself",
        .ask = "call change.apply {'docs':[{'op':'set','kind':'node','name':'n1','to':'n9'}]}",
        .code = "managed", .replaces = true, .check = node_is_renamed},

    {"confirm-waiting", .setup = TIMED_EDIT, .ask = "switch set lan --ageing-s 200",
        .code = "busy"},
    {"roll-back-waiting", .setup = TIMED_EDIT, .ask = "switch set lan --ageing-s 200",
        .code = "busy"},
    {"undo-confirmed", .setup = {"switch create lan --confirm 1h"}, .prepare = change_is_confirmed,
        .ask = roll_back_confirmed, .code = "stale", .replaces = true, .check = lan_is_gone},
    {"create-without-stp", .prepare = host_has_an_address,
        .ask = "switch create lan --uplink eth1 --stp", .code = "confirm-needed", .replaces = true,
        .check = stp_follows_without_a_warning},
    {"attach-without-stp", .setup = {"switch create lan --stp"}, .prepare = host_has_an_address,
        .ask = "switch set lan --uplink eth1", .code = "confirm-needed", .replaces = true,
        .check = stp_follows_without_a_warning},

    {"activate-lacp", .setup = {LACP_BOND " --lacp passive"}, .prepare = no_lacp_partner,
        .ask = "status", .code = "nic-inactive"},
    {"use-active-backup", .setup = {LACP_BOND " --lacp-rate fast --min-links 1"},
        .prepare = no_lacp_partner, .ask = "status", .code = "nic-inactive",
        .check = bond_is_healthy},
    {"spread-bond",
        .setup = {"nic delete eth2", "bond create up0 --members eth1,eth2 --mode 802.3ad "
                                     "--hash-policy layer2 --address 10.7.0.1/24"},
        .ask =
            "call change.plan {'docs':[{'kind':'overlay','name':'red','spec':{'underlay':'up0'}}]}",
        .code = "overlay-underlay"},
    {"unset-vale-vlan", .setup = {"vlan create lane --parent eth1 --tag 30"},
        .prepare = vale_loses_its_vlan, .ask = "status", .code = "ref-unknown"},

    {"repeat-yes", .prepare = host_has_an_address, .ask = "switch create lan --uplink eth1 --stp",
        .code = "confirm-needed"},
    {"repeat-force", .nodes = 2, .prepare = clock_is_ahead, .ask = "node pause --for 1h",
        .code = "clock"},
    {"repeat-force", .ask = "route create far --to 203.0.113.0/24 --via 10.99.0.1",
        .code = "field-conflict"},
    {"repeat-force", .nodes = 2, .setup = {"switch create lan --node all --confirm 1h"},
        .prepare = n2_is_down, .ask = "confirm", .code = "unreachable"},
};
ACTION_ROWS(rows)
