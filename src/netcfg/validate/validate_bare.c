/* validate_bare.c: an interface of the host that an object is to stand on or to set.
 *
 * What stands already is not judged again for what it stands on: a NIC that lost its cable must
 * not stop anybody from editing the VLAN above it. */
#include "netcfg/validate/validate_here.h"

/* It can be used before its cable is there: a host is prepared before it stands in its rack. */
static void tell_inactive(struct here *h, const struct wanted *w, const struct netlink *l)
{
    bool up = netlink_is_up(l);
    if (up && l->carrier)
        return;
    here_warn(h, w->field, w->inactive, what("%s is inactive on %s", l->name, h->node),
        up ? why("it has no link, and will %s as soon as it has", w->use)
           : why("it is down: it is taken up, and will %s as soon as it has a link", w->use),
        fix("check its cable: karctl nic show %s --node %s", l->name, h->node));
}

/* Missing, not able, held by somebody else. false: nothing more to ask about it. */
bool here_check_bare(struct here *h, const struct wanted *w, const struct netlink *l)
{
    if (!l) {
        here_refuse(h, w->field, w->missing,
            what("there is no interface %s on %s", w->name, h->node), why("it is to %s", w->use),
            fix("name one of: karctl nic list --node %s", h->node));
        return false;
    }
    if (!netlink_is_ethernet(l)) {
        here_refuse(h, w->field, w->unable, what("%s cannot %s", l->name, w->use),
            l->loopback ? why("it is the loopback of %s", h->node)
                        : why("it is not an Ethernet interface"),
            fix("name one of: karctl nic list --node %s", h->node));
        return false;
    }
    const struct netlink *master = here_master(h, l);
    if (master && !master->ours) {
        here_refuse(h, w->field, w->taken, what("%s cannot %s", l->name, w->use),
            why("it is a port of %s, which is not one of kar's", master->name),
            fix("take it out of %s, or name another: karctl nic list --node %s", master->name,
                h->node));
        return false;
    }
    tell_inactive(h, w, l);
    return true;
}

void here_check_driver_mtu(struct here *h, const struct netlink *l, const char *name)
{
    uint64_t mtu = object_uint(h->o, "mtu", h->node);
    if (mtu && ((l->mtu_max && mtu > l->mtu_max) || mtu < l->mtu_min))
        here_refuse(h, "/spec/mtu", ERR_FIELD_RANGE,
            what("MTU %u does not fit %s", (unsigned)mtu, name),
            why("its driver takes %u to %u", l->mtu_min, l->mtu_max),
            fix("choose a value within: karctl nic show %s", name));
}
