/* ruleset.c: the text of kar's nftables tables, and the layout of filter entries. */
#include "netcfg/nftables/ruleset.h"

#include <inttypes.h>
#include <linux/netfilter.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/nftables/hooks.h"
#include "netcfg/nftables/host_links.h"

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

#define USES_LABEL ", uses "

static bool has_rule(const struct nft_rule *r, uint64_t uses)
{
    return (r->uses & ~uses) == 0 && (r->unless & uses) == 0;
}

static bool has_chain(const struct nft_chain *c, uint64_t uses)
{
    return c->uses == 0 || (c->uses & uses) != 0;
}

unsigned ruleset_tables(uint32_t parts)
{
    unsigned tables = 0;
    for (size_t s = 0; s < RULESET_SETS; s++)
        tables |= 1U << ruleset_sets[s].table;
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
            hash = nft_checksum(hash, r->text) + (uint32_t)((r->uses - r->unless) % UINT32_MAX);
    }
    return hash;
}

static char *comment_of(
    const struct nft_part *part, const struct nft_rule *r, uint64_t uses, char ret[NFT_COMMENT])
{
    if (r == nft_hooks.chains[0].rules)
        snprintf(ret, NFT_COMMENT, "%s (ruleset %08x" USES_LABEL "%" PRIx64 ")", r->comment,
            checksum(part), uses);
    else if (r == part->chains[0].rules)
        snprintf(ret, NFT_COMMENT, "%s (ruleset %08x)", r->comment, checksum(part));
    else
        snprintf(ret, NFT_COMMENT, "%s", r->comment);
    return ret;
}

uint64_t ruleset_uses_in(const char *comment)
{
    const char *label = strstr(comment, USES_LABEL);
    return label != NULL ? strtoull(label + strlen(USES_LABEL), NULL, 16) & USE_ALL : 0;
}

uint64_t ruleset_digest_one(
    enum ruleset_table t, const char *chain, size_t position, const char *comment)
{
    char text[NFT_NAME + NFT_COMMENT + 32];
    snprintf(text, sizeof(text), "%d %s %zu %s", (int)t, chain, position, comment);
    return 1ULL << 44 | nft_checksum(NFT_CHECKSUM_START, text); /* the high bits count them */
}

static uint64_t digest_of(const struct nft_part *part, uint64_t uses)
{
    char comment[NFT_COMMENT];
    uint64_t sum = 0;
    for (const struct nft_chain *c = part->chains; c < ARRAY_END(part->chains, part->chains_n);
         c++) {
        size_t position = 0;
        if (!has_chain(c, uses))
            continue;
        if (!c->is_filling)
            sum += ruleset_digest_one(c->table, c->name, 0, "");
        for (const struct nft_rule *r = c->rules; r->text != NULL; r++)
            if (has_rule(r, uses))
                sum += ruleset_digest_one(
                    c->table, c->name, ++position, comment_of(part, r, uses, comment));
    }
    return sum;
}

uint64_t ruleset_digest(struct ruleset_shape shape)
{
    uint64_t sum = digest_of(&nft_hooks, shape.uses);
    EACH_PART(p, shape.parts)
    {
        sum += digest_of(nft_part(p), shape.uses);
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

static void add_element(struct buf *b, const struct netelement *e)
{
    element_format_key(e, true, b);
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
                add_element(b, e);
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

static void add_guest_links(struct buf *b, const struct netstate *s)
{
    struct command c = {TABLE_INET, GUEST_LINKS, false};
    struct map names = MAP_INIT;
    const void *name;
    guest_links_collect(s, &names);
    for (size_t i = 0; map_each(&names, &i, &name, NULL, NULL);) {
        if (!nft_name_is_plain(name))
            continue; /* it is added together with its row */
        command_item(b, &c);
        buf_printf(b, "\"%s\"", (const char *)name);
    }
    command_end(b, &c);
    map_done(&names);
}

void ruleset_add_chain(
    struct buf *b, const struct nft_part *part, const struct nft_chain *c, uint64_t uses)
{
    char comment[NFT_COMMENT];
    buf_printf(b, "chain %s {\n%s\n", c->name, c->hook != NULL ? c->hook : "");
    for (const struct nft_rule *r = c->rules; r->text != NULL; r++)
        if (has_rule(r, uses))
            buf_printf(b, "%s comment \"%s\"\n", r->text, comment_of(part, r, uses, comment));
    buf_add_str(b, "}\n");
}

void ruleset_begin_table(struct buf *b, enum ruleset_table t, bool own)
{
    buf_printf(b, "table %s " RULESET_TABLE " {\n%s", ruleset_families[t].name,
        own ? "flags owner\n" : "");
}

void ruleset_add_command(struct buf *b, const char *verb, enum ruleset_table t, const char *name)
{
    buf_printf(b, "%s %s " RULESET_TABLE " %s\n", verb, ruleset_families[t].name, name);
}

/* --- from one shape to another ---------------------------------------------------------------- */

struct reshaping {
    const struct ruleset_shape *from; /* NULL: there are no tables */
    struct ruleset_shape to;
    bool own;
};

/* The parts, and then the hooks. */
enum { HOOKS = PARTS, PIECES };

static const struct nft_part *piece(unsigned i)
{
    return i == HOOKS ? &nft_hooks : nft_part(i);
}

static bool has_piece(const struct ruleset_shape *s, unsigned i)
{
    return s != NULL && (i == HOOKS || i == PART_FILTER || s->parts & 1U << i);
}

static bool chain_is_in(const struct ruleset_shape *s, unsigned i, const struct nft_chain *c)
{
    return has_piece(s, i) && has_chain(c, s->uses);
}

static bool chain_stays(const struct reshaping *x, unsigned i, const struct nft_chain *c)
{
    if (!chain_is_in(x->from, i, c) || !chain_is_in(&x->to, i, c) ||
        (c == nft_hooks.chains && x->from->uses != x->to.uses))
        return false;
    const struct nft_rule *r = c->rules;
    while (r->text != NULL && has_rule(r, x->from->uses) == has_rule(r, x->to.uses))
        r++;
    return r->text == NULL;
}

#define EACH_CHAIN(i, c)                                   \
    for (unsigned i = 0; (i) < PIECES; (i)++)              \
        for (const struct nft_chain *c = piece(i)->chains; \
             (c) < ARRAY_END(piece(i)->chains, piece(i)->chains_n); (c)++)

static void add_declarations(struct buf *b, const struct nft_part *part, enum ruleset_table t)
{
    const struct nft_object *o = &part->object;
    if (o->type != NULL && o->table == t)
        buf_printf(b, "%s %s {\n%s\n}\n", o->type, o->name, o->body);
    for (size_t s = 0; s < part->sets_n; s++) {
        if (part->sets[s].table != t)
            continue;
        ruleset_add_declaration(b, &part->sets[s]);
        buf_add_str(b, "}\n");
    }
}

/* The sets that belong to no part are always declared. */
static void add_table(struct buf *b, enum ruleset_table t, const struct reshaping *x)
{
    ruleset_begin_table(b, t, x->own);
    for (size_t s = 0; s < RULESET_SETS; s++)
        if (ruleset_sets[s].table == t)
            add_filter_set(b, &ruleset_sets[s]);
    if (t == TABLE_INET)
        buf_add_str(b,
            "set " GUEST_LINKS " {\ntype ifname\n}\n"
            "set " HOST_LINKS " {\ntype iface_index\nsize " NFT_TEXT(HOST_LINKS_MAX) "\n}\n");
    for (unsigned i = 0; i < PIECES; i++)
        if (has_piece(&x->to, i) && !has_piece(x->from, i))
            add_declarations(b, piece(i), t);
    EACH_CHAIN(i, c)
    {
        if (c->table == t && chain_is_in(&x->to, i, c) && !chain_stays(x, i, c))
            ruleset_add_chain(b, piece(i), c, x->to.uses);
    }
    buf_add_str(b, "}\n");
}

static void delete_declarations(struct buf *b, const struct nft_part *part)
{
    for (size_t i = 0; i < part->sets_n; i++)
        ruleset_add_command(b, "delete set", part->sets[i].table, part->sets[i].name);
    if (part->object.type != NULL) {
        buf_add_str(b, "delete ");
        ruleset_add_command(b, part->object.type, part->object.table, part->object.name);
    }
}

static void delete_chains(struct buf *b, enum ruleset_table t, const struct reshaping *x)
{
    EACH_CHAIN(i, c)
    {
        if (c->table == t && chain_is_in(x->from, i, c) && !chain_is_in(&x->to, i, c) &&
            !c->is_filling)
            ruleset_add_command(b, "delete chain", t, c->name);
    }
}

/* All rules go first, because they refer to chains and sets, also of other parts. */
static void add_deletions(struct buf *b, const struct reshaping *x)
{
    EACH_CHAIN(i, c)
    {
        if (chain_is_in(x->from, i, c) && !chain_stays(x, i, c))
            ruleset_add_command(b, "flush chain", c->table, c->name);
    }
    for (enum ruleset_table t = RULESET_TABLES; t-- > 0;)
        delete_chains(b, t, x);
    for (unsigned i = 0; i < PIECES; i++)
        if (has_piece(x->from, i) && !has_piece(&x->to, i))
            delete_declarations(b, piece(i));
}

void ruleset_reshape(struct ruleset_shape from, struct ruleset_shape to,
    const struct netstate *rows, bool own, struct buf *ret)
{
    const struct reshaping x = {&from, to, own};
    add_deletions(ret, &x);
    for (enum ruleset_table t = 0; t < RULESET_TABLES; t++)
        if (ruleset_tables(to.parts) & 1U << t)
            add_table(ret, t, &x);
        else if (ruleset_tables(from.parts) & 1U << t)
            ruleset_add_command(ret, "delete table", t, "");
    add_guest_links(ret, rows);
    add_elements(ret, rows);
}

void ruleset_script(struct ruleset_shape shape, const struct netstate *rows,
    struct kernel_tables old, bool own, struct buf *ret)
{
    const struct reshaping x = {NULL, shape, own};
    unsigned tables = ruleset_tables(shape.parts);
    for (enum ruleset_table t = 0; t < RULESET_TABLES; t++) {
        if (!((tables | old.existing) & 1U << t))
            continue;
        /* Adding the table first lets the deletion succeed where there is none. An owned table
         * refuses that, and cannot have been deleted. */
        if (!(old.owned & 1U << t))
            buf_printf(ret, "add table %s " RULESET_TABLE "\n", ruleset_families[t].name);
        buf_printf(ret, "delete table %s " RULESET_TABLE "\n", ruleset_families[t].name);
        if (tables & 1U << t)
            add_table(ret, t, &x);
    }
    add_guest_links(ret, rows);
    add_entries(ret, rows);
    add_elements(ret, rows);
}
