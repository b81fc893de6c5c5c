/* written_test.c: what an older kard wrote (written*.txt) is read as it was meant, and written
 * again to the same byte: signatures and hashes are over these bytes, and nodes of both versions
 * run side by side. */
#include "agent/cluster/change_log.h"
#include "agent/cluster/quorum.h"
#include "base/crypto.h"
#include "gossip/member/rumor.h"
#include "gossip/outbox.h"
#include "intent/history/checkpoint.h"
#include "test_agent.h"

enum { WRITTEN_MAX = 100 };

struct written {
    bool record; /* else a message */
    unsigned table_or_type;
    uint8_t *key, *p;
    size_t key_n, n;
};

static struct written all[WRITTEN_MAX];
static size_t all_n;

static uint8_t *bytes_of(const char *hex, size_t *ret_n)
{
    *ret_n = strlen(hex) / 2;
    uint8_t *p = mem_alloc(*ret_n + 1);
    assert_int_equal(hex_decode(hex, p, *ret_n), 0);
    return p;
}

static int read_file(const char *name)
{
    const char *here = __FILE__, *slash = strrchr(here, '/');
    char path[512], line[32768], kind[8], key[1024], value[32768];
    snprintf(path, sizeof(path), "%.*s/%s", (int)(slash - here), here, name);
    FILE *f = fopen(path, "r");
    while (f && fgets(line, sizeof(line), f) && all_n < WRITTEN_MAX) {
        struct written *w = &all[all_n];
        if (*line == '#')
            continue;
        if (sscanf(line, "record %u %1023s %32767s", &w->table_or_type, key, value) == 3) {
            w->record = true;
            w->key = bytes_of(key, &w->key_n);
        } else if (sscanf(line, "%7s %u %32767s", kind, &w->table_or_type, value) != 3) {
            return -1;
        }
        w->p = bytes_of(value, &w->n);
        all_n++;
    }
    return f ? fclose(f) : -1;
}

static int read_written(void **state)
{
    (void)state;
    return read_file("written.txt");
}

static int read_written_2(void **state)
{
    (void)state;
    return read_file("written2.txt");
}

static int read_written_3(void **state)
{
    (void)state;
    return read_file("written3.txt");
}

static int read_written_4(void **state)
{
    (void)state;
    return read_file("written4.txt");
}

static int read_written_0_4(void **state)
{
    (void)state;
    return read_file("written_0_4.txt");
}

static int read_written_0_5(void **state)
{
    (void)state;
    return read_file("written_0_5.txt");
}

static int free_written(void **state)
{
    (void)state;
    for (size_t i = 0; i < all_n; i++) {
        free(all[i].key);
        free(all[i].p);
    }
    memset(all, 0, sizeof(all));
    all_n = 0;
    return 0;
}

static void expect_same(const struct written *w, size_t from, struct buf *again)
{
    assert_int_equal(again->n, w->n - from);
    assert_memory_equal(again->p, w->p + from, again->n);
    buf_done(again);
}

/* --- each by itself --------------------------------------------------------------------------- */

static void change_again(const struct written *w, const struct key_public *author)
{
    struct change *c = NULL;
    struct buf b = BUF_INIT;
    assert_int_equal(change_decode(w->p, w->n, &c, NULL), 0);
    assert_int_equal(change_verify(c, author, NULL), 0);
    change_encode(c, &b);
    expect_same(w, 0, &b);
    change_free(c);
}

static void slot_again(const struct written *w, size_t from, const struct key_public *acceptor)
{
    struct slot s = {0};
    struct buf b = BUF_INIT;
    assert_int_equal(slot_decode(w->p + from, w->n - from, &s, NULL), 0);
    assert_int_equal(slot_verify(&s, acceptor, NULL), 0);
    slot_encode(&s, &b);
    expect_same(w, from, &b);
    slot_done(&s);
}

static void value_again(const struct written *w, size_t from)
{
    struct value *v = NULL;
    struct buf b = BUF_INIT;
    assert_int_equal(value_from_msgpack(w->p + from, w->n - from, &v, NULL), 0);
    value_to_msgpack(v, &b);
    expect_same(w, from, &b);
    value_free(v);
}

static void id_again(struct unpack *u, struct buf *b)
{
    uint8_t id[ID_BYTES];
    unpack_id(u, id, sizeof(id));
    pack_bin(b, id, sizeof(id));
}

/* PING, ACK, PING_REQ and RUMOR (member_message.c). */
static void member_message_again(const struct written *w)
{
    struct unpack u = {.p = w->p, .n = w->n};
    struct buf b = BUF_INIT;
    const unsigned type = w->table_or_type;
    if (type == MESSAGE_RUMOR)
        pack_bool(&b, unpack_bool(&u));
    else
        pack_uint(&b, unpack_uint(&u)); /* the number */
    if (type == MESSAGE_ACK || type == MESSAGE_PING_REQ)
        id_again(&u, &b);
    if (type == MESSAGE_PING || type == MESSAGE_ACK) {
        size_t n = 0;
        for (int i = 0; i < 3; i++) /* epoch, incarnation, digest */
            pack_uint(&b, unpack_uint(&u));
        const uint8_t *summary = unpack_bin(&u, w->n, &n);
        pack_bin(&b, summary, n);
    }
    while (!u.bad && u.n > 0) {
        struct rumor r = rumor_unpack(&u);
        rumor_pack(&b, &r);
    }
    assert_true(unpack_end(&u));
    expect_same(w, 0, &b);
}

static const struct written *record_of(const char *key)
{
    for (size_t i = 0; i < all_n; i++)
        if (all[i].record && all[i].table_or_type == STORE_META && all[i].key_n == strlen(key) &&
            memcmp(all[i].key, key, all[i].key_n) == 0)
            return &all[i];
    fail_msg("%s is not there", key);
    return NULL;
}

static void record_again(const struct written *w, const struct key_public *node)
{
    if (w->table_or_type == STORE_CHANGES)
        change_again(w, node);
    else if (w->table_or_type == STORE_SLOTS)
        slot_again(w, 0, node);
    else if (w->table_or_type != STORE_META || strncmp((const char *)w->key, "token/", 6) == 0)
        value_again(w, 0);
}

static void each_is_written_again_as_it_was(void **state)
{
    (void)state;
    enum { SLOT_HEAD = 33, FACT_HEAD = 92 }; /* docs/internals/protocol.md */
    unsigned seen[256] = {0};
    struct key_public node; /* the second half of its secret key; all changes and slots are its */
    memcpy(node.b, record_of("key")->p + 32, sizeof(node.b));
    for (size_t i = 0; i < all_n; i++) {
        const struct written *w = &all[i];
        if (w->record)
            record_again(w, &node);
        else if (w->table_or_type == MESSAGE_SLOT)
            slot_again(w, SLOT_HEAD, &node);
        else if (w->table_or_type == MESSAGE_FACT)
            value_again(w, FACT_HEAD);
        else
            member_message_again(w);
        seen[w->record ? w->table_or_type : 128 + w->table_or_type]++;
    }
    assert_true(seen[STORE_CHANGES] == 8 && seen[STORE_SLOTS] == 2 && seen[STORE_BORROWED] == 1);
    assert_true(seen[128 + MESSAGE_PING] && seen[128 + MESSAGE_ACK] &&
                seen[128 + MESSAGE_PING_REQ] && seen[128 + MESSAGE_RUMOR] &&
                seen[128 + MESSAGE_SLOT] && seen[128 + MESSAGE_FACT]);
}

/* --- the whole store -------------------------------------------------------------------------- */

static void expect_names(struct test_agent *t, const char *kind, const char *names)
{
    struct buf b = BUF_INIT;
    char *params = mem_printf("{'kind':'%s'}", kind);
    const struct value *l = value_get(must(t, "object.list", params), "objects");
    for (size_t i = 0; i < l->n; i++)
        buf_printf(&b, "%s%s", i ? " " : "", value_get_text(l->v[i], "name"));
    assert_string_equal(buf_cstr(&b), names);
    buf_done(&b);
    free(params);
}

static void open_written(struct test_agent *t)
{
    struct store_batch b = {0};
    static const char *const nics[] = {"eth0", "eth1"};
    test_agent_make(t, kernel_fake_open(nics, ARRAY_LEN(nics)));
    for (size_t i = 0; i < all_n; i++)
        if (all[i].record)
            store_put(&b, (enum store_table)all[i].table_or_type, all[i].key, all[i].key_n,
                all[i].p, all[i].n);
    t->store->ops = t->store_real;
    assert_int_equal(store_commit_wait(t->store, &b, NULL), 0);
    t->store->ops = &t->store_ops;
    const uint8_t *stamp = record_of("hlc")->p; /* 48 bits of milliseconds since 1970 */
    t->wall = 0;
    for (int i = 0; i < 6; i++)
        t->wall = t->wall << 8 | stamp[i];
    test_agent_restart(t);
    test_agent_work(t);
}

static void its_store_opens_whole(void **state)
{
    (void)state;
    struct test_agent t;
    open_written(&t);
    expect_names(&t, "node", "n1 n2 n3");
    expect_names(&t, "switch", "lan");
    expect_names(&t, "overlay", "mesh");
    const struct value *tokens = value_get(must(&t, "token.list", NULL), "tokens");
    assert_int_equal(tokens->n, 4);
    assert_string_equal(text_at(tokens, "0/state"), "open");
    assert_string_equal(text_at(tokens, "1/state"), "revoked");
    assert_string_equal(text_at(tokens, "2/state"), "used");
    test_agent_close(&t);
}

static void a_store_of_format_2_opens_and_verifies(void **state)
{
    (void)state;
    struct test_agent t;
    open_written(&t);
    expect_names(&t, "node", "n2 n3");
    expect_names(&t, "switch", "before after");
    assert_int_equal(ledger_last(t.agent->ledger), 4);
    for (const struct written *w = all; w < all + all_n; w++) {
        struct buf b = BUF_INIT;
        struct slot s;
        if (w->table_or_type != STORE_SLOTS)
            continue;
        assert_int_equal(slot_decode(w->p, w->n, &s, NULL), 0);
        assert_int_equal(s.voted, s.number > 1);
        assert_int_equal(quorum_judge(t.agent, &s), 0);
        slot_encode(&s, &b);
        expect_same(w, 0, &b);
        slot_done(&s);
    }
    test_agent_close(&t);
}

static void a_store_of_format_3_opens(void **state)
{
    (void)state;
    struct test_agent t;
    struct buf b = BUF_INIT;
    open_written(&t);
    const struct agent *a = t.agent;
    expect_names(&t, "node", "n1 n2 n3");
    expect_names(&t, "switch", "before after");
    assert_non_null(ledger_claim_owner(a->ledger, CLAIM_VNI, "5000"));
    assert_null(ledger_claim_owner(a->ledger, CLAIM_NAME, "tmp"));
    assert_int_equal(ledger_term(a->ledger)->acceptors.n, 3);
    assert_int_equal(ledger_last(a->ledger), a->checkpoint->slot + 1);
    assert_int_equal(history_count(a->history), a->history->collected + 1);
    assert_true(a->members->n == 4 && members_count(a->members) == 3);
    assert_true(checkpoint_has_receipt(a->checkpoint, &a->identity.key));
    checkpoint_encode(a->checkpoint, &b);
    expect_same(record_of("checkpoint"), 0, &b);
    test_agent_close(&t);
}

static void a_store_of_format_4_opens_and_verifies(void **state)
{
    (void)state;
    struct test_agent t;
    open_written(&t);
    expect_names(&t, "overlay", "red");
    assert_non_null(ledger_claim_rival(t.agent->ledger, CLAIM_SUBNET, "cluster 10.8.7.0/24", NULL));
    assert_non_null(ledger_claim_owner(t.agent->ledger, CLAIM_ADDRESS, "cluster 10.1.0.3 n3"));
    for (const struct written *w = all; w < all + all_n; w++) {
        struct buf b = BUF_INIT;
        struct slot s;
        if (w->table_or_type != STORE_SLOTS)
            continue;
        assert_int_equal(slot_decode(w->p, w->n, &s, NULL), 0);
        assert_int_equal(slot_format(&s), s.number == 2 ? SLOT_FORMAT_VOTED : SLOT_FORMAT_RANGES);
        assert_int_equal(quorum_judge(t.agent, &s), 0);
        slot_encode(&s, &b);
        expect_same(w, 0, &b);
        slot_done(&s);
    }
    test_agent_close(&t);
}

static void changes_again(const struct test_agent *t)
{
    for (const struct written *w = all; w < all + all_n; w++) {
        node_id origin;
        if (w->table_or_type != STORE_CHANGES)
            continue;
        memcpy(origin.b, w->key, sizeof(origin.b));
        change_again(w, &members_find(t->agent->members, &origin)->is.key);
    }
}

static void a_store_of_version_0_4_opens_and_verifies(void **state)
{
    (void)state;
    static const char OVERLAY[] = "{'kind':'overlay','name':'customer-acme-frontend'}";
    static const struct {
        const char *method, *params, *path, *text;
    } rows[] = {
        {"object.show", OVERLAY, "spec/description", "web servers"},
        {"object.show", OVERLAY, "spec/labels/tier", "web"},
        {"object.show", "{'kind':'firewall','name':'www'}", "spec/in/0/comment", "https"},
        {"object.show", "{'kind':'switch','name':'vmbr0'}", "spec/uplink", "eth1"},
        {"object.show", "{'kind':'port','name':'vm1'}", "spec/owner", "web"},
        {"object.show", "{'kind':'project','name':'acme'}", "spec/underlay", "eth0"},
        {"api_token.list", NULL, "tokens/0/name", "ci"},
    };
    struct test_agent t;
    open_written(&t);
    expect_names(&t, "node", "n1 n2");
    for (size_t i = 0; i < ARRAY_LEN(rows); i++)
        assert_string_equal(
            text_at(must(&t, rows[i].method, rows[i].params), rows[i].path), rows[i].text);
    assert_non_null(ledger_claim_owner(t.agent->ledger, CLAIM_VNI, "5000"));
    changes_again(&t);
    test_agent_close(&t);
}

static void a_store_of_version_0_5_opens_and_verifies(void **state)
{
    (void)state;
    static const char NAT[] = "{'kind':'switch','name':'guests'}";
    struct test_agent t;
    open_written(&t);
    expect_names(&t, "node", "n1 n2");
    assert_string_equal(text_at(must(&t, "object.show", NAT), "spec/subnet/0"), "10.20.0.0/24");
    assert_string_equal(text_at(must(&t, "object.show", NAT), "spec/nat_interfaces/0"), "eth0");
    assert_string_equal(
        text_at(must(&t, "api_token.list", NULL), "tokens/0/name"), "ann@example.org");
    changes_again(&t);
    test_agent_close(&t);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_is_written_again_as_it_was),
        cmocka_unit_test(its_store_opens_whole),
    };
    const struct CMUnitTest second[] = {cmocka_unit_test(a_store_of_format_2_opens_and_verifies)};
    const struct CMUnitTest third[] = {cmocka_unit_test(a_store_of_format_3_opens)};
    const struct CMUnitTest fourth[] = {cmocka_unit_test(a_store_of_format_4_opens_and_verifies)};
    const struct CMUnitTest of_0_4[] = {
        cmocka_unit_test(a_store_of_version_0_4_opens_and_verifies)};
    const struct CMUnitTest of_0_5[] = {
        cmocka_unit_test(a_store_of_version_0_5_opens_and_verifies)};
    return cmocka_run_group_tests(tests, read_written, free_written) +
           cmocka_run_group_tests(second, read_written_2, free_written) +
           cmocka_run_group_tests(third, read_written_3, free_written) +
           cmocka_run_group_tests(fourth, read_written_4, free_written) +
           cmocka_run_group_tests(of_0_4, read_written_0_4, free_written) +
           cmocka_run_group_tests(of_0_5, read_written_0_5, free_written);
}
