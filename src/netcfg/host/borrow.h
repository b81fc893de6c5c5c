/* borrow.h: the original values of attributes that objects override on unmanaged interfaces. A
 * value is saved durably before the first write, and restored when no object overrides it. */
#ifndef KAR_NETCFG_BORROW_H
#define KAR_NETCFG_BORROW_H

#include "netcfg/state/netstate.h"

struct loan {
    char link[IFNAME_BYTES];
    unsigned attr; /* an enum netattr, or what loan_attr_of gives */
    union netval prior;
    struct setting_value setting; /* in place of `prior` for a setting of the device */
};
/* The settings of a device are numbered after the attributes. */
static inline unsigned loan_attr_of(const struct netsetting *x)
{
    return NA_COUNT + ((unsigned)x->id << 16 | x->index);
}
/* The sysctls that version 0.5 saved are numbered after those (host/forwarding_upgrade.c). */
enum { LOAN_FORWARDING4 = 1 << 30, LOAN_FORWARDING6, LOAN_ACCEPT_RA };
static inline bool loan_is_setting(const struct loan *l)
{
    return l->attr >= NA_COUNT && l->attr < LOAN_FORWARDING4;
}
/* Whether the saved value has yet to be written. Another device under the name may not take it. */
bool loan_setting_is_due(const struct loan *l, const struct netsetting *have);

struct borrowed { /* sorted by link and attribute: borrowed_add keeps it so */
    struct loan *v;
    size_t n, cap;
};

void borrowed_add(struct borrowed *b, const struct loan *l); /* replaces one of the same key */
void borrowed_remove(struct borrowed *b, const char *link, unsigned a);
void borrowed_copy(struct borrowed *dst, const struct borrowed *src);

const struct loan *borrowed_find(const struct borrowed *b, const char *link, unsigned a);
/* Marks a desired link that another program now uses otherwise. Its saved values are dropped
 * instead of restored. */
void netif_give_up(struct netif *l);
bool netif_is_given_up(const struct netif *l);
/* false for such a link, and for one to which a port has followed its guest: no object names that,
 * so nothing would give it up later. */
bool netif_keeps_loans(const struct netif *w);
/* The value that an existing link gets back. A former member or uplink does not return to its bond
 * or switch, and an attribute that is now another program's keeps its value. */
union netval loan_returns(
    const struct loan *l, const struct netstate *desired, const struct netstate *actual);
/* The loans that a desired state needs beyond those that stand (prior values from `actual`). */
void borrowed_missing(const struct borrowed *b, const struct netstate *desired,
    const struct netstate *actual, struct borrowed *ret_new);
/* The loans that no desired link needs any more, or whose link is gone, after `actual` has the
 * prior value back. */
void borrowed_settled(const struct borrowed *b, const struct netstate *desired,
    const struct netstate *actual, struct borrowed *ret_over);
void borrowed_done(struct borrowed *b);
/* Store form: key "eth0/mtu" and a value's bytes. Errors: ERR_SYNTAX. */
enum { LOAN_KEY = 64 };
void loan_key(const struct loan *l, char ret_key[LOAN_KEY]);
struct value;
struct value *loan_to_value(const struct loan *l);
int loan_from_value(const struct value *v, struct loan *ret, struct err *e);

#endif
