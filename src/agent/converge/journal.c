/* journal.c: the undo journal, and the saved values of overridden settings, in the store. */
#include "agent/converge/converge_inner.h"
#include "agent/converge/hostrows.h"
#include "agent/converge/repair_log.h"
#include "base/be64.h"
#include "base/point.h"
#include "base/yield.h"
#include "schema/codec/pack.h"

/* --- reading --- */

struct reader {
    struct converge *converge;
    int result;
    struct err error;
};

static bool read_loan(void *ctx, const void *key, size_t key_n, const void *value, size_t value_n)
{
    struct reader *x = ctx;
    struct value *v = NULL;
    struct loan loan;
    (void)key, (void)key_n;
    x->result = value_from_msgpack(value, value_n, &v, &x->error);
    if (x->result == 0)
        x->result = loan_from_value(v, &loan, &x->error);
    if (x->result == 0)
        borrowed_add(&x->converge->loans, &loan);
    value_free(v);
    return x->result == 0;
}

/* The last record wins. */
static bool read_undo(void *ctx, const void *key, size_t key_n, const void *value, size_t value_n)
{
    struct reader *x = ctx;
    struct converge *g = x->converge;
    struct value *v = NULL;
    if (key_n == 8)
        g->journal = get_be64(key);
    plan_done(&g->undo);
    g->undo = (struct plan){0};
    x->result = value_from_msgpack(value, value_n, &v, &x->error);
    if (x->result == 0)
        x->result = plan_from_value(v, &g->undo, &x->error);
    value_free(v);
    g->has_undo = x->result == 0;
    return true;
}

/* Another version's journal may be unreadable. That is no error: the next plan finds half-built
 * links by their ownership tags. */
int journal_load(struct agent *a, struct err *e)
{
    struct reader x = {.converge = a->converge};
    int r = a->store->ops->each(a->store, STORE_BORROWED, NULL, 0, read_loan, &x, e);
    if (r == 0 && x.result < 0)
        return err_set(e, ERR_STORE_CORRUPT,
            what("a saved interface setting in the database cannot be read"),
            why("%s", x.error.what), fix("restore the database from a backup"));
    if (r == 0)
        r = a->store->ops->each(a->store, STORE_JOURNAL, NULL, 0, read_undo, &x, e);
    if (r == 0 && x.result < 0)
        agent_log(a, LOG_WARN, "the undo journal cannot be read (%s) and is ignored", x.error.what);
    return r < 0 ? r : hostrows_load(a, e);
}

/* --- writing --- */

static void on_journal(void *ctx, int result, const struct err *e)
{
    struct agent *a = ctx;
    struct converge *g = a->converge;
    converge_commit_ended(a);
    g->journal_waits = false;
    if (a->closing)
        return;
    for (size_t i = 0; result == 0 && i < g->loans_new.n; i++) {
        const struct loan *l = &g->loans_new.v[i];
        borrowed_add(&g->loans, l);
        borrowed_remove(&g->loans_over, l->link, l->attr);
    }
    if (result == 0)
        hostrows_journalled(a);
    g->clear_due = g->clear_due && result != 0; /* the obsolete journal was overwritten */
    if (result < 0)
        agent_log(a, LOG_ERROR,
            "cannot write the undo journal; the kernel is left unchanged: %s (%s)",
            e ? e->what : "?", e ? e->why : "");
    POINT("plan-journalled");
    converge_feed(a, &(struct reconcile_event){.type = RE_JOURNAL_DONE, .code = result});
}

static void store_value(
    struct store_batch *b, enum store_table t, const void *key, size_t key_n, struct value *v)
{
    struct buf bytes = BUF_INIT;
    value_to_msgpack(v, &bytes);
    store_put(b, t, key, key_n, bytes.p, bytes.n);
    buf_done(&bytes);
    value_free(v);
}

/* One operation at a time, because a plan may have thousands. */
static void plan_bytes(const struct plan *p, struct buf *ret)
{
    pack_array(ret, p->n);
    for (size_t i = 0; i < p->n; i++) {
        yield();
        struct value *one = plan_to_value(&(struct plan){.v = &p->v[i], .n = 1});
        value_to_msgpack(one->v[0], ret);
        value_free(one);
    }
}

/* Only one plan runs at a time, so there is one key. A failed commit leaves the stored journal in
 * place, and the next commit replaces it. */
void journal_write(struct agent *a, const struct plan *undo, const struct borrowed *loans)
{
    struct store_batch b = {0};
    struct buf bytes = BUF_INIT;
    uint8_t key[8];
    put_be64(key, a->converge->journal);
    plan_bytes(undo, &bytes);
    store_put(&b, STORE_JOURNAL, key, sizeof(key), bytes.p, bytes.n);
    buf_done(&bytes);
    for (size_t i = 0; i < loans->n; i++) {
        char name[LOAN_KEY];
        loan_key(&loans->v[i], name);
        store_value(&b, STORE_BORROWED, name, strlen(name), loan_to_value(&loans->v[i]));
    }
    hostrows_journal(a, &b);
    repair_log_put(a, &b);
    borrowed_done(&a->converge->loans_new);
    borrowed_copy(&a->converge->loans_new, loans);
    a->converge->journal_waits = true;
    a->converge->waiting++;
    POINT("plan-made");
    a->store->ops->commit(a->store, &b, on_journal, a);
}

/* A failed deletion (disk full) is retried: a verified plan must not be undone at the next start,
 * nor a saved value restored twice. */
static void on_cleared(void *ctx, int result, const struct err *e)
{
    struct agent *a = ctx;
    struct converge *g = a->converge;
    converge_commit_ended(a);
    g->clears -= g->clears > 0;
    POINT("plan-cleared");
    if (result < 0 && !a->closing) {
        agent_log(a, LOG_WARN, "cannot clear the undo journal, will retry: %s", e ? e->what : "?");
        g->clear_at = agent_now(a) + RECONCILE_RETRY_MS_MAX;
    }
    if (g->clears == 0 && g->clear_at == TIME_NEVER) {
        g->clear_due = false;
        borrowed_done(&g->loans_over);
    }
}

static void clear_commit(struct agent *a)
{
    struct converge *g = a->converge;
    struct store_batch b = {0};
    uint8_t key[8];
    put_be64(key, a->converge->journal);
    if (g->clear_due)
        store_delete(&b, STORE_JOURNAL, key, sizeof(key));
    for (size_t i = 0; i < g->loans_over.n; i++) {
        char name[LOAN_KEY];
        loan_key(&g->loans_over.v[i], name);
        store_delete(&b, STORE_BORROWED, name, strlen(name));
    }
    hostrows_settle(a, &b);
    g->clear_at = TIME_NEVER;
    g->clears++;
    g->waiting++;
    POINT("plan-verified");
    a->store->ops->commit(a->store, &b, on_cleared, a);
}

void journal_note_loan(struct agent *a, const struct loan *l)
{
    struct store_batch b = {0};
    char name[LOAN_KEY];
    borrowed_add(&a->converge->loans, l);
    loan_key(l, name);
    store_value(&b, STORE_BORROWED, name, strlen(name), loan_to_value(l));
    converge_store_note(a, &b);
}

void journal_clear(struct agent *a, const struct borrowed *loans)
{
    struct converge *g = a->converge;
    for (size_t i = 0; i < loans->n; i++) {
        borrowed_remove(&g->loans, loans->v[i].link, loans->v[i].attr);
        borrowed_add(&g->loans_over, &loans->v[i]);
    }
    g->clear_due = true;
    clear_commit(a);
}

bool journal_work(struct agent *a)
{
    if (a->converge->clear_at > agent_now(a) || a->converge->journal_waits)
        return false;
    clear_commit(a);
    return true;
}
