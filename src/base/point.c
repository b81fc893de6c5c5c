/* point.c: whether the moment that was just reached is the one that a test waits for.
 *
 * The test writes the file while the process runs, so that it can first bring the process to where
 * the interesting part begins. */
#include "base/point.h"

#ifdef KAR_POINTS
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { POINT_TEXT = 64 };

static size_t armed_read(char ret[POINT_TEXT])
{
    const char *path = getenv("KAR_POINT");
    int fd = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    ssize_t n = fd < 0 ? -1 : read(fd, ret, POINT_TEXT - 1);
    if (fd >= 0)
        close(fd);
    ret[n > 0 ? n : 0] = '\0';
    ret[strcspn(ret, "\n")] = '\0';
    return strlen(ret);
}

bool point_is_armed(const char *name)
{
    char text[POINT_TEXT];
    return armed_read(text) && strcmp(text, name) == 0;
}

void point_reach(const char *name)
{
    static _Thread_local char armed[POINT_TEXT];
    static _Thread_local unsigned long times;
    char text[POINT_TEXT];
    size_t n = strlen(name);
    if (armed_read(text) < n || strncmp(text, name, n) != 0 || (text[n] != ' ' && text[n] != '\0'))
        return;
    if (strcmp(text, armed) != 0) {
        memcpy(armed, text, sizeof(armed));
        times = 0;
    }
    char *rest = text + n;
    unsigned long wanted = *rest == ' ' ? strtoul(rest, &rest, 10) : 1;
    if (++times != wanted)
        return;
    if (*rest == ' ') {
        dprintf(STDERR_FILENO, "point %s: stalls here\n", text);
        (void)poll(NULL, 0, (int)strtol(rest, NULL, 10));
        return;
    }
    dprintf(STDERR_FILENO, "point %s: dies here\n", text);
    kill(getpid(), SIGKILL);
}
#endif
