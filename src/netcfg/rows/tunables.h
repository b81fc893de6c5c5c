/* tunables.h: the sysctls that kar sets on its own interfaces for guests (row_tunable.c). */
#ifndef KAR_NETCFG_ROWS_TUNABLES_H
#define KAR_NETCFG_ROWS_TUNABLES_H

/* Their numbers are the journal's. */
enum tunable_id {
    TUNABLE_FORWARDING4,
    TUNABLE_RP_FILTER,
    TUNABLE_DISABLE_IPV6,
    TUNABLE_ACCEPT_RA,
    TUNABLE_ARP_IGNORE,
    TUNABLE_FORWARDING6,
    TUNABLE_ROUTER6, /* guests drop a gateway that does not answer as a router (RFC 4861 §7.2.5) */
    TUNABLES
};

extern const struct tunable_info {
    unsigned family;
    const char *name;
} tunable_infos[TUNABLES];

#endif
