/* lists_test.c: lists on a terminal of 80 columns: in order, and no line longer than that. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "cli/human.h"
#include "cli/output.h"

enum { COLUMNS = 80 };

static char *shown(const struct view *v, const char *answer)
{
    char *text = NULL;
    size_t n = 0;
    struct value *result = NULL;
    struct screen s = {.f = open_memstream(&text, &n),
        .is_terminal = true,
        .utf8 = true,
        .columns = COLUMNS,
        .lines = 24};

    assert_int_equal(value_from_json(answer, strlen(answer), &result, NULL), 0);
    output_named("table")->print(&s, v, result);
    fclose(s.f);
    value_free(result);
    return text;
}

static void expect_narrow(const char *text)
{
    char *copy = strdup(text), *rest = copy;

    for (char *line; (line = strsep(&rest, "\n"));)
        if (text_columns(line) > COLUMNS)
            fail_msg("%u columns: %s", text_columns(line), line);
    free(copy);
}

#define STATE "{\"state\":\"active\"}"

static void names_and_nodes_are_in_their_natural_order(void **state)
{
    (void)state;
    char *text = shown(&view_switches,
        "{\"objects\":["
        "{\"kind\":\"switch\",\"name\":\"lan10\",\"status\":{\"n10\":" STATE ",\"n2\":" STATE "}},"
        "{\"kind\":\"switch\",\"name\":\"lan9\",\"status\":{\"n1\":" STATE "}}]}");
    assert_string_equal(text, "NAME   NODE  UPLINK  PORTS  MACS  RX  TX  STATUS\n"
                              "lan9   n1    -           -     -   -   -  active\n"
                              "lan10  n2    -           -     -   -   -  active\n"
                              "lan10  n10   -           -     -   -   -  active\n");
    free(text);
}

/* What a narrow terminal has no room for is left out, from the least important on; why something
 * is not as it should be never is. */
static void what_does_not_fit_is_left_out_or_put_below(void **state)
{
    (void)state;
    char *text = shown(&view_ports,
        "{\"objects\":[{\"kind\":\"port\",\"name\":\"web-frontend-1\",\"nodes\":[\"hypervisor-1\"],"
        "\"spec\":{\"switch\":\"production\",\"type\":\"tap\",\"owner\":\"web-frontend-1.example\","
        "\"mac\":\"52:54:00:12:34:56\"},\"status\":{\"hypervisor-1\":{\"state\":\"blocked\","
        "\"reason\":{\"what\":\"an interface of that name is there, and it is not one of kar's, "
        "but somebody else's\"}}}}]}");
    assert_string_equal(text,
        "NAME            NODE          SWITCH      TYPE  OWNER                   STATUS\n"
        "web-frontend-1  hypervisor-1  production  tap   web-frontend-1.example  blocked\n"
        "    an interface of that name is there, and it is not one of kar's, but somebody\n"
        "    else's\n");
    expect_narrow(text);
    free(text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(names_and_nodes_are_in_their_natural_order),
        cmocka_unit_test(what_does_not_fit_is_left_out_or_put_below),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
