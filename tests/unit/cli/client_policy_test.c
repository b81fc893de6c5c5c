/* client_policy_test.c: what a remote karctl may repeat or send to another node, and its options.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#include "api/method.h"
#include "base/mem.h"
#include "cli/client_policy.h"
#include "cli/client_servers.h"

static struct value *parse(const char *json)
{
    struct value *v = NULL;
    assert_int_equal(value_from_json(json, strlen(json), &v, NULL), 0);
    return v;
}

/* A write that is missing from the table would be repeated like a read. */
static void every_write_has_a_policy(void **state)
{
    (void)state;
    for (const struct method *const *m = api_methods; *m; m++) {
        enum request_class class = request_class_of((*m)->name, NULL);
        bool has_key = false, defaults_to_this_node = false;
        for (const struct method_param *p = (*m)->params; p->name; p++) {
            has_key |= strcmp(p->name, "idempotency_key") == 0;
            defaults_to_this_node |= strstr(p->help, "default: this node") != NULL;
        }
        if ((class != REQUEST_READ) != (*m)->writes ||
            (class == REQUEST_KEYED) != ((*m)->writes && has_key) ||
            ((*m)->writes && defaults_to_this_node &&
                !request_means_this_node((*m)->name, NULL, false)))
            fail_msg("cli/client_policy.c is wrong about %s", (*m)->name);
    }
}

static void documents_that_mean_this_node(void **state)
{
    static const struct {
        const char *doc;
        bool means_this_node;
    } cases[] = {
        {"{\"kind\":\"switch\",\"name\":\"a\"}", true},
        {"{\"kind\":\"switch\",\"name\":\"a\",\"nodes\":null}", true},
        {"{\"op\":\"create\",\"kind\":\"port\",\"name\":\"a\"}", true},
        {"{\"op\":\"set\",\"kind\":\"nic\",\"name\":\"eth0\"}", true},
        {"{\"kind\":\"switch\",\"name\":\"a\",\"nodes\":\"all\"}", false},
        {"{\"op\":\"set\",\"kind\":\"nic\",\"name\":\"eth0\",\"node\":\"n1\"}", false},
        {"{\"op\":\"delete\",\"kind\":\"switch\",\"name\":\"a\"}", false},
        {"{\"kind\":\"firewall\",\"name\":\"a\"}", false},
        {"{\"kind\":\"overlay\",\"spec\":{\"endpoints\":[{\"node\":\"n1\"}]}}", false},
        {"{\"op\":\"prune\",\"source\":\"a\"}", false},
        {"7", false},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct value *params = parse(what("{\"docs\":[%s]}", cases[i].doc));
        if (request_means_this_node("change.apply", params, false) != cases[i].means_this_node)
            fail_msg("%s", cases[i].doc);
        value_free(params);
    }
}

static void urls_and_tokens_are_checked(void **state)
{
    static const struct {
        const char *urls, *token, *last; /* NULL: refused */
    } cases[] = {
        {"hv1", "karapi_a\n", "https://hv1:8748"},
        {"hv1, hv2:443", "karapi_a", "https://hv2:443"},
        {"2001:db8::1", "karapi_a", "https://[2001:db8::1]:8748"},
        {"https://example.org/kar/", "karapi_a", "https://example.org/kar"},
        {"http://127.0.0.1:8748", "karapi_a", "http://127.0.0.1:8748"},
        {"http://localhost:9000", "karapi_a", "http://localhost:9000"},
        {"http://192.0.2.1:8748", "karapi_a", NULL},
        {"http://localhost.example.org", "karapi_a", NULL},
        {"http://localhost:80@example.org", "karapi_a", NULL},
        {"https://ann:karapi_a@hv1", "karapi_a", NULL},
        {"ftp://hv1", "karapi_a", NULL},
        {"hv1,", "karapi_a", NULL},
        {"hv1", "karapi_a\r\nHost: b", NULL},
        {"hv1", "\n", NULL},
        {"hv1", NULL, NULL},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        const struct server_options opt = {.urls = cases[i].urls, .token = cases[i].token};
        struct servers *s = NULL;
        struct err e = {0};
        assert_int_equal(servers_new(&opt, &s, &e), cases[i].last ? 0 : -ERR_USAGE);
        if (s)
            assert_string_equal(s->v[s->n - 1].url, cases[i].last);
        assert_null(strstr(e.what, "karapi_a"));
        servers_free(s);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_write_has_a_policy),
        cmocka_unit_test(documents_that_mean_this_node),
        cmocka_unit_test(urls_and_tokens_are_checked),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
