/* name.h: the names of objects, and the interface names that follow from them. Pure.
 *
 * The kernel allows 15 characters. A longer name has a derived interface name, which depends on
 * nothing else, so every node and client computes the same one. The two are spellings of one name:
 * ifname_same, the intent and the lookups in a netstate accept either, and the rule against
 * duplicate names therefore also prevents duplicate interface names. */
#ifndef KAR_BASE_NAME_H
#define KAR_BASE_NAME_H

#include "base/addr.h"

enum { LONG_NAME_MAX = 63, LONG_NAME_BYTES = LONG_NAME_MAX + 1 };

#define NAME_SYNTAX                                                                             \
    "a name starts with a letter, has at most 63 characters from A-Z a-z 0-9 . _ -, and is no " \
    "object ID"
/* [A-Za-z][A-Za-z0-9._-]{0,62}, unless it could be taken for an object's ID or ownership tag. */
bool name_valid(const char *name);
/* Whether it is valid, and too long for an interface. */
bool name_is_long(const char *name);

/* Six characters of the name, "_" and eight of a hash of name and `part`, all in lower case. Links
 * and claims in the ledger have these names, so the function must never change. */
char *ifname_derive(const char *name, const char *part, char ret[IFNAME_BYTES]);
bool ifname_may_be_derived(const char *ifname);
/* The derived name of a long name, in `ret`; any other text, or NULL, as it is. */
const char *ifname_of(const char *name, char ret[IFNAME_BYTES]);
#define IFNAME_OF(name) ifname_of(name, (char[IFNAME_BYTES]){0})
/* Writes ifname_of(name), padded with zeros. `name` may be `ret`. */
char *ifname_copy(char ret[IFNAME_BYTES], const char *name);
/* Whether `ifname` is exactly the interface name of `name`. */
bool ifname_is_of(const char *ifname, const char *name);

#endif
