/* bindings_fuzz.c: one node's bindings, with local events and three members that send anything.
 * The reported changes always add up to the winners, the counts are right, and nothing is left.
 *
 * An input is a run of steps: what (1: `enum step`, and the member in the two top bits), then
 * RAW, VERSION: n (1) ‖ n bytes; DELTA: flags (1) ‖ n (1) ‖ n × (address ‖ state and counter (1)),
 * under a header that fits the copy; LEARN, WITHDRAW, RESTORE: an address (1); PULL: two versions
 * (1 each); PASS: tenths of a second (1); MEMBERS: a bit each (1). */
#include <string.h>

#include "base/mem.h"
#include "fuzz.h"
#include "gossip/bindings/bindings_inner.h"

enum step {
    RAW,
    DELTA,
    PULL,
    VERSION,
    LEARN,
    WITHDRAW,
    RESTORE,
    PASS,
    MEMBERS,
    DRAIN,
    THAW,
    STEPS
};
enum { NODES = 4, MACS = 4, IPS = 4, STEPS_MAX = 300 };
enum { F_ANSWER = 1, F_SNAPSHOT = 2, F_MORE = 4, F_NEW_RUN = 8, F_ORIGIN_SHIFT = 6 };

static const node_id nodes[NODES] = {{{2}}, {{1}}, {{3}}, {{4}}}; /* the first is this one */
static const object_id net = {{7}};

static struct bindings *b;
static struct outbox out;
static struct map mirror; /* address → struct binding *, by the changes alone */
static time_ms now;

static bool member_get(void *ctx, const node_id *id, struct member_record *ret)
{
    (void)ctx;
    *ret = (struct member_record){.id = *id};
    return true;
}

static enum member_state member_state(void *ctx, const node_id *id)
{
    (void)ctx;
    return ID_EQ(id, &nodes[NODES - 1]) ? MEMBER_DEAD : MEMBER_ALIVE;
}

/* --- checks ----------------------------------------------------------------------------------- */

static const void *key_of(const struct binding *x, size_t *ret_n)
{
    *ret_n = x->ip.family ? sizeof(x->ip) : sizeof(x->mac);
    return x->ip.family ? (const void *)&x->ip : &x->mac;
}

static void compare(void *ctx, const struct binding *x)
{
    struct bindings_status *left = ctx;
    size_t n;
    const void *key = key_of(x, &n);
    const struct binding *seen = map_get(&mirror, key, n);
    FUZZ_CHECK(seen && ID_EQ(&seen->node, &x->node) && seen->duplicate == x->duplicate);
    FUZZ_CHECK(memcmp(&seen->mac, &x->mac, sizeof(x->mac)) == 0);
    FUZZ_CHECK(binding_is_valid(&x->mac, &x->ip));
    (*(x->ip.family ? &left->all.ips : &left->all.macs))--;
    left->duplicates -= x->duplicate;
}

static void mirror_set(const struct binding *x)
{
    size_t n;
    const void *key = key_of(x, &n);
    free(x->gone ? map_remove(&mirror, key, n) : map_set(&mirror, key, n, mem_dup(x, sizeof(*x))));
}

static void drain(void)
{
    struct bindings_status left;
    struct binding x;
    while (bindings_next_change(b, &x))
        mirror_set(&x);
    FUZZ_CHECK(bindings_status(b, &net, &left) && mirror.n == left.all.macs + left.all.ips);
    FUZZ_CHECK(b->self.adverts == left.local.macs + left.local.ips);
    bindings_each(b, &net, compare, &left);
    FUZZ_CHECK(left.all.macs == 0 && left.all.ips == 0 && left.duplicates == 0);
}

/* All that it sends is well-formed. */
static void tick(void)
{
    struct bindings_delta d;
    bindings_tick(b, now, &out);
    FUZZ_CHECK(bindings_deadline(b) > now);
    for (size_t i = 0; i < out.n; i++) {
        const struct buf *m = &out.v[i].message;
        FUZZ_CHECK(m->p[0] != MESSAGE_BINDINGS ||
                   delta_decode(m->p + MESSAGE_HEAD, m->n - MESSAGE_HEAD, &d) == 0);
    }
    outbox_done(&out);
}

/* --- steps ------------------------------------------------------------------------------------ */

/* Few addresses, so that they collide. */
static struct binding address(struct bytes *in)
{
    uint8_t c = bytes_u8(in), ip = c / MACS % IPS;
    struct binding x = {.overlay = net, .mac = {{2, 0, 0, 0, 0, c % MACS}}, .port = c >> 7};
    if (ip)
        x.ip = (struct ip){ip == 1 ? 6 : 4, {10, 0, 0, ip}};
    x.node = nodes[c / (MACS * IPS) % NODES];
    x.local = ID_EQ(&x.node, &nodes[0]);
    return x;
}

static void hear(const node_id *from, enum message_type type, const uint8_t *p, size_t n)
{
    bindings_message(b, from, &(struct message){type, p, n}, now, &out);
}

static void hear_delta(struct bytes *in)
{
    const struct overlay *o = bindings_overlay(b, &net);
    uint8_t flags = bytes_u8(in), n = bytes_u8(in) % 16;
    const node_id *origin = &nodes[flags >> F_ORIGIN_SHIFT];
    const struct table *t = overlay_table(o, origin) ? overlay_table(o, origin) : &o->previous;
    struct bindings_delta d = {net, *origin, (t->run | 1) + (flags & F_NEW_RUN)};
    struct buf body = BUF_INIT;
    d.base = flags & F_SNAPSHOT ? 0 : t->version;
    d.to = d.base + n + 1;
    d.head = d.to + (flags & F_MORE);
    d.request = flags & F_ANSWER ? t->request : 0;
    delta_encode(&body, &d);
    for (unsigned i = 1; i <= n; i++) {
        struct binding x = address(in);
        uint8_t c = bytes_u8(in);
        uint32_t moves = c >= 0xfc ? UINT32_MAX : c / ADVERT_STATES;
        delta_entry_encode(
            &body, &(struct delta_entry){d.base + i, moves, c % ADVERT_STATES, x.mac, x.ip});
    }
    hear(d.request ? &t->asked : origin, MESSAGE_BINDINGS, body.p, body.n);
    buf_done(&body);
}

static void hear_pull(const node_id *from, struct bytes *in)
{
    uint8_t after = bytes_u8(in), since = bytes_u8(in);
    struct delta_pull x = {net, nodes[since % NODES], b->self.run, after, since, 1};
    struct buf body = BUF_INIT;
    x.run = after % 2 ? x.run : 1;
    delta_pull_encode(&body, &x);
    hear(from, MESSAGE_BINDINGS_PULL, body.p, body.n);
    buf_done(&body);
}

static void hear_bytes(const node_id *from, bool version, struct bytes *in)
{
    size_t n = bytes_u8(in);
    const uint8_t *p = bytes_take(in, n);
    if (p && version)
        bindings_version_heard(b, from, p, n, now);
    else if (p && n > 0)
        hear(from, MESSAGE_BINDINGS + p[0] % 3, p + 1, n - 1);
}

static void members(unsigned bits)
{
    node_id listed[NODES];
    size_t n = 0;
    for (unsigned i = 0; i < NODES; i++)
        if (bits >> i & 1)
            listed[n++] = nodes[i];
    if (bits == 0) {
        bindings_overlay_drop(b, &net);
        map_done_with(&mirror, free);
        mirror = MAP_INIT;
    }
    bindings_overlay_set(b, &net, listed, n, now);
}

static void local(enum step step, struct binding x)
{
    const struct ip *ip = x.ip.family ? &x.ip : NULL;
    if (step == LEARN)
        bindings_learn(b, &net, &x.mac, ip, x.port, now);
    else if (step == WITHDRAW && x.local)
        bindings_withdraw_port(b, &net, x.port, now);
    else if (step == WITHDRAW)
        bindings_withdraw(b, &net, &x.mac, ip, now);
    else if (bindings_restore(b, &x, now) && bindings_find(b, &net, &x.mac, ip, &x))
        mirror_set(&x);
}

static void step(struct bytes *in)
{
    uint8_t c = bytes_u8(in);
    enum step what = (c & 0x3f) % STEPS;
    const node_id *from = &nodes[1 + (c >> 6) % (NODES - 1)];
    if (what == RAW || what == VERSION)
        hear_bytes(from, what == VERSION, in);
    else if (what == DELTA)
        hear_delta(in);
    else if (what == PULL)
        hear_pull(from, in);
    else if (what == PASS)
        now += (time_ms)bytes_u8(in) * (c >> 6 ? 1000 : 100);
    else if (what == MEMBERS)
        members(bytes_u8(in));
    else if (what == DRAIN)
        drain();
    else if (what == THAW)
        bindings_thaw(b, &net, now);
    else
        local(what, address(in));
    if (what != RESTORE && what != MEMBERS)
        bindings_overlay_ready(b, &net);
    tick();
}

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    static const struct gossip_view view = {.member_get = member_get};
    struct bytes in = {.p = p, .n = n};
    now = 1000;
    b = bindings_new(&(struct bindings_options){nodes[0], 1, 1, &view, {.state = member_state}});
    members((1 << NODES) - 1);
    for (int i = 0; i < STEPS_MAX && in.n > 0 && !in.bad; i++)
        step(&in);
    members(1);
    for (uint32_t port = 0; port < 2; port++)
        bindings_withdraw_port(b, &net, port, now);
    drain();
    FUZZ_CHECK(mirror.n == 0 && b->copies_n == 0 && b->origins.n == 0);
    FUZZ_CHECK(bindings_overlay(b, &net)->addresses_n == 0);
    map_done(&mirror);
    mirror = MAP_INIT;
    bindings_free(b);
    return 0;
}
