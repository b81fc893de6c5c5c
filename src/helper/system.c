/* system.c: files and programs below the root directory.
 *
 * Failure modes: a file is replaced whole or not at all; a program that hangs is killed. */
#include "helper/system.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/file.h"
#include "base/mem.h"

enum {
    FILE_BYTES_MAX = 4 << 20,
    LINKS_FOLLOWED_MAX = 8,
    OUTPUT_BYTES_MAX = 16384,
    PROGRAM_TIMEOUT_MS = 120000, /* ifup waits a minute for a DHCP server */
};

static const char *root = "";

void system_set_root(const char *path)
{
    root = path;
}

/* --- files ------------------------------------------------------------------------------------ */

struct real {
    char s[PATH_MAX];
};

/* A path that is too long becomes "", on which every call fails. */
static const char *real_path(struct real *r, const char *path)
{
    if ((size_t)snprintf(r->s, sizeof(r->s), "%s%s", root, path) >= sizeof(r->s))
        r->s[0] = '\0';
    return r->s;
}
#define REAL(path) real_path(&(struct real){{0}}, path)

static char *folder_of(const char *path)
{
    return mem_strndup(path, (size_t)(strrchr(path, '/') - path));
}

char *system_resolve(const char *path)
{
    char *at = mem_strdup(path), target[PATH_MAX];
    for (int i = 0; i < LINKS_FOLLOWED_MAX; i++) {
        ssize_t n = readlink(REAL(at), target, sizeof(target) - 1);
        if (n <= 0)
            break;
        target[n] = '\0';
        char *folder = folder_of(at), *rest = target;
        for (; text_starts(rest, "../"); rest += 3)
            if (strrchr(folder, '/'))
                *strrchr(folder, '/') = '\0';
        free(at);
        at = target[0] == '/' ? mem_strdup(target) : mem_printf("%s/%s", folder, rest);
        free(folder);
    }
    return at;
}

bool system_exists(const char *path)
{
    char *file = system_resolve(path);
    bool exists = access(REAL(file), F_OK) == 0;
    free(file);
    return exists;
}

void system_glob(const char *pattern, struct strings *ret)
{
    glob_t g;
    if (glob(REAL(pattern), GLOB_MARK, NULL, &g) != 0)
        return;
    for (size_t i = 0; i < g.gl_pathc; i++)
        if (g.gl_pathv[i][strlen(g.gl_pathv[i]) - 1] != '/')
            strings_add(ret, g.gl_pathv[i] + strlen(root));
    globfree(&g);
}

static int read_text(const char *path, char **ret, struct err *e)
{
    struct buf b = BUF_INIT;
    char *file = system_resolve(path);
    int r = file_read(REAL(file), FILE_BYTES_MAX, &b, e);
    if (r == 0 && strlen(buf_cstr(&b)) != b.n)
        r = err_set(e, ERR_SYNTAX, what("%s is not a text file", path),
            why("the file contains a NUL byte"), fix("repair the file"));
    *ret = r == 0 ? buf_take(&b) : NULL;
    buf_done(&b);
    free(file);
    return r;
}

char *system_text(const char *path)
{
    char *text;
    read_text(path, &text, NULL);
    return text;
}

int system_read(const char *path, char **ret, struct err *e)
{
    int r = read_text(path, ret, e);
    if (r != -ERR_NOT_FOUND)
        return r;
    *ret = mem_strdup("");
    return 0;
}

static int io_error(struct err *e, const char *verb, const char *path)
{
    return err_set(e, ERR_IO, what("cannot %s %s", verb, path), why("%s", strerror(errno)),
        fix("check that its file system is writable and the file is not immutable"));
}

static int sync_folder_of(const char *path, struct err *e)
{
    char *folder = folder_of(path);
    int fd = open(REAL(folder), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    int r = fd < 0 || fsync(fd) < 0 ? io_error(e, "sync", folder) : 0;
    if (fd >= 0)
        close(fd);
    free(folder);
    return r;
}

/* The temporary file is hidden: ifupdown would read NAME.new in interfaces.d, and Proxmox VE keeps
 * its pending changes in interfaces.new. */
static int replace(const char *file, const char *text, struct err *e)
{
    struct stat old = {.st_mode = 0644};
    char *folder = folder_of(file), *hidden = mem_printf("%s/.kar-temporary", folder);
    bool existed = stat(REAL(file), &old) == 0, is_new = !system_exists(folder);
    int r = file_mkdirs(REAL(folder), 0755, e);
    if (r == 0 && is_new)
        r = sync_folder_of(folder, e);
    if (r == 0)
        r = file_write_atomic(REAL(hidden), text, strlen(text), old.st_mode & 0777, e);
    if (r == 0 && existed && chown(REAL(hidden), old.st_uid, old.st_gid) < 0)
        r = io_error(e, "keep the owner of", file);
    if (r == 0 && rename(REAL(hidden), REAL(file)) < 0)
        r = io_error(e, "replace", file);
    if (r == 0)
        r = sync_folder_of(file, e);
    else
        unlink(REAL(hidden));
    free(folder);
    free(hidden);
    return r;
}

int system_write(const char *path, const char *text, struct err *e)
{
    char *file = system_resolve(path), *old = system_text(file);
    int r = old && strcmp(old, text) == 0 ? 0 : replace(file, text, e);
    free(old);
    free(file);
    return r;
}

int system_remove(const char *path, struct err *e)
{
    if (access(REAL(path), F_OK) < 0)
        return 0;
    return unlink(REAL(path)) < 0 ? io_error(e, "remove", path) : sync_folder_of(path, e);
}

void system_prune(const char *path)
{
    rmdir(REAL(path));
}

int system_sysctl(const char *path, const char *text, struct err *e)
{
    int fd = open(REAL(path), O_WRONLY | O_TRUNC | O_CLOEXEC);
    int r = fd < 0 || write(fd, text, strlen(text)) < 0 ? io_error(e, "write", path) : 0;
    if (fd >= 0)
        close(fd);
    return r;
}

char *system_link_state(const char *folder, const char *link)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "/sys/class/net/%s/ifindex", link);
    char *index = system_text(path);
    if (!index)
        return NULL;
    snprintf(path, sizeof(path), "%s/%lu", folder, strtoul(index, NULL, 10));
    free(index);
    return system_text(path);
}

int system_connect(const char *path)
{
    struct sockaddr_un to = {.sun_family = AF_UNIX};
    snprintf(to.sun_path, sizeof(to.sun_path), "%s%s", root, path);
    int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0 || connect(fd, (const struct sockaddr *)&to, sizeof(to)) == 0)
        return fd;
    int failure = errno;
    close(fd);
    errno = failure;
    return -1;
}

int system_lock(struct err *e)
{
    static const char path[] = "/run/kard-helper.lock";
    int r = file_mkdirs(REAL("/run"), 0755, e);
    if (r < 0)
        return r;
    int fd = open(REAL(path), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
    return fd < 0 || flock(fd, LOCK_EX) < 0 ? io_error(e, "lock", path) : 0;
}

/* --- untrusted files -------------------------------------------------------------------------- */

const char *system_peek(const char *path, size_t max, struct buf *ret)
{
    struct stat s;
    char block[16384];
    int fd = open(REAL(path), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY);
    buf_clear(ret);
    for (bool more = fd >= 0 && fstat(fd, &s) == 0 && S_ISREG(s.st_mode); more;) {
        ssize_t n = read(fd, block, max - ret->n < sizeof(block) ? max - ret->n : sizeof(block));
        more = n > 0;
        buf_add(ret, block, more ? (size_t)n : 0);
    }
    if (fd >= 0)
        close(fd);
    return buf_cstr(ret);
}

struct system_link system_link(const char *path)
{
    struct system_link target;
    ssize_t n = readlink(REAL(path), target.s, sizeof(target.s) - 1);
    target.s[n > 0 ? n : 0] = '\0';
    return target;
}

uint32_t system_owner(const char *path)
{
    struct stat s;
    return lstat(REAL(path), &s) == 0 ? s.st_uid : UINT32_MAX;
}

time_ms system_modified(const char *path)
{
    struct stat s;
    return lstat(REAL(path), &s) == 0
               ? (time_ms)s.st_mtim.tv_sec * 1000 + s.st_mtim.tv_nsec / 1000000
               : 0;
}

void system_numbers(const char *path, size_t max, struct numbers *ret)
{
    DIR *dir = opendir(REAL(path));
    if (!dir)
        return;
    for (const struct dirent *entry; ret->n < max && (entry = readdir(dir));)
        if (entry->d_name[0] >= '0' && entry->d_name[0] <= '9')
            VEC_PUSH(ret, (uint32_t)strtoul(entry->d_name, NULL, 10));
    closedir(dir);
}

/* --- programs --------------------------------------------------------------------------------- */

static bool find_program(const char *name, struct real *ret)
{
    static const char *const folders[] = {"/usr/sbin", "/usr/bin", "/sbin", "/bin"};
    for (size_t i = 0; i < ARRAY_LEN(folders); i++) {
        char path[PATH_MAX];
        snprintf(path, sizeof(path), "%s/%s", folders[i], name);
        if (system_exists(path) && access(real_path(ret, path), X_OK) == 0)
            return true;
    }
    return false;
}

bool system_has_program(const char *name)
{
    return find_program(name, &(struct real){{0}});
}

/* Returns 0 or an errno. Files instead of pipes: a daemon that it starts may keep them open. */
static int spawn(const char *path, const char *const *argv, const int fds[3], pid_t *ret)
{
    static const char *const envp[] = {"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL=C", NULL};
    posix_spawn_file_actions_t files;
    posix_spawn_file_actions_init(&files);
    for (int i = 0; i < 3; i++)
        posix_spawn_file_actions_adddup2(&files, fds[i], i);
    int r = posix_spawn(ret, path, &files, NULL, (char *const *)argv, (char *const *)envp);
    posix_spawn_file_actions_destroy(&files);
    return r;
}

/* Its wait status, or -1 if it had to be killed. */
static int wait_for(pid_t child)
{
    int status = -1;
    struct pollfd p = {.fd = (int)syscall(SYS_pidfd_open, child, 0), .events = POLLIN};
    bool hangs = p.fd >= 0 && poll(&p, 1, PROGRAM_TIMEOUT_MS) == 0;
    if (hangs)
        kill(child, SIGKILL);
    while (waitpid(child, &status, 0) < 0 && errno == EINTR)
        continue;
    if (p.fd >= 0)
        close(p.fd);
    return hangs ? -1 : status;
}

static void read_output(int fd, struct buf *ret)
{
    char block[OUTPUT_BYTES_MAX];
    ssize_t n = pread(fd, block, sizeof(block), 0);
    buf_add(ret, block, n > 0 ? (size_t)n : 0);
}

static int run_with(const char *path, const char *const *argv, const int fds[3], struct err *e)
{
    struct buf command = BUF_INIT, message = BUF_INIT;
    pid_t child;
    int r = spawn(path, argv, fds, &child);
    if (r != 0)
        return err_set(e, ERR_IO, what("cannot run %s", argv[0]), why("%s", strerror(r)), NULL);
    int status = wait_for(child);
    if (status == 0)
        return 0;
    for (size_t i = 0; argv[i]; i++)
        buf_printf(&command, "%s%s", i ? " " : "", argv[i]);
    read_output(fds[2], &message);
    const char *first = buf_cstr(&message);
    r = err_set(e, status < 0 ? ERR_TIMEOUT : ERR_IO,
        what("\"%s\" %s", buf_cstr(&command), status < 0 ? "timed out" : "failed"),
        why("%.*s", (int)strcspn(first, "\n"), first),
        fix("run the command as root to see its output"));
    buf_done(&command);
    buf_done(&message);
    return r;
}

int system_run(const char *const *argv, const char *input, struct buf *ret_output, struct err *e)
{
    struct real path;
    int fds[3], r = 0;
    if (!find_program(argv[0], &path))
        return err_set(e, ERR_NOT_FOUND, what("%s is not installed", argv[0]), NULL, NULL);
    for (int i = 0; i < 3; i++)
        if ((fds[i] = memfd_create("stdio", MFD_CLOEXEC)) < 0)
            r = io_error(e, "run", argv[0]);
    if (r == 0 && input && pwrite(fds[0], input, strlen(input), 0) < 0)
        r = io_error(e, "run", argv[0]);
    if (r == 0)
        r = run_with(path.s, argv, fds, e);
    if (r == 0 && ret_output)
        read_output(fds[1], ret_output);
    for (int i = 0; i < 3; i++)
        if (fds[i] >= 0)
            close(fds[i]);
    return r;
}
