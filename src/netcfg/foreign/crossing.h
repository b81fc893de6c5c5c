/* crossing.h: one packet on its way through this host, and the foreign rules that stop it. Pure. */
#ifndef KAR_NETCFG_FOREIGN_CROSSING_H
#define KAR_NETCFG_FOREIGN_CROSSING_H

#include "netcfg/foreign/rules.h"
#include "netcfg/state/netstate.h"

enum truth { TRUTH_NO, TRUTH_MAYBE, TRUTH_YES };

enum crossing_type { CROSS_TO_HOST, CROSS_FROM_HOST, CROSS_ROUTED, CROSS_BRIDGED };
enum tracked_state { TRACKED_NEW, TRACKED_REPLY, TRACKED_NOT, TRACKED_INVALID, TRACKED_UNKNOWN };

struct endpoint_address {
    struct ip ip;  /* family 0: not known */
    uint16_t port; /* 0: an ephemeral one */
};

struct crossing_link {
    const char *name; /* NULL: not known */
    bool is_bridge;
    const char *port; /* of the bridge; NULL: not known */
    bool is_tenants;  /* kar filters it, so the host's firewall may accept all its packets */
    bool is_gateway;  /* kar filters what the host forwards, but not what is for the host itself */
};

struct crossing {
    enum crossing_type type;
    const struct netstate *host; /* for the indexes of interfaces */
    struct crossing_link in, out;
    const char *vrf; /* NULL: none */
    uint8_t family, protocol, icmp_type;
    struct endpoint_address src, dst;
    enum tracked_state state;
    enum truth has_reverse_path;
    struct mac sender;          /* of the frame on the guest's side; zero: not known */
    bool is_to_any_port;        /* instead of `dst.port` */
    bool is_tunnel;             /* to a port that trusts its senders */
    bool is_authenticated;      /* to a port of kar that any sender may reach */
    bool is_hosts_own;          /* a rule for it names its addresses and service */
    bool is_traced;             /* as in struct guest_flow */
    bool is_served;             /* by kard-guest */
    bool is_in_firewall_bridge; /* of Proxmox VE */

    bool is_forwarded;             /* its connection has destination NAT */
    bool changes_dst, changes_src; /* kar translates it from or to `outer` */
    struct endpoint_address outer;
};

struct objection { /* a base chain that does not certainly accept a packet */
    const struct foreign_hook *hook;
    const struct foreign_chain *chain;
    size_t rule; /* in `chain`, from 1; 0: the policy */
    bool is_certain;
    bool reads_state; /* a rule on its way tests the tracked state */
    bool is_diverted; /* certainly, such as by destination NAT */
    bool reaches_end; /* of the base chain, and never returns from it earlier */
    bool by_default;  /* it drops whatever it does not accept, unlike a blocklist */
    struct crossing crossing;
    const char *in, *out; /* as the chain sees them; "": none; NULL: not known */
};

enum { OBJECTIONS_MAX = 512 }; /* after that, certain ones replace the last one */

struct objections {
    struct objection *v;
    size_t n, cap;
};

/* Appends to `ret`, which then points into the rules and to the crossing's names. */
void crossing_check(
    const struct foreign_rules *r, const struct crossing *c, struct objections *ret);
/* Whether the rules give the packets from a bridge a conntrack zone. It is known if they certainly
 * do. */
enum truth bridge_has_zone(const struct foreign_rules *r, const struct netstate *host,
    const char *bridge, uint8_t family, uint16_t *ret_zone);
/* Whether its chain is at the forward hook of the IP layer. */
bool objection_is_in_forward(const struct objection *o);
/* The first certain one, or else the first; NULL: the packets pass. */
const struct objection *objections_worst(const struct objections *l);
enum truth objections_drop(const struct objections *l);

/* A base chain of the IP layer that may treat the packets of the two interfaces differently; or
 * NULL. Counting and logging make no difference. An index of 0 is that of a new interface. */
const struct foreign_chain *chain_that_tells_apart(
    const struct foreign_rules *r, const struct netif *link, const struct netif *other);

#endif
