/* netvalue.h: rows of a netstate as values, for the journal, the saved original settings and the
 * API. Private to netcfg. Decoding is strict: a stored value that does not match is rejected. */
#ifndef KAR_NETCFG_NETVALUE_H
#define KAR_NETCFG_NETVALUE_H

#include "netcfg/state/netstate.h"
#include "schema/value.h"

struct value *netval_to_value(enum netattr a, const union netval *v);
int netval_from_value(enum netattr a, const struct value *v, union netval *ret, struct err *e);
/* By its name in netattrs. Errors: ERR_SYNTAX. */
int netattr_from_name(const char *name, enum netattr *ret, struct err *e);

struct value *netif_to_value(const struct netif *l);
int netif_from_value(const struct value *v, struct netif *ret, struct err *e);

/* Members of a stored map. An integer that is absent reads as 0, and an optional name is left as it
 * is; any other member is required. Errors: ERR_SYNTAX. */
int netvalue_uint(
    const struct value *v, const char *key, uint64_t max, uint64_t *ret, struct err *e);
int netvalue_name(const struct value *v, const char *key, char ret[IFNAME_BYTES], struct err *e);
int netvalue_optional_name(
    const struct value *v, const char *key, char ret[IFNAME_BYTES], struct err *e);
int netvalue_family(const struct value *map, uint8_t *ret, struct err *e); /* "family": 4 or 6 */
int netvalue_ip(const struct value *v, const char *key, struct ip *ret, struct err *e);
int netvalue_mac(const struct value *v, const char *key, struct mac *ret, struct err *e);
int netvalue_prefix(const struct value *v, const char *key, struct prefix *ret, struct err *e);
/* The members "message" and "read_s"; both are absent where a row has no message. */
void netmessage_set(struct value *map, const struct netmessage *m);
int netmessage_get(const struct value *map, struct netmessage *ret, struct err *e);
/* Returns -ERR_SYNTAX: a stored `text` cannot be read. */
int netvalue_bad(struct err *e, const char *text);

/* An id of 16 bytes; zero: nothing is set, and nothing set reads as zero. */
void netid_set(struct value *map, const char *key, const object_id *id);
int netid_get(const struct value *map, const char *key, object_id *ret, struct err *e);

#endif
