/* system.h: the helper's only access to files and programs. Every path is absolute and is taken
 * below the root directory, also the target of a link and the path of a program. */
#ifndef KAR_HELPER_SYSTEM_H
#define KAR_HELPER_SYSTEM_H

#include "base/err.h"
#include "base/time.h"
#include "helper/text.h"

/* "" is the host's own. The text must outlive all calls. */
void system_set_root(const char *root);

bool system_exists(const char *path);
/* The file that `path` leads to, if it is a symbolic link. The caller frees it. */
char *system_resolve(const char *path);
/* Adds the paths that match a shell pattern. */
void system_glob(const char *pattern, struct strings *ret);

/* The text of a file, which the caller frees; NULL if it cannot be read. */
char *system_text(const char *path);
/* The same for a file that will be rewritten: one that is missing is empty, any other failure is an
 * error. Errors: those of file_read, ERR_SYNTAX (not text). */
int system_read(const char *path, char **ret, struct err *e);
/* Replaces the file atomically and durably, keeping its mode and owner, unless it has that text.
 * Creates missing directories. Errors: those of file_write_atomic. */
int system_write(const char *path, const char *text, struct err *e);
/* Durably. A missing file is no error. Errors: ERR_IO. */
int system_remove(const char *path, struct err *e);
/* Removes a directory if it is empty. */
void system_prune(const char *path);
/* Writes a file of /proc/sys. Errors: ERR_IO. */
int system_sysctl(const char *path, const char *text, struct err *e);
/* The text of the file `folder`/INDEX, for the index of this interface; NULL if there is none. */
char *system_link_state(const char *folder, const char *link);

/* For files of other users and of /proc. These follow no symbolic link in a path's last component,
 * and do not wait for the writer of a FIFO. */

/* Replaces the contents of ret by at most `max` bytes of a regular file, and returns them as a
 * string: "" if the file cannot be read. */
const char *system_peek(const char *path, size_t max, struct buf *ret);
struct system_link {
    char s[64];
};
/* The start of a symbolic link's target; "" if it cannot be read. */
struct system_link system_link(const char *path);
/* UINT32_MAX: the file does not exist. */
uint32_t system_owner(const char *path);
/* The wall time of its last modification; 0: the file does not exist. */
time_ms system_modified(const char *path);
struct numbers {
    uint32_t *v;
    size_t n, cap;
};
/* Adds at most `max` entries of a directory whose names are numbers. */
void system_numbers(const char *path, size_t max, struct numbers *ret);

/* A non-blocking stream socket that is connected to this one. -1: see errno. */
int system_connect(const char *path);

/* Waits for other instances of the helper. The lock ends with the process. Errors: ERR_IO. */
int system_lock(struct err *e);

bool system_has_program(const char *name);
/* Runs the program `name` of the system's directories, without a shell. `input` and `ret_output`
 * may be NULL. Errors: ERR_NOT_FOUND, ERR_TIMEOUT, ERR_IO (it failed). */
int system_run(const char *const *argv, const char *input, struct buf *ret_output, struct err *e);
#define ARGV(...) ((const char *const[]){__VA_ARGS__, NULL})

#endif
