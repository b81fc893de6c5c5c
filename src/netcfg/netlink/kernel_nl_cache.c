/* kernel_nl_cache.c: what the kernel said last, what of it must be read again, and what moved since
 * the adapter's caller was told.
 *
 * Knows no socket. Rows carry indices as the messages do; names come in when a netstate is made
 * (kernel_nl_state.c). */
#include <linux/if.h>
#include <linux/if_bridge.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl.h"

/* Longer lists are not searched for each event, but listed anew at the next dump. */
enum { CACHE_ROWS_SEARCHED_MAX = 8192, LINKS_KEPT = 64, GONE_MAX = 8192 };

void kernel_cache_done(struct kernel_cache *c)
{
    for (size_t i = 0; i < CLASSES; i++)
        free(c->again[i].v);
    free(c->moved.gone.v);
    free(c->links.v);
    free(c->addrs.v);
    free(c->fdb.v);
    free(c->vlans.v);
    free(c->routes.v);
    memset(c, 0, sizeof(*c));
}

/* --- sets of links ---------------------------------------------------------------------------- */

static size_t set_place(const struct link_set *s, uint32_t index)
{
    size_t low = 0, high = s->n;
    while (low < high) {
        size_t mid = (low + high) / 2;
        if (s->v[mid] < index)
            low = mid + 1;
        else
            high = mid;
    }
    return low;
}

bool link_set_has(const struct link_set *s, uint32_t index)
{
    size_t i = set_place(s, index);
    return i < s->n && s->v[i] == index;
}

void link_set_add(struct link_set *s, uint32_t index)
{
    size_t i = set_place(s, index);
    if (i < s->n && s->v[i] == index)
        return;
    VEC_PUSH(s, index);
    memmove(&s->v[i + 1], &s->v[i], (s->n - 1 - i) * sizeof(index));
    s->v[i] = index;
}

void link_set_drop(struct link_set *s, uint32_t index)
{
    size_t i = set_place(s, index);
    if (i < s->n && s->v[i] == index)
        memmove(&s->v[i], &s->v[i + 1], (--s->n - i) * sizeof(index));
}

/* --- links ------------------------------------------------------------------------------------ */

/* Where the row of this index is, or would be. */
static size_t link_place(const struct kernel_cache *c, uint32_t index)
{
    size_t low = 0, high = c->links.n;
    while (low < high) {
        size_t mid = (low + high) / 2;
        if (c->links.v[mid].link.index < index)
            low = mid + 1;
        else
            high = mid;
    }
    return low;
}

const struct link_row *kernel_cache_link(const struct kernel_cache *c, uint32_t index)
{
    size_t i = link_place(c, index);
    return i < c->links.n && c->links.v[i].link.index == index ? &c->links.v[i] : NULL;
}

static bool link_row_equal(const struct link_row *a, const struct link_row *b)
{
    return netlink_same(&a->link, &b->link) && a->master_index == b->master_index &&
           memcmp(a->link.altnames, b->link.altnames, sizeof(a->link.altnames)) == 0;
}

static struct link_row *link_row_of(struct kernel_cache *c, uint32_t index)
{
    size_t i = link_place(c, index);
    return i < c->links.n && c->links.v[i].link.index == index ? &c->links.v[i] : NULL;
}

static void link_moved(struct kernel_cache *c, uint32_t index)
{
    struct link_row *row = index != 0 ? link_row_of(c, index) : NULL;
    if (row == NULL || row->moved == c->moved.readings + 1)
        return;
    row->moved = c->moved.readings + 1;
    c->moved.links++;
}

/* Its rows of this class are to be read again. */
static bool mark_link(struct kernel_cache *c, enum netclass class, uint32_t index)
{
    if (c->dirty[class])
        return true;
    link_set_add(&c->again[class], index);
    if (c->again[class].n > LINKS_AGAIN_MAX) {
        c->dirty[class] = true;
        c->again[class].n = 0;
    }
    return true;
}

void kernel_cache_again(struct kernel_cache *c, enum netclass class, uint32_t index)
{
    if (index != 0)
        (void)mark_link(c, class, index);
}

void kernel_cache_moved(struct kernel_cache *c, uint32_t index)
{
    link_moved(c, index);
}

static void name_gone(struct kernel_cache *c, const char name[IFNAME_BYTES])
{
    if (c->moved.gone.n == GONE_MAX) {
        c->moved.any = true;
        return;
    }
    if (c->moved.gone.n == c->moved.gone.cap) {
        c->moved.gone.cap = c->moved.gone.cap ? 2 * c->moved.gone.cap : 8;
        c->moved.gone.v = mem_resize(c->moved.gone.v, c->moved.gone.cap * IFNAME_BYTES);
    }
    memcpy(c->moved.gone.v[c->moved.gone.n++], name, IFNAME_BYTES);
}

/* Others name it: its ports, what stands on it, the other end of a pair. */
static void link_renamed(struct kernel_cache *c, const struct link_row *was)
{
    uint32_t index = was->link.index;
    name_gone(c, was->link.name);
    for (size_t i = 0; i < c->links.n; i++) {
        const struct link_row *row = &c->links.v[i];
        if (row->master_index == index || row->link.parent_index == index ||
            row->link.peer_index == index)
            link_moved(c, row->link.index);
    }
}

static bool link_put(struct kernel_cache *c, const struct link_row *row)
{
    struct link_row *have = link_row_of(c, row->link.index);
    if (have != NULL) {
        uint32_t moved = have->moved;
        bool same = link_row_equal(have, row);
        if (netlink_uint(&have->link, NA_UP) != netlink_uint(&row->link, NA_UP))
            (void)mark_link(c, CLASS_ROUTE, row->link.index);
        if (strcmp(have->link.name, row->link.name) != 0)
            link_renamed(c, have);
        *have = *row;
        have->moved = moved;
        if (!same)
            link_moved(c, row->link.index);
        return !same;
    }
    size_t i = link_place(c, row->link.index);
    VEC_PUSH(&c->links, *row);
    memmove(&c->links.v[i + 1], &c->links.v[i], (c->links.n - 1 - i) * sizeof(*row));
    c->links.v[i] = *row;
    link_moved(c, row->link.index);
    link_moved(c, row->link.peer_index); /* it has a named end now */
    return true;
}

bool kernel_cache_put(struct kernel_cache *c, const struct link_row *row)
{
    return link_put(c, row);
}

static bool link_drop(struct kernel_cache *c, uint32_t index)
{
    size_t i = link_place(c, index);
    if (i >= c->links.n || c->links.v[i].link.index != index)
        return false;
    name_gone(c, c->links.v[i].link.name);
    c->moved.links -= c->links.v[i].moved == c->moved.readings + 1;
    link_moved(c, c->links.v[i].link.peer_index);
    memmove(&c->links.v[i], &c->links.v[i + 1], (c->links.n - i - 1) * sizeof(c->links.v[0]));
    c->links.n--;
    if (c->links.cap > LINKS_KEPT && c->links.n < c->links.cap / 4) { /* rows are large */
        c->links.cap /= 2;
        c->links.v = mem_resize(c->links.v, c->links.cap * sizeof(c->links.v[0]));
    }
    return true;
}

static void link_missing(struct kernel_cache *c, const struct link_row *was)
{
    name_gone(c, was->link.name);
    (void)mark_link(c, CLASS_ROUTE, was->link.index);
}

/* Returns whether they differ. */
static bool link_compare(
    struct kernel_cache *c, const struct link_row *was, const struct link_row *row)
{
    if (was != NULL && link_row_equal(was, row))
        return false;
    if (was != NULL && netlink_uint(&was->link, NA_UP) != netlink_uint(&row->link, NA_UP))
        (void)mark_link(c, CLASS_ROUTE, row->link.index);
    if (was != NULL && strcmp(was->link.name, row->link.name) != 0)
        c->moved.any = true;
    link_moved(c, row->link.index);
    return true;
}

bool kernel_cache_relisted(struct kernel_cache *c, const struct link_rows *before)
{
    bool differ = false;
    size_t b = 0;
    c->moved.links = 0;
    for (size_t i = 0; i < c->links.n; i++) {
        struct link_row *row = &c->links.v[i];
        for (; b < before->n && before->v[b].link.index < row->link.index; b++, differ = true)
            link_missing(c, &before->v[b]);
        bool known = b < before->n && before->v[b].link.index == row->link.index;
        row->moved = known ? before->v[b].moved : 0;
        c->moved.links += row->moved == c->moved.readings + 1;
        differ |= link_compare(c, known ? &before->v[b++] : NULL, row);
    }
    for (; b < before->n; b++, differ = true)
        link_missing(c, &before->v[b]);
    return differ;
}

/* --- what moved ------------------------------------------------------------------------------- */

void kernel_cache_told(struct kernel_cache *c)
{
    c->moved.readings++;
    c->moved.links = c->moved.gone.n = 0;
    c->moved.any = false;
}

static int name_cmp(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static bool others_gone(const struct kernel_cache *c, const char *const *names, size_t n)
{
    const char **sorted = mem_alloc((n + 1) * sizeof(*sorted));
    bool others = false;
    if (n > 0)
        memcpy(sorted, names, n * sizeof(*sorted));
    qsort(sorted, n, sizeof(*sorted), name_cmp);
    for (size_t i = 0; i < c->moved.gone.n && !others; i++) {
        const char *name = c->moved.gone.v[i];
        others = bsearch(&name, sorted, n, sizeof(*sorted), name_cmp) == NULL;
    }
    free(sorted);
    return others;
}

bool kernel_cache_others_moved(
    const struct kernel_cache *c, const struct link_set *of, const char *const *names, size_t n)
{
    size_t known = 0;
    for (size_t i = 0; i < of->n; i++) {
        const struct link_row *row = kernel_cache_link(c, of->v[i]);
        known += row != NULL && row->moved == c->moved.readings + 1;
    }
    return c->moved.any || c->moved.links > known ||
           (c->moved.gone.n > 0 && others_gone(c, names, n));
}

/* The last thing known of it may be older than that it went down or up. */
bool kernel_cache_routes_in_doubt(const struct kernel_cache *c)
{
    const struct link_set *links = &c->again[CLASS_ROUTE];
    bool doubt = false;
    for (size_t i = 0; i < c->routes.n && links->n > 0 && !doubt; i++) {
        const struct route_row *row = &c->routes.v[i];
        doubt = row->waits || link_set_has(links, row->index);
        for (size_t j = 0; j < row->route.more_n && !doubt; j++)
            doubt = link_set_has(links, row->more_index[j]);
    }
    return doubt;
}

/* --- dumps and events ------------------------------------------------------------------------- */

void kernel_cache_dump_begin(struct kernel_cache *c, enum netclass class)
{
    switch (class) {
    case CLASS_LINK:
        c->links.n = 0;
        break;
    case CLASS_ADDR:
        c->addrs.n = 0;
        break;
    case CLASS_FDB:
        c->fdb.n = 0;
        break;
    case CLASS_VLAN:
        c->vlans.n = 0;
        break;
    default:
        c->routes.n = 0;
    }
}

void kernel_cache_dumped(struct kernel_cache *c, enum netclass class, struct nlmsghdr *h)
{
    struct link_row link;
    struct addr_row addr;
    struct fdb_row fdb;
    struct bridge_message bridge;
    struct route_row route;
    switch (class) {
    case CLASS_LINK:
        if (h->nlmsg_type == RTM_NEWLINK && link_decode(h, &link))
            (void)link_put(c, &link);
        break;
    case CLASS_ADDR:
        if (h->nlmsg_type == RTM_NEWADDR && addr_decode(h, &addr))
            VEC_PUSH(&c->addrs, addr);
        break;
    case CLASS_FDB:
        if (h->nlmsg_type == RTM_NEWNEIGH && fdb_decode(h, false, &fdb))
            VEC_PUSH(&c->fdb, fdb);
        break;
    case CLASS_VLAN:
        if (h->nlmsg_type == RTM_NEWLINK && bridge_message_decode(h, &bridge))
            vlans_decode(&c->vlans, &bridge);
        if (h->nlmsg_type == RTM_NEWVLAN) {
            const struct link_row *row = kernel_cache_link(c, message_link_index(h));
            vlan_entries_decode(&c->vlans, h, row != NULL && row->link.kind == LINK_BRIDGE);
        }
        break;
    default:
        if (h->nlmsg_type == RTM_NEWROUTE && route_decode(h, &route))
            VEC_PUSH(&c->routes, route);
    }
}

static bool mark_dirty(struct kernel_cache *c, enum netclass class)
{
    c->dirty[class] = true;
    return true;
}

/* Takes the row of the same key out and, where it still exists, the new one in. Returns whether
 * that makes a difference. */
#define ROW_EVENT(list, row, same_key, same, gone, ret_changed)                \
    do {                                                                       \
        size_t i_ = 0;                                                         \
        while (i_ < (list)->n && !same_key(&(list)->v[i_], row))               \
            i_++;                                                              \
        bool known_ = i_ < (list)->n;                                          \
        ret_changed = (gone) ? known_ : !known_ || !same(&(list)->v[i_], row); \
        if (known_)                                                            \
            (list)->v[i_] = (list)->v[--(list)->n];                            \
        if (!(gone))                                                           \
            VEC_PUSH(list, *(row));                                            \
    } while (0)

static bool addr_same_key(const struct addr_row *a, const struct addr_row *b)
{
    return a->index == b->index && netaddr_cmp(&a->addr, &b->addr) == 0;
}

static bool addr_same(const struct addr_row *a, const struct addr_row *b)
{
    return a->addr.proto == b->addr.proto && a->addr.dynamic == b->addr.dynamic;
}

/* With an address go, unannounced, the routes that send from it, and with the last one of a link
 * all over it. */
static void addr_gone(struct kernel_cache *c, const struct addr_row *row)
{
    (void)mark_link(c, CLASS_ROUTE, row->index);
    for (size_t i = 0; i < c->routes.n && !c->dirty[CLASS_ROUTE]; i++)
        if (c->routes.v[i].route.src.family != 0 &&
            ip_cmp(&c->routes.v[i].route.src, &row->addr.prefix.ip) == 0)
            c->dirty[CLASS_ROUTE] = true;
}

static bool addr_event(struct kernel_cache *c, struct nlmsghdr *h)
{
    struct addr_row row;
    bool changed, gone = h->nlmsg_type == RTM_DELADDR;
    if (!addr_decode(h, &row))
        return false;
    if (gone)
        addr_gone(c, &row);
    if (c->dirty[CLASS_ADDR] || c->addrs.n > CACHE_ROWS_SEARCHED_MAX)
        return mark_link(c, CLASS_ADDR, row.index);
    ROW_EVENT(&c->addrs, &row, addr_same_key, addr_same, gone, changed);
    return changed;
}

/* A unicast address has one destination: a new one takes the former's place. */
static bool fdb_same_key(const struct fdb_row *a, const struct fdb_row *b)
{
    return a->index == b->index &&
           (mac_is_unicast(&b->fdb.mac) ? memcmp(&a->fdb.mac, &b->fdb.mac, 6) == 0
                                        : netfdb_cmp(&a->fdb, &b->fdb) == 0);
}

static bool fdb_same(const struct fdb_row *a, const struct fdb_row *b)
{
    return netfdb_cmp(&a->fdb, &b->fdb) == 0;
}

static bool fdb_event(struct kernel_cache *c, struct nlmsghdr *h)
{
    struct fdb_row row;
    bool changed;
    if (!fdb_decode(h, false, &row))
        return false;
    if (c->dirty[CLASS_FDB] || c->fdb.n > CACHE_ROWS_SEARCHED_MAX)
        return mark_link(c, CLASS_FDB, row.index);
    ROW_EVENT(&c->fdb, &row, fdb_same_key, fdb_same, h->nlmsg_type == RTM_DELNEIGH, changed);
    return changed;
}

static bool vlan_rows_equal(
    const struct kernel_cache *c, uint32_t index, const struct vlan_rows *rows)
{
    size_t known = 0, same = 0;
    for (size_t i = 0; i < c->vlans.n; i++) {
        const struct vlan_row *have = &c->vlans.v[i];
        if (have->index != index)
            continue;
        known++;
        for (size_t j = 0; j < rows->n; j++)
            same += rows->v[j].vlan.vid == have->vlan.vid &&
                    rows->v[j].vlan.pvid == have->vlan.pvid &&
                    rows->v[j].vlan.untagged == have->vlan.untagged;
    }
    return known == rows->n && same == known;
}

/* Takes the port's settings from an AF_BRIDGE message, the only ones that announce a change made
 * with bridge(8) or in /sys. Returns whether they differ from before. */
static bool port_event(struct kernel_cache *c, const struct bridge_message *m, bool gone)
{
    size_t i = link_place(c, m->index);
    if (i >= c->links.n || c->links.v[i].link.index != m->index)
        return false;
    struct link_row row = c->links.v[i];
    for (size_t a = 0; a < NA_COUNT; a++)
        if (gone && netattrs[a].place == AT_PORT)
            row.link.set &= ~(1ULL << a);
    if (!gone)
        port_decode(&row.link, m);
    return link_put(c, &row);
}

static bool bridge_event(struct kernel_cache *c, struct nlmsghdr *h)
{
    struct bridge_message m;
    bool gone = h->nlmsg_type == RTM_DELLINK;
    if (!bridge_message_decode(h, &m))
        return false;
    bool changed = !c->dirty[CLASS_LINK] && port_event(c, &m, gone);
    if (c->dirty[CLASS_VLAN] || (m.tb[IFLA_AF_SPEC] == NULL && !gone))
        return changed; /* without a list of VLANs it says nothing about them */
    struct vlan_rows rows = {0};
    if (!gone)
        vlans_decode(&rows, &m);
    if (!vlan_rows_equal(c, m.index, &rows))
        changed = mark_link(c, CLASS_VLAN, m.index);
    free(rows.v);
    return changed;
}

/* The far end of a pair is announced before the pair is tied, and never again while it is down: it
 * learns of its peer from the near end. */
static void peer_pair(struct kernel_cache *c, const struct netlink *l)
{
    if (l->kind != LINK_VETH || !netlink_has(l, NA_VETH_PEER))
        return;
    size_t i = link_place(c, l->peer_index);
    if (i == c->links.n || c->links.v[i].link.index != l->peer_index)
        return;
    struct netlink *peer = &c->links.v[i].link;
    if (peer->kind == LINK_VETH && peer->peer_index == 0) {
        peer->peer_index = l->index;
        peer->set |= 1ULL << NA_VETH_PEER;
    }
}

#define DROP_OF_LINK(list, index_)                \
    do {                                          \
        size_t kept_ = 0;                         \
        for (size_t i_ = 0; i_ < (list).n; i_++)  \
            if ((list).v[i_].index != (index_))   \
                (list).v[kept_++] = (list).v[i_]; \
        (list).n = kept_;                         \
    } while (0)

/* A link that grew has its IPv6 settings only after that was announced. */
static bool has_ipv6_anew(const struct kernel_cache *c, const struct netlink *l)
{
    const struct link_row *before = kernel_cache_link(c, l->index);
    return netlink_uint(l, NA_MTU) >= IPV6_MTU_MIN && before != NULL &&
           netlink_uint(&before->link, NA_MTU) < IPV6_MTU_MIN && !netlink_has(l, NA_ADDRGENMODE);
}

static bool link_event(struct kernel_cache *c, struct nlmsghdr *h)
{
    struct link_row row;
    if (!nlmsg_valid_hdr(h, sizeof(struct ifinfomsg)))
        return false;
    const struct ifinfomsg *ifi = nlmsg_data(h);
    if (ifi->ifi_family == AF_BRIDGE)
        return bridge_event(c, h);
    if (ifi->ifi_family != AF_UNSPEC)
        return false;
    uint32_t index = (uint32_t)ifi->ifi_index;
    if (c->dirty[CLASS_LINK]) {
        c->dirty[CLASS_ROUTE] = true;
        return true;
    }
    /* What changes so of the routes over it the kernel does not announce; a new one has none. */
    const struct link_row *was = kernel_cache_link(c, index);
    if (was != NULL && (h->nlmsg_type == RTM_DELLINK || !(ifi->ifi_flags & IFF_UP) ||
                           netlink_uint(&was->link, NA_UP) == 0))
        (void)mark_link(c, CLASS_ROUTE, index);
    if (h->nlmsg_type == RTM_NEWLINK) {
        if (!link_decode(h, &row))
            return false;
        if (has_ipv6_anew(c, &row.link))
            (void)mark_link(c, CLASS_LINK, index);
        if (!link_put(c, &row))
            return false;
        peer_pair(c, &row.link);
        return true;
    }
    DROP_OF_LINK(c->addrs, index);
    DROP_OF_LINK(c->fdb, index);
    DROP_OF_LINK(c->vlans, index);
    return link_drop(c, index);
}

/* They all begin with a family, three bytes more, and the index. */
uint32_t message_link_index(struct nlmsghdr *h)
{
    uint32_t index = 0;
    if (nlmsg_valid_hdr(h, sizeof(struct br_vlan_msg)))
        memcpy(
            &index, (char *)nlmsg_data(h) + offsetof(struct br_vlan_msg, ifindex), sizeof(index));
    return index;
}

static bool event_take(struct kernel_cache *c, struct nlmsghdr *h)
{
    switch (h->nlmsg_type) {
    case RTM_NEWLINK:
    case RTM_DELLINK:
        return link_event(c, h);
    case RTM_NEWADDR:
    case RTM_DELADDR:
        return addr_event(c, h);
    case RTM_NEWNEIGH:
    case RTM_DELNEIGH:
        return fdb_event(c, h);
    case RTM_NEWVLAN:
    case RTM_DELVLAN:
        return message_link_index(h) != 0 && mark_link(c, CLASS_VLAN, message_link_index(h));
    case RTM_NEWROUTE:
    case RTM_DELROUTE:
        return route_is_read(h) && mark_dirty(c, CLASS_ROUTE);
    default:
        return false;
    }
}

bool kernel_cache_event(struct kernel_cache *c, struct nlmsghdr *h)
{
    bool changed = event_take(c, h);
    if (changed && h->nlmsg_type != RTM_NEWROUTE && h->nlmsg_type != RTM_DELROUTE)
        link_moved(c, message_link_index(h));
    return changed;
}
