/* domain.h: what the hook needs of a libvirt domain's XML. Pure. */
#ifndef KAR_LIBVIRT_DOMAIN_H
#define KAR_LIBVIRT_DOMAIN_H

#include "schema/value.h"

enum {
    DOMAIN_XML_MAX = 16 << 20, /* libvirt accepts a text of 4 MiB, and adds its defaults */
    DOMAIN_PORTS_MAX = 256,
    DOMAIN_UUID = 37,
    DOMAIN_NAME = 64, /* as a port's owner, with the NUL */
};

struct domain {
    char name[DOMAIN_NAME]; /* cut to fit; "" if it is not printable */
    char uuid[DOMAIN_UUID];
    int64_t uid;         /* of its QEMU, from the DAC label; -1: not stated (yet) */
    struct value *ports; /* name → spec, checked by the schema; NULL: it names no port */
    struct value *macs;  /* name of an interface's target → the guest's MAC address */
};

/* Call domain_done() in any case. After an error, `ports` is not NULL if the XML has kar's
 * metadata. Errors: ERR_SYNTAX, ERR_LIMIT, ERR_NAME_INVALID, those of schema_check. */
int domain_parse(const char *xml, size_t n, struct domain *ret, struct err *e);
void domain_done(struct domain *d);
bool domain_uuid_valid(const char *text);

#endif
