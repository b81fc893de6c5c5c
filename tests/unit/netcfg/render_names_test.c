/* Objects with long names render exactly what they would under their interface names. */
#include "base/name.h"
#include "netcfg/rows/row.h"
#include "render_world.h"

#define HOST                                                                     \
    "link eth0 nic up=1 mtu=1500 master=\nlink eth1 nic up=1 mtu=1500 master=\n" \
    "link eth2 nic up=1 mtu=1500 master=\nlink eth3 nic up=1 mtu=1500 master=\n" \
    "addr eth0 192.0.2.1/24\naddr eth1 10.9.0.1/24\naddr eth3 203.0.113.1/24\n"

/* A name is written as $ and one letter; with @ it stays long, as a rule's text names its counter.
 */
static const struct {
    enum kind kind;
    const char *name, *spec;
} objects[] = {
    {KIND_BOND, "$i", "{'members':['eth2'],'mode':'active-backup'}"},
    {KIND_BOND, "$b", "{'members':['eth1','$i'],'mode':'active-backup','primary':'$i'}"},
    {KIND_VLAN, "$v", "{'parent':'$b','tag':10,'address':['10.10.0.1/24'],'gateway':'10.10.0.9'}"},
    {KIND_VLAN, "$d", "{'parent':'$b','tag':11,'dhcp':true}"},
    {KIND_VLAN, "$u", "{'parent':'$b','tag':12}"},
    {KIND_LOOPBACK, "$l", "{'address':['10.255.0.1/32']}"},
    {KIND_FIREWALL, "$w", "{'in':[{'tcp':[80],'from':['@n','@w']}],'out':[{'icmp':true}]}"},
    {KIND_SWITCH, "$s", "{'uplink':'$v','address':['10.10.1.1/24']}"},
    {KIND_SWITCH, "$x", "{'uplink':'eth3','vlan_filtering':true}"},
    {KIND_ROUTER, "$r", "{'exit':'host','forwards':[{'tcp':81,'to':'$p:80'}]}"},
    {KIND_OVERLAY, "$o", "{'underlay':'$s'}"},
    {KIND_OVERLAY, "$n",
        "{'underlay':'$l','router':'$r','subnet':['10.1.0.0/24'],'firewall':['$w']}"},
    {KIND_VALE, "$f", "{'overlay':'$o'}"},
    {KIND_VALE, "$g", "{'vlan':'$u'}"},
    {KIND_PORT, "$m", "{'switch':'$s'}"},
    {KIND_PORT, "$p",
        "{'switch':'$n','type':'veth','peer':'guest','address':['10.1.0.11'],"
        "'guest_mac':'02:00:00:00:00:11','mirror':'$m','rate_mbit':10,'firewall':['$w']}"},
    {KIND_PORT, "$q",
        "{'switch':'$x','vlan':5,'firewall':['$w'],'address':['10.5.0.5'],"
        "'guest_mac':'02:00:00:00:00:12'}"},
    {KIND_PORT, "$t", "{'vale':'$g'}"},
    {KIND_ROUTE, "$y", "{'to':'10.66.0.0/24','via':['10.10.0.2%$v']}"},
    {KIND_RULE, "$z", "{'iif':'$v','table':7,'priority':500}"},
};

/* The caller's. */
static char *spell(const char *text, bool derived)
{
    struct buf b = BUF_INIT;
    for (const char *p = text; *p; p++) {
        char name[] = "customer-acme-production-?";
        if (*p != '$' && *p != '@') {
            buf_add_byte(&b, *p == '\'' ? '"' : (uint8_t)*p);
            continue;
        }
        name[sizeof(name) - 2] = p[1];
        buf_add_str(&b, derived && *p == '$' ? IFNAME_OF(name) : name);
        p++;
    }
    char *all = mem_strdup(buf_cstr(&b));
    buf_done(&b);
    return all;
}

static void add_objects(struct world *w)
{
    for (size_t i = 0; i < ARRAY_LEN(objects); i++) {
        char *name = spell(objects[i].name, false), *spec = spell(objects[i].spec, false);
        world_add(w, objects[i].kind, name,
            K_CLUSTER_WIDE & 1u << objects[i].kind || objects[i].kind == KIND_OVERLAY ? "all"
                                                                                      : "n1",
            spec);
        free(name);
        free(spec);
    }
}

/* The objects keep their IDs, from which other names and numbers are derived. */
static void rename_to_interfaces(struct world *w)
{
    for (size_t i = 0; i < ARRAY_LEN(objects); i++) {
        char *was = spell(objects[i].name, false), *spec = spell(objects[i].spec, true);
        const struct object *o = world_find(w, objects[i].kind, was);
        struct change *c = test_edit(&w->n1, ++w->wall, w->in, &o->id,
            test_object(o->kind, IFNAME_OF(was), nodes_is_local(&o->nodes) ? "n1" : "all", spec));
        intent_apply(w->in, c);
        change_free(c);
        free(was);
        free(spec);
    }
}

static void render_without_aliases(struct world *w, struct netstate *ret)
{
    world_render(w);
    for (size_t i = 0; i < w->notes.n; i++)
        assert_string_equal(w->notes.v[i].reason.what, "");
    netstate_copy(ret, &w->desired);
    for (size_t i = 0; i < ret->links.n; i++) {
        ret->links.v[i].alias[0] = '\0';
        ret->links.v[i].long_named = false;
    }
}

static void expect_twins(bool applied)
{
    struct world w;
    struct netstate with_long, with_derived;
    struct lease lease = {.gateway = {4, {10, 11, 0, 1}}, .address = {{4, {10, 11, 0, 7}}, 24}};
    world_open(&w, HOST);
    ifname_copy(lease.link, "customer-acme-production-d");
    leases_set(&w.leases, &lease);
    add_objects(&w);
    if (applied) {
        world_converge(&w);
        assert_true(netstate_link(&w.actual, "customer-acme-production-s")->long_named);
        for (size_t i = 0; i < w.actual.links.n; i++)
            w.actual.links.v[i].carrier = true;
    }
    render_without_aliases(&w, &with_long);
    rename_to_interfaces(&w);
    render_without_aliases(&w, &with_derived);
    assert_int_equal(with_long.links.n, with_derived.links.n);
    for (size_t i = 0; i < with_long.links.n; i++)
        if (!netif_same(&with_long.links.v[i], &with_derived.links.v[i]))
            fail_msg("link %s differs", with_long.links.v[i].name);
    for (enum row_kind k = 0; k < ROW_KINDS; k++)
        if (!rows_equal(&with_long, &with_derived, k))
            fail_msg("rows of type %d differ", (int)k);
    netstate_done(&with_long);
    netstate_done(&with_derived);
    world_close(&w);
}

static void on_an_empty_host(void **state)
{
    (void)state;
    expect_twins(false);
}

static void once_they_exist(void **state)
{
    (void)state;
    expect_twins(true);
}

static void every_kind_that_kar_creates_is_covered(void **state)
{
    unsigned kinds = K(NIC) | K(PROJECT); /* kar creates no interface for these */
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(objects); i++)
        kinds |= 1u << objects[i].kind;
    assert_int_equal(kinds, K_PLACED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(on_an_empty_host),
        cmocka_unit_test(once_they_exist),
        cmocka_unit_test(every_kind_that_kar_creates_is_covered),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
