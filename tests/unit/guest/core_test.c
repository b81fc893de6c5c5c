/* core_test.c: what ordinary clients do not send. tests/netns/guest_server_test.sh has those. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdlib.h>

#include "base/mem.h"
#include "guest/core/dns.h"
#include "guest/core/limit.h"
#include "guest/core/ra.h"
#include "guest/core/wire.h"
#include "guest/resolv_conf.h"
#include "guest_world.h"

enum { A = 1, NS = 2, PTR = 12, AXFR = 252, ANY = 255 };
enum { NOERROR, FORMERR, NXDOMAIN = 3, NOTIMP, REFUSED, RELAYED = -1, DROPPED = -2 };

static struct table t;
static struct buf in, out;
static struct dns_query query;

static int setup(void **state)
{
    (void)state;
    world_init(&t);
    return 0;
}

static int teardown(void **state)
{
    (void)state;
    table_done(&t);
    buf_done(&in);
    buf_done(&out);
    return 0;
}

/* --- DNS --- */

/* In `name` a comma stands for a dot inside a label. */
static void write_query(const char *name, uint16_t type)
{
    buf_clear(&in);
    buf_add(&in, (uint8_t[12]){0x12, 0x34, 1, 0, 0, 1}, 12);
    for (; *name; name += *name == '.') {
        buf_add_byte(&in, (uint8_t)strcspn(name, "."));
        for (; *name && *name != '.'; name++)
            buf_add_byte(&in, *name == ',' ? '.' : (uint8_t)*name);
    }
    buf_add_byte(&in, 0);
    wire_add16(&in, type);
    wire_add16(&in, 1);
}

static int dns(uint32_t segment)
{
    buf_clear(&out);
    enum dns_verdict v = dns_answer(
        &t, world_segment(&t, segment), in.p, in.n, false, &query, &out);
    return v == DNS_RELAY ? RELAYED : v == DNS_DROP ? DROPPED : out.p[3] & 15;
}

static void names_are_answered_relayed_or_hidden(void **state)
{
    static const struct {
        uint32_t segment;
        const char *name;
        uint16_t type;
        int result, records;
    } cases[] = {
        {1, "a.red.internal", ANY, NOERROR, 2},
        {1, "DB.RED.internal", A, NOERROR, 1},
        {1, "11.0.2.10.in-addr.arpa", PTR, NOERROR, 1},
        {1, "red.internal", A, NOERROR},
        {1, "0.1.10.in-addr.arpa", PTR, NOERROR},
        {1, "99.0.1.10.in-addr.arpa", PTR, NXDOMAIN},
        {1, "x.red.internal", A, NXDOMAIN},
        {1, "x.blue.internal", A, NXDOMAIN},
        {3, "db.red.internal", A, NXDOMAIN},
        {3, "db.blue.internal", A, NXDOMAIN},
        {3, "11.0.2.10.in-addr.arpa", PTR, REFUSED},
        {1, "a,red.internal", A, NXDOMAIN},
        {1, "ared.internal", A, NXDOMAIN},
        {1, "metadata.google.INTERNAL", A, NXDOMAIN},
        {1, "_gateway", A, NXDOMAIN},
        {1, "n1.localdomain", A, NXDOMAIN},
        {1, "1.0.0.127.in-addr.arpa", PTR, NXDOMAIN},
        {1, "x.1.0.16.172.in-addr.arpa", PTR, NXDOMAIN},
        {1, "1.0.d.f.ip6.arpa", PTR, NXDOMAIN},
        {1, "example.org", AXFR, REFUSED},
        {1, "1.0.32.172.in-addr.arpa", PTR, RELAYED},
        {1, "8.b.d.0.1.0.0.2.ip6.arpa", PTR, RELAYED},
        {1, "internal.example.org", A, RELAYED},
        {1, "org", NS, RELAYED},
        {1, "", NS, RELAYED},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        write_query(cases[i].name, cases[i].type);
        int result = dns(cases[i].segment), records = result < 0 ? 0 : out.p[7];
        if (result != cases[i].result || records != cases[i].records)
            fail_msg("%s: %d with %d records", cases[i].name, result, records);
    }
}

static void only_a_plain_question_is_relayed(void **state)
{
    static const uint8_t client_subnet[] = {
        0, 0, 41, 16, 0, 0, 0, 0x80, 0, 0, 11, 0, 8, 0, 7, 0, 1, 24, 0, 192, 0, 2};
    static const uint8_t plain_edns[] = {0, 0, 41, 1232 >> 8, 1232 & 255, 0, 0, 0x80, 0, 0, 0};
    (void)state;
    write_query("example.org", A);
    size_t question_end = in.n;
    in.p[2] = 5 << 3; /* UPDATE */
    assert_int_equal(dns(1), NOTIMP);
    in.p[2] = 0x80;
    assert_int_equal(dns(1), DROPPED);
    in.p[2] = 0;
    in.p[5] = 2;
    assert_int_equal(dns(1), FORMERR);
    in.p[5] = in.p[11] = 1;
    buf_add(&in, client_subnet, sizeof(client_subnet));
    assert_int_equal(dns(1), RELAYED);
    dns_relay_query(&query, 0xabcd, &out);
    assert_memory_equal(out.p, "\xab\xcd\1\0", 4);
    assert_int_equal(out.n, question_end + sizeof(plain_edns));
    assert_memory_equal(out.p + question_end, plain_edns, sizeof(plain_edns));
    in.p[question_end + 6] = 1; /* the version of EDNS */
    assert_int_equal(dns(1), 0);
    assert_int_equal(out.p[question_end + 5], 1); /* BADVERS */
    in.p[question_end + 2] = 16;                  /* TXT instead of OPT */
    assert_int_equal(dns(1), FORMERR);
    write_query("x", A);
    memcpy(in.p + 12, (uint8_t[]){0xc0, 3}, 2); /* points to a zero in the header */
    assert_int_equal(dns(1), FORMERR);
}

static void ports_of_one_name_come_and_go(void **state)
{
    (void)state;
    for (uint32_t i = 100; i < 103; i++)
        world_port(&t, i, 1, "web", "10.1.0.50", NULL);
    write_query("web.red.internal", A);
    for (uint32_t i = 0; i < 3; i++) {
        const object_id id = world_id(100 + (i + 1) % 3);
        assert_int_equal(dns(1), NOERROR);
        assert_int_equal(out.p[7], 3 - i);
        world_send_port(&t, guest_id_to_value(&id));
    }
    assert_int_equal(dns(1), NXDOMAIN);
    assert_int_equal(t.index.n, 4 * 3 + 1);
}

static void a_lease_never_takes_a_name_that_is_in_use(void **state)
{
    (void)state;
    world_lease(&t, 0x50, "db", "10.1.0.50", 1); /* a port of the other segment has it */
    world_lease(&t, 0x51, "web", "10.1.0.51", 9);
    world_lease(&t, 0x52, "web", "10.1.0.52", 8);
    for (int i = 0; i < 2; i++) {
        write_query(i ? "web.red.internal" : "db.red.internal", A);
        assert_int_equal(dns(1), NOERROR);
        assert_int_equal(out.p[7], 1);
        assert_int_equal(out.p[out.n - 1], i ? 52 : 11);
        write_query(i ? "51.0.1.10.in-addr.arpa" : "50.0.1.10.in-addr.arpa", PTR);
        assert_int_equal(dns(1), NXDOMAIN);
    }
}

static void some_replies_lead_to_the_next_server(void **state)
{
    enum { QR = 0x80, AA = 4, TC = 2, RA = 0x80, SERVFAIL = 2 };
    static const struct {
        uint8_t flags[2], questions;
        enum dns_outcome outcome;
    } cases[] = {
        {{QR, RA | NOERROR}, 1, DNS_ANSWERED},
        {{QR, RA | NXDOMAIN}, 1, DNS_ANSWERED},
        {{QR | AA}, 1, DNS_ANSWERED},
        {{QR | TC}, 1, DNS_ANSWERED},
        {{QR}, 1, DNS_DECLINED},
        {{QR, RA | SERVFAIL}, 1, DNS_DECLINED},
        {{QR, RA | NOTIMP}, 1, DNS_DECLINED},
        {{QR, REFUSED}, 0, DNS_DECLINED},
        {{QR, NXDOMAIN}, 0, DNS_PENDING},
    };
    (void)state;
    write_query("example.org", A);
    assert_int_equal(dns(1), RELAYED);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        memcpy(in.p + 2, cases[i].flags, 2);
        in.p[5] = cases[i].questions;
        if (dns_relay_reply(&query, query.id, in.p, in.n, &out) != cases[i].outcome)
            fail_msg("case %zu", i);
    }
}

/* --- upstream servers --- */

#define TWO "nameserver 192.0.2.1\nnameserver\t192.0.2.2 # the fallback\n"

/* Each attempt of a query that gets no reply, as SERVER:SECONDS. */
static const char *attempts(struct upstreams *u, const char *resolv_conf, bool tcp, time_ms now)
{
    char *text = mem_strdup(resolv_conf);
    const struct resolv_conf c = resolv_conf_parse(text, RESOLV_CONF_SERVERS_USED);
    const struct guest_segment s = {.upstream = c.servers, .retry = c.retry};
    struct upstream_attempt a = {0};
    free(text);
    buf_clear(&out);
    for (; upstream_next(u, &s, tcp, now, &a); upstream_timed_out(u, &a))
        buf_printf(&out, "%s%u:%d", out.n ? " " : "", a.server, (int)(a.until - now) / 1000);
    return buf_cstr(&out);
}

static void servers_are_asked_as_resolv_conf_says(void **state)
{
    static const struct {
        const char *text, *first, *second;
    } cases[] = {
        {"nameserver\noptions\n#nameserver 192.0.2.1\nnameserver x", ""},
        {TWO ";options rotate", "0:5 1:5 0:5 1:5"},
        {TWO "nameserver ::3\nnameserver ::4\noptions attempts:1", "0:5 1:3 2:6"},
        {TWO "options ndots:2 timeout:1\noptions rotate attempts:1\r\n", "0:1 1:1", "1:1 0:1"},
        {"nameserver ::3\noptions timeout:999 attempts:0", "0:30"},
        {"nameserver ::3\noptions timeout:-1 attempts:99", "0:1 0:1 0:1 0:1 0:1"},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct upstreams u = {0};
        assert_string_equal(attempts(&u, cases[i].text, false, 1), cases[i].first);
        assert_string_equal(attempts(&u, cases[i].text, false, 1),
            cases[i].second ? cases[i].second : cases[i].first);
    }
}

static void a_silent_server_keeps_its_place_with_less_time(void **state)
{
    const time_ms later = 1 + UPSTREAM_RECHECK_MS;
    struct upstreams u = {0};
    (void)state;
    for (int i = 0; i < UPSTREAM_SILENT_TIMEOUTS; i++)
        assert_string_equal(attempts(&u, TWO, true, 1), "0:5 1:5");
    assert_string_equal(attempts(&u, TWO, false, 1), "0:2 1:5 0:5 1:5");
    assert_string_equal(attempts(&u, TWO, false, UPSTREAM_SILENT_GAP_MS), "1:5 0:5 1:5");
    assert_string_equal(attempts(&u, TWO, true, later), "0:5 1:5");
    assert_string_equal(attempts(&u, TWO, true, later), "0:2 1:5");
    upstream_replied(&u, &(struct upstream_attempt){.server = 0}, later + 1);
    for (int i = 0; i <= UPSTREAM_SILENT_TIMEOUTS; i++) /* it has answered others meanwhile */
        assert_string_equal(attempts(&u, TWO, true, later), "0:5 1:5");
}

/* --- router advertisements --- */

static void an_advertisement_has_its_options(void **state)
{
    static const char expected[] = "8600000000002328"
                                   "0000000000000000"
                                   "030440c000015180"
                                   "0001518000000000"
                                   "fd00000100000000"
                                   "0000000000000000"
                                   "05010000000005aa"
                                   "1903000000015180"
                                   "fd00000100000000"
                                   "0000000000000001"
                                   "1f03000000015180"
                                   "0372656408696e74"
                                   "65726e616c000000";
    char text[sizeof(expected)];
    (void)state;
    ra_write(world_segment(&t, 1), false, &out);
    assert_int_equal(2 * out.n, strlen(expected));
    assert_string_equal(hex_encode(out.p, out.n, text), expected);
}

static bool withdraws_first_subnet(uint32_t segment)
{
    char text[1024];
    buf_clear(&out);
    ra_write(world_segment(&t, segment), false, &out);
    hex_encode(out.p, out.n, text);
    bool prefix = strstr(text, "030440c0000000000000000000000000fd000001") != NULL;
    assert_int_equal(
        strstr(text, "1903000000000000fd000001") != NULL, prefix); /* its name server */
    return prefix;
}

static void renumber(uint32_t segment, const char *gateway)
{
    struct guest_segment is = world_segment(&t, segment)->is;
    is.gateway6 = (struct prefix){world_ip(gateway), 64};
    world_send(&t, "segment", guest_segment_to_value(&is));
}

static void a_former_prefix_is_withdrawn_for_a_day(void **state)
{
    (void)state;
    renumber(1, "fd00:9::1");
    assert_true(withdraws_first_subnet(1));
    renumber(1, "fd00:1::1");
    assert_false(withdraws_first_subnet(1));
    renumber(2, "fd00:2::1");
    world_port(&t, 0x11, 2, "a", "10.2.0.12", NULL);
    for (time_ms hour = 0; hour <= 24; hour++) {
        ra_schedule(world_segment(&t, 2), true, 0, hour * 3600000);
        assert_int_equal(withdraws_first_subnet(2), hour < 24);
    }
}

static void solicitations_are_checked_and_multicasts_spaced(void **state)
{
    static const uint8_t solicitation[16] = {133, [8] = 1, 1}, endless[16] = {133, [8] = 1, 0};
    const struct ip guest = world_ip("fe80::ff:fe00:11"), none = world_ip("::"),
                    far = world_ip("2001:db8::1");
    struct segment *s = world_segment(&t, 1);
    (void)state;
    for (int i = 0; i < 3; i++)
        ra_schedule(s, true, 0, 1000);
    assert_true(ra_solicited(&t, s, &guest, 255, solicitation, 16, 1000));
    assert_false(ra_solicited(&t, s, &guest, 254, solicitation, 16, 1000));
    assert_false(ra_solicited(&t, s, &guest, 255, endless, 16, 1000));
    assert_false(ra_solicited(&t, s, &far, 255, solicitation, 16, 1000));
    assert_false(ra_solicited(&t, s, &none, 255, solicitation, 16, 1000));
    assert_int_equal(s->advertise_at, 201000);
    assert_false(ra_solicited(&t, s, &none, 255, solicitation, 8, 1000));
    assert_int_equal(s->advertise_at, 4000);
}

/* --- limits --- */

static unsigned admitted(const char *from, unsigned n, time_ms now)
{
    const struct ip ip = world_ip(from);
    struct client c;
    unsigned passed = 0;
    while (n-- > 0)
        passed += client_by_address(&t, world_segment(&t, 1), &ip, &c) &&
                  client_admit(&c, PROTOCOL_DNS, now);
    return passed;
}

static void a_port_has_one_rate_for_all_its_addresses(void **state)
{
    unsigned strangers = 0;
    (void)state;
    assert_int_equal(admitted("10.1.0.11", 1000, 1000), LIMIT_DNS_BURST);
    assert_int_equal(admitted("fd00:1::ff:fe00:11", 1, 1000), 0);
    assert_int_equal(admitted("fe80::ff:fe00:11", 1, 1000), 0);
    assert_int_equal(admitted("10.1.0.11", 1000, 2000), LIMIT_DNS_PER_S);
    assert_int_equal(admitted("192.0.2.1", 1, 2000), 0);
    for (unsigned i = 0; i < 10000; i++)
        strangers += admitted(what("fd00:1::%x", i), 1, 2000);
    assert_int_equal(strangers, LIMIT_STRANGERS * LIMIT_DNS_BURST);
    assert_int_equal(admitted("10.1.0.12", 1, 2000), 1);
}

static void a_tenant_keeps_its_reserve(void **state)
{
    const struct quota_limits limits = {.client = 2, .tenant = 3, .reserved = 1, .all = 3};
    struct segment *red = world_segment(&t, 1), *blue = world_segment(&t, 3);
    const struct client a = {red, table_by_name(&t, red, "a")},
                        b = {red, table_by_name(&t, red, "b")},
                        x = {blue, table_by_name(&t, blue, "x")};
    const struct {
        const struct client *client;
        bool gets;
    } steps[] = {
        {&a, true}, {&a, true}, {&a, false}, {&b, true}, {&b, false}, {&x, true}, {&x, false}};
    struct quota_ticket tickets[ARRAY_LEN(steps)];
    struct quota q = {0};
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(steps); i++)
        assert_int_equal(quota_take(&q, &limits, steps[i].client, &tickets[i]), steps[i].gets);
    for (size_t i = 0; i < ARRAY_LEN(steps); i++)
        if (steps[i].gets)
            quota_release(&q, &tickets[i]);
    assert_int_equal(q.held.n + q.all, 0);
    quota_done(&q);
}

static void a_guest_with_many_addresses_leaves_room(void **state)
{
    const struct quota_limits *all[] = {&QUOTA_RELAYS, &QUOTA_CONNECTIONS};
    struct segment *red = world_segment(&t, 1);
    struct quota_ticket ticket;
    (void)state;
    for (size_t k = 0; k < ARRAY_LEN(all); k++) {
        struct quota q = {0};
        for (unsigned i = 0; i < 10000; i++)
            quota_take(&q, all[k], &(struct client){red, .slot = i % STRANGER_SLOTS}, &ticket);
        assert_int_equal(q.all, all[k]->strangers);
        assert_true(
            quota_take(&q, all[k], &(struct client){red, table_by_name(&t, red, "b")}, &ticket));
        quota_done(&q);
    }
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(names_are_answered_relayed_or_hidden),
        TEST(only_a_plain_question_is_relayed),
        TEST(ports_of_one_name_come_and_go),
        TEST(a_lease_never_takes_a_name_that_is_in_use),
        TEST(an_advertisement_has_its_options),
        TEST(solicitations_are_checked_and_multicasts_spaced),
        TEST(a_port_has_one_rate_for_all_its_addresses),
        TEST(some_replies_lead_to_the_next_server),
        TEST(servers_are_asked_as_resolv_conf_says),
        TEST(a_silent_server_keeps_its_place_with_less_time),
        TEST(a_former_prefix_is_withdrawn_for_a_day),
        TEST(a_guest_with_many_addresses_leaves_room),
        TEST(a_tenant_keeps_its_reserve),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
