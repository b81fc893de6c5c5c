/* cmd_backup.c: `karctl backup` and `karctl restore`. karctl opens the file, and runs kard's
 * program on it (kard/backup_child.h), so both work without a running agent. */
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/mem.h"
#include "cli/cli.h"
#include "cli/client_policy.h"

enum { ANSWER_BYTES_MAX = 16384 };

static int fail(
    struct cli *c, enum err_code code, const char *what_, const char *why_, const struct fix *fix_)
{
    struct err e;
    err_set(&e, code, what_, why_, fix_);
    return cli_fail(c, &e);
}

static int fail_file(struct cli *c, const char *verb, const char *path)
{
    int cause = errno;
    return fail(c,
        cause == EACCES   ? ERR_DENIED
        : cause == ENOENT ? ERR_NOT_FOUND
                          : ERR_IO,
        what("cannot %s %s", verb, path), strerror(cause),
        fix("check the path and its permissions"));
}

/* The kard of this installation or build directory, else the one in PATH. The caller frees it. */
static char *find_kard(void)
{
    static const char *const places[] = {"../sbin", "../src", "."};
    char self[PATH_MAX] = "";
    const char *dir = readlink("/proc/self/exe", self, sizeof(self) - 1) > 0 ? dirname(self) : NULL;
    for (size_t i = 0; dir && i < ARRAY_LEN(places); i++) {
        char *path = mem_printf("%s/%s/kard", dir, places[i]);
        if (access(path, X_OK) == 0)
            return path;
        free(path);
    }
    return mem_strdup("kard");
}

static int report(struct cli *c, const char *answer, size_t n)
{
    struct value *error = NULL;
    (void)value_from_json(answer, n, &error, NULL);
    int code = value_get(error, "code")
                   ? cli_fail_answer(c, NULL, error)
                   : fail(c, ERR_IO, "kard did not complete the command", NULL,
                         fix("check that kard and karctl are installed in the same version"));
    value_free(error);
    return code;
}

static int run_kard(struct cli *c, const char *verb, int file)
{
    char answer[ANSWER_BYTES_MAX];
    posix_spawn_file_actions_t files;
    int out[2], status = -1;
    size_t n = 0;
    pid_t pid;
    if (pipe2(out, O_CLOEXEC) < 0)
        return fail_file(c, "run", "kard");
    char *argv[] = {find_kard(), mem_strdup(verb), NULL};
    posix_spawn_file_actions_init(&files);
    posix_spawn_file_actions_adddup2(&files, file, STDIN_FILENO);
    posix_spawn_file_actions_adddup2(&files, out[1], STDOUT_FILENO);
    bool started = posix_spawnp(&pid, argv[0], &files, NULL, argv, environ) == 0;
    posix_spawn_file_actions_destroy(&files);
    close(out[1]);
    for (ssize_t got; (got = read(out[0], answer + n, sizeof(answer) - n)) > 0;)
        n += (size_t)got;
    close(out[0]);
    if (started)
        waitpid(pid, &status, 0);
    free(argv[0]);
    free(argv[1]);
    return status == 0 ? EXIT_DONE : report(c, answer, n);
}

/* Another agent's socket says nothing of where its database is. */
static int check_local(struct cli *c, const struct invocation *in)
{
    struct err e;
    if (c->remote.urls && local_only("it works on the files in /var/lib/kard", &e) < 0)
        return cli_fail(c, &e);
    if (!given(in, O_SOCKET) && (!c->env_socket || c->env_root))
        return EXIT_DONE;
    return fail(c, ERR_USAGE, "this command does not use the agent's socket",
        "it works on the files in /var/lib/kard",
        fix("for an agent that runs with --root DIR, set KARD_ROOT=DIR instead"));
}

static int print_done(struct cli *c, const char *path, int fd, const char *text)
{
    static const struct view whole = {0};
    struct value *result = value_map();
    value_set_text(result, "file", path);
    value_set_int(result, "bytes", lseek(fd, 0, SEEK_END));
    if (c->output->is_for_people)
        screen_printf(&c->out, "%s %s\n", path, text);
    else
        c->output->print(&c->out, &whole, result);
    value_free(result);
    return EXIT_DONE;
}

/* --- backup ----------------------------------------------------------------------------------- */

static int put_in_place(struct cli *c, char *temporary, const char *path)
{
    if (rename(temporary, path) < 0)
        return fail_file(c, "write", path);
    int dir = open(dirname(temporary), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (dir >= 0) {
        fsync(dir);
        close(dir);
    }
    return EXIT_DONE;
}

int run_backup(struct cli *c, const struct invocation *in)
{
    const char *path = argument(in, 0);
    struct stat st;
    bool exists = lstat(path, &st) == 0;
    int code = check_local(c, in);
    if (code != EXIT_DONE)
        return code;
    if ((exists && !S_ISREG(st.st_mode)) || strcmp(path, "-") == 0)
        return fail(c, ERR_USAGE, what("%s is not a regular file", path),
            "the backup is read again to verify it", fix("give the name of a new file"));
    if (exists && !given(in, O_FORCE))
        return fail(c, ERR_IN_USE, what("%s exists", path), NULL,
            fix("choose another name, or add --force to replace it"));
    char *temporary = mem_printf("%s.XXXXXX", path);
    int fd = mkostemp(temporary, O_CLOEXEC);
    code = fd < 0 ? fail_file(c, "write", path) : run_kard(c, "store-backup", fd);
    if (code == EXIT_DONE)
        code = put_in_place(c, temporary, path);
    if (code == EXIT_DONE)
        print_done(c, path, fd, "is written and verified; it contains this node's secret key");
    else if (fd >= 0)
        unlink(temporary);
    if (fd >= 0)
        close(fd);
    free(temporary);
    return code;
}

/* --- restore ---------------------------------------------------------------------------------- */

static void print_accepted(struct screen *s, const struct value *result)
{
    screen_printf(s, "%s\n",
        value_get_bool(result, "accepted", false)
            ? "this node now applies its database: karctl status"
            : "nothing to change: this node does not wait for another one");
}

const struct view view_restore_accepted = {.print = print_accepted};

static bool is_declined(struct cli *c, const struct invocation *in, const char *question)
{
    bool declined = !given(in, O_YES) && cli_is_asked(c) && !cli_ask(c, question);
    if (declined)
        screen_printf(&c->err, "nothing was changed\n");
    return declined;
}

int run_accept(struct cli *c, const struct invocation *in)
{
    return is_declined(c, in, "apply the database? Interfaces that it does not know are deleted.")
               ? EXIT_REJECTED
               : run_read(c, in);
}

static int restore_from_peers(struct cli *c, const struct invocation *in)
{
    static const struct view whole = {0};
    int code = check_local(c, in);
    if (code != EXIT_DONE)
        return code;
    if (is_declined(c, in, "set the database aside? Changes that no other node has are lost."))
        return EXIT_REJECTED;
    code = run_kard(c, given(in, O_FORCE) ? "store-refill-forced" : "store-refill", STDIN_FILENO);
    if (code != EXIT_DONE)
        return code;
    struct value *result = value_map();
    value_set_bool(result, "from_peers", true);
    if (c->output->is_for_people)
        screen_printf(&c->out, "the database is set aside, and is refilled at the next start: "
                               "systemctl restart kard, then karctl status\n");
    else
        c->output->print(&c->out, &whole, result);
    value_free(result);
    return EXIT_DONE;
}

int run_restore(struct cli *c, const struct invocation *in)
{
    const char *path = argument(in, 0);
    if (given(in, O_ALONE) + given(in, O_FROM_PEERS) + (path != NULL) != 1)
        return fail(c, ERR_USAGE, "karctl restore needs one of FILE, --from-peers and --alone",
            NULL,
            fix("restore the file and start kard; then use --alone if no other node is left"));
    if (!path)
        return given(in, O_ALONE) ? run_accept(c, in) : restore_from_peers(c, in);
    int code = check_local(c, in);
    if (code != EXIT_DONE)
        return code;
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0)
        return fail_file(c, "read", path);
    screen_style(&c->err, STYLE_WARN, "warning:");
    screen_printf(&c->err, " a restore undoes the later changes that no other node has, so running "
                           "guests can lose their filters, networks or gateways\n");
    code = is_declined(c, in, "replace this node's database?")
               ? EXIT_REJECTED
               : run_kard(c, given(in, O_FORCE) ? "store-restore-forced" : "store-restore", fd);
    if (code == EXIT_DONE)
        print_done(
            c, path, fd, "is restored; to continue: systemctl start kard, then karctl status");
    close(fd);
    return code;
}
