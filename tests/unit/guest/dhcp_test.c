/* dhcp_test.c: what ordinary clients do not send. tests/netns/guest_server_test.sh has those. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdlib.h>

#include "base/mem.h"
#include "guest/core/dhcp.h"
#include "guest/core/lease_events.h"
#include "guest/core/limit.h"
#include "guest/core/wire.h"
#include "guest_world.h"

static struct table t;
static struct buf in, out;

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

enum { DISCOVER = 1, OFFER, REQUEST, DECLINE, ACK, NAK, RELEASE, INFORM };

/* The type of the reply, or 0. */
static int dhcp(uint8_t port, uint8_t type, const char *current, const char *requested,
    const char *server, struct dhcp_recipients *ret_to)
{
    const struct ip addresses[] = {world_ip(current), world_ip(requested), world_ip(server)};
    buf_clear(&in);
    buf_clear(&out);
    buf_add(&in, (uint8_t[12]){1, 1, 6}, 12);
    buf_add(&in, addresses[0].b, 16);
    buf_add(&in, (uint8_t[]){2, 0, 0, 0, 0, port}, 6);
    wire_pad(&in, 236);
    buf_add(&in, (uint8_t[]){99, 130, 83, 99, 53, 1, type, 50, 4}, 9);
    buf_add(&in, addresses[1].b, 4);
    buf_add(&in, (uint8_t[]){54, 4}, 2);
    buf_add(&in, addresses[2].b, 4);
    return dhcp_answer(&t, world_segment(&t, 1), in.p, in.n, 1000, &out, ret_to) ? out.p[242] : 0;
}

static void dhcp_gives_a_port_only_its_own_address(void **state)
{
    static const char all[] = "all ", own[] = "10.1.0.11", other[] = "10.1.0.12";
    static const struct {
        uint8_t port, type;
        const char *current, *requested, *server;
        int reply;
        const char *to;
    } cases[] = {
        {0x11, REQUEST, NULL, own, NULL, ACK, all},
        {0x11, REQUEST, own, NULL, NULL, ACK, own},
        {0x11, REQUEST, NULL, other, NULL, NAK, all},
        {0x11, REQUEST, other, NULL, NULL, NAK, all},
        {0x11, REQUEST, "10.1.0.99", NULL, NULL, NAK, "all 10.1.0.99"},
        {0x11, REQUEST, "10.1.0.1", NULL, NULL, NAK, all},
        {0x11, REQUEST, "10.9.0.11", NULL, NULL, NAK, all},
        {0x11, REQUEST, other, own, NULL, ACK, all},
        {0x11, REQUEST, NULL, own, "10.1.0.2"},
        {0x11, INFORM, own, NULL, NULL, ACK, own},
        {0x11, INFORM, other},
        {0x11, RELEASE, own},
        {0x11, DECLINE, NULL, own},
        {0x21, DISCOVER}, /* of another segment */
        {0x31, DISCOVER},
    };
    char text[IP_TEXT];
    struct dhcp_recipients to;
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        int reply = dhcp(cases[i].port, cases[i].type, cases[i].current, cases[i].requested,
            cases[i].server, &to);
        const char *sent = what(
            "%s%s", to.broadcast ? all : "", to.unicast.family ? ip_format(&to.unicast, text) : "");
        if (reply != cases[i].reply || (reply && strcmp(sent, cases[i].to) != 0))
            fail_msg("case %zu: reply %d", i, reply);
    }
    assert_int_equal(world_segment(&t, 1)->tenant->counters[GUEST_DHCP_DECLINED], 1);
    assert_int_equal(world_segment(&t, 1)->tenant->counters[GUEST_DHCP_UNKNOWN], 2);
}

static void each_port_has_its_own_rate(void **state)
{
    struct dhcp_recipients to;
    (void)state;
    for (int i = 0; i <= LIMIT_DHCP_BURST; i++)
        assert_int_equal(
            dhcp(0x11, DISCOVER, NULL, NULL, NULL, &to), i < LIMIT_DHCP_BURST ? OFFER : 0);
    assert_int_equal(dhcp(0x12, DISCOVER, NULL, NULL, NULL, &to), OFFER);
}

/* The reply to a DISCOVER with these options is in `out`. */
static void discover(uint8_t port, const char *options, size_t n)
{
    static time_ms now;
    struct dhcp_recipients to;
    buf_clear(&in);
    buf_clear(&out);
    buf_add(&in, (uint8_t[28]){1, 1, 6, [10] = 0x80}, 28);
    buf_add(&in, (uint8_t[]){2, 0, 0, 0, 0, port}, 6);
    wire_pad(&in, 236);
    buf_add(&in, (uint8_t[]){99, 130, 83, 99, 53, 1, DISCOVER}, 7);
    buf_add(&in, options, n);
    assert_true(dhcp_answer(&t, world_segment(&t, 1), in.p, in.n, now += 1000, &out, &to));
    assert_true(to.broadcast && out.p[10] == 0x80);
}

#define OPTIONS(text) text, sizeof(text) - 1
#define PXE "\x3c\x0ePXEClient:Arch"
#define HTTP "\x3c\x0fHTTPClient:Arch"
#define ARCH(type) "\x5d\2\0" type
#define IPXE "\x4d\4iPXE"

/* expected NULL: the reply lacks the option. */
static void expect_option(uint8_t code, const char *expected, size_t n)
{
    const uint8_t *p = out.p + 240;
    while (*p != 255 && *p != code)
        p += 2 + p[1];
    assert_int_equal(*p, expected ? code : 255);
    if (expected) {
        assert_int_equal(p[1], n);
        assert_memory_equal(p + 2, expected, n);
    }
}

static void expect_file(const char *file)
{
    assert_string_equal((char *)out.p + 108, strlen(file) < 128 ? file : "");
    expect_option(67, *file ? file : NULL, strlen(file) + 1);
}

static void each_firmware_gets_its_boot_file(void **state)
{
    static const struct {
        const char *options;
        size_t n;
        const char *file;
    } cases[] = {
        {OPTIONS(PXE), "bios.0"}, {OPTIONS(PXE ARCH("\0") "\x3d\3\0id"), "bios.0"},
        {OPTIONS(PXE ARCH("\7")), "uefi.efi"}, {OPTIONS(ARCH("\x09") PXE), "uefi.efi"},
        {OPTIONS(PXE ARCH("\x0b")), "uefi.efi"}, {OPTIONS(PXE "\x5d\2\1\7"), "bios.0"},
        {OPTIONS(HTTP ARCH("\x10")), "http://h/a.efi"},
        {OPTIONS(PXE ARCH("\7") IPXE), "http://h/script"},
        {OPTIONS("\x4d\5\4iPXE"), "http://h/script"}, {OPTIONS("\x37\2\1\x43"), "bios.0"},
        {OPTIONS("\x37\2\1\3\x3c\3PXE"), ""}, /* an operating system */
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        const char *file = cases[i].file;
        discover(0x11, cases[i].options, cases[i].n);
        expect_file(file);
        assert_memory_equal(out.p + 16, "\12\1\0\13", 4);
        assert_memory_equal(out.p + 20, *file ? "\12\1\0\5" : "\0\0\0\0", 4);
        expect_option(66, *file ? "10.1.0.5" : NULL, 8);
        expect_option(60, strstr(file, "a.efi") ? "HTTPClient" : NULL, 10);
        expect_option(42, OPTIONS("\12\1\0\5\300\0\2\173"));
    }
    assert_int_equal(
        world_segment(&t, 1)->tenant->counters[GUEST_BOOT_ANSWERED], ARRAY_LEN(cases) - 1);
}

static void set_own_file(const char *file)
{
    const struct port *p = table_by_name(&t, world_segment(&t, 1), "b");
    struct value *v = guest_port_to_value(&p->is);
    if (file)
        value_set_text(value_set(v, "boot", value_map()), "file", file);
    world_send_port(&t, v);
}

static void a_port_replaces_all_boot_settings(void **state)
{
    (void)state;
    set_own_file("tftp://h/own");
    discover(0x12, OPTIONS(PXE ARCH("\7") IPXE));
    expect_file("tftp://h/own");
    expect_option(66, NULL, 0);
    discover(0x12, OPTIONS(HTTP));
    expect_file("");
    expect_option(60, NULL, 0);
    assert_int_equal(world_segment(&t, 1)->tenant->counters[GUEST_BOOT_NO_FILE], 1);
    set_own_file(NULL);
    discover(0x12, OPTIONS(PXE));
    expect_file("bios.0");
}

static void a_boot_file_is_sent_whole_or_not_at_all(void **state)
{
    enum {
        LONGEST = 548 - 240 - 57 - 4
    }; /* beside the header, the network's options and the end */
    struct segment *s = world_segment(&t, 1);
    char file[GUEST_BOOT_FILE_BYTES + 1] = "";
    (void)state;
    s->is.announced = (struct guest_servers){
        {world_ip("10.1.0.2"), world_ip("10.1.0.3"), world_ip("10.1.0.4")}, 3};
    for (size_t n = 1; n < GUEST_BOOT_FILE_BYTES; n++) {
        file[n - 1] = 'x';
        set_own_file(file);
        discover(0x12, OPTIONS(PXE "\x39\2\5\xc0")); /* accepts 1472 bytes */
        expect_file(file);
        expect_option(12, "b", 1);
        discover(0x12, OPTIONS(PXE "\x39\2\0\1"));
        expect_file(n <= LONGEST ? file : "");
        assert_true(out.n <= DHCP_REPLY_MAX);
    }
    assert_int_equal(s->tenant->counters[GUEST_BOOT_TOO_LONG], GUEST_BOOT_FILE_BYTES - 1 - LONGEST);
    s->is.mtu = 600;
    discover(0x12, OPTIONS(PXE "\x39\2\xff\xff"));
    expect_file(file);
    assert_true(out.n <= 600 - 28);
    file[GUEST_BOOT_FILE_BYTES - 1] = 'x';
    set_own_file(file);
    discover(0x12, OPTIONS(PXE "\x39\2\5\xc0"));
    expect_file("");
}

/* --- guests without a port --- */

/* The only event, as kard reads it. Its type is LEASE_EVENT_TYPES if there is none. */
static struct guest_lease_event take_event(void)
{
    struct guest_lease_event x = {.type = LEASE_EVENT_TYPES};
    struct value *message = lease_events_message(&t);
    const struct value *list = value_get(message, "events");
    assert_true(list->n == 0 || (list->n == 1 && guest_lease_event_from_value(list->v[0], &x)));
    lease_events_sent(&t, message);
    assert_int_equal(t.events.n, 0);
    value_free(message);
    return x;
}

static void kard_learns_what_guests_ask(void **state)
{
    enum { NOTHING = LEASE_EVENT_TYPES };
    static const char own[] = "10.1.0.50", other[] = "10.1.0.11";
    static const struct {
        uint8_t port, type;
        const char *current, *requested, *server;
        int reply, event;
    } cases[] = {
        {0x60, DISCOVER, .event = LEASE_WANTED},
        {0x60, REQUEST, NULL, own, .event = LEASE_REQUESTED},
        {0x60, REQUEST, NULL, own, "10.1.0.2", .event = NOTHING},
        {0x60, RELEASE, own, .event = NOTHING},
        {0x50, DISCOVER, .reply = OFFER, NOTHING},
        {0x50, REQUEST, own, .reply = ACK, LEASE_USED},
        {0x50, REQUEST, other, .reply = NAK, NOTHING},
        {0x50, REQUEST, NULL, other, "10.1.0.2", .event = LEASE_RELEASED},
        {0x50, RELEASE, own, .event = LEASE_RELEASED},
        {0x50, RELEASE, other, .event = NOTHING},
        {0x50, DECLINE, NULL, own, .event = LEASE_DECLINED},
        {0x50, DECLINE, NULL, other, .event = NOTHING},
        {0x11, REQUEST, other, .reply = ACK, NOTHING},
    };
    struct dhcp_recipients to;
    (void)state;
    world_segment(&t, 1)->is.has_leases = true;
    world_lease(&t, 0x50, "", own, 0);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        int reply = dhcp(cases[i].port, cases[i].type, cases[i].current, cases[i].requested,
            cases[i].server, &to);
        int event = (int)take_event().type;
        if (reply != cases[i].reply || event != cases[i].event)
            fail_msg("case %zu: reply %d, event %d", i, reply, event);
    }
}

static void a_host_name_is_checked(void **state)
{
    static const struct {
        const char *options;
        size_t n;
        const char *name;
    } cases[] = {
        {OPTIONS("\14\3Web"), "web"},
        {OPTIONS("\14\4web\0"), "web"},
        {OPTIONS("\14\17web.example.org"), "web"},
        {OPTIONS("\121\6\0\0\0web"), "web"},
        {OPTIONS("\121\14\4\0\0\3web\3org\0"), "web"},
        {OPTIONS("\121\7\4\0\0\11web"), ""},
        {OPTIONS("\14\3w b"), ""},
        {OPTIONS("\14\4web-"), ""},
        {OPTIONS("\14\4WPAD"), ""},
        {OPTIONS("\14\11localhost"), ""},
        {OPTIONS("\14\100wwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwwww"), ""},
    };
    struct dhcp_recipients to;
    (void)state;
    world_segment(&t, 1)->is.has_leases = true;
    dhcp(0x60, DISCOVER, NULL, NULL, NULL, &to);
    const size_t plain = in.n;
    take_event();
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        in.n = plain;
        buf_add(&in, cases[i].options, cases[i].n);
        dhcp_answer(&t, world_segment(&t, 1), in.p, in.n, 2000 + 1000 * (time_ms)i, &out, &to);
        const struct guest_lease_event x = take_event();
        assert_int_equal(x.type, LEASE_WANTED);
        assert_string_equal(x.name, cases[i].name);
    }
}

static void invented_addresses_leave_room_for_renewals(void **state)
{
    struct guest_lease_event x = {world_id(1), {{2}}, LEASE_WANTED};
    (void)state;
    for (uint32_t i = 0; i < 2 * LEASE_WISHES_MAX; i++) {
        memcpy(x.mac.b + 2, &i, sizeof(i));
        lease_events_add(&t, &x);
    }
    assert_int_equal(t.events.n, LEASE_WISHES_MAX);
    x.type = LEASE_USED;
    lease_events_add(&t, &x);
    lease_events_add(&t, &x);
    assert_int_equal(t.events.n, LEASE_WISHES_MAX + 1);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(dhcp_gives_a_port_only_its_own_address),
        TEST(each_port_has_its_own_rate),
        TEST(each_firmware_gets_its_boot_file),
        TEST(a_port_replaces_all_boot_settings),
        TEST(a_boot_file_is_sent_whole_or_not_at_all),
        TEST(kard_learns_what_guests_ask),
        TEST(a_host_name_is_checked),
        TEST(invented_addresses_leave_room_for_renewals),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
