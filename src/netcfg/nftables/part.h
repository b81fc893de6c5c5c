/* part.h: the parts of kar's nftables tables. A part is a file part_NAME.c with sets and chains. It
 * is installed while one of its sets has an element (element.h), or an installed part needs it.
 * Packets enter its chains from the hooks (hooks.h). Pure. */
#ifndef KAR_NETCFG_NFTABLES_PART_H
#define KAR_NETCFG_NFTABLES_PART_H

#include "base/mem.h"
#include "netcfg/nftables/element.h"
#include "netcfg/nftables/uses.h"

/* Tables and base chains are deleted in the reverse order. Each runs its old rules until the kernel
 * has unhooked it, and a frame that a bridge exempts from tracking needs those of inet. */
enum ruleset_table { TABLE_INET, TABLE_ARP, TABLE_BRIDGE, RULESET_TABLES };

/* The journal has their names. PART_FILTER is installed whenever the tables are. */
enum nft_part_id {
    PART_FILTER,
    PART_GUARD,
    PART_ROUTER,
    PART_EXIT,
    PART_ZONES,
    PART_FIREWALL,
    PART_REJECT,
    PART_LIMITS,
    PART_EXIT_LIMITS,
    PART_MAC_LIMITS,
    PART_DROP_HOOK,
    PART_DROP_LOG,
    PART_HAIRPIN,
    PART_BALANCER,
    PART_PEERING,
    PART_PENDING,
    PART_NAT,
    PART_SWITCH,
    PART_FENCE,
    PART_STEERING,
    PART_FOREIGN_NAT,
    PARTS
};

enum nft_set_flag {
    /* Ranges and prefixes, in keys of two fields or more. Elements must not overlap, and the kernel
     * copies the set for each transaction. */
    NFT_INTERVALS = 1 << 0,
    NFT_COUNTERS = 1 << 1,
    NFT_TIMEOUTS = 1 << 2, /* an element that expires while it is wanted is drift */
    NFT_LIMITS = 1 << 3,   /* a lookup matches only above the element's packet rate */
    NFT_DYNAMIC = 1 << 4,  /* filled by rules; its elements are not rows */
    /* Filled in a second transaction. Linux activates the elements of new interval sets some
     * milliseconds after their rules, so a rule that must not miss them depends on such a set. */
    NFT_LATE = 1 << 5,
    NFT_LARGE = 1 << 6,      /* a dynamic set of NFT_LARGE_SIZE elements instead of 65,535 */
    NFT_PER_MINUTE = 1 << 7, /* the unit of NFT_LIMITS, instead of a second */
    /* An interval set whose first field is a number that the part's maps lead to. Linux activates
     * its new elements after the rest of their transaction, so those of a new number go first. */
    NFT_EARLY = 1 << 8,
    /* An interval set that is replaced when it loses many elements (set_swap.h). Those of a part
     * are in one table, only its own regular chains use them, those depend on no use, and no rule
     * has two. */
    NFT_SWAPPABLE = 1 << 9,
    NFT_GUEST_LINKS = 1 << 10, /* its key is a name that also belongs into GUEST_LINKS */
    /* With NFT_SWAPPABLE: it is also replaced when it both loses and gains elements. Linux would
     * deactivate the old ones first, so that an address in both is briefly in neither. */
    NFT_GAPLESS = 1 << 11,
};

enum { NFT_NAME = 64, NFT_COMMENT = 128, NFT_LARGE_SIZE = 1 << 20 };

struct nft_set {
    enum ruleset_table table;
    const char *name;    /* unique among all parts */
    const char *purpose; /* for plans and drift: "source NAT" */
    enum nft_field key[ELEMENT_KEY_FIELDS], data[ELEMENT_DATA_FIELDS];
    unsigned flags;
    const char *type; /* the declaration, "typeof …"; NULL: it follows from the fields */
    uint64_t uses;    /* that a node has while the set has an element */
};

struct nft_rule {
    const char *text, *comment;
    uint64_t uses, unless; /* it is installed for all of these uses, and none of those */
};

struct nft_chain {
    enum ruleset_table table;
    const char *name; /* unique in its table */
    const char *hook; /* "type filter hook input priority 0"; NULL: a regular chain */
    const struct nft_rule *rules;
    bool is_filling; /* a part that this one needs has the chain, without rules */
    uint64_t uses;   /* a base chain exists for any of these; 0: always */
};

struct nft_object { /* a stateful object */
    enum ruleset_table table;
    const char *type; /* "ct timeout"; NULL: there is none */
    const char *name, *body;
};

struct nft_part {
    const char *name;
    const struct nft_set *sets;
    size_t sets_n;
    const struct nft_chain *chains;
    size_t chains_n;
    unsigned needs;          /* 1 << enum nft_part_id: parts whose sets or chains it uses */
    bool is_always_rendered; /* also for objects that are left out, so nothing is preserved */
    struct nft_object object;
    const char *purpose; /* for users, as in "Update the filter rules of web1" */
    uint64_t uses;       /* that a node has while the part is installed */
};

#define NFT_TEXT_OF(x) #x
#define NFT_TEXT(x) NFT_TEXT_OF(x) /* the value of a macro, for a rule */
/* The key of a set of port ranges. For `meta l4proto` there, nft 1.0.6 writes an instruction that
 * newer kernels refuse. The rule must still match it, because in IPv6 conntrack skips AH. */
#define NFT_PORT_RANGE "ct protocol . th dport"
/* Two rules. Before reassembly, they must precede those that read a transport header: Linux 6.1
 * takes other bytes of a later fragment for it. */
/* clang-format off */
#define NFT_LATER_FRAGMENTS(verdict) \
    {"ip frag-off & 0x1fff != 0 " verdict, "has no transport header"}, \
    {"meta protocol ip6 frag frag-off != 0 " verdict, "has no transport header"}
/* clang-format on */
#define NFT_LIST(array) (array), ARRAY_LEN(array)
#define NFT_RULES(...) ((const struct nft_rule[]){__VA_ARGS__, {NULL, NULL}})

/* Never NULL. */
const struct nft_part *nft_part(enum nft_part_id id);
const struct nft_set *nft_set_of(const struct netelement *e);
/* Sets `part` and `set` of ret. false: no part has a set of this name. */
bool nft_set_find(const char *name, struct netelement *ret);
/* Sets of parts are 1 << enum nft_part_id, and never have PART_FILTER. Adds what these need. */
uint32_t nft_parts_complete(uint32_t parts);
/* The parts that the elements of a state need. */
uint32_t nft_parts_of(const struct netstate *s);
/* Those that its ruleset has. */
uint32_t netstate_parts(const struct netstate *s);

/* FNV-1a of a text, continued from `hash`. It tells versions of kar apart, and is no defence
 * against root. */
#define NFT_CHECKSUM_START 0x811c9dc5U
uint32_t nft_checksum(uint32_t hash, const char *text);

#endif
