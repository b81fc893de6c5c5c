/* ruleset.h: kar's nftables tables as scripts for nft(8): the hooks (hooks.h), the parts (part.h),
 * and the sets whose elements are the filter entries (struct netfilter). Pure.
 * docs/tasks/isolation.md explains the rules, docs/adr/0030 and 0062 the design. */
#ifndef KAR_NETCFG_NFTABLES_RULESET_H
#define KAR_NETCFG_NFTABLES_RULESET_H

#include "netcfg/nftables/part.h"

#define RULESET_TABLE "kar" /* the name of each table */

/* The VNI is 24 bits at bit 96 of the UDP header (RFC 7348 §5). */
#define RULESET_VNI "@th,96,24"
#define RULESET_TUNNEL "udp dport . " RULESET_VNI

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

/* The tables that these parts need, as 1 << enum ruleset_table. */
unsigned ruleset_tables(uint32_t parts);

struct ruleset_shape { /* decides which sets, chains and rules the tables have */
    uint32_t parts;
    uint64_t uses;
};

/* The kernel lists a rule as bytecode that depends on the version of nft, so rules are recognised
 * by their comments. The first comment of a part has a checksum of its whole text, and that of the
 * hooks also has their uses. A digest is the sum of those of all chains (position 0, comment "")
 * and rules (position from 1 in their chain).
 */
uint64_t ruleset_digest_one(
    enum ruleset_table t, const char *chain, size_t position, const char *comment);
uint64_t ruleset_digest(struct ruleset_shape shape);
/* Hostile text. The uses that a comment names; 0 for any other comment. */
uint64_t ruleset_uses_in(const char *comment);

struct kernel_tables { /* the first three are sets of 1 << enum ruleset_table */
    unsigned existing;
    unsigned owned;   /* by the socket that listed them */
    unsigned foreign; /* owned by another socket */
    uint64_t uses;    /* of their rules, if they are intact */
};

/* Appends a script that replaces the `old` tables with those of this shape, which have the
 * entries and elements of `rows`. With `own`, the socket that sends it owns them. */
void ruleset_script(struct ruleset_shape shape, const struct netstate *rows,
    struct kernel_tables old, bool own, struct buf *ret);
/* false: the script omits the entry, because nft cannot parse the name of one of its interfaces. */
bool ruleset_script_has(const struct netfilter *f);
/* The same for an element, which may also be NFT_LATE. */
bool ruleset_script_has_element(const struct netelement *e);

/* Appends a script that gives intact tables another shape, and touches nothing that both shapes
 * share. `rows` has the elements of the new parts. */
void ruleset_reshape(struct ruleset_shape from, struct ruleset_shape to,
    const struct netstate *rows, bool own, struct buf *ret);

/* Pieces of scripts. The caller closes the braces of a table and of a declaration. */
void ruleset_begin_table(struct buf *b, enum ruleset_table t, bool own);
void ruleset_add_declaration(struct buf *b, const struct nft_set *s);
void ruleset_add_chain(
    struct buf *b, const struct nft_part *part, const struct nft_chain *c, uint64_t uses);
void ruleset_add_command(struct buf *b, const char *verb, enum ruleset_table t, const char *name);

#endif
