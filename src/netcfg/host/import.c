/* import.c: which interfaces become documents, and their link-level settings. */
#include <string.h>

#include "base/crypto.h"
#include "base/mem.h"
#include "intent/ifname.h"
#include "netcfg/host/adopt.h"
#include "netcfg/host/floating.h"
#include "netcfg/host/guest.h"
#include "netcfg/host/hostrows.h"
#include "netcfg/host/import_parts.h"
#include "netcfg/shared/shared.h"
#include "netcfg/state/bond_options.h"
#include "rules/kinds/bond.h"

enum { MTU_ETHERNET = 1500, VLAN_NATIVE = 1 };

void import_add(struct importer *im, const char *kind, const char *name, struct value *spec)
{
    struct value *doc = value_add(im->docs, value_map());
    value_set_text(doc, "kind", kind);
    value_set_text(doc, "name", name);
    if (!schema_kind(kind)->is_managed)
        value_add(value_set(doc, "nodes", value_list()), value_text(im->host->node));
    value_set(doc, "spec", spec);
}

void import_omit(struct importer *im, const char *interface, const char *what_, const char *why_)
{
    struct value *v = value_add(im->omitted, value_map());
    value_set_text(v, "interface", interface);
    value_set_text(v, "what", what_);
    value_set_text(v, "why", why_);
    value_set_bool(v, "lost", true);
}

void import_skip(struct importer *im, const char *interface, const char *what_, const char *why_)
{
    import_omit(im, interface, what_, why_);
    value_set_bool(im->omitted->v[im->omitted->n - 1], "lost", false);
}

static const char *rejection(const struct importer *im, const char *kind, const char *name)
{
    return value_get_text(im->host->rejected, what("%s %s", kind, name));
}

void import_add_hashed(
    struct importer *im, const char *kind, const char *key, const char *title, struct value *spec)
{
    char hex[9];
    uint8_t hash[16];
    crypto_digest(hash, sizeof(hash), key, strlen(key));
    const char *name = what("%s-%s", kind, hex_encode(hash, 4, hex));
    if (rejection(im, kind, name) == NULL) {
        import_add(im, kind, name, spec);
        return;
    }
    import_omit(im, NULL, title, rejection(im, kind, name));
    value_free(spec);
}

static bool is_in(const struct netif *l, const struct netif *master)
{
    return strcmp(netif_name(l, NA_MASTER), master->name) == 0;
}

static bool same_mac(const struct mac *a, const struct mac *b)
{
    return memcmp(a, b, sizeof(*a)) == 0;
}

/* --- bonds --- */

static bool brings_mac(
    const struct netstate *s, const struct netif *l, const struct mac *mac, unsigned depth)
{
    if (l->kind != LINK_BOND)
        return same_mac(netif_own_mac(l), mac);
    for (size_t i = 0; depth < BONDS_NESTED_MAX && i < s->links.n; i++)
        if (is_in(&s->links.v[i], l) && brings_mac(s, &s->links.v[i], mac, depth + 1))
            return true;
    return false;
}

static void set_mac(struct value *spec, const struct netif *l)
{
    char text[MAC_TEXT];
    value_set_text(spec, "mac", mac_format(&l->attr[NA_MAC].mac, text));
}

/* A new bond takes the MAC address of its first member, so the one that provides it comes first. */
static void bond_details(struct importer *im, const struct netif *l, struct value *spec)
{
    struct value *members = value_get(spec, "members");
    struct bond_option option;
    size_t i = 0;
    while (i < members->n &&
           !brings_mac(im->s, netstate_link(im->s, members->v[i]->s), &l->attr[NA_MAC].mac, 0))
        i++;
    if (i < members->n) {
        struct value *first = members->v[0];
        members->v[0] = members->v[i];
        members->v[i] = first;
    } else if (!l->member.is) {
        set_mac(spec, l);
    }
    for (size_t at = 0; bond_options_each(&l->bond_options, &at, &option);)
        import_omit(im, l->name, what("option %s of bond %s", option.name, l->name),
            "kar has no field for it; it is kept while the bond exists, but not across a reboot");
}

/* --- bridges --- */

static bool has_vlan_on_it(const struct netstate *s, const struct netif *l)
{
    for (size_t i = 0; i < s->links.n; i++)
        if (strcmp(netif_name(&s->links.v[i], NA_PARENT), l->name) == 0)
            return true;
    return false;
}

static void bridge_details(struct importer *im, const struct netif *l, struct value *spec)
{
    enum { FORWARD_DELAY = 1500, HELLO = 200, MAX_AGE = 2000 };
    const struct netif *uplink = import_uplinks(im, l, spec);
    bool has_host = value_get(spec, "address") || value_get(spec, "dhcp") ||
                    has_vlan_on_it(im->s, l);
    ROWS_OF_LINK(im->s->addrs, i, l->name)
    {
        has_host |= !ip_is_link_local(&im->s->addrs.v[i].prefix.ip); /* SLAAC has no field */
    }
    if (has_host && (!uplink || !same_mac(&uplink->attr[NA_MAC].mac, &l->attr[NA_MAC].mac)))
        set_mac(spec, l);
    if (netif_uint(l, NA_BR_VLAN_FILTERING) != 0 &&
        netif_uint(l, NA_BR_VLAN_DEFAULT_PVID) > VLAN_NATIVE)
        import_omit(im, l->name,
            what(
                "default VLAN %u of %s", (unsigned)netif_uint(l, NA_BR_VLAN_DEFAULT_PVID), l->name),
            "a port without VLANs of its own is in VLAN 1");
    if (netif_uint(l, NA_BR_STP) != 0 &&
        (netif_uint(l, NA_BR_FORWARD_DELAY) != FORWARD_DELAY ||
            netif_uint(l, NA_BR_HELLO) != HELLO || netif_uint(l, NA_BR_MAX_AGE) != MAX_AGE))
        import_omit(
            im, l->name, what("the STP timers of %s", l->name), "kar has no field for them");
}

/* --- which interfaces --- */

/* Programs that create their bridges when they start, and expect to own them. */
static const char *runtime_of(const struct importer *im, const struct netif *l)
{
    struct made made;
    maker_find(im->host->files, l, &made);
    return made.by >= MAKER_LIBVIRT && !made.only_sets ? maker_text(made.by) : NULL;
}

static bool has_host_rows(const struct netstate *s, const char *link)
{
    ROWS_OF_LINK(s->addrs, i, link)
    {
        if (netaddr_is_hosts(&s->addrs.v[i]) && !ip_is_loopback(&s->addrs.v[i].prefix.ip))
            return true;
    }
    return false;
}

static bool is_configured(const struct importer *im, const struct netif *l)
{
    struct made made;
    maker_find(im->host->files, l, &made);
    return (made.where[0] != '\0' && !made.only_sets) || has_host_rows(im->s, l->name);
}

/* For a tagged guest on a bridge without VLAN filtering, Proxmox VE creates the bridge
 * <bridge>v<tag>, with a VLAN on each uplink of the first. */
static bool is_bridge_of_tag(const struct importer *im, const struct netif *l)
{
    const char *v = l != NULL && l->kind == LINK_BRIDGE ? strrchr(l->name, 'v') : NULL;
    if (v == NULL || v[1] == '\0' || v[1 + strspn(v + 1, "0123456789")] != '\0')
        return false;
    const struct netif *base = netstate_link(im->s, what("%.*s", (int)(v - l->name), l->name));
    return ((base != NULL && base->kind == LINK_BRIDGE) ||
               strncmp(l->name, "vmbr", strlen("vmbr")) == 0) &&
           !is_configured(im, l);
}

/* Skips an interface that a hypervisor creates when a guest needs it. */
static bool skip_temporary(struct importer *im, const struct netif *l)
{
    const struct netif *master = netstate_link(im->s, netif_name(l, NA_MASTER));
    bool is_temporary = l->kind == LINK_BRIDGE ? strncmp(l->name, "fwbr", strlen("fwbr")) == 0 ||
                                                     is_bridge_of_tag(im, l)
                        : l->kind == LINK_VLAN
                            ? is_bridge_of_tag(im, master) && !is_configured(im, l)
                            : strcmp(l->kind_text, "macvtap") == 0 &&
                                  !has_host_rows(im->s, l->name);
    if (!is_temporary)
        return false;
    import_skip(im, l->name, what("%s %s", l->kind_text, l->name),
        "the hypervisor creates it for its guests");
    map_set_str(&im->left, l->name, im);
    return true;
}

static void leave(struct importer *im, const struct netif *l, const char *why_)
{
    import_omit(
        im, l->name, what("%s %s", l->kind_text[0] ? l->kind_text : "interface", l->name), why_);
    map_set_str(&im->left, l->name, im);
}

static void note_own_mac(struct importer *im, const struct netif *l)
{
    char now[MAC_TEXT], then[MAC_TEXT];
    if (!same_mac(&l->permanent_mac, &(struct mac){{0}}) && !l->member.is &&
        !same_mac(&l->permanent_mac, &l->attr[NA_MAC].mac))
        import_omit(im, l->name,
            what("MAC address %s of %s", mac_format(&l->attr[NA_MAC].mac, now), l->name),
            why("kar does not set it; unless udev does, the interface has %s after a reboot",
                mac_format(&l->permanent_mac, then)));
}

static void add_interface(struct importer *im, const struct netif *l, const char *kind,
    const char *name, struct value *spec)
{
    if (rejection(im, kind, name) != NULL) {
        leave(im, l, rejection(im, kind, name));
        value_free(spec);
        return;
    }
    note_own_mac(im, l);
    import_add(im, kind, name, spec);
    map_set_str(&im->specs, l->name, spec);
}

static void import_made(struct importer *im, const struct netif *l)
{
    const char *runtime = runtime_of(im, l);
    struct value *doc = adopt_document(im->s, l, &im->declared);
    const struct value *members = value_get(value_get(doc, "spec"), "members");
    const char *refusal = NULL;
    struct err_text text;
    if (runtime != NULL)
        refusal = err_text_format(&text, "%s manages it", runtime);
    else if (doc == NULL)
        refusal = "kar does not accept its name, or another cluster manages it";
    else if (netif_uint(l, NA_UP) == 0)
        refusal = "it is down, and kar would bring it up";
    else if (members != NULL && members->n == 0)
        refusal = "it has no members";
    else if (l->kind == LINK_VLAN && !netif_name(l, NA_PARENT)[0])
        refusal = "its parent is in another network namespace";
    if (refusal != NULL) {
        leave(im, l, refusal);
        value_free(doc);
        return;
    }
    struct value *spec = value_clone(value_get(doc, "spec"));
    const struct netif *parent = netstate_link(im->s, netif_name(l, NA_PARENT));
    value_set(spec, "address", NULL);
    import_addresses(im, l, spec);
    if (l->kind == LINK_BOND)
        bond_details(im, l, spec);
    else if (l->kind == LINK_BRIDGE)
        bridge_details(im, l, spec);
    else if (parent != NULL && !same_mac(&parent->attr[NA_MAC].mac, &l->attr[NA_MAC].mac))
        import_omit(im, l->name, what("the MAC address of %s", l->name),
            "a VLAN has the MAC address of its parent");
    add_interface(im, l, value_get_text(doc, "kind"), l->name, spec);
    value_free(doc);
}

/* The interface below a switch or bond whose object has the addresses that moved up; or NULL. */
static const struct netif *addressed_port(
    const struct importer *im, const struct netif *l, unsigned depth)
{
    const struct netif *found = NULL;
    for (size_t i = 0; found == NULL && depth <= BONDS_NESTED_MAX && i < im->s->links.n; i++) {
        const struct netif *port = &im->s->links.v[i];
        if (!is_in(port, l))
            continue;
        const struct object *o = netif_is_adopted(port)
                                     ? intent_get(im->host->intent, &port->owner)
                                     : ifname_nic(im->host->intent, im->host->node, port->name);
        if (o != NULL && nodes_is_local(&o->nodes) &&
            (value_get(o->spec, "address") || value_get_bool(o->spec, "dhcp", false)))
            found = port;
        else if (port->kind == LINK_BOND)
            found = addressed_port(im, port, depth + 1);
    }
    return found;
}

/* What has moved up goes into the document of that interface. */
static void import_moved(struct importer *im, const struct netif *l)
{
    const struct netif *port = l->ours && !map_get_str(&im->specs, l->name) &&
                                       has_host_rows(im->s, l->name)
                                   ? addressed_port(im, l, 0)
                                   : NULL;
    struct value *spec = port != NULL ? map_get_str(&im->specs, port->name) : NULL;
    if (spec == NULL)
        return;
    import_addresses(im, l, spec);
    map_set_str(&im->specs, l->name, spec);
}

/* With the host's values in place of those that its manager has changed. */
static struct value *spec_of(const struct importer *im, const struct object *o)
{
    const struct shared_record *record = shared_find(im->host->shared, &o->id);
    struct value *spec = value_clone(o->spec);
    struct value *patch = record != NULL ? shared_host_patch(record, o, im->host->node) : NULL;
    if (patch != NULL)
        value_merge_patch(spec, patch);
    value_free(patch);
    return spec;
}

/* An interface of kar's that was adopted, or that has addresses of another program. */
static void import_object(struct importer *im, const struct netif *l)
{
    const struct object *o = intent_get(im->host->intent, &l->owner);
    if (o == NULL ||
        (!netif_is_adopted(l) && (!has_host_rows(im->s, l->name) || addressed_port(im, l, 0))))
        return;
    if (!(K_WITH_GATEWAY & 1u << o->kind) || !nodes_is_local(&o->nodes)) {
        leave(
            im, l, "its object is on several nodes or has no addresses; edit that object instead");
        return;
    }
    struct value *spec = spec_of(im, o);
    if (l->kind == LINK_BRIDGE && netif_is_adopted(l))
        import_extend_switch(im, l, o, spec);
    import_addresses(im, l, spec);
    add_interface(im, l, schema_kinds[o->kind].name, o->name, spec);
}

static void import_nic(struct importer *im, const struct netif *l)
{
    const struct object *o = ifname_nic(im->host->intent, im->host->node, l->name);
    struct value *spec = o != NULL ? spec_of(im, o) : value_map();
    const struct netif *master = netstate_link(im->s, netif_name(l, NA_MASTER));
    bool is_member = master != NULL && master->kind == LINK_BOND;
    bool is_free = master == NULL || (!is_member && map_get_str(&im->specs, master->name));
    import_addresses(im, l, spec);
    if (is_free && netif_uint(l, NA_MTU) != MTU_ETHERNET && netif_uint(l, NA_UP) != 0 &&
        (master != NULL || adopt_may_be_uplink(l) || spec->n > 0))
        value_set_int(spec, "mtu", (int64_t)netif_uint(l, NA_MTU));
    if (spec->n > 0)
        add_interface(im, l, "nic", o != NULL ? o->name : l->name, spec);
    else
        value_free(spec);
}

static void import_other(struct importer *im, const struct netif *l)
{
    bool has_rows = has_host_rows(im->s, l->name);
    bool is_ethernet = !l->loopback && netif_has(l, NA_MAC);
    bool is_nic = l->kind == LINK_VETH || l->kind_text[0] == '\0';
    if ((link_leads_to_guest(l) && !has_rows) || skip_temporary(im, l))
        return; /* the hypervisor creates it with its guest */
    if (l->loopback && has_rows)
        import_omit(im, l->name, what("the addresses of %s", l->name),
            "kar keeps such addresses on a dummy interface; create a loopback object for them");
    else if (is_nic && is_ethernet && ifname_valid(l->name))
        import_nic(im, l);
    else if (!l->loopback && (has_rows || netif_uint(l, NA_UP) != 0))
        leave(im, l, "kar cannot adopt an interface of this type");
}

/* The default allows a tag once on a node. */
static void import_tag_scope(struct importer *im)
{
    enum { TAGS = 4096 };
    bool seen[TAGS] = {0}, twice = false;
    size_t at = 0;
    const struct object *cluster = intent_each(im->host->intent, KIND_CLUSTER, &at);
    for (size_t i = 0; i < im->s->links.n; i++) {
        const struct netif *l = &im->s->links.v[i];
        if (l->kind != LINK_VLAN || (!l->ours && !map_get_str(&im->specs, l->name)))
            continue;
        twice |= seen[netif_uint(l, NA_VLAN_ID) % TAGS];
        seen[netif_uint(l, NA_VLAN_ID) % TAGS] = true;
    }
    if (!twice || cluster == NULL || rejection(im, "cluster", cluster->name) != NULL ||
        strcmp(object_text(cluster, "vlan_tags_unique", NULL), "parent") == 0)
        return;
    struct value *spec = value_clone(cluster->spec);
    value_set_text(spec, "vlan_tags_unique", "parent");
    import_add(im, "cluster", cluster->name, spec);
}

struct value *import_documents(const struct import_host *host)
{
    static const enum linkkind adoptable[] = {LINK_BOND, LINK_VLAN, LINK_BRIDGE};
    struct value *result = value_map();
    struct importer im = {.host = host, .s = host->state};
    value_set_text(result, "node", host->node);
    im.docs = value_set(result, "docs", value_list());
    im.omitted = value_set(result, "omitted", value_list());
    im.notes = value_set(result, "notes", value_list());
    im.declared = declared_addresses(host->files, host->static_addresses);
    for (size_t k = 0; k < ARRAY_LEN(adoptable); k++) {
        for (size_t i = 0; i < im.s->links.n; i++) {
            const struct netif *l = &im.s->links.v[i];
            if (l->kind == adoptable[k] && l->ours)
                import_object(&im, l);
            else if (l->kind == adoptable[k] && !skip_temporary(&im, l))
                import_made(&im, l);
        }
    }
    for (size_t i = 0; i < im.s->links.n; i++) {
        const struct netif *l = &im.s->links.v[i];
        if (!l->ours && l->kind != LINK_BOND && l->kind != LINK_VLAN && l->kind != LINK_BRIDGE)
            import_other(&im, l);
    }
    for (size_t i = 0; i < im.s->links.n; i++)
        import_moved(&im, &im.s->links.v[i]);
    import_routes(&im);
    import_policy(&im);
    import_forwarding(&im);
    import_tag_scope(&im);
    map_done(&im.specs);
    map_done(&im.left);
    map_done(&im.declared);
    return result;
}
