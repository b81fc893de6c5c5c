/* cluster_faults.h: faults of hosts and of the underlay, and how kar has to report each. */
#ifndef KAR_SIM_CLUSTER_FAULTS_H
#define KAR_SIM_CLUSTER_FAULTS_H

#include "cluster.h"

struct fault;

struct fault_type {
    const char *name;
    const char *kind, *object, *code;   /* of its cause; object NULL: any */
    const char *phrase;                 /* tells it from other faults with that code; may be NULL */
    bool has_peer;                      /* it is between two nodes */
    void (*configure)(struct cnode *n); /* creates the objects that it needs; may be NULL */
    void (*set)(const struct fault *f); /* as `active` says */
};

struct fault {
    const struct fault_type *type;
    struct cnode *node, *peer;
    bool active;
};

enum { FAULT_TYPES = 11 };
extern const struct fault_type fault_types[FAULT_TYPES], fault_dead_host;
/* The overlay whose VNI is blocked; the caller creates it. */
#define FAULT_OVERLAY "o3"

struct report { /* a cause of `status`, or an alert */
    const char *kind, *name, *code, *text;
    const char *peer;          /* may be NULL */
    const struct value *nodes; /* a list of names */
};

/* Whether the report is of this fault's type, and names its node. */
bool fault_is_reported_by(const struct fault *f, const struct report *r);

#endif
