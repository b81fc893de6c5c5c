/* hop.h: parses and formats the fields of routes: next hops and table numbers. */
#ifndef KAR_SCHEMA_HOP_H
#define KAR_SCHEMA_HOP_H

#include "base/addr.h"
#include "base/name.h"
#include "schema/value.h"

enum {
    HOPS_MAX = 8,         /* of one route */
    HOP_WEIGHT_MAX = 256, /* the kernel has eight bits for it, from 1 */
    HOP_TEXT = IP_TEXT + LONG_NAME_BYTES + 16,
    TABLE_DEFAULT = 253, /* as in /etc/iproute2/rt_tables of every host */
    TABLE_MAIN = 254,
    TABLE_LOCAL = 255, /* the kernel's own */
};

struct hop {
    struct ip ip;               /* family 0: no router, the destination is on `link` */
    char link[LONG_NAME_BYTES]; /* an interface, an object's or a role's; "": where its subnet is */
    uint16_t weight;            /* 1..HOP_WEIGHT_MAX */
};

/* "10.0.1.1", "fe80::1%eth1", "10.0.1.1 weight 2", "eth1". Errors: ERR_SYNTAX. */
int hop_parse(const char *text, struct hop *ret);
char *hop_format(const struct hop *h, char ret_text[HOP_TEXT]);
/* The hops of a field's value, at most HOPS_MAX; what cannot be read is left out. Returns how many.
 */
size_t hops_of(const struct value *list, struct hop ret[HOPS_MAX]);

/* The number of a table, by a name that every host has. 0: there is none of this name. */
uint32_t table_number(const struct value *v);

#endif
