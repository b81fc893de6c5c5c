/* attachment.h: one interface of a container in one network, whichever runtime asks for it. Pure.
 */
#ifndef KAR_CNI_ATTACHMENT_H
#define KAR_CNI_ATTACHMENT_H

#include "cni/route.h"
#include "schema/object.h"

enum {
    PLUGIN_INPUT_MAX = 1 << 20,
    CONTAINER_ID_MAX = 255,
    ATTACHMENT_SOURCE = 128,
};

enum protocol { PROTOCOL_CNI, PROTOCOL_NETAVARK, PROTOCOLS };
extern const char *const protocol_names[PROTOCOLS];

/* The strings belong to the runtime's request. */
struct attachment {
    enum protocol protocol;
    const char *network, *overlay;
    const char *socket; /* kard's; NULL: the default */
    const char *netns, *ifname;
    char port[OBJECT_NAME_MAX + 1];
    char source[ATTACHMENT_SOURCE]; /* labels the port as this attachment's */
    struct value *spec;             /* of the port; owned */
    struct route_options routes;
};

/* Derives `port` and `source` from protocol, network, container and ifname. */
void attachment_identify(struct attachment *a, const char *container);
/* Whether a port's source (may be NULL) is that of an attachment to this network, or with NULL to
 * any network of the protocol. */
bool attachment_has_source(const char *source, enum protocol protocol, const char *network);

/* Errors: ERR_USAGE: the plug-in sets this field of the port. */
int attachment_field_check(const char *field, struct err *e);
/* Completes `fields`, and sets a->spec to their checked form. The port's owner is `name` (may be
 * NULL), or else the start of the container's ID. Errors: those of schema_check. */
int attachment_set_spec(struct attachment *a, struct value *fields, const char *container,
    const char *name, struct err *e);

/* Both accept NULL. The first is the form of container IDs and network names. */
bool is_identifier(const char *s, size_t max);
bool is_container_ifname(const char *s);

#endif
