/* Names of objects, and the interface names that are derived from them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/name.h"

#define LONG "allow-ssh-from-office"

static void test_what_is_a_name(void **state)
{
    char name[LONG_NAME_BYTES + 1] = "";
    (void)state;
    memset(name, 'x', LONG_NAME_MAX);
    assert_true(name_valid(name));
    name[LONG_NAME_MAX] = 'x';
    assert_false(name_valid(name));
    assert_false(name_valid(""));
    assert_false(name_valid("1st"));
    assert_false(name_valid("a/b"));
    assert_false(name_valid("abcdef0123456789abcdef0123456789"));
    assert_false(name_valid("kard-0123456789abcdef0123456789abcdef-sw"));
    assert_true(name_valid("kard-lan"));
}

/* Running links and stored claims have these names. */
static void test_the_derivation_never_changes(void **state)
{
    (void)state;
    assert_string_equal(IFNAME_OF(LONG), "allow-_pdvxkapk");
    assert_string_equal(ifname_derive(LONG, "peer", (char[IFNAME_BYTES]){0}), "allow-_vfntbybe");
    assert_true(ifname_valid(IFNAME_OF(LONG)));
    assert_true(ifname_may_be_derived(IFNAME_OF(LONG)));
}

static void test_other_text_stays(void **state)
{
    (void)state;
    assert_string_equal(IFNAME_OF("Fifteen-Letters"), "Fifteen-Letters");
    assert_string_equal(IFNAME_OF("aa:bb:cc:dd:ee:ff"), "aa:bb:cc:dd:ee:ff");
    assert_null(IFNAME_OF(NULL));
}

static void test_both_spellings_are_one_name(void **state)
{
    char copy[IFNAME_BYTES];
    (void)state;
    assert_true(ifname_same(LONG, "Allow-SSH-from-office"));
    assert_true(ifname_same(ifname_copy(copy, LONG), LONG));
    assert_true(ifname_is_of(ifname_copy(copy, copy), LONG));
    assert_false(ifname_same(LONG, LONG "2"));
    assert_false(ifname_same(LONG, "allow-ssh-from-"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_what_is_a_name),
        cmocka_unit_test(test_the_derivation_never_changes),
        cmocka_unit_test(test_other_text_stays),
        cmocka_unit_test(test_both_spellings_are_one_name),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
