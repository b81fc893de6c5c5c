/* kind.h: how each kind of object is rendered and validated: netcfg_of_KIND, in kind_KIND.c.
 * Private to these files, render*.c and validate*.c. */
#ifndef KAR_NETCFG_KIND_H
#define KAR_NETCFG_KIND_H

#include "netcfg/render/render_parts.h"
#include "netcfg/validate/validate_here.h"
#include "netcfg/validate/validate_texts.h"

struct kind_netcfg {
    /* Puts what the object wants into r->out. false: it is left out, with a note. */
    bool (*render)(struct renderer *r, const struct object *o);
    /* Whether it stands on an object of the later kind `below`, and is rendered after those; NULL:
     * none does. */
    bool (*is_late)(const struct renderer *r, const struct object *o);
    enum kind below;
    /* How many objects of its own kind are beneath it: those are rendered first. NULL: none. */
    unsigned (*depth)(const struct renderer *r, const struct object *o);
    /* Keeps what a left-out object has on links that are not its own; NULL: it has nothing there.
     */
    void (*preserve)(struct renderer *r, const struct object *o);
    /* How its interface is called; NULL: as the object. */
    void (*ifname)(const object_id *id, char ret_name[IFNAME_BYTES]);
    /* The object h->o against the live kernel: what only this kind has to fear; NULL: nothing. */
    void (*validate)(struct here *h);
    /* The kernel features without which it cannot be made (here_need); NULL: none. */
    void (*needs)(struct here *h);
    /* What these two say and no other kind does; ends with an empty row. */
    const struct validate_text *texts;
    /* Whether its interface is one that the host has, or will have, by itself; NULL: never. */
    bool (*borrows)(const struct object *o, const char *node);
    /* Whether the object uses this foreign link in place of one of its own; may be NULL. */
    bool (*accepts)(const struct object *o, const struct netif *l);
    enum linkkind adopts; /* the interfaces that its field `adopt` can mean */
};

/* NULL for settings, which are no interface's: cluster and node. */
const struct kind_netcfg *netcfg_of(enum kind kind);

/* Actions that several kinds offer. Each is NULL where it would be rejected. */

/* Raises the MTU of a NIC (kind_nic.c). `l` may be NULL. */
struct value *nic_raise_mtu(const struct netif *l, const char *node, uint64_t mtu);
/* Asks for a static address of a NIC that has no object yet (kind_nic.c). `l` may be NULL. */
struct value *nic_add_address(const struct netif *l, const char *node);

#endif
