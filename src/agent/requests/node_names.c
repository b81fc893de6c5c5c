/* node_names.c: see node_names.h. */
#include "agent/requests/node_names.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "schema/value.h"

void node_names_add(struct node_names *l, const char *name)
{
    VEC_PUSH(l, mem_strdup(name));
}

bool node_names_have(const struct node_names *l, const char *name)
{
    for (size_t i = 0; i < l->n; i++)
        if (strcmp(l->v[i], name) == 0)
            return true;
    return false;
}

static int name_cmp(const void *x, const void *y)
{
    return strverscmp((*(struct value *const *)x)->s, (*(struct value *const *)y)->s);
}

struct value *node_names_value(const struct node_names *l)
{
    struct value *list = l->n ? value_list() : NULL;
    for (size_t i = 0; i < l->n; i++)
        value_add(list, value_text(l->v[i]));
    if (list)
        qsort(list->v, list->n, sizeof(*list->v), name_cmp);
    return list;
}

void node_names_done(struct node_names *l)
{
    for (size_t i = 0; i < l->n; i++)
        free(l->v[i]);
    free(l->v);
    *l = (struct node_names){0};
}
