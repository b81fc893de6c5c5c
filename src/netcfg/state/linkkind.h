/* linkkind.h: the table of the link types that kar creates. Their attributes are in netattr.h,
 * and type-specific netlink code is in link_<kind>.c. */
#ifndef KAR_NETCFG_LINKKIND_H
#define KAR_NETCFG_LINKKIND_H

#include "netcfg/kernel/kernel.h"

struct linkkind_info {
    const char *name;          /* for people: "tap" */
    const char *kernel;        /* IFLA_INFO_KIND: "tun" */
    enum kernel_feature needs; /* KF_COUNT: none */
    const char *feature;       /* how that is called in messages */
};

/* LINK_OTHER: what all links have in common. */
extern const struct linkkind_info linkkinds[LINK_KINDS];

/* What a new link has before anybody asked for something else (Linux 6.1). */
struct linkkind_default {
    enum netattr attr;
    uint64_t u;
};
extern const struct linkkind_defaults {
    const struct linkkind_default *v;
    size_t n;
} linkkind_defaults[LINK_KINDS];

#endif
