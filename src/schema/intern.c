/* intern.c: finds equal copies through a direct-mapped cache, one for the process.
 *
 * The cache has a fixed size and keeps nothing alive. A collision costs one more copy, so texts
 * that a peer chose to collide cannot slow it down, and the hash needs no secret. */
#include "schema/intern.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

enum { CACHE_BITS = 13 }; /* twice the number of VLAN tags */
enum form { FORM_SCALAR, FORM_TEXT, FORM_TEXTS };

struct copy { /* its contents follow */
    uint32_t refs;
    uint16_t slot;
    uint16_t form;
};

static struct copy *cache[1 << CACHE_BITS];
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static uint64_t hash_text(uint64_t hash, const char *s)
{
    for (; *s; s++)
        hash = (hash ^ (uint8_t)*s) * 0x100000001b3u; /* FNV-1a */
    return hash;
}

static uint16_t slot_of(uint64_t hash)
{
    return (uint16_t)(hash * 0x9e3779b97f4a7c15u >> (64 - CACHE_BITS));
}

/* Takes the lock, which `retain` gives back. NULL: the slot has nothing of this form. */
static void *candidate(uint16_t slot, enum form form)
{
    pthread_mutex_lock(&lock);
    struct copy *c = cache[slot];
    return c && c->form == form && c->refs < UINT32_MAX ? c + 1 : NULL;
}

static void *replace(uint16_t slot, enum form form, size_t bytes)
{
    struct copy *c = cache[slot] = mem_alloc(sizeof(*c) + bytes);
    c->slot = slot;
    c->form = (uint16_t)form;
    return c + 1;
}

static void *retain(void *contents)
{
    ((struct copy *)contents - 1)->refs++;
    pthread_mutex_unlock(&lock);
    return contents;
}

struct value *intern_scalar(const struct value *v)
{
    bool is_text = v->type == VALUE_TEXT;
    int64_t number = v->type == VALUE_INT ? v->i : -(int64_t)(v->type == VALUE_BOOL ? 2 + v->b : 1);
    uint16_t slot = slot_of(is_text ? hash_text(FORM_SCALAR, v->s) : (uint64_t)number);
    struct value *copy = candidate(slot, FORM_SCALAR);
    if (!value_equal(copy, v)) {
        copy = replace(slot, FORM_SCALAR, sizeof(*v) + (is_text ? v->s_n + 1 : 0));
        *copy = *v;
        copy->line = 0;
        if (is_text)
            copy->s = memcpy(copy + 1, v->s, v->s_n);
    }
    return retain(copy);
}

char *intern_text(const char *s)
{
    if (!s)
        return NULL;
    uint16_t slot = slot_of(hash_text(FORM_TEXT, s));
    char *copy = candidate(slot, FORM_TEXT);
    if (!copy || strcmp(copy, s) != 0)
        copy = memcpy(replace(slot, FORM_TEXT, strlen(s) + 1), s, strlen(s) + 1);
    return retain(copy);
}

/* A copy ends with NULL. */
static bool texts_equal(char *const *copy, char *const *v, size_t n)
{
    for (size_t i = 0; i < n; i++)
        if (!copy[i] || strcmp(copy[i], v[i]) != 0)
            return false;
    return !copy[n];
}

static char **texts_copy(uint16_t slot, char *const *v, size_t n)
{
    size_t bytes = (n + 1) * sizeof(*v);
    for (size_t i = 0; i < n; i++)
        bytes += strlen(v[i]) + 1;
    char **copy = replace(slot, FORM_TEXTS, bytes);
    char *at = (char *)(copy + n + 1);
    for (size_t i = 0; i < n; i++) {
        copy[i] = at;
        at = mempcpy(at, v[i], strlen(v[i]) + 1);
    }
    return copy;
}

char **intern_texts(char *const *v, size_t n)
{
    uint64_t hash = FORM_TEXTS;
    if (n == 0)
        return NULL;
    for (size_t i = 0; i < n; i++)
        hash = hash_text(hash, v[i]);
    uint16_t slot = slot_of(hash);
    char **copy = candidate(slot, FORM_TEXTS);
    return retain(copy && texts_equal(copy, v, n) ? copy : texts_copy(slot, v, n));
}

void intern_release(void *copy)
{
    if (!copy)
        return;
    struct copy *c = (struct copy *)copy - 1;
    pthread_mutex_lock(&lock);
    if (--c->refs == 0) {
        if (cache[c->slot] == c)
            cache[c->slot] = NULL;
        free(c);
    }
    pthread_mutex_unlock(&lock);
}
