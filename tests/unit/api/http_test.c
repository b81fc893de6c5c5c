/* The checks of headers, and the table of sessions. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "api/http/http_request.h"
#include "base/mem.h"

#define SECRET "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"

static void test_hosts(void **state)
{
    (void)state;
    static const struct {
        const char *host;
        bool plain, tls;
    } rows[] = {
        {"127.0.0.1:8748", true, true},
        {"LocalHost", true, true},
        {"[::1]:9000", true, true},
        {"192.0.2.1:8748", false, true},
        {"0.0.0.0:8748", false, true},
        {"localhost.example", false, true},
        {"127.0.0.1.example:8748", false, true},
        {"localhost:80@example", false, false},
        {"localhost:1; Path=/x", false, false},
        {"localhost:123456", false, false},
        {"localhost:", false, false},
        {"[::1", false, false},
        {"", false, false},
        {SECRET SECRET SECRET SECRET, false, false},
    };
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct http_request plain = {.host = rows[i].host},
                            tls = {.host = rows[i].host, .tls = true};
        if (http_host_is_ours(&plain) != rows[i].plain || http_host_is_ours(&tls) != rows[i].tls)
            fail_msg("%s", rows[i].host);
    }
}

static void test_origins(void **state)
{
    (void)state;
    static const struct {
        const char *origin, *fetch_site;
        bool same;
    } rows[] = {
        {NULL, NULL, true},
        {NULL, "none", true},
        {"http://localhost:8748", "same-origin", true},
        {NULL, "same-site", false},
        {"https://localhost:8748", NULL, false},
        {"http://localhost:874", NULL, false},
        {"http://localhost:8748.example", NULL, false},
        {"null", NULL, false},
        {"", NULL, false},
    };
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct http_request r = {
            .host = "localhost:8748", .origin = rows[i].origin, .fetch_site = rows[i].fetch_site};
        if (http_is_same_origin(&r) != rows[i].same)
            fail_msg("row %zu", i);
    }
}

static void test_cookies(void **state)
{
    (void)state;
    static const char *const rows[][2] = {
        {"kar-80=" SECRET, SECRET},
        {"a=b; kar-81=x;; kar-80=" SECRET "; c", SECRET},
        {"kar-800=" SECRET, ""},
        {"xkar-80=" SECRET, ""},
        {"kar-80=" SECRET "0", ""},
        {"kar-80", ""},
        {"; ", ""},
    };
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        char secret[HTTP_SECRET_TEXT] = "";
        http_cookie_secret(
            &(struct http_request){.host = "localhost:80", .cookie = rows[i][0]}, secret);
        assert_string_equal(secret, rows[i][1]);
    }
}

static void test_a_user_pushes_out_only_own_sessions(void **state)
{
    (void)state;
    struct http_sessions t = {.lifetime_ms = 10};
    http_sessions_add(&t, "root", &(struct api_peer){.uid = 0}, 0);
    http_sessions_add(&t, "first", &(struct api_peer){.uid = 7}, 0);
    for (int i = 0; i < HTTP_SESSIONS_MAX; i++)
        http_sessions_add(&t, "more", &(struct api_peer){.uid = 7}, 0);
    assert_int_equal(t.n, HTTP_SESSIONS_MAX);
    assert_non_null(http_sessions_find(&t, "root", 0));
    assert_null(http_sessions_find(&t, "first", 0));
    http_sessions_clear(&t);
}

static void test_saved_sessions(void **state)
{
    (void)state;
    struct http_sessions t = {.lifetime_ms = 10};
    const struct api_peer peer = {.uid = 7, .user = "b\"ob", .login = {4, {192, 0, 2, 1}}};
    struct buf json = BUF_INIT;
    http_sessions_add(&t, SECRET, &peer, 100);
    http_sessions_save(&t, "p", &json);
    http_sessions_clear(&t);
    assert_null(strstr(buf_cstr(&json), SECRET));

    http_sessions_load(&t, "other", buf_cstr(&json), json.n);
    http_sessions_load(&t, "p", buf_cstr(&json), json.n - 1);
    assert_int_equal(t.n, 0);
    http_sessions_load(&t, "p", buf_cstr(&json), json.n);
    const struct http_session *s = http_sessions_find(&t, SECRET, 109);
    assert_non_null(s);
    assert_string_equal(s->peer.user, peer.user);
    assert_false(s->peer.may_write);
    assert_int_equal(ip_cmp(&s->peer.login, &peer.login), 0);
    assert_null(http_sessions_find(&t, SECRET, 110));
    assert_null(http_sessions_find(&t, SECRET, -HTTP_SESSION_MS)); /* the clock was set back */
    http_sessions_clear(&t);
    buf_done(&json);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_hosts),
        cmocka_unit_test(test_origins),
        cmocka_unit_test(test_cookies),
        cmocka_unit_test(test_a_user_pushes_out_only_own_sessions),
        cmocka_unit_test(test_saved_sessions),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
