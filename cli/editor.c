/* editor.c: see editor.h.
 *
 * Happy path: a temporary file, the editor on it, its end. Failure modes: no room for the file, no
 * such editor, an editor that ends with an error (`:cq` in vi means: forget it). No shell: the
 * editor's words are cut at spaces, as in EDITOR="code --wait". */
#include "cli/editor.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/mem.h"

enum { WORDS_MAX = 16, STATUS_NO_EDITOR = 127 };

static int file_failed(const char *path, struct err *e)
{
    return err_set(e, ERR_IO, what("cannot write %s", path), strerror(errno),
        fix("free up space, or set TMPDIR to another directory"));
}

static int write_text(const char *text, char **ret_path, struct err *e)
{
    const char *dir = getenv("TMPDIR");
    char *path = mem_printf("%s/karctl-XXXXXX.yaml", dir && *dir ? dir : "/tmp");
    int fd = mkostemps(path, 5, O_CLOEXEC); /* 0600 */
    FILE *f = fd >= 0 ? fdopen(fd, "w") : NULL;
    int r = 0;

    if (!f || fputs(text, f) == EOF)
        r = file_failed(path, e);
    if (f && fclose(f) != 0 && r == 0)
        r = file_failed(path, e);
    if (r < 0)
        free(path);
    else
        *ret_path = path;
    return r;
}

static void become(const char *editor, char *path)
{
    char *words[WORDS_MAX + 2], *copy = mem_strdup(editor), *rest = copy;
    size_t n = 0;

    for (char *w; n < WORDS_MAX && (w = strsep(&rest, " "));)
        if (*w)
            words[n++] = w;
    words[n++] = path;
    words[n] = NULL;
    signal(SIGPIPE, SIG_DFL);
    signal(SIGINT, SIG_DFL);
    execvp(words[0], words);
    _exit(STATUS_NO_EDITOR);
}

int editor_run(const char *editor, const char *text, char **ret_path, struct err *e)
{
    char *path;
    int status = 0;

    if (!editor)
        return err_set(e, ERR_USAGE, "there is no terminal to edit in", NULL,
            fix("set EDITOR to a program that needs no terminal, or: karctl export >FILE, then "
                "karctl apply -f FILE"));
    int r = write_text(text, &path, e);
    if (r < 0)
        return r;
    signal(SIGINT, SIG_IGN); /* the editor's */
    pid_t pid = fork();
    if (pid == 0)
        become(editor, path);
    while (pid > 0 && waitpid(pid, &status, 0) < 0 && errno == EINTR)
        ;
    signal(SIGINT, SIG_DFL);
    if (pid > 0 && WIFEXITED(status) && WEXITSTATUS(status) == 0) {
        *ret_path = path;
        return 0;
    }
    editor_drop(path);
    if (pid > 0 && WIFEXITED(status) && WEXITSTATUS(status) == STATUS_NO_EDITOR)
        return err_set(e, ERR_NOT_FOUND, what("the editor %s was not found", editor), NULL,
            fix("choose an installed editor: EDITOR=nano karctl …"));
    return err_set(e, ERR_CONFIRM_NEEDED, what("%s exited with an error", editor),
        "nothing was changed", fix("edit the object again, and save the file"));
}

void editor_drop(char *path)
{
    if (path)
        unlink(path);
    free(path);
}
