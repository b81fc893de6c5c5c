/* kernel_nl_list.c: lists of one class of rows, of the whole host or of a few links.
 *
 * The kernel filters addresses, forwarding entries and VLANs by their link
 * (NETLINK_GET_STRICT_CHK). Of routes it does, too, but it goes through all of them for each link
 * and each protocol: they are listed as a whole, and only when one was announced or may have
 * changed unannounced. */
#include <linux/if_link.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl_row.h"

enum { DUMP_TRIES = 10 };

struct dump_target {
    struct kernel_cache *cache;
    unsigned class;
    uint32_t of; /* 0: all links */
};

/* A kernel that does not filter says more than it was asked. */
static void dump_message(void *ctx, struct nlmsghdr *h)
{
    struct dump_target *t = ctx;
    if (t->of == 0 || message_link_index(h) == t->of)
        kernel_cache_dumped(t->cache, t->class, h);
}

int rows_ask(struct kernel_nl *k, unsigned class, uint32_t of, struct nl_msg *m, struct err *e)
{
    struct dump_target t = {&k->cache, class, of};
    return dump_ask(k, m, dump_message, &t, e);
}

struct nl_msg *link_dump_message(bool with_stats)
{
    struct nl_msg *m = message_link(RTM_GETLINK, 0, 0);
    if (!with_stats)
        nla_put_u32(m, IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
    return m;
}

/* --- until they are whole --------------------------------------------------------------------- */

static int class_list(struct kernel_nl *k, unsigned class, const struct link_set *of, struct err *e)
{
    kernel_cache_dump_begin(&k->cache, class);
    if (of == NULL)
        return row_nls[class]->list(k, 0, e);
    int r = 0;
    for (size_t i = 0; i < of->n && r == 0; i++)
        if (kernel_cache_link(&k->cache, of->v[i]) != NULL)
            r = row_nls[class]->list(k, of->v[i], e);
    return r;
}

int links_list(struct kernel_nl *k, bool with_stats, struct err *e)
{
    struct kernel_cache *c = &k->cache;
    struct link_rows before = c->links;
    struct link_changes changes = c->changes;
    int r = -ERR_BUSY;
    c->links = (struct link_rows){0};
    c->changes = (struct link_changes){.unknown = true}; /* ignores the links as they are listed */
    c->again[CLASS_LINK].n = 0;
    for (int i = 0; i < DUMP_TRIES && r == -ERR_BUSY; i++) {
        kernel_cache_dump_begin(c, CLASS_LINK);
        r = rows_ask(k, CLASS_LINK, 0, link_dump_message(with_stats), e);
    }
    c->dirty[CLASS_LINK] = r != 0;
    c->changes = changes;
    bool differ = kernel_cache_relisted(c, &before);
    free(before.v);
    return r == 0 ? differ : r;
}

static int class_refresh(struct kernel_nl *k, unsigned class, struct err *e)
{
    int r = -ERR_BUSY;
    k->cache.again[class].n = 0;
    k->cache.moved.any = true; /* which rows differ is not looked at */
    for (int i = 0; i < DUMP_TRIES && r == -ERR_BUSY; i++)
        r = class_list_whole(k, class, NULL, class_list, e);
    k->cache.dirty[class] = r != 0;
    return r < 0 ? r : 0;
}

/* `of` may be the marks themselves. */
int class_refresh_of(struct kernel_nl *k, unsigned class, const struct link_set *of, struct err *e)
{
    struct link_set *again = &k->cache.again[class], left = {0};
    int r = -ERR_BUSY;
    for (int i = 0; i < DUMP_TRIES && r == -ERR_BUSY; i++)
        r = class_list_whole(k, class, of, class_list, e);
    if (r < 0) {
        k->cache.dirty[class] = true;
        return r;
    }
    for (size_t i = 0; i < again->n; i++)
        if (r != 0 || !link_set_has(of, again->v[i]))
            link_set_add(&left, again->v[i]);
    free(again->v);
    *again = left;
    return 0;
}

int class_current(struct kernel_nl *k, unsigned class, struct err *e)
{
    if (row_nls[class]->in_doubt != NULL && !k->cache.dirty[class]) {
        k->cache.dirty[class] = row_nls[class]->in_doubt(&k->cache);
        k->cache.again[class].n = 0;
    }
    if (!k->cache.dirty[class] && k->cache.again[class].n > 0)
        (void)class_refresh_of(k, class, &k->cache.again[class], e);
    return k->cache.dirty[class] ? class_refresh(k, class, e) : 0;
}
