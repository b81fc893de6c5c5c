/* element.c: the layout of keys and data in the kernel, and their syntax in nft(8). */
#include "netcfg/nftables/element.h"

#include <string.h>

#include "base/name.h"
#include "netcfg/nftables/part.h"

enum shape { TEXT, ADDRESS, MAC, NUMBER, HOST_NUMBER };

/* clang-format off */
static const struct field {
    enum shape shape;
    uint8_t bytes;
    const char *type;       /* NULL: nft has no name for it */
    const char *expression; /* for `typeof` */
} fields[] = {
    [NFT_IFNAME]    = {TEXT,        IFNAME_BYTES, "ifname", "iifname"},
    [NFT_IPV4]      = {ADDRESS,     4,  "ipv4_addr",    "ip daddr"},
    [NFT_IPV6]      = {ADDRESS,     16, "ipv6_addr",    "ip6 daddr"},
    [NFT_MAC]       = {MAC,         6,  "ether_addr",   "ether daddr"},
    [NFT_PORT]      = {NUMBER,      2,  "inet_service", "th dport"},
    [NFT_PROTO]     = {NUMBER,      1,  "inet_proto",   "meta l4proto"},
    [NFT_NFPROTO]   = {NUMBER,      1,  "nf_proto",     "meta nfproto"},
    [NFT_MARK]      = {HOST_NUMBER, 4,  "mark",         "meta mark"},
    [NFT_PRIORITY]  = {HOST_NUMBER, 4,  "classid",      "meta priority"},
    [NFT_ZONE]      = {HOST_NUMBER, 2,  NULL,           "ct zone"},
    [NFT_RAW48]     = {MAC,         6,  NULL,           "@th,208,48"},
    [NFT_RAW64]     = {ADDRESS,     8,  NULL,           "@th,64,64"},
    [NFT_RAW128]    = {ADDRESS,     16, NULL,           "@th,64,128"},
};
/* clang-format on */

/* --- values ----------------------------------------------------------------------------------- */

struct datum datum_name(const char *name)
{
    struct datum d = {0};
    ifname_copy(d.text, name);
    return d;
}

struct datum datum_ip_range(const struct ip *first, const struct ip *last)
{
    return (struct datum){.ip = *first, .last_ip = *last};
}

struct datum datum_ip(const struct ip *ip)
{
    return datum_ip_range(ip, ip);
}

struct datum datum_prefix(const struct prefix *p)
{
    struct ip first = prefix_network(p).ip, last = first;
    for (unsigned bit = p->len; bit < ip_bits(&first); bit++)
        last.b[bit / 8] |= (uint8_t)(0x80 >> bit % 8);
    return datum_ip_range(&first, &last);
}

struct datum datum_mac(const struct mac *mac)
{
    return (struct datum){.mac = *mac};
}

struct datum datum_range(uint32_t first, uint32_t last)
{
    return (struct datum){.number = first, .last_number = last};
}

struct datum datum_number(uint32_t n)
{
    return datum_range(n, n);
}

/* --- bytes ------------------------------------------------------------------------------------ */

/* Each field of a concatenation is padded to four bytes. */
static size_t offset_of(const enum nft_field *list, size_t i)
{
    size_t at = 0;
    while (i-- > 0)
        at += (fields[list[i]].bytes + 3U) & ~3U;
    return at;
}

static size_t count_of(const enum nft_field *list, size_t max)
{
    size_t n = 0;
    while (n < max && list[n] != NFT_NONE)
        n++;
    return n;
}

static size_t bytes_of(const enum nft_field *list, size_t max)
{
    size_t n = count_of(list, max);
    return n == 1 ? fields[list[0]].bytes : offset_of(list, n);
}

size_t element_key_bytes(const struct netelement *e)
{
    return bytes_of(nft_set_of(e)->key, ELEMENT_KEY_FIELDS);
}

size_t element_data_bytes(const struct netelement *e)
{
    return bytes_of(nft_set_of(e)->data, ELEMENT_DATA_FIELDS);
}

/* The position of byte i of a number, from the least significant one. Ranges are compared as
 * bytes, so nft makes all numbers in them big-endian. */
static size_t place_of(const struct field *f, bool ranges, size_t i)
{
    bool little = f->shape == HOST_NUMBER && !ranges && __BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__;
    return little ? i : f->bytes - 1 - i;
}

static void put(const struct field *f, const struct datum *d, bool ranges, bool last, uint8_t *to)
{
    if (f->shape == TEXT)
        memcpy(to, d->text, strnlen(d->text, f->bytes - 1U));
    else if (f->shape == ADDRESS)
        memcpy(to, last ? d->last_ip.b : d->ip.b, f->bytes);
    else if (f->shape == MAC)
        memcpy(to, d->mac.b, f->bytes);
    else
        for (size_t i = 0; i < f->bytes; i++)
            to[place_of(f, ranges, i)] = (uint8_t)((last ? d->last_number : d->number) >> 8 * i);
}

static struct datum get(
    const struct field *f, bool ranges, const uint8_t *first, const uint8_t *last)
{
    struct datum d;
    memset(&d, 0, sizeof(d));
    if (f->shape == TEXT) {
        memcpy(d.text, first, f->bytes - 1U);
    } else if (f->shape == ADDRESS) {
        d.ip.family = d.last_ip.family = f->bytes == 4 ? 4 : 6;
        memcpy(d.ip.b, first, f->bytes);
        memcpy(d.last_ip.b, last, f->bytes);
    } else if (f->shape == MAC) {
        memcpy(d.mac.b, first, f->bytes);
    } else {
        for (size_t i = 0; i < f->bytes; i++) {
            d.number |= (uint32_t)first[place_of(f, ranges, i)] << 8 * i;
            d.last_number |= (uint32_t)last[place_of(f, ranges, i)] << 8 * i;
        }
    }
    return d;
}

struct netelement element_row(const struct element *e)
{
    struct netelement row = {.part = (uint8_t)e->part, .set = (uint8_t)e->set};
    const struct nft_set *set = nft_set_of(&row);
    bool ranges = set->flags & NFT_INTERVALS;
    ifname_copy(row.link, e->link);
    if (e->owner != NULL)
        row.owner = *e->owner;
    for (size_t i = 0; i < count_of(set->key, ELEMENT_KEY_FIELDS); i++) {
        put(&fields[set->key[i]], &e->key[i], ranges, false, row.key + offset_of(set->key, i));
        if (ranges)
            put(&fields[set->key[i]], &e->key[i], true, true, row.last + offset_of(set->key, i));
    }
    for (size_t i = 0; i < count_of(set->data, ELEMENT_DATA_FIELDS); i++)
        put(&fields[set->data[i]], &e->data[i], false, false, row.data + offset_of(set->data, i));
    row.limit = set->flags & NFT_LIMITS ? e->limit : 0;
    row.timeout_s = set->flags & NFT_TIMEOUTS ? e->timeout_s : 0;
    return row;
}

void element_add(struct netstate *s, const struct element *e)
{
    VEC_PUSH(&s->elements, element_row(e));
}

struct datum element_field(const struct netelement *e, size_t i)
{
    const struct nft_set *set = nft_set_of(e);
    bool ranges = set->flags & NFT_INTERVALS;
    size_t at = offset_of(set->key, i);
    return get(&fields[set->key[i]], ranges, e->key + at, (ranges ? e->last : e->key) + at);
}

struct datum element_data(const struct netelement *e, size_t i)
{
    const struct nft_set *set = nft_set_of(e);
    const uint8_t *at = e->data + offset_of(set->data, i);
    return get(&fields[set->data[i]], false, at, at);
}

bool element_is_valid(const struct netelement *e)
{
    const struct nft_set *set = nft_set_of(e);
    struct element values = {e->part, e->set, e->link, .limit = e->limit};
    for (size_t i = 0; i < count_of(set->key, ELEMENT_KEY_FIELDS); i++)
        values.key[i] = element_field(e, i);
    for (size_t i = 0; i < count_of(set->data, ELEMENT_DATA_FIELDS); i++)
        values.data[i] = element_data(e, i);
    struct netelement again = element_row(&values);
    return memcmp(again.key, e->key, sizeof(e->key)) == 0 &&
           memcmp(again.last, e->last, sizeof(e->last)) == 0 &&
           memcmp(again.data, e->data, sizeof(e->data)) == 0 && again.limit == e->limit;
}

/* --- text ------------------------------------------------------------------------------------- */

bool nft_name_is_plain(const char *name)
{
    return name[strspn(
               name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._:-")] == '\0';
}

static bool is_plain(enum nft_field f, struct datum d)
{
    return f != NFT_IFNAME || (d.text[0] != '\0' && nft_name_is_plain(d.text));
}

bool element_is_plain(const struct netelement *e)
{
    const struct nft_set *set = nft_set_of(e);
    bool plain = nft_name_is_plain(e->link) || strcmp(e->link, ELEMENTS_OF_HOST) == 0;
    for (size_t i = 0; i < count_of(set->key, ELEMENT_KEY_FIELDS); i++)
        plain &= is_plain(set->key[i], element_field(e, i));
    for (size_t i = 0; i < count_of(set->data, ELEMENT_DATA_FIELDS); i++)
        plain &= is_plain(set->data[i], element_data(e, i));
    return plain;
}

static void format_raw(const uint8_t *bytes, size_t n, struct buf *ret)
{
    buf_add_str(ret, "0x");
    for (size_t i = 0; i < n; i++)
        buf_printf(ret, "%02x", bytes[i]);
}

static void format_field(enum nft_field f, struct datum d, bool script, struct buf *ret)
{
    char text[IP_TEXT];
    if (script && (f == NFT_RAW48 || f == NFT_RAW64 || f == NFT_RAW128)) {
        format_raw(f == NFT_RAW48 ? d.mac.b : d.ip.b, fields[f].bytes, ret);
    } else if (fields[f].shape == TEXT) {
        buf_printf(ret, script ? "\"%s\"" : "%s", d.text);
    } else if (fields[f].shape == MAC) {
        buf_add_str(ret, mac_format(&d.mac, text));
    } else if (fields[f].shape == ADDRESS) {
        buf_add_str(ret, ip_format(&d.ip, text));
        if (ip_cmp(&d.ip, &d.last_ip) != 0)
            buf_printf(ret, "-%s", ip_format(&d.last_ip, text));
    } else {
        buf_printf(ret, "%u", d.number);
        if (d.last_number != d.number)
            buf_printf(ret, "-%u", d.last_number);
    }
}

void element_format_key(const struct netelement *e, bool script, struct buf *ret)
{
    const struct nft_set *set = nft_set_of(e);
    for (size_t i = 0; i < count_of(set->key, ELEMENT_KEY_FIELDS); i++) {
        buf_add_str(ret, i > 0 ? " . " : "");
        format_field(set->key[i], element_field(e, i), script, ret);
    }
}

void element_format_data(const struct netelement *e, bool script, struct buf *ret)
{
    const struct nft_set *set = nft_set_of(e);
    for (size_t i = 0; i < count_of(set->data, ELEMENT_DATA_FIELDS); i++) {
        buf_add_str(ret, i > 0 ? " . " : " : ");
        format_field(set->data[i], element_data(e, i), script, ret);
    }
}

static bool have_types(const enum nft_field *list, size_t max)
{
    for (size_t i = 0; i < count_of(list, max); i++)
        if (fields[list[i]].type == NULL)
            return false;
    return true;
}

static void format_types(
    const enum nft_field *list, size_t max, bool named, const char *head, struct buf *ret)
{
    for (size_t i = 0; i < count_of(list, max); i++)
        buf_printf(ret, "%s%s", i > 0 ? " . " : head,
            named ? fields[list[i]].type : fields[list[i]].expression);
}

void element_format_type(const struct nft_set *set, struct buf *ret)
{
    bool named = have_types(set->key, ELEMENT_KEY_FIELDS) &&
                 have_types(set->data, ELEMENT_DATA_FIELDS);
    if (set->type != NULL) {
        buf_add_str(ret, set->type);
        return;
    }
    format_types(set->key, ELEMENT_KEY_FIELDS, named, named ? "type " : "typeof ", ret);
    format_types(set->data, ELEMENT_DATA_FIELDS, named, " : ", ret);
}
