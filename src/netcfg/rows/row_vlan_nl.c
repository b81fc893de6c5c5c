/* row_vlan_nl.c: VLAN membership of bridges and their ports over rtnetlink. */
#include <errno.h>
#include <linux/if_bridge.h>
#include <stdlib.h>
#include <string.h>

#include "base/point.h"
#include "netcfg/netlink/kernel_nl_row.h"

enum { VLANS_MAX = 4094 };

/* --- reading ---------------------------------------------------------------------------------- */

static void vlans_decode(struct row_list *rows, const struct bridge_message *m)
{
    struct nlattr *a;
    int left;
    uint16_t first = 0;
    size_t end = rows->n + VLANS_MAX; /* more is no list of VLANs */
    uint64_t master = m->index;       /* a bridge says that it is its own (seen on 6.1) */
    if (m->tb[IFLA_AF_SPEC] == NULL)
        return;
    (void)take_uint(m->tb[IFLA_MASTER], 4, &master);
    nla_for_each_nested(a, m->tb[IFLA_AF_SPEC], left)
    {
        struct bridge_vlan_info v;
        if (nla_type(a) != IFLA_BRIDGE_VLAN_INFO || nla_len(a) < (int)sizeof(v))
            continue;
        memcpy(&v, nla_data(a), sizeof(v));
        if (v.vid == 0 || v.vid > VLANS_MAX)
            continue;
        if (v.flags & BRIDGE_VLAN_INFO_RANGE_BEGIN) {
            first = v.vid;
            continue;
        }
        if (!(v.flags & BRIDGE_VLAN_INFO_RANGE_END) || first == 0 || first > v.vid)
            first = v.vid;
        for (uint16_t vid = first; vid <= v.vid && rows->n < end; vid++) {
            struct vlan_row row = {.index = m->index};
            row.vlan.vid = vid;
            row.vlan.pvid = (v.flags & BRIDGE_VLAN_INFO_PVID) != 0;
            row.vlan.untagged = (v.flags & BRIDGE_VLAN_INFO_UNTAGGED) != 0;
            row.vlan.self = master == m->index;
            row_list_push(rows, &row, sizeof(row));
        }
        first = 0;
    }
}

static void vlan_entries_decode(struct row_list *rows, struct nlmsghdr *h, bool self)
{
    struct nlattr *a, *tb[BRIDGE_VLANDB_ENTRY_MAX + 1];
    int left;
    size_t end = rows->n + VLANS_MAX;
    if (!nlmsg_valid_hdr(h, sizeof(struct br_vlan_msg)))
        return;
    nlmsg_for_each_attr(a, h, sizeof(struct br_vlan_msg), left)
    {
        struct bridge_vlan_info v;
        uint64_t last;
        if (nla_type(a) != BRIDGE_VLANDB_ENTRY ||
            nla_parse_nested(tb, BRIDGE_VLANDB_ENTRY_MAX, a, NULL) < 0 ||
            tb[BRIDGE_VLANDB_ENTRY_INFO] == NULL ||
            nla_len(tb[BRIDGE_VLANDB_ENTRY_INFO]) < (int)sizeof(v))
            continue;
        memcpy(&v, nla_data(tb[BRIDGE_VLANDB_ENTRY_INFO]), sizeof(v));
        if (!take_uint(tb[BRIDGE_VLANDB_ENTRY_RANGE], 2, &last))
            last = v.vid;
        for (uint16_t vid = v.vid; vid >= 1 && vid <= last && vid <= VLANS_MAX && rows->n < end;
             vid++) {
            struct vlan_row row = {.index = message_link_index(h)};
            row.vlan.vid = vid;
            row.vlan.pvid = (v.flags & BRIDGE_VLAN_INFO_PVID) != 0;
            row.vlan.untagged = (v.flags & BRIDGE_VLAN_INFO_UNTAGGED) != 0;
            row.vlan.self = self;
            row_list_push(rows, &row, sizeof(row));
        }
    }
}

static void vlan_decode_many(const struct kernel_cache *c, struct nlmsghdr *h, struct row_list *ret)
{
    struct bridge_message bridge;
    if (h->nlmsg_type == RTM_NEWLINK && bridge_message_decode(h, &bridge))
        vlans_decode(ret, &bridge);
    if (h->nlmsg_type == RTM_NEWVLAN) {
        const struct link_row *row = kernel_cache_link(c, message_link_index(h));
        vlan_entries_decode(ret, h, row != NULL && row->link.kind == LINK_BRIDGE);
    }
}

static int vlans_dump(struct kernel_nl *k, struct err *e)
{
    struct nl_msg *m = message_new(RTM_GETLINK, 0);
    struct ifinfomsg ifi = {.ifi_family = AF_BRIDGE};
    nlmsg_append(m, &ifi, sizeof(ifi), NLMSG_ALIGNTO);
    nla_put_u32(m, IFLA_EXT_MASK, RTEXT_FILTER_BRVLAN_COMPRESSED);
    return rows_ask(k, ROW_VLAN, 0, m, e);
}

/* That list of ports cannot be had of one port. */
static struct nl_msg *vlans_of_message(uint32_t of)
{
    struct nl_msg *m = message_new(RTM_GETVLAN, 0);
    struct br_vlan_msg bvm = {.family = AF_BRIDGE, .ifindex = of};
    nlmsg_append(m, &bvm, sizeof(bvm), NLMSG_ALIGNTO);
    return m;
}

static int vlan_list(struct kernel_nl *k, uint32_t of, struct err *e)
{
    if (!k->features.has[KF_BR_VLAN_FILTERING])
        return 0;
    if (of == 0)
        return vlans_dump(k, e);
    const struct link_row *row = kernel_cache_link(&k->cache, of);
    if (row->link.kind != LINK_BRIDGE && row->master_index == 0)
        return 0;
    return rows_ask(k, ROW_VLAN, of, vlans_of_message(of), e);
}

static bool vlan_event(struct kernel_cache *c, struct nlmsghdr *h)
{
    kernel_cache_again(c, ROW_VLAN, message_link_index(h));
    return message_link_index(h) != 0;
}

static bool cache_has_exactly(
    const struct kernel_cache *c, uint32_t index, const struct row_list *announced)
{
    const struct vlan_row *cached = c->rows[ROW_VLAN].v, *rows = announced->v;
    size_t known = 0, same = 0;
    for (size_t i = 0; i < c->rows[ROW_VLAN].n; i++) {
        const struct netvlan *have = &cached[i].vlan;
        if (cached[i].index != index)
            continue;
        known++;
        for (size_t j = 0; j < announced->n; j++)
            same += rows[j].vlan.vid == have->vid && rows[j].vlan.pvid == have->pvid &&
                    rows[j].vlan.untagged == have->untagged;
    }
    return known == announced->n && same == known;
}

bool vlans_announced(struct kernel_cache *c, const struct bridge_message *m, bool gone)
{
    struct row_list rows = {0};
    if (c->dirty[ROW_VLAN] || (m->tb[IFLA_AF_SPEC] == NULL && !gone))
        return false; /* without a list of VLANs it says nothing about them */
    if (!gone)
        vlans_decode(&rows, m);
    bool changed = !cache_has_exactly(c, m->index, &rows);
    if (changed)
        kernel_cache_again(c, ROW_VLAN, m->index);
    free(rows.v);
    return changed;
}

/* --- changes ---------------------------------------------------------------------------------- */

static struct nl_msg *vlan_message(const struct kop *op, uint32_t index)
{
    const struct netvlan *v = &op->vlan;
    bool add = op->type == KOP_VLAN_ADD;
    struct nl_msg *m = message_new(add ? RTM_SETLINK : RTM_DELLINK, 0);
    struct ifinfomsg ifi = {.ifi_family = AF_BRIDGE, .ifi_index = (int)index};
    struct bridge_vlan_info info = {.vid = v->vid}, last;
    if (add && v->pvid)
        info.flags |= BRIDGE_VLAN_INFO_PVID;
    if (add && v->untagged)
        info.flags |= BRIDGE_VLAN_INFO_UNTAGGED;
    nlmsg_append(m, &ifi, sizeof(ifi), NLMSG_ALIGNTO);
    struct nlattr *spec = nla_nest_start(m, IFLA_AF_SPEC);
    if (v->self)
        nla_put_u16(m, IFLA_BRIDGE_FLAGS, BRIDGE_FLAGS_SELF);
    last = info;
    last.vid = kop_vid_last(op);
    if (last.vid > info.vid) { /* a range is its first and its last */
        info.flags |= BRIDGE_VLAN_INFO_RANGE_BEGIN;
        last.flags |= BRIDGE_VLAN_INFO_RANGE_END;
        nla_put(m, IFLA_BRIDGE_VLAN_INFO, sizeof(info), &info);
    }
    nla_put(m, IFLA_BRIDGE_VLAN_INFO, sizeof(last), &last);
    nla_nest_end(m, spec);
    return m;
}

struct port_vlans {
    size_t n;
    uint16_t ignored, pvid;
    uint16_t untagged; /* any but `ignored`, or 0 */
};

static void port_vlans_take(void *ctx, struct nlmsghdr *h)
{
    struct port_vlans *p = ctx;
    struct row_list rows = {0};
    vlan_entries_decode(&rows, h, false);
    for (size_t i = 0; i < rows.n; i++) {
        const struct netvlan *v = &((const struct vlan_row *)rows.v)[i].vlan;
        p->pvid = v->pvid ? v->vid : p->pvid;
        p->untagged = v->untagged && v->vid != p->ignored ? v->vid : p->untagged;
    }
    p->n += rows.n;
    free(rows.v);
}

/* Bypasses the cache. A port that has left its bridge has none. */
static struct port_vlans port_vlans_read(struct kernel_nl *k, uint32_t index, uint16_t ignored)
{
    struct port_vlans p = {.ignored = ignored};
    struct err gone;
    (void)dump_ask(k, vlans_of_message(index), port_vlans_take, &p, &gone);
    return p;
}

/* A hypervisor attaches a port and sets its PVID in two steps, and the kernel has no conditional
 * addition. If the second step falls between the check and the addition, it is repeated. */
static int vlan_add_default(struct kernel_nl *k, const struct kop *op, uint32_t index, size_t i,
    struct kop_result *results, struct err *e)
{
    int r = request_flush(k, e);
    if (r != 0 || port_vlans_read(k, index, 0).n > 0)
        return r;
    POINT("default-vlan");
    r = request_add(k, vlan_message(op, index), i, NULL, results, e);
    if (r == 0)
        r = request_flush(k, e);
    if (r != 0)
        return r;
    struct port_vlans now = port_vlans_read(k, index, op->vlan.vid);
    if (now.pvid != op->vlan.vid || now.untagged == 0)
        return 0;
    struct kop remove = *op, repeat = *op;
    remove.type = KOP_VLAN_DELETE;
    repeat.vlan.vid = now.untagged;
    r = request_add(k, vlan_message(&repeat, index), i, NULL, results, e);
    return r != 0 ? r : request_add(k, vlan_message(&remove, index), i, row_is_gone, results, e);
}

static int vlan_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    /* EOPNOTSUPP: it has left its bridge, and its VLANs with it. */
    static const int not_there[REQUEST_TOLERATED] = {ENODEV, ENOENT, ESRCH, EOPNOTSUPP};
    bool add = op->type == KOP_VLAN_ADD;
    uint32_t index = row_link_index(op, &results[i]);
    if (index == 0)
        return 0;
    if (add && op->is_default)
        return vlan_add_default(k, op, index, i, results, e);
    return request_add(k, vlan_message(op, index), i, add ? NULL : not_there, results, e);
}

static enum kernel_feature vlan_needs(const void *row)
{
    (void)row;
    return KF_BR_VLAN_FILTERING;
}

const struct row_nl row_vlan_nl = {
    .bytes = sizeof(struct vlan_row),
    .list = vlan_list,
    .decode_many = vlan_decode_many,
    .groups = {RTNLGRP_BRVLAN},
    .groups_optional = true, /* VLAN changes come with link messages, too */
    .added = RTM_NEWVLAN,
    .deleted = RTM_DELVLAN,
    .event = vlan_event,
    .change = vlan_change,
    .needs = vlan_needs,
};
