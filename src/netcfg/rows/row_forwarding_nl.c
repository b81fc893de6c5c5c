/* row_forwarding_nl.c: IP forwarding, through /proc/sys. rtnetlink announces changes. */
#include <errno.h>
#include <linux/netconf.h>
#include <stdlib.h>

#include "base/mem.h"
#include "netcfg/host/forwarding.h"
#include "netcfg/netlink/conf_linux.h"
#include "netcfg/netlink/kernel_nl_forwarding.h"
#include "netcfg/rows/tunables.h"

/* The kernel takes any value of `forwarding` but 0 as on. force_forwarding is only 0 or 1, so its
 * tag is a bit of the IPv4 setting `tag`, which the kernel keeps for such notes. kar.postrm has
 * both numbers too. */
enum { BORROWED = NET_PROTO, FORCED_TAG = 1 << 30 };

/* --- reading ---------------------------------------------------------------------------------- */

static int tag_write(const char *link, bool is_set)
{
    int tag = conf_read(4, link, "tag"), others = tag > 0 ? tag & ~FORCED_TAG : 0;
    return conf_write(4, link, "tag", (unsigned)(is_set ? others | FORCED_TAG : others));
}

/* 0: off; else 1 or BORROWED. A tag that has outlived its setting would claim the next one. */
static int forced_read(const char *link)
{
    int forced = conf_read(6, link, "force_forwarding");
    bool is_tagged = forced >= 0 && conf_read(4, link, "tag") >= FORCED_TAG;
    if (is_tagged && forced == 0)
        (void)tag_write(link, false);
    return forced <= 0 ? 0 : is_tagged ? BORROWED : 1;
}

static int setting_read(const struct netforwarding *f)
{
    const char *link = f->role == FORWARDING_HOST ? "all" : f->interface;
    return f->family == 6 && f->role == FORWARDING_LINK ? forced_read(link)
                                                        : conf_read(f->family, link, "forwarding");
}

/* `l` NULL: the whole host. */
static void rows_read(const struct netif *l, bool only_borrowed, struct row_list *ret)
{
    for (uint8_t family = 4; family <= 6; family += 2) {
        struct forwarding_row row = {
            l != NULL ? l->index : 0, forwarding_row(l != NULL ? FORWARDING_LINK : FORWARDING_HOST,
                                          family, l ? l->name : "")};
        int value = setting_read(&row.forwarding);
        row.forwarding.borrowed = value == BORROWED;
        if (only_borrowed ? value == BORROWED : value > 0)
            row_list_push(ret, &row, sizeof(row));
    }
}

/* The interfaces of guests come by the thousand. Of those without an address, the ones in
 * `borrowed` (NULL: all) are searched for a tag. */
static int read_all(struct kernel_nl *k, const struct link_set *borrowed, struct err *e)
{
    struct kernel_cache *c = &k->cache;
    struct link_set of_host = {0};
    int r = links_with_ip_find(k, &of_host, e);
    c->rows[ROW_FORWARDING].n = 0;
    rows_read(NULL, false, &c->rows[ROW_FORWARDING]);
    for (const struct link_row *l = c->links.v; l < VEC_END(&c->links); l++) {
        bool is_hosts = link_set_has(&of_host, l->link.index);
        if (is_hosts || link_set_covers(borrowed, l->link.index))
            rows_read(&l->link, !is_hosts, &c->rows[ROW_FORWARDING]);
    }
    free(of_host.v);
    return r;
}

static int forwarding_list(struct kernel_nl *k, uint32_t of, struct err *e)
{
    (void)of;
    return read_all(k, NULL, e);
}

/* A new interface inherits its setting, which is not announced as a change. */
static int forwarding_poll(struct kernel_nl *k, struct err *e)
{
    const struct row_list *rows = &k->cache.rows[ROW_FORWARDING];
    struct link_set borrowed = {0};
    for (size_t i = 0; i < rows->n; i++)
        link_set_add(&borrowed, cached_at(rows, ROW_FORWARDING, i)->index);
    int r = k->cache.dirty[ROW_FORWARDING] ? 0 : read_all(k, &borrowed, e);
    free(borrowed.v);
    return r;
}

static void forwarding_name(const struct kernel_cache *c, const void *cached,
    const struct link_set *of, struct netstate *ret)
{
    struct forwarding_row row = *(const struct forwarding_row *)cached;
    if (of == NULL && (row.index == 0 || kernel_cache_name(c, row.index, row.forwarding.interface)))
        VEC_PUSH(&ret->forwardings, row.forwarding);
}

static bool forwarding_event(struct kernel_cache *c, struct nlmsghdr *h)
{
    uint32_t index = netconf_changed_link(h);
    const struct link_row *l = kernel_cache_link(c, index);
    bool matters = (int32_t)index < 0 || (l != NULL && !l->link.ours && l->master_index == 0);
    for (size_t i = 0; index != 0 && i < c->rows[ROW_FORWARDING].n; i++)
        matters |= cached_at(&c->rows[ROW_FORWARDING], ROW_FORWARDING, i)->index == index;
    c->dirty[ROW_FORWARDING] |= matters;
    return matters;
}

/* --- one interface ---------------------------------------------------------------------------- */

/* Each returns 0 or an errno. */
static int link_write(const struct netforwarding *f, bool on)
{
    if (f->family == 4)
        return conf_write(4, f->interface, "forwarding", !on ? 0 : f->borrowed ? BORROWED : 1);
    int failed = on && f->borrowed ? tag_write(f->interface, true) : 0;
    if (failed == 0)
        failed = conf_write(6, f->interface, "force_forwarding", on);
    return failed == 0 && !on ? tag_write(f->interface, false) : failed;
}

/* --- the whole host --------------------------------------------------------------------------- */

struct saved_setting {
    const char *link, *name;
    int value;
};
struct saved_settings {
    struct saved_setting *v;
    size_t n, cap;
};

static void save(struct saved_settings *s, unsigned family, const char *link, const char *name)
{
    VEC_PUSH(s, ((struct saved_setting){link, name, conf_read(family, link, name)}));
}

/* Linux copies the value to every interface, and changes accept_redirects and force_forwarding with
 * it. Borrowing must do none of that. Else only the links of guests keep their values. */
static void save_others(
    const struct kernel_cache *c, const struct netforwarding *f, struct saved_settings *ret)
{
    for (size_t i = 0; !f->borrowed && i < c->rows[ROW_TUNABLE].n; i++) {
        const struct tunable_row *x = (const void *)cached_at(
            &c->rows[ROW_TUNABLE], ROW_TUNABLE, i);
        const struct link_row *l = kernel_cache_link(c, x->index);
        if (l != NULL && x->tunable.id == (f->family == 4 ? TUNABLE_FORWARDING4 : TUNABLE_ROUTER6))
            save(ret, f->family, l->link.name, "forwarding");
    }
    for (size_t i = 0; f->family == 6 && i < c->links.n; i++)
        save(ret, 6, c->links.v[i].link.name, f->borrowed ? "forwarding" : "force_forwarding");
    if (f->borrowed)
        save(ret, f->family, "default", "forwarding");
    if (f->family == 4)
        save(ret, 4, "all", "accept_redirects");
}

static int host_write(const struct kernel_cache *c, const struct netforwarding *f, bool on)
{
    struct saved_settings saved = {0};
    struct link_set held = {0};
    bool is_for_good = on && !f->borrowed;
    if (!is_for_good)
        save_others(c, f, &saved);
    if (f->family == 6)
        advertisements_hold(c, &held);
    int failed = conf_write(f->family, "all", "forwarding", !on ? 0 : f->borrowed ? BORROWED : 1);
    for (const struct saved_setting *s = saved.v; s < VEC_END(&saved); s++)
        if (s->value >= 0 && conf_read(f->family, s->link, s->name) != s->value)
            (void)conf_write(f->family, s->link, s->name, (unsigned)s->value);
    advertisements_release(c, &held, is_for_good);
    free(saved.v);
    return failed;
}

/* Another program may have written the setting since the plan was made, and then it is not kar's.
 */
static int forwarding_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    const struct netforwarding *f = &op->forwarding;
    bool on = kop_adds(op);
    (void)e;
    k->cache.dirty[ROW_FORWARDING] = true;
    k->cache.dirty[ROW_TUNABLE] |= f->role == FORWARDING_HOST;
    if (f->borrowed && setting_read(f) != (on ? 0 : BORROWED))
        return 0;
    int failed = f->role == FORWARDING_HOST ? host_write(&k->cache, f, on) : link_write(f, on);
    if (failed != 0 && (failed != ENOENT || f->role == FORWARDING_HOST))
        kop_result_set(&results[i], failed, "cannot set forwarding in /proc/sys/net");
    return 0;
}

const struct row_nl row_forwarding_nl = {
    .bytes = sizeof(struct forwarding_row),
    .list = forwarding_list,
    .decode_many = rows_none_listed,
    .in_doubt = rows_never_in_doubt,
    .name = forwarding_name,
    .groups = {RTNLGRP_IPV4_NETCONF, RTNLGRP_IPV6_NETCONF},
    .added = RTM_NEWNETCONF,
    .deleted = RTM_DELNETCONF,
    .poll = forwarding_poll,
    .wakes = netconf_wakes,
    .wakes_n = NETCONF_WAKES,
    .event = forwarding_event,
    .change = forwarding_change,
};
