/* transfer_source.c: see tenant/transfer_source.h. */
#include "agent/tenant/transfer_source.h"

#include <netinet/in.h>
#include <stdlib.h>

#include "agent/converge/converge.h"
#include "base/mem.h"
#include "intent/words.h"

/* The values of `sent` point into this. */
static char states[UINT8_MAX + 1];

void transfer_source_done(struct transfer_source *s)
{
    map_done(&s->sent);
    free(s->round.v);
    free(s->final.v);
    *s = (struct transfer_source){0};
}

time_ms transfer_source_expire(const struct agent *a, struct transfer_source *s)
{
    if (s->expires != 0 && s->expires <= agent_now(a))
        transfer_source_done(s);
    return s->expires != 0 ? s->expires : TIME_NEVER;
}

/* --- the table -------------------------------------------------------------------------------- */

struct listing {
    struct transfer_scope scope;
    struct connections_list *found;
    struct connections_list *admitted; /* NULL: the table stays as it is */
    size_t *omitted;
};

static void visit(const void *listing, const struct connection *c, struct connection_edit *edit)
{
    const struct listing *l = listing;
    if (!transfer_covers(&l->scope, c))
        return;
    if (l->found->n < TRANSFER_MAX)
        VEC_PUSH(l->found, *c);
    else
        *l->omitted += !connection_is_closed(c);
    if (!l->admitted || !connection_is_translated(c))
        return;
    size_t before = l->admitted->n;
    connection_add_admitted_ends(&l->scope, c, l->admitted);
    if (l->admitted->n == before) /* otherwise those entries replace it */
        edit->action = CONNECTION_DELETE;
}

/* A receiver with little space keeps the first ones, and a UDP flow usually survives its loss. */
static int tcp_first(const void *x, const void *y)
{
    const struct connection *a = x, *b = y;
    return (b->protocol == IPPROTO_TCP) - (a->protocol == IPPROTO_TCP);
}

static int list(struct agent *a, const struct object *subject, struct listing l, struct err *e)
{
    int r = 0;
    *l.omitted = l.found->n = 0;
    if (transfer_scope_of(intent_in_effect(a), subject, converge_last_actual(a), &l.scope) &&
        a->kernel->ops->edit_connections)
        r = a->kernel->ops->edit_connections(a->kernel, &(struct connection_visitor){visit, &l}, e);
    if (l.found->n > 1)
        qsort(l.found->v, l.found->n, sizeof(*l.found->v), tcp_first);
    transfer_scope_done(&l.scope);
    return r;
}

void transfer_source_finish(
    struct agent *a, struct transfer_source *s, const struct object *subject)
{
    struct connections_list admitted = {0};
    struct err e;
    int r = list(a, subject,
        (struct listing){.found = &s->final, .admitted = &admitted, .omitted = &s->omitted}, &e);
    if (r == 0 && admitted.n > 0)
        r = a->kernel->ops->import_connections(
            a->kernel, &(struct connection_import){&admitted}, &e);
    if (r < 0)
        agent_log(a, LOG_WARN, "%s: %s (%s)", TITLE_OF(subject), e.what, e.why);
    free(admitted.v);
    s->round.n = s->at = 0;
    s->is_final = true;
    s->expires = agent_now(a) + TRANSFER_KEEP_MS;
}

/* --- requests --------------------------------------------------------------------------------- */

/* A connection that has closed is sent only to end the receiver's copy. */
static void add_if_news(struct transfer_source *s, const struct connection *c, struct value *page)
{
    uint8_t b[CONNECTION_BYTES_MAX];
    char text[2 * CONNECTION_BYTES_MAX + 1];
    size_t n = connection_encode(c, b);
    const char *sent = map_get(&s->sent, b + CONNECTION_KEY_AT, n - CONNECTION_KEY_AT);
    if (sent ? sent == &states[c->tcp_state] : connection_is_closed(c))
        return;
    if (!sent && s->sent.n >= TRANSFER_MAX) {
        s->omitted++;
        return;
    }
    map_set(&s->sent, b + CONNECTION_KEY_AT, n - CONNECTION_KEY_AT, &states[c->tcp_state]);
    value_add(page, value_text(hex_encode(b, n, text)));
}

int transfer_source_answer(struct agent *a, struct transfer_source *s, const struct object *subject,
    const node_id *to, const struct value *params, bool is_active, struct value **ret,
    struct err *e)
{
    const int64_t number = value_get_int(params, "transfer", 0);
    const bool waits = is_active && value_get_bool(params, "last", false);
    if (number != s->number || !ID_EQ(to, &s->to)) {
        map_done(&s->sent);
        s->round.n = s->at = 0;
    }
    s->to = *to;
    s->number = number;
    s->is_final &= !is_active;
    s->expires = agent_now(a) + TRANSFER_KEEP_MS;
    if (is_active && !waits && s->at == 0) {
        int r = list(a, subject, (struct listing){.found = &s->round, .omitted = &s->omitted}, e);
        if (r < 0)
            return r;
    }
    const struct connections_list *l = s->is_final ? &s->final : &s->round;
    const size_t n = s->is_final || (is_active && !waits) ? l->n : 0;
    *ret = value_map();
    struct value *page = value_set(*ret, "connections", value_list());
    while (s->at < n && page->n < TRANSFER_PAGE)
        add_if_news(s, &l->v[s->at++], page);
    value_set_bool(*ret, "more", s->at < n);
    value_set_text(*ret, "state", is_active ? "active" : s->is_final ? "released" : "idle");
    value_set_int(*ret, "omitted", (int64_t)s->omitted);
    if (s->at >= n)
        s->at = 0;
    return 0;
}
