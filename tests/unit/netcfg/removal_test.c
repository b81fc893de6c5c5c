/* removal_test.c: which links may go as one group (kernel_nl_remove.c), by what a list of the
 * host's links says. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl.h"

enum { GROUP = 0x6b610007 };

static struct netif marked(const char *name, uint8_t number)
{
    struct netif l = {.kind = LINK_BRIDGE};
    object_id id = {{number}};
    snprintf(l.name, sizeof(l.name), "%s", name);
    netif_mark(&l, &id, "", "kar:lab:switch/lan");
    return l;
}

/* One link of the kernel's list; mark NULL: somebody else's. */
static void listed(
    struct links_going *r, int index, const char *name, const struct netif *mark, uint32_t group)
{
    struct nl_msg *m = message_link(RTM_NEWLINK, 0, (uint32_t)index);
    char altname[ALTNAME_MAX + 1];
    nla_put_string(m, IFLA_IFNAME, name);
    nla_put_u32(m, IFLA_GROUP, group);
    if (mark != NULL) {
        netmark_altname(&mark->owner, mark->role, altname);
        struct nlattr *list = nla_nest_start(m, IFLA_PROP_LIST);
        nla_put_string(m, IFLA_ALT_IFNAME, altname);
        nla_nest_end(m, list);
    }
    removal_look(r, nlmsg_hdr(m));
    nlmsg_free(m);
}

static void only_links_with_the_mark_of_their_operation_go_together(void **state)
{
    (void)state;
    struct netif one = marked("one", 1), two = marked("two", 2), three = marked("three", 3);
    const struct kop ops[] = {{.link = &one}, {.link = &two}, {.link = &three}};
    struct link_going v[] = {{.index = 11}, {.index = 12}, {.index = 13}};
    struct links_going r = {.ops = ops, .v = v, .n = ARRAY_LEN(v), .group = GROUP};
    listed(&r, 11, "one", &one, 5);
    listed(&r, 12, "two", NULL, 0);    /* somebody else has the name by now */
    listed(&r, 13, "three", &one, 0);  /* it is another object's */
    listed(&r, 14, "four", &three, 0); /* not to be deleted */
    assert_true(v[0].ours);
    assert_int_equal(v[0].group, 5);
    assert_false(v[1].ours || v[2].ours || r.taken);
}

static void a_group_that_any_link_has_is_taken(void **state)
{
    (void)state;
    struct links_going r = {.group = GROUP};
    listed(&r, 1, "lo", NULL, 0);
    listed(&r, 2, "eth0", NULL, GROUP + 1);
    assert_false(r.taken);
    listed(&r, 3, "eth1", NULL, GROUP);
    assert_true(r.taken);
}

static void our_groups_are_known_again(void **state)
{
    (void)state;
    for (int i = 0; i < 100; i++)
        assert_true(removal_group_is_ours(removal_group_new()));
    assert_false(removal_group_is_ours(0) || removal_group_is_ours(77));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_links_with_the_mark_of_their_operation_go_together),
        cmocka_unit_test(a_group_that_any_link_has_is_taken),
        cmocka_unit_test(our_groups_are_known_again),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
