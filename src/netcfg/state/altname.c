/* altname.c: see altname.h. */
#include "netcfg/state/altname.h"

#include <string.h>

bool netlink_is_named(const struct netlink *l, const char *name)
{
    bool is = strcmp(l->name, name) == 0;
    for (size_t i = 0; i < ALTNAMES_KEPT && l->altnames[i][0] && !is; i++)
        is = strcmp(l->altnames[i], name) == 0;
    return is;
}

void netlink_add_altname(struct netlink *l, const char *altname)
{
    size_t i = 0, n = strlen(altname);
    while (i < ALTNAMES_KEPT && l->altnames[i][0])
        i++;
    if (i < ALTNAMES_KEPT && n <= IFNAME_MAX)
        memcpy(l->altnames[i], altname, n + 1);
}

const struct netlink *netstate_named(const struct netstate *s, const char *name)
{
    const struct netlink *l = netstate_link(s, name);
    for (size_t i = 0; l == NULL && i < s->links.n; i++)
        if (s->links.v[i].altnames[0][0] && netlink_is_named(&s->links.v[i], name))
            l = &s->links.v[i];
    return l;
}
