/* vni_release_test.c: which members a released VNI waits for, and their reports. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>

#include "intent/ledger/vni_release.h"
#include "test_change.h"

enum { N1, N2, N3, NODES, VNI = 5000 };
#define SPEC "{\"vni\":5000}"

static struct {
    struct test_node author;
    struct intent *in;
    struct ledger *l;
    struct vni_releases r;
    struct vni_member member[NODES];
    struct vni_members all;
    time_ms now;
} w;

/* Decided as the acceptor does it. Returns the id of its first object. */
static object_id submit(struct change *taken)
{
    struct slot s = {0};
    object_id id = taken->ops[0].object->id;
    if (ledger_decide(w.l, w.in, taken, &s)) {
        assert_int_equal(ledger_apply(w.l, &s, NULL), 0);
        vni_releases_slot(&w.r, w.l, &s, NULL, w.now);
    }
    intent_apply_as(w.in, taken, ledger_change_status(w.l, taken));
    vni_releases_change(&w.r, w.l, taken, w.now);
    slot_done(&s);
    change_free(taken);
    return id;
}

static object_id create(enum kind kind, const char *name, const char *nodes, const char *spec)
{
    return submit(test_create(&w.author, ++w.now, test_object(kind, name, nodes, spec)));
}

static void edit(object_id id, const char *name, const char *nodes, const char *spec)
{
    struct object *o = test_object(intent_get(w.in, &id)->kind, name, nodes, spec);
    submit(test_edit(&w.author, ++w.now, w.in, &id, o));
}

static void erase(object_id id)
{
    submit(test_delete(&w.author, ++w.now, w.in, &id));
}

static void review(void)
{
    vni_releases_review(&w.r, w.in, w.l, &w.all, true);
}

/* stale: the overlay whose tunnel it still has, or NULL. */
static void report(unsigned node, const object_id *stale)
{
    struct vni_report x = {.slot = ledger_last(w.l)};
    if (stale)
        vni_report_add_stale(&x, VNI, stale);
    vni_releases_report(&w.r, &w.member[node].id, &x);
    assert_false(vni_releases_report(&w.r, &w.member[node].id, &x));
    vni_report_done(&x);
    review();
}

/* A letter for each member: confirmed (-), expected or overdue. */
static const char *waits(const object_id *overlay)
{
    static char text[NODES + 1];
    const struct object *o = overlay ? intent_get(w.in, overlay) : NULL;
    for (unsigned i = 0; i < NODES; i++)
        text[i] = "-eo"[vni_releases_wait(&w.r, VNI, o, &w.member[i], w.now)];
    return text;
}

static int set_up(void **state)
{
    static const char *const names[NODES] = {"n1", "n2", "n3"};
    (void)state;
    memset(&w, 0, sizeof(w));
    test_node_make(&w.author, 1);
    w.in = intent_new();
    w.l = ledger_new();
    create(KIND_CLUSTER, "c", "all", "{}");
    for (uint8_t i = 0; i < NODES; i++)
        w.member[i] = (struct vni_member){.id = {{i, 1}},
            .object = create(KIND_NODE, names[i], "all", "{\"labels\":{\"rack\":\"a\"}}")};
    w.all = (struct vni_members){w.member, NODES};
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    vni_releases_done(&w.r);
    intent_free(w.in);
    ledger_free(w.l);
    return 0;
}

static void test_waits_for_those_that_had_it(void **state)
{
    struct vni_members lagging;
    struct vni_set overdue;
    (void)state;
    erase(create(KIND_OVERLAY, "old", "n1,n2", SPEC));
    assert_string_equal(waits(NULL), "ee-");
    report(N1, NULL);
    assert_string_equal(waits(NULL), "-e-");
    vni_releases_lagging(&w.r, &w.all, &lagging);
    w.now = vni_releases_overdue(&w.r, &lagging, w.now, &overdue);
    assert_false(vni_set_has(&overdue, VNI));
    assert_string_equal(waits(NULL), "-o-");
    assert_true(vni_releases_overdue(&w.r, &lagging, w.now, &overdue) == TIME_NEVER);
    assert_true(vni_set_has(&overdue, VNI));
    vni_set_done(&overdue);
    free(lagging.v);
    report(N2, NULL);
    assert_string_equal(waits(NULL), "---");
    assert_true(vni_releases_concern(&w.r, VNI));
    w.all.n--; /* n3 is removed */
    review();
    assert_false(vni_releases_concern(&w.r, VNI));
}

static void test_earlier_placements_count(void **state)
{
    (void)state;
    object_id old = create(KIND_OVERLAY, "old", "n1,n2", SPEC);
    edit(w.member[N2].object, "renamed", "all", "{}");
    edit(old, "old", "n1", SPEC);
    erase(old);
    assert_string_equal(waits(NULL), "ee-");

    object_id racked = create(KIND_OVERLAY, "racked", "rack=a", "{}");
    edit(w.member[N3].object, "n3", "all", "{\"labels\":{\"rack\":\"b\"}}");
    assert_true(vni_releases_placed(&w.r, &racked, &w.member[N3]));

    object_id restless = create(KIND_OVERLAY, "restless", "n1", "{}");
    for (int i = 0; i <= VNI_PLACEMENTS_MAX; i++) {
        assert_int_equal(
            vni_releases_placed(&w.r, &restless, &w.member[N3]), i == VNI_PLACEMENTS_MAX);
        edit(restless, "restless", what("host%d", i), "{}");
    }
}

static void test_the_next_overlay(void **state)
{
    (void)state;
    erase(create(KIND_OVERLAY, "old", "n1", SPEC));
    object_id next = create(KIND_OVERLAY, "next", "n2", SPEC);
    w.member[N2].absent = true;
    assert_string_equal(waits(&next), "eo-");
    report(N1, NULL);
    assert_int_equal(w.r.cleared, 0);
    report(N2, NULL);
    assert_int_equal(w.r.cleared, ledger_last(w.l));
    assert_int_equal(w.r.settled, 0);
    assert_false(vni_releases_concern(&w.r, VNI));
}

static void test_two_releases_of_one_vni(void **state)
{
    (void)state;
    erase(create(KIND_OVERLAY, "a", "n1", SPEC));
    object_id b = create(KIND_OVERLAY, "b", "n2", SPEC);
    edit(b, "b", "n2", "{\"vni\":6000}");
    assert_string_equal(waits(NULL), "ee-");
    edit(b, "b", "n2", SPEC); /* it takes its own VNI back */
    report(N2, NULL);
    assert_string_equal(waits(&b), "e--");
}

static void test_a_stale_tunnel(void **state)
{
    (void)state;
    object_id old = create(KIND_OVERLAY, "old", "all", SPEC);
    edit(old, "old", "all", "{\"vni\":6000}");
    report(N1, NULL);
    report(N3, &old);
    report(N2, NULL);
    assert_string_equal(waits(NULL), "--o");
    assert_string_equal(waits(&old), "---");

    struct value *record = vni_releases_to_value(&w.r);
    vni_releases_done(&w.r);
    vni_releases_from_value(&w.r, record);
    value_free(record);
    assert_string_equal(waits(NULL), "--o");
    assert_int_equal(vni_releases_reported(&w.r, &w.member[N1].id), ledger_last(w.l));
    w.all.n--;
    review();
    assert_false(vni_releases_concern(&w.r, VNI));
}

static void test_a_refused_provisional_overlay(void **state)
{
    (void)state;
    object_id winner = create(KIND_OVERLAY, "winner", "n1", SPEC);
    struct change *c = test_change_begin(&w.author, ++w.now);
    change_add_put(c, test_object(KIND_OVERLAY, "loser", "n3", SPEC), NULL, 0);
    c->ops[0].claims = OP_CLAIMS_PROVISIONAL;
    object_id loser = submit(test_change_end(&w.author, c));
    assert_true(ledger_permits_vni(w.l, w.in, &winner, VNI));
    assert_false(ledger_permits_vni(w.l, w.in, &loser, VNI));
    erase(winner);
    assert_false(ledger_permits_vni(w.l, w.in, &loser, VNI));
    assert_string_equal(waits(NULL), "e-e");
}

/* A member whose ledger is ahead speaks of claims that are not known here yet. */
static void test_what_others_pass_on(void **state)
{
    (void)state;
    erase(create(KIND_OVERLAY, "old", "all", SPEC));
    uint64_t last = ledger_last(w.l);
    vni_releases_report(&w.r, &w.member[N2].id, &(struct vni_report){last + 1, last});
    review();
    assert_string_equal(waits(NULL), "e-e");
    create(KIND_OVERLAY, "other", "all", "{}");
    review();
    assert_string_equal(waits(NULL), "---");
}

/* A node that is catching up may not know yet of the member that still has the VNI. */
static void test_nothing_is_settled_while_members_may_be_missing(void **state)
{
    (void)state;
    erase(create(KIND_OVERLAY, "old", "all", SPEC));
    object_id next = create(KIND_OVERLAY, "next", "all", SPEC);
    vni_releases_report(&w.r, &w.member[N1].id, &(struct vni_report){ledger_last(w.l)});
    vni_releases_review(&w.r, w.in, w.l, &(struct vni_members){w.member, 1}, false);
    assert_int_equal(w.r.settled + w.r.cleared, 0);
    assert_string_equal(waits(&next), "-ee");
}

static void test_reports_from_outside(void **state)
{
    static const struct {
        const char *json;
        bool good;
    } cases[] = {
        {"{\"slot\":0}", true},
        {"{\"slot\":9,\"settled\":9,\"cleared\":1,\"stale\":[[16777215,4294967295]]}", true},
        {"{}", false},
        {"[]", false},
        {"{\"slot\":-1}", false},
        {"{\"slot\":9,\"settled\":10}", false},
        {"{\"slot\":9,\"cleared\":\"x\"}", false},
        {"{\"slot\":9,\"stale\":[[0,1]]}", false},
        {"{\"slot\":9,\"stale\":[[1]]}", false},
        {"{\"slot\":9,\"stale\":[[1,4294967296]]}", false},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct vni_report x = {0};
        struct value *v, *again;
        assert_int_equal(value_from_json(cases[i].json, strlen(cases[i].json), &v, NULL), 0);
        assert_int_equal(vni_report_from_value(v, &x), cases[i].good);
        again = vni_report_to_value(&x);
        assert_int_equal(value_equal(v, again), cases[i].good);
        value_free(v);
        value_free(again);
        vni_report_done(&x);
    }
}

static void test_the_largest_report(void **state)
{
    struct vni_report x = {INT64_MAX, INT64_MAX, INT64_MAX};
    struct buf b = BUF_INIT;
    object_id id;
    (void)state;
    memset(&id, 0xff, sizeof(id));
    for (int i = 0; i < VNI_STALE_MAX; i++)
        vni_report_add_stale(&x, VNI_MAX, &id);
    struct value *v = vni_report_to_value(&x);
    value_to_msgpack(v, &b);
    assert_in_range(b.n, 1, VNI_REPORT_BYTES - sizeof("tunnels"));
    vni_report_add_stale(&x, 1, &id);
    assert_int_equal(x.slot, 0);
    value_free(v);
    buf_done(&b);
    vni_report_done(&x);
}

static void test_used_vnis_as_ranges(void **state)
{
    static const char json[] = "[1,3,4090,8200,16777215,16777215]";
    struct vni_set s = {0};
    struct value *v;
    (void)state;
    assert_int_equal(value_from_json(json, strlen(json), &v, NULL), 0);
    vni_set_from_value(&s, v);
    ledger_add_used_vnis(w.l, &s);
    struct value *again = vni_set_to_value(ledger_used_vnis(w.l));
    assert_true(value_equal(v, again));
    object_id id = create(KIND_OVERLAY, "next", "all", "{}");
    assert_int_equal(ledger_vni(w.l, &id), 8201);
    value_free(v);
    value_free(again);
    vni_set_done(&s);
}

static void test_ranges_at_word_and_page_borders(void **state)
{
    static const uint32_t borders[] = {1, 2, 63, 64, 65, 127, 4095, 4096, 8192, VNI_MAX};
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(borders); i++) {
        for (size_t k = i; k < ARRAY_LEN(borders); k++) {
            uint32_t first = borders[i], last = borders[k];
            struct vni_set s = {0};
            struct value *v = value_list();
            value_add(v, value_int(first));
            value_add(v, value_int(last));
            vni_set_take(&s, last); /* a member that is added twice counts once */
            vni_set_from_value(&s, v);
            assert_int_equal(vni_set_next(&s, 0), first);
            assert_int_equal(vni_set_next(&s, last + 1), 0);
            assert_int_equal(vni_set_lowest_free(&s, first, VNI_MAX), (last + 1) & VNI_MAX);
            value_free(v);
            vni_set_done(&s);
        }
    }
}

int main(void)
{
#define T(f) cmocka_unit_test_setup_teardown(f, set_up, tear_down)
    const struct CMUnitTest tests[] = {
        T(test_waits_for_those_that_had_it),
        T(test_earlier_placements_count),
        T(test_the_next_overlay),
        T(test_two_releases_of_one_vni),
        T(test_a_stale_tunnel),
        T(test_a_refused_provisional_overlay),
        T(test_what_others_pass_on),
        T(test_nothing_is_settled_while_members_may_be_missing),
        T(test_reports_from_outside),
        T(test_the_largest_report),
        T(test_used_vnis_as_ranges),
        T(test_ranges_at_word_and_page_borders),
    };
    crypto_init();
    return cmocka_run_group_tests(tests, NULL, NULL);
}
