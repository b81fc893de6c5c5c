/* tunables.h: the sysctls that kar sets on the interfaces of routers (row_tunable.c). */
#ifndef KAR_NETCFG_ROWS_TUNABLES_H
#define KAR_NETCFG_ROWS_TUNABLES_H

/* Their numbers are the journal's. */
enum tunable_id {
    TUNABLE_FORWARDING4,
    TUNABLE_RP_FILTER,
    TUNABLE_DISABLE_IPV6,
    TUNABLE_ACCEPT_RA,
    TUNABLE_ARP_IGNORE,
    TUNABLES
};

extern const struct tunable_info {
    unsigned family;
    const char *name;
} tunable_infos[TUNABLES];

#endif
