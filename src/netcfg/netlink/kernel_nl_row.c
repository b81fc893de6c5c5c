/* kernel_nl_row.c: the table of rtnetlink row types, and the code that they share. */
#include "netcfg/netlink/kernel_nl_row.h"

#include <errno.h>
#include <string.h>

#include "netcfg/host/hostrows.h"

#define ROW_NL_RTNL(name) &row_##name##_nl
#define ROW_NL_NFT(name) NULL
#define ROW_NL_WG(name) NULL
#define ROW_NL_DEVICE(name) NULL
#define ROW_NL(NAME, name, list, driver, ...) [ROW_##NAME] = ROW_NL_##driver(name),
const struct row_nl *const row_nls[ROW_KINDS] = {ROW_TABLE(ROW_NL)};

const int row_is_gone[REQUEST_TOLERATED] = {ENODEV, ENOENT, ESRCH};

int cached_cmp(enum row_kind k, const struct cached_row *a, const struct cached_row *b)
{
    int c = CMP(a->index, b->index);
    if (c == 0)
        c = row_type(k)->cmp(&a->row, &b->row);
    return c == 0 && row_nls[k]->tiebreak != NULL ? row_nls[k]->tiebreak(a, b) : c;
}

uint32_t row_link_index(const struct kop *op, struct kop_result *ret)
{
    uint32_t index = link_index(op->row.link);
    if (index == 0 && kop_adds(op))
        kop_result_no_device(ret, op->row.link);
    return index;
}

int rows_forgive_present(struct kernel_nl *k, const struct kop *ops, size_t n,
    bool (*matches)(const void *have, const void *want), const char *conflict,
    struct kop_result *results, struct err *e)
{
    struct netstate now = {0};
    int r = 0;
    for (size_t i = 0; i < n; i++) {
        if (results[i].errno_ != EEXIST || !kop_adds(&ops[i]))
            continue;
        if (now.links.n == 0) /* there is at least one: this row hangs on it */
            r = state_read(k, false, &now, e);
        if (r != 0)
            break;
        const void *have = rows_find(&now, kop_row_kind(&ops[i]), &ops[i].row);
        if (have != NULL && matches(have, &ops[i].row))
            memset(&results[i], 0, sizeof(results[i]));
        else
            kop_result_set(&results[i], EEXIST, conflict);
    }
    netstate_done(&now);
    return r;
}

int rows_confirm_deleted(
    struct kernel_nl *k, const struct kop *ops, size_t n, struct kop_result *results, struct err *e)
{
    enum row_kind kind = kop_row_kind(ops);
    struct netstate now = {0};
    bool any = false;
    for (size_t i = 0; i < n && !any && !kop_adds(ops); i++)
        any = hostrow_is_carried(kind, &ops[i].row);
    k->cache.dirty[kind] |= any;
    int r = any ? state_read(k, false, &now, e) : 0;
    for (size_t i = 0; any && r == 0 && i < n; i++) {
        /* An address is deleted by its whole key, so one that is listed again is new: dhcpcd
         * restores its own at once. A request for a route or rule may have matched another one. */
        if (kind == ROW_ADDR && results[i].acknowledged)
            continue;
        const void *left = rows_find(&now, kind, &ops[i].row);
        if (results[i].code == 0 && left != NULL && hostrow_is_carried(kind, left) &&
            hostrow_is_carried(kind, &ops[i].row))
            kop_result_set(&results[i], ESRCH, "the kernel did not delete it");
    }
    netstate_done(&now);
    return r;
}

bool rows_never_in_doubt(const struct kernel_cache *c)
{
    (void)c;
    return false;
}

void rows_none_listed(const struct kernel_cache *c, struct nlmsghdr *h, struct row_list *ret)
{
    (void)c, (void)h, (void)ret;
}

bool row_nl_hears(const struct row_nl *t, uint16_t type)
{
    bool hears = t->added != 0 && (type == t->added || type == t->deleted);
    for (size_t i = 0; i < ROW_MORE_MESSAGES_MAX && t->more_added[i] != 0; i++)
        hears |= type == t->more_added[i] || type == t->more_added[i] + 1;
    return hears;
}
