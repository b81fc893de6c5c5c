/* kernel_lists_test.c: a list of the kernel that others disturb lacks nothing.
 *
 * test: netns 15s 80%
 */
#include "kernel_lab.h"

#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl_row.h"

enum {
    ENTRIES = 9000, /* more than the cache follows one by one: each look lists them anew */
    OTHERS = 1000,
    LOOKS = 25
};

static void batch_write(const char *path, const char *verb, const char *mac, int n)
{
    FILE *f = fopen(path, "w");
    assert_non_null(f);
    for (int i = 0; i < n; i++)
        fprintf(f, "fdb %s %s:%02x:%02x dev vx0 dst 192.0.2.9 self permanent\n", verb, mac, i >> 8,
            i & 255);
    fclose(f);
}

/* Others come and go beside the entries, which shifts the place at which the kernel goes on. */
static pid_t disturb(const char *dir)
{
    char add[300], del[300];
    snprintf(add, sizeof(add), "%s/add", dir);
    snprintf(del, sizeof(del), "%s/del", dir);
    batch_write(add, "add", "02:01:00:00", OTHERS);
    batch_write(del, "del", "02:01:00:00", OTHERS);
    pid_t child = fork();
    if (child != 0)
        return child;
    prctl(PR_SET_PDEATHSIG, SIGKILL); /* also when the test fails */
    for (;;) {
        sh("bridge -batch %s", add);
        sh("bridge -batch %s", del);
    }
}

static void disturbed_lists_are_whole(void **state)
{
    struct lab *l = *state;
    char dir[] = "/tmp/kar-lists.XXXXXX", all[300];
    assert_non_null(mkdtemp(dir));
    snprintf(all, sizeof(all), "%s/all", dir);
    batch_write(all, "add", "02:00:00:00", ENTRIES);
    done(l, vxlan_op("vx0", 3, 77));
    sh("bridge -batch %s", all);
    look(l);
    pid_t other = disturb(dir);
    for (int i = 0; i < LOOKS; i++) {
        const struct netstate *s = look(l);
        int have = 0;
        for (size_t k = 0; k < s->fdb.n; k++)
            have += s->fdb.v[k].mac.b[0] == 2 && s->fdb.v[k].mac.b[1] == 0;
        if (have != ENTRIES)
            fail_msg("look %d: %d of %d entries", i, have, ENTRIES);
        usleep(20000);
    }
    kill(other, SIGKILL);
    waitpid(other, NULL, 0);
    sh("rm -r %s", dir);
}

/* The kernel's lists, as the last bytes of their addresses; the last one stays. */
static const char *const *script;
static unsigned lists_made;

static int list_scripted(
    struct kernel_nl *k, unsigned class, const struct link_set *of, struct err *e)
{
    (void)class, (void)of, (void)e;
    for (const char *c = *script; *c; c++)
        row_list_push(&k->cache.rows[ROW_FDB],
            &(struct fdb_row){.index = 1, .fdb.mac.b[5] = (uint8_t)*c}, sizeof(struct fdb_row));
    script += script[1] != NULL;
    lists_made++;
    return 0;
}

/* The first list is the cache. Returns whether entry b is kept. */
static bool keeps_b(const char *const *lists)
{
    struct kernel_nl *k = MEM_NEW(struct kernel_nl);
    bool kept = false;
    script = lists;
    list_scripted(k, ROW_FDB, NULL, NULL);
    lists_made = 0;
    assert_true(class_list_whole(k, ROW_FDB, NULL, list_scripted, NULL) >= 0);
    struct fdb_row *rows = k->cache.rows[ROW_FDB].v;
    for (size_t i = 0; i < k->cache.rows[ROW_FDB].n; i++)
        kept |= rows[i].fdb.mac.b[5] == 'b';
    free(rows);
    free(k);
    return kept;
}

static void two_disturbed_lists_may_pass_over_the_same_entry(void **state)
{
    (void)state;
    assert_true(keeps_b((const char *[]){"abc", "acxy", "acx", "abc", NULL}));
    assert_false(keeps_b((const char *[]){"abc", "ac", NULL}));
    assert_int_equal(lists_made, 2);
    assert_false(keeps_b((const char *[]){
        "abc", "ac", "acx", "ac", "acx", "ac", "acx", "ac", "acx", "abc", NULL})); /* it ends */
}

/* What is really gone is gone with the next look. */
static void the_deleted_is_gone(void **state)
{
    struct lab *l = *state;
    done(l, vxlan_op("vx0", 3, 77));
    done(l, fdb_op(KOP_FDB_ADD, "vx0", "02:00:00:00:00:01", "192.0.2.9"));
    done(l, fdb_op(KOP_FDB_ADD, "vx0", "02:00:00:00:00:02", "192.0.2.9"));
    assert_int_equal(look(l)->fdb.n, 2);
    sh("bridge fdb del 02:00:00:00:00:01 dev vx0 self");
    assert_int_equal(look(l)->fdb.n, 1);
    expect_cache_true(l);
}

/* As dhcpcd does, another program adds the address again before the adapter lists it. */
static void a_deletion_succeeds_although_the_address_returns(void **state)
{
    enum { DELETIONS = 200 };
    struct lab *l = *state;
    sh("ip link add eth1 type veth peer name far");
    pid_t child = fork();
    assert_true(child >= 0);
    if (child == 0) {
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        FILE *ip = popen("ip -force -batch - >/dev/null 2>&1", "w");
        while (ip != NULL && fputs("address add 192.0.2.100/24 dev eth1\n", ip) >= 0)
            continue;
        _exit(1);
    }
    struct kop op = addr_op(KOP_ADDR_DELETE, "eth1", "192.0.2.100/24");
    op.addr.proto = 0;
    for (int i = 0; i < DELETIONS; i++) {
        while (netstate_addr(look(l), &op.addr) == NULL) {
            assert_int_equal(waitpid(child, NULL, WNOHANG), 0);
            usleep(100);
        }
        done(l, op);
    }
    kill(child, SIGKILL);
    waitpid(child, NULL, 0);
}

int main(int argc, char **argv)
{
    (void)argc;
    lab_begin(argv);
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(disturbed_lists_are_whole, lab_setup, lab_teardown),
        cmocka_unit_test(two_disturbed_lists_may_pass_over_the_same_entry),
        cmocka_unit_test_setup_teardown(the_deleted_is_gone, lab_setup, lab_teardown),
        cmocka_unit_test_setup_teardown(
            a_deletion_succeeds_although_the_address_returns, lab_setup, lab_teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
