/* token_table.c: the tokens of this node in memory. Their secrets are wiped with it. */
#include "agent/cluster/token_table.h"

#include <stdlib.h>
#include <string.h>

void token_row_done(struct token_row *t)
{
    value_free(t->labels);
    free(t->used.v);
    crypto_wipe(t, sizeof(*t));
}

bool token_is_used_up(const struct token_row *t)
{
    return t->used.n >= t->uses;
}

const struct token_use *token_use_of(const struct token_row *t, const node_id *node)
{
    for (size_t i = 0; i < t->used.n; i++)
        if (ID_EQ(&t->used.v[i].node, node))
            return &t->used.v[i];
    return NULL;
}

void tokens_done(struct tokens *l)
{
    for (size_t i = 0; i < l->n; i++)
        token_row_done(&l->v[i]);
    if (l->v)
        crypto_wipe(l->v, l->cap * sizeof(*l->v));
    free(l->v);
    *l = (struct tokens){0};
}

struct token_row *token_find(const struct tokens *l, const uint8_t id[TOKEN_ID_BYTES])
{
    for (size_t i = 0; i < l->n; i++)
        if (memcmp(l->v[i].id, id, TOKEN_ID_BYTES) == 0)
            return &l->v[i];
    return NULL;
}

bool tokens_secret(const struct tokens *l, const uint8_t id[TOKEN_ID_BYTES],
    uint8_t ret_secret[TOKEN_SECRET_BYTES])
{
    const struct token_row *t = token_find(l, id);
    if (t)
        memcpy(ret_secret, t->secret, TOKEN_SECRET_BYTES);
    return t != NULL;
}
