/* encoding_test.c: one text as different programs save it, and files that are none. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>
#include <stdlib.h>

#include "base/encoding.h"
#include "base/mem.h"

#define BYTES(s) s, sizeof(s) - 1

static void one_text(void **state)
{
    (void)state;
    static const struct {
        const char *bytes;
        size_t n;
        const char *text;
    } rows[] = {
        {BYTES(""), ""},
        {BYTES("a: \xc3\xa9\r\n"), "a: é\r\n"},
        {BYTES("\xef\xbb\xbf"), ""},
        {BYTES("\xef\xbb\xbf"
               "a"),
            "a"},
        {BYTES("\xef\xbb\xbf"
               "a\n\xef\xbb\xbf"
               "b"),
            "a\nb"}, /* two files put together */
        {BYTES("\xff\xfe"
               "a\0\xe9\0\x3d\xd8\xe7\xdc"),
            "aé📧"},
        {BYTES("\xfe\xff"
               "\0a\0\xe9\xd8\x3d\xdc\xe7"),
            "aé📧"},
        {BYTES("a\0:\0\xe9\0"), "a:é"}, /* without a mark */
        {BYTES("\0a\0:\0\xe9"), "a:é"},
        {BYTES("\xff\xfe\0\0"
               "a\0\0\0\xe7\xf4\x01\0"),
            "a📧"},
        {BYTES("\0\0\xfe\xff"
               "\0\0\0a\0\x01\xf4\xe7"),
            "a📧"},
        {BYTES("a\0\0\0b\0\0\0"), "ab"},
        {BYTES("\0\0\0a\0\0\0b"), "ab"},
    };
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct buf b = BUF_INIT;
        struct err e = {0};
        if (encoding_to_utf8(rows[i].bytes, rows[i].n, &b, &e) < 0)
            fail_msg("%zu: %s", i, e.what);
        assert_string_equal(buf_cstr(&b), rows[i].text);
        buf_done(&b);
    }
}

static void no_text(void **state)
{
    (void)state;
    static const struct {
        const char *bytes;
        size_t n;
        const char *what;
    } rows[] = {
        {BYTES("a\nb\xc3\xa9: B\xfcro"),
            "line 2, column 6: the byte 0xfc is not UTF-8"}, /* Windows-1252 */
        {BYTES("\xe2\x82"), "line 1, column 1: the byte 0xe2 is not UTF-8"},
        {BYTES("a\r\nb\rc\n\x1b[31m"), "line 4, column 1: an escape character (U+001B)"},
        {BYTES("ab\0c"), "line 1, column 3: a NUL byte (U+0000)"},
        {BYTES("a\x7f"), "line 1, column 2: a control character (U+007F)"},
        {BYTES("# a\xe2\x80\xa8tag: 5"), "line 1, column 4: a line separator (U+2028)"},
        {BYTES("a\xc2\x85"), "line 1, column 2: a line separator (U+0085)"},
        {BYTES("a\xef\xbb\xbf"), "line 1, column 2: a byte-order mark (U+FEFF)"},
        {BYTES("\xff\xfe"
               "a\0b"),
            "line 1, column 2: invalid UTF-16"}, /* cut off */
        {BYTES("\xff\xfe\x3d\xd8"
               "a\0"),
            "line 1, column 1: invalid UTF-16"}, /* half of a pair */
        {BYTES("a\0\0\0\xff\xff\xff\xff"), "line 1, column 2: invalid UTF-32"},
    };
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct buf b = BUF_INIT;
        struct err e = {0};
        assert_int_equal(encoding_to_utf8(rows[i].bytes, rows[i].n, &b, &e), -ERR_SYNTAX);
        assert_string_equal(e.what, rows[i].what);
        assert_int_equal(e.line, strtoul(e.what + strlen("line "), NULL, 10));
        assert_true(e.why[0] && e.fix.text[0]);
        buf_done(&b);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(one_text),
        cmocka_unit_test(no_text),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
