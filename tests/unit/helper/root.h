/* root.h: a root directory of its own for each test of the helper, and requests against it. */
#ifndef KAR_TESTS_HELPER_ROOT_H
#define KAR_TESTS_HELPER_ROOT_H

#include <ftw.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "helper/request.h"
#include "helper/system.h"

static char root[256];
static struct buf answer; /* of the last request, as JSON */
static struct err error;

#define IN_ROOT(path) what("%s%s", root, path)
#define ROOT_TEST(test) cmocka_unit_test_setup_teardown(test, root_make, root_remove)

static inline int root_make(void **state)
{
    (void)state;
    snprintf(
        root, sizeof(root), "%s/kar-helper.XXXXXX", getenv("TMPDIR") ? getenv("TMPDIR") : "/tmp");
    system_set_root(root);
    return mkdtemp(root) ? 0 : -1;
}

static inline int remove_one(const char *path, const struct stat *s, int type, struct FTW *at)
{
    (void)s, (void)type, (void)at;
    return remove(path);
}

static inline int root_remove(void **state)
{
    (void)state;
    buf_done(&answer);
    return nftw(root, remove_one, 16, FTW_DEPTH | FTW_PHYS);
}

static inline void put(const char *path, const char *text)
{
    assert_int_equal(system_write(path, text, NULL), 0);
}

static inline void assert_file(const char *path, const char *expected)
{
    char *text = system_text(path);
    assert_string_equal(text ? text : "(missing)", expected);
    free(text);
}

static inline int ask(const char *line)
{
    struct request q;
    struct value *result = value_map();
    int r = request_parse(line, strlen(line), &q, &error);
    if (r == 0)
        r = q.verb->run(&q, result, &error);
    buf_clear(&answer);
    value_to_json(result, 0, &answer);
    value_free(result);
    request_done(&q);
    return r;
}

static inline void assert_answer_has(const char *part)
{
    if (!strstr(buf_cstr(&answer), part))
        fail_msg("no %s in %s", part, buf_cstr(&answer));
}

#endif
