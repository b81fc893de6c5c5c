/* respell.h: other accepted spellings of a value: service names, 8000:8100, units. Pure.
 *
 * They are rewritten before the value is checked. What is stored has the one spelling that all
 * versions read. */
#ifndef KAR_SCHEMA_RESPELL_H
#define KAR_SCHEMA_RESPELL_H

#include "schema/schema.h"

/* The value in its usual spelling, which is the caller's; NULL: there is nothing to rewrite. */
struct value *respell(const struct field *f, const struct value *v);
/* For help: "100mbit, 1G or 2.5Gbit/s". NULL: the field has no other spellings. */
const char *respell_examples(const struct field *f);
/* 0: the name is unknown. */
unsigned service_name_port(const char *name);
/* Appends "ftp-data 20, ftp 21, …". */
void service_names_text(struct buf *ret);

/* The member tcp or udp of a rule or forward. */
bool field_is_protocol(const struct field *f);
/* An address of a port, which may be written with the prefix length of its subnet. */
bool field_is_guest_address(const struct field *f);

#endif
