/* request.h: what a container runtime asks of the plug-in, by the CNI specification 1.1. Pure. */
#ifndef KAR_CNI_REQUEST_H
#define KAR_CNI_REQUEST_H

#include "cni/attachment.h"

enum { CNI_NETWORK_MAX = 63 };

enum cni_command { CNI_ADD, CNI_DEL, CNI_CHECK, CNI_GC, CNI_STATUS, CNI_VERSION, CNI_COMMANDS };
enum cni_version { CNI_0_3_0, CNI_0_3_1, CNI_0_4_0, CNI_1_0_0, CNI_1_1_0, CNI_VERSIONS };
extern const char *const cni_versions[CNI_VERSIONS];

/* Those below 100 are the specification's. */
enum cni_code {
    CNI_INCOMPATIBLE_VERSION = 1,
    CNI_UNKNOWN_CONTAINER = 3,
    CNI_INVALID_ENVIRONMENT = 4,
    CNI_IO_FAILURE = 5,
    CNI_DECODING_FAILURE = 6,
    CNI_INVALID_CONFIG = 7,
    CNI_TRY_AGAIN = 11,
    CNI_UNAVAILABLE = 50,
    CNI_REJECTED = 100,  /* by kard */
    CNI_INTERFACE = 101, /* it cannot be configured in the container */
    CNI_CHECK_FAILED = 102,
};

/* The variables CNI_…; NULL: not set. */
struct cni_environment {
    const char *command, *container, *netns, *ifname, *args;
};

struct cni_request {
    enum cni_command command;
    enum cni_version version; /* the newest one until the configuration is read */
    struct cni_environment env;
    struct value *config;
    struct attachment
        attachment; /* its port and source with ADD, DEL and CHECK; its spec with ADD */
};

/* Returns 0 or an enum cni_code, with *e filled. Call cni_request_done in any case. */
int cni_request_parse(const struct cni_environment *env, const char *config, size_t n,
    struct cni_request *ret, struct err *e);
void cni_request_done(struct cni_request *r);

#endif
