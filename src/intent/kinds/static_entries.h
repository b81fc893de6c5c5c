/* static_entries.h: the field `static` of an overlay: addresses behind external VTEPs. Pure. */
#ifndef KAR_INTENT_KINDS_STATIC_ENTRIES_H
#define KAR_INTENT_KINDS_STATIC_ENTRIES_H

#include "intent/kinds/ends.h"

enum { STATIC_ENTRIES_MAX = 4096 }; /* of one overlay */

struct static_entry {
    struct mac mac;
    struct ip address; /* family 0: none */
    struct ip endpoint;
    uint16_t port; /* 0: not given */
};

/* for (size_t i = 0; static_entries_each(o, &i, &x);): x is entry number i - 1 of the field.
 * Malformed entries, which only a faulty member can write, are skipped. */
bool static_entries_each(const struct object *overlay, size_t *cursor, struct static_entry *ret);

/* Appends the endpoints of the static entries that `ends` lacks, as external VTEPs. They take no
 * part in claims, so ends_of omits them; forwarding, the filter and monitoring need them. */
void ends_add_static(const struct object *overlay, struct ends *ends);

#endif
