/* pool.h: address pools and overlay subnets as values and as text. */
#ifndef KAR_SCHEMA_POOL_H
#define KAR_SCHEMA_POOL_H

#include "base/addr.h"

enum {
    POOL_TEXT = IP_TEXT + PREFIX_TEXT,
    SUBNET4_LEN_MIN = 8,
    SUBNET4_LEN_MAX = 30,
    SUBNET6_LEN = 64,
};

/* The addresses from `first` to `last` in a subnet. */
struct address_pool {
    struct prefix subnet;
    struct ip first, last;
};

/* All host addresses of a subnet. */
struct address_pool address_pool_of(const struct prefix *subnet);
/* "10.0.110.0/24" or "10.0.110.10-10.0.110.99/24". Errors: ERR_SYNTAX; ERR_FIELD_RANGE, with the
 * reason in *ret_why unless that is NULL. */
int address_pool_parse(const char *text, struct address_pool *ret, const char **ret_why);
char *address_pool_format(const struct address_pool *p, char ret_text[POOL_TEXT]);
bool address_pool_has(const struct address_pool *p, const struct ip *ip);
/* Advances *ip to the next address of the pool. false: it was the last. */
bool address_pool_next(const struct address_pool *p, struct ip *ip);
/* The number of addresses, at most UINT32_MAX. */
uint32_t address_pool_size(const struct address_pool *p);

/* Why the prefix cannot be the subnet of an overlay; NULL if it can. */
const char *subnet_fault(const struct prefix *p);
bool prefixes_overlap(const struct prefix *a, const struct prefix *b);

#endif
