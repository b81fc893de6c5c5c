/* kop_format.c: what one operation would do, as one line for people. */
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/plan/plan.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/linkkind.h"
#include "netcfg/state/netattr.h"

void kop_text_add(char text[KOP_TEXT], const char *fmt, ...)
{
    size_t n = strlen(text);
    va_list args;
    va_start(args, fmt);
    vsnprintf(text + n, KOP_TEXT - n, fmt, args);
    va_end(args);
}

static void add_attr(char line[KOP_TEXT], const struct netif *link, enum netattr a)
{
    char text[NETATTR_TEXT];
    const char *dot = strrchr(netattrs[a].name, '.');
    netattr_format(a, &link->attr[a], text);
    if (a == NA_MASTER)
        kop_text_add(line, " %s%s", text[0] && strcmp(text, "none") != 0 ? "master " : "nomaster",
            link->attr[a].s);
    else if (netattrs[a].width == W_FLAG)
        kop_text_add(line, " %s%s", link->attr[a].u ? "" : "no", netattrs[a].name);
    else
        kop_text_add(line, " %s %s", dot != NULL ? dot + 1 : netattrs[a].name, text);
}

/* What makes a link what it is stands first in a creation; the rest is for the details. */
static const enum netattr principal[] = {
    NA_PARENT, NA_VLAN_ID, NA_VX_ID, NA_VX_LOCAL, NA_VX_REMOTE, NA_VETH_PEER, NA_MASTER, NA_MTU};

static void format_link(char line[KOP_TEXT], const struct kop *op)
{
    const struct netif *link = op->link;
    switch (op->type) {
    case KOP_LINK_CREATE:
        kop_text_add(line, "create %s %s", linkkinds[link->kind].name, link->name);
        for (size_t i = 0; i < ARRAY_LEN(principal); i++) {
            enum netattr a = principal[i];
            if (netif_has(link, a) && (a != NA_MASTER || link->attr[a].s[0]))
                add_attr(line, link, a);
        }
        break;
    case KOP_LINK_SET:
        kop_text_add(line, "set %s", link->name);
        for (uint64_t bits = link->set; bits != 0; bits &= bits - 1)
            add_attr(line, link, (enum netattr)__builtin_ctzll(bits));
        break;
    case KOP_LINK_DELETE:
        kop_text_add(line, "delete %s %s", linkkinds[link->kind].name, link->name);
        break;
    case KOP_LINK_MARK:
        kop_text_add(line, "mark %s as %s", link->name, link->alias);
        break;
    default:
        kop_text_add(line, "rename %s to %s", link->name, op->new_name);
        break;
    }
}

char *kop_format(const struct kop *op, char ret_text[KOP_TEXT])
{
    ret_text[0] = '\0';
    if (kop_is_row(op))
        row_type(kop_row_kind(op))->format(op, ret_text);
    else
        format_link(ret_text, op);
    return ret_text;
}
