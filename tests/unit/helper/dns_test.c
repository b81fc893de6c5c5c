/* dns_test.c: name servers in a plain resolv.conf. tests/netns has the other resolvers. */
#include <sys/stat.h>

#include "root.h"

#define BEGIN "# Added by kar. Change these lines with karctl.\n"
#define END "# End of kar's lines.\n"
#define OWN "nameserver 192.0.2.1\nsearch old.example\n"

static void adds_and_restores(void **state)
{
    (void)state;
    put("/etc/resolv.conf", OWN);
    assert_int_equal(ask("dns link=br0 server=192.0.2.53 server=fe80::1 search=a.example search=~b "
                         "link=br1 server=192.0.2.53"),
        0);
    assert_file("/etc/resolv.conf",
        BEGIN "nameserver 192.0.2.53\nnameserver fe80::1%br0\n" END OWN BEGIN
              "search a.example old.example\n" END);
    assert_answer_has("\"resolver\":\"/etc/resolv.conf\"");
    assert_int_equal(ask("dns link=br1 server=192.0.2.54"), 0);
    assert_file("/etc/resolv.conf", BEGIN "nameserver 192.0.2.54\n" END OWN);
    assert_int_equal(ask("dns"), 0);
    assert_file("/etc/resolv.conf", OWN);
    assert_int_equal(ask("dns link=br1 server=192.0.2.1"), 0);
    assert_file("/etc/resolv.conf", OWN);
}

static void writes_only_a_difference(void **state)
{
    struct stat before, after;
    (void)state;
    assert_int_equal(ask("dns link=br0 from=eth0"), 0);
    assert_file("/etc/resolv.conf", "(missing)");
    assert_int_equal(ask("dns link=br0 server=192.0.2.53"), 0);
    assert_int_equal(stat(IN_ROOT("/etc/resolv.conf"), &before), 0);
    assert_int_equal(ask("dns link=br0 server=192.0.2.53"), 0);
    assert_int_equal(stat(IN_ROOT("/etc/resolv.conf"), &after), 0);
    assert_int_equal(before.st_ino, after.st_ino);
}

static void keeps_lines_after_a_damaged_marker(void **state)
{
    (void)state;
    put("/etc/resolv.conf", BEGIN OWN BEGIN "search a.example\n" END);
    assert_int_equal(ask("dns"), 0);
    assert_file("/etc/resolv.conf", OWN);
}

static void follows_a_link_within_the_root(void **state)
{
    char target[64];
    (void)state;
    put("/etc/hosts", "");
    put("/run/kar-test/resolv.conf", OWN);
    assert_int_equal(symlink("/run/kar-test/resolv.conf", IN_ROOT("/etc/resolv.conf")), 0);
    assert_int_equal(ask("dns link=br0 server=192.0.2.53"), 0);
    assert_file("/run/kar-test/resolv.conf", BEGIN "nameserver 192.0.2.53\n" END OWN);
    assert_true(readlink(IN_ROOT("/etc/resolv.conf"), target, sizeof(target)) > 0);
}

static void leaves_the_file_of_resolved_alone(void **state)
{
    (void)state;
    put("/etc/resolv.conf", "nameserver 127.0.0.53\n");
    assert_int_equal(ask("dns link=br0 server=192.0.2.53"), 0);
    assert_answer_has("resolvectl is not installed");
    assert_file("/etc/resolv.conf", "nameserver 127.0.0.53\n");
}

static void needs_a_link_first(void **state)
{
    (void)state;
    assert_int_equal(ask("dns server=192.0.2.53"), -ERR_SYNTAX);
    assert_int_equal(ask("dns link=br0 link=br0"), -ERR_SYNTAX);
}

int main(void)
{
    const struct CMUnitTest tests[] = {ROOT_TEST(adds_and_restores),
        ROOT_TEST(writes_only_a_difference), ROOT_TEST(keeps_lines_after_a_damaged_marker),
        ROOT_TEST(follows_a_link_within_the_root), ROOT_TEST(leaves_the_file_of_resolved_alone),
        ROOT_TEST(needs_a_link_first)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
