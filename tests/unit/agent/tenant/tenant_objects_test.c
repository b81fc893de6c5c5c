/* tenant_objects_test.c: routers and firewalls as objects of a cluster: claims, references, edits
 * of single entries, and what a guest's port costs. */
#include "agent/state.h"
#include "agent_cluster.h"
#include "base/yield.h"
#include "intent/kinds/router.h"

#define PARAMS(docs) "{'yes':true,'docs':[" docs "]}"
#define WEB(name, router) \
    "{'kind':'overlay','name':'" name "','spec':{'underlay':'eth1','router':'" router "'"

static void apply(unsigned node, const char *params)
{
    does(node, "change.apply", params);
    pass(300);
}

static const struct object *object(enum kind kind, const char *name)
{
    const struct object *o = intent_find(c.node[2].t.agent->intent, kind, name, NULL, NULL);
    assert_non_null(o);
    return o;
}

static void expect_field(enum kind kind, const char *name, const char *field, const char *expected)
{
    struct buf json = BUF_INIT;
    const struct value *v = value_get(object(kind, name)->spec, field);
    if (v)
        value_to_json(v, 0, &json);
    for (size_t i = 0; i < json.n; i++)
        json.p[i] = json.p[i] == '"' ? '\'' : json.p[i];
    assert_string_equal(buf_cstr(&json), expected);
    buf_done(&json);
}

static int open_tenant(void **state)
{
    open_cluster(state);
    apply(0, PARAMS("{'kind':'nic','name':'eth1','nodes':'all','spec':{'address':"
                    "{'n1':'192.0.2.1/24','n2':'192.0.2.2/24','n3':'192.0.2.3/24'}}},"
                    "{'kind':'router','name':'acme','spec':{'exit':'host'}}"));
    apply(1, PARAMS(WEB("web", "acme") ",'subnet':['10.1.0.0/16','fd00:1::/64']}}"));
    apply(
        2, PARAMS("{'kind':'firewall','name':'db','spec':{'in':[{'tcp':1,'from':['web','db']}]}}"));
    return 0;
}

static void test_subnets_are_unique_within_a_router(void **state)
{
    (void)state;
    const struct ledger *l = c.node[2].t.agent->ledger;
    assert_int_equal(object(KIND_OVERLAY, "web")->nodes.type, NODES_ALL);
    apply(0, PARAMS("{'kind':'router','name':'globex'}," WEB(
                 "shop", "globex") ",'subnet':'10.0.0.0/8'}}"));
    assert_non_null(ledger_claim_rival(l, CLAIM_SUBNET, "router.acme 10.1.5.0/24", NULL));
    assert_null(ledger_claim_rival(l, CLAIM_SUBNET, "cluster 10.1.5.0/24", NULL));
    assert_int_not_equal(ledger_vni(l, &object(KIND_ROUTER, "acme")->id), 0);
    expect_text(refuses(1, "change.apply", PARAMS(WEB("two", "acme") ",'subnet':'10.1.5.0/24'}}")),
        "code", "address-taken");

    /* The /8 of globex covers the cluster's pool, but only for globex. */
    apply(1, PARAMS(WEB("auto", "acme") "}}"));
    struct prefix drawn;
    char text[PREFIX_TEXT];
    assert_true(overlay_subnet(object(KIND_OVERLAY, "auto"), 4, &drawn));
    assert_non_null(
        ledger_claim_owner(l, CLAIM_SUBNET, what("cluster %s", prefix_format(&drawn, text))));
    assert_null(value_get(object(KIND_OVERLAY, "auto")->spec, "assigned"));
    apply(1,
        PARAMS(
            "{'op':'set','kind':'cluster','name':'lab','spec':{'subnet_pool':'10.208.0.0/12'}}"));
    expect_text(refuses(1, "change.apply", PARAMS(WEB("full", "globex") "}}")), "code", "limit");
}

static void test_one_of_two_concurrent_outside_addresses_wins(void **state)
{
    (void)state;
#define EXIT "'spec':{'exit':'pub','exit_nodes':'n1','address':'198.51.100.9/24'}}"
    apply(
        0, PARAMS("{'kind':'switch','name':'pub','nodes':'n1'},{'kind':'router','name':'globex'}"));
    c.node[2].cut = true;
    pass(30000);
    asks(2, "change.apply",
        "{'yes':true,'force':true,'docs':[{'kind':'router','name':'acme'," EXIT "]}");
    assert_int_equal(
        intent_entry(c.node[2].t.agent->intent, &object(KIND_ROUTER, "acme")->id)->revs_n, 2);
    asks(0, "change.apply",
        "{'yes':true,'force':true,'docs':[{'kind':'router','name':'globex'," EXIT "]}");
    c.node[2].cut = false;
    pass(30000);
    expect_field(KIND_ROUTER, "globex", "address", "['198.51.100.9/24']");
    expect_field(KIND_ROUTER, "acme", "address", "");
}

static void test_references_follow_renames(void **state)
{
    (void)state;
    apply(0,
        PARAMS(
            "{'kind':'port','name':'tap','spec':{'switch':'web'}},"
            "{'kind':'port','name':'vm1','spec':{'switch':'web','firewall':'db','mirror':'tap'}},"
            "{'kind':'switch','name':'pub','nodes':'n1,n2'},"
            "{'kind':'router','name':'acme','spec':{'exit':'pub','exit_nodes':['n2','n1'],"
            "'address':'198.51.100.9/24'}}"));
    apply(0, PARAMS("{'op':'set','kind':'router','name':'acme','to':'globex'}"));
    apply(0, PARAMS("{'op':'set','kind':'firewall','name':'db','to':'sql'}"));
    apply(0, PARAMS("{'op':'set','kind':'overlay','name':'web','to':'shop'}"));
    apply(0, PARAMS("{'op':'set','kind':'switch','name':'pub','to':'wan'}"));
    apply(0, PARAMS("{'op':'set','kind':'port','name':'tap','to':'probe'}"));
    does(0, "node.rename", "{'name':'n2','to':'edge'}");
    pass(1000);
    expect_field(KIND_OVERLAY, "shop", "router", "'globex'");
    expect_field(KIND_FIREWALL, "sql", "in", "[{'from':['shop','sql'],'tcp':[1]}]");
    expect_field(KIND_PORT, "vm1", "firewall", "['sql']");
    expect_field(KIND_PORT, "vm1", "mirror", "'probe'");
    expect_field(KIND_ROUTER, "globex", "exit", "'wan'");
    expect_field(KIND_ROUTER, "globex", "exit_nodes", "['edge','n1']");
    const struct ledger *l = c.node[2].t.agent->ledger;
    assert_null(ledger_claim_owner(l, CLAIM_SUBNET, "router.acme 10.1.0.0/16"));
    assert_non_null(ledger_claim_owner(l, CLAIM_SUBNET, "router.globex 10.1.0.0/16"));
}

static void test_a_deleted_tenant_comes_back_by_undo(void **state)
{
    (void)state;
    uint32_t vni = ledger_vni(c.node[2].t.agent->ledger, &object(KIND_ROUTER, "acme")->id);
    apply(0, PARAMS("{'op':'delete','kind':'router','name':'acme'},"
                    "{'op':'delete','kind':'overlay','name':'web'},"
                    "{'op':'delete','kind':'firewall','name':'db'}"));
    pass(10000);
    const struct value *last = does(0, "history.list", "{'limit':1,'kind':'router'}");
    does(0, "change.undo", what("{'yes':true,'change':'%s'}", text_at(last, "changes/0/change")));
    pass(1000);
    assert_ptr_equal(overlay_router(c.node[2].t.agent->intent, object(KIND_OVERLAY, "web")),
        object(KIND_ROUTER, "acme"));
    assert_int_equal(ledger_vni(c.node[2].t.agent->ledger, &object(KIND_ROUTER, "acme")->id), vni);
    expect_field(KIND_FIREWALL, "db", "in", "[{'from':['web','db'],'tcp':[1]}]");
}

static void test_ports_get_addresses_when_their_overlay_returns_with_a_router(void **state)
{
    (void)state;
    apply(0, PARAMS("{'kind':'overlay','name':'lan','nodes':'all','spec':{'underlay':'eth1'}},"
                    "{'kind':'port','name':'vm1','spec':{'switch':'lan'}}"));
    apply(0, PARAMS("{'op':'delete','kind':'overlay','name':'lan'}"));
    apply(0, PARAMS(WEB("lan", "acme") ",'subnet':'10.2.0.0/30'}}"));
    expect_field(KIND_PORT, "vm1", "assigned_address", "'10.2.0.2'");
}

static void test_a_router_uses_the_vni_that_it_names(void **state)
{
    (void)state;
    apply(0, PARAMS("{'kind':'router','name':'globex','spec':{'exit':'host','exit_nodes':'n1','vni'"
                    ":77}}," WEB("shop", "globex") "}}"));
    const struct netstate *s = kernel_fake_state(c.node[1].t.kernel);
    size_t n = 0;
    for (const struct netif *l = s->links.v; l < s->links.v + s->links.n; l++)
        n += l->kind == LINK_VXLAN && netif_uint(l, NA_VX_ID) == 77;
    assert_int_equal(n, 1);
    const struct value *e = refuses(
        0, "change.apply", PARAMS("{'kind':'router','name':'rival','spec':{'vni':77}}"));
    expect_text(e, "code", "vni-taken");
}

static void test_a_routed_guest_needs_no_advice_on_its_mtu(void **state)
{
    (void)state;
    apply(0, PARAMS("{'kind':'overlay','name':'lan','nodes':'all','spec':{'underlay':'eth1'}}"));
    for (int routed = 0; routed < 2; routed++) {
        struct buf json = BUF_INIT;
        value_to_json(does(0, "change.plan",
                          what(PARAMS("{'kind':'port','name':'vm%d','spec':{'switch':'%s'}}"),
                              routed, routed ? "web" : "lan")),
            0, &json);
        assert_int_equal(strstr(buf_cstr(&json), "needs an MTU") == NULL, routed);
        buf_done(&json);
    }
}

static void test_entries_are_added_and_removed(void **state)
{
    (void)state;
#define EDIT(op, spec) PARAMS("{'op':'" op "','kind':'firewall','name':'db','spec':{" spec "}}")
    apply(0, EDIT("add", "'in':[{'udp':'53'},{'udp':[53]}],'out':{'tcp':25}"));
    apply(1, EDIT("remove", "'in':{'from':['web','db'],'tcp':'1'}"));
    expect_field(KIND_FIREWALL, "db", "in", "[{'udp':[53]}]");
    expect_text(refuses(0, "change.apply", EDIT("remove", "'in':{'udp':54}")), "code", "not-found");
    /* Without its last rule, `out` would allow everything. */
    expect_text(
        refuses(0, "change.apply", EDIT("remove", "'out':{'tcp':25}")), "code", "field-type");
    apply(2, EDIT("remove", "'in':{'udp':53}"));
    expect_field(KIND_FIREWALL, "db", "in", "");
}

#define GUEST(address) \
    "{'kind':'port','name':'vm1','spec':{'switch':'web','firewall':'db','address':'" address "'}}"

static void test_a_prefix_length_must_be_the_subnets(void **state)
{
    (void)state;
    expect_error(refuses(0, "change.apply", PARAMS(GUEST("10.1.0.5/24"))), "field-conflict",
        "/docs/0/spec/address", "has the subnet 10.1.0.0/16");
    apply(0, PARAMS(GUEST("10.1.0.5/32")));
    const struct value *v = does(0, "change.apply", PARAMS(GUEST("10.1.0.5/16")));
    expect_text(v, "docs/0/action", "none");
    v = does(0, "object.list", "{'kind':'port','where':{'address':'10.1.0.5/16'}}");
    expect_text(v, "objects/0/spec/address/0", "10.1.0.5");
}

static void test_annotations_leave_a_tenant_alone(void **state)
{
    (void)state;
#define NOTE(kind, name)                                                                           \
    "{'op':'set','kind':'" kind "','name':'" name "','spec':{'description':'x','labels':{'a':'b'}" \
    "}}"
#define FORWARD(more)                                                                           \
    "{'op':'add','kind':'router','name':'acme','spec':{'forwards':{'tcp':22,'to':'vm1:22'" more \
    "}}}"
    static const char *const edits[] = {NOTE("router", "acme"), NOTE("overlay", "web"),
        NOTE("port", "vm1"), NOTE("firewall", "db"), FORWARD(",'comment':'ssh'"),
        ("{'op':'add','kind':'firewall','name':'db','spec':{'in':'1/tcp,from=web,db,comment=c'}}")};
    apply(0, PARAMS(GUEST("10.1.0.5") "," FORWARD("")));
    for (size_t i = 0; i < ARRAY_LEN(edits); i++) {
        const struct value *v = does(0, "change.plan", what("{'docs':[%s]}", edits[i]));
        const struct value *nodes = value_get(v, "nodes");
        expect_text(v, "docs/0/action", "change");
        assert_true(nodes->n > 0);
        for (size_t k = 0; k < nodes->n; k++)
            assert_int_equal(value_get(nodes->v[k], "operations")->n, 0);
        does(0, "change.apply", what("{'docs':[%s]}", edits[i])); /* without consent */
    }
    apply(0, PARAMS("{'op':'set','kind':'port','name':'vm1','to':'vm2'}"));
    expect_field(KIND_ROUTER, "acme", "forwards", "[{'comment':'ssh','tcp':22,'to':'vm2:22'}]");
}

/* --- cost: loops over objects and links yield at each step, and the steps are counted --- */

static size_t yields;

static void count(void *ctx, int fd)
{
    (void)ctx, (void)fd;
    yields++;
}

static void add_ports(unsigned from, unsigned to, const char *nodes)
{
    struct buf b = BUF_INIT;
    buf_add_str(&b, "{'yes':true,'docs':[");
    for (unsigned i = from; i < to; i++)
        buf_printf(&b,
            "%s{'kind':'port','name':'vm%u','nodes':'%s','spec':{'switch':'web','firewall':'db'}}",
            i > from ? "," : "", i, nodes);
    buf_add_str(&b, "]}");
    apply(0, buf_cstr(&b));
    buf_done(&b);
    pass(3000);
}

/* Of all three nodes. The least of several tries, because periodic work may coincide with one. */
static size_t steps_of_one_port(void)
{
    size_t least = SIZE_MAX;
    for (int i = 0; i < 3; i++) {
        yields = 0;
        yield_serve_by(&(struct yield_server){.serve = count});
        apply(0, PARAMS("{'kind':'port','name':'new','nodes':'n2','spec':{'switch':'web','firewall'"
                        ":'db'}}"));
        apply(0, PARAMS("{'op':'delete','kind':'port','name':'new'}"));
        yield_serve_by(NULL);
        least = yields < least ? yields : least;
    }
    return least;
}

static void test_a_port_costs_the_same_among_many(void **state)
{
    enum { NEIGHBOURS = 30, MANY = 400 };
    (void)state;
    for (unsigned i = 0; i < NODES; i++)
        c.node[i].t.agent->opt.compares = false; /* or each change walks all objects */
    add_ports(0, 1, "all");
    size_t few = steps_of_one_port();
    add_ports(1, NEIGHBOURS, "n2");
    add_ports(NEIGHBOURS, MANY, "rack=later");
    /* One walk over all ports for each change would add twice as many. */
    assert_in_range(steps_of_one_port(), 1, few + MANY);
}

static void host_addresses_add(const char *link, uint8_t first, unsigned n)
{
    struct netstate *s = kernel_fake_state(c.node[1].t.kernel);
    for (unsigned i = 0; i < n; i++) {
        struct netaddr row = {
            .prefix = {{4, {first, 16, (uint8_t)(i / 200), (uint8_t)(1 + i % 200)}}, 16}};
        snprintf(row.link, sizeof(row.link), "%s", link);
        VEC_PUSH(&s->addrs, row);
    }
    netstate_sort(s);
    pass(20000);
}

/* Those of the underlay are blocked by their subnet. */
static void test_host_addresses_without_room_are_reported(void **state)
{
    (void)state;
    const char *show = "{'kind':'router','name':'acme'}";
    apply(0, PARAMS("{'op':'set','kind':'router','name':'acme','spec':{'host_networks':'allow'}}"));
    host_addresses_add("eth1", 172, 300);
    expect_text(does(0, "object.show", show), "status/n2/state", "active");
    host_addresses_add("eth2", 11, 300);
    const struct value *v = does(0, "object.show", show);
    expect_text(v, "status/n2/state", "degraded");
    expect_text(v, "status/n2/reason/code", "limit");
    expect_text(v, "status/n1/state", "active");
}

#define TENANT(f) cmocka_unit_test_setup_teardown(f, open_tenant, close_all)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TENANT(test_subnets_are_unique_within_a_router),
        TENANT(test_one_of_two_concurrent_outside_addresses_wins),
        TENANT(test_references_follow_renames),
        TENANT(test_a_deleted_tenant_comes_back_by_undo),
        TENANT(test_ports_get_addresses_when_their_overlay_returns_with_a_router),
        TENANT(test_a_router_uses_the_vni_that_it_names),
        TENANT(test_a_routed_guest_needs_no_advice_on_its_mtu),
        TENANT(test_entries_are_added_and_removed),
        TENANT(test_a_prefix_length_must_be_the_subnets),
        TENANT(test_annotations_leave_a_tenant_alone),
        TENANT(test_a_port_costs_the_same_among_many),
        TENANT(test_host_addresses_without_room_are_reported),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
