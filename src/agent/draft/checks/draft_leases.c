/* draft_leases.c: warns when a change takes an address from the guest that has a lease of it. The
 * guest notices that only when it renews. */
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

struct losses {
    struct map kept; /* MAC and IP addresses of the static leases after the change */
    struct words guests;
    size_t n;
};

struct lease_key {
    struct mac mac;
    struct ip address;
};

static void count_loss(struct losses *x, const struct lease_key *key, const char *name)
{
    if (map_get(&x->kept, key, sizeof(*key)))
        return;
    words_add(&x->guests, name[0] ? name : ip_format(&key->address, (char[IP_TEXT]){0}));
    x->n++;
}

static void check_losses(const struct agent *a, struct draft *d, size_t op, const struct object *o)
{
    const struct lease_table *t = leases_of(a, &o->id);
    const struct guest_lease *l;
    struct losses x = {MAP_INIT};
    struct static_lease s;
    struct address_pool range;
    if (!t)
        return;
    const bool has_range = lease_range_of(o, &range);
    for (size_t i = 0; static_leases_each(o, &i, &s);)
        map_set(&x.kept, &(struct lease_key){s.mac, s.address}, sizeof(struct lease_key), &x);
    for (size_t i = 0; static_leases_each(intent_get(a->intent, &o->id), &i, &s);)
        count_loss(&x, &(struct lease_key){s.mac, s.address}, s.name);
    for (size_t i = 0; (l = lease_table_each(t, &i));)
        if (!l->has_ended && l->port[0] && !(has_range && address_pool_has(&range, &l->address)))
            count_loss(&x, &(struct lease_key){l->mac, l->address}, l->name);
    map_done(&x.kept);
    if (x.n == 0 || d->warnings.n >= ERRS_MAX)
        return;
    struct err *w = errs_add(&d->warnings);
    err_set(w, ERR_CONFIRM_NEEDED,
        what("%zu %s of %s would end", x.n, x.n == 1 ? "lease" : "leases", TITLE_OF(o)),
        why("the guests (%.200s) lose their names, and use their old addresses until they renew",
            words_text(&x.guests)),
        offer(fix("keep those leases, or restart the guests' DHCP clients after the change"),
            action_call(NULL, "dhcp.leases", "network", o->name), action_repeat("yes")));
    err_at(w, "/docs/%zu", d->doc_of_op[op]);
}

/* Only the addresses of dynamic leases are probed. Names the first new one of the others. */
static void note_unprobed(const struct agent *a, struct draft *d, const struct object *o)
{
    const struct lease_table *t = leases_of(a, &o->id);
    struct map known = MAP_INIT;
    struct static_lease s;
    bool is_new = false;
    for (size_t i = 0; static_leases_each(intent_get(a->intent, &o->id), &i, &s);)
        map_set(&known, &s.address, sizeof(s.address), &known);
    for (size_t i = 0; !is_new && static_leases_each(o, &i, &s);)
        is_new = !map_get(&known, &s.address, sizeof(s.address)) &&
                 !(t && lease_by_address(t, &s.address));
    map_done(&known);
    if (!is_new || d->warnings.n >= ERRS_MAX)
        return;
    struct err *w = errs_add(&d->warnings);
    err_set(w, ERR_ADDRESS_TAKEN,
        what("static lease %s of %s is not checked", ip_format(&s.address, (char[IP_TEXT]){0}),
            TITLE_OF(o)),
        why("if a machine behind the uplink has this address, the guest will cut it off"),
        fix("make sure that the address is unused"));
    err_detail(w, DETAIL_ADVISORY);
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
        check_losses(a, d, i, o);
        if (switch_has_service_link(o))
            note_unprobed(a, d, o);
        for (size_t k = 0; static_leases_each(o, &k, &fixed);)
            check_address(a, d, i, o, &fixed.address, &fixed.mac);
        if (o->kind == KIND_PORT && port_ipv4(o, &ip))
            check_address(
                a, d, i, port_network(a->intent, o), &ip, port_guest_mac(o, &mac) ? &mac : NULL);
    }
}
