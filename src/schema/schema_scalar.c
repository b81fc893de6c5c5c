/* schema_scalar.c: what each type of a single value accepts, and its normal form.
 *
 * Knows nothing of the spec around the value (schema_check.c). */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/addr.h"
#include "base/domain.h"
#include "base/id.h"
#include "base/mem.h"
#include "base/name.h"
#include "base/nearest.h"
#include "base/pci.h"
#include "base/utf8.h"
#include "schema/annotation.h"
#include "schema/hop.h"
#include "schema/pool.h"
#include "schema/respell.h"
#include "schema/schema_walk.h"
#include "schema/target.h"

enum { VLAN_LAST = 4094, PORT_RANGES_MAX = 256 };

/* Digits only, no sign, no leading zero, at most max. */
static bool uint_parse(const char *s, uint64_t max, uint64_t *ret)
{
    uint64_t x = 0;
    if (!*s || (*s == '0' && s[1]))
        return false;
    for (; *s; s++) {
        if (*s < '0' || *s > '9')
            return false;
        uint64_t digit = (uint64_t)(*s - '0');
        if (x > (max - digit) / 10)
            return false;
        x = x * 10 + digit;
    }
    *ret = x;
    return true;
}

int schema_range_parse(const char *text, uint64_t min, uint64_t max, struct uint_range *ret_range)
{
    char first[24];
    struct uint_range r;
    const char *dash = strchr(text, '-');
    size_t n = dash ? (size_t)(dash - text) : strlen(text);
    if (n >= sizeof(first))
        return -ERR_SYNTAX;
    memcpy(first, text, n);
    first[n] = 0;
    if (!uint_parse(first, max, &r.first) || !uint_parse(dash ? dash + 1 : first, max, &r.last))
        return -ERR_SYNTAX;
    if (r.first < min || r.first > r.last)
        return -ERR_SYNTAX;
    *ret_range = r;
    return 0;
}

static struct value *check_bool(struct check *c, const struct field *f, const struct value *v)
{
    static const char *const yes[] = {"true", "yes", "on"}, *const no[] = {"false", "no", "off"};
    if (v->type == VALUE_BOOL)
        return value_clone(v);
    for (size_t i = 0; v->type == VALUE_TEXT && i < ARRAY_LEN(yes); i++) {
        if (strcasecmp(v->s, yes[i]) == 0)
            return value_bool(true);
        if (strcasecmp(v->s, no[i]) == 0)
            return value_bool(false);
    }
    return check_wrong_type(c, f, v);
}

/* 0x6e and 0o156, as YAML 1.2 and most languages write them. */
static bool based_parse(const char *s, uint64_t *ret)
{
    bool hex = strncasecmp(s, "0x", 2) == 0;
    size_t n = strlen(s);
    if ((!hex && strncmp(s, "0o", 2) != 0) || n < 3 || n > 12 ||
        s[2 + strspn(s + 2, hex ? "0123456789abcdefABCDEF" : "01234567")])
        return false;
    *ret = strtoull(s + 2, NULL, hex ? 16 : 8);
    return true;
}

/* Whether a value is a whole number, written as one or as text: 110, "110", 0x6e, +110, and 110.0,
 * which is how spreadsheets and JavaScript's kin keep one. 1.000 is a thousand to some. */
static bool value_to_int(const struct value *v, int64_t *ret)
{
    char digits[24];
    uint64_t x;
    if (v->type == VALUE_INT) {
        *ret = v->i;
        return true;
    }
    if (v->type != VALUE_TEXT)
        return false;
    const char *s = v->s + (v->s[0] == '+' && v->s[1] != '0');
    size_t n = strlen(s);
    if (n >= sizeof(digits))
        return false;
    memcpy(digits, s, n + 1);
    if (n > 2 && strcmp(digits + n - 2, ".0") == 0)
        digits[n - 2] = 0;
    if (!uint_parse(digits, INT64_MAX, &x) && !based_parse(s, &x))
        return false;
    *ret = (int64_t)x;
    return true;
}

static struct value *check_uint(struct check *c, const struct field *f, const struct value *v)
{
    int64_t i;
    if (!value_to_int(v, &i))
        return check_wrong_type(c, f, v);
    if (i < 0 || (uint64_t)i < f->range.min || (uint64_t)i > f->range.max)
        return check_refuse(c, f, ERR_FIELD_RANGE,
            what("%s %" PRId64 " is out of range", f->name, i),
            why("the valid range is %" PRIu64 " to %" PRIu64 "%s%s", f->range.min, f->range.max,
                f->unit ? " " : "", f->unit ? f->unit : ""),
            "choose a number in that range");
    return value_int(i);
}

/* TCP and UDP are refused, because protocol=udp,53 would open every UDP port. */
static struct value *check_ip_protocol(
    struct check *c, const struct field *f, const struct value *v)
{
    int64_t i;
    if (!value_to_int(v, &i) || i < 0 || i > UINT8_MAX)
        return check_uint(c, f, v);
    const char *member = ip_protocol_member((unsigned)i);
    if (member)
        return check_refuse(c, f, ERR_FIELD_RANGE,
            what("%s cannot be %" PRId64 " (%s)", f->name, i, IP_PROTOCOL_TEXT((unsigned)i)),
            "TCP, UDP and ICMP have their own members in a rule",
            strcmp(member, "icmp") == 0
                ? "write icmp, which allows ICMP and ICMPv6"
                : what("write %s=PORT, or %s=any for all ports", member, member));
    if (ip_protocol_is_extension((unsigned)i))
        return check_refuse(c, f, ERR_FIELD_RANGE, what("%s cannot be %" PRId64, f->name, i),
            "it is an IPv6 extension header, and rules match the protocol that follows it",
            "name that protocol; to allow all protocols, give the rule only peers");
    return value_int(i);
}

/* Labels and users are often numbers or words that YAML takes for something else. */
static struct value *check_text(struct check *c, const struct field *f, const struct value *v)
{
    if (v->type == VALUE_INT)
        return value_printf("%" PRId64, v->i);
    if (v->type == VALUE_BOOL)
        return value_text(v->b ? "true" : "false");
    if (v->type != VALUE_TEXT)
        return check_wrong_type(c, f, v);
    if (v->s_n > f->range.max)
        return check_refuse(c, f, ERR_FIELD_RANGE, what("%s is %zu bytes long", f->name, v->s_n),
            why("the limit is %" PRIu64 " bytes", f->range.max), "shorten the value");
    if (v->s_n == 0 || !utf8_printable(v->s, v->s_n))
        return check_refuse(c, f, ERR_FIELD_TYPE, what("%s cannot be %s", f->name, SHOWN(v)),
            "the value must be one line of printable text", "correct the value");
    return value_clone(v);
}

/* An empty one is unset. A folded block of YAML ends with a line break. */
static struct value *check_annotation(struct check *c, const struct field *f, const struct value *v)
{
    size_t n = v->s_n;
    while (n > 0 && (v->s[n - 1] == '\n' || v->s[n - 1] == ' '))
        n--;
    struct value *line = value_text_n(v->s, n), *out = n > 0 ? check_text(c, f, line) : NULL;
    value_free(line);
    return out;
}

static struct value *check_enum(struct check *c, const struct field *f, const struct value *v)
{
    struct nearest near = {.word = v->type == VALUE_TEXT ? v->s : ""};
    struct buf all = BUF_INIT;
    /* YAML 1.1 reads on and off as booleans, so that its tools write true and false for them. */
    const char *word = v->type != VALUE_BOOL ? near.word : v->b ? "on" : "off";
    for (const char *const *of = f->of; *of; of++) {
        if (strcasecmp(word, *of) == 0) {
            buf_done(&all);
            return value_text(*of);
        }
        nearest_try(&near, *of);
        buf_printf(&all, "%s%s", all.n ? ", " : "", *of);
    }
    check_fail(c, v->type == VALUE_TEXT ? ERR_FIELD_RANGE : ERR_FIELD_TYPE,
        what("%s cannot be %s", f->name, SHOWN(v)), why("the valid values are: %s", buf_cstr(&all)),
        near.best ? fix("did you mean %s?", near.best) : fix("choose one of the valid values"));
    buf_done(&all);
    return NULL;
}

static struct value *check_mac(struct check *c, const struct field *f, const struct value *v)
{
    struct mac m;
    char text[MAC_TEXT], digits[24] = "";
    if (v->type == VALUE_INT) /* 525400123456: a number until the field is known */
        snprintf(digits, sizeof(digits), "%" PRId64, v->i);
    if (mac_parse(v->type == VALUE_TEXT ? v->s : digits, &m) < 0)
        return check_wrong_type(c, f, v);
    if (!mac_is_unicast(&m))
        return check_refuse(c, f, ERR_FIELD_RANGE,
            what("%s %s is not a unicast MAC address", f->name, v->s),
            "the first byte is odd (multicast), or all bytes are zero",
            "use an even first byte such as 52:54:00:12:34:56");
    return value_text(mac_format(&m, text));
}

/* An address that can stand for one host, or the reason why not. */
static const char *ip_is_no_host(const struct ip *a)
{
    if (ip_is_mapped(a))
        return "IPv4-mapped addresses are not supported: remove the prefix ::ffff:";
    return ip_is_multicast(a) || hex_is_zero(a->b, sizeof(a->b))
               ? "the address is multicast or unspecified"
               : NULL;
}

/* 10.1.0.0/24 would mean the whole subnet to its author. */
static struct value *check_guest_prefix(
    struct check *c, const struct field *f, const struct prefix *p)
{
    char text[PREFIX_TEXT];
    const struct prefix net = prefix_network(p);
    if (ip_is_no_host(&p->ip) || (p->len + 2U <= ip_bits(&p->ip) && prefix_cmp(&net, p) == 0))
        return check_refuse(c, f, ERR_FIELD_RANGE,
            what("%s %s is not a host address", f->name, prefix_format(p, text)),
            ip_is_no_host(&p->ip) ? ip_is_no_host(&p->ip) : "it is the address of a whole subnet",
            "use a single unicast address of the guest");
    return value_text(c->keeps_lengths ? prefix_format(p, text) : ip_format(&p->ip, text));
}

static struct value *check_ip(struct check *c, const struct field *f, const struct value *v)
{
    struct ip a;
    struct prefix p;
    char text[IP_TEXT];
    if (v->type == VALUE_TEXT && field_is_guest_address(f) && prefix_parse(v->s, &p) == 0)
        return check_guest_prefix(c, f, &p);
    if (v->type != VALUE_TEXT || ip_parse(v->s, &a) < 0)
        return check_wrong_type(c, f, v);
    const char *reason = ip_is_no_host(&a);
    if (reason)
        return check_refuse(c, f, ERR_FIELD_RANGE,
            what("%s %s is not a host address", f->name, v->s), reason,
            "use a unicast host address");
    return value_text(ip_format(&a, text));
}

static struct value *check_domain(struct check *c, const struct field *f, const struct value *v)
{
    return v->type == VALUE_TEXT && domain_valid(v->s) ? value_clone(v) : check_wrong_type(c, f, v);
}

static struct value *check_prefix(struct check *c, const struct field *f, const struct value *v)
{
    struct prefix p;
    struct ip plain;
    char text[PREFIX_TEXT];
    if (v->type == VALUE_TEXT && ip_parse(v->s, &plain) == 0)
        return check_refuse(c, f, ERR_FIELD_TYPE, what("%s %s has no prefix length", f->name, v->s),
            "the prefix length defines the subnet",
            what("add a prefix length, for example %s/%d", v->s, plain.family == 4 ? 24 : 64));
    if (v->type != VALUE_TEXT || prefix_parse(v->s, &p) < 0)
        return check_wrong_type(c, f, v);
    const char *reason = p.len == 0 ? "the prefix length is 0" : ip_is_no_host(&p.ip);
    if (reason)
        return check_refuse(c, f, ERR_FIELD_RANGE,
            what("%s %s is not a host address", f->name, v->s), reason,
            "use a unicast host address");
    struct prefix net = prefix_network(&p);
    if (p.len + 2u <= ip_bits(&p.ip) && prefix_cmp(&net, &p) == 0)
        return check_refuse(c, f, ERR_FIELD_RANGE,
            what("%s %s is a network address", f->name, v->s), "all host bits are zero",
            "use a host address in that subnet; to give each node its own, set address_pool");
    return value_text(prefix_format(&p, text));
}

/* Host bits are kept: rules say what the destination would be without them. */
static struct value *check_net(struct check *c, const struct field *f, const struct value *v)
{
    struct prefix p;
    struct ip plain;
    char text[PREFIX_TEXT];
    if (v->type == VALUE_TEXT && ip_parse(v->s, &plain) == 0)
        return check_refuse(c, f, ERR_FIELD_TYPE, what("%s %s has no prefix length", f->name, v->s),
            "a destination requires a prefix length",
            what("use %s/%u for a host route", v->s, ip_bits(&plain)));
    if (v->type == VALUE_TEXT && strcasecmp(v->s, "default") == 0)
        return check_refuse(c, f, ERR_FIELD_TYPE, what("%s cannot be %s", f->name, v->s),
            "IPv4 and IPv6 have separate default routes", "use 0.0.0.0/0, or ::/0 for IPv6");
    if (v->type != VALUE_TEXT || prefix_parse(v->s, &p) < 0)
        return check_wrong_type(c, f, v);
    return value_text(prefix_format(&p, text));
}

static struct value *check_pool(struct check *c, const struct field *f, const struct value *v)
{
    struct address_pool p;
    char text[POOL_TEXT];
    const char *reason = NULL;
    if (v->type == VALUE_TEXT && address_pool_parse(v->s, &p, &reason) == 0)
        return value_text(address_pool_format(&p, text));
    if (!reason)
        return check_wrong_type(c, f, v);
    return check_refuse(c, f, ERR_FIELD_RANGE, what("%s cannot be %s", f->name, v->s), reason,
        "use a subnet such as 10.0.110.0/24, or a range such as 10.0.110.10-10.0.110.99/24");
}

static struct value *check_subnet(struct check *c, const struct field *f, const struct value *v)
{
    struct prefix p;
    char text[PREFIX_TEXT];
    if (v->type == VALUE_TEXT && strcasecmp(v->s, "auto") == 0)
        return value_text("auto");
    if (v->type != VALUE_TEXT || prefix_parse(v->s, &p) < 0)
        return check_wrong_type(c, f, v);
    if (subnet_fault(&p))
        return check_refuse(c, f, ERR_FIELD_RANGE, what("%s cannot be %s", f->name, v->s),
            subnet_fault(&p), "use auto, or a subnet such as 10.99.0.0/24 or fd00:99::/64");
    return value_text(prefix_format(&p, text));
}

static struct value *check_hop(struct check *c, const struct field *f, const struct value *v)
{
    struct hop h;
    char text[HOP_TEXT];
    if (v->type != VALUE_TEXT || hop_parse(v->s, &h) < 0)
        return check_wrong_type(c, f, v);
    const char *reason = h.ip.family != 0 ? ip_is_no_host(&h.ip) : NULL;
    if (reason)
        return check_refuse(c, f, ERR_FIELD_RANGE,
            what("%s %s is not a host address", f->name, v->s), reason,
            "use a unicast host address");
    return value_text(hop_format(&h, text));
}

/* The names of main and default are the normal form of their numbers. */
static struct value *check_table(struct check *c, const struct field *f, const struct value *v)
{
    int64_t i;
    bool local = v->type == VALUE_TEXT && strcasecmp(v->s, "local") == 0;
    if (local || (value_to_int(v, &i) && i == TABLE_LOCAL))
        return check_refuse(c, f, ERR_FIELD_RANGE, what("%s cannot be %s", f->name, SHOWN(v)),
            "the kernel reserves this table for local addresses", "choose main, or another number");
    if (v->type == VALUE_TEXT && strcasecmp(v->s, "main") == 0)
        return value_text("main");
    if (v->type == VALUE_TEXT && strcasecmp(v->s, "default") == 0)
        return value_text("default");
    if (!value_to_int(v, &i))
        return check_wrong_type(c, f, v);
    return i == TABLE_MAIN      ? value_text("main")
           : i == TABLE_DEFAULT ? value_text("default")
                                : check_uint(c, f, v);
}

static struct value *check_ifname(struct check *c, const struct field *f, const struct value *v)
{
    if (v->type != VALUE_TEXT)
        return check_wrong_type(c, f, v);
    char pci[PCI_TEXT];
    if (f->flags & FIELD_MAP && pci_parse(v->s, pci)) /* a role */
        return value_text(pci);
    if (f->flags & FIELD_MAP && !ifname_valid(v->s) && mac_parse(v->s, &(struct mac){{0}}) == 0)
        return check_mac(c, f, v);
    bool is_role = f->flags & FIELD_MAP;
    if (is_role ? !ifname_valid(v->s) : !name_valid(v->s))
        return check_refuse(c, f, ERR_NAME_INVALID, what("%s cannot be %s", f->name, SHOWN(v)),
            is_role
                ? "a name starts with a letter and has at most 15 characters from A-Z a-z 0-9 . _ -"
                : NAME_SYNTAX,
            "correct the name");
    return f->type == F_IFNAME ? value_text(IFNAME_OF(v->s)) : value_clone(v);
}

/* The keyword of the field that the value is; NULL: none. */
static struct value *keyword_of(const struct field *f, const struct value *v)
{
    for (const char *const *word = f->of; v->type == VALUE_TEXT && word && *word; word++)
        if (strcasecmp(*word, v->s) == 0)
            return value_text(*word);
    return NULL;
}

/* Every kind that is referred to is named like an interface. */
static struct value *check_ref(struct check *c, const struct field *f, const struct value *v)
{
    struct value *word = keyword_of(f, v);
    return word ? word : check_ifname(c, f, v);
}

/* An address is stored as a /32 or /128. */
static struct value *check_peer(struct check *c, const struct field *f, const struct value *v)
{
    struct prefix p;
    char text[PREFIX_TEXT];
    if (v->type != VALUE_TEXT)
        return check_wrong_type(c, f, v);
    if (ip_parse(v->s, &p.ip) == 0)
        p.len = (uint8_t)ip_bits(&p.ip);
    else if (!f->refs && name_valid(v->s))
        return check_refuse(c, f, ERR_FIELD_TYPE, what("%s cannot be %s", f->name, SHOWN(v)),
            "only addresses, ranges and subnets can be excepted, not names or keywords",
            "write the addresses, or the subnets of the overlay");
    else if (prefix_parse(v->s, &p) < 0)
        return name_valid(v->s) ? check_ref(c, f, v) : check_wrong_type(c, f, v);
    struct prefix net = prefix_network(&p);
    if (prefix_cmp(&net, &p) != 0)
        return check_refuse(c, f, ERR_FIELD_RANGE, what("%s %s has host bits set", f->name, v->s),
            "it could mean the subnet or the single address",
            what("use %s, or the address without a prefix length", prefix_format(&net, text)));
    return value_text(prefix_format(&p, text));
}

static struct value *check_target(struct check *c, const struct field *f, const struct value *v)
{
    struct ip ip;
    uint16_t port;
    char text[IP_PORT_TEXT];
    if (v->type == VALUE_TEXT && target_name_parse(v->s, 0, (char[LONG_NAME_BYTES]){0}, &port))
        return value_clone(v);
    if (v->type != VALUE_TEXT || ip_port_parse(v->s, 0, &ip, &port) < 0)
        return check_wrong_type(c, f, v);
    if (ip_is_no_host(&ip))
        return check_refuse(c, f, ERR_FIELD_RANGE,
            what("%s %s is not a host address", f->name, v->s), ip_is_no_host(&ip),
            "use the address of a guest");
    return value_text(ip_port_format(&ip, port, 0, text));
}

static struct value *check_node(struct check *c, const struct field *f, const struct value *v)
{
    if (v->type != VALUE_TEXT)
        return check_wrong_type(c, f, v);
    if (!schema_node_name_valid(v->s))
        return check_refuse(c, f, ERR_NAME_INVALID, what("%s cannot be %s", f->name, SHOWN(v)),
            "a node name has at most 63 characters from A-Z a-z 0-9 . -", "correct the name");
    return value_clone(v);
}

bool check_pool_name_valid(const char *s)
{
    return schema_label_valid(s) && strcasecmp(s, "auto") != 0 && !(*s >= '0' && *s <= '9');
}

/* auto, a pool, or a number. */
static struct value *check_vni(struct check *c, const struct field *f, const struct value *v)
{
    int64_t i;
    if (value_to_int(v, &i)) {
        if (i < (int64_t)f->range.min || i > (int64_t)f->range.max)
            return check_refuse(c, f, ERR_FIELD_RANGE,
                what("%s %" PRId64 " is out of range", f->name, i),
                why("the valid range of a VNI is %" PRIu64 " to %" PRIu64, f->range.min,
                    f->range.max),
                "choose a number in that range, or auto");
        return value_int(i);
    }
    if (v->type == VALUE_TEXT && strcasecmp(v->s, "auto") == 0)
        return value_text("auto");
    if (v->type != VALUE_TEXT || !check_pool_name_valid(v->s))
        return check_wrong_type(c, f, v);
    return value_clone(v);
}

static struct value *check_mtu(struct check *c, const struct field *f, const struct value *v)
{
    if (v->type == VALUE_TEXT && strcasecmp(v->s, "auto") == 0)
        return value_text("auto");
    return check_uint(c, f, v);
}

/* Of a forward. A single port is a number, as older versions and clients expect. */
static struct value *check_port_or_range(
    struct check *c, const struct field *f, const struct value *v)
{
    struct uint_range r;
    if (v->type != VALUE_TEXT || schema_range_parse(v->s, f->range.min, f->range.max, &r) < 0)
        return check_uint(c, f, v);
    return r.first == r.last ? value_int((int64_t)r.first) : value_clone(v);
}

static struct value *check_range(struct check *c, const struct field *f, const struct value *v)
{
    struct uint_range r;
    char text[24];
    if (field_is_protocol(f))
        return check_port_or_range(c, f, v);
    if (v->type != VALUE_TEXT && v->type != VALUE_INT)
        return check_wrong_type(c, f, v);
    if (v->type == VALUE_INT)
        snprintf(text, sizeof(text), "%" PRId64, v->i);
    if (schema_range_parse(v->type == VALUE_INT ? text : v->s, f->range.min, f->range.max, &r) < 0)
        return check_refuse(c, f, ERR_FIELD_RANGE, what("%s cannot be %s", f->name, SHOWN(v)),
            why("a range is FIRST-LAST, within %" PRIu64 " to %" PRIu64 "%s", f->range.min,
                f->range.max, check_spelling(f, v)),
            "correct the range");
    return value_printf("%" PRIu64 "-%" PRIu64, r.first, r.last);
}

static struct value *check_key(struct check *c, const struct field *f, const struct value *v)
{
    uint8_t key[32];
    char text[2 * sizeof(key) + 1];
    if (v->type != VALUE_TEXT || hex_decode(v->s, key, sizeof(key)) < 0)
        return check_wrong_type(c, f, v);
    return value_text(hex_encode(key, sizeof(key), text));
}

/* --- lists of VLANs and ports ----------------------------------------------------------------- */

static int range_cmp(const void *a, const void *b)
{
    const struct uint_range *x = a, *y = b;
    return x->first < y->first ? -1 : x->first > y->first;
}

static bool range_of(const struct value *v, uint64_t min, uint64_t max, struct uint_range *ret)
{
    int64_t one;
    if (!value_to_int(v, &one))
        return v->type == VALUE_TEXT && schema_range_parse(v->s, min, max, ret) == 0;
    if (one < (int64_t)min || one > (int64_t)max)
        return false;
    *ret = (struct uint_range){(uint64_t)one, (uint64_t)one};
    return true;
}

/* Ascending and joined, so that the same numbers are the same value. */
static struct value *ranges_join(struct uint_range *v, size_t n)
{
    struct value *list = value_list();
    qsort(v, n, sizeof(*v), range_cmp);
    for (size_t i = 0; i < n;) {
        struct uint_range r = v[i++];
        for (; i < n && v[i].first <= r.last + 1; i++)
            if (v[i].last > r.last)
                r.last = v[i].last;
        value_add(list, r.first == r.last ? value_int((int64_t)r.first)
                                          : value_printf("%" PRIu64 "-%" PRIu64, r.first, r.last));
    }
    return list;
}

static struct value *check_vlans(struct check *c, const struct field *f, const struct value *v)
{
    const struct value *const *items = v->type == VALUE_LIST ? (const struct value *const *)v->v
                                                             : &v;
    size_t n = v->type == VALUE_LIST ? v->n : 1;
    if (n > VLAN_LAST)
        return check_refuse(c, f, ERR_LIMIT, what("%s has %zu entries", f->name, n),
            why("there are only %d VLANs", VLAN_LAST), "use ranges such as 20-30");
    struct uint_range *ranges = mem_alloc(n * sizeof(*ranges));
    bool good = true;
    for (size_t i = 0; i < n; i++) {
        if (range_of(items[i], f->range.min, f->range.max, &ranges[i]))
            continue;
        good = false;
        size_t here = c->at.n;
        if (v->type == VALUE_LIST)
            buf_printf(&c->at, "/%zu", i);
        check_refuse(c, f, ERR_FIELD_RANGE, what("%s cannot contain %s", f->name, SHOWN(items[i])),
            why("an entry is a VLAN from %" PRIu64 " to %" PRIu64 ", or a range such as 20-30%s",
                f->range.min, f->range.max, check_spelling(f, items[i])),
            "correct the entry");
        c->at.n = here;
    }
    struct value *list = good ? ranges_join(ranges, n) : NULL;
    free(ranges);
    return list;
}

bool schema_vlans_each(const struct value *v, size_t *cursor, struct uint_range *ret_range)
{
    while (value_is(v, VALUE_LIST) && *cursor < v->n)
        if (range_of(v->v[(*cursor)++], 1, VLAN_LAST, ret_range))
            return true;
    return false;
}

static bool port_range_of(const struct value *v, struct uint_range *ret)
{
    if (v->type != VALUE_TEXT || strcasecmp(v->s, "any") != 0)
        return range_of(v, 1, UINT16_MAX, ret);
    *ret = (struct uint_range){1, UINT16_MAX};
    return true;
}

static struct value *check_ports(struct check *c, const struct field *f, const struct value *v)
{
    const struct value *const *items = v->type == VALUE_LIST ? (const struct value *const *)v->v
                                                             : &v;
    size_t n = v->type == VALUE_LIST ? v->n : 1;
    struct uint_range ranges[PORT_RANGES_MAX];
    if (n > PORT_RANGES_MAX)
        return check_refuse(c, f, ERR_LIMIT, what("%s has %zu entries", f->name, n),
            why("the limit is %d entries", PORT_RANGES_MAX), "use ranges such as 8000-8100");
    for (size_t i = 0; i < n; i++)
        if (!port_range_of(items[i], &ranges[i]))
            return check_refuse(c, f, ERR_FIELD_RANGE,
                what("%s cannot contain %s", f->name, SHOWN(items[i])),
                why("an entry is a port from 1 to 65535, a range such as 8000-8100, a service name "
                    "such as https, or any%s",
                    check_spelling(f, items[i])),
                "correct the entry");
    return ranges_join(ranges, n);
}

bool schema_ports_each(const struct value *v, size_t *cursor, struct uint_range *ret_range)
{
    while (value_is(v, VALUE_LIST) && *cursor < v->n)
        if (port_range_of(v->v[(*cursor)++], ret_range))
            return true;
    return false;
}

/* The text without the spaces around it, also those that nobody sees: cells of a table have them.
 * NULL: it has none. */
static struct value *text_trim(const struct value *v)
{
    size_t from = 0, end = 0;
    for (size_t i = 0, bytes; i < v->s_n; i += bytes) {
        bytes = utf8_char_bytes(v->s + i, v->s_n - i);
        if (bytes == 0)
            return NULL;
        if (v->s[i] == ' ' || v->s[i] == '\t' || utf8_is_unseen(utf8_decode(v->s + i, bytes)))
            continue;
        from = end ? from : i;
        end = i + bytes;
    }
    return end == 0 || end - from == v->s_n ? NULL : value_text_n(v->s + from, end - from);
}

struct value *check_scalar(struct check *c, const struct field *f, const struct value *v)
{
    static struct value *(*const by_type[])(
        struct check *, const struct field *, const struct value *) = {
        [F_BOOL] = check_bool,
        [F_UINT] = check_uint,
        [F_TEXT] = check_text,
        [F_ENUM] = check_enum,
        [F_MAC] = check_mac,
        [F_IP] = check_ip,
        [F_PREFIX] = check_prefix,
        [F_IFNAME] = check_ifname,
        [F_REF] = check_ref,
        [F_PROJECT] = check_ref,
        [F_NODE] = check_node,
        [F_VNI] = check_vni,
        [F_MTU] = check_mtu,
        [F_VLANS] = check_vlans,
        [F_RANGE] = check_range,
        [F_NET] = check_net,
        [F_HOP] = check_hop,
        [F_TABLE] = check_table,
        [F_DOMAIN] = check_domain,
        [F_POOL] = check_pool,
        [F_SUBNET] = check_subnet,
        [F_PORTS] = check_ports,
        [F_PEER] = check_peer,
        [F_TARGET] = check_target,
        [F_KEY] = check_key,
    };
    assert((size_t)f->type < ARRAY_LEN(by_type) && by_type[f->type]);
    if (v->type == VALUE_TEXT && field_is_annotation(f) && !(f->flags & FIELD_MAP))
        return check_annotation(c, f, v);
    struct value *bare = v->type == VALUE_TEXT && f->type != F_TEXT ? text_trim(v) : NULL;
    struct value *usual = respell(f, bare ? bare : v);
    const struct value *given = usual ? usual : bare ? bare : v;
    struct value *out = field_is_ip_protocol(f) ? check_ip_protocol(c, f, given)
                                                : by_type[f->type](c, f, given);
    value_free(usual);
    value_free(bare);
    return out;
}
