/* dhcp.c: see guest/core/dhcp.h.
 *
 * A client without its address is answered by broadcast, which RFC 2131, 4.1 allows. Unicast would
 * take a packet socket, with which this process could send any frame on any interface. */
#include "guest/core/dhcp.h"

#include <ctype.h>

#include "base/domain.h"
#include "guest/core/boot.h"
#include "guest/core/dhcp_options.h"
#include "guest/core/lease_events.h"
#include "guest/core/limit.h"
#include "guest/core/wire.h"

enum { DISCOVER = 1, OFFER, REQUEST, DECLINE, ACK, NAK, RELEASE, INFORM };

enum { XID_AT = 4, FLAGS_AT = 10, CIADDR_AT = 12, SIADDR_AT = 20, GIADDR_AT = 24, CHADDR_AT = 28 };
enum { FILE_AT = 108, COOKIE_AT = 236, OPTIONS_AT = 240, BOOTP_MIN = 300 };
enum { HEADER_BYTES = 28 }; /* IP and UDP */

static const uint8_t COOKIE[] = {99, 130, 83, 99};

struct request {
    const uint8_t *p, *client; /* the message; its option with the client identifier, or NULL */
    uint8_t type;
    struct mac mac;
    struct ip current, requested, server; /* family 0: not given */
    size_t packet_max;                    /* that it accepts; 0: not given */
    struct boot_client boot;
    char name[GUEST_NAME_BYTES]; /* that it may have in DNS; "": none */
};

static struct ip address_at(const uint8_t *p)
{
    return (struct ip){hex_is_zero(p, 4) ? 0 : 4, {p[0], p[1], p[2], p[3]}};
}

/* The first label, in lower case. Some clients add their domain, or a zero. */
static void read_name(const uint8_t *p, size_t n, char ret[GUEST_NAME_BYTES])
{
    size_t k = 0;
    for (; k < n && p[k] != '.' && p[k] != '\0' && k < GUEST_NAME_BYTES - 1; k++)
        ret[k] = (char)tolower(p[k]);
    ret[k] = '\0';
    if ((k < n && p[k] != '.' && p[k] != '\0') || !guest_may_claim_name(ret))
        ret[0] = '\0';
}

/* RFC 4702, 2: flags, two result codes, and the name as text or as labels. */
static void read_domain_name(const uint8_t *p, size_t n, char ret[GUEST_NAME_BYTES])
{
    enum { NAME_AT = 3, AS_LABELS = 4 };
    if (n > NAME_AT && !(p[0] & AS_LABELS))
        read_name(p + NAME_AT, n - NAME_AT, ret);
    else if (n > NAME_AT && p[NAME_AT] < n - NAME_AT)
        read_name(p + NAME_AT + 1, p[NAME_AT], ret);
}

/* Only Ethernet clients, and none behind a relay agent. */
static bool parse(const uint8_t *p, size_t n, struct request *ret)
{
    if (n < OPTIONS_AT || memcmp(p, (uint8_t[]){1, 1, sizeof(ret->mac)}, 3) != 0 ||
        memcmp(p + COOKIE_AT, COOKIE, sizeof(COOKIE)) != 0 || address_at(p + GIADDR_AT).family)
        return false;
    *ret = (struct request){.p = p, .current = address_at(p + CIADDR_AT)};
    memcpy(&ret->mac, p + CHADDR_AT, sizeof(ret->mac));
    for (size_t at = OPTIONS_AT; at < n && p[at] != OPTION_END; at++) {
        const uint8_t *option = p + at;
        if (option[0] == OPTION_PAD)
            continue;
        if (n - at < 2 || n - at - 2 < option[1])
            return false;
        if (option[0] == OPTION_TYPE && option[1] == 1)
            ret->type = option[2];
        else if (option[0] == OPTION_REQUESTED && option[1] == 4)
            ret->requested = address_at(option + 2);
        else if (option[0] == OPTION_SERVER && option[1] == 4)
            ret->server = address_at(option + 2);
        else if (option[0] == OPTION_CLIENT)
            ret->client = option;
        else if (option[0] == OPTION_HOST_NAME)
            read_name(option + 2, option[1], ret->name);
        else if (option[0] == OPTION_CLIENT_DOMAIN_NAME && !ret->name[0])
            read_domain_name(option + 2, option[1], ret->name);
        else if (option[0] == OPTION_MESSAGE_MAX && option[1] == 2)
            ret->packet_max = (size_t)option[2] << 8 | option[3];
        else
            boot_client_note(&ret->boot, option[0], option + 2, option[1]);
        at += 1 + (size_t)option[1];
    }
    return ret->type != 0;
}

struct reply {
    struct buf *b;
    size_t bytes_max;
};

/* The client's maximum includes the IP and UDP headers. Firmware does not reassemble fragments. */
static size_t reply_bytes_max(const struct request *q, const struct segment *s)
{
    size_t n = s->is.mtu && s->is.mtu < q->packet_max ? s->is.mtu : q->packet_max;
    return n > DHCP_REPLY_MAX + HEADER_BYTES ? n - HEADER_BYTES : DHCP_REPLY_MAX;
}

/* An option that is empty or does not fit is left out, and the result is false. */
static bool add_option(const struct reply *r, uint8_t code, const void *p, size_t n)
{
    if (n == 0 || r->b->n + 2 + n >= r->bytes_max)
        return false;
    buf_add(r->b, (uint8_t[]){code, (uint8_t)n}, 2);
    buf_add(r->b, p, n);
    return true;
}

static void add_number(const struct reply *r, uint8_t code, uint32_t x, size_t bytes)
{
    const uint8_t v[] = {(uint8_t)(x >> 24), (uint8_t)(x >> 16), (uint8_t)(x >> 8), (uint8_t)x};
    add_option(r, code, v + sizeof(v) - bytes, bytes);
}

static void add_servers(const struct reply *r, uint8_t code, const struct guest_servers *l)
{
    uint8_t list[4 * GUEST_SERVERS_MAX];
    size_t n = 0;
    for (size_t i = 0; i < l->n; i++)
        if (l->v[i].family == 4)
            memcpy(list + 4 * n++, l->v[i].b, 4);
    add_option(r, code, list, 4 * n);
}

static void add_network(const struct reply *r, const struct segment *s)
{
    const struct guest_servers servers = segment_name_servers(s, 4);
    add_number(r, OPTION_NETMASK, (uint32_t)(UINT64_MAX << (32 - s->is.gateway4.len)), 4);
    if (s->is.router4.family || !s->is.is_not_router)
        add_option(
            r, OPTION_ROUTER, (s->is.router4.family ? s->is.router4 : s->is.gateway4.ip).b, 4);
    if (s->is.mtu)
        add_number(r, OPTION_MTU, s->is.mtu, 2);
    add_servers(r, OPTION_NAME_SERVERS, &servers);
}

static void add_names(const struct reply *r, const struct segment *s, const struct guest_port *port)
{
    char domain[SEGMENT_DOMAIN_BYTES];
    struct buf labels = BUF_INIT;
    segment_domain_labels(s, &labels);
    add_option(r, OPTION_SEARCH, labels.p, labels.n);
    segment_domain(s, domain);
    add_option(r, OPTION_DOMAIN, domain, labels.n ? strlen(domain) : 0);
    /* Clients reject other names, some of them together with the lease. */
    if (!port->lease_s && host_name_valid(port->name))
        add_option(r, OPTION_HOST_NAME, port->name, strlen(port->name));
    buf_done(&labels);
}

/* Some clients read only the header's fields, and others only the options. The file's option ends
 * with a zero, which some firmware needs and RFC 2132, 2 tells all clients to accept. Only
 * HTTPClient is echoed: after PXEClient, firmware would ask this server for a boot menu. */
static enum guest_counter add_boot(
    const struct reply *r, const struct boot_client *client, const struct guest_boot *boot)
{
    const char *file = boot_file_for(boot, client);
    size_t n = strlen(file);
    char server[IP_TEXT];
    if (n > 0 && client->http)
        add_option(r, OPTION_VENDOR_CLASS, BOOT_HTTP_CLASS, strlen(BOOT_HTTP_CLASS));
    if (n < COOKIE_AT - FILE_AT)
        memcpy(r->b->p + FILE_AT, file, n);
    bool fits = add_option(r, OPTION_BOOT_FILE, file, n ? n + 1 : 0) || n < COOKIE_AT - FILE_AT;
    if (boot->server.family) {
        memcpy(r->b->p + SIADDR_AT, boot->server.b, 4);
        ip_format(&boot->server, server);
        add_option(r, OPTION_TFTP_SERVER, server, strlen(server));
    }
    return n == 0 ? GUEST_BOOT_NO_FILE : fits ? GUEST_BOOT_ANSWERED : GUEST_BOOT_TOO_LONG;
}

/* In the order of their importance, since the last may not fit. */
static void add_settings(const struct reply *r, const struct request *q, const struct segment *s,
    const struct port *port)
{
    bool is_firmware = boot_client_is_firmware(&q->boot);
    add_network(r, s);
    if (is_firmware || q->boot.asks) {
        enum guest_counter result = add_boot(r, &q->boot, port->boot ? port->boot : &s->is.boot);
        if (q->type == DISCOVER && (is_firmware || result != GUEST_BOOT_NO_FILE))
            segment_count(s, result);
    }
    add_servers(r, OPTION_NTP_SERVERS, &s->is.ntp);
    add_names(r, s, &port->is);
}

static void write_reply(const struct request *q, uint8_t type, const struct segment *s,
    const struct port *port, struct buf *b)
{
    const struct reply r = {b, reply_bytes_max(q, s)};
    bool leases = type != NAK && q->type != INFORM;
    buf_add(b, (uint8_t[]){2, 1, sizeof(q->mac), 0}, 4);
    buf_add(b, q->p + XID_AT, 4);
    wire_pad(b, FLAGS_AT);
    buf_add(b, q->p + FLAGS_AT, 2);
    buf_add(b, q->current.b, type == ACK ? 4 : 0);
    wire_pad(b, CIADDR_AT + 4);
    buf_add(b, port->is.address4.b, leases ? 4 : 0);
    wire_pad(b, CHADDR_AT);
    buf_add(b, &q->mac, sizeof(q->mac));
    wire_pad(b, COOKIE_AT);
    buf_add(b, COOKIE, sizeof(COOKIE));
    add_number(&r, OPTION_TYPE, type, 1);
    add_option(&r, OPTION_SERVER, s->is.gateway4.ip.b, 4);
    if (leases) {
        uint32_t given = port->is.lease_s;
        add_number(&r, OPTION_LEASE, given ? given : DHCP_LEASE_S, 4);
        add_number(&r, OPTION_RENEW, given ? given / 2 : DHCP_RENEW_S, 4);
        add_number(&r, OPTION_REBIND, given ? given - given / 4 : DHCP_REBIND_S, 4);
    }
    if (type != NAK)
        add_settings(&r, q, s, port);
    if (q->client) /* RFC 6842 */
        add_option(&r, OPTION_CLIENT, q->client + 2, q->client[1]);
    buf_add_byte(b, OPTION_END);
    wire_pad(b, BOOTP_MIN);
}

static bool is_for_another_server(const struct request *q, const struct segment *s)
{
    return q->server.family && ip_cmp(&q->server, &s->is.gateway4.ip) != 0;
}

static const struct ip *address_of(const struct request *q)
{
    return q->requested.family ? &q->requested : &q->current;
}

/* 0: no answer. */
static uint8_t decide(const struct request *q, const struct segment *s, const struct ip *address)
{
    if (q->type == DISCOVER)
        return OFFER;
    if (q->type == INFORM)
        return ip_cmp(&q->current, address) == 0 ? ACK : 0;
    if (q->type != REQUEST || is_for_another_server(q, s))
        return 0;
    return ip_cmp(address_of(q), address) == 0 ? ACK : NAK;
}

/* Some clients renew with a socket that is bound to their address, and receives no broadcast. They
 * get a copy of a NAK there, unless that address now leads elsewhere. */
static struct dhcp_recipients recipients(
    const struct table *t, const struct client *c, const struct ip *current, uint8_t type)
{
    const struct prefix *gateway = &c->segment->is.gateway4;
    if (type == ACK && ip_cmp(current, &c->port->is.address4) == 0)
        return (struct dhcp_recipients){.unicast = *current};
    if (type == NAK && prefix_contains(gateway, current) && ip_cmp(current, &gateway->ip) != 0 &&
        !table_by_address(t, c->segment, current))
        return (struct dhcp_recipients){.broadcast = true, .unicast = *current};
    return (struct dhcp_recipients){.broadcast = true};
}

static void report(
    struct table *t, const struct segment *s, const struct request *q, enum lease_event_type type)
{
    struct guest_lease_event x = {s->is.id, q->mac, type, *address_of(q)};
    memcpy(x.name, q->name, sizeof(x.name));
    lease_events_add(t, &x);
}

/* Returns whether kard is asked for a lease. */
static bool ask_for_lease(struct table *t, struct segment *s, const struct request *q, time_ms now)
{
    const struct client c = {
        s, .slot = (uint8_t)(map_hash(t->seed, &q->mac, sizeof(q->mac)) % STRANGER_SLOTS)};
    if ((q->type != DISCOVER && q->type != REQUEST) || is_for_another_server(q, s) ||
        !mac_is_unicast(&q->mac) || !client_admit(&c, PROTOCOL_DHCP, now))
        return false;
    report(t, s, q, q->type == DISCOVER ? LEASE_WANTED : LEASE_REQUESTED);
    return true;
}

static void report_use(struct table *t, const struct client *c, struct request q, uint8_t answer)
{
    bool is_its_own = ip_cmp(address_of(&q), &c->port->is.address4) == 0;
    if (q.type == REQUEST && answer == ACK) {
        report(t, c->segment, &q, LEASE_USED);
    } else if (q.type == REQUEST && is_for_another_server(&q, c->segment)) {
        q.requested = c->port->is.address4;
        report(t, c->segment, &q, LEASE_RELEASED);
    } else if ((q.type == RELEASE || q.type == DECLINE) && is_its_own) {
        report(t, c->segment, &q, q.type == RELEASE ? LEASE_RELEASED : LEASE_DECLINED);
    }
}

bool dhcp_answer(struct table *t, struct segment *s, const uint8_t *p, size_t n, time_ms now,
    struct buf *reply, struct dhcp_recipients *ret_to)
{
    struct request q;
    *ret_to = (struct dhcp_recipients){0};
    if (!parse(p, n, &q)) {
        segment_count(s, GUEST_DHCP_INVALID);
        return false;
    }
    const struct client c = {s, table_by_mac(t, s, &q.mac)};
    if (!c.port && s->is.has_leases) {
        if (ask_for_lease(t, s, &q, now))
            ret_to->waits = q.mac;
        return false;
    }
    if (!c.port || !c.port->is.address4.family) {
        segment_count(s, GUEST_DHCP_UNKNOWN);
        return false;
    }
    if (!client_admit(&c, PROTOCOL_DHCP, now))
        return false;
    if (q.type == DECLINE)
        segment_count(s, GUEST_DHCP_DECLINED);
    uint8_t type = decide(&q, s, &c.port->is.address4);
    if (c.port->is.lease_s)
        report_use(t, &c, q, type);
    if (type == 0)
        return false;
    write_reply(&q, type, s, c.port, reply);
    *ret_to = recipients(t, &c, &q.current, type);
    segment_count(s, GUEST_DHCP_ANSWERED);
    return true;
}
