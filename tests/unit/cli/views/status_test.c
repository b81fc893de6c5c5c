/* status_test.c: whatever comes together, the headline of `karctl status`, its rows and its exit
 * code say the same. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/err.h"
#include "base/mem.h"
#include "cli/views/view.h"
#include "schema/value.h"

/* What a reader is to take from a state. */
enum level { WELL, WAITS, ILL };
static const struct {
    const char *text;
    enum level level;
} states[] = {
    {"active", WELL},
    {"pending", WAITS},
    {"waiting", WAITS},
    {"applying", WAITS},
    {"no-connectivity", ILL},
    {"degraded", ILL},
    {"blocked", ILL},
    {"conflicted", ILL},
    {"held", ILL},
    {"failed", ILL},
    {"contested", ILL},
    {"rolled-back", ILL},
    {"a-state-of-later", ILL},
};

/* Another node, and what speaks against its row. */
static const struct {
    const char *what, *members;
    enum level level;
} others[] = {
    {"reached", "\"member\":\"alive\",\"in_sync\":true,\"converged\":true", WELL},
    {"suspect", "\"member\":\"suspect\",\"in_sync\":true,\"converged\":true", WELL},
    {"behind", "\"member\":\"alive\",\"in_sync\":false,\"converged\":true", WAITS},
    {"not converged", "\"member\":\"alive\",\"in_sync\":true,\"converged\":false", WAITS},
    {"away", "\"member\":\"unreachable\",\"in_sync\":false,\"at_fault\":true", ILL},
    {"stopped", "\"member\":\"stopped\",\"in_sync\":false", ILL},
    {"not reported yet", "\"member\":\"unknown\",\"at_fault\":true", WAITS},
    {"drained", "\"member\":\"unreachable\",\"maintenance\":{}", WELL},
};

/* Not inlined: gcc 12 with -O2 takes the text for the variable that points to it. */
static __attribute__((noinline)) char *printed(const struct value *result)
{
    char *text = NULL;
    size_t n = 0;
    struct screen s = {.f = open_memstream(&text, &n), .now = INT64_C(1769860800000)};
    view_status.print(&s, result);
    fclose(s.f);
    return text;
}

static enum level worse(enum level a, enum level b)
{
    return a > b ? a : b;
}

/* The first line ends with the verdict; the exit code is 1 exactly where it is a bad one. */
static void expect_verdict(const char *json, enum level level)
{
    static const char *const ends[] = {": converged\n", ": waiting\n", ": not converged\n"};
    struct value *v = NULL;
    if (value_from_json(json, strlen(json), &v, NULL) < 0)
        fail_msg("%s", json);
    char *text = printed(v), *top = strstr(text, "cluster "), *line;
    line = mem_strndup(top, strcspn(top, "\n") + 1);
    size_t end = strlen(ends[level]), n = strlen(line);
    int code = view_status.exit(v);
    if (n < end || strcmp(line + n - end, ends[level]) != 0 ||
        code != (level == ILL ? EXIT_DIFFERS : EXIT_DONE))
        fail_msg("exit %d, expected \"%s\" of\n%s\n%s", code, ends[level], json, text);
    /* No row is worse or better than the headline. */
    bool waits = strstr(text, " ! waiting") || strstr(text, " . applying") ||
                 strstr(text, " ! pending") || strstr(text, "! switch lan: pending");
    if (level == WELL)
        assert_null(strstr(text, "!"));
    if (level == WAITS)
        assert_true(waits);
    if (level != ILL)
        assert_null(strstr(text, "at fault"));
    free(line);
    free(text);
    value_free(v);
}

/* Both nodes in every state, the other one in every condition, what is not active listed or (where
 * a fact had no room) only counted. */
static void test_every_combination(void **state)
{
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(states); i++)
        for (size_t k = 0; k < ARRAY_LEN(states); k++)
            for (size_t o = 0; o < ARRAY_LEN(others); o++)
                for (int listed = 0; listed < 2; listed++) {
                    bool away = !strstr(others[o].members, "converged");
                    const char *there = away ? "waiting" : states[k].text;
                    enum level level = worse(states[i].level, others[o].level);
                    level = away ? level : worse(level, states[k].level);
                    char *json = mem_printf(
                        "{\"cluster\":{\"name\":\"lab\"},\"node\":{\"name\":\"n1\"},"
                        "\"converged\":%s,\"nodes\":[{\"name\":\"n1\",\"self\":true,"
                        "\"member\":\"alive\",\"state\":\"%s\",\"converged\":true,"
                        "\"objects\":{\"%s\":1}},{\"name\":\"n2\",%s,\"state\":\"%s\"}],"
                        "\"not_active\":[%s%s%s]}",
                        i + k + o ? "false" : "true", states[i].text, states[i].text,
                        others[o].members, there,
                        listed && i
                            ? "{\"kind\":\"vlan\",\"name\":\"x\",\"node\":\"n1\",\"state\":\""
                            : "",
                        listed && i ? states[i].text : "", listed && i ? "\"}" : "");
                    expect_verdict(json, level);
                    free(json);
                }
}

static void test_a_removed_node(void **state)
{
    (void)state;
    expect_verdict("{\"cluster\":{\"name\":\"lab\"},\"node\":{\"name\":\"n1\"},\"removed\":true,"
                   "\"converged\":true,\"nodes\":[{\"name\":\"n1\",\"self\":true,"
                   "\"state\":\"active\",\"converged\":true}],\"not_active\":[]}",
        ILL);
}

static void test_a_pending_edit(void **state)
{
    (void)state;
    expect_verdict(
        "{\"cluster\":{\"name\":\"lab\"},\"node\":{\"name\":\"n1\"},\"converged\":false,"
        "\"nodes\":[{\"name\":\"n1\",\"self\":true,\"state\":\"active\",\"converged\":true}],"
        "\"ledger\":{\"pending\":[{\"kind\":\"switch\",\"name\":\"lan\",\"state\":\"pending\"}]}}",
        WAITS);
}

static void test_a_ledger_that_grants_nothing(void **state)
{
    static const struct {
        enum err_code code;
        const char *other;
        enum level level;
    } rows[] = {
        {ERR_BUSY, "\"member\":\"stopped\",\"maintenance\":{}", ILL},
        {ERR_BUSY, "\"member\":\"unknown\",\"state\":\"waiting\"", WAITS},
        {ERR_CHAIN, "\"member\":\"alive\",\"state\":\"active\"", ILL},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        char *json = mem_printf("{\"cluster\":{\"name\":\"lab\"},\"nodes\":[{\"name\":\"n2\",%s}],"
                                "\"ledger\":{\"reason\":{\"code\":\"%s\"}}}",
            rows[i].other, err_code_text(rows[i].code));
        expect_verdict(json, rows[i].level);
        free(json);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_every_combination),
        cmocka_unit_test(test_a_removed_node),
        cmocka_unit_test(test_a_pending_edit),
        cmocka_unit_test(test_a_ledger_that_grants_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
