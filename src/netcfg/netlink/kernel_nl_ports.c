/* kernel_nl_ports.c: a port that returns to a new bridge with the name of its last one gets back
 * the settings that other programs made: its options, static MAC addresses and multicast groups.
 *
 * The cache follows the options, so they also survive a deletion by another program. The entries
 * are read just before kar deletes a bridge. They may need VLANs or other ports that later
 * operations bring, so they are tried again for a while. VLANs: reconcile/reconcile_guests.c. */
#include <stdlib.h>
#include <string.h>

#include "base/log.h"
#include "base/mem.h"
#include "base/time.h"
#include "netcfg/netlink/kernel_nl_row.h"
#include "netcfg/state/tunnels.h"

#include <linux/if_bridge.h>
#include <linux/neighbour.h>

enum {
    SAVED_MS = 600000, /* for a deletion to be undone */
    RESTORE_MS = 30000,
    KAR_BRPORT_MAB = 40, /* these three are newer than Linux 6.1 */
    KAR_BRPORT_MCAST_MAX_GROUPS = 42,
    KAR_BRPORT_NEIGH_VLAN_SUPPRESS = 43,
};

/* The first two are restored with the entries: the kernel derives the cost from the speed unless
 * it was ever set, and the backup port must have joined. */
enum { OPTION_COST, OPTION_BACKUP, OPTIONS_LATE };
static const struct {
    uint16_t attr, bytes, initial;
} options[PORT_OPTIONS] = {
    {IFLA_BRPORT_COST, 4, 0},
    {IFLA_BRPORT_BACKUP_PORT, 4, 0},
    {IFLA_BRPORT_PRIORITY, 2, 32},
    {IFLA_BRPORT_MODE, 1, 0},
    {IFLA_BRPORT_GUARD, 1, 0},
    {IFLA_BRPORT_PROTECT, 1, 0},
    {IFLA_BRPORT_FAST_LEAVE, 1, 0},
    {IFLA_BRPORT_LEARNING, 1, 1},
    {IFLA_BRPORT_UNICAST_FLOOD, 1, 1},
    {IFLA_BRPORT_PROXYARP, 1, 0},
    {IFLA_BRPORT_PROXYARP_WIFI, 1, 0},
    {IFLA_BRPORT_MULTICAST_ROUTER, 1, 1},
    {IFLA_BRPORT_MCAST_FLOOD, 1, 1},
    {IFLA_BRPORT_MCAST_TO_UCAST, 1, 0},
    {IFLA_BRPORT_VLAN_TUNNEL, 1, 0},
    {IFLA_BRPORT_BCAST_FLOOD, 1, 1},
    {IFLA_BRPORT_GROUP_FWD_MASK, 2, 0},
    {IFLA_BRPORT_NEIGH_SUPPRESS, 1, 0},
    {IFLA_BRPORT_ISOLATED, 1, 0},
    {IFLA_BRPORT_MCAST_EHT_HOSTS_LIMIT, 4, 512},
    {IFLA_BRPORT_LOCKED, 1, 0},
    {KAR_BRPORT_MAB, 1, 0},
    {KAR_BRPORT_MCAST_MAX_GROUPS, 4, 0},
    {KAR_BRPORT_NEIGH_VLAN_SUPPRESS, 1, 0},
};

struct saved_entry {
    bool is_group, done;
    struct ndmsg head; /* of a MAC address */
    struct mac mac;
    uint16_t vid;
    struct br_mdb_entry group;
};

struct saved_port {
    struct saved_entry *v;
    size_t n, cap;
    uint32_t index, bridge;
    uint32_t late[OPTIONS_LATE];
    bool rejoined, late_done[OPTIONS_LATE];
    time_ms until;
    struct kop_result refusal; /* in the last attempt to restore */
};

/* --- options ---------------------------------------------------------------------------------- */

void port_options_decode(struct link_row *row, struct nlattr *const *port)
{
    uint64_t u;
    row->port.known = true;
    for (size_t i = 0; i < PORT_OPTIONS; i++)
        row->port.v[i] = take_uint(port[options[i].attr], options[i].bytes, &u)
                             ? (uint32_t)u
                             : options[i].initial;
}

void port_options_keep(
    const struct kernel_cache *c, const struct link_row *was, struct link_row *row)
{
    const struct link_row *bridge = row->port.known ? kernel_cache_link(c, row->master_index)
                                                    : NULL;
    if (bridge != NULL) {
        row->port.bridge = row->master_index;
        row->port.bridge_owner = bridge->link.owner;
        memcpy(row->port.bridge_name, bridge->link.name, IFNAME_BYTES);
    } else if (was != NULL && row->master_index == 0 && !row->port.known) {
        row->port = was->port;
    }
}

/* The options from `first` to before `end` that a new port does not have. NULL: there are none. */
static struct nl_msg *options_message(uint32_t index, const uint32_t *v, size_t first, size_t end)
{
    while (first < end && v[first] == options[first].initial)
        first++;
    if (first == end)
        return NULL;
    struct nl_msg *m = message_link(RTM_NEWLINK, 0, index);
    struct nlattr *info = nla_nest_start(m, IFLA_LINKINFO);
    nla_put_string(m, IFLA_INFO_SLAVE_KIND, "bridge");
    struct nlattr *data = nla_nest_start(m, IFLA_INFO_SLAVE_DATA);
    for (size_t i = first; i < end; i++) {
        if (v[i] == options[i].initial)
            continue;
        if (options[i].bytes == 1)
            nla_put_u8(m, options[i].attr, (uint8_t)v[i]);
        else if (options[i].bytes == 2)
            nla_put_u16(m, options[i].attr, (uint16_t)v[i]);
        else
            nla_put_u32(m, options[i].attr, v[i]);
    }
    nla_nest_end(m, data);
    nla_nest_end(m, info);
    return m;
}

/* --- saving ----------------------------------------------------------------------------------- */

static void saved_free(void *p)
{
    free(((struct saved_port *)p)->v);
    free(p);
}

/* Settings saved from an earlier bridge are discarded. */
static struct saved_port *saved_of(struct kernel_nl *k, uint32_t index, uint32_t bridge)
{
    struct saved_port *p = map_get(&k->port_requests, &index, sizeof(index));
    if (p != NULL && p->bridge == bridge)
        return p;
    if (p != NULL)
        saved_free(p);
    p = MEM_NEW(struct saved_port);
    *p = (struct saved_port){
        .index = index, .bridge = bridge, .until = clock_monotonic() + SAVED_MS};
    map_set(&k->port_requests, &index, sizeof(index), p);
    return p;
}

struct saving {
    struct kernel_nl *k;
    struct link_set bridges;
};

/* The entries of kar's tunnels are the reconciler's. NULL: nothing is saved of this link. */
static const struct link_row *port_to_save(const struct saving *s, uint32_t index)
{
    const struct link_row *row = kernel_cache_link(&s->k->cache, index);
    return row != NULL && link_set_has(&s->bridges, row->master_index) &&
                   !(row->link.ours && linkkind_is_tunnel(row->link.kind))
               ? row
               : NULL;
}

static void save_mac(void *ctx, struct nlmsghdr *h)
{
    const struct saving *s = ctx;
    struct nlattr *tb[NDA_MAX + 1];
    struct saved_entry x = {0};
    uint64_t vid;
    if (h->nlmsg_type != RTM_NEWNEIGH || nlmsg_parse(h, sizeof(x.head), tb, NDA_MAX, NULL) < 0 ||
        tb[NDA_MASTER] == NULL || tb[NDA_LLADDR] == NULL ||
        nla_len(tb[NDA_LLADDR]) != sizeof(x.mac))
        return;
    memcpy(&x.head, nlmsg_data(h), sizeof(x.head));
    memcpy(&x.mac, nla_data(tb[NDA_LLADDR]), sizeof(x.mac));
    const struct link_row *port = port_to_save(s, (uint32_t)x.head.ndm_ifindex);
    if (port == NULL || !(x.head.ndm_state & (NUD_NOARP | NUD_PERMANENT)) ||
        memcmp(&x.mac, &port->link.attr[NA_MAC].mac, sizeof(x.mac)) == 0)
        return;
    x.head.ndm_flags = (x.head.ndm_flags & NTF_STICKY) | NTF_MASTER;
    x.vid = take_uint(tb[NDA_VLAN], 2, &vid) ? (uint16_t)vid : 0;
    struct saved_port *p = saved_of(s->k, port->link.index, port->master_index);
    VEC_PUSH(p, x);
}

/* Source-specific entries are left out: without their source they would admit more. */
static void save_group(const struct saving *s, struct nlattr *info)
{
    struct saved_entry x = {.is_group = true};
    const int bytes = sizeof(x.group);
    if (nla_len(info) < bytes)
        return;
    memcpy(&x.group, nla_data(info), sizeof(x.group));
    const struct link_row *port = port_to_save(s, x.group.ifindex);
    if (port == NULL || x.group.state != MDB_PERMANENT ||
        nla_find(
            (void *)((char *)nla_data(info) + bytes), nla_len(info) - bytes, MDBA_MDB_EATTR_SOURCE))
        return;
    x.group.flags = 0;
    struct saved_port *p = saved_of(s->k, port->link.index, port->master_index);
    VEC_PUSH(p, x);
}

static void save_groups(void *ctx, struct nlmsghdr *h)
{
    struct nlattr *entry, *info;
    int entries_left, infos_left;
    struct nlattr *all = nlmsg_find_attr(h, sizeof(struct br_port_msg), MDBA_MDB);
    if (all == NULL)
        return;
    nla_for_each_nested(entry, all, entries_left)
    {
        nla_for_each_nested(info, entry, infos_left)
        {
            save_group(ctx, info);
        }
    }
}

static void save_entries(struct saving *s)
{
    struct err e; /* a bridge is deleted even if it cannot be read */
    for (size_t i = 0; i < s->bridges.n; i++) {
        struct nl_msg *m = fdb_dump_message(0);
        nla_put_u32(m, NDA_MASTER, s->bridges.v[i]);
        if (dump_ask(s->k, m, save_mac, s, &e) < 0)
            log_err(LOG_WARN, "cannot save the static MAC addresses of bridge ports", &e);
    }
    struct nl_msg *m = message_new(RTM_GETMDB, 0);
    struct br_port_msg head = {.family = AF_BRIDGE};
    nlmsg_append(m, &head, sizeof(head), NLMSG_ALIGNTO);
    if (dump_ask(s->k, m, save_groups, s, &e) < 0)
        log_err(LOG_WARN, "cannot save the multicast groups of bridge ports", &e);
}

void ports_save(struct kernel_nl *k, const struct kop *ops, size_t n)
{
    struct link_set doomed = {0};
    struct saving s = {.k = k};
    for (size_t i = 0; i < n; i++)
        if (ops[i].link->kind == LINK_BRIDGE)
            link_set_add(&doomed, link_index(ops[i].link->name));
    for (size_t i = 0; doomed.n > 0 && i < k->cache.links.n; i++) {
        struct link_row *row = &k->cache.links.v[i];
        if (row->master_index == 0 || !link_set_has(&doomed, row->master_index))
            continue;
        port_options_keep(&k->cache, NULL, row); /* the bridge may have been renamed or adopted */
        if (!row->link.ours || !linkkind_is_tunnel(row->link.kind))
            link_set_add(&s.bridges, row->master_index);
    }
    if (s.bridges.n > 0)
        save_entries(&s);
    free(s.bridges.v);
    free(doomed.v);
}

/* --- restoring -------------------------------------------------------------------------------- */

static void log_refusal(const struct kernel_nl *k, const struct saved_port *p)
{
    char name[IFNAME_BYTES];
    if (p->refusal.code != 0 && kernel_cache_name(&k->cache, p->index, name))
        log_line(
            LOG_WARN, "cannot restore the bridge port settings of %s: %s", name, p->refusal.text);
}

/* A request with ret_done is retried, so its failure is logged only when the retries end. */
void port_refused(struct kernel_nl *k, const struct request *r, const struct nlmsghdr *ack)
{
    struct saved_port *p = map_get(&k->port_requests, &r->port, sizeof(r->port));
    if (p == NULL)
        return;
    kop_result_set(&p->refusal, nl_ack_errno(ack), nl_ack_text(ack));
    if (r->ret_done == NULL)
        log_refusal(k, p);
}

static int request_optional(struct kernel_nl *k, uint32_t port, struct nl_msg *m, size_t op,
    struct kop_result *results, struct err *e)
{
    int r = request_add(k, m, op, NULL, results, e);
    if (r == 0) {
        k->pending.v[k->pending.n - 1].optional = true;
        k->pending.v[k->pending.n - 1].port = port;
    }
    return r;
}

/* The uplink of another switch with the same name starts afresh. */
static bool is_returning(
    const struct kernel_nl *k, const struct netif *l, const struct link_row *row)
{
    if (row == NULL || !row->port.bridge_name[0] ||
        strcmp(row->port.bridge_name, netif_name(l, NA_MASTER)) != 0 ||
        row->port.bridge == k->master.index)
        return false;
    return row->link.ours || netif_has(l, NA_PORT_ISOLATED) || ID_IS_ZERO(&l->owner) ||
           ID_EQ(&l->owner, &row->port.bridge_owner);
}

int port_rejoin(struct kernel_nl *k, const struct netif *l, uint32_t index, size_t op,
    struct kop_result *results, struct err *e)
{
    const struct link_row *row = kernel_cache_link(&k->cache, index);
    if (!is_returning(k, l, row))
        return 0;
    struct saved_port *p = saved_of(k, index, row->port.bridge);
    memcpy(p->late, row->port.v, sizeof(p->late));
    p->rejoined = true;
    p->until = clock_monotonic() + RESTORE_MS;
    struct nl_msg *m = options_message(index, row->port.v, OPTIONS_LATE, PORT_OPTIONS);
    return m != NULL ? request_optional(k, index, m, op, results, e) : 0;
}

static struct nl_msg *entry_message(struct saved_entry *x, uint32_t bridge)
{
    struct nl_msg *m = message_new(
        x->is_group ? RTM_NEWMDB : RTM_NEWNEIGH, NLM_F_CREATE | NLM_F_REPLACE);
    struct br_port_msg head = {.family = AF_BRIDGE, .ifindex = bridge};
    if (x->is_group) {
        nlmsg_append(m, &head, sizeof(head), NLMSG_ALIGNTO);
        nla_put(m, MDBA_SET_ENTRY, sizeof(x->group), &x->group);
        return m;
    }
    nlmsg_append(m, &x->head, sizeof(x->head), NLMSG_ALIGNTO);
    nla_put(m, NDA_LLADDR, sizeof(x->mac), &x->mac);
    if (x->vid != 0)
        nla_put_u16(m, NDA_VLAN, x->vid);
    return m;
}

static void attempt(struct kernel_nl *k, uint32_t port, struct nl_msg *m, bool *ret_done)
{
    struct err e;
    if (request_optional(k, port, m, 0, NULL, &e) == 0)
        request_note(k, ret_done);
    else
        log_err(LOG_WARN, "cannot restore the settings of bridge ports", &e);
}

/* Returns whether anything was left to do. */
static bool restore(struct kernel_nl *k, struct saved_port *p)
{
    const struct link_row *row = kernel_cache_link(&k->cache, p->index);
    uint32_t before = k->seq;
    if (row == NULL || !p->rejoined || row->master_index == 0)
        return row != NULL;
    p->refusal.code = 0;
    for (size_t i = 0; i < OPTIONS_LATE; i++)
        if (!p->late_done[i] && p->late[i] != 0 && p->late[i] != row->port.v[i])
            attempt(k, p->index, options_message(p->index, p->late, i, i + 1), &p->late_done[i]);
    for (size_t i = 0; i < p->n; i++)
        if (!p->v[i].done)
            attempt(k, p->index, entry_message(&p->v[i], row->master_index), &p->v[i].done);
    return k->seq != before;
}

void ports_restore(struct kernel_nl *k)
{
    struct link_set finished = {0};
    struct err e;
    void *v;
    if (k->port_requests.n == 0 || links_refresh(k, &e) < 0)
        return;
    for (size_t i = 0; map_each(&k->port_requests, &i, NULL, NULL, &v);) {
        struct saved_port *p = v;
        bool expired = p->until <= clock_monotonic();
        if (expired)
            log_refusal(k, p);
        if (expired || !restore(k, p))
            link_set_add(&finished, p->index);
    }
    if (request_flush(k, &e) < 0)
        log_err(LOG_WARN, "cannot restore the settings of bridge ports", &e);
    (void)notifications_drain(k);
    for (size_t i = 0; i < finished.n; i++)
        saved_free(map_remove(&k->port_requests, &finished.v[i], sizeof(finished.v[i])));
    free(finished.v);
}

void ports_done(struct kernel_nl *k)
{
    map_done_with(&k->port_requests, saved_free);
}
