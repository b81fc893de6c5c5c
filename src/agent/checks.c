/* checks.c: the rows of `karctl doctor`, whoever finds them (host.h). */
#include <stdio.h>
#include <stdlib.h>

#include "agent/host.h"
#include "base/mem.h"

void checks_add(struct checks *l, const char *name, enum check_result result, const char *what_,
    const char *why_, const struct fix *fix_)
{
    struct err e;
    err_set(&e, ERR_INTERNAL, what_, why_, fix_);
    checks_add_err(l, name, result, &e);
}

void checks_add_err(
    struct checks *l, const char *name, enum check_result result, const struct err *e)
{
    struct check c = {.result = result, .said = *e};
    snprintf(c.name, sizeof(c.name), "%s", name);
    c.said.code = ERR_OK; /* a check is not an error */
    VEC_PUSH(l, c);
}

void checks_done(struct checks *l)
{
    free(l->v);
    *l = (struct checks){0};
}
