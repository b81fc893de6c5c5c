/* site.c: what the objects of one node take, indexed once.
 *
 * Owns the takes and their keys; objects stay the intent's. What an object takes is said by its
 * kind (kind.h), that two may not take the same by rules and admission. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/ifname.h"
#include "rules/kind.h"

/* Heads are kept in the map as index + 1, so that 0 is "none". */
static size_t head_get(const struct map *m, const char *key)
{
    return (size_t)(uintptr_t)map_get_str(m, key);
}

/* Puts element `n` at the end of the chain of its key. */
#define CHAIN_ADD(heads, list, key_)                                 \
    do {                                                             \
        size_t self_ = (list)->n, head_ = head_get((heads), (key_)); \
        (list)->v[self_ - 1].last = self_;                           \
        if (head_) {                                                 \
            (list)->v[(list)->v[head_ - 1].last - 1].next = self_;   \
            (list)->v[head_ - 1].last = self_;                       \
        } else {                                                     \
            map_set_str((heads), (key_), (void *)(uintptr_t)self_);  \
        }                                                            \
    } while (0)

/* The type is part of the key, so that one map holds all of them. */
void site_add_take(struct site *s, const struct object *by, enum take_type type,
    enum take_what what_, const char *field, const char *key)
{
    struct take t = {.type = type,
        .what = what_,
        .by = by,
        .field = field,
        .key = mem_printf("%c%s", 'a' + (char)type, key)};
    VEC_PUSH(&s->takes, t);
    CHAIN_ADD(&s->take_heads, &s->takes, t.key);
}

void site_add_name(struct site *s, const struct object *by, enum take_what what_, const char *field,
    const char *name)
{
    site_add_take(s, by, TAKE_NAME, what_, field, ifname_key(name, (char[IFNAME_KEY]){0}));
}

void site_add_addresses(struct site *s, const struct object *o)
{
    const struct value *list = object_value(o, "address", s->node);
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++) {
        struct prefix p;
        if (!value_is(list->v[i], VALUE_TEXT) || prefix_parse(list->v[i]->s, &p) < 0)
            continue;
        site_add_take(
            s, o, TAKE_ADDRESS, TAKE_ITSELF, "/spec/address", ip_format(&p.ip, (char[IP_TEXT]){0}));
    }
}

void site_add_user(struct site *s, const struct object *by, const char *field, const char *name)
{
    if (!name)
        return;
    char key[IFNAME_KEY];
    ifname_key(intent_ifname(s->in, s->node, name), key);
    struct user u = {.by = by, .field = field};
    VEC_PUSH(&s->users, u);
    CHAIN_ADD(&s->user_heads, &s->users, key);
}

/* What is claimed once in the cluster. */
static void cluster_takes(struct site *s, const struct object *o)
{
    if (schema_kinds[o->kind].is_interface && !nodes_is_local(&o->nodes))
        site_add_take(
            s, o, TAKE_SPAN, TAKE_ITSELF, "/name", ifname_key(o->name, (char[IFNAME_KEY]){0}));
    if (rules_of(o->kind)->claims)
        rules_of(o->kind)->claims(s, o);
}

void site_open(const struct intent *in, const struct ledger *l, const char *node, struct site *ret)
{
    *ret = (struct site){.in = in, .ledger = l, .node = node};
    if (node)
        ret->self = intent_node(in, node);
    const struct object *o;
    for (size_t i = 0; (o = node ? intent_each_on(in, node, -1, &i) : intent_each(in, -1, &i));) {
        const struct kind_rules *kind = rules_of(o->kind);
        if (node && !kind->takes)
            continue;
        VEC_PUSH(&ret->objects, o);
        map_set(&ret->first_takes, o->id.b, sizeof(o->id.b), (void *)(uintptr_t)(ret->takes.n + 1));
        if (node)
            kind->takes(ret, o);
        else
            cluster_takes(ret, o);
    }
}

void site_done(struct site *s)
{
    for (size_t i = 0; i < s->takes.n; i++)
        free(s->takes.v[i].key);
    free(s->takes.v);
    free(s->users.v);
    free(s->objects.v);
    map_done(&s->take_heads);
    map_done(&s->user_heads);
    map_done(&s->first_takes);
    *s = (struct site){0};
}

/* --- asking --- */

const struct take *site_rival(const struct site *s, const struct take *t, const struct take *after)
{
    size_t i = after ? after->next : head_get(&s->take_heads, t->key);
    while (i && s->takes.v[i - 1].by == t->by)
        i = s->takes.v[i - 1].next;
    return i ? &s->takes.v[i - 1] : NULL;
}

const struct take *site_taker(const struct site *s, enum take_type type, const char *key)
{
    char typed[2 * IFNAME_KEY];
    snprintf(typed, sizeof(typed), "%c%s", 'a' + (char)type, key);
    size_t i = head_get(&s->take_heads, typed);
    return i ? &s->takes.v[i - 1] : NULL;
}

const struct take *site_take(const struct site *s, const struct object *o, size_t *cursor)
{
    size_t first = (size_t)(uintptr_t)map_get(&s->first_takes, o->id.b, sizeof(o->id.b));
    if (!first)
        return NULL;
    size_t i = first - 1 + *cursor;
    if (i >= s->takes.n || !ID_EQ(&s->takes.v[i].by->id, &o->id))
        return NULL;
    (*cursor)++;
    return &s->takes.v[i];
}

const char *take_text(const struct take *t)
{
    return t->key + 1;
}

const struct object *site_maker(const struct site *s, const char *name_or_role)
{
    char key[IFNAME_KEY + 1] = {'a' + TAKE_NAME};
    ifname_key(intent_ifname(s->in, s->node, name_or_role), key + 1);
    const struct object *best = NULL;
    for (size_t i = head_get(&s->take_heads, key); i; i = s->takes.v[i - 1].next) {
        const struct take *t = &s->takes.v[i - 1];
        if (t->what != TAKE_ITSELF || !schema_kinds[t->by->kind].is_interface)
            continue;
        if (!best || site_rank(s->in, t->by, best) < 0)
            best = t->by;
    }
    return best;
}

const struct user *site_user(
    const struct site *s, const char *name_or_role, const struct user *after)
{
    size_t i;
    if (after) {
        i = after->next;
    } else {
        char key[IFNAME_KEY];
        i = head_get(&s->user_heads, ifname_key(intent_ifname(s->in, s->node, name_or_role), key));
    }
    return i ? &s->users.v[i - 1] : NULL;
}

const struct object *site_switch_on(const struct site *s, const char *name_or_role)
{
    char key[IFNAME_KEY];
    const struct object *best = NULL;
    ifname_key(intent_ifname(s->in, s->node, name_or_role), key);
    const struct take *t = site_taker(s, TAKE_SLAVE, key);
    for (; t; t = t->next ? &s->takes.v[t->next - 1] : NULL) {
        if (t->by->kind == KIND_SWITCH && (!best || site_rank(s->in, t->by, best) < 0))
            best = t->by;
    }
    return best;
}

const struct object *site_bridge_of(const struct site *s, const struct object *port)
{
    const char *name = object_text(port, "switch", s->node);
    const struct object *maker = name ? site_maker(s, name) : NULL;
    if (!maker || !rules_carries(maker->kind, port->kind))
        return NULL;
    const struct object *leads = rules_carries(maker->kind, KIND_SWITCH) ? site_switch_on(s, name)
                                                                         : NULL;
    return leads ? leads : maker;
}

int site_rank(const struct intent *in, const struct object *a, const struct object *b)
{
    const struct entry *x = intent_entry(in, &a->id), *y = intent_entry(in, &b->id);
    if (x && y) {
        if (entry_status(x) != entry_status(y))
            return entry_status(x) < entry_status(y) ? -1 : 1;
        if (x->created != y->created)
            return x->created < y->created ? -1 : 1;
        int c = ID_CMP(&x->created_by, &y->created_by);
        if (c != 0)
            return c;
    }
    return ID_CMP(&a->id, &b->id);
}
