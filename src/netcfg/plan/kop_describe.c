/* kop_describe.c: see plan/kop_describe.h. */
#include "netcfg/plan/kop_describe.h"

#include "netcfg/nftables/part.h"
#include "netcfg/rows/tunables.h"
#include "netcfg/state/link_title.h"

static const char *describe_element(
    const struct kop *op, const struct netstate *s, struct err_text *ret)
{
    const struct netif *l = netstate_link(s, op->row.link);
    return err_text_format(ret, "%s an entry of %s%s%s (%s)", kop_adds(op) ? "add" : "remove",
        nft_part(op->element.part)->purpose, l != NULL ? " of " : "",
        l != NULL ? NETIF_TITLE(l) : "", nft_set_of(&op->element)->purpose);
}

static const char *describe_tunable(
    const struct kop *op, const struct netstate *s, struct err_text *ret)
{
    const struct nettunable *x = &op->tunable;
    return err_text_format(ret, "%s the IPv%u sysctl %s of %s %s %u",
        kop_adds(op) ? "set" : "change", tunable_infos[x->id].family, tunable_infos[x->id].name,
        LINK_TITLE(s, x->link), kop_adds(op) ? "to" : "from", x->value);
}

const char *kop_describe(const struct kop *op, const struct netstate *s, struct err_text *ret)
{
    char text[KOP_TEXT];
    if (kop_is_row(op) && kop_row_kind(op) == ROW_ELEMENT)
        return describe_element(op, s, ret);
    if (kop_is_row(op) && kop_row_kind(op) == ROW_TUNABLE)
        return describe_tunable(op, s, ret);
    if ((op->type == KOP_LINK_CREATE || op->type == KOP_LINK_DELETE) && netif_is_internal(op->link))
        return err_text_format(
            ret, "%s %s", op->type == KOP_LINK_CREATE ? "create" : "delete", NETIF_TITLE(op->link));
    return link_titles_in(s, kop_format(op, text), ret);
}
