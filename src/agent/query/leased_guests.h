/* leased_guests.h: finds the guests that have a DHCP lease, dynamic or static, on any node. */
#ifndef KAR_AGENT_QUERY_LEASED_GUESTS_H
#define KAR_AGENT_QUERY_LEASED_GUESTS_H

#include "base/map.h"
#include "intent/intent.h"

struct agent;

/* Its pointers are valid until the agent handles its next event. */
struct leased_guest {
    const struct object *network;
    struct mac mac;
    struct ip address;
    const char *name;        /* "": none */
    const char *node, *link; /* where it was last seen; each NULL: not known */
    bool is_static;
    uint32_t named_at;
};

struct leased_guests { /* the caller frees v */
    struct leased_guest *v;
    size_t n, cap;
};

/* Of one network, or of all if it is NULL. */
struct leased_guests leased_guests_of(const struct agent *a, const struct object *network);
/* Whether the text is the guest's IP address, its MAC address, or a name that DNS gives to it and
 * to no other guest of `all`. */
bool leased_guest_is(const struct intent *in, const struct leased_guests *all,
    const struct leased_guest *g, const char *text);
/* The first guest that the text means, of those that may be on this node unless `anywhere`. */
bool leased_guest_find(
    const struct agent *a, const char *text, bool anywhere, struct leased_guest *ret);
/* MAC address → the name in its lease. The map is the caller's. `network` may be NULL. */
struct map leased_guest_names(const struct agent *a, const struct object *network);
/* The member `leases` of object.show; NULL: the object has no range. */
struct value *leased_guests_usage(const struct agent *a, const struct object *o);

#endif
