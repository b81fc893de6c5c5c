/* ethtool_nl.c: features, channels, rings and coalescing over ethtool netlink (Linux 5.7). */
#include <errno.h>
#include <linux/ethtool_netlink.h>
#include <linux/genetlink.h>
#include <string.h>

#include "netcfg/device/io.h"
#include "netlink/client.h"

enum { ATTRS_MAX = 63, A_HEADER = 1 }; /* every message has its header in the same attribute */

static const struct {
    uint8_t get, set;
} commands[] = {
    [SC_FEATURE] = {ETHTOOL_MSG_FEATURES_GET, ETHTOOL_MSG_FEATURES_SET},
    [SC_CHANNELS] = {ETHTOOL_MSG_CHANNELS_GET, ETHTOOL_MSG_CHANNELS_SET},
    [SC_RINGS] = {ETHTOOL_MSG_RINGS_GET, ETHTOOL_MSG_RINGS_SET},
    [SC_COALESCE] = {ETHTOOL_MSG_COALESCE_GET, ETHTOOL_MSG_COALESCE_SET},
};

static const struct {
    uint8_t value, max;
} attrs[SETTING_IDS] = {
    [SET_CHANNELS] = {ETHTOOL_A_CHANNELS_COMBINED_COUNT, ETHTOOL_A_CHANNELS_COMBINED_MAX},
    [SET_RX_CHANNELS] = {ETHTOOL_A_CHANNELS_RX_COUNT, ETHTOOL_A_CHANNELS_RX_MAX},
    [SET_TX_CHANNELS] = {ETHTOOL_A_CHANNELS_TX_COUNT, ETHTOOL_A_CHANNELS_TX_MAX},
    [SET_RX_RING] = {ETHTOOL_A_RINGS_RX, ETHTOOL_A_RINGS_RX_MAX},
    [SET_TX_RING] = {ETHTOOL_A_RINGS_TX, ETHTOOL_A_RINGS_TX_MAX},
    [SET_ADAPTIVE_RX] = {ETHTOOL_A_COALESCE_USE_ADAPTIVE_RX},
    [SET_ADAPTIVE_TX] = {ETHTOOL_A_COALESCE_USE_ADAPTIVE_TX},
    [SET_RX_USECS] = {ETHTOOL_A_COALESCE_RX_USECS},
    [SET_TX_USECS] = {ETHTOOL_A_COALESCE_TX_USECS},
    [SET_RX_FRAMES] = {ETHTOOL_A_COALESCE_RX_MAX_FRAMES},
    [SET_TX_FRAMES] = {ETHTOOL_A_COALESCE_TX_MAX_FRAMES},
};

/* An attribute of one, two or four bytes; 0 if it is absent. */
static uint32_t number_of(const struct nlattr *a)
{
    uint32_t u = 0;
    if (a != NULL && nla_len(a) <= (int)sizeof(u))
        memcpy(&u, nla_data(a), (size_t)nla_len(a));
    return u;
}

static struct nlattr *inside(const struct nlattr *nest, int type)
{
    return nest != NULL ? nla_find(nla_data(nest), nla_len(nest), type) : NULL;
}

static struct nl_msg *message_for(const struct ethtool *t, uint8_t command, const char *link)
{
    const struct genlmsghdr generic = {.cmd = command, .version = 1};
    struct nl_msg *m = nl_request_new(t->family, 0, &generic, sizeof(generic));
    struct nlattr *header = nla_nest_start(m, A_HEADER | NLA_F_NESTED);
    nla_put_string(m, ETHTOOL_A_HEADER_DEV_NAME, link);
    nla_nest_end(m, header);
    return m;
}

/* --- the family ------------------------------------------------------------------------------- */

void ethtool_open(struct ethtool *ret)
{
    struct nl_client *c = nl_client_open(NETLINK_GENERIC, 0);
    const struct nl_family family = nl_client_family(c, ETHTOOL_GENL_NAME);
    *ret = (struct ethtool){c, family.id, family.group};
}

/* --- reading ---------------------------------------------------------------------------------- */

struct reading {
    const struct netif *l;
    enum setting_class class;
    struct netstate *out;
};

/* Without a mask, a bit set lists only the bits that are set. */
static bool has_bit(const struct nlattr *set, const char *name)
{
    struct nlattr *bits = inside(set, ETHTOOL_A_BITSET_BITS), *bit;
    int left;
    if (bits == NULL)
        return false;
    nla_for_each_nested(bit, bits, left)
    {
        const struct nlattr *its = inside(bit, ETHTOOL_A_BITSET_BIT_NAME);
        if (its != NULL && nla_strcmp(its, name) == 0)
            return inside(set, ETHTOOL_A_BITSET_NOMASK) || inside(bit, ETHTOOL_A_BITSET_BIT_VALUE);
    }
    return false;
}

static void take_feature(const struct reading *r, enum setting_id id, struct nlattr *const *tb)
{
    const char *name = setting_infos[id].name;
    bool active = has_bit(tb[ETHTOOL_A_FEATURES_ACTIVE], name);
    bool fixed = !has_bit(tb[ETHTOOL_A_FEATURES_HW], name);
    if (fixed && !active)
        return;
    struct netsetting *x = device_row(r->out, r->l, id, 0);
    x->active = active;
    x->fixed = fixed;
    x->value.w[0] = fixed || has_bit(tb[ETHTOOL_A_FEATURES_WANTED], name);
}

static void take_class(void *ctx, struct nlmsghdr *h)
{
    const struct reading *r = ctx;
    struct nlattr *tb[ATTRS_MAX + 1];
    if (nlmsg_parse(h, GENL_HDRLEN, tb, ATTRS_MAX, NULL) < 0)
        return;
    for (enum setting_id id = 0; id < SETTING_IDS; id++) {
        if (setting_infos[id].class != r->class)
            continue;
        if (r->class == SC_FEATURE) {
            take_feature(r, id, tb);
        } else if (tb[attrs[id].value] != NULL) {
            struct netsetting *x = device_row(r->out, r->l, id, 0);
            x->value.w[0] = number_of(tb[attrs[id].value]);
            x->max = attrs[id].max != 0 ? number_of(tb[attrs[id].max]) : 0;
        }
    }
}

void ethtool_read(const struct ethtool *t, const struct netif *l, struct netstate *ret)
{
    for (enum setting_class c = SC_FEATURE; t->family != 0 && c <= SC_COALESCE; c++) {
        (void)nl_client_request(t->socket, message_for(t, commands[c].get, l->name), take_class,
            &(struct reading){l, c, ret});
    }
}

/* --- writing ---------------------------------------------------------------------------------- */

static void put_feature(struct nl_msg *m, const struct netsetting *x)
{
    struct nlattr *set = nla_nest_start(m, ETHTOOL_A_FEATURES_WANTED | NLA_F_NESTED);
    struct nlattr *bits = nla_nest_start(m, ETHTOOL_A_BITSET_BITS | NLA_F_NESTED);
    struct nlattr *bit = nla_nest_start(m, ETHTOOL_A_BITSET_BITS_BIT | NLA_F_NESTED);
    nla_put_string(m, ETHTOOL_A_BITSET_BIT_NAME, setting_infos[x->id].name);
    if (x->value.w[0] != 0)
        nla_put_flag(m, ETHTOOL_A_BITSET_BIT_VALUE);
    nla_nest_end(m, bit);
    nla_nest_end(m, bits);
    nla_nest_end(m, set);
}

void ethtool_write(const struct ethtool *t, const struct netsetting *x, struct kop_result *ret)
{
    const struct setting_info *info = &setting_infos[x->id];
    if (t->family == 0) {
        device_fail(ret, EOPNOTSUPP, "this kernel lacks ethtool netlink");
        return;
    }
    struct nl_msg *m = message_for(t, commands[info->class].set, x->link);
    if (info->class == SC_FEATURE)
        put_feature(m, x);
    else if (info->form == FORM_SWITCH)
        nla_put_u8(m, attrs[x->id].value, x->value.w[0] != 0);
    else
        nla_put_u32(m, attrs[x->id].value, x->value.w[0]);
    device_request(t->socket, m, ret);
}
