/* draft_leases.c: warns when a port or a static lease gets an address that another guest has by a
 * dynamic lease. Both would use it until that guest renews. */
#include <string.h>

#include "agent/draft/checks/checks.h"
#include "agent/tenant/leases.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/guest_port.h"
#include "intent/words.h"
#include "schema/action.h"

/* `mac` NULL: the new user has none. */
static void check_address(const struct agent *a, struct draft *d, size_t op,
    const struct object *network, const struct ip *address, const struct mac *mac)
{
    const struct lease_table *t = network ? leases_of(a, &network->id) : NULL;
    const struct guest_lease *l = t ? lease_by_address(t, address) : NULL;
    char ip[IP_TEXT], holder[MAC_TEXT];
    if (!l || l->has_ended || (mac && memcmp(mac, &l->mac, sizeof(*mac)) == 0) ||
        d->warnings.n >= ERRS_MAX)
        return;
    struct err *w = errs_add(&d->warnings);
    ip_format(address, ip);
    err_set(w, ERR_CONFIRM_NEEDED, what("address %s of %s is leased", ip, TITLE_OF(network)),
        why("the guest %s%s%s uses it until its next renewal, and then gets another one",
            mac_format(&l->mac, holder), l->name[0] ? ", " : "", l->name),
        offer(fix("choose another address, or release the lease if that guest is gone"),
            action_call(NULL, "dhcp.leases", "network", network->name), action_repeat("yes")));
    err_at(w, "/docs/%zu", d->doc_of_op[op]);
}

void draft_leases_warn(struct agent *a, struct draft *d)
{
    struct static_lease fixed;
    struct mac mac;
    struct ip ip;
    for (size_t i = 0; i < d->change->ops_n; i++) {
        const struct object *o = d->change->ops[i].object;
        if (d->change->ops[i].type != OP_PUT)
            continue;
        for (size_t k = 0; static_leases_each(o, &k, &fixed);)
            check_address(a, d, i, o, &fixed.address, &fixed.mac);
        if (o->kind == KIND_PORT && port_ipv4(o, &ip))
            check_address(
                a, d, i, port_network(a->intent, o), &ip, port_guest_mac(o, &mac) ? &mac : NULL);
    }
}
