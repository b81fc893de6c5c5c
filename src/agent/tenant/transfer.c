/* transfer.c: see tenant/transfer.h. */
#include "agent/tenant/transfer.h"

#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/host.h"
#include "agent/peers/call.h"
#include "agent/requests/reply.h"
#include "agent/tenant/transfer_source.h"
#include "base/mem.h"
#include "intent/kinds/guest_port.h"
#include "netcfg/kinds/router.h"

/* Imports pass no connection limit, so they leave this share of the table to the host. */
enum { TABLE_RESERVE_PERCENT = 25 };

struct transfer {
    struct agent *agent;
    object_id subject;
    char *node;
    struct value *params, *response;
    struct agent_task *request; /* NULL: none is in progress */
    bool is_due, replaces, is_limited;
    struct map servers; /* if it is limited: their addresses */
    struct connections_list clashes;
    size_t omitted; /* by the source */
    struct transfer_progress progress;
};

static void on_response(void *transfer, struct value *result)
{
    struct transfer *t = transfer;
    t->request = NULL;
    t->response = result;
    t->is_due = true;
}

static void on_failure(void *transfer, const struct errs *errs, const struct errs *warnings)
{
    struct transfer *t = transfer;
    (void)warnings;
    t->progress.failure = errs->v[0];
    on_response(t, NULL);
}

static void ask(struct transfer *t)
{
    t->progress.state = TRANSFER_ASKING;
    struct agent_task *request = agent_ask(t->agent, t->node, "connections.fetch", t->params,
        &(struct agent_sink){t, sink_skips, on_response, on_failure});
    t->request = t->is_due ? NULL : request;
}

struct transfer *transfer_new(struct agent *a, const struct object *subject, const char *node)
{
    struct transfer *t = MEM_NEW(struct transfer);
    *t = (struct transfer){a, subject->id, mem_strdup(node), value_map()};
    value_set_text(t->params, schema_kinds[subject->kind].name, ID_TEXT(&subject->id));
    value_set_int(t->params, "transfer", agent_now(a));
    ask(t);
    return t;
}

void transfer_free(struct transfer *t)
{
    if (!t)
        return;
    if (t->request)
        t->request->heard = false;
    free(t->node);
    value_free(t->params);
    value_free(t->response);
    free(t->clashes.v);
    map_done(&t->servers);
    free(t);
}

void transfer_again(struct transfer *t, bool last, uint64_t term)
{
    value_set_bool(t->params, "last", last);
    value_set(t->params, "term", term ? value_int((int64_t)term) : NULL);
    t->progress.pages = 0;
    if (t->progress.state == TRANSFER_REFUSED)
        t->progress.failure = (struct err){0};
    ask(t);
}

const struct transfer_progress *transfer_progress(const struct transfer *t)
{
    return &t->progress;
}

bool transfer_is_due(const struct transfer *t)
{
    return t && t->is_due;
}

/* --- the table -------------------------------------------------------------------------------- */

static void import(struct transfer *t, const struct connections_list *l)
{
    struct kernel *k = t->agent->kernel;
    const struct intent *in = intent_in_effect(t->agent);
    const struct object *subject = intent_get(in, &t->subject);
    const struct object *router = t->is_limited && subject ? port_router(in, subject) : NULL;
    struct connection_import x = {l, t->replaces || t->is_limited ? NULL : &t->clashes};
    struct router_ids ids;
    /* A guest resets a target whose segment it has got untranslated, and would then wait forever.
     */
    if (t->replaces && router && netstate_router_ids(converge_last_actual(t->agent), router, &ids))
        x.tickles_in = ids.vrf;
    if (l->n > 0 && k->ops->import_connections)
        (void)k->ops->import_connections(k, &x, &t->progress.failure);
    t->progress.lost += x.failed;
}

void transfer_limit(struct transfer *t, const struct ip *servers, size_t n)
{
    t->is_limited = true;
    for (size_t i = 0; i < n; i++)
        map_set(&t->servers, &servers[i], sizeof(servers[i]), t);
}

void transfer_discard(struct agent *a, const struct object *subject)
{
    struct transfer_source unused = {0};
    transfer_source_finish(a, &unused, subject);
    transfer_source_done(&unused);
}

void transfer_replace(struct transfer *t)
{
    t->replaces = true;
    import(t, &t->clashes);
    t->clashes.n = 0;
}

/* How many more connections may be added. */
static size_t capacity(const struct transfer *t)
{
    const struct host *host = t->agent->opt.host;
    uint64_t entries, most, left = TRANSFER_MAX - t->progress.received;
    if (!host->conntrack || !host->conntrack(host->ctx, &entries, &most))
        return left;
    most -= most * TABLE_RESERVE_PERCENT / 100;
    return entries >= most ? 0 : most - entries < left ? most - entries : left;
}

static bool entry_read(
    const struct transfer_scope *scope, const struct value *v, struct connection *ret)
{
    uint8_t b[CONNECTION_BYTES_MAX];
    size_t n = value_is(v, VALUE_TEXT) ? strlen(v->s) / 2 : SIZE_MAX;
    return n <= sizeof(b) && hex_decode(v->s, b, n) == 0 && connection_decode(scope, b, n, ret);
}

/* An entry outside the scope belongs to a former configuration, so it is no loss. */
static void page_import(struct transfer *t, const struct value *page)
{
    const struct intent *in = intent_in_effect(t->agent);
    struct connections_list l = {0};
    struct transfer_scope scope;
    struct connection c;
    size_t most = capacity(t), accepted = 0, refused = 0;
    (void)transfer_scope_of(
        in, intent_get(in, &t->subject), converge_last_actual(t->agent), &scope);
    for (size_t i = 0; i < page->n; i++) {
        if (!entry_read(&scope, page->v[i], &c))
            continue;
        if (accepted == most) {
            refused += !connection_is_closed(&c);
            continue;
        }
        accepted++;
        if (!t->replaces && t->is_limited &&
            !map_get(&t->servers, &c.server.ip, sizeof(c.server.ip)))
            VEC_PUSH(&t->clashes, c);
        else
            VEC_PUSH(&l, c);
    }
    import(t, &l);
    t->progress.received += accepted;
    t->progress.lost += refused;
    if (refused > 0)
        err_set(&t->progress.failure, ERR_LIMIT, what("the conntrack table has no space"),
            why("a transfer leaves %d %% of it free", TABLE_RESERVE_PERCENT),
            fix("raise net.netfilter.nf_conntrack_max"));
    transfer_scope_done(&scope);
    free(l.v);
}

/* --- responses, which are untrusted ----------------------------------------------------------- */

static enum transfer_state response_read(struct transfer *t, const struct value *v)
{
    const struct value *page = value_get(v, "connections");
    const char *state = value_get_text(v, "state");
    int64_t omitted = value_get_int(v, "omitted", 0);
    if (!value_is(page, VALUE_LIST) || page->n > TRANSFER_PAGE || !state || omitted < 0 ||
        omitted > INT32_MAX || ++t->progress.pages > TRANSFER_MAX / TRANSFER_PAGE + 1) {
        err_set(&t->progress.failure, ERR_SYNTAX, what("%s sent an invalid response", t->node),
            NULL, NULL);
        return TRANSFER_FAILED;
    }
    page_import(t, page);
    if ((size_t)omitted > t->omitted) {
        t->progress.lost += (size_t)omitted - t->omitted;
        t->omitted = (size_t)omitted;
        err_set(&t->progress.failure, ERR_LIMIT, what("there are too many connections"),
            why("a transfer has at most %d", TRANSFER_MAX), NULL);
    }
    if (value_get_bool(v, "more", false))
        return TRANSFER_ASKING;
    t->progress.rounds++;
    return strcmp(state, "active") == 0     ? TRANSFER_COPIED
           : strcmp(state, "released") == 0 ? TRANSFER_RELEASED
                                            : TRANSFER_IDLE;
}

const struct transfer_progress *transfer_work(struct transfer *t)
{
    struct value *response = t->response;
    if (!t->is_due)
        return &t->progress;
    t->is_due = false;
    t->response = NULL;
    t->progress.state = response                                ? response_read(t, response)
                        : t->progress.failure.code == ERR_STALE ? TRANSFER_REFUSED
                                                                : TRANSFER_FAILED;
    value_free(response);
    if (t->progress.state == TRANSFER_ASKING)
        ask(t);
    return &t->progress;
}
