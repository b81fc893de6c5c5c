/* nic.c: what an interface is to an operator, out of what the kernel and its driver tell.
 *
 * Pure: the hardware's part comes in as a value. */
#include "netcfg/host/nic.h"

#include <stdio.h>
#include <string.h>

const char *nic_duplex_text(enum nic_duplex d)
{
    static const char *const text[] = {
        [NIC_DUPLEX_UNKNOWN] = "", [NIC_DUPLEX_HALF] = "half", [NIC_DUPLEX_FULL] = "full"};
    return text[d];
}

bool nic_is(const struct netif *l)
{
    return !l->ours && !l->loopback && l->kind != LINK_BRIDGE && l->kind != LINK_VLAN &&
           l->kind != LINK_VXLAN && l->kind != LINK_TAP;
}

const char *nic_type(const struct netif *l)
{
    bool is_nic = l->kind == LINK_VETH || l->kind_text[0] == '\0';
    return l->kind == LINK_BRIDGE ? "bridge"
           : l->kind == LINK_VLAN ? "vlan"
           : l->kind == LINK_BOND ? "bond"
           : is_nic               ? "nic"
                                  : l->kind_text;
}

bool nic_is_listed(const struct netif *l)
{
    return nic_is(l) || (!l->ours && (l->kind == LINK_BRIDGE || l->kind == LINK_VLAN));
}

/* --- whether it may be edited ---------------------------------------------- */

/* Why nothing may be set on the link, "" when something may. */
static void lock_find(const struct netstate *s, const struct netif *l,
    const struct nic_hardware *hw, char ret_why[NIC_WHY_MAX + 1])
{
    const char *master = netif_name(l, NA_MASTER);
    const struct netif *m = master[0] ? netstate_link(s, master) : NULL;
    char title[NETMARK_TITLE];
    ret_why[0] = '\0';
    if (l->loopback)
        snprintf(ret_why, NIC_WHY_MAX + 1, "this is the loopback interface");
    else if (l->ours)
        snprintf(ret_why, NIC_WHY_MAX + 1,
            "kar created this interface for %s; edit that object instead", netmark_title(l, title));
    else if (hw->wireless)
        snprintf(ret_why, NIC_WHY_MAX + 1,
            "this interface is wireless, and an access point accepts only the station's own MAC "
            "address");
    else if (m != NULL && !m->ours)
        snprintf(ret_why, NIC_WHY_MAX + 1,
            "this interface is a port of %s, which kar does not manage", m->name);
    else if (m != NULL && m->kind == LINK_BOND)
        snprintf(ret_why, NIC_WHY_MAX + 1,
            "this interface is a member of %s; edit that bond instead", m->name);
    else if (!nic_is(l))
        snprintf(ret_why, NIC_WHY_MAX + 1, "this is a %s that another program created",
            l->kind_text[0] ? l->kind_text : "virtual interface");
}

/* --- the whole -------------------------------------------------------------- */

void nic_describe(
    const struct netstate *s, const struct netif *l, const struct nic_hardware *hw, struct nic *ret)
{
    static const struct nic_hardware unknown;
    struct nic n = {.mtu = (uint32_t)netif_uint(l, NA_MTU),
        .mtu_min = l->mtu_min,
        .mtu_max = l->mtu_max,
        .up = netif_uint(l, NA_UP) != 0,
        .link = l->carrier};
    if (hw == NULL)
        hw = &unknown;
    memcpy(n.name, l->name, sizeof(n.name));
    if (netif_has(l, NA_MAC))
        n.mac = l->attr[NA_MAC].mac;
    snprintf(n.driver, sizeof(n.driver), "%s",
        hw->driver[0]  ? hw->driver
        : l->driver[0] ? l->driver
                       : l->kind_text);
    n.physical = hw->physical;
    n.wireless = hw->wireless;
    n.active = n.up && n.link;
    if (n.link) { /* some drivers keep telling what the last link had */
        n.speed_mbps = hw->speed_mbps;
        n.duplex = hw->duplex;
    }
    lock_find(s, l, hw, n.why);
    n.editable = n.why[0] == '\0';
    *ret = n;
}

void nic_read(struct kernel *k, const struct netstate *s, const struct netif *l, struct nic *ret)
{
    struct nic_hardware hw = {0};
    if (k->ops->hardware == NULL || k->ops->hardware(k, l, &hw, NULL) != 0)
        memset(&hw, 0, sizeof(hw));
    nic_describe(s, l, &hw, ret);
}

void nic_add_maker(const struct host_files *f, const struct netif *l, struct nic *nic)
{
    maker_find(f, l, &nic->made);
    if (nic->made.by == MAKER_UNKNOWN)
        return;
    const char *program = maker_text(nic->made.by);
    if (nic->editable)
        snprintf(nic->note, sizeof(nic->note), "%s configures it too", program);
    else if (!l->ours && !nic_is(l) && !nic->made.only_sets)
        snprintf(nic->why, sizeof(nic->why), "this is a %s that %s created", nic_type(l), program);
}
