/* altname.c: see altname.h. */
#include "netcfg/state/altname.h"
#include "base/name.h"
#include "intent/kinds/role.h"

#include <string.h>

/* Bridges, bonds and VLANs share the MAC address of a NIC, and do not count. */
static bool is_device(const struct netif *l, const char *address)
{
    char mac[MAC_TEXT];
    if (l->ours || (l->kind != LINK_VETH && (l->kind != LINK_OTHER || l->kind_text[0] != '\0')))
        return false;
    mac_format(mac_is_unicast(&l->permanent_mac) ? &l->permanent_mac : netif_own_mac(l), mac);
    return strcmp(mac, address) == 0 || strcmp(l->pci, address) == 0;
}

/* NULL also if several interfaces have the address: either could be the wrong one. */
static const struct netif *only_device(const struct netstate *s, const char *address)
{
    const struct netif *found = NULL;
    for (size_t i = 0; i < s->links.n; i++) {
        if (!is_device(&s->links.v[i], address))
            continue;
        if (found != NULL)
            return NULL;
        found = &s->links.v[i];
    }
    return found;
}

bool netif_is_named(const struct netif *l, const char *name)
{
    if (role_is_device(name))
        return is_device(l, name);
    bool is = ifname_is_of(l->name, name);
    for (size_t i = 0; i < ALTNAMES_KEPT && l->altnames[i][0] && !is; i++)
        is = strcmp(l->altnames[i], name) == 0;
    return is;
}

void netif_add_altname(struct netif *l, const char *altname)
{
    size_t i = 0, n = strlen(altname);
    while (i < ALTNAMES_KEPT && l->altnames[i][0])
        i++;
    if (i < ALTNAMES_KEPT && n <= IFNAME_MAX)
        memcpy(l->altnames[i], altname, n + 1);
}

const struct netif *netstate_named(const struct netstate *s, const char *name)
{
    if (role_is_device(name))
        return only_device(s, name);
    const struct netif *l = netstate_link(s, name);
    for (size_t i = 0; l == NULL && i < s->links.n; i++)
        if (s->links.v[i].altnames[0][0] && netif_is_named(&s->links.v[i], name))
            l = &s->links.v[i];
    return l;
}
