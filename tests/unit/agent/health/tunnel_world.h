/* tunnel_world.h: a cluster of three agents and many other members, which are hosts that answer
 * pings, and a faulty wire for their keepalives. Included by one test. */
#ifndef KAR_TEST_TUNNEL_WORLD_H
#define KAR_TEST_TUNNEL_WORLD_H

#include "agent/changes/job.h"
#include "agent/health/tunnel_inner.h"
#include "agent/membership/node.h"
#include "agent/probe/frames.h"
#include "agent/requests/reply.h"
#include "agent_cluster.h"
#include "intent/ifname.h"

enum { QUEUE_MAX = 2048, HOSTS_MAX = 1000, STEP_MS = 25, ANY = -1 };

struct size {
    unsigned hosts, overlays;
};

static struct {
    struct size size;
    struct hello_wire wire[NODES];
    struct frame_wire frames;
    struct echo echo[NODES];
    unsigned number[NODES];
    struct {
        struct hello_frame v[QUEUE_MAX];
        size_t first, n;
        uint64_t dropped;
        size_t packets; /* sent, with the kernel's copies */
    } at[NODES];
    struct {
        unsigned node;
        uint64_t number;
        struct ip to;
    } pings[NODES * ECHO_ASKED_MAX];
    size_t pings_n, pings_sent, arp_probes, requests;
    node_id hosts[HOSTS_MAX];
    struct rng rng;

    /* Frames between these nodes in this overlay are lost, or have another MTU. */
    struct fault {
        int from, to, overlay;
        unsigned percent;
        uint32_t mtu;
        bool except; /* all other overlays instead */
    } fault;
    bool cut[NODES], hosts_are_dead;
    bool hosts_are_steady; /* n1 ignores that gossip keeps losing them, which would excuse them */
    bool overflows;        /* the queue of n1 is full whenever a keepalive arrives */
    unsigned copies;       /* of each keepalive of n3 that n1 gets, in the names of the hosts */
} w;

static struct agent *agent_of(unsigned node)
{
    return c.node[node].t.agent;
}

static const struct object *overlay_of(unsigned node, unsigned number)
{
    char name[16];
    snprintf(name, sizeof(name), "o%u", number);
    return intent_find(agent_of(node)->intent, KIND_OVERLAY, name, agent_of(node)->node, NULL);
}

/* --- the wire --------------------------------------------------------------------------------- */

static void enqueue(unsigned to, const struct hello *h, uint32_t link)
{
    if (w.at[to].n == QUEUE_MAX || (to == 0 && w.overflows))
        w.at[to].dropped++;
    else
        hello_write(h, link, &w.at[to].v[(w.at[to].first + w.at[to].n++) % QUEUE_MAX]);
}

static bool is_affected(unsigned from, unsigned to, const object_id *overlay)
{
    const struct fault *f = &w.fault;
    return (f->percent || f->mtu) && (f->from == ANY || f->from == (int)from) &&
           (f->to == ANY || f->to == (int)to) &&
           (f->overlay == ANY ||
               f->except != ID_EQ(&overlay_of(from, (unsigned)f->overlay)->id, overlay));
}

static void carry(unsigned from, unsigned to, struct hello h, const object_id *overlay)
{
    char name[IFNAME_BYTES];
    const struct netif *l = netstate_link(
        kernel_fake_state(c.node[to].t.kernel), ifname_of_overlay(overlay, name));
    bool affected = is_affected(from, to, overlay);
    if (!l || !agent_of(to) || w.cut[from] || w.cut[to] ||
        (affected && rng_below(&w.rng, 100) < w.fault.percent))
        return;
    h.mtu = affected && w.fault.mtu ? w.fault.mtu : h.mtu;
    enqueue(to, &h, l->index);
    for (unsigned i = 0; from == 2 && to == 0 && i < w.copies; i++) {
        h.from = w.hosts[i % HOSTS_MAX];
        enqueue(to, &h, l->index);
    }
}

static void wire_send(void *ctx, const struct hello_frame *v, size_t n)
{
    unsigned from = *(unsigned *)ctx;
    for (size_t i = 0; i < n; i++) {
        const struct tunnel *t = map_get(
            &agent_of(from)->tunnels->by_link, &v[i].link, sizeof(v[i].link));
        struct hello h;
        assert_true(hello_read(&v[i], &h));
        w.requests += h.asks;
        w.at[from].packets += t->mesh->ends.n;
        for (unsigned to = 0; to < NODES; to++)
            if (to != from)
                carry(from, to, h, &t->overlay);
    }
}

static size_t wire_receive(void *ctx, struct hello_frame v[HELLO_BATCH])
{
    unsigned node = *(unsigned *)ctx;
    size_t n = 0;
    for (; n < HELLO_BATCH && w.at[node].n > 0; w.at[node].n--)
        v[n++] = w.at[node].v[w.at[node].first++ % QUEUE_MAX];
    return n;
}

static uint64_t wire_dropped(void *ctx)
{
    uint64_t *dropped = &w.at[*(unsigned *)ctx].dropped, n = *dropped;
    *dropped = 0;
    return n;
}

static void echo_start(void *ctx, uint64_t number, const struct echo_ask *ask)
{
    assert_true(w.pings_n < ARRAY_LEN(w.pings));
    w.pings[w.pings_n].node = *(unsigned *)ctx;
    w.pings[w.pings_n].number = number;
    w.pings[w.pings_n++].to = ask->to;
    w.pings_sent += *(unsigned *)ctx == 0;
}

static void frame_send(void *ctx, const struct frame *f)
{
    (void)ctx, (void)f;
    w.arp_probes++;
}

static void frame_watch_arp(void *ctx, const struct ip *v, size_t n)
{
    (void)ctx, (void)v, (void)n;
}

static bool frame_watch_beacons(void *ctx, const uint32_t *links, size_t n)
{
    (void)ctx, (void)links, (void)n;
    return true;
}

static bool frame_receive(void *ctx, enum frame_class class, struct frame *ret)
{
    (void)ctx, (void)class, (void)ret;
    return false;
}

/* 10.50.0.N is agent N; the hosts follow from 10.50.1.0. */
static void step(void)
{
    for (unsigned i = 0; i < NODES; i++) {
        c.node[i].t.now += STEP_MS;
        c.node[i].t.wall += STEP_MS;
    }
    for (unsigned i = 0; w.hosts_are_steady && i < w.size.hosts; i++)
        members_find(agent_of(0)->members, &w.hosts[i])->moved_at = 0;
    settle();
    while (w.pings_n > 0) {
        unsigned node = w.pings[--w.pings_n].node;
        const uint8_t *to = w.pings[w.pings_n].to.b;
        bool heard = !w.cut[node] && (to[2] ? !w.hosts_are_dead : !w.cut[to[3] - 1]);
        if (agent_of(node))
            agent_echoed(
                agent_of(node), w.pings[w.pings_n].number, &(struct echo_answer){.heard = heard});
    }
}

static void wait_ms(time_ms ms)
{
    for (time_ms i = 0; i < ms; i += STEP_MS)
        step();
}

/* --- the cluster ------------------------------------------------------------------------------ */

static void apply(const char *docs)
{
    struct test_call k = {0};
    char *params = mem_printf("{'yes':true,'force':true,'wait':false,'docs':[%s]}", docs);
    test_begin(&c.node[0].t, &k, "change.apply", params);
    for (int i = 0; !k.answer && i < 4000; i++)
        step();
    if (!value_get(k.answer, "result")) {
        show_json(k.answer);
        fail_msg("refused");
    }
    test_end(&k);
    free(params);
}

static int draft_hosts(
    struct agent *a, struct draft *d, struct store_batch *b, void *ctx, struct err *e)
{
    (void)b, (void)ctx;
    for (unsigned i = 0; i < w.size.hosts; i++) {
        struct member_record r = {0};
        struct object *o;
        char name[16];
        rng_bytes(&w.rng, &r.key, sizeof(r.key));
        snprintf(name, sizeof(name), "h%u", i);
        assert_int_equal(
            node_object(name, &r, (uint8_t[SIGNATURE_BYTES]){0}, NULL, &o, &d->errs), 0);
        struct value *underlays = value_list();
        value_add(underlays, value_printf("eth2=10.50.%u.%u", 1 + i / 250, 1 + i % 250));
        value_set(o->spec, "underlays", underlays);
        object_node_id(o, &w.hosts[i], NULL);
        change_add_put(d->change, o, NULL, 0);
    }
    return draft_managed(a, d, "kard", "hosts", e);
}

static void hosts_added(void *ctx, struct value *result)
{
    (void)ctx;
    value_free(result);
}

static void hosts_refused(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    (void)ctx, (void)warnings;
    fail_msg("%s", errs->v[0].what);
}

static void start(unsigned node)
{
    w.number[node] = node;
    w.wire[node] = (struct hello_wire){&w.number[node], wire_send, wire_receive, wire_dropped};
    w.echo[node] = (struct echo){&w.number[node], echo_start};
    w.frames = (struct frame_wire){
        NULL, frame_send, frame_watch_arp, frame_watch_beacons, frame_receive};
    w.at[node].n = 0;
    c.node[node].t.hello = &w.wire[node];
    c.node[node].t.echo = &w.echo[node];
    c.node[node].t.frames = node == 0 ? &w.frames : NULL;
    node_start(&c.node[node]);
    agent_of(node)->opt.compares = false; /* rendering is not the subject, and costs most here */
}

static void open_agents(struct size size)
{
    memset(&w, 0, sizeof(w));
    w.size = size;
    rng_seed(&w.rng, 1);
    open_cluster(NULL);
    for (unsigned i = 0; i < NODES; i++) {
        test_agent_stop(&c.node[i].t);
        /* Without the address of its cluster packets, a host would seem to be behind NAT. */
        struct netstate *s = kernel_fake_state(c.node[i].t.kernel);
        VEC_PUSH(&s->addrs, ((struct netaddr){.link = "eth0", .prefix = {at_node(i).ip, 24}}));
        netstate_sort(s);
        start(i);
        wait_ms(1075); /* hosts do not poll in step */
    }
    apply("{'kind':'nic','name':'eth2','nodes':'n1','spec':{'address':'10.50.0.1/16'}},"
          "{'kind':'nic','name':'eth2','nodes':'n2','spec':{'address':'10.50.0.2/16'}},"
          "{'kind':'nic','name':'eth2','nodes':'n3','spec':{'address':'10.50.0.3/16'}}");
}

static void add_hosts(void)
{
    if (w.size.hosts > 0)
        job_make(agent_of(0), draft_hosts, NULL, free,
            &(struct agent_sink){.event = sink_skips, .done = hosts_added, .fail = hosts_refused});
    wait_ms(20000);
    assert_int_equal(members_count(agent_of(2)->members), NODES + w.size.hosts);
}

/* With `distinct`, overlay i lacks host i. */
static void add_overlays(bool distinct)
{
    struct buf b = BUF_INIT;
    for (unsigned i = 0; i < w.size.overlays; i++) {
        buf_printf(&b, "%s{'kind':'overlay','name':'o%u','spec':{'underlay':'eth2'},'nodes':'%s",
            i ? "," : "", i, distinct ? "n1,n2,n3" : "all");
        for (unsigned k = 0; distinct && k < w.size.hosts; k++)
            if (k != i)
                buf_printf(&b, ",h%u", k);
        buf_add_str(&b, "'}");
    }
    apply(buf_cstr(&b));
    buf_done(&b);
    wait_ms(20000);
    for (unsigned i = 0; i < NODES; i++)
        assert_int_equal(agent_of(i)->tunnels->by_overlay.n, w.size.overlays);
}

#endif
