/* checks.c: the rows of `karctl doctor`, whoever finds them (host.h). */
#include <stdio.h>
#include <stdlib.h>

#include "agent/host.h"
#include "base/mem.h"

void checks_add(struct checks *l, const char *name, enum check_result result, const char *what_,
    const char *why_, const struct fix *fix_)
{
    struct check c = {.result = result};
    snprintf(c.name, sizeof(c.name), "%s", name);
    err_set(&c.said, ERR_INTERNAL, what_, why_, fix_);
    c.said.code = ERR_OK; /* sentences only: a check is no error */
    VEC_PUSH(l, c);
}

void checks_done(struct checks *l)
{
    free(l->v);
    *l = (struct checks){0};
}
