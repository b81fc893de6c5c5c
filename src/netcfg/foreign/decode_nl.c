/* decode_nl.c: see foreign/decode.h. */
#include "netcfg/foreign/decode.h"

#include <arpa/inet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nf_tables_compat.h>
#include <linux/netfilter/nfnetlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/foreign/xtables.h"
#include "netcfg/nftables/bridged.h"
#include "netcfg/nftables/ruleset.h"

#define OPAQUE ((struct foreign_expr){OP_OPAQUE})

/* --- attributes ------------------------------------------------------------------------------- */

struct span { /* the payload of a message or attribute; p NULL: absent */
    void *p;
    size_t n;
};

static struct span span_of(const struct nlattr *a)
{
    return a != NULL ? (struct span){nla_data(a), (size_t)nla_len(a)} : (struct span){0};
}

static struct span get(struct span s, int type)
{
    return span_of(s.p != NULL ? nla_find(s.p, (int)s.n, type) : NULL);
}

/* Takes the first attribute off a list. */
static bool next(struct span *list, struct span *ret)
{
    int left = (int)list->n;
    if (list->p == NULL || !nla_ok(list->p, left))
        return false;
    *ret = span_of(list->p);
    list->p = nla_next(list->p, &left);
    list->n = left > 0 ? (size_t)left : 0;
    return true;
}

static uint32_t number(struct span s, int type)
{
    uint32_t value = 0;
    s = get(s, type);
    if (s.n == sizeof(value))
        memcpy(&value, s.p, s.n);
    return ntohl(value);
}

static const char *as_text(struct span s)
{
    return s.n > 0 && memchr(s.p, 0, s.n) != NULL ? s.p : "";
}

static const char *text(struct span s, int type)
{
    return as_text(get(s, type));
}

static struct span constant(struct span s, int type)
{
    s = get(get(s, type), NFTA_DATA_VALUE);
    return s.n <= FOREIGN_VALUE_BYTES ? s : (struct span){0};
}

/* Its offset in bytes. The verdict register, or a bad number, lies behind the others. */
static uint8_t reg(struct span s, int type)
{
    uint32_t r = number(s, type);
    if (r >= NFT_REG_1 && r <= NFT_REG_4)
        return (uint8_t)((r - NFT_REG_1) * NFT_REG_SIZE);
    if (r >= NFT_REG32_00 && r <= NFT_REG32_15)
        return (uint8_t)((r - NFT_REG32_00) * NFT_REG32_SIZE);
    return FOREIGN_VALUE_BYTES;
}

static struct foreign_verdict verdict(struct foreign_table *t, struct span data)
{
    struct span v = get(data, NFTA_DATA_VERDICT);
    int32_t code = v.p != NULL ? (int32_t)number(v, NFTA_VERDICT_CODE) : NF_QUEUE;
    switch (code) {
    case NFT_JUMP:
    case NFT_GOTO:
        return (struct foreign_verdict){code == NFT_JUMP ? ACT_JUMP : ACT_GOTO,
            foreign_chain_of(t, text(v, NFTA_VERDICT_CHAIN))};
    case NFT_CONTINUE:
        return (struct foreign_verdict){ACT_CONTINUE};
    case NFT_RETURN:
        return (struct foreign_verdict){ACT_RETURN};
    case NF_ACCEPT:
        return (struct foreign_verdict){ACT_ACCEPT};
    default:
        return (struct foreign_verdict){code == NF_DROP ? ACT_DROP : ACT_DIVERT};
    }
}

/* --- expressions ------------------------------------------------------------------------------ */

static struct foreign_expr with_pair(struct foreign_expr x, struct span a, struct span b)
{
    if (a.n == 0 || a.n != b.n)
        return OPAQUE;
    x.bytes = (uint8_t)a.n;
    x.data = mem_alloc(2 * a.n);
    memcpy(x.data, a.p, a.n);
    memcpy(x.data + a.n, b.p, b.n);
    return x;
}

static struct foreign_expr decode_cmp(struct span s)
{
    struct span value = constant(s, NFTA_CMP_DATA);
    uint32_t op = number(s, NFTA_CMP_OP);
    struct foreign_expr x = with_pair(
        (struct foreign_expr){OP_RANGE, reg(s, NFTA_CMP_SREG)}, value, value);
    x.inverts = op == NFT_CMP_NEQ || op == NFT_CMP_LT || op == NFT_CMP_GT;
    if (x.data != NULL && (op == NFT_CMP_LTE || op == NFT_CMP_GT))
        memset(x.data, 0, x.bytes);
    if (x.data != NULL && (op == NFT_CMP_GTE || op == NFT_CMP_LT))
        memset(x.data + x.bytes, 0xff, x.bytes);
    return x;
}

static struct foreign_expr decode_range(struct span s)
{
    struct foreign_expr x = {
        OP_RANGE, reg(s, NFTA_RANGE_SREG), .inverts = number(s, NFTA_RANGE_OP) == NFT_RANGE_NEQ};
    return with_pair(x, constant(s, NFTA_RANGE_FROM_DATA), constant(s, NFTA_RANGE_TO_DATA));
}

static struct foreign_expr decode_bitwise(struct span s)
{
    struct foreign_expr x = {OP_BITWISE, reg(s, NFTA_BITWISE_SREG), reg(s, NFTA_BITWISE_DREG)};
    return with_pair(x, constant(s, NFTA_BITWISE_MASK), constant(s, NFTA_BITWISE_XOR));
}

static struct foreign_expr decode_meta(struct span s)
{
    uint32_t key = number(s, NFTA_META_KEY);
    if (get(s, NFTA_META_DREG).p != NULL)
        return (struct foreign_expr){OP_META, .target = reg(s, NFTA_META_DREG), .key = key};
    if (key == NFT_META_MARK)
        return (struct foreign_expr){OP_SET_MARK, reg(s, NFTA_META_SREG)};
    return foreign_act(ACT_CONTINUE);
}

static struct foreign_expr decode_ct(struct span s)
{
    if (get(s, NFTA_CT_DREG).p == NULL && number(s, NFTA_CT_KEY) == NFT_CT_ZONE)
        return (struct foreign_expr){OP_SET_ZONE, reg(s, NFTA_CT_SREG),
            .bytes = get(s, NFTA_CT_DIRECTION).p == NULL ? sizeof(uint16_t) : 0};
    if (get(s, NFTA_CT_DREG).p == NULL)
        return foreign_act(ACT_CONTINUE);
    return (struct foreign_expr){
        OP_CT, .target = reg(s, NFTA_CT_DREG), .key = number(s, NFTA_CT_KEY)};
}

/* Of the rules that rewrite a header, only those for the traffic class are harmless. */
static struct foreign_expr decode_payload(struct span s)
{
    uint32_t bytes = number(s, NFTA_PAYLOAD_LEN);
    struct foreign_expr x = {OP_PAYLOAD, .target = reg(s, NFTA_PAYLOAD_DREG),
        .bytes = (uint8_t)bytes, .key = number(s, NFTA_PAYLOAD_BASE),
        .argument = number(s, NFTA_PAYLOAD_OFFSET)};
    if (get(s, NFTA_PAYLOAD_DREG).p == NULL)
        return foreign_act(
            x.key == NFT_PAYLOAD_NETWORK_HEADER && x.argument == 0 ? ACT_CONTINUE : ACT_DIVERT);
    return bytes <= FOREIGN_VALUE_BYTES ? x : OPAQUE;
}

/* The packets have no IPv6 extension headers. */
static struct foreign_expr decode_exthdr(struct span s)
{
    if (number(s, NFTA_EXTHDR_OP) != NFT_EXTHDR_OP_IPV6)
        return OPAQUE;
    if (!(number(s, NFTA_EXTHDR_FLAGS) & NFT_EXTHDR_F_PRESENT))
        return (struct foreign_expr){OP_NEVER};
    return (struct foreign_expr){
        OP_CONSTANT, .target = reg(s, NFTA_EXTHDR_DREG), .bytes = 1, .data = mem_alloc(1)};
}

static struct foreign_expr decode_fib(struct span s)
{
    return (struct foreign_expr){OP_FIB, .target = reg(s, NFTA_FIB_DREG),
        .key = number(s, NFTA_FIB_RESULT), .argument = number(s, NFTA_FIB_FLAGS)};
}

static struct foreign_expr decode_nat(struct span s)
{
    return foreign_act(number(s, NFTA_NAT_TYPE) == NFT_NAT_SNAT ? ACT_ACCEPT : ACT_DIVERT);
}

static struct foreign_expr decode_objref(struct span s)
{
    return number(s, NFTA_OBJREF_IMM_TYPE) == NFT_OBJECT_COUNTER ? foreign_act(ACT_CONTINUE)
                                                                 : OPAQUE;
}

static struct foreign_expr decode_match(struct span s)
{
    struct span info = get(s, NFTA_MATCH_INFO);
    return xtables_match(text(s, NFTA_MATCH_NAME), number(s, NFTA_MATCH_REV), info.p, info.n);
}

static struct foreign_expr decode_target(struct span s)
{
    struct span info = get(s, NFTA_TARGET_INFO);
    return xtables_target(text(s, NFTA_TARGET_NAME), number(s, NFTA_TARGET_REV),
        info.p != NULL ? info.p : "", info.n);
}

static struct foreign_expr decode_immediate(struct foreign_table *t, struct span s)
{
    struct span value = constant(s, NFTA_IMMEDIATE_DATA);
    if (value.n == 0)
        return (struct foreign_expr){
            OP_VERDICT, .verdict = verdict(t, get(s, NFTA_IMMEDIATE_DATA))};
    return (struct foreign_expr){OP_CONSTANT, .target = reg(s, NFTA_IMMEDIATE_DREG),
        .bytes = (uint8_t)value.n, .data = mem_dup(value.p, value.n)};
}

static struct foreign_expr decode_lookup(struct foreign_table *t, struct span s)
{
    bool is_verdict = get(s, NFTA_LOOKUP_DREG).p != NULL &&
                      number(s, NFTA_LOOKUP_DREG) == NFT_REG_VERDICT;
    return (struct foreign_expr){is_verdict ? OP_VERDICT_MAP : OP_LOOKUP, reg(s, NFTA_LOOKUP_SREG),
        reg(s, NFTA_LOOKUP_DREG), .inverts = number(s, NFTA_LOOKUP_FLAGS) & NFT_LOOKUP_F_INV,
        .set = foreign_set_of(t, text(s, NFTA_LOOKUP_SET))};
}

static struct foreign_expr decode_expr(struct foreign_table *t, const char *name, struct span s)
{
    static const struct {
        const char *name;
        struct foreign_expr (*decode)(struct span s);
    } decoders[] = {{"cmp", decode_cmp}, {"range", decode_range}, {"bitwise", decode_bitwise},
        {"meta", decode_meta}, {"ct", decode_ct}, {"payload", decode_payload},
        {"exthdr", decode_exthdr}, {"fib", decode_fib}, {"nat", decode_nat},
        {"objref", decode_objref}, {"match", decode_match}, {"target", decode_target}};
    for (size_t i = 0; i < ARRAY_LEN(decoders); i++)
        if (strcmp(name, decoders[i].name) == 0)
            return decoders[i].decode(s);
    if (strcmp(name, "immediate") == 0)
        return decode_immediate(t, s);
    if (strcmp(name, "lookup") == 0)
        return decode_lookup(t, s);
    if (strcmp(name, "notrack") == 0)
        return (struct foreign_expr){OP_NOTRACK};
    if (NAME_IS(name, "counter", "log", "last", "dup"))
        return foreign_act(ACT_CONTINUE);
    if (NAME_IS(name, "limit", "quota", "connlimit", "dynset", "numgen", "hash", "byteorder", "rt",
            "socket", "osf", "xfrm", "tunnel", "inner", "flow_offload"))
        return OPAQUE;
    if (strcmp(name, "masq") == 0)
        return foreign_act(ACT_ACCEPT);
    return foreign_act(strcmp(name, "reject") == 0 ? ACT_DROP : ACT_DIVERT);
}

/* --- sets ------------------------------------------------------------------------------------- */

/* Packets change a set with NFT_SET_EVAL, without a new generation of the rules. */
static void take_set(struct foreign_table *t, struct span m)
{
    struct foreign_set *s = foreign_set_of(t, text(m, NFTA_SET_NAME));
    struct span fields = get(get(m, NFTA_SET_DESC), NFTA_SET_DESC_CONCAT), field;
    s->flags = number(m, NFTA_SET_FLAGS);
    s->key_bytes = number(m, NFTA_SET_KEY_LEN);
    s->is_listed = s->key_bytes > 0 && s->key_bytes <= FOREIGN_VALUE_BYTES &&
                   !(s->flags & NFT_SET_EVAL);
    for (size_t i = 0; i < FOREIGN_FIELDS_MAX && next(&fields, &field); i++)
        s->field_bytes[i] = (uint8_t)number(field, NFTA_SET_FIELD_LEN);
}

/* A catch-all element has no key. An expression of an element, such as a limit, may refuse. */
static bool is_plain(const struct foreign_set *s, struct span element)
{
    return constant(element, NFTA_SET_ELEM_KEY).n == s->key_bytes &&
           get(element, NFTA_SET_ELEM_EXPRESSIONS).p == NULL &&
           NAME_IS(text(get(element, NFTA_SET_ELEM_EXPR), NFTA_EXPR_NAME), "", "counter");
}

static void take_elements(struct foreign_rules *r, struct foreign_table *t, struct span m)
{
    struct foreign_set *s = foreign_set_of(t, text(m, NFTA_SET_ELEM_LIST_SET));
    for (struct span list = get(m, NFTA_SET_ELEM_LIST_ELEMENTS), x;
         s->is_listed && next(&list, &x);) {
        struct span first = constant(x, NFTA_SET_ELEM_KEY),
                    last = constant(x, NFTA_SET_ELEM_KEY_END),
                    data = constant(x, NFTA_SET_ELEM_DATA);
        struct foreign_element e = {.verdict = verdict(t, get(x, NFTA_SET_ELEM_DATA)),
            .ends_interval = number(x, NFTA_SET_ELEM_FLAGS) & NFT_SET_ELEM_INTERVAL_END};
        s->is_listed = is_plain(s, x) && s->n < FOREIGN_SET_MAX && r->items++ < FOREIGN_ITEMS_MAX;
        if (!s->is_listed)
            return;
        memcpy(e.first, first.p, first.n);
        memcpy(e.last, last.n == first.n ? last.p : first.p, first.n);
        if (data.n > 0 && data.n <= sizeof(e.data)) {
            memcpy(e.data, data.p, data.n);
            e.data_bytes = (uint8_t)data.n;
        }
        VEC_PUSH(s, e);
    }
}

static int element_cmp(const void *a, const void *b)
{
    const struct foreign_element *x = a, *y = b;
    int r = memcmp(x->first, y->first, sizeof(x->first));
    return r != 0 ? r : y->ends_interval - x->ends_interval;
}

/* Without a concatenation, an interval reaches up to the next element. */
void foreign_set_finish(struct foreign_set *s)
{
    size_t kept = 0;
    if (!s->is_listed || s->n == 0 || !(s->flags & NFT_SET_INTERVAL) || s->field_bytes[1] != 0)
        return;
    qsort(s->v, s->n, sizeof(*s->v), element_cmp);
    for (size_t i = 0; i < s->n; i++) {
        struct foreign_element e = s->v[i];
        memset(e.last, 0, sizeof(e.last));
        if (i + 1 < s->n)
            memcpy(e.last, s->v[i + 1].first, sizeof(e.last));
        for (size_t k = s->key_bytes; k > 0 && e.last[k - 1]-- == 0;)
            k--;
        if (!e.ends_interval)
            s->v[kept++] = e;
    }
    s->n = kept;
}

/* --- tables, chains and rules ----------------------------------------------------------------- */

/* The message's header has the generation of the rules. */
static void take_table(struct foreign_rules *r, const struct nfgenmsg *head, struct span m)
{
    const char *name = text(m, NFTA_TABLE_NAME);
    uint32_t flags = number(m, NFTA_TABLE_FLAGS);
    if (NAME_IS(name, RULESET_TABLE, BRIDGED_TABLE) || flags & NFT_TABLE_F_DORMANT)
        return;
    foreign_table_add(r, head->nfgen_family, name)->is_owned = flags & NFT_TABLE_F_OWNER;
    foreign_digest_add(r, head, sizeof(*head) + m.n);
}

static void take_chain(struct foreign_rules *r, struct foreign_table *t, struct span m)
{
    struct span hook = get(m, NFTA_CHAIN_HOOK), devices = get(hook, NFTA_HOOK_DEVS), device;
    struct foreign_hook h = {foreign_chain_of(t, text(m, NFTA_CHAIN_NAME)),
        number(hook, NFTA_HOOK_HOOKNUM), (int32_t)number(hook, NFTA_HOOK_PRIORITY),
        .drops = number(m, NFTA_CHAIN_POLICY) == NF_DROP,
        .is_nat = strcmp(text(m, NFTA_CHAIN_TYPE), "nat") == 0};
    if (hook.p != NULL && devices.p == NULL)
        foreign_hook_add(r, &h);
    while (next(&devices, &device)) {
        strncpy(h.device, as_text(device), IFNAME_MAX);
        foreign_hook_add(r, &h);
    }
}

static void take_rule(struct foreign_rules *r, struct foreign_table *t, struct span m)
{
    struct foreign_rule rule = {0};
    for (struct span list = get(m, NFTA_RULE_EXPRESSIONS), x; next(&list, &x);)
        VEC_PUSH(&rule, decode_expr(t, text(x, NFTA_EXPR_NAME), get(x, NFTA_EXPR_DATA)));
    foreign_rule_add(r, foreign_chain_of(t, text(m, NFTA_RULE_CHAIN)), &rule);
}

static struct foreign_table *find_table(
    const struct foreign_rules *r, uint8_t family, const char *name)
{
    for (struct foreign_table **t = r->tables.v; t < VEC_END(&r->tables); t++)
        if (!(*t)->is_legacy && (*t)->family == family && strcmp((*t)->raw_name, name) == 0)
            return *t;
    return NULL;
}

void foreign_take(void *rules, struct nlmsghdr *h)
{
    const struct nfgenmsg *head = nlmsg_data(h);
    unsigned type = NFNL_MSG_TYPE(h->nlmsg_type);
    if (NFNL_SUBSYS_ID(h->nlmsg_type) != NFNL_SUBSYS_NFTABLES || !nlmsg_valid_hdr(h, sizeof(*head)))
        return;
    struct span m = {nlmsg_attrdata(h, sizeof(*head)), (size_t)nlmsg_attrlen(h, sizeof(*head))};
    /* Every type of message has its table in this attribute. */
    struct foreign_table *t = find_table(rules, head->nfgen_family, text(m, NFTA_TABLE_NAME));
    if (t == NULL && type == NFT_MSG_NEWTABLE)
        take_table(rules, head, m);
    else if (t != NULL && type == NFT_MSG_NEWCHAIN)
        take_chain(rules, t, m);
    else if (t != NULL && type == NFT_MSG_NEWRULE)
        take_rule(rules, t, m);
    else if (t != NULL && type == NFT_MSG_NEWSET)
        take_set(t, m);
    else if (t != NULL && type == NFT_MSG_NEWSETELEM)
        take_elements(rules, t, m);
}
