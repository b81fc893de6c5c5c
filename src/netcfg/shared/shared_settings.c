/* shared_settings.c: the settings that are compared, and their values in an object and in the
 * kernel. Both are written as the field is. shared_rows.c has the addresses, routes and rules. */
#include "base/mem.h"
#include "netcfg/host/uplinks.h"
#include "netcfg/shared/shared_parts.h"
#include "netcfg/state/netattr.h"
#include "netcfg/state/netvalue.h"
#include "rules/kinds/bond.h"

enum { CENTISECONDS = 100, TPID_8021Q = 0x8100, TPID_8021AD = 0x88a8, VLANS = 4096 };

#define K_ADOPTED (K(SWITCH) | K(BOND) | K(VLAN))

/* A setting may read the result of an earlier one. */
const struct shared_setting shared_settings[] = {
    {"state", K_ADOPTED, FORM_STATE},
    {"uplink", K(SWITCH), FORM_PORTS},
    {"members", K(BOND), FORM_PORTS},
    {"address", K_ADOPTED | K(NIC), FORM_ADDRESSES},
    {"gateway", K_ADOPTED | K(NIC), FORM_GATEWAY, .family = 4},
    {"gateway6", K_ADOPTED | K(NIC), FORM_GATEWAY, .family = 6},
    {"via", K(ROUTE), FORM_NEXT_HOPS},
    {"state", K(ROUTE) | K(RULE), FORM_POLICY},
    {"uplink_vlans", K(SWITCH), FORM_VLANS},
    {"native_vlan", K(SWITCH), FORM_NATIVE_VLAN},
    {"mtu", K_ADOPTED | K(NIC), FORM_ATTRIBUTE, NA_MTU},
    {"mac", K(SWITCH) | K(BOND), FORM_ATTRIBUTE, NA_MAC},
    {"stp", K(SWITCH), FORM_ATTRIBUTE, NA_BR_STP},
    {"stp_priority", K(SWITCH), FORM_ATTRIBUTE, NA_BR_PRIORITY},
    {"vlan_filtering", K(SWITCH), FORM_ATTRIBUTE, NA_BR_VLAN_FILTERING},
    {"ageing_s", K(SWITCH), FORM_ATTRIBUTE, NA_BR_AGEING},
    {"mac_table_max", K(SWITCH), FORM_ATTRIBUTE, NA_BR_FDB_MAX_LEARNED},
    {"multicast_snooping", K(SWITCH), FORM_ATTRIBUTE, NA_BR_MCAST_SNOOPING},
    {"multicast_querier", K(SWITCH), FORM_ATTRIBUTE, NA_BR_MCAST_QUERIER},
    {"parent", K(VLAN), FORM_ATTRIBUTE, NA_PARENT},
    {"tag", K(VLAN), FORM_ATTRIBUTE, NA_VLAN_ID},
    {"protocol", K(VLAN), FORM_ATTRIBUTE, NA_VLAN_PROTOCOL},
    {"mode", K(BOND), FORM_ATTRIBUTE, NA_BOND_MODE},
    {"hash_policy", K(BOND), FORM_ATTRIBUTE, NA_BOND_HASH_POLICY},
    {"lacp", K(BOND), FORM_ATTRIBUTE, NA_BOND_LACP_ACTIVE},
    {"lacp_rate", K(BOND), FORM_ATTRIBUTE, NA_BOND_LACP_RATE},
    {"min_links", K(BOND), FORM_ATTRIBUTE, NA_BOND_MIN_LINKS},
    {"miimon", K(BOND), FORM_ATTRIBUTE, NA_BOND_MIIMON},
    {"updelay", K(BOND), FORM_ATTRIBUTE, NA_BOND_UPDELAY},
    {"downdelay", K(BOND), FORM_ATTRIBUTE, NA_BOND_DOWNDELAY},
    {"arp_interval", K(BOND), FORM_ATTRIBUTE, NA_BOND_ARP_INTERVAL},
    {"arp_ip_target", K(BOND), FORM_ATTRIBUTE, NA_BOND_ARP_TARGETS},
    {"arp_validate", K(BOND), FORM_ATTRIBUTE, NA_BOND_ARP_VALIDATE},
    {"primary", K(BOND), FORM_ATTRIBUTE, NA_BOND_PRIMARY},
};

bool shared_knows(const struct shared_subject *s, const struct value *element)
{
    return set_has(s->wanted, element) || set_has(s->state->object, element) ||
           set_has(s->state->base, element);
}

static const struct field *field_of(const struct shared_subject *s)
{
    return schema_field(schema_kinds[s->record->kind].fields, s->state->setting->field);
}

/* --- attributes ------------------------------------------------------------------------------- */

union netval shared_attribute(const struct shared_setting *setting, const struct value *set)
{
    const struct value *v = set->n > 0 ? set->v[0] : NULL;
    enum netattr a = setting->attr;
    union netval out;
    const char *word;
    memset(&out, 0, sizeof(out));
    if (value_is(v, VALUE_BOOL)) {
        out.u = v->b;
    } else if (value_is(v, VALUE_TEXT) && a == NA_VLAN_PROTOCOL) {
        out.u = strcmp(v->s, "802.1ad") == 0 ? TPID_8021AD : TPID_8021Q;
    } else if (netval_from_value(a, v, &out, NULL) == 0) {
        out.u *= a == NA_BR_AGEING ? CENTISECONDS : 1;
    } else {
        for (uint64_t u = 0; (word = netattr_word(a, u)) != NULL; u++)
            if (set_has_text(set, word))
                out.u = u;
    }
    return out;
}

/* NULL: an object would leave the field unset. */
static struct value *attribute_of_link(const struct shared_subject *s, const struct netif *l)
{
    const struct field *f = field_of(s);
    enum netattr a = s->state->setting->attr;
    uint64_t u = l->attr[a].u;
    bool may_be_off = a == NA_BOND_MIIMON || a == NA_BOND_ARP_INTERVAL ||
                      a == NA_BOND_ARP_TARGETS || a == NA_BOND_PRIMARY;
    if ((may_be_off && u == 0) ||
        (l->kind == LINK_BOND &&
            !bond_mode_has(netattr_word(NA_BOND_MODE, netif_uint(l, NA_BOND_MODE)), f->name)))
        return NULL;
    if (a == NA_VLAN_PROTOCOL)
        return value_text(u == TPID_8021AD ? "802.1ad" : "802.1Q");
    if (a == NA_BR_AGEING)
        return value_int((int64_t)(u / CENTISECONDS));
    if (f->type == F_ENUM && netattr_word(a, u) != NULL)
        return value_text(netattr_word(a, u));
    return f->type == F_BOOL ? value_bool(u != 0) : netval_to_value(a, &l->attr[a]);
}

/* --- ports and their VLANs -------------------------------------------------------------------- */

static struct value *names_of(const struct renderer *r, const struct value *refs)
{
    struct value *names = value_list();
    bool is_list = value_is(refs, VALUE_LIST);
    for (size_t i = 0; i < (is_list ? refs->n : 1); i++) {
        const struct value *ref = is_list ? refs->v[i] : refs;
        char name[IFNAME_BYTES];
        if (!value_is(ref, VALUE_TEXT))
            continue;
        render_ref(r, ref->s, name);
        set_insert(names, value_text(name));
    }
    return names;
}

static struct value *ports_of_link(const struct shared_subject *s, const struct netif *master)
{
    const struct netstate *actual = s->r->host->actual;
    struct value *ports = value_list();
    for (const struct netif *l = actual->links.v; l < VEC_END(&actual->links); l++) {
        if (strcmp(netif_name(l, NA_MASTER), master->name) != 0)
            continue;
        struct value *name = value_text(l->name);
        if (master->kind == LINK_BOND || shared_knows(s, name) || render_leads_outside(s->r, l))
            value_add(ports, name);
        else
            value_free(name);
    }
    return ports;
}

static void mark_vlans(const struct value *ranges, bool has[VLANS])
{
    struct uint_range range;
    for (size_t i = 0; schema_vlans_each(ranges, &i, &range);)
        for (uint64_t vid = range.first; vid <= range.last && vid < VLANS - 1; vid++)
            has[vid] = true;
}

static struct value *vlan_ranges(const bool has[VLANS])
{
    struct value *list = NULL;
    for (unsigned vid = 1, first = 1; vid < VLANS - 1; vid++) {
        first = has[vid - 1] ? first : vid;
        if (!has[vid] || has[vid + 1])
            continue;
        list = list != NULL ? list : value_list();
        value_add(list, first == vid ? value_int(vid) : value_printf("%u-%u", first, vid));
    }
    return list;
}

/* An untagged VLAN stays untagged, also if the object's range includes it. */
static struct value *vlans_of_port(const struct shared_subject *s, const char *port)
{
    const struct netstate *actual = s->r->host->actual;
    bool has[VLANS] = {0}, listed[VLANS] = {0};
    if (s->wanted != NULL && s->wanted->n > 0)
        mark_vlans(s->wanted->v[0], listed);
    ROWS_OF_LINK(actual->vlans, i, port)
    {
        const struct netvlan *v = &actual->vlans.v[i];
        has[v->vid % VLANS] = listed[v->vid % VLANS] || (!v->untagged && !v->pvid);
    }
    return vlan_ranges(has);
}

/* NULL: it has a PVID that is sent with a tag, which the field cannot express. */
static struct value *native_vlan_of_port(const struct shared_subject *s, const char *port)
{
    int vid = uplink_native_vlan(s->r->host->actual, port);
    return vid != NATIVE_VLAN_OTHER ? value_int(vid) : NULL;
}

/* Has several elements if the uplinks differ. */
static struct value *vlans_of_uplinks(const struct shared_subject *s, const struct netif *bridge)
{
    const struct value *ports = shared_state_of(s->record, FORM_PORTS)->kernel;
    struct value *set = value_list();
    bool is_native = s->state->setting->form == FORM_NATIVE_VLAN, lacks = false;
    if (ports == NULL || netif_uint(bridge, NA_BR_VLAN_FILTERING) == 0)
        return set;
    for (size_t i = 0; i < ports->n; i++) {
        struct value *v = (is_native ? native_vlan_of_port : vlans_of_port)(s, ports->v[i]->s);
        lacks |= v == NULL;
        if (v != NULL)
            set_insert(set, v);
    }
    if (lacks && is_native)
        set_assign(&set, value_list());
    else if (lacks && set->n > 0)
        set_insert(set, value_list());
    return set;
}

/* --- any setting ------------------------------------------------------------------------------ */

static bool is_of_uplink(const struct shared_setting *setting)
{
    return setting->form == FORM_VLANS || setting->form == FORM_NATIVE_VLAN;
}

struct value *shared_of_object(const struct shared_subject *s)
{
    const struct shared_setting *setting = s->state->setting;
    if (s->o == NULL)
        return NULL;
    if (setting->form == FORM_STATE)
        return set_of(value_text("up"));
    if (setting->form >= FORM_ADDRESSES)
        return shared_rows_of_object(s);
    const struct value *v = value_get(s->o->spec, setting->field) != NULL
                                ? object_value(s->o, setting->field, s->r->host->node)
                                : NULL;
    if (v == NULL || (setting->attr == NA_MTU && !value_is(v, VALUE_INT))) /* "auto" */
        return NULL;
    if (field_of(s)->type == F_REF)
        return names_of(s->r, v);
    if (is_of_uplink(setting) && shared_state_of(s->record, FORM_PORTS)->object == NULL)
        return NULL;
    if (setting->form != FORM_VLANS)
        return set_of(value_clone(v));
    bool has[VLANS] = {0};
    mark_vlans(v, has);
    return set_of(vlan_ranges(has));
}

/* A lease that has not arrived yet is no difference, unless a static address has its place. */
static struct value *rows_of_kernel(const struct shared_subject *s)
{
    struct value *set = value_list();
    struct shared_rows rows;
    shared_rows_find(s, &rows);
    for (size_t i = 0; i < rows.n; i++)
        set_insert(set, value_clone(rows.v[i].element));
    shared_rows_done(&rows);
    if (set_has_text(s->wanted, SHARED_LEASE) &&
        (set_includes(s->state->ignored, set) || !set_has_text(s->state->base, SHARED_LEASE)))
        set_insert(set, value_text(SHARED_LEASE));
    return set;
}

struct value *shared_of_kernel(const struct shared_subject *s)
{
    const struct shared_setting *setting = s->state->setting;
    const struct netif *l = netstate_link(s->r->host->actual, s->record->link);
    if (setting->form >= FORM_ADDRESSES)
        return rows_of_kernel(s);
    if (l == NULL)
        return value_list();
    if (setting->form == FORM_STATE)
        return set_of(value_text(netif_uint(l, NA_UP) ? "up" : "down"));
    if (setting->form == FORM_PORTS)
        return ports_of_link(s, l);
    if (is_of_uplink(setting))
        return vlans_of_uplinks(s, l);
    if (!netif_has(l, setting->attr) && netattrs[setting->attr].flags & NETATTR_OPTIONAL)
        return set_without(s->wanted, NULL); /* this kernel lacks it */
    return set_of(netif_has(l, setting->attr) ? attribute_of_link(s, l) : NULL);
}
