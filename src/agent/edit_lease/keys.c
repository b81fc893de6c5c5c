/* keys.c: see edit_lease/keys.h. */
#include "agent/edit_lease/keys.h"

#include <stdlib.h>
#include <string.h>

#include "base/crypto.h"
#include "base/mem.h"

void lease_keys_add(struct lease_keys *k, const char *space, const char *name)
{
    char *text = mem_printf("%s/%s", space, name);
    uint8_t h[16];
    for (char *c = text; *c; c++)
        if (*c >= 'A' && *c <= 'Z')
            *c += 'a' - 'A';
    crypto_digest(h, sizeof(h), text, strlen(text));
    free(text);
    VEC_PUSH(k, (uint32_t)h[0] << 24 | (uint32_t)h[1] << 16 | (uint32_t)h[2] << 8 | h[3]);
}

static int key_cmp(const void *x, const void *y)
{
    uint32_t a = *(const uint32_t *)x, b = *(const uint32_t *)y;
    return (a > b) - (a < b);
}

void lease_keys_sort(struct lease_keys *k)
{
    size_t kept = 0;
    if (k->n > 1)
        qsort(k->v, k->n, sizeof(*k->v), key_cmp);
    for (size_t i = 0; i < k->n; i++)
        if (kept == 0 || k->v[kept - 1] != k->v[i])
            k->v[kept++] = k->v[i];
    k->n = kept;
}

void lease_keys_merge(struct lease_keys *k, const struct lease_keys *more)
{
    for (size_t i = 0; i < more->n; i++)
        VEC_PUSH(k, more->v[i]);
    lease_keys_sort(k);
}

static size_t count_common(const struct lease_keys *a, const struct lease_keys *b)
{
    const struct lease_keys *few = a->n < b->n ? a : b, *many = few == a ? b : a;
    size_t n = 0;
    for (size_t i = 0; i < few->n; i++)
        n += bsearch(&few->v[i], many->v, many->n, sizeof(*many->v), key_cmp) != NULL;
    return n;
}

bool lease_keys_contain(const struct lease_keys *k, const struct lease_keys *part)
{
    return count_common(k, part) == part->n;
}

bool lease_keys_wait_for(const struct lease_keys *later, const struct lease_keys *earlier)
{
    return later->barrier ? earlier->n > 0 : count_common(later, earlier) > 0;
}

void lease_keys_write(const struct lease_keys *k, struct value *params)
{
    struct value *list = value_set(params, "keys", value_list());
    for (size_t i = 0; i < k->n; i++)
        value_add(list, value_int(k->v[i]));
    if (k->barrier)
        value_set_bool(params, "barrier", true);
}

void lease_keys_read(const struct value *params, struct lease_keys *ret)
{
    const struct value *list = value_get(params, "keys");
    *ret = (struct lease_keys){.barrier = value_get_bool(params, "barrier", false)};
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
        if (list->v[i]->type == VALUE_INT)
            VEC_PUSH(ret, (uint32_t)list->v[i]->i);
    lease_keys_sort(ret);
}

void lease_keys_done(struct lease_keys *k)
{
    free(k->v);
    *k = (struct lease_keys){0};
}
