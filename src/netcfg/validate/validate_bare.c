/* validate_bare.c: an interface of the host that an object is to stand on or to set.
 *
 * What stands already is not judged again for what it stands on: a NIC that lost its cable must
 * not stop anybody from editing the VLAN above it. */
#include "netcfg/validate/validate_here.h"
#include "schema/action.h"

/* It can be used before its cable is there: a host is prepared before it stands in its rack. */
static void tell_inactive(struct here *h, const struct wanted *w, const struct netif *l)
{
    bool up = netif_is_up(l);
    if (up && l->carrier)
        return;
    here_warn(h, w->field, w->inactive, what("%s is inactive on %s", l->name, h->node),
        up ? why("%s has no link; it will %s when the link comes up", l->name, w->use)
           : why("%s is down; kar brings it up, and it will %s when it has a link", l->name,
                 w->use),
        offer(fix("check the cable and switch port of %s", l->name), action_nic(l->name, h->node)));
}

/* Missing, not able, held by somebody else. false: nothing more to ask about it. */
bool here_check_bare(struct here *h, const struct wanted *w, const struct netif *l)
{
    if (!l) {
        here_refuse(h, w->field, w->missing,
            what("there is no interface %s on %s", w->name, h->node),
            why("%s is required to %s", w->name, w->use),
            offer(fix("choose another interface"), action_nics(h->node)));
        return false;
    }
    if (!netif_is_ethernet(l)) {
        here_refuse(h, w->field, w->unable, what("%s cannot %s", l->name, w->use),
            l->loopback ? why("%s is the loopback interface of %s", l->name, h->node)
                        : why("%s is not an Ethernet interface", l->name),
            offer(fix("choose another interface"), action_nics(h->node)));
        return false;
    }
    const struct netif *master = here_master(h, l);
    if (master && !master->ours) {
        here_refuse(h, w->field, w->taken, what("%s cannot %s", l->name, w->use),
            why("%s is a port of %s, which kar does not manage", l->name, master->name),
            offer(fix("remove %s from %s, or choose another interface", l->name, master->name),
                action_nics(h->node)));
        return false;
    }
    tell_inactive(h, w, l);
    return true;
}

void here_check_driver_mtu(struct here *h, const struct netif *l, const char *name)
{
    uint64_t mtu = object_uint(h->o, "mtu", h->node);
    if (mtu && ((l->mtu_max && mtu > l->mtu_max) || mtu < l->mtu_min))
        here_refuse(h, "/spec/mtu", ERR_FIELD_RANGE,
            what("MTU %u does not fit %s", (unsigned)mtu, name),
            why("the driver of %s supports MTUs from %u to %u", name, l->mtu_min, l->mtu_max),
            offer(fix("choose an MTU in this range"), action_nic(l->name, h->node)));
}
