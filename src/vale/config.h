/* config.h: the configuration of a fast switch and its ports as sent to a back end, and the
 * status that it reports. Pure. */
#ifndef KAR_VALE_CONFIG_H
#define KAR_VALE_CONFIG_H

#include "schema/value.h"

enum {
    VALE_NAME = 16,             /* bytes of a name with its NUL, as IFNAMSIZ */
    VALE_SWITCHES_MAX = 64,     /* on one host */
    VALE_PORTS_MAX = 254,       /* on one switch, as in VALE(4) */
    VALE_HOST_PORTS_MAX = 4096, /* on all switches of one host */
    VALE_CPU_ANY = -1,
    VALE_CPU_MAX = 1023,
    VALE_CPUS_MAX = 16, /* of one switch */
    VALE_BATCH_DEFAULT = 64,
    VALE_BATCH_MAX = 256,
    VALE_RING_MIN = 64,
    VALE_RING_DEFAULT = 1024,
    VALE_RING_MAX = 16384,
    VALE_SPIN_US_DEFAULT = 100,
    VALE_SPIN_US_MAX = 1000000,
    VALE_AGEING_S_DEFAULT = 300,
    VALE_AGEING_S_MAX = 1000000,
    VALE_FLOOD_PPS_DEFAULT = 20000,
    VALE_FLOOD_PPS_MAX = 1000000000,
    VALE_REASON = 160, /* bytes of the text that says why a port was disabled */
};

struct vale_switch_config {
    char name[VALE_NAME];
    int cpu;               /* its worker is pinned there; switches of one CPU share the worker */
    uint32_t batch;        /* frames taken from one port before the next has its turn */
    uint32_t ring;         /* the most slots of a memif ring; rounded down to a power of two */
    uint32_t spin_us;      /* the worker polls this long after the last frame, then sleeps */
    uint32_t ageing_s;     /* a silent MAC address is forgotten after this; at least 1 */
    uint32_t flood_pps;    /* frames a second that one port may send to all others; at least 1 */
    uint16_t other_cpus_n; /* further workers, each on a CPU of its own; only with `cpu` */
    uint16_t other_cpus[VALE_CPUS_MAX - 1];
};

enum vale_port_type { VALE_NETDEV, VALE_VHOST_USER, VALE_MEMIF, VALE_PORT_TYPES };

struct vale_port_config {
    char name[VALE_NAME]; /* unique on the host; of a netdev port the interface's */
    char vale[VALE_NAME]; /* its switch */
    enum vale_port_type type;
    uint32_t ifindex;  /* netdev: the interface that its descriptors belong to */
    uint32_t uid;      /* vhost-user, memif: who may connect beside root */
    bool direct;       /* netdev: a veth whose far end, in another namespace, gets the frames */
    bool guest_server; /* vhost-user: the guest listens, and kard-vale connects */
};

enum vale_port_state {
    VALE_WAITING,   /* no guest is connected */
    VALE_CONNECTED, /* it forwards */
    VALE_DISABLED,  /* its guest broke the protocol, or its interface is gone */
    VALE_PORT_STATES
};

struct vale_port_status {
    struct vale_port_config config;
    enum vale_port_state state;
    char reason[VALE_REASON];  /* why it is disabled, or why a guest was turned away */
    uint32_t slot;             /* of its counters (vale/counters.h) */
    uint32_t pid;              /* of the guest's process; 0: none */
    bool dirty_logging;        /* its guest is being migrated or saved */
    bool stuck;                /* a queue will not move again; `warning` has the reason */
    char warning[VALE_REASON]; /* why a connected port drops frames */
};

struct vale_switch_config vale_switch_defaults(const char *name);
/* The CPU of worker i, from 0 to other_cpus_n. */
int vale_switch_cpu(const struct vale_switch_config *c, unsigned i);
/* Adds a worker. false: the switch has this CPU already, or VALE_CPUS_MAX. */
bool vale_switch_add_cpu(struct vale_switch_config *c, unsigned cpu);
bool vale_switch_equal(const struct vale_switch_config *a, const struct vale_switch_config *b);
bool vale_port_equal(const struct vale_port_config *a, const struct vale_port_config *b);
const char *vale_port_state_text(enum vale_port_state state);

/* Maps with the members' names; the caller frees them. Readers ignore members that they do not know
 * and take defaults for missing ones, so that two versions can talk. Errors: ERR_NAME_INVALID,
 * ERR_FIELD_RANGE. */
struct value *vale_switch_to_value(const struct vale_switch_config *c);
int vale_switch_from_value(const struct value *v, struct vale_switch_config *ret, struct err *e);
struct value *vale_port_to_value(const struct vale_port_config *c);
int vale_port_from_value(const struct value *v, struct vale_port_config *ret, struct err *e);
struct value *vale_status_to_value(const struct vale_port_status *s);
int vale_status_from_value(const struct value *v, struct vale_port_status *ret, struct err *e);

#endif
