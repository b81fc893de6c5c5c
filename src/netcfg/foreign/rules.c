/* rules.c: see foreign/rules.h. */
#include "netcfg/foreign/rules.h"

#include <ctype.h>
#include <linux/netfilter.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

static void rule_done(struct foreign_rule *rule)
{
    for (size_t i = 0; i < rule->n; i++)
        free(rule->v[i].data);
    free(rule->v);
}

static void chain_free(void *p)
{
    struct foreign_chain *c = p;
    for (size_t i = 0; i < c->n; i++)
        rule_done(&c->v[i]);
    free(c->v);
    free(c);
}

static void set_free(void *p)
{
    struct foreign_set *s = p;
    free(s->name);
    free(s->v);
    free(s);
}

void foreign_rules_free(struct foreign_rules *r)
{
    if (r == NULL)
        return;
    for (size_t i = 0; i < r->tables.n; i++) {
        map_done_with(&r->tables.v[i]->chains, chain_free);
        map_done_with(&r->tables.v[i]->sets, set_free);
        free(r->tables.v[i]->raw_name);
        free(r->tables.v[i]);
    }
    free(r->tables.v);
    free(r->hooks.v);
    free(r);
}

void foreign_name(const char *raw, size_t max, char ret[FOREIGN_NAME_BYTES])
{
    size_t n = strnlen(raw, max);
    memset(ret, 0, FOREIGN_NAME_BYTES);
    for (size_t i = 0; i < n && i < FOREIGN_NAME_BYTES - 1; i++)
        ret[i] = isalnum((uint8_t)raw[i]) || strchr("./_-", raw[i]) ? raw[i] : '?';
    if (n >= FOREIGN_NAME_BYTES)
        ret[FOREIGN_NAME_BYTES - 2] = '?';
}

bool foreign_name_is(const char *name, const char *const *choices)
{
    while (*choices != NULL && strcmp(name, *choices) != 0)
        choices++;
    return *choices != NULL;
}

struct foreign_table *foreign_table_add(struct foreign_rules *r, uint8_t family, const char *name)
{
    struct foreign_table *t = MEM_NEW(struct foreign_table);
    t->family = family;
    t->raw_name = mem_strdup(name);
    foreign_name(name, FOREIGN_NAME_BYTES, t->name);
    VEC_PUSH(&r->tables, t);
    return t;
}

struct foreign_chain *foreign_chain_of(struct foreign_table *t, const char *name)
{
    struct foreign_chain *c = map_get_str(&t->chains, name);
    if (c == NULL) {
        c = MEM_NEW(struct foreign_chain);
        c->table = t;
        foreign_name(name, FOREIGN_NAME_BYTES, c->name);
        map_set_str(&t->chains, name, c);
    }
    return c;
}

struct foreign_set *foreign_set_of(struct foreign_table *t, const char *name)
{
    struct foreign_set *s = map_get_str(&t->sets, name);
    if (s == NULL) {
        s = MEM_NEW(struct foreign_set);
        s->name = mem_strdup(name);
        map_set_str(&t->sets, name, s);
    }
    return s;
}

/* Of equal priorities, the kernel runs the newer chain first. */
void foreign_hook_add(struct foreign_rules *r, const struct foreign_hook *h)
{
    size_t i = r->hooks.n;
    VEC_PUSH(&r->hooks, *h);
    r->has_nat |= h->is_nat;
    for (; i > 0 && r->hooks.v[i - 1].priority >= h->priority; i--)
        r->hooks.v[i] = r->hooks.v[i - 1];
    r->hooks.v[i] = *h;
}

void foreign_rule_add(struct foreign_rules *r, struct foreign_chain *c, struct foreign_rule *rule)
{
    bool is_bridge = c->table->family == NFPROTO_BRIDGE;
    for (size_t i = 0; i < rule->n; i++) {
        r->tracks_frames |= is_bridge && rule->v[i].op == OP_CT;
        r->sets_zones |= !is_bridge && rule->v[i].op == OP_SET_ZONE;
    }
    r->items += rule->n + 1;
    c->is_opaque |= r->items > FOREIGN_ITEMS_MAX;
    if (c->is_opaque)
        rule_done(rule);
    else
        VEC_PUSH(c, *rule);
}

void foreign_digest_add(struct foreign_rules *r, const void *p, size_t n)
{
    r->digest = map_hash(r->digest, p, n);
}
