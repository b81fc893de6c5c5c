/* target.h: a forward's target that names a port: NAME or NAME:NUMBER. Pure. */
#ifndef KAR_SCHEMA_TARGET_H
#define KAR_SCHEMA_TARGET_H

#include "base/addr.h"
#include "base/name.h"

/* `otherwise` is the number if the text has none. false: it is an address, or malformed. */
bool target_name_parse(
    const char *text, uint16_t otherwise, char ret_name[LONG_NAME_BYTES], uint16_t *ret_number);

#endif
