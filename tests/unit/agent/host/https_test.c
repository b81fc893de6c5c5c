/* The trust anchor for HTTPS in a cluster, with real certificates and a virtual clock. */
#include "agent/host/https.h"

#include "agent_cluster.h"
#include "api/http/http_site.h"
#include "kard/x509_gnutls.h"

static struct http_site sites[NODES];

static struct agent *agent_of(unsigned node)
{
    return c.node[node].t.agent;
}

static const struct https *https_on(unsigned node)
{
    return agent_of(node)->https;
}

static void serve(unsigned node, const char *address)
{
    sites[node] = (struct http_site){
        .opt.port = HTTP_PORT, .fingerprint = "self-signed", .is_provisional = true};
    assert_int_equal(ip_parse(address, &sites[node].opt.ip), 0);
    agent_of(node)->api.site = &sites[node];
    agent_of(node)->https->check_at = 0;
}

static void restart(unsigned node)
{
    test_agent_stop(&c.node[node].t);
    c.node[node].t.x509 = &x509_gnutls;
    node_start(&c.node[node]);
}

static int open_with_x509(void **state)
{
    open_all(state);
    for (unsigned i = 0; i < NODES; i++)
        restart(i);
    does(0, "cluster.init", "{'cluster':'lab','node':'n1'}");
    join(1, 0);
    join(2, 1);
    return 0;
}

static void expect_doctor(unsigned node, const char *name, enum check_result result)
{
    struct checks l = {0};
    size_t i = 0;
    https_doctor(agent_of(node), &l);
    while (i < l.n && strcmp(l.v[i].name, name) != 0)
        i++;
    if (i == l.n || l.v[i].result != result)
        fail_msg("n%u, %s: %s", node + 1, name, i < l.n ? l.v[i].said.what : "no such check");
    checks_done(&l);
}

static void expect_one_anchor(void)
{
    assert_true(https_on(0)->anchor.fingerprint[0]);
    for (unsigned i = 1; i < NODES; i++)
        assert_string_equal(https_on(i)->anchor.fingerprint, https_on(0)->anchor.fingerprint);
}

static void pass_days(unsigned days)
{
    for (unsigned i = 0; i < NODES; i++)
        c.node[i].t.wall += (time_ms)days * DAY_MS;
    pass(4000); /* until the nodes have confirmed each other's clocks */
    for (unsigned i = 0; i < NODES; i++)
        agent_of(i)->https->check_at = 0;
    pass(2000);
}

/* As in a larger cluster, whose further nodes are no signers. */
static void lose_key(unsigned node)
{
    value_set(agent_of(node)->https->record, "anchor_key", NULL);
}

static void nodes_that_start_together_agree(void **state)
{
    (void)state;
    assert_true(value_is(value_get(does(0, "https.show", NULL), "anchor"), VALUE_NULL));
    serve(1, "10.0.0.2");
    serve(2, "10.0.0.3");
    pass(3000);
    expect_one_anchor();
    const struct value *v = does(0, "https.show", NULL);
    assert_int_equal(count_at(value_get(v, "anchor"), "signers"), 3);
    assert_null(value_get(value_get(v, "nodes")->v[0], "url"));
    expect_text(value_get(v, "nodes")->v[2], "url", "https://10.0.0.3:8748");
    expect_text(value_get(v, "nodes")->v[2], "certificate", "cluster");

    const struct x509_leaf before = https_on(2)->leaf;
    restart(2);
    assert_string_equal(https_on(2)->leaf.fingerprint, before.fingerprint);
    serve(2, "10.0.7.3");
    pass(1000);
    assert_true(https_leaf_has(&https_on(2)->leaf, &sites[2].opt.ip));
    assert_int_equal(https_on(2)->leaf.addresses_n, 1);
}

static void a_minority_creates_no_anchor(void **state)
{
    (void)state;
    c.node[2].cut = true;
    pass(8000);
    serve(2, "10.0.0.3");
    serve(0, "10.0.0.1");
    pass(3000);
    assert_false(https_on(2)->anchor.fingerprint[0]);
    expect_doctor(2, "https: certificate", CHECK_WARN);
    c.node[2].cut = false;
    pass(8000);
    expect_one_anchor();
    expect_doctor(2, "https: certificate", CHECK_OK);
}

/* n3 is a signer, so it could replace its certificate without asking. */
static void a_wrong_clock_replaces_no_certificate(void **state)
{
    static const time_ms errors[] = {
        20LL * DAY_MS, 3650LL * DAY_MS, -400LL * DAY_MS, -1799999999000};
    (void)state;
    serve(2, "10.0.0.3");
    pass(3000);
    const struct x509_leaf before = https_on(2)->leaf;
    for (size_t i = 0; i < 2 * ARRAY_LEN(errors); i++) {
        c.node[2].cut = i % 2;
        c.node[2].t.wall += errors[i / 2];
        if (c.node[2].cut)
            restart(2);
        serve(2, "10.0.0.3");
        pass(3000);
        assert_string_equal(https_on(2)->leaf.fingerprint, before.fingerprint);
        c.node[2].t.wall -= errors[i / 2];
        c.node[2].cut = false;
        pass(3000);
    }
}

/* Of two first anchors the older wins, and a rotation from the future would win nowhere. */
static void a_wrong_clock_does_not_rank_anchors(void **state)
{
    (void)state;
    c.node[2].t.wall -= 1799999999000;
    pass(3000);
    serve(2, "10.0.0.3");
    pass(3000);
    assert_true(value_get_int(https_on(2)->record, "rank", 0) < -1800000000000);
    does(0, "https.rotate", "{'yes':true}");
    pass(3000);
    expect_one_anchor();
    c.node[2].t.wall = c.node[0].t.wall + 3650LL * DAY_MS;
    does(2, "https.rotate", "{'yes':true}");
    pass(3000);
    expect_one_anchor();
    assert_true(https_on(2)->chains && https_on(2)->leaf.from_wall < c.node[0].t.wall);
}

static void certificates_expire_only_without_a_signer(void **state)
{
    (void)state;
    serve(2, "10.0.0.3");
    pass(3000);
    time_ms until = https_on(2)->leaf.until_wall;
    pass_days(14);
    assert_int_equal(https_on(2)->leaf.until_wall, until);
    lose_key(2);
    c.node[2].cut = true;
    pass(8000);
    expect_doctor(2, "https: anchor", CHECK_WARN);
    pass_days(7);
    expect_doctor(2, "https: certificate", CHECK_WARN);
    pass_days(10);
    expect_doctor(2, "https: certificate", CHECK_FAIL);
    c.node[2].cut = false;
    pass(8000);
    expect_doctor(2, "https: certificate", CHECK_OK);
    assert_non_null(value_get(https_on(2)->record, "anchor_key"));
}

static void a_rotation_wins_and_retires_a_removed_signer(void **state)
{
    (void)state;
    serve(0, "10.0.0.1");
    pass(3000);
    const struct x509_anchor old = https_on(0)->anchor;
    does(0, "node.remove", "{'name':'n3'}");
    pass(2000);
    expect_doctor(1, "https: anchor", CHECK_WARN);
    expect_text(refuses(1, "https.rotate", NULL), "code", "confirm-needed");
    does(1, "https.rotate", "{'yes':true}");
    pass(3000);
    assert_string_not_equal(https_on(0)->anchor.fingerprint, old.fingerprint);
    assert_string_equal(https_on(2)->anchor.fingerprint, old.fingerprint);
    expect_doctor(0, "https: anchor", CHECK_OK);
    expect_doctor(0, "https: certificate", CHECK_OK);
    does(2, "cluster.leave", "{'force':true}");
    restart(2);
    assert_int_equal(https_on(2)->record->n, 0);
}

static void a_public_address_needs_a_wider_anchor(void **state)
{
    (void)state;
    serve(0, "10.0.0.1");
    pass(3000);
    serve(1, "11.0.0.2");
    pass(1000);
    assert_int_equal(https_on(1)->leaf.addresses_n, 0);
    expect_doctor(1, "https: certificate", CHECK_WARN);
    does(2, "https.rotate", "{'yes':true}");
    pass(3000);
    expect_one_anchor();
    expect_doctor(1, "https: certificate", CHECK_OK);
}

static void a_full_disk_stops_rotations_but_no_renewal(void **state)
{
    (void)state;
    serve(0, "10.0.0.1");
    pass(3000);
    const struct x509_anchor old = https_on(0)->anchor;
    test_agent_fill(&c.node[0].t, true);
    expect_text(refuses(0, "https.rotate", "{'yes':true}"), "code", "store-full");
    assert_string_equal(https_on(0)->anchor.fingerprint, old.fingerprint);
    pass_days(25);
    expect_doctor(0, "https: certificate", CHECK_OK);
    assert_true(https_on(0)->is_unsaved);
}

static void clients_get_no_key_and_no_certificate(void **state)
{
    (void)state;
    serve(0, "10.0.0.1");
    pass(3000);
    expect_text(refuses(0, "https.fetch", "{'key':true}"), "code", "denied");
    expect_text(refuses(0, "https.sign", "{'public_key':'x','addresses':[]}"), "code", "denied");
}

static void only_one_constrained_certificate_is_an_anchor(void **state)
{
    (void)state;
    const struct x509 *x = &x509_gnutls;
    struct x509_anchor scope = {0}, read;
    char *key = x->key_new(), *any_address = x->anchor_new(key, "lab", &scope);
    prefix_parse("10.0.0.0/8", &scope.networks[scope.networks_n++]);
    char *good = x->anchor_new(key, "lab", &scope), *two = mem_printf("%s%s", good, any_address);
    assert_true(x->anchor_read(good, &read));
    assert_int_equal(prefix_cmp(&read.networks[0], &scope.networks[0]), 0);
    assert_false(x->anchor_read(any_address, &read));
    assert_false(x->anchor_read(two, &read));
    assert_false(x->anchor_read(key, &read));
    assert_false(x->anchor_read(NULL, &read));
    assert_null(x->leaf_new(good, key, "no key", "n1", &(struct x509_leaf){0}));
    char *public_key = x->key_public(key);
    for (uint8_t first = 10; first <= 11; first++) {
        char *leaf = x->leaf_new(good, key, public_key, "n1",
            &(struct x509_leaf){.addresses = {{4, {first, 0, 0, 1}}}, .addresses_n = 1});
        assert_non_null(leaf);
        assert_int_equal(x->leaf_chains(leaf, good), first == 10);
        free(leaf);
    }
    free(public_key);
    free(key);
    free(any_address);
    free(good);
    free(two);
}

#define CLUSTER(f) cmocka_unit_test_setup_teardown(f, open_with_x509, close_all)

int main(void)
{
    const struct CMUnitTest tests[] = {
        CLUSTER(nodes_that_start_together_agree),
        CLUSTER(a_minority_creates_no_anchor),
        CLUSTER(certificates_expire_only_without_a_signer),
        CLUSTER(a_wrong_clock_replaces_no_certificate),
        CLUSTER(a_wrong_clock_does_not_rank_anchors),
        CLUSTER(a_rotation_wins_and_retires_a_removed_signer),
        CLUSTER(a_public_address_needs_a_wider_anchor),
        CLUSTER(a_full_disk_stops_rotations_but_no_renewal),
        CLUSTER(clients_get_no_key_and_no_certificate),
        cmocka_unit_test(only_one_constrained_certificate_is_an_anchor),
    };
    return crypto_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
