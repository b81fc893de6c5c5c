/* browser.c: hands a secret link to a browser.
 *
 * Every user of a host can read every command line, so the browser gets the name of a private file
 * that redirects to the link. */
#include "cli/browser.h"

#include <fcntl.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "base/mem.h"

static char *setting(const char *name)
{
    char *value = getenv(name);
    return value && *value ? value : NULL;
}

static bool start_detached(char *const argv[])
{
    posix_spawn_file_actions_t files;
    posix_spawnattr_t attributes;
    pid_t pid;
    posix_spawn_file_actions_init(&files);
    for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
        posix_spawn_file_actions_addopen(&files, fd, "/dev/null", O_RDWR, 0);
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID);
    bool started = posix_spawnp(&pid, argv[0], &files, &attributes, argv, environ) == 0;
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&files);
    return started;
}

bool browser_open(const char *url)
{
    char xdg_open[] = "xdg-open", *program = setting("BROWSER"), *dir = setting("XDG_RUNTIME_DIR");
    if (!program && geteuid() != 0 && (setting("DISPLAY") || setting("WAYLAND_DISPLAY")))
        program = xdg_open;
    if (!program || !dir || strncmp(url, "http", 4) != 0 || strpbrk(url, "\"<>&"))
        return false;
    char *path = mem_printf("%s/kar-sign-in.html", dir);
    char *html = mem_printf("<!doctype html><meta http-equiv=refresh content=\"0;url=%s\">\n", url);
    struct err e;
    bool started = file_write_atomic(path, html, strlen(html), 0600, &e) == 0 &&
                   start_detached((char *[]){program, path, NULL});
    free(html);
    free(path);
    return started;
}
