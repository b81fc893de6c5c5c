/* plan_steps_rows.c: the steps for addresses, routes, VLANs, tunnel endpoints and the filter. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/words.h"
#include "netcfg/device/settings.h"
#include "netcfg/nftables/part.h"
#include "netcfg/plan/plan_steps_parts.h"
#include "netcfg/rows/row.h"
#include "schema/hop.h"

/* --- rows that can move between links -------------------------------------- */

static void describe_route(const struct netroute *r, char text[KOP_TEXT])
{
    char dst[PREFIX_TEXT], via[IP_TEXT];
    if (r->dst.len == 0)
        kop_text_add(text, "the default route");
    else
        kop_text_add(text, "the route to %s", prefix_format(&r->dst, dst));
    if (r->via.family != 0)
        kop_text_add(text, " via %s", ip_format(&r->via, via));
    for (size_t i = 0; i < r->more_n; i++)
        kop_text_add(text, " and %s", ip_format(&r->more[i].via, via));
    if (r->table != TABLE_MAIN && r->table != 0)
        kop_text_add(text, " in table %u", r->table);
}

/* The row without its link: "address 10.0.0.1/24". false: it is not one that steps mention so. */
static bool describe(enum row_kind k, const void *row, char ret_text[KOP_TEXT])
{
    const struct netaddr *a = row;
    char prefix[PREFIX_TEXT], ip[IP_TEXT];
    ret_text[0] = '\0';
    if (k == ROW_ROUTE)
        describe_route(row, ret_text);
    else if (k == ROW_ENTRY)
        kop_text_add(ret_text, "%s", ((const struct netentry *)row)->text);
    else if (k == ROW_ADDR && a->peer.family != 0)
        kop_text_add(ret_text, "address %s with peer %s", ip_format(&a->prefix.ip, ip),
            ip_format(&a->peer, prefix));
    else if (k == ROW_ADDR && !ip_is_link_local(&a->prefix.ip))
        kop_text_add(ret_text, "address %s", prefix_format(&a->prefix, prefix));
    return ret_text[0] != '\0';
}

/* The kernel removes the rows of a deleted link without an operation. */
static void note_deleted_link(struct narrator *n, const char *link)
{
    static const enum row_kind kinds[] = {ROW_ADDR, ROW_ROUTE};
    char text[KOP_TEXT];
    for (size_t k = 0; k < ARRAY_LEN(kinds); k++) {
        const struct row_head *row;
        for (size_t i = 0; (row = rows_each_on(n->actual, kinds[k], link, &i));)
            if (describe(kinds[k], row, text))
                map_set_str(&n->removed, text, (void *)row->link);
    }
}

void steps_rows_begin(struct narrator *n)
{
    char text[KOP_TEXT];
    for (size_t i = 0; i < n->plan->n; i++) {
        const struct kop *op = &n->plan->v[i];
        if (kop_is_row(op) && describe(kop_row_kind(op), &op->row, text))
            map_set_str(kop_adds(op) ? &n->added : &n->removed, text, (void *)op->row.link);
    }
    for (size_t i = 0; n->added.n > 0 && i < n->plan->n; i++)
        if (n->plan->v[i].type == KOP_LINK_DELETE)
            note_deleted_link(n, n->plan->v[i].link->name);
}

static void say_movable(struct narrator *n, const struct kop *op, const char *text)
{
    const char *link = op->row.link, *from = map_get_str(&n->removed, text);
    bool route = kop_row_kind(op) == ROW_ROUTE;
    /* Tenants reuse addresses, so those of routers never move. */
    bool is_routed = narrator_is_routed(n, link);
    struct plan_step *s = NULL;
    if (!kop_adds(op)) {
        if (map_get_str(&n->added, text) == NULL)
            s = narrator_say(n, op, "Remove %s from %s", text, link);
    } else if (from == NULL || (is_routed && strcmp(from, link) != 0)) {
        s = narrator_say(n, op, "%s %s %s %s", route && op->route.replaces ? "Set" : "Add", text,
            route ? "on" : "to", link);
    } else if (strcmp(from, link) != 0) {
        s = narrator_say(n, op, "Move %s from %s to %s", text, from, link);
    }
    if (s != NULL && is_routed)
        s->internal = true;
}

/* --- steps that list several rows ------------------------------------------ */

struct list_step {
    size_t step;
    struct words items;
    char tail[KOP_TEXT];
};

/* All items with the same head and tail become one step: "HEAD a, b and 3 more TAIL". */
static void say_item(
    struct narrator *n, const struct kop *op, const char *head, const char *item, const char *tail)
{
    const char *key = what("%s\n%s", head, tail);
    struct list_step *l = map_get_str(&n->lists, key);
    if (l == NULL) {
        l = MEM_NEW(struct list_step);
        l->step = n->out->n;
        kop_text_add(l->tail, "%s", NARRATOR_TITLES(n, tail));
        map_set_str(&n->lists, key, l);
        narrator_say(n, op, "%s", head);
    }
    words_add(&l->items, item);
}

void steps_rows_end(struct narrator *n)
{
    void *value;
    for (size_t i = 0; map_each(&n->lists, &i, NULL, NULL, &value);) {
        struct list_step *l = value;
        struct plan_step *s = &n->out->v[l->step];
        char *text = mem_strdup(what("%s %s%s", s->text, words_text(&l->items), l->tail));
        free(s->text);
        s->text = text;
    }
    map_done_with(&n->lists, free);
    map_done(&n->added);
    map_done(&n->removed);
    map_done(&n->said);
}

/* VLAN 1 is where a port starts, and a switch itself follows its ports. */
static void say_vlan(struct narrator *n, const struct kop *op)
{
    const struct netvlan *v = &op->vlan, *old = netstate_vlan(n->actual, v);
    const struct link_fate *f = narrator_link(n, v->link);
    bool joins = f->created != NULL || f->last_set[NA_MASTER] != NULL;
    bool single = kop_vid_last(op) == v->vid;
    struct err_text range;
    const char *name = v->link;
    const char *vids = single ? err_text_format(&range, "%u", v->vid)
                              : err_text_format(&range, "%u-%u", v->vid, op->vid_last);
    if (v->self || (joins && single && v->vid == 1))
        return;
    if (!kop_adds(op))
        say_item(n, op, "Remove VLAN", vids, what(" from %s", name));
    else if (single && old != NULL && old->pvid == v->pvid && old->untagged == v->untagged)
        return;
    else if (v->pvid)
        narrator_say(n, op, "Set the untagged VLAN of %s to %u", name, v->vid);
    else
        say_item(n, op, "Allow VLAN", vids, what(" on %s%s", name, v->untagged ? "" : ", tagged"));
}

/* The all-zero entries of a tunnel are its remote endpoints. */
static void say_endpoint(struct narrator *n, const struct kop *op)
{
    static const struct mac flood;
    const char *name = op->row.link;
    char ip[IP_TEXT];
    if (memcmp(&op->fdb.mac, &flood, sizeof(flood)) != 0 ||
        (kop_adds(op) && rows_find(n->actual, ROW_FDB, &op->fdb) != NULL))
        return;
    say_item(n, op, kop_adds(op) ? what("Connect %s to", name) : what("Disconnect %s from", name),
        ip_format(&op->fdb.dst, ip), "");
}

static void say_static_entry(struct narrator *n, const struct kop *op)
{
    char mac[MAC_TEXT];
    if (op->fdb.dst.family != 0)
        say_item(n, op, kop_adds(op) ? "Add a static entry for" : "Remove the static entry for",
            mac_format(&op->fdb.mac, mac), what(" on %s", op->row.link));
}

static void say_neighbour(struct narrator *n, const struct kop *op)
{
    char ip[IP_TEXT];
    say_item(n, op,
        kop_adds(op) ? "Answer ARP and neighbour discovery for"
                     : "Stop answering ARP and neighbour discovery for",
        ip_format(&op->neigh.ip, ip), what(" on %s", op->row.link));
}

/* The kernel's features of one offload, and the queues of one device, are one step. */
static void say_setting(struct narrator *n, const struct kop *op)
{
    const struct netsetting *x = &op->setting;
    const struct setting_info *info = &setting_infos[x->id];
    char text[KOP_TEXT], value[SETTING_TEXT];
    const char *head = what("%s %s of %s", kop_adds(op) ? "Set" : "Restore", info->field, x->link);
    if (info->class == SC_STEERING)
        say_item(
            n, op, what("%s to", head), what("[%s]", setting_format(x->id, &x->value, value)), "");
    else if (info->class != SC_FEATURE)
        narrator_say(n, op, "%s", kop_format(op, text));
    else if (!map_set_str(&n->said, head, n))
        narrator_say(n, op, "%s to %s", head, setting_format(x->id, &x->value, value));
}

/* --- rows that implement an object ------------------------------------------ */

static const char *purpose_of(const struct kop *op)
{
    enum row_kind k = kop_row_kind(op);
    return k == ROW_ELEMENT ? nft_part(op->element.part)->purpose : row_type(k)->purpose;
}

static bool serves_host(const struct kop *op)
{
    return row_type(kop_row_kind(op))->scope == ROW_HOST_WIDE ||
           (kop_row_kind(op) == ROW_ELEMENT && element_is_host_wide(&op->element));
}

void steps_of_row_in_general(struct narrator *n, const struct kop *op)
{
    const char *link = op->row.link, *purpose = purpose_of(op);
    bool is_link = narrator_netif(n, link) != NULL, is_shared = serves_host(op);
    struct plan_step *s = is_link     ? narrator_say(n, op, "Update %s of %s", purpose, link)
                          : is_shared ? narrator_say(n, op, "Update %s of the host", purpose)
                                      : narrator_say(n, op, "Update %s", purpose);
    narrator_readable(n, s, is_link ? link : NULL, NULL, NULL);
    s->internal = true;
    s->lacks_object = !is_link && !is_shared;
}

/* All such rows of one link or object are one step, unless they go with their link. */
static void say_once(struct narrator *n, const struct kop *op)
{
    const char *link = op->row.link;
    bool is_link = narrator_netif(n, link) != NULL, is_shared = serves_host(op);
    const char *key = what("%s\n%s", purpose_of(op),
        is_link     ? link
        : is_shared ? ""
                    : ID_TEXT(&op->object));
    if (is_link && narrator_link(n, link)->deleted != NULL)
        return;
    if (!map_set_str(&n->said, key, n))
        steps_of_row_in_general(n, op);
}

/* A port's own row stands for those of its queue, and one direction of a mirror for both. */
static void say_traffic(struct narrator *n, const struct kop *op)
{
    const struct netif *l = narrator_netif(n, op->row.link);
    const struct nettraffic *t = &op->traffic;
    char text[KOP_TEXT];
    if ((t->role == TRAFFIC_LIMIT && l != NULL && l->kind != LINK_IFB) || t->role == TRAFFIC_QDISC)
        narrator_of_link(n, op, kop_format(op, text));
    else if (t->role == TRAFFIC_MIRROR_IN && kop_adds(op))
        narrator_say(n, op, "Mirror %s to port %s", t->link, t->target);
    else if (t->role == TRAFFIC_MIRROR_IN)
        narrator_say(n, op, "Stop mirroring %s", t->link);
}

/* The line of these operations is a sentence already. */
static struct plan_step *say_operation(struct narrator *n, const struct kop *op)
{
    char text[KOP_TEXT];
    return narrator_say(n, op, "%s", kop_format(op, text));
}

static void say_filter(struct narrator *n, const struct kop *op)
{
    if (op->filter.role == FILTER_ISOLATE && narrator_link(n, op->row.link)->deleted == NULL)
        say_operation(n, op);
}

static void say_peer(struct narrator *n, const struct kop *op)
{
    char ip[IP_TEXT];
    if (op->wireguard.is_peer)
        say_item(n, op, kop_adds(op) ? "Add WireGuard peer" : "Remove WireGuard peer",
            ip_format(&op->wireguard.endpoint, ip), "");
}

/* No default: the compiler asks for the steps of a new row type. */
void steps_of_row(struct narrator *n, const struct kop *op)
{
    enum row_kind k = kop_row_kind(op);
    char text[KOP_TEXT];
    switch (k) {
    case ROW_ADDR:
    case ROW_ROUTE:
    case ROW_ENTRY:
        if (describe(k, &op->row, text))
            say_movable(n, op, text);
        break;
    case ROW_VLAN:
        say_vlan(n, op);
        break;
    case ROW_NEIGH:
        say_neighbour(n, op);
        break;
    case ROW_FDB:
        if (mac_is_unicast(&op->fdb.mac))
            say_static_entry(n, op);
        else
            say_endpoint(n, op);
        break;
    case ROW_TRAFFIC:
        say_traffic(n, op);
        break;
    case ROW_SETTING:
        say_setting(n, op);
        break;
    case ROW_WIREGUARD:
        say_peer(n, op);
        break;
    case ROW_FILTER:
        say_filter(n, op);
        break;
    case ROW_FORWARDING:
        say_operation(n, op)->host_wide = true;
        break;
    case ROW_RULE:
    case ROW_DISCARD:
        say_operation(n, op);
        break;
    case ROW_ELEMENT:
    case ROW_VRF_RULE:
        say_once(n, op);
        break;
    case ROW_RULESET: /* these follow from other steps */
    case ROW_UNREACHABLE:
    case ROW_SYSCTL:
    case ROW_TUNABLE:
    case ROW_KINDS:
        break;
    }
}
