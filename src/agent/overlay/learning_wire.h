/* learning_wire.h: the kernel as `learning: gossip` needs it: forwarding and neighbour entries, and
 * the ARP and neighbour discovery frames of guests. kard/learning_linux.c implements it. */
#ifndef KAR_AGENT_OVERLAY_LEARNING_WIRE_H
#define KAR_AGENT_OVERLAY_LEARNING_WIRE_H

#include "agent/probe/guest_probe.h"

enum table_type {
    TABLE_OF_BRIDGE,     /* `mac` is behind the port `link` of the bridge `master` */
    TABLE_OF_TUNNEL,     /* the VXLAN device `link` sends `mac` to `ip` */
    TABLE_OF_NEIGHBOURS, /* `ip` has `mac` on `link` */
};

enum table_origin {
    ORIGIN_DYNAMIC,
    ORIGIN_EXTERNAL, /* extern_learn, as the agent writes them: they do not age */
    ORIGIN_STATIC,   /* of neighbours, only the reconciler's */
    ORIGIN_MIXED,    /* static and extern_learn: in a bridge, one replaced the other */
    ORIGIN_HOST,     /* the address of a bridge or of one of its ports */
};

struct table_entry {
    enum table_type table;
    enum table_origin origin; /* ignored when it is written */
    uint32_t link, master;
    uint32_t underlay; /* written with a link-local `ip` of a tunnel: its interface */
    struct mac mac;
    struct ip ip;
    bool deleted;
};

struct table_entries {
    struct table_entry *v;
    size_t n, cap;
};

enum { TABLE_DUMP_MAX = 1 << 19 };

struct learning_wire {
    void *ctx;
    /* Starts or stops the notifications and frames. Returns 0 or an errno. */
    int (*listen)(void *ctx, bool on);
    /* Appends about `max` notifications. false: some were lost, and a dump is needed. */
    bool (*notifications)(void *ctx, size_t max, struct table_entries *ret);
    /* Appends the entries of a bridge and its ports, then its neighbours. Returns 0 or an errno. */
    int (*dump)(void *ctx, uint32_t bridge, struct table_entries *ret);
    /* Adds, replaces or deletes, in order. ret_errnos has n rows. */
    void (*write)(void *ctx, const struct table_entry *v, size_t n, int *ret_errnos);
    /* The next untagged ARP or neighbour discovery frame that any interface received. An interface
     * that floods is ignored for a while. false: there is none. */
    bool (*receive)(void *ctx, struct guest_frame *ret);
    /* A frame that cannot be sent is lost. */
    void (*send)(void *ctx, const struct guest_frame *f);
};

#endif
