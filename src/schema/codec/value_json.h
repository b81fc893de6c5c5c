/* value_json.h: JSON that may be larger than a document. */
#ifndef KAR_SCHEMA_CODEC_VALUE_JSON_H
#define KAR_SCHEMA_CODEC_VALUE_JSON_H

#include "schema/value.h"

/* As value_from_json, with nodes_max in the place of VALUE_NODES_MAX. */
int value_from_json_within(
    const char *text, size_t n, size_t nodes_max, struct value **ret_value, struct err *e);

#endif
