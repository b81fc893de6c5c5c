/* maker.h: which program created or configures an unmanaged interface, and the setting that
 * keeps that program away from kar's interfaces.
 *
 * Pure: the programs' files are passed in as text (kard/host_files.c reads them). */
#ifndef KAR_NETCFG_MAKER_H
#define KAR_NETCFG_MAKER_H

#include "base/buf.h"
#include "base/ifupdown.h"
#include "netcfg/state/netstate.h"

struct host_file {
    char *path, *text; /* text "": it is there, but empty or not to be read */
};
struct host_files { /* sorted by path */
    struct host_file *v;
    size_t n, cap;
};
/* Copies both. */
void host_files_add(struct host_files *l, const char *path, const char *text);
void host_files_done(struct host_files *l);

enum maker {
    MAKER_UNKNOWN,
    MAKER_PROXMOX, /* its bridges stand in ifupdown's file, which its own page writes */
    MAKER_IFUPDOWN,
    MAKER_NETPLAN, /* writes files for systemd-networkd */
    MAKER_NETWORKD,
    MAKER_NETWORKMANAGER,
    MAKER_LIBVIRT,
    MAKER_DOCKER,
    MAKER_PODMAN,
    MAKER_LXC,
    MAKER_INCUS,
    MAKER_COUNT
};

enum { MAKER_WHERE_MAX = 191 };

struct made {
    enum maker by;
    bool only_sets;                  /* it configures what somebody else made, or the hardware is */
    char where[MAKER_WHERE_MAX + 1]; /* the file that says so; "": its name does */
    /* Of a placeholder stanza, the line that starts it: "\"auto br0\" in FILE". Otherwise "". */
    char starter[IFUPDOWN_STARTER_BYTES + sizeof("\"\" in ") + MAKER_WHERE_MAX];
};

void maker_find(const struct host_files *f, const struct netif *l, struct made *ret);
bool maker_host_is_proxmox(const struct host_files *f);
/* Whether a stanza of ifupdown turns the interface's IPv4 forwarding off, or may. */
bool maker_stops_forwarding(const struct host_files *f, const char *name);
/* Whether systemd-networkd reports that it is still configuring the interface. */
bool maker_is_configuring(const struct host_files *f, const struct netif *l);
/* Whether ifupdown's files have a placeholder stanza for it, started or not. */
bool maker_has_placeholder(const struct host_files *f, const char *ifname);

/* kard-helper's record of the interfaces that `karctl import --take-over` took from their managers.
 */
#define MAKER_TAKEN_OVER "/var/lib/kard-helper/interfaces"
bool maker_is_taken_over(const struct host_files *f, const char *ifname);

const char *maker_text(enum maker m); /* "systemd-networkd" */

/* Appends the drop-in or line that makes it leave kar's interfaces alone. `ours` are their names.
 */
void maker_keep_off(enum maker m, const char *const *ours, size_t ours_n, struct buf *ret);

#endif
