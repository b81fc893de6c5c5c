/* value_yaml_test.c: files as people write them, the line of everything, and what is refused. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/rng.h"
#include "schema/codec/value_yaml.h"
#include "value_text.h"

static void accepted(void **state)
{
    (void)state;
    static const struct {
        const char *text, *docs;
    } rows[] = {
        {"", "[]"},
        {"# nothing\n", "[]"},
        {"---\n---\n---\n", "[]"},
        {"a: 1\n---\nb: 2\n", "[{'a':1},{'b':2}]"},
        {"---\n# first\na: 1\n---\n\n---\nb: 2\n...\n", "[{'a':1},{'b':2}]"},
        {"{\"a\": [1, true, null, \"x\"]}", "[{'a':[1,true,null,'x']}]"}, /* JSON */
        {"{\"a\":1,\"b\":{\"c\":\"\\u00e9\\/\\n\"}}", "[{'a':1,'b':{'c':'é/\\n'}}]"},
        {"\xef\xbb\xbf"
         "a: 1\nb: 2",
            "[{'a':1,'b':2}]"}, /* byte-order mark */
        {"a: [~, null, Null, NULL, ]\nb:\n", "[{'a':[null,null,null,null],'b':null}]"},
        {"[true, True, TRUE, false, False]", "[[true,'True','TRUE',false,'False']]"},
        {"[yes, no, on, off, tRUE]", "[['yes','no','on','off','tRUE']]"}, /* YAML 1.2: texts */
        {"[0, -1, 12]", "[[0,-1,12]]"},
        {"[+7, 007, -0, 0x1F, 0o17]", "[['+7','007','-0','0x1F','0o17']]"}, /* the field decides */
        {"[9223372036854775807, -9223372036854775808]",
            "[[9223372036854775807,-9223372036854775808]]"},
        {"[9223372036854775808, 1.5, 1e3, .inf, 0x, 0o8, 1_000, -, +]",
            "[['9223372036854775808','1.5','1e3','.inf','0x','0o8','1_000','-','+']]"},
        {"[\"1\", '1', \"true\", ~]", "[['1','1','true',null]]"},
        {"mac: 52:54:00:12:34:56", "[{'mac':'52:54:00:12:34:56'}]"},
        {"a: |\n  one\n  two\nb: >-\n  one\n  two\n", "[{'a':'one\\ntwo\\n','b':'one two'}]"},
        {"110: x\ntrue: y\n", "[{'110':'x','true':'y'}]"}, /* keys are texts */
        {"- a: 1\n  b: 2\n- c\n", "[[{'a':1,'b':2},'c']]"},
        {"%YAML 1.1\n---\na: 1\n", "[{'a':1}]"},
        {"{\"a\": 1}\n{\"b\": 2}\n\n[3]\n", "[{'a':1},{'b':2},[3]]"}, /* as jq writes them */
        {"{\n  \"a\": 1\n}\n---\n{\"b\": 2}\n", "[{'a':1},{'b':2}]"},
        {"a: &x [1, y]\nb: *x\n", "[{'a':[1,'y'],'b':[1,'y']}]"},
        {"&x a: &x 1\nb: *x\n", "[{'a':1,'b':1}]"},
        {"a: &x {b: 1, c: 2}\nd:\n  <<: *x\n  c: 3\n", "[{'a':{'b':1,'c':2},'d':{'c':3,'b':1}}]"},
        {"- &x {a: 1, b: 1}\n- &y {b: 2, c: 2}\n- {<<: [*x, *y], d: 3}\n",
            "[[{'a':1,'b':1},{'b':2,'c':2},{'d':3,'a':1,'b':1,'c':2}]]"},
        {"<<: &x {a: 1}\nb: *x\n", "[{'b':{'a':1},'a':1}]"},
        {"\"<<\": {a: 1}\n", "[{'<<':{'a':1}}]"},
    };
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct value *docs;
        struct yaml_lines lines;
        struct err e = {0};
        if (value_from_yaml(rows[i].text, strlen(rows[i].text), &docs, &lines, &e) < 0)
            fail_msg("%s: %s", rows[i].text, e.what);
        assert_value(docs, rows[i].docs);
        value_free(docs);
        yaml_lines_done(&lines);
    }
}

static void refused(void **state)
{
    (void)state;
    static const struct {
        const char *text;
        enum err_code code;
        const char *what;
    } rows[] = {
        {"- a\n- *a\n", ERR_SYNTAX, "line 2, column 3: the alias *a is undefined"},
        {"a: &x 1\n---\nb: *x\n", ERR_SYNTAX, "line 3, column 4: the alias *x is undefined"},
        {"a: &x [*x]", ERR_SYNTAX, "line 1, column 8: the alias *x is undefined"},
        {"*a : 1", ERR_SYNTAX, "line 1, column 1: a key must be a string"},
        {"a: {<<: 1}", ERR_SYNTAX, "line 1, column 5: << requires a map or a list of maps"},
        {"<<: [1]", ERR_SYNTAX, "line 1, column 1: << requires a map or a list of maps"},
        {"<<: {}\n<<: {}", ERR_SYNTAX, "line 2, column 1: duplicate key <<"},
        {"a: !!str 1", ERR_SYNTAX, "line 1, column 4: YAML tags are not supported"},
        {"a: ! 1", ERR_SYNTAX, "line 1, column 4: YAML tags are not supported"},
        {"!x a: 1", ERR_SYNTAX, "line 1, column 1: YAML tags are not supported"},
        {"a: !!python/object {}", ERR_SYNTAX, "line 1, column 4: YAML tags are not supported"},
        {"a: !!set [x]", ERR_SYNTAX, "line 1, column 4: YAML tags are not supported"},
        {"a: 1\nb: 2\na: 3\n", ERR_SYNTAX, "line 3, column 1: duplicate key a"},
        {"a: {b: 1, \"b\": 2}", ERR_SYNTAX, "line 1, column 11: duplicate key b"},
        {"[a]: 1", ERR_SYNTAX, "line 1, column 1: a key must be a string"},
        {"? {a: 1}\n: 2", ERR_SYNTAX, "line 1, column 3: a key must be a string"},
        {"a: \"x\\0y\"", ERR_SYNTAX, "line 1, column 4: a string contains a NUL byte"},
        {"\"\\0\": 1", ERR_SYNTAX, "line 1, column 1: a string contains a NUL byte"},
        {"a: 1\n---\nkind:vlan", ERR_SYNTAX, "line 3, column 5: no space follows the colon"},
        {"a: [1", ERR_SYNTAX, "line 2, column 1: "},
        {"a: b: c", ERR_SYNTAX, "line 1, column 5: "},
        {"a:\n\tb: 1", ERR_SYNTAX, "line 2, column 1: "},
        {"a: 'x", ERR_SYNTAX, "line 1, column 6: "},
        {"a: \xff", ERR_SYNTAX, "line 1, column 4: the byte 0xff is not UTF-8"},
        {"a: \x01", ERR_SYNTAX, "line 1, column 4: a control character (U+0001)"},
        {"{\"a\": 1}\n{\"b\": 2\n", ERR_SYNTAX, "line 3, column 1: "},
        {"{\"a\": 1}\n\n{\"b\": !x 2}", ERR_SYNTAX,
            "line 3, column 7: YAML tags are not supported"},
        {"[[[[[[[[[[[[[[[[[1]]]]]]]]]]]]]]]]]", ERR_LIMIT,
            "line 1, column 17: the values are nested deeper than 16 levels"},
    };
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct value *docs = NULL;
        struct yaml_lines lines = {0};
        struct err e = {0};
        int r = value_from_yaml(rows[i].text, strlen(rows[i].text), &docs, &lines, &e);
        if (r != -(int)rows[i].code || strncmp(e.what, rows[i].what, strlen(rows[i].what)) != 0)
            fail_msg("%s: %d %s", rows[i].text, r, e.what);
        if (strncmp(e.what, "line ", strlen("line ")) == 0)
            assert_int_equal(e.line, strtoul(e.what + strlen("line "), NULL, 10));
        assert_null(docs);
        assert_null(lines.docs);
    }
}

/* A file of megabytes is read to its end, in one document or in many. */
static void large_files_are_read_whole(void **state)
{
    (void)state;
    enum { LINES = 150000 };
    static const char *const lines[] = {"- a text of some length\n", "{\"a\": 1}\n"};
    for (size_t i = 0; i < ARRAY_LEN(lines); i++) {
        struct value *docs;
        struct yaml_lines at;
        char *text = times(lines[i], LINES), last[32];
        assert_int_equal(value_from_yaml(text, strlen(text), &docs, &at, NULL), 0);
        assert_int_equal(i == 0 ? docs->v[0]->n : docs->n, LINES);
        snprintf(last, sizeof(last), i == 0 ? "/0/%d" : "/%d/a", LINES - 1);
        assert_int_equal(yaml_line_of(&at, last), LINES);
        value_free(docs);
        yaml_lines_done(&at);
        free(text);
    }
}

/* Deep flows end at the seventeenth bracket. */
static void small_files_stay_small(void **state)
{
    (void)state;
    struct value *docs;
    struct yaml_lines lines;
    struct err e;
    char *deep = times("[", 100000);
    assert_int_equal(value_from_yaml(deep, 100000, &docs, &lines, &e), -ERR_LIMIT);
    free(deep);
    deep = times("- ", 100000);
    assert_int_equal(value_from_yaml(deep, 200000, &docs, &lines, &e), -ERR_LIMIT);
    free(deep);
    char *text = times("x", VALUE_TEXT_MAX + 1);
    assert_int_equal(value_from_yaml(text, strlen(text), &docs, &lines, &e), -ERR_LIMIT);
    assert_string_equal(
        e.what, "line 1, column 1: a string of 65537 bytes exceeds the limit of 65536");
    free(text);
}

/* "Billion laughs": names that repeat the one before ten times; then one that only adds depth. */
static void repeated_values_stay_bounded(void **state)
{
    (void)state;
    static const struct {
        const char *first;
        int times;
        const char *what;
    } rows[] = {
        {"x", 10, "the file is too large after expanding its aliases"},
        {"[[[[[[[[[[1]]]]]]]]]]", 1, "the values are nested deeper than 16 levels"},
    };
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct value *docs = NULL;
        struct yaml_lines lines;
        struct err e;
        struct buf b = BUF_INIT;
        buf_printf(&b, "- &a0 %s\n", rows[i].first);
        for (int name = 1; name < 12; name++) {
            buf_printf(&b, "- &a%d [", name);
            for (int k = 0; k < rows[i].times; k++)
                buf_printf(&b, "*a%d, ", name - 1);
            buf_add_str(&b, "]\n");
        }
        assert_int_equal(value_from_yaml(buf_cstr(&b), b.n, &docs, &lines, &e), -ERR_LIMIT);
        assert_non_null(strstr(e.what, rows[i].what));
        assert_non_null(strstr(e.why, "*a"));
        assert_null(docs);
        buf_done(&b);
    }
}

static void everything_has_its_line(void **state)
{
    (void)state;
    static const char text[] = "# storage\n"       /* 1 */
                               "kind: vlan\n"      /* 2 */
                               "spec:\n"           /* 3 */
                               "  tag: 5000\n"     /* 4 */
                               "  a/b: x\n"        /* 5 */
                               "  address:\n"      /* 6 */
                               "  - 10.0.0.1/24\n" /* 7 */
                               "  - 10.0.1.1/24\n" /* 8 */
                               "---\n"             /* 9 */
                               "---\n"             /* 10: an empty document is none */
                               "kind: switch\n";   /* 11 */
    static const struct {
        const char *pointer;
        unsigned line;
    } rows[] = {
        {"/0", 2},
        {"/0/kind", 2},
        {"/0/spec", 3},
        {"/0/spec/tag", 4},
        {"/0/spec/a~1b", 5},
        {"/0/spec/address", 6},
        {"/0/spec/address/0", 7},
        {"/0/spec/address/1", 8},
        {"/0/spec/address/7", 6}, /* the deepest that is there */
        {"/0/spec/parent", 3},
        {"/0/name", 2},
        {"/1", 11},
        {"/1/spec/uplink/n1", 11},
        {"/2", 0},
        {"", 0},
        {"/0x", 0},
    };
    struct value *docs;
    struct yaml_lines lines;
    assert_int_equal(value_from_yaml(text, sizeof(text) - 1, &docs, &lines, NULL), 0);
    for (size_t i = 0; i < ARRAY_LEN(rows); i++)
        assert_int_equal(yaml_line_of(&lines, rows[i].pointer), rows[i].line);
    value_free(docs);
    yaml_lines_done(&lines);
}

static void written_as_people_write(void **state)
{
    (void)state;
    struct value *v = value_of(
        "{'kind': 'vlan', 'nodes': ['n1', 'n2'], 'spec': {'tag': 110, 'stp': false, 'none': null,"
        " 'address': {'n1': ['10.0.110.1/24', 'fd00::1/64']}, 'mac': '52:54:00:12:34:56',"
        " 'ends': [{'node': 'n1', 'vlan': 'storage'}], 'empty': [], 'nothing': {}}}");
    struct buf b = BUF_INIT;
    value_to_yaml(v, &b);
    assert_string_equal(buf_cstr(&b), "kind: vlan\n"
                                      "nodes: [n1, n2]\n"
                                      "spec:\n"
                                      "  tag: 110\n"
                                      "  stp: false\n"
                                      "  none: null\n"
                                      "  address:\n"
                                      "    n1: [10.0.110.1/24, \"fd00::1/64\"]\n"
                                      "  mac: \"52:54:00:12:34:56\"\n"
                                      "  ends:\n"
                                      "  - node: n1\n"
                                      "    vlan: storage\n"
                                      "  empty: []\n"
                                      "  nothing: {}\n");
    buf_done(&b);
    value_free(v);
}

/* Texts that other readers of YAML would take for something else, or not at all. */
static void texts_stay_texts(void **state)
{
    (void)state;
    static const char *const texts[] = {"", " ", "a b", "a ", " a", "a  b", "true", "True", "yes",
        "No", "on", "y", "null", "~", "12", "-5", "1.5", "0x1f", "1e3", "2001-12-14", "12:30:45",
        "52:54:00:12:34:56", "de:ad:be:ef:00:01", "# no", "a #b", "a: b", "a:", ":a", "- a", "-",
        "?", "[a]", "{a}", "a,b", "&a", "*a", "!a", "|", ">", "@a", "`a", "%a", "'a'", "\"a\"",
        "a\nb", "a\n", "\t", "é", "😀", "\x7f", "a\\b", "---", "...", "--- a", "10.0.0.1", "=", "<<",
        "10.0.0.1/24", "fd00::1", "::1", "rack=a,tier!=x", "4096-16777215", "\xc2\x85",
        "a\xc2\xa0"};
    struct value *v = value_list(), *docs;
    struct value *map = value_add(v, value_map());
    struct yaml_lines lines;
    struct err e = {0};
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        value_set(map, texts[i], value_text(texts[i])); /* as a key too */
        value_add(v, value_text(texts[i]));
    }
    value_to_yaml(v, &b);
    if (value_from_yaml((char *)b.p, b.n, &docs, &lines, &e) < 0)
        fail_msg("%s in\n%s", e.what, buf_cstr(&b));
    assert_int_equal(docs->n, 1);
    assert_true(value_equal(docs->v[0], v));
    value_free(docs);
    yaml_lines_done(&lines);
    value_free(v);
    buf_done(&b);
}

static void bytes_that_are_no_text_are_replaced(void **state)
{
    (void)state;
    struct value *v = value_list();
    struct buf b = BUF_INIT;
    value_add(v, value_text("a\xff"));
    value_to_yaml(v, &b);
    assert_string_equal(buf_cstr(&b), "[\"a\xef\xbf\xbd\"]\n");
    value_free(v);
    buf_done(&b);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(accepted),
        cmocka_unit_test(refused),
        cmocka_unit_test(large_files_are_read_whole),
        cmocka_unit_test(small_files_stay_small),
        cmocka_unit_test(repeated_values_stay_bounded),
        cmocka_unit_test(everything_has_its_line),
        cmocka_unit_test(written_as_people_write),
        cmocka_unit_test(texts_stay_texts),
        cmocka_unit_test(bytes_that_are_no_text_are_replaced),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
