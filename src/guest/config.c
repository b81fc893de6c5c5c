/* config.c: see guest/config.h. */
#include "guest/config.h"

#include <stdio.h>
#include <strings.h>

#include "base/domain.h"
#include "base/mem.h"

_Static_assert(sizeof(struct guest_segment) ==
                   offsetof(struct guest_segment, boot) + sizeof(struct guest_boot),
    "memcmp compares segments");

enum { TIMEOUT_MAX_S = 30, ATTEMPTS_MAX = 5 };

struct value *guest_id_to_value(const object_id *id)
{
    struct value *v = value_map();
    value_set_text(v, "id", ID_TEXT(id));
    return v;
}

bool guest_id_from_text(const char *text, object_id *ret)
{
    return text && hex_decode(text, ret->b, sizeof(ret->b)) == 0;
}

static uint8_t clamp(int64_t x, uint8_t max)
{
    return (uint8_t)(x < 1 ? 1 : x > max ? max : x);
}

struct guest_retry guest_retry_of(int64_t timeout_s, int64_t attempts, bool rotate)
{
    return (struct guest_retry){
        clamp(timeout_s, TIMEOUT_MAX_S), clamp(attempts, ATTEMPTS_MAX), rotate};
}

void guest_servers_add(struct guest_servers *l, const struct ip *server)
{
    for (size_t i = 0; i < l->n; i++)
        if (ip_cmp(&l->v[i], server) == 0)
            return;
    if (l->n < GUEST_SERVERS_MAX)
        l->v[l->n++] = *server;
}

unsigned guest_segment_sockets(const struct guest_segment *s)
{
    const unsigned v4 = 1U << GUEST_SOCKET_DHCP | 1U << GUEST_SOCKET_UDP4 | 1U << GUEST_SOCKET_TCP4;
    const unsigned v6 = 1U << GUEST_SOCKET_RA | 1U << GUEST_SOCKET_UDP6 | 1U << GUEST_SOCKET_TCP6;
    return (s->gateway4.ip.family ? v4 : 0) | (s->gateway6.ip.family ? v6 : 0);
}

bool guest_segment_same_sockets(const struct guest_segment *a, const struct guest_segment *b)
{
    return a->link == b->link && a->is_steered == b->is_steered && ID_EQ(&a->router, &b->router) &&
           ip_cmp(&a->gateway4.ip, &b->gateway4.ip) == 0 &&
           ip_cmp(&a->gateway6.ip, &b->gateway6.ip) == 0;
}

static void set_servers(struct value *to, const char *key, const struct guest_servers *l)
{
    char text[IP_TEXT];
    struct value *list = value_set(to, key, value_list());
    for (size_t i = 0; i < l->n; i++)
        value_add(list, value_text(ip_format(&l->v[i], text)));
}

static void get_servers(const struct value *from, const char *key, struct guest_servers *ret)
{
    const struct value *list = value_get(from, key);
    struct ip ip;
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
        if (value_is(list->v[i], VALUE_TEXT) && ip_parse(list->v[i]->s, &ip) == 0)
            guest_servers_add(ret, &ip);
}

static bool get_name(const struct value *from, const char *key, char ret[GUEST_NAME_BYTES])
{
    const char *text = value_get_text(from, key);
    return text && text[0] && snprintf(ret, GUEST_NAME_BYTES, "%s", text) < GUEST_NAME_BYTES;
}

static bool get_prefix(const struct value *from, const char *key, int family, struct prefix *ret)
{
    const char *text = value_get_text(from, key);
    return !text || (prefix_parse(text, ret) == 0 && ret->ip.family == family);
}

static bool get_ip(const struct value *from, const char *key, int family, struct ip *ret)
{
    const char *text = value_get_text(from, key);
    return !text || (ip_parse(text, ret) == 0 && ret->family == family);
}

static const char *const boot_files[GUEST_BOOT_FILES] = {"file", "uefi", "http", "ipxe"};

void guest_boot_to_value(const struct guest_boot *boot, struct value *to)
{
    char text[IP_TEXT];
    if (hex_is_zero((const uint8_t *)boot, sizeof(*boot)))
        return;
    struct value *v = value_set(to, "boot", value_map());
    if (boot->server.family)
        value_set_text(v, "server", ip_format(&boot->server, text));
    for (size_t i = 0; i < GUEST_BOOT_FILES; i++)
        if (boot->files[i][0])
            value_set_text(v, boot_files[i], boot->files[i]);
}

bool guest_boot_from_value(const struct value *from, struct guest_boot *ret)
{
    const struct value *v = value_get(from, "boot");
    *ret = (struct guest_boot){0};
    if (!get_ip(v, "server", 4, &ret->server))
        ret->server = (struct ip){0};
    for (size_t i = 0; i < GUEST_BOOT_FILES; i++)
        guest_boot_set_file(ret, i, value_get_text(v, boot_files[i]));
    return v != NULL;
}

void guest_boot_set_file(struct guest_boot *boot, size_t which, const char *file)
{
    if (file && strlen(file) < GUEST_BOOT_FILE_BYTES)
        memcpy(boot->files[which], file, strlen(file) + 1);
}

struct value *guest_segment_to_value(const struct guest_segment *s)
{
    char text[PREFIX_TEXT];
    struct value *v = guest_id_to_value(&s->id);
    value_set_text(v, "router", ID_TEXT(&s->router));
    value_set_text(v, "router_name", s->router_name);
    value_set_int(v, "link", s->link);
    value_set_int(v, "mtu", s->mtu);
    if (s->gateway4.ip.family)
        value_set_text(v, "gateway4", prefix_format(&s->gateway4, text));
    if (s->gateway6.ip.family)
        value_set_text(v, "gateway6", prefix_format(&s->gateway6, text));
    if (s->router4.family)
        value_set_text(v, "router4", ip_format(&s->router4, text));
    value_set_bool(v, "is_not_router", s->is_not_router);
    value_set_bool(v, "has_leases", s->has_leases);
    value_set_bool(v, "is_steered", s->is_steered);
    set_servers(v, "announced", &s->announced);
    set_servers(v, "upstream", &s->upstream);
    value_set_bool(v, "upstream_is_hosts", s->upstream_is_hosts);
    value_set_int(v, "timeout_s", s->retry.timeout_s);
    value_set_int(v, "attempts", s->retry.attempts);
    value_set_bool(v, "rotate", s->retry.rotate);
    if (s->ntp.n)
        set_servers(v, "ntp", &s->ntp);
    guest_boot_to_value(&s->boot, v);
    return v;
}

bool guest_segment_from_value(const struct value *v, struct guest_segment *ret)
{
    *ret = (struct guest_segment){.link = (uint32_t)value_get_int(v, "link", 0),
        .mtu = (uint32_t)value_get_int(v, "mtu", 0),
        .is_not_router = value_get_bool(v, "is_not_router", false),
        .has_leases = value_get_bool(v, "has_leases", false),
        .is_steered = value_get_bool(v, "is_steered", false),
        .upstream_is_hosts = value_get_bool(v, "upstream_is_hosts", true)};
    ret->retry = guest_retry_of(value_get_int(v, "timeout_s", GUEST_RETRY_DEFAULT.timeout_s),
        value_get_int(v, "attempts", GUEST_RETRY_DEFAULT.attempts),
        value_get_bool(v, "rotate", false));
    get_servers(v, "announced", &ret->announced);
    get_servers(v, "upstream", &ret->upstream);
    get_servers(v, "ntp", &ret->ntp);
    (void)guest_boot_from_value(v, &ret->boot);
    return guest_id_from_text(value_get_text(v, "id"), &ret->id) &&
           guest_id_from_text(value_get_text(v, "router"), &ret->router) &&
           get_name(v, "router_name", ret->router_name) &&
           get_prefix(v, "gateway4", 4, &ret->gateway4) &&
           get_prefix(v, "gateway6", 6, &ret->gateway6) && get_ip(v, "router4", 4, &ret->router4);
}

struct value *guest_port_to_value(const struct guest_port *p)
{
    char text[IP_TEXT];
    struct value *v = guest_id_to_value(&p->id);
    value_set_text(v, "segment", ID_TEXT(&p->segment));
    if (p->name[0])
        value_set_text(v, "name", p->name);
    if (p->lease_s) {
        value_set_int(v, "lease_s", p->lease_s);
        value_set_int(v, "named_at", p->named_at);
    }
    value_set_text(v, "mac", mac_format(&p->mac, text));
    if (p->address4.family)
        value_set_text(v, "address4", ip_format(&p->address4, text));
    if (p->address6.family)
        value_set_text(v, "address6", ip_format(&p->address6, text));
    return v;
}

bool guest_port_from_value(const struct value *v, struct guest_port *ret)
{
    const char *mac = value_get_text(v, "mac");
    *ret = (struct guest_port){.lease_s = (uint32_t)value_get_int(v, "lease_s", 0),
        .named_at = (uint32_t)value_get_int(v, "named_at", 0)};
    return guest_id_from_text(value_get_text(v, "id"), &ret->id) &&
           guest_id_from_text(value_get_text(v, "segment"), &ret->segment) &&
           (!value_get(v, "name") || get_name(v, "name", ret->name)) && mac &&
           mac_parse(mac, &ret->mac) == 0 && get_ip(v, "address4", 4, &ret->address4) &&
           get_ip(v, "address6", 6, &ret->address6);
}

bool guest_may_claim_name(const char *name)
{
    static const char *const reserved[] = {"localhost", "wpad", "isatap", "metadata"};
    for (size_t i = 0; i < ARRAY_LEN(reserved); i++)
        if (strcasecmp(name, reserved[i]) == 0)
            return false;
    return host_name_valid(name);
}

struct value *guest_lease_event_to_value(const struct guest_lease_event *x)
{
    char text[IP_TEXT];
    struct value *v = guest_id_to_value(&x->segment);
    value_set_text(v, "mac", mac_format(&x->mac, text));
    value_set_int(v, "type", x->type);
    if (x->address.family)
        value_set_text(v, "address", ip_format(&x->address, text));
    if (x->name[0])
        value_set_text(v, "name", x->name);
    return v;
}

bool guest_lease_event_from_value(const struct value *v, struct guest_lease_event *ret)
{
    const char *mac = value_get_text(v, "mac");
    int64_t type = value_get_int(v, "type", -1);
    if (type < 0 || type >= LEASE_EVENT_TYPES)
        return false;
    *ret = (struct guest_lease_event){.type = (enum lease_event_type)type};
    return guest_id_from_text(value_get_text(v, "id"), &ret->segment) && mac &&
           mac_parse(mac, &ret->mac) == 0 && mac_is_unicast(&ret->mac) &&
           get_ip(v, "address", 4, &ret->address) &&
           (!value_get(v, "name") ||
               (get_name(v, "name", ret->name) && guest_may_claim_name(ret->name)));
}
