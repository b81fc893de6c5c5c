/* lease_table.h: the DHCP leases of one network, as every node knows them. Pure.
 *
 * Records from any node merge in any order. Of two records of one MAC address the later update
 * wins, and of two with one IP address the later grant (docs/adr/0088). */
#ifndef KAR_AGENT_TENANT_LEASE_TABLE_H
#define KAR_AGENT_TENANT_LEASE_TABLE_H

#include "base/map.h"
#include "base/name.h"
#include "base/time.h"
#include "guest/config.h"

struct guest_lease {
    struct mac mac;
    struct ip address;
    time_ms granted, updated, expires; /* wall time; a released lease expires when it is updated */
    uint32_t named_at;                 /* in seconds; when the guest took its name */
    char name[GUEST_NAME_BYTES];       /* "": none */
    node_id node;                      /* where the guest was last seen, … */
    char port[IFNAME_BYTES];           /* … and at which interface; "": it has only an offer */

    /* Each node has its own. */
    uint32_t link;   /* the index of `port`, if that is here */
    bool has_ended;  /* it stays as the guest's wish until another one needs the address */
    uint64_t commit; /* the write that makes the grant durable; 0: it is */
};

struct lease_table {
    struct map by_mac, by_address;
    struct map changed; /* MAC addresses whose record is new, differs or is gone */
};

void lease_table_init(struct lease_table *t, uint64_t seed);
void lease_table_done(struct lease_table *t);
struct guest_lease *lease_by_mac(const struct lease_table *t, const struct mac *mac);
struct guest_lease *lease_by_address(const struct lease_table *t, const struct ip *address);
/* for (size_t i = 0; (l = lease_table_each(t, &i));). Removing is allowed meanwhile. */
struct guest_lease *lease_table_each(const struct lease_table *t, size_t *cursor);

/* Returns the table's copy of `x`; NULL: the table has this record, or one that supersedes it. */
struct guest_lease *lease_table_merge(struct lease_table *t, const struct guest_lease *x);
void lease_table_remove(struct lease_table *t, struct guest_lease *l);
/* After the caller has edited a record, apart from its addresses. */
void lease_table_touch(struct lease_table *t, const struct guest_lease *l);

/* The shared members, as a list. `node` is left out if it is `usual`, which may be NULL. */
struct value *lease_to_value(const struct guest_lease *l, const node_id *usual);
/* The value is untrusted. */
bool lease_from_value(const struct value *v, const node_id *usual, struct guest_lease *ret);

/* MAC and IPv4 addresses as the numbers in such lists. A missing IP address is 0. */
struct value *lease_mac_value(const struct mac *mac);
struct value *lease_address_value(const struct ip *ip);
bool lease_mac_at(const struct value *list, size_t i, struct mac *ret);
bool lease_address_at(const struct value *list, size_t i, struct ip *ret);

/* Only the home of an address leases it to another guest than before. The successor would be the
 * home without it. Both are indexes into `nodes`, and equal if n is 1. Adding a node moves
 * addresses only to that node. */
struct address_home {
    uint16_t home, successor;
};
struct address_home address_home_of(const node_id *nodes, size_t n, const struct ip *address);

#endif
