/* element_nl.c: see nftables/element_nl.h. */
#include "netcfg/nftables/element_nl.h"

#include <endian.h>
#include <linux/netfilter/nf_tables.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <string.h>

/* --- writing ---------------------------------------------------------------------------------- */

static struct nlattr *nest(struct nl_msg *m, int type)
{
    return nla_nest_start(m, NLA_F_NESTED | type);
}

static void put_value(struct nl_msg *m, int type, const uint8_t *bytes, size_t n)
{
    struct nlattr *data = nest(m, type);
    nla_put(m, NFTA_DATA_VALUE, (int)n, bytes);
    nla_nest_end(m, data);
}

/* An element that has expressions must have all those of its set. */
static void put_limit(struct nl_msg *m, uint32_t rate, unsigned flags)
{
    struct nlattr *list = nest(m, NFTA_SET_ELEM_EXPRESSIONS), *item = nest(m, NFTA_LIST_ELEM);
    nla_put_string(m, NFTA_EXPR_NAME, "limit");
    struct nlattr *data = nest(m, NFTA_EXPR_DATA);
    nla_put_u64(m, NFTA_LIMIT_RATE, htobe64(rate));
    nla_put_u64(m, NFTA_LIMIT_UNIT, htobe64(flags & NFT_PER_MINUTE ? 60 : 1));
    nla_put_u32(m, NFTA_LIMIT_BURST, htobe32(rate));
    nla_put_u32(m, NFTA_LIMIT_TYPE, htobe32(NFT_LIMIT_PKTS));
    nla_put_u32(m, NFTA_LIMIT_FLAGS, htobe32(NFT_LIMIT_F_INV));
    nla_nest_end(m, data);
    nla_nest_end(m, item);
    if (flags & NFT_COUNTERS) {
        item = nest(m, NFTA_LIST_ELEM);
        nla_put_string(m, NFTA_EXPR_NAME, "counter");
        nla_nest_end(m, item);
    }
    nla_nest_end(m, list);
}

void comment_encode(int type, const char link[IFNAME_BYTES], struct nl_msg *m)
{
    uint8_t comment[2 + IFNAME_BYTES] = {0, (uint8_t)(strlen(link) + 1)};
    memcpy(comment + 2, link, IFNAME_BYTES);
    nla_put(m, type, 2 + comment[1], comment);
}

void element_encode(const struct netelement *e, bool adds, struct nl_msg *m)
{
    const struct nft_set *set = nft_set_of(e);
    put_value(m, NFTA_SET_ELEM_KEY, e->key, element_key_bytes(e));
    if (set->flags & NFT_INTERVALS)
        put_value(m, NFTA_SET_ELEM_KEY_END, e->last, element_key_bytes(e));
    if (!adds)
        return;
    if (set->data[0] != NFT_NONE)
        put_value(m, NFTA_SET_ELEM_DATA, e->data, element_data_bytes(e));
    if (e->timeout_s != 0)
        nla_put_u64(m, NFTA_SET_ELEM_TIMEOUT, htobe64(e->timeout_s * 1000ULL));
    if (e->limit != 0)
        put_limit(m, e->limit, set->flags);
    if (e->link[0] != '\0')
        comment_encode(NFTA_SET_ELEM_USERDATA, e->link, m);
}

void element_encode_count(const struct element_count *c, struct nl_msg *m)
{
    element_encode(&c->element, true, m);
    if (c->expires_ms != 0 && c->expires_ms < c->element.timeout_s * 1000ULL)
        nla_put_u64(m, NFTA_SET_ELEM_EXPIRATION, htobe64(c->expires_ms));
    if (c->packets == 0 || c->element.limit != 0)
        return;
    struct nlattr *expression = nest(m, NFTA_SET_ELEM_EXPR);
    nla_put_string(m, NFTA_EXPR_NAME, "counter");
    struct nlattr *data = nest(m, NFTA_EXPR_DATA);
    nla_put_u64(m, NFTA_COUNTER_PACKETS, htobe64(c->packets));
    nla_put_u64(m, NFTA_COUNTER_BYTES, htobe64(c->bytes));
    nla_nest_end(m, data);
    nla_nest_end(m, expression);
}

/* --- reading ---------------------------------------------------------------------------------- */

static struct nlattr *member(const struct nlattr *a, int type)
{
    return a != NULL ? nla_find(nla_data(a), nla_len(a), type) : NULL;
}

uint64_t number_decode(const struct nlattr *a)
{
    uint64_t n = 0;
    for (int i = 0; a != NULL && (nla_len(a) == 4 || nla_len(a) == 8) && i < nla_len(a); i++)
        n = n << 8 | ((const uint8_t *)nla_data(a))[i];
    return n;
}

const char *name_decode(const struct nlattr *a)
{
    bool fits = a != NULL && nla_len(a) <= NFT_NAME &&
                memchr(nla_data(a), '\0', (size_t)nla_len(a)) != NULL;
    return fits ? nla_data(a) : "";
}

void comment_decode(const struct nlattr *a, char ret[NFT_COMMENT])
{
    const uint8_t *p = a != NULL ? nla_data(a) : NULL;
    memset(ret, 0, NFT_COMMENT);
    if (p != NULL && nla_len(a) >= 2 && p[0] == 0 && p[1] <= nla_len(a) - 2 && p[1] < NFT_COMMENT)
        memcpy(ret, p + 2, p[1]);
}

static bool take_value(const struct nlattr *a, size_t n, uint8_t *ret)
{
    const struct nlattr *value = member(a, NFTA_DATA_VALUE);
    if (value == NULL || (size_t)nla_len(value) != n)
        return false;
    memcpy(ret, nla_data(value), n);
    return true;
}

static void take_expression(const struct nlattr *a, struct element_count *ret)
{
    const char *name = name_decode(member(a, NFTA_EXPR_NAME));
    const struct nlattr *data = member(a, NFTA_EXPR_DATA);
    if (strcmp(name, "counter") == 0) {
        ret->packets += number_decode(member(data, NFTA_COUNTER_PACKETS));
        ret->bytes += number_decode(member(data, NFTA_COUNTER_BYTES));
    } else if (strcmp(name, "limit") == 0) {
        ret->element.limit = (uint32_t)number_decode(member(data, NFTA_LIMIT_RATE));
    }
}

static void take_expressions(struct nlattr *list, struct element_count *ret)
{
    struct nlattr *a;
    int left;
    if (list == NULL)
        return;
    nla_for_each_nested(a, list, left)
    {
        take_expression(a, ret);
    }
}

bool element_decode(struct nlattr *a, struct element_count *ret)
{
    struct netelement *e = &ret->element;
    const struct nft_set *set = nft_set_of(e);
    const struct nlattr *last = member(a, NFTA_SET_ELEM_KEY_END);
    const struct nlattr *key = member(a, NFTA_SET_ELEM_KEY), *data = member(a, NFTA_SET_ELEM_DATA);
    char comment[NFT_COMMENT];
    bool sound = take_value(key, element_key_bytes(e), e->key);
    if (set->flags & NFT_INTERVALS)
        sound &= take_value(last != NULL ? last : key, element_key_bytes(e), e->last);
    if (set->data[0] != NFT_NONE)
        sound &= take_value(data, element_data_bytes(e), e->data);
    comment_decode(member(a, NFTA_SET_ELEM_USERDATA), comment);
    memcpy(e->link, comment, strnlen(comment, IFNAME_MAX));
    e->timeout_s = (uint32_t)(number_decode(member(a, NFTA_SET_ELEM_TIMEOUT)) / 1000);
    ret->expires_ms = (uint32_t)number_decode(member(a, NFTA_SET_ELEM_EXPIRATION));
    take_expression(member(a, NFTA_SET_ELEM_EXPR), ret);
    take_expressions(member(a, NFTA_SET_ELEM_EXPRESSIONS), ret);
    return sound && element_is_valid(e);
}
