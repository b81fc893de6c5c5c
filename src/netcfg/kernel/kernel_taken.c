/* kernel_taken.c: somebody makes an interface just before ours of that name is made. What was to be
 * done to ours next is not done to theirs. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/kernel/kernel.h"

void taken_note(struct taken *t, const struct kop *ops, size_t n, const struct kop_result *results)
{
    for (size_t i = 0; i < n; i++)
        if (ops[i].type == KOP_LINK_CREATE && results[i].errno_ == EEXIST)
            VEC_PUSH(t, ops[i].link->name);
}

bool taken_has(const struct taken *t, const struct kop *op)
{
    for (size_t i = 0; i < t->n; i++)
        if (strcmp(t->v[i], kop_link(op)) == 0)
            return true;
    return false;
}

void taken_refuse(struct kop_result *ret)
{
    *ret = (struct kop_result){.code = -ERR_KERNEL, .errno_ = EEXIST};
    snprintf(ret->text, sizeof(ret->text), "another interface has this name");
}

void taken_done(struct taken *t)
{
    free(t->v);
    *t = (struct taken){0};
}
