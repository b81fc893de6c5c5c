/* ruleset.h: kar's nftables tables: fixed rules, and sets whose elements are the filter entries
 * (struct netfilter). Pure. docs/isolation.md explains the rules, docs/adr/0030 the design. */
#ifndef KAR_NETCFG_NFTABLES_RULESET_H
#define KAR_NETCFG_NFTABLES_RULESET_H

#include "base/buf.h"
#include "netcfg/state/netstate.h"

#define RULESET_TABLE "kar" /* the name of each table */

enum ruleset_table { TABLE_INET, TABLE_ARP, RULESET_TABLES };
extern const struct ruleset_family {
    const char *name;
    uint8_t number; /* NFPROTO_… */
} ruleset_families[RULESET_TABLES];

enum { RULESET_SETS = 9 };
extern const struct ruleset_set {
    enum ruleset_table table;
    const char *name;
    enum filter_role role; /* of its entries */
    uint8_t ip_family;     /* of their peers; 0: they have none */
    bool has_underlay;
} ruleset_sets[RULESET_SETS];

/* An entry that isolates the host fully is in one set of each table, any other in one set. */
bool ruleset_set_has(const struct ruleset_set *s, const struct netfilter *f);

/* An element is a key, and a comment with the name of the entry's link. */
enum { RULESET_KEY_MAX = 40 };
size_t ruleset_key_write(
    const struct ruleset_set *s, const struct netfilter *f, uint8_t ret_key[RULESET_KEY_MAX]);
/* Hostile bytes. false: kar does not write such an element. */
bool ruleset_key_read(const struct ruleset_set *s, const uint8_t *key, size_t n,
    const char *comment, struct netfilter *ret);

/* The kernel lists a rule as bytecode that depends on the version of nft, so rules are recognised
 * by their comments. The first comment has a checksum of the whole text. */
enum { RULESET_COMMENT = 128 };
size_t ruleset_chain_count(enum ruleset_table t);
/* Rule number i of a table, in the order in which the kernel lists them. false: there is none. */
bool ruleset_rule(
    enum ruleset_table t, size_t i, const char **ret_chain, char ret_comment[RULESET_COMMENT]);

/* Appends an nft(8) script that replaces the tables with new ones that have these entries. */
void ruleset_script(const struct netfilter *entries, size_t n, struct buf *ret);
/* false: the script omits the entry, because nft cannot parse the name of one of its interfaces. */
bool ruleset_script_has(const struct netfilter *f);

#endif
