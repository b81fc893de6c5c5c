/* sweep_parts.h: shared by the files of sweep.h. */
#ifndef KAR_NETCFG_CONNTRACK_SWEEP_PARTS_H
#define KAR_NETCFG_CONNTRACK_SWEEP_PARTS_H

#include "base/map.h"
#include "netcfg/conntrack/sweep.h"

/* Flags of an address in a zone. Those of the unspecified address of an IP family stand for all
 * addresses that are not SWEEP_LISTED, and those of the address without a family for the zone. */
enum sweep_flag {
    SWEEP_RELEASED = 1 << 0,
    SWEEP_FILTERED = 1 << 1,   /* a running guest has got its first firewall */
    SWEEP_ARRIVED = 1 << 2,    /* a guest has migrated here */
    SWEEP_LISTED = 1 << 3,     /* of a port here that has a firewall; zone: of a tracked bridge */
    SWEEP_RESTRICTED = 1 << 4, /* zone: one of its interfaces may do less than before */
    SWEEP_NAT = 1 << 5,        /* zone: its translations have changed */
    SWEEP_DEPARTED = 1 << 6,
    SWEEP_NEW = 1 << 7,      /* it has just become SWEEP_LISTED */
    SWEEP_MOVED_IN = 1 << 8, /* a possible client of load balancers has migrated here */
};

struct sweep {
    bool due;
    bool everything;    /* the former rules are unknown */
    bool after_gap;     /* packets may have passed untracked */
    bool after_upgrade; /* the agent has found tables of another version */
    bool all_in_doubt;  /* any connection may have lost its rule */
    unsigned any_flags; /* the union of `flags` */
    bool lost_rules;    /* `services` is not empty */
    struct map flags;   /* zone and address → unsigned */
    struct map deleted; /* IDs and addresses of deleted ports */
    struct {
        struct rerouting {
            uint16_t zone;
            struct rerouted_prefixes prefixes;
        } * v;
        size_t n, cap;
    } reroutings;
    /* The destination ports of removed rules, a bit each; 0 stands for protocols without ports. */
    uint8_t services[(UINT16_MAX + 1) / 8];
    struct map translations, subnets; /* see sweep_nat.c */
    struct map balancers, targets;    /* see sweep_balancer.c */
    struct {
        struct range_translation *v; /* sorted */
        size_t n, cap;
    } ranges;
    struct {
        struct range_translation *v;
        size_t n, cap;
    } withdrawn; /* the forwards of switches that were removed or changed */
};

/* `ip` NULL: the zone. */
void sweep_flag(struct sweep *s, uint16_t zone, const struct ip *ip, unsigned flags);
/* Sets SWEEP_LISTED for the addresses that have SWEEP_NEW, and for their zones. */
void sweep_list_new(struct sweep *s);
unsigned sweep_flags(const struct sweep *s, uint16_t zone, const struct ip *ip);

void sweep_nat_note(struct sweep *s, const struct netelement *e, const struct netstate *in);
void sweep_nat_note_switch(struct sweep *s, const struct kop *op);
void sweep_nat_prepare(struct sweep *s, const struct netstate *actual);
void sweep_nat_visit(
    const struct sweep *s, const struct connection *c, struct connection_edit *edit);
void sweep_nat_done(struct sweep *s);
/* Whether the address is in a subnet of the router or behind one of its guests. */
bool sweep_nat_is_inside(const struct sweep *s, uint16_t zone, const struct ip *ip);
/* Whether the exit, or in zone 0 the host, has the address. */
bool sweep_nat_is_own(const struct sweep *s, uint16_t zone, const struct ip *ip);

void sweep_balancer_note(struct sweep *s, const struct netelement *e);
void sweep_balancer_read(struct sweep *s, const struct netelement *e);
/* false: the connection is no concern of a load balancer. */
bool sweep_balancer_visit(
    const struct sweep *s, const struct connection *c, struct connection_edit *edit);
void sweep_balancer_done(struct sweep *s);

void sweep_firewall_added(struct sweep *s, const struct netelement *e,
    const struct netstate *actual, const struct netstate *desired);
void sweep_firewall_removed(struct sweep *s, const struct kop *op, const struct netstate *actual);
void sweep_firewall_prepare(struct sweep *s, const struct netstate *actual);
void sweep_firewall_visit(
    const struct sweep *s, const struct connection *c, struct connection_edit *edit);

#endif
