/* component_world.h: three agents with every feature in use, and a record of what n2 does to the
 * world around it. */
#ifndef KAR_TEST_COMPONENT_WORLD_H
#define KAR_TEST_COMPONENT_WORLD_H

#include "agent/guests/vale_driver.h"
#include "agent/overlay/learning_wire.h"
#include "agent/probe/echo.h"
#include "agent/probe/frames.h"
#include "agent/probe/guest_probe.h"
#include "agent/probe/hello.h"
#include "agent/probe/probe.h"
#include "agent/state.h"
#include "agent/tenant/guest_service_wire.h"
#include "agent_cluster.h"
#include "vale/layout.h"

enum { SUBJECT = 1, PINGS_MAX = 256 };

static struct observed {
    struct {
        size_t hellos, pings, arp_probes, beacons, duplicate_polls;
    } sent;
    size_t arp_filters, beacon_filters, learns, serves_guests, guest_table, guest_file,
        fast_switches;

    uint64_t pings[PINGS_MAX];
    size_t pings_n;
    struct ip solicited;
    bool guest_poll;
    struct vale_report report;
} seen;

static inline struct agent *subject(void)
{
    return c.node[SUBJECT].t.agent;
}

static inline bool has_address(unsigned node, const char *text)
{
    struct kernel *k = c.node[node].t.kernel;
    struct netstate s = {0};
    bool has = false;
    assert_int_equal(k->ops->dump(k, false, &s, NULL), 0);
    for (size_t i = 0; i < s.addrs.n; i++)
        has |= strcmp(ip_format(&s.addrs.v[i].prefix.ip, (char[IP_TEXT]){0}), text) == 0;
    netstate_done(&s);
    return has;
}

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wunused-parameter"

static void hello_send(void *ctx, const struct hello_frame *v, size_t n)
{
    seen.sent.hellos += n;
}

static size_t hello_receive(void *ctx, struct hello_frame v[HELLO_BATCH])
{
    return 0;
}

static void ping_start(void *ctx, uint64_t number, const struct echo_ask *ask)
{
    seen.sent.pings += strcmp(ask->link, "eth2") == 0;
    assert_true(seen.pings_n < PINGS_MAX);
    seen.pings[seen.pings_n++] = number;
}

static void frame_send(void *ctx, const struct frame *f)
{
    if (beacon_read(f, &(struct beacon){0}))
        seen.sent.beacons++;
    else
        seen.sent.arp_probes++;
}

static void watch_arp(void *ctx, const struct ip *v, size_t n)
{
    seen.arp_filters = n;
}

static bool watch_beacons(void *ctx, const uint32_t *links, size_t n)
{
    seen.beacon_filters = n;
    return true;
}

static bool frame_receive(void *ctx, enum frame_class class, struct frame *ret)
{
    return false;
}

static size_t poll_duplicates(void *ctx, struct duplicate ret[DUPLICATES_MAX])
{
    seen.sent.duplicate_polls++;
    return 0;
}

/* The gateway answers for as long as n2 has its address. */
static bool route_to(void *ctx, const struct ip *from, const struct ip *to, struct probe_route *ret)
{
    *ret = (struct probe_route){.link = "eth2"};
    ip_parse("10.50.0.254", &ret->via);
    ip_parse("10.50.0.2", &ret->source);
    return has_address(SUBJECT, "10.50.0.2");
}

static bool solicit(void *ctx, const char *link, const struct ip *source, const struct ip *target)
{
    seen.solicited = has_address(SUBJECT, "10.50.0.2") ? *target : (struct ip){0};
    return true;
}

static bool advertisement(void *ctx, char ret_link[IFNAME_BYTES], struct ip *ret_target)
{
    snprintf(ret_link, IFNAME_BYTES, "eth2");
    *ret_target = seen.solicited;
    seen.solicited = (struct ip){0};
    return ret_target->family != 0;
}

static void probe_close(void *ctx)
{
}

static int table_listen(void *ctx, bool on)
{
    seen.learns = on;
    return 0;
}

static bool table_notifications(void *ctx, size_t max, struct table_entries *ret)
{
    return true;
}

static int table_dump(void *ctx, uint32_t bridge, struct table_entries *ret)
{
    return 0;
}

static void table_write(void *ctx, const struct table_entry *v, size_t n, int *ret_errnos)
{
    memset(ret_errnos, 0, n * sizeof(*ret_errnos));
}

static bool snoop_receive(void *ctx, struct guest_frame *ret)
{
    return false;
}

static void snoop_send(void *ctx, const struct guest_frame *f)
{
}

static bool service_was_used(void *ctx)
{
    return seen.guest_table;
}

static int service_connect(void *ctx)
{
    seen.serves_guests = seen.guest_table = true;
    return 0;
}

static void service_disconnect(void *ctx, bool unused)
{
    seen.serves_guests = seen.guest_poll = false;
    seen.guest_table = !unused;
}

static int service_send(void *ctx, const struct value *message)
{
    seen.guest_poll |= strcmp(value_get_text(message, "op"), "poll") == 0;
    return 0;
}

static int service_receive(void *ctx, struct value **ret)
{
    if (!seen.guest_poll)
        return 0;
    seen.guest_poll = false;
    *ret = value_map();
    value_set_int(*ret, "protocol", GUEST_PROTOCOL);
    return 1;
}

static struct resolv_conf no_servers(void *ctx)
{
    return (struct resolv_conf){0};
}

static int service_save(void *ctx, const struct buf *lines, bool appends, struct err *e)
{
    seen.guest_file = lines != NULL;
    return 0;
}

static void switches_order(void *ctx, const struct vale_order *order)
{
    vale_layout_done(&seen.report.layout);
    seen.report = (struct vale_report){order->number};
    seen.fast_switches = order->look_only ? 0 : order->layout.n;
    for (size_t i = 0; i < order->layout.n; i++) {
        struct vale_item x = order->layout.v[i];
        x.outcome.made = true;
        vale_layout_put(&seen.report.layout, &x);
    }
}

static bool switches_report(void *ctx, struct vale_report *ret)
{
    if (seen.report.number == 0)
        return false;
    *ret = seen.report;
    seen.report = (struct vale_report){0};
    return true;
}

static int switches_check(void *ctx, const struct vale_item *sw, struct err *e)
{
    return 0;
}

#pragma GCC diagnostic pop

static inline void attach_wires(struct test_agent *t)
{
    static const struct hello_wire hello = {.send = hello_send, .receive = hello_receive};
    static const struct echo echo = {NULL, ping_start};
    static const struct frame_wire frames = {
        NULL, frame_send, watch_arp, watch_beacons, frame_receive};
    static const struct probe_wire probe = {NULL, route_to, solicit, advertisement, probe_close};
    static const struct learning_wire learning = {NULL, table_listen, table_notifications,
        table_dump, table_write, snoop_receive, snoop_send};
    static const struct guest_service_wire service = {NULL, service_was_used, service_connect,
        service_disconnect, service_send, NULL, service_receive, no_servers, service_save};
    static const struct vale_driver vale = {
        NULL, "/run/kar-vale", switches_order, switches_report, switches_check};
    t->hello = &hello;
    t->echo = &echo;
    t->frames = &frames;
    t->probe = &probe;
    t->learning = &learning;
    t->guest_service = &service;
    t->vale = &vale;
    t->duplicates = poll_duplicates;
}

/* Every ping is answered. */
static inline void run_for(time_ms ms)
{
    for (; ms > 0; ms -= 100) {
        while (seen.pings_n > 0)
            agent_echoed(subject(), seen.pings[--seen.pings_n],
                &(struct echo_answer){.heard = true, .rtt_us = 100});
        pass(100);
    }
}

/* n2 is the active exit node, and the second in the router's list. */
static inline int open_features(void **state)
{
    seen = (struct observed){0};
    open_cluster(state);
    test_agent_stop(&c.node[SUBJECT].t);
    attach_wires(&c.node[SUBJECT].t);
    node_start(&c.node[SUBJECT]);
    pass(1500);
    does(0, "change.apply",
        "{'yes':true,'docs':[{'kind':'nic','name':'eth1','nodes':'all','spec':{'address':"
        "{'n1':'192.0.2.1/24','n2':'192.0.2.2/24','n3':'192.0.2.3/24'}}},"
        "{'kind':'nic','name':'eth2','nodes':'n2','spec':"
        "{'address':['10.50.0.2/24','fd00::2/64'],'gateway':'10.50.0.254'}},"
        "{'kind':'vlan','name':'storage','nodes':'all','spec':{'parent':'eth1','tag':30}},"
        "{'kind':'vale','name':'fast','nodes':'n2'},"
        "{'kind':'switch','name':'public','nodes':['n1','n2']},"
        "{'kind':'router','name':'red','nodes':'all','spec':{'exit':'public','exit_nodes':['n2'],"
        "'address':['203.0.113.100/24'],'gateway':['203.0.113.254']}},"
        "{'kind':'overlay','name':'web','nodes':'all','spec':{'underlay':'eth1','router':'red',"
        "'vni':5001,'subnet':'10.1.0.0/24'}},"
        "{'kind':'overlay','name':'plain','nodes':'all','spec':{'underlay':'eth1'}}]}");
    run_for(5000);
    does(0, "change.apply",
        "{'yes':true,'docs':[{'op':'set','kind':'router','name':'red',"
        "'spec':{'exit_nodes':['n1','n2']}}]}");
    run_for(5000);
    return 0;
}

#endif
