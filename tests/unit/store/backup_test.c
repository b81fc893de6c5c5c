/* backup_test.c: a restore replaces the whole store, or changes nothing. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <fcntl.h>

#include "store/store_aside.h"
#include "test_dir.h"
#include "words.h"

static struct test_dir dir;
static char path[512];
static int backup;

static struct store *opened(void)
{
    struct store *s = NULL;
    assert_int_equal(store_lmdb_open(dir.path, &s, &(struct err){0}), 0);
    return s;
}

static void put(const char *text)
{
    struct store *s = opened();
    struct store_batch batch = {0};
    words_put(&batch, STORE_META, "key", text);
    assert_int_equal(store_commit_wait(s, &batch, &(struct err){0}), 0);
    s->ops->close(s);
}

static void assert_stored(const char *text)
{
    struct store *s = opened();
    struct buf found = BUF_INIT;
    assert_int_equal(s->ops->get(s, STORE_META, "key", 3, &found, NULL), 0);
    assert_string_equal(buf_cstr(&found), text);
    assert_int_equal(access(test_dir_file(&dir, "restore", path), F_OK), -1);
    buf_done(&found);
    s->ops->close(s);
}

static int prepare(void *result, struct store *former, struct store *copy, struct err *e)
{
    (void)former, (void)copy, (void)e;
    return *(int *)result;
}

static int restore(int result_of_prepare)
{
    return store_lmdb_restore(dir.path, backup, prepare, &result_of_prepare, &(struct err){0});
}

/* The backup has "old", and the store "new". */
static int setup(void **state)
{
    (void)state;
    test_dir_make(&dir);
    put("old");
    backup = open(test_dir_file(&dir, "backup", path), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    int r = store_lmdb_backup(dir.path, backup, &(struct err){0});
    put("new");
    return r;
}

static int teardown(void **state)
{
    (void)state;
    test_dir_remove(&dir);
    return close(backup);
}

static void test_restore_keeps_the_replaced_file(void **state)
{
    (void)state;
    char replaced[512];
    assert_int_equal(restore(0), 0);
    assert_stored("old");
    test_dir_file(&dir, "kard.mdb.replaced", replaced);
    assert_int_equal(rename(replaced, test_dir_file(&dir, "kard.mdb", path)), 0);
    assert_stored("new");
}

static void test_restore_replaces_a_damaged_store(void **state)
{
    (void)state;
    assert_int_equal(truncate(test_dir_file(&dir, "kard.mdb", path), 100), 0);
    assert_int_equal(restore(0), 0);
    assert_stored("old");
}

static void test_failed_restore_changes_nothing(void **state)
{
    (void)state;
    assert_int_equal(restore(-ERR_DENIED), -ERR_DENIED);
    assert_stored("new");
    assert_int_equal(ftruncate(backup, 100), 0);
    assert_int_equal(restore(0), -ERR_STORE_CORRUPT);
    assert_stored("new");
}

static void test_backup_errors(void **state)
{
    (void)state;
    struct err e;
    int full = open("/dev/full", O_RDWR | O_CLOEXEC);
    assert_int_equal(store_lmdb_backup(dir.path, full, &e), -ERR_STORE_FULL);
    close(full);
    assert_int_equal(
        store_lmdb_backup(test_dir_file(&dir, "none", path), backup, &e), -ERR_NOT_FOUND);
}

static int commit_text(struct store *s, const char *text, struct err *e)
{
    struct store_batch batch = {0};
    words_put(&batch, STORE_META, "key", text);
    return store_commit_wait(s, &batch, e);
}

static void delete_file(const char *name)
{
    assert_int_equal(unlink(test_dir_file(&dir, name, path)), 0);
}

static void test_deleted_file_is_recreated(void **state)
{
    (void)state;
    struct store *s = opened();
    delete_file("kard.mdb");
    s->ops->close(s);
    assert_stored("new");

    s = opened();
    delete_file("kard.mdb");
    delete_file("kard.mdb-lock");
    assert_int_equal(commit_text(s, "newer", NULL), 0);
    assert_int_equal(access(test_dir_file(&dir, "kard.mdb", path), F_OK), 0);
    assert_int_equal(commit_text(s, "newest", NULL), 0);
    s->ops->close(s);
    assert_stored("newest");
}

static void test_wiped_directory_stays_empty(void **state)
{
    (void)state;
    struct store *s = opened();
    struct err e = {0};
    delete_file("kard.lock");
    delete_file("kard.mdb");
    assert_int_equal(commit_text(s, "lost", &e), -ERR_STORE_IO);
    assert_non_null(strstr(e.why, "deleted"));
    s->ops->close(s);
    assert_int_equal(access(test_dir_file(&dir, "kard.mdb", path), F_OK), -1);
}

static void test_replaced_file_takes_no_commit(void **state)
{
    (void)state;
    struct store *s = opened();
    struct err e = {0};
    delete_file("kard.mdb");
    assert_int_equal(close(creat(path, 0600)), 0);
    assert_int_equal(commit_text(s, "lost", &e), -ERR_STORE_IO);
    assert_non_null(strstr(e.why, "replaced"));
    delete_file("kard.mdb"); /* as the error advises */
    assert_int_equal(commit_text(s, "kept", NULL), 0);
    s->ops->close(s);
    assert_stored("kept");
}

/* As cp does it: the file keeps its inode. With 0 bytes, cp has only begun. */
static void overwrite_in_place(size_t bytes_max)
{
    static char bytes[1 << 20];
    struct store *s = opened();
    struct buf found = BUF_INIT;
    struct err e = {0};
    ssize_t n = pread(backup, bytes, bytes_max < sizeof(bytes) ? bytes_max : sizeof(bytes), 0);
    int fd = open(test_dir_file(&dir, "kard.mdb", path), O_WRONLY | O_TRUNC);
    assert_int_equal(write(fd, bytes, (size_t)n), n);
    close(fd);
    assert_int_equal(commit_text(s, "lost", &e), -ERR_STORE_IO);
    assert_non_null(strstr(e.why, "overwrote"));
    assert_int_equal(s->ops->get(s, STORE_META, "key", 3, &found, &e), -ERR_STORE_IO);
    s->ops->close(s);
}

static void test_overwritten_file_is_not_used(void **state)
{
    (void)state;
    overwrite_in_place(SIZE_MAX);
    assert_stored("old");
    overwrite_in_place(0);
}

/* Opens the store, and commits once. */
static bool counts_as_older(const char *last_commit)
{
    struct store *s = opened();
    bool is_older = store_lmdb_track_commits(s, test_dir_file(&dir, last_commit, path));
    assert_int_equal(commit_text(s, "newer", NULL), 0);
    s->ops->close(s);
    return is_older;
}

static void test_older_copy_is_noticed_once(void **state)
{
    (void)state;
    for (int i = 0; i < 5; i++)
        assert_false(counts_as_older("last-commit"));
    assert_int_equal(restore(0), 0);
    assert_true(counts_as_older("last-commit"));
    assert_false(counts_as_older("last-commit"));
}

static void test_commits_need_no_tracking_file(void **state)
{
    (void)state;
    assert_false(counts_as_older("none/last-commit"));
    assert_stored("newer");
}

static void test_set_aside_replaces_no_earlier_file(void **state)
{
    (void)state;
    char aside[512];
    assert_int_equal(store_lmdb_set_aside(dir.path, &(struct err){0}), 0);
    put("second");
    struct store *s = opened();
    assert_int_equal(store_lmdb_set_aside(dir.path, &(struct err){0}), -ERR_STORE_LOCKED);
    s->ops->close(s);
    assert_int_equal(store_lmdb_set_aside(dir.path, &(struct err){0}), 0);
    test_dir_file(&dir, "kard.mdb", path);
    assert_int_equal(rename(test_dir_file(&dir, STORE_DAMAGED ".2", aside), path), 0);
    assert_stored("second");
    test_dir_file(&dir, "kard.mdb", path);
    assert_int_equal(rename(test_dir_file(&dir, STORE_DAMAGED, aside), path), 0);
    assert_stored("new");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_restore_keeps_the_replaced_file, setup, teardown),
        cmocka_unit_test_setup_teardown(test_restore_replaces_a_damaged_store, setup, teardown),
        cmocka_unit_test_setup_teardown(test_failed_restore_changes_nothing, setup, teardown),
        cmocka_unit_test_setup_teardown(test_backup_errors, setup, teardown),
        cmocka_unit_test_setup_teardown(test_deleted_file_is_recreated, setup, teardown),
        cmocka_unit_test_setup_teardown(test_wiped_directory_stays_empty, setup, teardown),
        cmocka_unit_test_setup_teardown(test_replaced_file_takes_no_commit, setup, teardown),
        cmocka_unit_test_setup_teardown(test_overwritten_file_is_not_used, setup, teardown),
        cmocka_unit_test_setup_teardown(test_older_copy_is_noticed_once, setup, teardown),
        cmocka_unit_test_setup_teardown(test_commits_need_no_tracking_file, setup, teardown),
        cmocka_unit_test_setup_teardown(test_set_aside_replaces_no_earlier_file, setup, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
