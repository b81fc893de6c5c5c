/* yield.c: see base/yield.h. */
#include "base/yield.h"

#include <errno.h>
#include <poll.h>
#include <stddef.h>

static _Thread_local struct yield_server server;
static _Thread_local unsigned held; /* nesting depth of yield_forbid and serve */
static _Thread_local bool serving;

bool yield_is_serving(void)
{
    return serving;
}

void yield_serve_by(const struct yield_server *b)
{
    server = b != NULL ? *b : (struct yield_server){0};
}

void yield_forbid(void)
{
    held++;
}

void yield_allow(void)
{
    held--;
}

static void serve(int fd)
{
    held++;
    serving = true;
    server.serve(server.ctx, fd);
    serving = false;
    held--;
}

void yield(void)
{
    if (server.serve != NULL && held == 0)
        serve(-1);
}

void yield_until_readable(int fd)
{
    struct pollfd p = {.fd = fd, .events = POLLIN};
    if (server.serve != NULL && held == 0)
        serve(fd);
    while (poll(&p, 1, -1) < 0 && errno == EINTR)
        continue;
}
