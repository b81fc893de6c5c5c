/* yaml.parse: documents as karctl sends them, their lines, and what is refused. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "api/method.h"
#include "base/mem.h"

static bool collect(void *ctx, struct buf *line, bool last)
{
    (void)last;
    buf_add(ctx, line->p, line->n);
    buf_done(line);
    return true;
}

static void swap_quotes(struct buf *b, char from, char to)
{
    for (size_t i = 0; i < b->n; i++)
        if (b->p[i] == from)
            b->p[i] = (uint8_t)to;
}

/* Both are JSON with ' for ". */
static void expect_answer(const char *parts, const char *wanted)
{
    struct buf request = BUF_INIT, answer = BUF_INIT;
    buf_printf(&request, "{'id':1,'method':'yaml.parse','params':{'text':[%s]}}", parts);
    swap_quotes(&request, '\'', '"');
    api_line(&(struct agent_api){0}, &(struct api_peer){.may_read = true}, buf_cstr(&request),
        request.n, collect, &answer);
    swap_quotes(&answer, '"', '\'');
    if (!strstr(buf_cstr(&answer), wanted))
        fail_msg("no %s in %s", wanted, buf_cstr(&answer));
    buf_done(&request);
    buf_done(&answer);
}

static void test_texts(void **state)
{
    static const char *const rows[][2] = {
        {"", "{'docs':[],'lines':[]}"},
        {"'kind: vl','an\\nstatus: {}'", "'docs':[{'op':'put','kind':'vlan'}]"},
        {"'- op: delete\\n- name: 012'", "'docs':[{'op':'delete'},{'op':'put','name':'012'}]"},
        {"'a: 1\\n---\\nspec:\\n  # why\\n  tag: 5'",
            "{'line':3,'members':{'spec':{'line':3,'members':{'tag':{'line':5}}}}}]"},
        {"'a: 1\\na: 2'", "'what':'line 2, column 1: duplicate key a'"},
        {"'a: 1\\n---\\n7'", "'what':'line 3: a document must be a map'"},
        {"'a: 1',7", "'code':'field-type'"},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(rows); i++)
        expect_answer(rows[i][0], rows[i][1]);
}

static void test_a_mebibyte_is_the_limit(void **state)
{
    struct buf parts = BUF_INIT;
    (void)state;
    for (int i = 0; i < 16; i++)
        buf_printf(&parts, "%s'%*s'", i ? "," : "", VALUE_TEXT_MAX, "");
    expect_answer(buf_cstr(&parts), "'docs':[]");
    buf_add_str(&parts, ",' '");
    expect_answer(buf_cstr(&parts), "'code':'limit'");
    buf_done(&parts);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_texts),
        cmocka_unit_test(test_a_mebibyte_is_the_limit),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
