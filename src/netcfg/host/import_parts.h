/* import_parts.h: declarations shared by the files of the import. Private to import*.c. */
#ifndef KAR_NETCFG_IMPORT_PARTS_H
#define KAR_NETCFG_IMPORT_PARTS_H

#include "base/map.h"
#include "netcfg/host/import.h"

struct importer {
    const struct import_host *host;
    const struct netstate *s;
    struct value *docs, *omitted, *notes;
    struct map declared; /* host/floating.h */
    struct map specs;    /* interface name → spec of its document, which `docs` owns */
    struct map left;     /* names of interfaces that are omitted with all that they have */
};

/* import.c. Appends a document for this node, and takes over `spec`. */
void import_add(struct importer *im, const char *kind, const char *name, struct value *spec);
/* `interface` may be NULL. */
void import_omit(struct importer *im, const char *interface, const char *what_, const char *why_);
/* The same for what another program maintains, so that a take-over does not lose it. */
void import_skip(struct importer *im, const char *interface, const char *what_, const char *why_);
/* A name that is the same in every import: the kind, "-" and a hash of `key`. `title` names
 * it if it is omitted. */
void import_add_hashed(
    struct importer *im, const char *kind, const char *key, const char *title, struct value *spec);

/* import_ip.c: addresses, leases and gateways into the interfaces' specs; routes as documents. */
void import_addresses(struct importer *im, const struct netif *l, struct value *spec);
void import_routes(struct importer *im);
void import_forwarding(struct importer *im);
/* Adds destination, table and metric to the spec, and appends its document. */
void import_add_route(struct importer *im, const struct netroute *place, struct value *spec);

/* import_policy.c: discarding routes and policy rules, after the interfaces. */
void import_policy(struct importer *im);

/* import_bridge.c: sets the uplinks of a bridge and their VLANs. Returns the first uplink, or NULL.
 */
const struct netif *import_uplinks(
    struct importer *im, const struct netif *bridge, struct value *spec);
/* Adds to the spec of an adopted switch the settings that its object has left to the manager. */
void import_extend_switch(
    struct importer *im, const struct netif *bridge, const struct object *o, struct value *spec);

#endif
