/* kernel_taken.c: somebody makes an interface just before ours of that name is made. What was to be
 * done to ours next is not done to theirs. Nor is a link created or attached without its elements,
 * or forwarding borrowed without its fence. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/kernel/kernel.h"
#include "netcfg/nftables/element.h"

static const struct taken_link *find(const struct taken *t, const struct kop *op)
{
    const bool needs_fence = op->type == KOP_FORWARDING_ADD && op->forwarding.borrowed;
    for (size_t i = t->n; i-- > 0;)
        if (strcmp(t->v[i].name, needs_fence ? ELEMENTS_OF_HOST : kop_link(op)) == 0)
            return &t->v[i];
    return NULL;
}

void taken_note(struct taken *t, const struct kop *ops, size_t n, const struct kop_result *results)
{
    for (size_t i = 0; i < n; i++) {
        bool stolen = ops[i].type == KOP_LINK_CREATE && results[i].errno_ == EEXIST;
        bool unprotected = ops[i].type == KOP_ELEMENT_ADD && results[i].code != 0 &&
                           ops[i].row.link[0] != '\0';
        if ((stolen || unprotected) && find(t, &ops[i]) == NULL)
            VEC_PUSH(t, ((struct taken_link){kop_link(&ops[i]), results[i].errno_, unprotected}));
    }
}

bool taken_has(const struct taken *t, const struct kop *op)
{
    return find(t, op) != NULL;
}

void taken_refuse(const struct taken *t, const struct kop *op, struct kop_result *ret)
{
    const struct taken_link *l = find(t, op);
    *ret = (struct kop_result){.code = -ERR_KERNEL, .errno_ = l->errno_};
    snprintf(ret->text, sizeof(ret->text), "%s",
        l->unprotected ? "its nftables rules are not installed"
                       : "another interface has this name");
}

void taken_done(struct taken *t)
{
    free(t->v);
    *t = (struct taken){0};
}
