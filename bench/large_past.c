/* large_past.c: 100 hosts with 1,000 objects each.
 *
 * Of every 100 objects 5 are VLANs, 5 are switches on them with an address, 2 are overlays over
 * three hosts, and 88 are ports with a MAC address, a VLAN and an owner. A change is signed by the
 * host of its first object, and the hosts take turns. */
#include "large_past.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/members.h"
#include "agent/cluster/record.h"
#include "base/mem.h"
#include "gossip/session/join.h"
#include "intent/kinds/ends.h"

enum { PER_HOST = PAST_OBJECTS / PAST_HOSTS, PER_SWITCH = 20, PER_OVERLAY = 50 };

struct author {
    struct key_secret key;
    node_id id;
    uint64_t stream, seq;
    change_id prev;
};

struct past {
    struct store *store;
    struct intent *intent;
    struct ledger *ledger;
    struct store_batch batch;
    cluster_id cluster;
    hlc clock;
    struct author founder, hosts[PAST_HOSTS];
};

static struct err err;

static void must(int r)
{
    if (r >= 0)
        return;
    fprintf(stderr, "%s: %s (%s)\n", program_invocation_short_name, err.what, err.why);
    exit(2);
}

/* --- what the founder has --- */

static bool load_slot(void *ctx, const void *key, size_t key_n, const void *value, size_t value_n)
{
    struct past *p = ctx;
    struct slot s;
    (void)key, (void)key_n;
    must(slot_decode(value, value_n, &s, &err));
    must(ledger_apply(p->ledger, &s, &err));
    slot_done(&s);
    return true;
}

static bool load_change(void *ctx, const void *key, size_t key_n, const void *value, size_t value_n)
{
    struct past *p = ctx;
    struct change *c;
    (void)key, (void)key_n;
    must(change_decode(value, value_n, &c, &err));
    intent_apply(p->intent, c);
    hlc_seen(&p->clock, c->hlc);
    p->cluster = c->cluster;
    p->founder.id = c->origin;
    change_free(c);
    return true;
}

static void past_open(struct past *p, const char *dir)
{
    struct buf key = BUF_INIT;
    struct store *s;
    must(store_lmdb_open(dir, &s, &err));
    *p = (struct past){.store = s, .intent = intent_new(), .ledger = ledger_new()};
    must(s->ops->get(s, STORE_META, META_KEY, strlen(META_KEY), &key, &err));
    memcpy(p->founder.key.b, key.p, sizeof(p->founder.key.b));
    buf_done(&key);
    must(s->ops->each(s, STORE_CHANGES, NULL, 0, load_change, p, &err));
}

/* --- what is added --- */

static void commit(struct past *p, struct author *by, struct change *c)
{
    struct slot slot;
    bool claims = ledger_claims(p->ledger, p->intent, c);
    for (size_t i = 0; claims && i < c->ops_n; i++)
        c->ops[i].claims = OP_CLAIMS_WAITS;
    free(c->author);
    c->author = mem_strdup("root");
    c->cluster = p->cluster;
    c->origin = by->id;
    c->stream = by->stream + 1;
    c->seq = ++by->seq;
    c->prev = by->prev;
    c->hlc = ++p->clock;
    must(change_seal(c, &by->key, &err));
    by->prev = c->id;
    batch_change(&p->batch, c);
    if (claims) {
        must(ledger_propose(p->ledger, p->intent, c, &slot, &err));
        slot_decide_alone(&slot, &p->cluster, &p->founder.id, &p->founder.key);
        must(ledger_apply(p->ledger, &slot, &err));
        batch_slot(&p->batch, &slot);
        slot_done(&slot);
    }
    intent_apply(p->intent, c);
    change_free(c);
}

/* underlay: as the node publishes it; may be NULL. */
static void admit(struct past *p, unsigned host, struct author *h, const char *underlay)
{
    struct member_record r = {0};
    struct dh_secret session;
    uint8_t signature[SIGNATURE_BYTES];
    struct change *c = change_new();
    struct object *o = MEM_NEW(struct object);
    crypto_keypair(&r.key, &h->key);
    crypto_random(&session, sizeof(session));
    crypto_dh_public(&session, &r.session);
    session_key_sign(&h->key, &r.session, signature);
    *o = (struct object){
        .kind = KIND_NODE, .name = mem_printf("host%u", host), .spec = value_map()};
    member_to_spec(&r, signature, o->spec);
    if (underlay) {
        struct value *list = value_list();
        value_add(list, value_text(underlay));
        value_set(o->spec, UNDERLAYS_FIELD, list);
    }
    object_node_id(o, &h->id, NULL);
    change_add_put(c, o, NULL, 0);
    commit(p, &p->founder, c);
}

/* JSON, with ' for ". */
static char *document(unsigned i)
{
    unsigned host = i / PER_HOST, net = i % PER_HOST / PER_SWITCH + 100;
    if (i % PER_SWITCH == 0)
        return mem_printf(
            "{'kind':'vlan','name':'vlan%u','spec':{'parent':'eno1','tag':%u,'mtu':9000}}", net,
            net);
    if (i % PER_SWITCH == 1)
        return mem_printf("{'kind':'switch','name':'vmbr%u','spec':{'uplink':'vlan%u',"
                          "'vlan_filtering':true,'address':'10.%u.0.%u/24'}}",
            net, net, net, host + 1);
    if (i % PER_OVERLAY == 2)
        return mem_printf("{'kind':'overlay','name':'tenant%u','nodes':'host%u,host%u,host%u',"
                          "'spec':{'underlay':'vmbr100'}}",
            i, host, (host + 1) % PAST_HOSTS, (host + 2) % PAST_HOSTS);
    return mem_printf("{'kind':'port','name':'tap%ui0','spec':{'switch':'vmbr%u',"
                      "'mac':'52:54:00:%02x:%02x:%02x','vlan':%u,'owner':'vm-%u'}}",
        i, net, i >> 16, i >> 8 & 255, i & 255, i % 997 + 2, i);
}

static struct object *object_number(unsigned i)
{
    char *text = document(i), *host = mem_printf("host%u", i / PER_HOST);
    struct errs errs = {0};
    struct value *doc;
    struct object *o;
    for (char *at = text; (at = strchr(at, '\''));)
        *at = '"';
    must(value_from_json(text, strlen(text), &doc, &err));
    int r = object_from_document(doc, "", host, &o, &errs);
    if (r < 0)
        err = errs.v[0];
    must(r);
    o->source = mem_printf("hosts/%s.yaml", host);
    value_free(doc);
    free(text);
    free(host);
    return o;
}

static void add_hosts(struct past *p)
{
    for (unsigned host = 0; host < PAST_HOSTS; host++)
        admit(p, host, &p->hosts[host], NULL);
}

static void add_change(struct past *p, size_t first, size_t n)
{
    struct change *c = change_new();
    for (size_t i = first; i < first + n && i < PAST_OBJECTS; i++)
        change_add_put(c, object_number((unsigned)i), NULL, 0);
    commit(p, &p->hosts[first / PER_HOST], c);
}

static void add_objects(struct past *p, size_t per_change)
{
    must(p->store->ops->each(p->store, STORE_SLOTS, NULL, 0, load_slot, p, &err));
    size_t share = per_change > PER_HOST ? per_change : PER_HOST;
    for (size_t done = 0; done < share; done += per_change)
        for (size_t first = 0; first + done < PAST_OBJECTS; first += share)
            add_change(p, first + done, per_change < share - done ? per_change : share - done);
}

static size_t past_close(struct past *p)
{
    size_t bytes = 0;
    for (size_t i = 0; i < p->batch.n; i++)
        bytes += p->batch.v[i].value_n;
    must(store_commit_wait(p->store, &p->batch, &err));
    p->store->ops->close(p->store);
    intent_free(p->intent);
    ledger_free(p->ledger);
    return bytes;
}

size_t past_write(const char *dir, size_t objects_per_change)
{
    struct past p;
    past_open(&p, dir);
    add_hosts(&p);
    add_objects(&p, objects_per_change);
    return past_close(&p);
}

void past_write_old(const char *dir, size_t objects_per_change)
{
    const time_ms year_ms = INT64_C(365) * 24 * 3600 * 1000;
    struct past p;
    past_open(&p, dir);
    p.clock = hlc_now(&(hlc){0}, hlc_wall(p.clock) - year_ms);
    for (unsigned host = 0; host < PAST_HOSTS; host++) {
        p.hosts[host] = p.founder;
        p.hosts[host].stream = host + 1;
    }
    add_objects(&p, objects_per_change);
    past_close(&p);
}

void past_write_hosts(const char *dir)
{
    struct past p;
    past_open(&p, dir);
    add_hosts(&p);
    past_close(&p);
}

void past_write_crowd(const char *dir, unsigned hosts, uint32_t first_address, node_id *ret_ids)
{
    struct past p;
    past_open(&p, dir);
    for (unsigned host = 0; host < hosts; host++) {
        struct author h = {0};
        uint32_t x = first_address + host;
        char *underlay = mem_printf(
            "eth1=%u.%u.%u.%u", x >> 24, x >> 16 & 255, x >> 8 & 255, x & 255);
        admit(&p, host, &h, underlay);
        ret_ids[host] = h.id;
        free(underlay);
    }
    past_close(&p);
}
