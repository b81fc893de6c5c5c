/* rules.h: the packet filters of other programs: nftables, iptables-nft and iptables-legacy
 * (docs/adr/0071).
 *
 *   read_nl           reads them from the kernel; decode_nl and legacy decode them
 *   router_services   sample connections for each service of a router
 *   flow              a connection as the packets that cross this host
 *   crossing          the netfilter hooks that such a packet visits
 *   evaluate          the verdict of one chain; xtables has the matches of iptables
 *   opening           the packets that a new rule must accept
 *   remedy            the commands that add such rules
 *   programs_nl       tc filters and XDP programs, which are only detected */
#ifndef KAR_NETCFG_FOREIGN_RULES_H
#define KAR_NETCFG_FOREIGN_RULES_H

#include "base/addr.h"
#include "base/map.h"

enum {
    FOREIGN_NAME_BYTES = 64,
    FOREIGN_VALUE_BYTES = 64, /* all registers of nftables */
    FOREIGN_FIELDS_MAX = 16,
    FOREIGN_SET_MAX = 4096,      /* elements; a larger set is opaque */
    FOREIGN_ITEMS_MAX = 1 << 18, /* expressions and elements; further chains and sets are opaque */
};

enum foreign_action {
    ACT_CONTINUE,
    ACT_ACCEPT,
    ACT_DROP,
    ACT_RETURN,
    ACT_JUMP,
    ACT_GOTO,
    ACT_DIVERT, /* to another destination or to a program, so its fate is not known */
};

struct foreign_verdict {
    enum foreign_action action;
    const struct foreign_chain *chain; /* of a jump or goto */
};

struct foreign_element {
    uint8_t first[FOREIGN_VALUE_BYTES], last[FOREIGN_VALUE_BYTES];
    struct foreign_verdict verdict;
    uint8_t data[sizeof(uint32_t)], data_bytes; /* of a map to marks or zones; 0 bytes: not known */
    bool ends_interval;                         /* only while decoding */
};

struct foreign_set {
    struct foreign_element *v;
    size_t n, cap;
    char *name;
    uint32_t flags, key_bytes;               /* NFT_SET_… */
    uint8_t field_bytes[FOREIGN_FIELDS_MAX]; /* of concatenated ranges; else zero */
    bool is_listed;                          /* false: it is opaque */
};

enum foreign_op {
    OP_OPAQUE, /* may match, and may load anything */
    OP_NEVER,
    OP_CONSTANT, /* data */
    OP_META,     /* key: NFT_META_… */
    OP_CT,       /* key: NFT_CT_… */
    OP_PAYLOAD,  /* key: NFT_PAYLOAD_…; argument: the offset */
    OP_FIB,      /* key: NFT_FIB_RESULT_…; argument: NFTA_FIB_F_… */
    OP_BITWISE,  /* data: mask and xor */
    OP_RANGE,    /* data: first and last */
    OP_LOOKUP,
    OP_VERDICT_MAP,
    OP_MATCH,     /* key: of xtables_match; data: its structure */
    OP_SET_MARK,  /* from a register */
    OP_EDIT_MARK, /* clears the bits of `argument`, and toggles those of `key` */
    OP_FORGET_MARK,
    OP_NOTRACK,
    OP_SET_ZONE, /* to `bytes` of `source`, or else to `argument`; 0: not known */
    OP_VERDICT,
};

struct foreign_expr {
    enum foreign_op op;
    uint8_t source, target, bytes; /* in the registers; each at most FOREIGN_VALUE_BYTES */
    bool inverts;
    uint32_t key, argument;
    uint8_t *data;
    const struct foreign_set *set;
    struct foreign_verdict verdict;
};

struct foreign_rule {
    struct foreign_expr *v;
    size_t n, cap;
};

struct foreign_chain {
    struct foreign_rule *v;
    size_t n, cap;
    char name[FOREIGN_NAME_BYTES]; /* foreign_name */
    const struct foreign_table *table;
    bool is_opaque;
};

struct foreign_table {
    uint8_t family;                /* NFPROTO_… */
    char name[FOREIGN_NAME_BYTES]; /* foreign_name */
    char *raw_name;
    bool is_legacy;
    bool is_owned; /* only its program can change it */
    struct map chains, sets;
};

struct foreign_hook { /* a base chain */
    const struct foreign_chain *chain;
    uint32_t number; /* NF_INET_…, NF_BR_… or NF_NETDEV_… */
    int32_t priority;
    bool drops, is_nat;
    char device[IFNAME_BYTES]; /* of an ingress or egress hook */
};

struct foreign_rules {
    struct {
        struct foreign_table **v;
        size_t n, cap;
    } tables;
    struct {
        struct foreign_hook *v; /* by priority */
        size_t n, cap;
    } hooks;
    bool sees_bridged[2]; /* IPv4, IPv6: br_netfilter is on */
    bool tracks_frames;   /* a table of the bridge family reads the state of connections */
    bool has_nat;         /* a base chain translates addresses */
    bool sets_zones;      /* a table of the IP layer assigns conntrack zones */
    size_t items;
    uint64_t digest; /* changes with the rules */
};

void foreign_rules_free(struct foreign_rules *r); /* accepts NULL */

/* --- for the decoders --- */

/* A name for messages and shell commands. It has a '?' if it had to be changed or shortened. */
void foreign_name(const char *raw, size_t max, char ret[FOREIGN_NAME_BYTES]);
bool foreign_name_is(const char *name, const char *const *choices);
#define NAME_IS(name, ...) foreign_name_is(name, (const char *const[]){__VA_ARGS__, NULL})
struct foreign_table *foreign_table_add(struct foreign_rules *r, uint8_t family, const char *name);
/* Both create it at its first use. */
struct foreign_chain *foreign_chain_of(struct foreign_table *t, const char *name);
struct foreign_set *foreign_set_of(struct foreign_table *t, const char *name);
void foreign_hook_add(struct foreign_rules *r, const struct foreign_hook *h);
/* Takes the rule over. */
void foreign_rule_add(struct foreign_rules *r, struct foreign_chain *c, struct foreign_rule *rule);
void foreign_digest_add(struct foreign_rules *r, const void *p, size_t n);

static inline struct foreign_expr foreign_act(enum foreign_action action)
{
    return (struct foreign_expr){OP_VERDICT, .verdict = {action}};
}

#endif
