/* ruleset.c: the text of kar's nftables tables, and the layout of filter entries. */
#include "netcfg/nftables/ruleset.h"

#include <inttypes.h>
#include <linux/netfilter.h>
#include <stdio.h>
#include <string.h>

#include "base/mem.h"

const struct ruleset_family ruleset_families[RULESET_TABLES] = {
    [TABLE_INET] = {"inet", NFPROTO_INET},
    [TABLE_ARP] = {"arp", NFPROTO_ARP},
    [TABLE_BRIDGE] = {"bridge", NFPROTO_BRIDGE},
};

const struct ruleset_set ruleset_sets[RULESET_SETS] = {
    {TABLE_INET, "isolated", FILTER_ISOLATE},
    {TABLE_INET, "confined", FILTER_ISOLATE, .has_underlay = true},
    {TABLE_INET, "vnis4", FILTER_VNI, 4},
    {TABLE_INET, "vnis6", FILTER_VNI, 6},
    {TABLE_INET, "endpoints4", FILTER_ENDPOINT, 4, .has_underlay = true},
    {TABLE_INET, "endpoints6", FILTER_ENDPOINT, 6, .has_underlay = true},
    {TABLE_INET, "routed4", FILTER_ENDPOINT, 4},
    {TABLE_INET, "routed6", FILTER_ENDPOINT, 6},
    {TABLE_ARP, "isolated", FILTER_ISOLATE},
};

/* --- rules ------------------------------------------------------------------------------------ */

#define EACH_PART(p, parts)                          \
    for (enum nft_part_id p = 0; (p) < PARTS; (p)++) \
        if ((p) == PART_FILTER || (parts)&1U << (p))

unsigned ruleset_tables(uint32_t parts)
{
    unsigned tables = 0;
    EACH_PART(p, parts)
    {
        for (size_t s = 0; s < nft_part(p)->sets_n; s++)
            tables |= 1U << nft_part(p)->sets[s].table;
        for (size_t c = 0; c < nft_part(p)->chains_n; c++)
            tables |= 1U << nft_part(p)->chains[c].table;
    }
    return tables;
}

void ruleset_add_declaration(struct buf *b, const struct nft_set *s)
{
    static const char *const words[] = {"interval", "timeout", "dynamic"};
    static const unsigned flags[] = {NFT_INTERVALS, NFT_TIMEOUTS, NFT_DYNAMIC};
    const char *before = "\nflags ";
    buf_printf(b, "%s %s {\n", s->data[0] != NFT_NONE ? "map" : "set", s->name);
    element_format_type(s, b);
    for (size_t i = 0; i < ARRAY_LEN(flags); i++) {
        if (s->flags & flags[i]) {
            buf_printf(b, "%s%s", before, words[i]);
            before = ", ";
        }
    }
    if (s->flags & NFT_LARGE)
        buf_printf(b, "\nsize %d", NFT_LARGE_SIZE);
    buf_printf(b, "\n%s%s\n", s->flags & NFT_LIMITS ? "limit rate over 1/second " : "",
        s->flags & NFT_COUNTERS ? "counter" : "");
}

static uint32_t checksum(const struct nft_part *part)
{
    struct buf sets = BUF_INIT;
    for (size_t s = 0; s < part->sets_n; s++)
        ruleset_add_declaration(&sets, &part->sets[s]);
    uint32_t hash = nft_checksum(NFT_CHECKSUM_START, buf_cstr(&sets));
    buf_done(&sets);
    hash = nft_checksum(hash, part->object.body);
    for (size_t c = 0; c < part->chains_n; c++) {
        hash = nft_checksum(hash, part->chains[c].hook);
        for (const struct nft_rule *r = part->chains[c].rules; r->text != NULL; r++)
            hash = nft_checksum(hash, r->text);
    }
    return hash;
}

static char *comment_of(
    const struct nft_part *part, const struct nft_rule *r, char ret[NFT_COMMENT])
{
    if (r == part->chains[0].rules)
        snprintf(ret, NFT_COMMENT, "%s (ruleset %08x)", r->comment, checksum(part));
    else
        snprintf(ret, NFT_COMMENT, "%s", r->comment);
    return ret;
}

uint64_t ruleset_digest_one(
    enum ruleset_table t, const char *chain, size_t position, const char *comment)
{
    char text[NFT_NAME + NFT_COMMENT + 32];
    snprintf(text, sizeof(text), "%d %s %zu %s", (int)t, chain, position, comment);
    return 1ULL << 44 | nft_checksum(NFT_CHECKSUM_START, text); /* the high bits count them */
}

uint64_t ruleset_digest(uint32_t parts)
{
    char comment[NFT_COMMENT];
    uint64_t sum = 0;
    EACH_PART(p, parts)
    {
        for (size_t i = 0; i < nft_part(p)->chains_n; i++) {
            const struct nft_chain *c = &nft_part(p)->chains[i];
            if (!c->is_filling)
                sum += ruleset_digest_one(c->table, c->name, 0, "");
            for (size_t r = 0; c->rules[r].text != NULL; r++)
                sum += ruleset_digest_one(
                    c->table, c->name, r + 1, comment_of(nft_part(p), &c->rules[r], comment));
        }
    }
    return sum;
}

/* --- filter entries --------------------------------------------------------------------------- */

bool ruleset_set_has(const struct ruleset_set *s, const struct netfilter *f)
{
    return s->role == f->role && s->ip_family == f->peer.family &&
           s->has_underlay == (f->underlay[0] != '\0');
}

/* Each member of a key is padded to four bytes: port, VNI, address, interface name. */
enum { KEY_VNI = 4, KEY_PEER = 8 };

static size_t peer_bytes(const struct ruleset_set *s)
{
    return s->role != FILTER_ENDPOINT ? 0 : s->ip_family == 4 ? 4 : 16;
}

size_t ruleset_key_write(
    const struct ruleset_set *s, const struct netfilter *f, uint8_t ret_key[RULESET_KEY_MAX])
{
    memset(ret_key, 0, RULESET_KEY_MAX);
    if (s->role == FILTER_ISOLATE) {
        memcpy(ret_key, f->link, strnlen(f->link, IFNAME_MAX));
        memcpy(ret_key + IFNAME_BYTES, f->underlay, strnlen(f->underlay, IFNAME_MAX));
        return s->has_underlay ? 2 * IFNAME_BYTES : IFNAME_BYTES;
    }
    const uint8_t tunnel[KEY_PEER] = {(uint8_t)(f->port >> 8), (uint8_t)f->port, 0, 0,
        (uint8_t)(f->vni >> 16), (uint8_t)(f->vni >> 8), (uint8_t)f->vni};
    size_t n = KEY_PEER + peer_bytes(s);
    memcpy(ret_key, tunnel, sizeof(tunnel));
    memcpy(ret_key + KEY_PEER, f->peer.b, peer_bytes(s));
    memcpy(ret_key + n, f->underlay, strnlen(f->underlay, IFNAME_MAX));
    return s->has_underlay ? n + IFNAME_BYTES : n;
}

bool ruleset_key_read(const struct ruleset_set *s, const uint8_t *key, size_t n,
    const char *comment, struct netfilter *ret)
{
    struct netfilter f = {.role = s->role, .peer.family = s->ip_family};
    uint8_t again[RULESET_KEY_MAX];
    if (n != ruleset_key_write(s, &f, again))
        return false;
    strncpy(f.link, s->role == FILTER_ISOLATE ? (const char *)key : comment, IFNAME_MAX);
    if (s->role != FILTER_ISOLATE) {
        f.port = (uint16_t)(key[0] << 8 | key[1]);
        f.vni = (uint32_t)(key[KEY_VNI] << 16 | key[KEY_VNI + 1] << 8 | key[KEY_VNI + 2]);
        memcpy(f.peer.b, key + KEY_PEER, peer_bytes(s));
    }
    if (s->has_underlay)
        strncpy(f.underlay, (const char *)key + n - IFNAME_BYTES, IFNAME_MAX);
    ruleset_key_write(s, &f, again);
    if (f.link[0] == '\0' || !ruleset_set_has(s, &f) || memcmp(key, again, n) != 0)
        return false;
    *ret = f;
    return true;
}

/* --- the script ------------------------------------------------------------------------------- */

bool ruleset_script_has(const struct netfilter *f)
{
    return nft_name_is_plain(f->link) && nft_name_is_plain(f->underlay);
}

bool ruleset_script_has_element(const struct netelement *e)
{
    return element_is_plain(e) && !(nft_set_of(e)->flags & NFT_LATE);
}

static void add_entry(struct buf *b, const struct ruleset_set *s, const struct netfilter *f)
{
    char ip[IP_TEXT];
    if (s->role == FILTER_ISOLATE) {
        buf_printf(b, "\"%s%s%s\"", f->link, s->has_underlay ? "\" . \"" : "", f->underlay);
        return;
    }
    buf_printf(b, "%u . %u", f->port, f->vni);
    if (s->role == FILTER_ENDPOINT)
        buf_printf(b, " . %s", ip_format(&f->peer, ip));
    if (s->has_underlay)
        buf_printf(b, " . \"%s\"", f->underlay);
    buf_printf(b, " comment \"%s\"", f->link);
}

void ruleset_add_element(
    struct buf *b, const struct netelement *e, uint64_t packets, uint64_t bytes)
{
    element_format_key(e, true, b);
    if (packets != 0)
        buf_printf(b, " counter packets %" PRIu64 " bytes %" PRIu64, packets, bytes);
    if (e->limit != 0)
        buf_printf(b, " limit rate over %u/%s burst %u packets%s", e->limit,
            nft_set_of(e)->flags & NFT_PER_MINUTE ? "minute" : "second", e->limit,
            nft_set_of(e)->flags & NFT_COUNTERS ? " counter" : "");
    if (e->timeout_s != 0)
        buf_printf(b, " timeout %us", e->timeout_s);
    if (e->link[0] != '\0')
        buf_printf(b, " comment \"%s\"", e->link);
    element_format_data(e, true, b);
}

/* A command that adds elements to one set, written only if it gets any. */
struct command {
    enum ruleset_table table;
    const char *set;
    bool begun;
};

static void command_item(struct buf *b, struct command *c)
{
    if (c->begun)
        buf_add_str(b, ",\n");
    else
        buf_printf(
            b, "add element %s " RULESET_TABLE " %s {\n", ruleset_families[c->table].name, c->set);
    c->begun = true;
}

static void command_end(struct buf *b, const struct command *c)
{
    buf_add_str(b, c->begun ? "\n}\n" : "");
}

static void add_entries(struct buf *b, const struct netstate *s)
{
    for (const struct ruleset_set *set = ruleset_sets; set < ruleset_sets + RULESET_SETS; set++) {
        struct command c = {set->table, set->name, false};
        for (size_t i = 0; i < s->filters.n; i++) {
            if (!ruleset_set_has(set, &s->filters.v[i]) || !ruleset_script_has(&s->filters.v[i]))
                continue;
            command_item(b, &c);
            add_entry(b, set, &s->filters.v[i]);
        }
        command_end(b, &c);
    }
}

static void add_elements(struct buf *b, const struct netstate *s)
{
    uint32_t parts = nft_parts_of(s);
    EACH_PART(p, parts)
    {
        for (size_t k = 0; k < nft_part(p)->sets_n; k++) {
            const struct nft_set *set = &nft_part(p)->sets[k];
            struct command c = {set->table, set->name, false};
            for (size_t i = 0; i < s->elements.n; i++) {
                const struct netelement *e = &s->elements.v[i];
                if (e->part != p || e->set != k || !ruleset_script_has_element(e))
                    continue;
                command_item(b, &c);
                ruleset_add_element(b, e, 0, 0);
            }
            command_end(b, &c);
        }
    }
}

static void add_filter_set(struct buf *b, const struct ruleset_set *s)
{
    buf_printf(b, "set %s {\n%s", s->name,
        s->role == FILTER_ISOLATE ? "type ifname" : "typeof " RULESET_TUNNEL);
    if (s->role == FILTER_ENDPOINT)
        buf_add_str(b, s->ip_family == 4 ? " . ip saddr" : " . ip6 saddr");
    if (s->has_underlay)
        buf_add_str(b, s->role == FILTER_ISOLATE ? " . ifname" : " . iifname");
    buf_add_str(b, "\n}\n");
}

void ruleset_add_chain(struct buf *b, const struct nft_part *part, const struct nft_chain *c)
{
    char comment[NFT_COMMENT];
    buf_printf(b, "chain %s {\n%s\n", c->name, c->hook != NULL ? c->hook : "");
    for (const struct nft_rule *r = c->rules; r->text != NULL; r++)
        buf_printf(b, "%s comment \"%s\"\n", r->text, comment_of(part, r, comment));
    buf_add_str(b, "}\n");
}

void ruleset_begin_table(struct buf *b, enum ruleset_table t, bool own)
{
    buf_printf(b, "table %s " RULESET_TABLE " {\n%s", ruleset_families[t].name,
        own ? "flags owner\n" : "");
}

/* `kept`: parts that the table has already. The sets of filter entries are always declared. */
static void add_table(struct buf *b, enum ruleset_table t, uint32_t parts, uint32_t kept, bool own)
{
    ruleset_begin_table(b, t, own);
    for (size_t s = 0; s < RULESET_SETS; s++)
        if (ruleset_sets[s].table == t)
            add_filter_set(b, &ruleset_sets[s]);
    EACH_PART(p, parts)
    {
        if (kept & 1U << p)
            continue;
        const struct nft_object *o = &nft_part(p)->object;
        if (o->type != NULL && o->table == t)
            buf_printf(b, "%s %s {\n%s\n}\n", o->type, o->name, o->body);
        for (size_t s = 0; s < nft_part(p)->sets_n; s++) {
            if (nft_part(p)->sets[s].table != t)
                continue;
            ruleset_add_declaration(b, &nft_part(p)->sets[s]);
            buf_add_str(b, "}\n");
        }
        for (size_t c = 0; c < nft_part(p)->chains_n; c++)
            if (nft_part(p)->chains[c].table == t)
                ruleset_add_chain(b, nft_part(p), &nft_part(p)->chains[c]);
    }
    buf_add_str(b, "}\n");
}

void ruleset_script(uint32_t parts, const struct netstate *rows, struct kernel_tables old, bool own,
    struct buf *ret)
{
    unsigned tables = ruleset_tables(parts);
    for (enum ruleset_table t = 0; t < RULESET_TABLES; t++) {
        if (!((tables | old.existing) & 1U << t))
            continue;
        /* Adding the table first lets the deletion succeed where there is none. An owned table
         * refuses that, and cannot have been deleted. */
        if (!(old.owned & 1U << t))
            buf_printf(ret, "add table %s " RULESET_TABLE "\n", ruleset_families[t].name);
        buf_printf(ret, "delete table %s " RULESET_TABLE "\n", ruleset_families[t].name);
        if (tables & 1U << t)
            add_table(ret, t, parts, 0, own);
    }
    add_entries(ret, rows);
    add_elements(ret, rows);
}

void ruleset_add_parts(uint32_t parts, const struct netstate *rows, bool own, struct buf *ret)
{
    for (enum ruleset_table t = 0; t < RULESET_TABLES; t++)
        if (ruleset_tables(parts) & 1U << t)
            add_table(ret, t, parts, 1U << PART_FILTER, own);
    add_elements(ret, rows);
}

void ruleset_add_command(struct buf *b, const char *verb, enum ruleset_table t, const char *name)
{
    buf_printf(b, "%s %s " RULESET_TABLE " %s\n", verb, ruleset_families[t].name, name);
}

/* All rules go first, because they refer to chains and sets, also of other parts. */
void ruleset_remove_parts(uint32_t parts, uint32_t kept, struct buf *ret)
{
    for (enum nft_part_id p = 0; p < PARTS; p++)
        for (size_t i = 0; parts & 1U << p && i < nft_part(p)->chains_n; i++)
            ruleset_add_command(
                ret, "flush chain", nft_part(p)->chains[i].table, nft_part(p)->chains[i].name);
    for (enum nft_part_id p = 0; p < PARTS; p++) {
        const struct nft_part *part = nft_part(p);
        if (!(parts & 1U << p))
            continue;
        for (size_t i = 0; i < part->chains_n; i++)
            if (!part->chains[i].is_filling)
                ruleset_add_command(
                    ret, "delete chain", part->chains[i].table, part->chains[i].name);
        for (size_t i = 0; i < part->sets_n; i++)
            ruleset_add_command(ret, "delete set", part->sets[i].table, part->sets[i].name);
        if (part->object.type != NULL) {
            buf_add_str(ret, "delete ");
            ruleset_add_command(ret, part->object.type, part->object.table, part->object.name);
        }
    }
    for (enum ruleset_table t = 0; t < RULESET_TABLES; t++)
        if (ruleset_tables(parts) & ~ruleset_tables(kept) & 1U << t)
            ruleset_add_command(ret, "delete table", t, "");
}
