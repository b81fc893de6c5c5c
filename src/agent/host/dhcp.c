/* dhcp.c: the DHCP leases of this node's interfaces, stored under META "lease/<link>".
 *
 * A starting client reports that it has no lease before it requests one. The previous lease remains
 * in use until it expires (RFC 2131 §3.7), so that a restart of kard does not disturb the
 * network. */
#include "agent/host/dhcp.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/converge/hostrows.h"
#include "agent/host/boot.h"
#include "agent/state.h"
#include "base/mem.h"
#include "base/name.h"
#include "intent/ifname.h"
#include "intent/kinds/vale.h"
#include "netcfg/state/altname.h"

static const char PREFIX[] = "lease/";

static void agent_dhcp_done(struct agent *a)
{
    leases_done(&a->dhcp->held);
    free(a->dhcp->clients.v);
}

static void lease_key(const char *link, char ret_key[32])
{
    snprintf(ret_key, 32, "%s%.15s", PREFIX, link);
}

static void on_kept(void *ctx, int result, const struct err *e)
{
    struct agent *a = ctx;
    if (result < 0 && !a->closing)
        agent_log(a, LOG_WARN, "cannot store a DHCP lease: %s", e ? e->what : "?");
}

/* Stores the lease, or deletes it if l is NULL. */
static void lease_keep(struct agent *a, const char *link, const struct lease *l)
{
    struct store_batch b = {0};
    char key[32], text[PREFIX_TEXT];
    lease_key(link, key);
    if (l == NULL) {
        store_delete(&b, STORE_META, key, strlen(key));
    } else {
        struct value *v = value_map();
        struct buf bytes = BUF_INIT;
        value_set_text(v, "address", prefix_format(&l->address, text));
        if (l->gateway.family)
            value_set_text(v, "gateway", ip_format(&l->gateway, text));
        if (l->former_address.ip.family)
            value_set_text(v, "former_address", prefix_format(&l->former_address, text));
        if (l->former_gateway.family)
            value_set_text(v, "former_gateway", ip_format(&l->former_gateway, text));
        value_set_int(v, "expires", l->expires_wall);
        lease_options_format(l, &bytes);
        value_set_text(v, "options", buf_cstr(&bytes));
        buf_clear(&bytes);
        value_to_msgpack(v, &bytes);
        store_put(&b, STORE_META, key, strlen(key), bytes.p, bytes.n);
        buf_done(&bytes);
        value_free(v);
    }
    a->store->ops->commit(a->store, &b, on_kept, a);
}

static void lease_moved(struct agent *a, const char *link, const struct lease *l)
{
    lease_keep(a, link, l);
    converge_invalidate(a, FULL_DHCP);
}

static bool lease_read(void *ctx, const void *key, size_t key_n, const void *bytes, size_t n)
{
    struct agent *a = ctx;
    struct lease l = {0};
    struct value *v = NULL;
    size_t head = sizeof(PREFIX) - 1;
    if (key_n <= head || key_n - head > IFNAME_MAX || value_from_msgpack(bytes, n, &v, NULL) < 0)
        return true;
    const char *address = value_get_text(v, "address"), *gateway = value_get_text(v, "gateway");
    memcpy(l.link, (const char *)key + head, key_n - head);
    l.expires_wall = value_get_int(v, "expires", 0);
    if (value_get_text(v, "former_address") != NULL)
        (void)prefix_parse(value_get_text(v, "former_address"), &l.former_address);
    if (value_get_text(v, "former_gateway") != NULL)
        (void)ip_parse(value_get_text(v, "former_gateway"), &l.former_gateway);
    if (value_get_text(v, "options") != NULL)
        (void)lease_options_parse(value_get_text(v, "options"), &l);
    if (address && prefix_parse(address, &l.address) == 0 &&
        (!gateway || ip_parse(gateway, &l.gateway) == 0))
        (void)leases_set(&a->dhcp->held, &l);
    value_free(v);
    return true;
}

static int agent_dhcp_load(struct agent *a, struct err *e)
{
    a->dhcp->moved = true;
    int r = a->store->ops->each(a->store, STORE_META, PREFIX, sizeof(PREFIX) - 1, lease_read, a, e);
    return r < 0 ? r : dhcp_clients_load(a, e);
}

/* The interface of an object; that of a nic may be named by a role or an alternative name. */
static const char *link_of(const struct agent *a, const struct object *o)
{
    if (schema_kinds[o->kind].is_interface)
        return o->name;
    const char *name = intent_ifname(intent_in_effect(a), converge_node(a), o->name);
    const struct netstate *actual = converge_last_actual(a);
    const struct netif *l = actual ? netstate_named(actual, name) : NULL;
    return l != NULL ? l->name : name;
}

const struct lease *agent_dhcp_lease_of(const struct agent *a, const struct object *o)
{
    return leases_find(&a->dhcp->held, link_of(a, o));
}

/* --- leases of the host's own clients --------------------------------------------------------- */

static bool has_moved(const struct netaddr *row)
{
    return row->prefix.ip.family == 4 && row->home[0] && strcmp(row->home, row->link) != 0;
}

/* The row among these that holds the host's lease on `link`; NULL: none. */
static const struct netaddr *moved_lease(
    const struct agent *a, const struct netaddr *rows, size_t n, const char *link)
{
    const struct dhcp_client *c = dhcp_client_of(a, link);
    for (const struct netaddr *row = rows; n > 0; row++, n--)
        if (has_moved(row) && strcmp(row->link, link) == 0 &&
            (row->leased || (c && c->is_static && prefix_cmp(&c->inherited, &row->prefix) == 0)))
            return row;
    return NULL;
}

static const struct netaddr *hosts_lease(const struct agent *a, const char *link)
{
    const struct hostrows *h = converge_hostrows(a);
    return moved_lease(a, h->addrs.v, h->addrs.n, link);
}

/* Transfers the lease and its client when the address moves to another switch or bond. */
static void pass_on(struct agent *a, const struct netaddr *row)
{
    for (size_t i = 0; i < a->dhcp->held.n; i++) {
        struct lease l = a->dhcp->held.v[i];
        const struct dhcp_client *was = dhcp_client_of(a, l.link);
        if (was == NULL || prefix_cmp(&l.address, &row->prefix) != 0)
            continue;
        struct dhcp_client c = *was;
        memcpy(c.link, row->link, sizeof(c.link));
        memcpy(l.link, row->link, sizeof(l.link));
        dhcp_client_put(a, &c);
        (void)leases_set(&a->dhcp->held, &l);
        lease_keep(a, l.link, &l);
        return;
    }
}

static void notice_move(struct agent *a, const struct netstate *actual, const struct netaddr *row)
{
    const struct dhcp_client *c = dhcp_client_of(a, row->link);
    const struct lease *held = leases_find(&a->dhcp->held, row->link);
    const struct netif *home = netstate_link(actual, row->home);
    struct netaddr key = *row;
    memcpy(key.link, row->home, sizeof(key.link));
    const struct netaddr *there = home != NULL ? netstate_addr(actual, &key) : NULL;
    if (c != NULL && netstate_addr(actual, row) != NULL)
        return; /* it has moved; the host's client may have added it to the NIC again */
    if (there == NULL && c == NULL)
        pass_on(a, row);
    else if (there != NULL && (held == NULL || !held->confirmed) &&
             (c == NULL || (row->leased && prefix_cmp(&c->inherited, &row->prefix) != 0)))
        dhcp_client_inherit(a, row->link, home, there);
}

/* An object asks for DHCP on an interface where the host's client has a lease already. */
static void notice_in_place(
    struct agent *a, const struct netstate *actual, const struct netaddr *row)
{
    const struct netif *l = netstate_link(actual, row->link);
    if (l == NULL || dhcp_client_of(a, l->name) || leases_find(&a->dhcp->held, l->name))
        return;
    const struct object *o = l->ours ? intent_get(intent_in_effect(a), &l->owner)
                                     : ifname_nic(intent_in_effect(a), converge_node(a), l->name);
    if (o != NULL && object_is(o, "dhcp", converge_node(a)))
        dhcp_client_inherit(a, l->name, l, row);
}

/* Notes the leases of the host's own clients that `desired` is about to continue. */
static void agent_dhcp_rendered(
    struct agent *a, const struct netstate *actual, const struct netstate *desired)
{
    for (size_t i = 0; i < desired->addrs.n; i++)
        if (has_moved(&desired->addrs.v[i]))
            notice_move(a, actual, &desired->addrs.v[i]);
    for (size_t i = 0; i < actual->addrs.n; i++)
        if (actual->addrs.v[i].dynamic && actual->addrs.v[i].prefix.ip.family == 4)
            notice_in_place(a, actual, &actual->addrs.v[i]);
}

/* --- which clients run ------------------------------------------------------------------------ */

/* Whether the object needs a client: for its own lease, or for one inherited from the host. */
static bool asks(const struct agent *a, const struct object *o)
{
    return (object_is(o, "dhcp", converge_node(a)) &&
               !vale_above(intent_in_effect(a), o, converge_node(a))) ||
           bootwaits_need_lease(boot_waits(a), o->name) ||
           hosts_lease(a, IFNAME_OF(o->name)) != NULL;
}

struct askers {
    const struct object **v;
    size_t n, cap;
};

static struct askers askers_of(const struct agent *a)
{
    const struct intent *in = intent_in_effect(a);
    struct askers all = {0};
    const struct object *o;
    for (int k = 0; k < KIND_COUNT; k++)
        for (size_t i = 0;
             K_WITH_GATEWAY & 1u << k && (o = intent_each_on(in, converge_node(a), k, &i));)
            if (asks(a, o))
                VEC_PUSH(&all, o);
    return all;
}

static bool is_asked_for(const struct agent *a, const struct askers *all, const char *link)
{
    for (size_t i = 0; i < all->n; i++)
        if (ifname_is_of(link, link_of(a, all->v[i])))
            return true;
    const struct netstate *desired = converge_desired(a);
    return moved_lease(a, desired->addrs.v, desired->addrs.n, link) != NULL; /* about to move */
}

void agent_dhcp_forget(struct agent *a, const char *link)
{
    if (leases_drop(&a->dhcp->held, link))
        lease_moved(a, link, NULL);
}

/* If the manager gets no lease in this boot, kar asks for one with the manager's identifier. */
static void retire_client(struct agent *a, struct dhcp_client *c)
{
    if (c->is_static || !boot_may_need_lease(a)) {
        dhcp_client_drop(a, c->link);
    } else if (c->inherited.ip.family != 0) {
        c->inherited = (struct prefix){0};
        dhcp_client_put(a, c);
    }
}

/* An unused lease would otherwise reappear as an address with the next dhcp: true. */
static void forget_unwanted(struct agent *a, const struct askers *all)
{
    for (size_t i = a->dhcp->held.n; i-- > 0;) {
        char link[IFNAME_BYTES];
        memcpy(link, a->dhcp->held.v[i].link, sizeof(link));
        if (!is_asked_for(a, all, link))
            agent_dhcp_forget(a, link);
    }
    for (size_t i = a->dhcp->clients.n; i-- > 0;)
        if (!is_asked_for(a, all, a->dhcp->clients.v[i].link))
            retire_client(a, &a->dhcp->clients.v[i]);
}

/* A client receives no replies on a bridge port or a bond member. */
static const struct netif *device_of(const struct netstate *actual, const struct netif *l)
{
    enum { NESTING_MAX = 8 };
    for (int depth = 0; depth < NESTING_MAX; depth++) {
        const struct netif *master = netstate_link(actual, netif_name(l, NA_MASTER));
        if (master == NULL || !master->ours)
            break;
        l = master;
    }
    return l;
}

/* false: the object's interface does not exist yet, or its identifier is not known yet. */
static bool job_of(const struct agent *a, const struct object *o, struct dhcp_job *ret)
{
    const struct netstate *actual = converge_last_actual(a);
    const struct netif *l = actual ? netstate_link(actual, link_of(a, o)) : NULL;
    if (l == NULL || (schema_kinds[o->kind].is_interface && !(l->ours && ID_EQ(&l->owner, &o->id))))
        return false;
    const struct dhcp_client *c = dhcp_client_of(a, l->name);
    if (c != NULL && c->waits)
        return false;
    *ret = c != NULL ? (struct dhcp_job){.has_id = true, .id = c->id} : (struct dhcp_job){0};
    memcpy(ret->link, l->name, IFNAME_BYTES);
    memcpy(ret->device, device_of(actual, l)->name, IFNAME_BYTES);
    return true;
}

bool dhcp_job_equal(const struct dhcp_job *a, const struct dhcp_job *b)
{
    return strcmp(a->link, b->link) == 0 && strcmp(a->device, b->device) == 0 &&
           a->has_id == b->has_id && dhcp_id_equal(&a->id, &b->id);
}

bool agent_dhcp_wanted(struct agent *a, struct dhcp_job *ret_jobs, size_t max, size_t *ret_n)
{
    if (!a->dhcp->moved)
        return false;
    a->dhcp->moved = false;
    *ret_n = 0;
    struct askers all = askers_of(a);
    if (converge_last_actual(a) != NULL)
        forget_unwanted(a, &all);
    for (size_t i = 0; i < all.n && *ret_n < max; i++)
        *ret_n += job_of(a, all.v[i], &ret_jobs[*ret_n]);
    free(all.v);
    return true;
}

/* --- client events ---------------------------------------------------------------------------- */

/* The lease of the host's client is held until the server has confirmed it. */
static void preserve_inherited(struct agent *a, const char *link)
{
    const struct dhcp_client *c = dhcp_client_of(a, link);
    const struct netaddr *moved = hosts_lease(a, link);
    const struct lease *held = leases_find(&a->dhcp->held, link);
    struct lease had = {0};
    if (c != NULL && c->inherited.ip.family != 0) {
        had.address = c->inherited;
        had.expires_wall = c->is_static ? TIME_NEVER : c->inherited_until;
    } else if (held == NULL && moved != NULL) {
        had.address = moved->prefix;
        had.expires_wall = agent_wall(a) + moved->valid_s * INT64_C(1000);
    } else {
        return;
    }
    if (held != NULL && prefix_cmp(&held->address, &had.address) == 0 &&
        (held->expires_wall >= had.expires_wall || c->is_static))
        return;
    snprintf(had.link, sizeof(had.link), "%s", link);
    (void)leases_set(&a->dhcp->held, &had);
    lease_keep(a, link, &had);
}

bool agent_dhcp_starts(struct agent *a, const char *link, char ret_ip[IP_TEXT])
{
    preserve_inherited(a, link);
    struct lease *l = (struct lease *)leases_find(&a->dhcp->held, link);
    if (l == NULL)
        return false;
    l->confirmed = false;
    ip_format(&l->address.ip, ret_ip);
    return true;
}

static void client_set_missing(struct agent *a, bool missing)
{
    if (a->dhcp->held.no_client == missing)
        return;
    a->dhcp->held.no_client = missing;
    converge_invalidate(a, FULL_DHCP); /* updates the reason of objects that await a lease */
}

void agent_dhcp_no_client(struct agent *a)
{
    client_set_missing(a, true);
}

static void lease_hold(struct agent *a, const struct lease *l)
{
    if (leases_set(&a->dhcp->held, l))
        lease_moved(a, l->link, l);
    else
        lease_keep(a, l->link, l);
}

/* The server treats kar's client as a new one and grants another address. The inherited one is
 * still the host's, so it stays until the last renewal before it expires. */
static bool keeps_inherited(struct agent *a, const struct lease *held, const struct lease *granted)
{
    enum { MARGIN_MS = 10000 };
    const struct dhcp_client *c = dhcp_client_of(a, granted->link);
    if (c == NULL || c->inherited.ip.family == 0 || held == NULL ||
        ip_cmp(&c->inherited.ip, &granted->address.ip) == 0)
        return false;
    if (!held->confirmed && dhcp_client_try_next(a, granted->link))
        return true;
    time_ms renewal = agent_wall(a) + granted->duration_s * 1000 / 2;
    if (!c->is_static && (renewal + MARGIN_MS > c->inherited_until))
        return false;
    struct lease l = *held;
    l.offered = granted->address.ip;
    lease_hold(a, &l);
    return true;
}

static void lease_granted(struct agent *a, struct lease *l)
{
    const struct lease *held = leases_find(&a->dhcp->held, l->link);
    struct dhcp_client *c = dhcp_client_of(a, l->link);
    char text[PREFIX_TEXT];
    if (keeps_inherited(a, held, l))
        return;
    if (c != NULL && c->inherited.ip.family != 0 && !c->is_static) {
        c->inherited = (struct prefix){0};
        c->guesses_n = 0;
        dhcp_client_put(a, c);
    }
    bool is_new = held == NULL || prefix_cmp(&held->address, &l->address) != 0;
    if (held != NULL) {
        l->former_address = is_new ? held->address : held->former_address;
        l->former_gateway = ip_cmp(&held->gateway, &l->gateway) != 0 ? held->gateway
                                                                     : held->former_gateway;
    }
    if (is_new || !held->confirmed)
        agent_log(a, LOG_INFO, "%s obtained the DHCP lease %s", l->link,
            prefix_format(&l->address, text));
    l->confirmed = true;
    l->expires_wall = agent_wall(a) + l->duration_s * 1000;
    hostrows_renewed(a, l->link, l->duration_s);
    lease_hold(a, l);
}

/* The host's own client cannot get a new address on a port of a switch, so the old one stays until
 * the server grants another. */
static void lease_ended(struct agent *a, const struct lease *held)
{
    struct lease l = *held;
    if (!l.lapsed)
        agent_log(a, LOG_WARN, "%s has lost its DHCP lease", l.link);
    if (hosts_lease(a, l.link) != NULL) {
        l.lapsed = true;
        lease_hold(a, &l);
        return;
    }
    (void)leases_drop(&a->dhcp->held, l.link);
    lease_moved(a, l.link, NULL);
}

int agent_dhcp_line(struct agent *a, const char *link, const char *line, struct err *e)
{
    enum lease_event event;
    struct lease l;
    int r = lease_from_line(link, line, &event, &l, e);
    if (r < 0)
        return r;
    client_set_missing(a, false);
    const struct lease *held = leases_find(&a->dhcp->held, link);
    if (event == LEASE_BOUND)
        lease_granted(a, &l);
    else if (held &&
             (agent_wall(a) >= held->expires_wall || (event == LEASE_LOST && held->confirmed)))
        lease_ended(a, held);
    return 0;
}

/* A change that concerns DHCP never takes the incremental path. */
static void on_change(struct agent *a, const struct delta *d)
{
    a->dhcp->moved |= d->all;
    if (d->input == INPUT_RENDERED && d->all)
        agent_dhcp_rendered(a, d->actual, d->desired);
}

static void add_render_inputs(struct agent *a, struct render_host *host)
{
    host->leases = &a->dhcp->held;
}

const struct component dhcp_component = {
    .state_bytes = sizeof(struct agent_dhcp),
    .load = agent_dhcp_load,
    .done = agent_dhcp_done,
    .survives_leave = true,
    .inputs = INPUT_KERNEL | INPUT_RENDERED,
    .changed = on_change,
    .render_inputs = add_render_inputs,
};
