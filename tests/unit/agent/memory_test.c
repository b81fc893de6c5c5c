/* memory_test.c: what a large change took of the memory goes back when nothing of it is left. */
#include <malloc.h>

#include "../section.h"
#include "test_agent.h"

enum {
    PORTS = 1000,
    KEPT = 4096, /* bytes: its tombstone, and two changes in the store in memory */
};

/* Without what the kernel in memory keeps for itself. */
static size_t used(struct test_agent *t)
{
    return mallinfo2().uordblks - kernel_fake_state(t->kernel)->links.cap * sizeof(struct netif);
}

static void change_all(struct test_agent *t, const char *before, const char *after)
{
    struct buf docs = BUF_INIT;
    buf_add_str(&docs, "{'docs':[{'kind':'switch','name':'lan','spec':{}}");
    for (int i = 0; i < PORTS; i++)
        buf_printf(&docs, ",{%s'name':'p%d'%s}", before, i, after);
    buf_add_str(&docs, "]}");
    must(t, "change.apply", buf_cstr(&docs));
    buf_done(&docs);
    test_agent_wait(t, 60000);
}

static void test_what_is_gone_takes_none(void **state)
{
    NEEDS("no_sanitizer", !SANITIZED); /* ASan's allocator counts differently */
    struct test_agent *t = *state;
    test_agent_wait(t, 60000);
    size_t before = used(t);
    change_all(t, "'kind':'port',", ",'spec':{'switch':'lan'}");
    assert_true(kernel_has(t, "p999") && used(t) > before);
    change_all(t, "'op':'delete','kind':'port',", "");
    assert_false(kernel_has(t, "p999"));
    size_t after = used(t);
    if (after > before + PORTS * KEPT)
        fail_msg("%zu bytes are kept for each port that is gone", (after - before) / PORTS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_what_is_gone_takes_none, setup_founded, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
