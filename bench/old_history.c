/* old_history.c: writes changes of a year ago, signed and decided, into a store.
 *
 *   old_history DIR NODE OBJECTS CHANGES
 *
 * The first changes create OBJECTS switches on NODE. Of every ten after that six edit one of them,
 * two create and delete a port, and two a switch on all nodes, which takes a slot each time.
 * The store's kard is stopped, and is the founder and only acceptor. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/record.h"
#include "base/mem.h"

enum { BATCH_RECORDS = 10000 };
static const time_ms YEAR_MS = 365LL * 86400000;

struct writer {
    struct store *store;
    struct store_batch batch;
    struct intent *intent;
    struct ledger *ledger;
    struct key_secret key;
    node_id self;
    uint64_t seq;
    change_id prev;
    hlc clock;
};

static struct err err;

static void must(int r)
{
    if (r >= 0)
        return;
    fprintf(stderr, "old_history: %s (%s)\n", err.what, err.why);
    exit(2);
}

static bool load_slot(void *ctx, const void *key, size_t key_n, const void *value, size_t value_n)
{
    struct slot s;
    (void)key, (void)key_n;
    must(slot_decode(value, value_n, &s, &err));
    must(ledger_apply(ctx, &s, &err));
    slot_done(&s);
    return true;
}

static void load_meta(struct writer *w, const char *key, void *ret, size_t n)
{
    struct buf b = BUF_INIT;
    must(w->store->ops->get(w->store, STORE_META, key, strlen(key), &b, &err));
    memcpy(ret, b.p, n);
    buf_done(&b);
}

static void commit(struct writer *w, struct change *c)
{
    struct slot slot = {0};
    if (ledger_claims(w->ledger, w->intent, c))
        c->ops[0].claims = OP_CLAIMS_WAITS;
    memcpy(c->cluster.b, w->self.b, ID_BYTES);
    c->origin = w->self;
    c->stream = 1;
    c->seq = ++w->seq;
    c->prev = w->prev;
    c->hlc = ++w->clock;
    must(change_seal(c, &w->key, &err));
    w->prev = c->id;
    batch_change(&w->batch, c);
    if (ledger_concerns_now(w->ledger, c) && ledger_decide(w->ledger, w->intent, c, &slot)) {
        slot_decide_alone(&slot, &c->cluster, &w->self, &w->key);
        must(ledger_apply(w->ledger, &slot, &err));
        batch_slot(&w->batch, &slot);
    }
    slot_done(&slot);
    intent_apply(w->intent, c);
    change_free(c);
    if (w->batch.n >= BATCH_RECORDS)
        must(store_commit_wait(w->store, &w->batch, &err));
}

/* Creates the object. If it exists, edits it, or with `toggles` deletes it. */
static void change(struct writer *w, const char *node, bool toggles, const char *json)
{
    struct change *c = change_new();
    struct errs errs = {0};
    struct value *doc;
    struct object *o;
    rev_id bases[CHANGE_BASES_MAX];
    must(value_from_json(json, strlen(json), &doc, &err));
    int r = object_from_document(doc, "", node, &o, &errs);
    if (r < 0)
        err = errs.v[0];
    must(r);
    value_free(doc);
    const struct object *was = intent_find(w->intent, o->kind, o->name, NULL, NULL);
    o->id = was ? was->id : o->id;
    size_t n = was ? intent_bases(w->intent, &o->id, bases) : 0;
    if (was && toggles) {
        change_add_delete(c, &o->id, o->kind, o->name, bases, n);
        object_free(o);
    } else {
        change_add_put(c, o, bases, n);
    }
    commit(w, c);
}

int main(int argc, char **argv)
{
    size_t objects = argc == 5 ? strtoul(argv[3], NULL, 10) : 0;
    if (objects == 0 || crypto_init() < 0) {
        fprintf(stderr, "usage: old_history DIR NODE OBJECTS CHANGES\n");
        return 2;
    }
    struct writer w = {.intent = intent_new(),
        .ledger = ledger_new(),
        .clock = (hlc)(clock_wall() - YEAR_MS) << 16};
    must(store_lmdb_open(argv[1], &w.store, &err));
    load_meta(&w, META_KEY, w.key.b, sizeof(w.key.b));
    load_meta(&w, META_NODE, w.self.b, ID_BYTES);
    must(w.store->ops->each(w.store, STORE_SLOTS, NULL, 0, load_slot, w.ledger, &err));
    for (size_t i = 0, edits = 0, n = strtoul(argv[4], NULL, 10); i < n; i++) {
        if (i < objects || i % 10 < 6)
            change(&w, argv[2], false,
                what("{\"kind\":\"switch\",\"name\":\"old%zu\",\"spec\":{\"ageing_s\":%zu}}",
                    edits++ % objects, 301 + i % 997));
        else if (i % 10 < 8)
            change(&w, argv[2], true,
                "{\"kind\":\"port\",\"name\":\"vm\",\"spec\":{\"switch\":\"old0\"}}");
        else
            change(&w, argv[2], true,
                "{\"kind\":\"switch\",\"name\":\"tmp\",\"nodes\":\"all\",\"spec\":{}}");
    }
    must(store_commit_wait(w.store, &w.batch, &err));
    w.store->ops->close(w.store);
    intent_free(w.intent);
    ledger_free(w.ledger);
    return 0;
}
