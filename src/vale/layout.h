/* layout.h: the fast switches and ports of one host, and the difference between two such sets.
 * Pure. */
#ifndef KAR_VALE_LAYOUT_H
#define KAR_VALE_LAYOUT_H

#include "base/id.h"
#include "base/map.h"
#include "vale/config.h"

enum vale_role {
    VALE_ROLE_SWITCH,
    VALE_ROLE_PARENT,     /* the VLAN that leads out */
    VALE_ROLE_GUEST,      /* a TAP, a veth or a socket */
    VALE_ROLE_PERSISTENT, /* a port that netmap makes */
    VALE_ROLES
};

/* What the back end has of an item. */
struct vale_outcome {
    bool made;
    bool was_made;    /* at some time since it is wanted like this */
    uint32_t repairs; /* how often it had to be made again */
    enum vale_port_state state;
    uint32_t slot, pid;
    struct err error;          /* why it is not made, or disabled */
    char refused[VALE_REASON]; /* why the last guest could not connect */
    char warning[VALE_REASON]; /* with the next two: as in vale_port_status */
    bool stuck, dirty_logging;
    char slow[VALE_REASON]; /* why the kernel does not forward for a netdev port */
};

struct vale_item {
    enum vale_role role;
    object_id object; /* of a parent: the vale */
    bool netmap;
    bool keep;                    /* its object is blocked: it is neither made nor removed */
    struct vale_switch_config sw; /* of a port: its switch */
    struct vale_port_config port;
    struct vale_outcome outcome;
};

/* Starts as {0}. A switch comes before its ports. */
struct vale_layout {
    struct vale_item *v;
    size_t n, cap;
    struct map switches, ports; /* name → index + 1 */
};

/* Copies the item, in place of one of the same name. */
void vale_layout_put(struct vale_layout *l, const struct vale_item *item);
struct vale_item *vale_layout_switch(const struct vale_layout *l, const char *name);
struct vale_item *vale_layout_port(const struct vale_layout *l, const char *name);
/* The item of the same name; NULL: none. */
struct vale_item *vale_layout_find(const struct vale_layout *l, const struct vale_item *like);
/* Replaces what `to` had. */
void vale_layout_copy(struct vale_layout *to, const struct vale_layout *from);
/* Outcomes are not compared. */
bool vale_layout_equal(const struct vale_layout *a, const struct vale_layout *b);
void vale_layout_done(struct vale_layout *l);

/* What is needed to remove the items again. The reader skips what is no item. */
struct value *vale_layout_to_value(const struct vale_layout *l);
void vale_layout_from_value(const struct value *v, struct vale_layout *ret);

/* Whether the back end is told the same for both; b may be NULL. */
bool vale_item_equal(const struct vale_item *a, const struct vale_item *b);
/* Whether an item that is present need not be removed to reach `wanted`. */
bool vale_item_stays(const struct vale_item *present, const struct vale_layout *wanted);

enum { VALE_FULL_NAME = 2 * VALE_NAME + 4 };
/* As VALE(4) writes it: "valefast", "valefast:vm1". */
const char *vale_item_name(const struct vale_item *item, char ret[VALE_FULL_NAME]);
#define VALE_NAME_OF(item) vale_item_name(item, (char[VALE_FULL_NAME]){0})

enum vale_step { VALE_REMOVE, VALE_ADD, VALE_CHANGE };
/* The steps from `present` to `wanted`, in an order that works. */
void vale_layout_diff(const struct vale_layout *present, const struct vale_layout *wanted,
    void (*step)(void *ctx, enum vale_step step, const struct vale_item *item), void *ctx);

/* "Fully Connected", "Isolated" or "Unused". */
const char *vale_label(bool has_parent, size_t guest_ports);

#endif
