/* kernel_thread_test.c: the kernel works on its thread: others are served meanwhile, and the caller
 * sees what it would see of the kernel itself. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include <poll.h>
#include <semaphore.h>

#include "base/yield.h"
#include "netcfg/kernel/kernel.h"

/* The kernel in memory, whose apply lasts until somebody was served. */
static const struct kernel_ops *real;
static sem_t was_served;

static int slow_apply(struct kernel *k, const struct kop *ops, size_t n,
    struct kop_result *ret_results, struct err *e)
{
    sem_wait(&was_served);
    return real->apply(k, ops, n, ret_results, e);
}

static void serve(void *ctx, int fd)
{
    struct pollfd p = {.fd = fd, .events = POLLIN};
    assert_int_equal(poll(&p, 1, 20), *(int *)ctx); /* it is not over before */
    sem_post(&was_served);
    assert_int_equal(poll(&p, 1, 10000), 1);
}

static void others_are_served(void **state)
{
    (void)state;
    struct err e = {0};
    struct kernel *fake = kernel_fake_open(NULL, 0), *k;
    struct kernel_ops slow = *fake->ops;
    real = fake->ops;
    slow.apply = slow_apply;
    fake->ops = &slow;
    sem_init(&was_served, 0, 0);
    assert_int_equal(kernel_thread_open(fake, &k, &e), 0);

    int over = 0;
    struct netif l = {.name = "sw", .kind = LINK_BRIDGE};
    struct kop op = {.type = KOP_LINK_CREATE, .link = &l};
    struct kop_result result = {.code = 1};
    yield_serve_by(&(struct yield_server){.ctx = &over, .serve = serve});
    assert_int_equal(k->ops->apply(k, &op, 1, &result, &e), 0);
    yield_serve_by(NULL);
    assert_int_equal(result.code, 0);

    struct netstate s = {0};
    assert_int_equal(k->ops->dump(k, false, &s, &e), 0);
    assert_non_null(netstate_link(&s, "sw"));
    netstate_done(&s);
    bool more = true;
    assert_int_equal(k->ops->look(k, (const char *const[]){"sw"}, 1, &s, &more, &e), 0);
    assert_false(more);
    assert_int_equal(s.links.n, 1);
    netstate_done(&s);
    assert_null(k->ops->macs); /* what the real one lacks */
    assert_true(k->ops->features(k)->has[KF_BRIDGE]);
    k->ops->close(k);
    sem_destroy(&was_served);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(others_are_served)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
