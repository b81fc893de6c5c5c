/* plan.h: the ordered kernel operations from the actual to the desired state. Pure.
 *
 * Order: remove managed state that is no longer desired (routes, forwarding entries, addresses,
 * then links, children first), change the packet filter, create links (parents first), configure
 * them (attributes, ports, VLANs, addresses, up), then add forwarding entries and routes. Host
 * addresses and routes that move between an interface and its switch are added before they are
 * removed (plan_hostrows.c). Each operation has a reason and an inverse. */
#ifndef KAR_NETCFG_PLAN_H
#define KAR_NETCFG_PLAN_H

#include "netcfg/state/netstate.h"
#include "schema/value.h"

#define ROW_OPERATIONS(NAME, ...) KOP_##NAME##_ADD, KOP_##NAME##_DELETE,
#define ROW_MEMBER(NAME, name, ...) struct net##name name;

enum kop_type {
    KOP_LINK_CREATE, /* link: whole desired link incl. mark; the adapter sets what creation cannot
                        take */
    KOP_LINK_DELETE,
    KOP_LINK_SET,    /* link.name and the attributes in link.set */
    KOP_LINK_MARK,   /* alias and altname only (adopting our own half-made link, renamed object) */
    KOP_LINK_RENAME, /* link.name → new_name */
    /* clang-format off */
    ROW_TABLE(ROW_OPERATIONS) /* KOP_ADDR_ADD, KOP_ADDR_DELETE, … */
    KOP_TYPES
    /* clang-format on */
};

enum { HANDOVER_OPS_MAX = 128 }; /* more do not fit into one netlink datagram */

struct kop {
    enum kop_type type;
    object_id object; /* the object on whose behalf; zero for none */
    bool disruptive;  /* the link is taken down or made anew */
    bool final;       /* it has no inverse */
    bool joined;      /* is sent together with the operation before it (plan_handover.c) */
    bool is_default;  /* KOP_VLAN_ADD: has no effect on a port that has got VLANs meanwhile */
    char reason[160]; /* "vlan storage: mtu 1500 → 9000" */
    union {
        struct netif *link;   /* owned by the plan */
        struct row_head row;  /* the beginning of any row */
        ROW_TABLE(ROW_MEMBER) /* addr, route, … */
    };
    char new_name[IFNAME_BYTES];
    uint16_t vid_last; /* KOP_VLAN_*: all from vlan.vid to this one; 0: that one */
};

static inline bool kop_is_row(const struct kop *op)
{
    return op->type > KOP_LINK_RENAME;
}
/* Of an operation on a row: its type, and whether it adds or deletes. */
static inline enum row_kind kop_row_kind(const struct kop *op)
{
    return (enum row_kind)((op->type - KOP_LINK_RENAME - 1) / 2);
}
static inline bool kop_adds(const struct kop *op)
{
    return (op->type - KOP_LINK_RENAME - 1) % 2 == 0;
}
static inline enum kop_type kop_row_type(enum row_kind k, bool adds)
{
    return (enum kop_type)(KOP_LINK_RENAME + 1 + 2 * k + !adds);
}
/* The name of the link that the operation is about; "" for a host-wide row. */
const char *kop_link(const struct kop *op);
/* The last VLAN of an operation on VLANs. */
uint16_t kop_vid_last(const struct kop *op);

/* A wanted link that cannot be made now, because something else has its name or what it stands on
 * is not there: neither it nor what hangs on it is in the plan. */
struct plan_block {
    object_id object;
    char text[160]; /* "br0 is the name of somebody else's interface" */
};

struct plan {
    struct kop *v;
    size_t n, cap;
    bool disruptive; /* any operation is */
    struct {
        struct plan_block *v;
        size_t n, cap;
    } blocked;
};

/* The difference. A wanted link of ours without any attribute is one that stays as it is, as long
 * as what it stands on does. `borrowed` holds prior values of foreign links' attributes (see
 * borrow.h); NULL: none. Both states must be sorted. ret is the caller's (plan_done). */
struct borrowed;
void plan_make(const struct netstate *desired, const struct netstate *actual,
    const struct borrowed *borrowed, struct plan *ret);
/* The attributes of a kept link that differ from what is wanted, as bits of enum netattr. */
uint64_t netif_diff(const struct netif *wanted, const struct netif *actual);
/* The operations that undo `p` when it is applied to `actual`, in reverse order. Each tolerates
 * that its counterpart never ran. */
void plan_invert(const struct plan *p, const struct netstate *actual, struct plan *ret);
void plan_done(struct plan *p);
/* Appends a copy of one operation: batches and per-object undo. */
void plan_add_copy(struct plan *dst, const struct kop *op);

/* What one operation would do, as one line: "create bridge br0", "set eth1 mtu 9000". */
enum { KOP_TEXT = 256 };
char *kop_format(const struct kop *op, char ret_text[KOP_TEXT]);
/* Appends to such a line; what does not fit is cut. */
void kop_text_add(char text[KOP_TEXT], const char *fmt, ...) __attribute__((format(printf, 2, 3)));

const char *kop_type_text(enum kop_type t); /* "link-create" */

/* For the journal and for `karctl plan -o json`. Errors: ERR_SYNTAX (a journal of another version).
 */
struct value *plan_to_value(const struct plan *p);
int plan_from_value(const struct value *v, struct plan *ret, struct err *e);

/* Carries an operation out on a netstate: the fake kernel, and prediction in rules and tests. */
int netstate_apply(struct netstate *s, const struct kop *op, struct err *e);

#endif
