/* liar_acts.c: questions of every method with parameters in their right form, and changes that
 * spoil what others wrote. */
#include "agent/changes/job.h"
#include "agent/draft/draft.h"
#include "agent/membership/node.h"
#include "agent/peers/call.h"
#include "api/method.h"
#include "liar.h"

static uint64_t below(struct cnode *n, uint64_t limit)
{
    return rng_below(&n->c->dice, limit);
}

/* --- whatever comes of it ------------------------------------------------------------------------
 */

static bool event_dropped(void *ctx, struct value *event)
{
    (void)ctx;
    value_free(event);
    return true;
}

static void done_dropped(void *ctx, struct value *result)
{
    (void)ctx;
    value_free(result);
}

static void fail_dropped(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    (void)ctx;
    (void)errs;
    (void)warnings;
}

static const struct agent_sink nobody = {
    .event = event_dropped, .done = done_dropped, .fail = fail_dropped};

/* --- questions -----------------------------------------------------------------------------------
 */

static struct value *text_any(struct cnode *n)
{
    static const char *const texts[] = {
        "", "x", "lan", "switch", "node", "eth1", "all", "10.50.0.1", "own0", "0123456789abcdef"};
    if (below(n, 3) == 0)
        return value_text(n->c->node[below(n, n->c->net.n)].name);
    return value_text(texts[below(n, ARRAY_LEN(texts))]);
}

static struct value *value_any(struct cnode *n, enum value_type type)
{
    struct value *list;
    switch (type) {
    case VALUE_BOOL:
        return value_bool(below(n, 2));
    case VALUE_INT:
        return value_int(below(n, 2) ? (int64_t)below(n, 20000) : INT64_MAX);
    case VALUE_TEXT:
        return text_any(n);
    case VALUE_LIST:
        list = value_list();
        for (uint64_t i = below(n, 4); i > 0; i--)
            value_add(list, text_any(n));
        return list;
    default:
        return value_map();
    }
}

void liar_asks(struct cnode *n)
{
    struct cnode *to = &n->c->node[below(n, n->c->net.n)];
    size_t methods = 0;
    if (n->dead || to == n || n->t.agent->gossip == NULL)
        return;
    while (api_methods[methods] != NULL)
        methods++;
    const struct method *m = api_methods[below(n, methods)];
    struct value *params = value_map();
    for (const struct method_param *p = m->params; p->name != NULL; p++)
        if (p->required || below(n, 2))
            value_set(params, p->name, value_any(n, p->type));
    cnode_enter(n);
    agent_ask(n->t.agent, to->name, m->name, params, &nobody);
    value_free(params);
    net_wake(&n->c->net, n->i);
}

/* --- changes -------------------------------------------------------------------------------------
 */

static const struct object *object_any(struct cnode *n)
{
    const struct intent *in = n->t.agent->intent;
    const struct object *o = NULL, *ret = NULL;
    uint64_t seen = 0;
    for (size_t i = 0; (o = intent_each(in, -1, &i)) != NULL;)
        if (below(n, ++seen) == 0)
            ret = o;
    return ret;
}

static int spoil(struct agent *a, struct draft *d, struct store_batch *b, void *ctx, struct err *e)
{
    struct cnode *n = ctx;
    const struct object *is = object_any(n);
    uint64_t how = below(n, 5);
    (void)b;
    if (is == NULL)
        return 0;
    struct object *o = object_clone(is);
    size_t field = o->spec->n > 0 ? below(n, o->spec->n) : 0;
    if (how == 0 || (how == 1 && o->kind == KIND_NODE))
        o->kind = (enum kind)below(n, KIND_COUNT);
    if (o->spec->n > 0 && how == 2)
        value_set(o->spec, what("%s", o->spec->keys[field]), NULL);
    else if (o->spec->n > 0 && how == 3)
        value_set(o->spec, o->spec->keys[field], value_any(n, (enum value_type)below(n, 7)));
    if (how == 1 && o->kind != KIND_NODE) {
        draft_delete(a, d, o);
        object_free(o);
    } else {
        draft_put(a, d, o);
    }
    return draft_managed(a, d, "liar", "", e);
}

static int flood(struct agent *a, struct draft *d, struct store_batch *b, void *ctx, struct err *e)
{
    struct object *o = MEM_NEW(struct object);
    char *text = mem_printf("%0*d", LIAR_FLOOD_BYTES, 0);
    (void)b;
    o->kind = KIND_SWITCH;
    o->name = mem_printf("flood%u", (unsigned)below(ctx, 100000));
    o->nodes = (struct nodes){.type = NODES_ALL};
    o->spec = value_map();
    value_set_text(o->spec, "water", text);
    free(text);
    draft_put(a, d, o);
    return draft_managed(a, d, "liar", "", e);
}

static void writes(struct cnode *n, job_make_fn make)
{
    if (n->dead || n->t.agent->removed)
        return;
    cnode_enter(n);
    job_make(n->t.agent, make, n, NULL, &nobody);
    net_wake(&n->c->net, n->i);
}

void liar_writes(struct cnode *n)
{
    writes(n, spoil);
}

void liar_floods(struct cnode *n)
{
    writes(n, flood);
}
