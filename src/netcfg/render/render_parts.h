/* render_parts.h: rendering helpers shared by all kinds. Private to render*.c and kind*.c. */
#ifndef KAR_NETCFG_RENDER_PARTS_H
#define KAR_NETCFG_RENDER_PARTS_H

#include "base/map.h"
#include "intent/words.h"
#include "netcfg/host/adopt.h"
#include "netcfg/render/render.h"

/* A lease that an object asked for. */
struct leased {
    const struct object *by;
    const struct lease *lease;
    uint32_t metric; /* of its routes */
};

struct renderer {
    const struct intent *in;
    const struct ledger *l;
    const struct verdicts *v; /* NULL: all are admitted */
    const struct render_host *host;
    struct netstate *out;
    struct render_notes *notes;
    const struct shared *shared; /* the verdicts for this intent; or NULL */
    struct netstate replaced;    /* the manager's rows that edits in kar replace */
    struct map links;            /* name → index + 1 in out->links */
    struct map uplinks;          /* interface name → struct uplink */
    struct map leads;            /* bridge → list of the names of its uplinks */
    struct map guests;           /* port ID → its interface (kinds/port_existing.c) */
    char unused[IFNAME_BYTES];   /* cached by render_gone.c */
    bool unused_known;
    struct assigner *assigner; /* NULL until an object lacks a pool address */
    struct {
        struct leased *v;
        size_t n, cap;
    } leased; /* collected for render_leases */
};

/* The uplink of a switch, or a member of a bond. */
struct uplink {
    const struct object *by;
    char link[IFNAME_BYTES]; /* of that switch or bond */
    bool held;               /* the switch or bond is left out, so the interface is preserved */
    bool bond;
    bool awaited;     /* preserved until its manager has finished (render_boot.c) */
    bool kept;        /* it stays where the kernel has it (render_attach.c) */
    bool is_managers; /* the manager attaches it, so its addresses do not move */
};

/* kind_switch.c: maps uplinks to their switches, before anything is rendered. */
void render_uplinks(struct renderer *r);
/* kind_switch.c: checks the uplinks that are overlays rendered after the switches. */
void render_late_uplinks(struct renderer *r);
/* kind_bond.c: maps members to their bonds, before anything is rendered. */
void render_memberships(struct renderer *r);
/* render_bridge.c: the VLANs of bridges and their ports, after everything is rendered. */
void render_bridges(struct renderer *r);
/* render_multicast.c: the settings that go with a querier, once the bridges are final. */
void render_multicast(struct renderer *r);
/* render_mtu.c: the MTU of bridges, and whether IPv6 fits, after everything is rendered. */
void render_mtus(struct renderer *r);
/* render_filter.c: the packet filter, when all else is rendered and sorted. */
void render_filter(struct renderer *r);
/* Whether another program or a router advertisement assigned the address. */
bool render_address_is_given(const struct kernel_features *f, const struct netaddr *a);
/* render_adopt.c: finally drops the settings that an adopted interface's object does not
 * specify. */
void render_adopted(struct renderer *r);
/* render_mac.c: the MAC addresses of bonds and switches, once IP addresses are placed. */
void render_macs(struct renderer *r);
/* kind_bond.c: the bond object of this name on the node, NULL when there is none. */
const struct object *render_bond_named(const struct renderer *r, const char *name);
const struct uplink *render_uplink(const struct renderer *r, const char *ifname);
/* Adds an uplink to `leads`. */
void render_leads(struct renderer *r, const char *bridge, const char *ifname);
/* render_link.c: the smallest MTU among the uplinks of a bridge; 0: none is known. */
uint64_t render_mtu_of_uplinks(const struct renderer *r, const char *bridge);
/* The settings common to a switch and to an overlay's own switch. */
void render_bridge_common(struct renderer *r, const struct object *o, struct netif *l);

/* kind_overlay.c: whether the object's tunnel may use its VNI now; a note otherwise. `l`: that
 * tunnel in the kernel, or NULL. */
bool render_vni_is_free(struct renderer *r, const struct object *o, const struct netif *l);
/* Whether a rollback has restored the object after it gave up its VNI. It must get no tunnel. */
bool render_vni_is_released(const struct renderer *r, const struct object *o);

/* render_wireguard.c: whether this host can encrypt the overlay; a note otherwise. */
bool render_can_encrypt(struct renderer *r, const struct object *o);
/* Moves a rendered tunnel onto the WireGuard interface. */
void render_encrypted_tunnel(struct renderer *r, struct netif *tunnel);
/* That interface and its peers, after all kinds. */
void render_wireguard(struct renderer *r);

/* render_hostrows.c: places the host's own addresses and routes on their links. */
void render_hostrows(struct renderer *r);
/* Whether such a desired row is still on the interface that it leaves. An object's equal row may
 * replace it only after the move, which removes it there. */
bool render_hostrow_has_to_move(const struct renderer *r, enum row_kind k, const void *row);
/* The link that gets an interface's addresses: the switch whose uplink it is, its bond, or the
 * interface itself. */
const char *render_ip_link(const struct renderer *r, const char *name);

/* render_taken.c: whether kar alone configures the link that has these addresses. */
bool render_is_taken(const struct renderer *r, const char *link);
/* Lets kar's routes and rules supersede the former manager's, when all are rendered and sorted. */
void render_taken(struct renderer *r);

/* render_shared.c: renders the object, without undoing what the host's manager has changed. */
bool render_object(struct renderer *r, const struct object *o);
/* The same for the attributes that follow from other objects. */
void render_shared_attributes(struct renderer *r);
/* Leaves an attribute as the kernel has it (`kept` of struct netif). */
void render_keep(const struct renderer *r, struct netif *l, enum netattr a);
/* Whether the manager has given the interface a static address in place of its lease. */
bool render_lease_is_replaced(const struct renderer *r, const struct object *o);
/* render_shared_rows.c: for the rows that the object has added from these numbers on. */
void render_shared_rows(
    struct renderer *r, const struct object *o, size_t first_address, size_t first_route);
/* After the host's rows are placed: deletes those that are replaced. */
void render_replaced_rows(struct renderer *r);
/* render_attach.c: before and after the objects are rendered. */
void render_check_attachments(struct renderer *r);
void render_attachments(struct renderer *r);
/* Whether a port of a bridge is an uplink rather than a guest's. */
bool render_leads_outside(const struct renderer *r, const struct netif *l);

/* render_lease.c */

/* Gives the NICs beneath a lease its MTU, before any object is rendered: bonds, switches and VLANs
 * derive theirs from it, and a field `mtu` overrides it. */
void render_lease_mtus(struct renderer *r);
/* The MTU of the lease that is used over `link`, at most `most`; `most` if it has none. */
uint64_t render_lease_mtu(const struct renderer *r, const char *link, uint64_t most);
/* Whether the object runs a DHCP client: its own, or one in place of the host's (render_boot.c). */
bool render_wants_lease(const struct renderer *r, const struct object *o);
/* Notes that the object waits for a lease on `link`, if it wants one. `where`: for the message. */
void render_lease_note(
    struct renderer *r, const struct object *o, const char *link, const char *where);
/* The routes of all leases, after the host's rows. */
void render_leases(struct renderer *r);

/* render_boot.c: preserves the awaited uplinks and bond members, before the kinds are rendered. */
void render_boot_preserve(struct renderer *r);
/* Whether the manager of `adopted` is awaited; if so, a note says that `o` waits for it. */
bool render_boot_waits(struct renderer *r, const struct object *o, const struct object *adopted);
/* After the kinds: reverts their settings on the awaited interfaces. */
void render_boot(struct renderer *r);
/* Adds the links on which the host still expects a dynamic address. */
void render_boot_host_links(const struct renderer *r, struct map *ret);

/* render_link.c */

/* Adds a link that the object owns: tagged, up, in no bridge unless it is an uplink. The pointer is
 * valid until the next link is added. */
struct netif *render_link(struct renderer *r, const struct object *o, const char *name,
    enum linkkind kind, const char *role);
/* Adds a link without attributes. */
struct netif *render_put(struct renderer *r, const char *name, enum linkkind kind);
/* A foreign link whose attributes the object sets; the first object that refers to it owns it. */
struct netif *render_borrow(struct renderer *r, const struct object *o, const char *name);
/* A link that is rendered already, NULL when there is none. */
struct netif *render_find(const struct renderer *r, const char *name);
/* The interface in the kernel, or NULL. Where only a foreign one matters, netstate_link suffices:
 * those are among the inputs (render_inputs.c). */
const struct netif *render_live(const struct renderer *r, const char *name);
/* Whether there is or will be such an interface. */
bool render_exists(const struct renderer *r, const char *name);
/* Resolves a role, name or alternative name of a host interface to its name. */
const char *render_ifname(const struct renderer *r, const char *ref);
/* Resolves a reference to an object, a role or a host interface to an interface name. */
void render_ref(const struct renderer *r, const char *ref, char ret_name[IFNAME_BYTES]);
/* The mtu that a link will have, or has; 0: unknown. */
uint64_t render_mtu_of(const struct renderer *r, const char *name);
/* A switch's own MTU, else that of its uplink; 0: it has neither. */
uint64_t render_mtu_of_bridge(const struct renderer *r, const char *bridge);
void render_addresses(struct renderer *r, const struct object *o, const char *link);
/* Whether the object has addresses for other nodes only, one of them in the subnet of `ip`. */
bool render_lacks_address(const struct renderer *r, const struct object *o, const struct ip *ip);
/* Notes that `waiting` needs the address that `lacking` does not have on this node yet. */
void render_await_address(struct renderer *r, const struct object *waiting,
    const struct object *lacking, enum render_outcome outcome, const struct ip *next_hop);
void render_gateway(struct renderer *r, const struct object *o, const char *link);
/* render_cable.c: whether an interface of the host is up and has no link. */
bool render_is_unplugged(const struct netif *l);
/* Notes that the object waits while the interface below `name` has no link. */
void render_cable(struct renderer *r, const struct object *o, const char *name);
/* Appends the host state that render_cable reads. */
void render_cable_inputs(const struct netstate *s, struct buf *ret);
/* render_gone.c: notes that the interface `ref` of the object is missing, with a fix in case it was
 * renamed. Returns false for the caller to return. */
bool render_gone(struct renderer *r, const struct object *o, enum render_outcome outcome,
    enum err_code code, const char *ref, const char *what_, const char *why_);
/* render_carry.c: whether a port is attached to the object's links in the kernel. */
bool render_carries_port(const struct renderer *r, const object_id *owner);
/* render_preserve.c: keeps the object's kernel state unchanged. */
void render_preserve(struct renderer *r, const struct object *o);
/* An overridden attribute keeps its current value. */
void render_keep_loan(
    struct renderer *r, const struct object *o, const char *link, enum netattr attr);
/* A unicast, locally administered address that is the same on every start. */
struct mac render_mac(const struct renderer *r, const object_id *object, const char *role);
/* The one that another node renders. */
struct mac render_mac_on(
    const struct intent *in, const char *node, const object_id *object, const char *role);

/* Adds a note with a reason. Returns false for the caller to return. */
bool render_note(struct renderer *r, const struct object *o, enum render_outcome outcome,
    enum err_code code, const char *what_, const char *why_, const struct fix *fix_);
/* Whether the scope is rendered as it was before its change (struct render_scope). */
bool render_is_replay(const struct renderer *r);
/* In such a render, repeats the object's note that it waits for another node. false: it had none.
 */
bool render_replay_wait(struct renderer *r, const struct object *o);
/* Whether the rows that the ports of a network share are rendered: its zone and its firewalls. */
bool render_has_networks(const struct renderer *r);
/* The outcome for an object whose parent `id` is not rendered: the parent's if that only waits for
 * its remote tunnel endpoint, else RENDER_BLOCKED. */
enum render_outcome render_outcome_above(const struct renderer *r, const object_id *id);
/* The error from validating the object against the live kernel; NULL: none. */
const struct err *render_refusal(const struct renderer *r, const struct object *o);
/* Whether the kernel has the feature; a note otherwise. */
bool render_needs(struct renderer *r, const struct object *o, enum kernel_feature f);
/* Whether the object may have an interface of this name; a note otherwise. */
bool render_name_is_free(struct renderer *r, const struct object *o, const char *name);

/* The action that asks for a static address of `o` on the node, in place of DHCP if need be. NULL:
 * that would change the object on other nodes as well. */
struct value *render_address_action(const struct object *o, const char *node);

#endif
