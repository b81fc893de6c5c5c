/* hostrows.h: the host's own addresses, routes, nexthops, neighbours and rules, which follow an
 * interface into a switch or bond and back. Pure.
 *
 * A bridge port or bond member no longer receives IP, so whatever other programs configured on it
 * only works on the switch or bond. render_hostrows.c decides where each row belongs; in a desired
 * state such a row names its original interface as `home`. Rows travel as the kernel's own messages
 * (struct netmessage). An IPv4 lease moves too, and kar renews it. The moved rows are stored before
 * the first operation, so a switch that is deleted externally is restored with them. */
#ifndef KAR_NETCFG_HOSTROWS_H
#define KAR_NETCFG_HOSTROWS_H

#include "netcfg/state/netstate.h"

enum { HOSTROWS_MAX = 65536 }; /* of each type; a change that would move more is refused */

enum { HOSTROW_KINDS = 3 };
extern const enum row_kind hostrow_kinds[HOSTROW_KINDS];

union hostrow {
    struct row_head head;
    struct netaddr addr;
    struct netentry entry;
    struct netroute route;
};

struct hostrows { /* unsorted; only the lists of hostrow_kinds are used */
    union {
        struct {
            ROW_TABLE(ROW_LIST)
        };
        struct row_list rows[ROW_KINDS];
    };
};

/* --- one row --- */

/* Whether another program configured it, and it shows that the host uses the interface. */
bool netaddr_is_hosts(const struct netaddr *a);
bool netroute_is_hosts(const struct netroute *r);
/* Whether it follows its interface: those above, configured link-local addresses, and entries. */
bool hostrow_is_carried(enum row_kind k, const void *row);
/* Interface number i of a row, and its home; NULL after the last. Both point into the row. */
char *hostrow_link(enum row_kind k, const void *row, size_t i);
char *hostrow_home(enum row_kind k, const void *row, size_t i);
/* Whether adding it on another link moves it there, so that no old row is left to delete. */
bool hostrow_moves_in_place(enum row_kind k, const void *row);
/* Whether it can be added only some time after its link and addresses: a nexthop needs a carrier,
 * and an IPv6 source address must have become usable. */
bool hostrow_waits(enum row_kind k, const void *row);
/* Whether the kernel removes it from a link that goes down. */
bool hostrow_falls(enum row_kind k, const void *row);
/* Whether a row with this `home` is deleted from `link` because that joins a switch now. */
bool hostrow_follows_uplink(const char *home, const struct netif *link);
/* A hash of the row without its interfaces: equal for the same row wherever it is. */
uint64_t hostrow_identity(enum row_kind k, const void *row);
bool netaddr_same_anywhere(const struct netaddr *a, const struct netaddr *b);

/* Whether an interface of this kind (IFLA_INFO_KIND) takes the frames of its parent, as a bridge or
 * bond does of a port. Linux allows only one such user per interface. */
bool link_kind_claims_parent(const char *kind);

/* --- finding rows by identity --- */

struct hostrow_index {
    struct hostrow_place {
        uint64_t identity;
        const void *row;
    } * v;
    size_t n, cap;
};
/* Of the rows that are carried or have a home. Valid while the list is unchanged; free ret->v. */
void hostrow_index_make(const struct row_list *l, enum row_kind k, struct hostrow_index *ret);
/* for (size_t i = 0; (row = hostrow_index_each(x, identity, &i));) */
const void *hostrow_index_each(const struct hostrow_index *x, uint64_t identity, size_t *cursor);

/* --- the list of moved rows --- */

void hostrows_done(struct hostrows *h);
/* Those of a desired state. ret is the caller's (hostrows_done). */
void hostrows_of(const struct netstate *desired, struct hostrows *ret);
/* Appends what `from` has beyond `h`. */
void hostrows_merge(struct hostrows *h, const struct hostrows *from);
/* Whether both have the same rows with the same homes, on the same links. The link matters: a row
 * that is missing from a bond counts as removed by its owner, unless it is known to be on a switch.
 */
bool hostrows_equal(const struct hostrows *a, const struct hostrows *b);

/* The lease that moved to this switch, NULL when there is none. */
const struct netaddr *hostrows_lease(const struct hostrows *h, const char *link);

struct value *hostrows_to_value(const struct hostrows *h);
/* Errors: ERR_SYNTAX. */
int hostrows_from_value(const struct value *v, struct hostrows *ret, struct err *e);

#endif
