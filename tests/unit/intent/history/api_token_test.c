/* The records of API tokens: through the codec, in any order, and malformed. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/mem.h"
#include "intent/history/api_token.h"
#include "intent/history/confirm_mark.h"
#include "intent/intent.h"

static const struct api_token TOKEN = {
    .hash = {{7}}, .name = "ci", .may_write = true, .expires_wall = 5000};

static struct change *change_at(hlc stamp)
{
    struct change *c = change_new();
    c->seq = 1;
    c->hlc = stamp;
    return c;
}

static struct change *creation(const struct api_token *t, hlc stamp)
{
    struct change *c = change_at(stamp);
    api_token_add_creation(c, &(object_id){{1}}, t);
    return c;
}

static struct change *revocation(hlc stamp)
{
    struct change *c = change_at(stamp);
    api_token_add_revocation(c, &(object_id){{2}}, &TOKEN.hash);
    return c;
}

/* As another node reads it. Takes the change over. */
static void receive(struct api_tokens *l, struct change *c)
{
    struct key_public public_key;
    struct key_secret key;
    struct buf bytes = BUF_INIT;
    struct change *read = NULL;
    struct err e;
    crypto_keypair(&public_key, &key);
    assert_int_equal(change_seal(c, &key, &e), 0);
    change_encode(c, &bytes);
    assert_int_equal(change_decode(bytes.p, bytes.n, &read, &e), 0);
    assert_true(op_is_placeholder(&read->ops[0]));
    api_tokens_note(l, read);
    change_free(read);
    change_free(c);
    buf_done(&bytes);
}

static const struct api_token *token_in(const struct api_tokens *l)
{
    return map_get(&l->by_hash, TOKEN.hash.b, HASH_BYTES);
}

static void a_token_is_active_until_it_expires(void **state)
{
    (void)state;
    struct api_tokens l = {0};
    receive(&l, creation(&TOKEN, 10));
    assert_string_equal(token_in(&l)->name, "ci");
    assert_true(token_in(&l)->may_write);
    assert_int_equal(api_token_state(token_in(&l), NULL, 4999), API_TOKEN_ACTIVE);
    assert_int_equal(api_token_state(token_in(&l), NULL, 5000), API_TOKEN_EXPIRED);
    api_tokens_clear(&l);
}

static void every_order_gives_the_same_revoked_token(void **state)
{
    (void)state;
    static const char *const orders[] = {"cra", "car", "rca", "rac", "acr", "arc", "crca"};
    const struct api_token again = {.hash = TOKEN.hash, .name = "again"};
    for (size_t i = 0; i < ARRAY_LEN(orders); i++) {
        struct api_tokens l = {0};
        for (const char *p = orders[i]; *p; p++)
            receive(&l, *p == 'r' ? revocation(20)
                                  : creation(*p == 'c' ? &TOKEN : &again, *p == 'c' ? 10 : 30));
        assert_int_equal(api_token_state(token_in(&l), NULL, 0), API_TOKEN_REVOKED);
        assert_string_equal(token_in(&l)->name, "ci");
        api_tokens_clear(&l);
    }
}

static void a_malformed_record_creates_nothing(void **state)
{
    (void)state;
    static const char *const members[][2] = {{"hash", "07"}, {"hash", NULL}, {"action", "grant"},
        {"action", NULL}, {"name", "a\nb"}, {"name", NULL}, {"expires", "tomorrow"},
        {"name", "a234567890123456789012345678901234567890123456789"}};
    for (size_t i = 0; i < ARRAY_LEN(members); i++) {
        struct api_tokens l = {0};
        struct change *c = creation(&TOKEN, 10);
        value_set(
            c->ops[0].api_token, members[i][0], members[i][1] ? value_text(members[i][1]) : NULL);
        receive(&l, c);
        assert_int_equal(l.by_hash.n, 0);
        api_tokens_clear(&l);
    }
}

static const struct api_token SCOPED = {
    .hash = {{7}}, .name = "ci", .project = {{9}}, .project_name = "acme"};

static void a_scoped_token_has_its_own_action_and_needs_its_project(void **state)
{
    (void)state;
    struct api_tokens l = {0};
    struct intent *in = intent_new();
    struct change *c = creation(&SCOPED, 10);
    assert_string_equal(value_get_text(c->ops[0].api_token, "action"), "create-scoped");
    receive(&l, c);
    receive(&l, creation(&TOKEN, 20)); /* a later record does not widen it */
    assert_string_equal(API_TOKEN_FULL_NAME(token_in(&l)), "acme/ci");
    assert_true(ID_EQ(&token_in(&l)->project, &SCOPED.project));
    assert_int_equal(api_token_state(token_in(&l), in, 0), API_TOKEN_ORPHANED);
    intent_free(in);
    api_tokens_clear(&l);
}

static void a_malformed_scope_creates_nothing(void **state)
{
    (void)state;
    static const char *const members[][2] = {{"project", NULL}, {"project", "09"},
        {"project", "00000000000000000000000000000000"}, {"project_name", NULL},
        {"project_name", "a/b"}, {"name", "a23456789012345678901234567890123"}};
    for (size_t i = 0; i < ARRAY_LEN(members); i++) {
        struct api_tokens l = {0};
        struct change *c = creation(&SCOPED, 10);
        value_set(
            c->ops[0].api_token, members[i][0], members[i][1] ? value_text(members[i][1]) : NULL);
        receive(&l, c);
        assert_int_equal(l.by_hash.n, 0);
        api_tokens_clear(&l);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_token_is_active_until_it_expires),
        cmocka_unit_test(every_order_gives_the_same_revoked_token),
        cmocka_unit_test(a_malformed_record_creates_nothing),
        cmocka_unit_test(a_scoped_token_has_its_own_action_and_needs_its_project),
        cmocka_unit_test(a_malformed_scope_creates_nothing),
    };
    return crypto_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
