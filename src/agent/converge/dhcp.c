/* dhcp.c: leases of this node's interfaces: wanted by the intent, held by clients, kept in the
 * store under META "lease/<link>".
 *
 * A client that starts says that it holds nothing before it asks; the lease of the one before it
 * stands until it runs out (RFC 2131 §3.7 lets a host go on with it), so that a restart of kard is
 * not seen on the network. */
#include "agent/converge/dhcp.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/converge/hostrows.h"
#include "agent/state.h"
#include "base/mem.h"
#include "intent/ifname.h"
#include "intent/vale.h"
#include "netcfg/state/altname.h"

static const char PREFIX[] = "lease/";

void agent_dhcp_make(struct agent *a)
{
    a->dhcp = PART_NEW(a, struct agent_dhcp);
}

void agent_dhcp_done(struct agent *a)
{
    leases_done(&a->dhcp->held);
}

static void lease_key(const char *link, char ret_key[32])
{
    snprintf(ret_key, 32, "%s%.15s", PREFIX, link);
}

static void on_kept(void *ctx, int result, const struct err *e)
{
    struct agent *a = ctx;
    if (result < 0 && !a->closing)
        agent_log(a, LOG_WARN, "cannot keep a DHCP lease over a restart: %s", e ? e->what : "?");
}

/* NULL: forgotten. */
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
    a->converge->stale_desired = true;
    a->converge->quiet = false;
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
    if (value_get_text(v, "options") != NULL)
        (void)lease_options_parse(value_get_text(v, "options"), &l);
    if (address && prefix_parse(address, &l.address) == 0 &&
        (!gateway || ip_parse(gateway, &l.gateway) == 0))
        (void)leases_set(&a->dhcp->held, &l);
    value_free(v);
    return true;
}

int agent_dhcp_load(struct agent *a, struct err *e)
{
    a->dhcp->moved = true;
    return a->store->ops->each(a->store, STORE_META, PREFIX, sizeof(PREFIX) - 1, lease_read, a, e);
}

/* The interface of an object; that of a nic may be named by a role or an alternative name. */
static const char *link_of(const struct agent *a, const struct object *o)
{
    if (schema_kinds[o->kind].is_interface)
        return o->name;
    const char *name = intent_ifname(a->intent, a->node, o->name);
    const struct netstate *actual = reconcile_actual(a->converge->reconcile);
    const struct netlink *l = actual ? netstate_named(actual, name) : NULL;
    return l != NULL ? l->name : name;
}

const struct lease *agent_dhcp_lease_of(const struct agent *a, const struct object *o)
{
    return leases_find(&a->dhcp->held, link_of(a, o));
}

/* For a lease of its own, or for the host's that moved to it with an interface. */
static bool asks(const struct agent *a, const struct object *o)
{
    return (object_is(o, "dhcp", a->node) && !vale_above(a->intent, o, a->node)) ||
           bootwaits_need_lease(&a->converge->bootwaits, o->name) ||
           hostrows_lease(&a->converge->hostrows, o->name) != NULL;
}

struct askers {
    const struct object **v;
    size_t n, cap;
};

static struct askers askers_of(const struct agent *a)
{
    struct askers all = {0};
    const struct object *o;
    for (int k = 0; k < KIND_COUNT; k++)
        for (size_t i = 0;
             K_LEADS_OUT & 1u << k && (o = intent_each_on(a->intent, a->node, k, &i));)
            if (asks(a, o))
                VEC_PUSH(&all, o);
    return all;
}

static bool is_asked_for(const struct agent *a, const struct askers *all, const char *link)
{
    for (size_t i = 0; i < all->n; i++)
        if (strcmp(link_of(a, all->v[i]), link) == 0)
            return true;
    return false;
}

/* A lease that nobody wants any more would come back as an address with the next dhcp: true. */
static void forget_unwanted(struct agent *a, const struct askers *all)
{
    for (size_t i = a->dhcp->held.n; i-- > 0;) {
        char link[IFNAME_BYTES];
        memcpy(link, a->dhcp->held.v[i].link, sizeof(link));
        if (is_asked_for(a, all, link))
            continue;
        (void)leases_drop(&a->dhcp->held, link);
        lease_moved(a, link, NULL);
    }
}

/* A client hears no server on a port of a bridge or on a member of a bond. */
static const struct netlink *device_of(const struct netstate *actual, const struct netlink *l)
{
    enum { NESTING_MAX = 8 };
    for (int depth = 0; depth < NESTING_MAX; depth++) {
        const struct netlink *master = netstate_link(actual, netlink_name(l, NA_MASTER));
        if (master == NULL || !master->ours)
            break;
        l = master;
    }
    return l;
}

/* false: the object's interface does not exist yet. */
static bool job_of(const struct agent *a, const struct object *o, struct dhcp_job *ret)
{
    const struct netstate *actual = reconcile_actual(a->converge->reconcile);
    const struct netlink *l = actual ? netstate_link(actual, link_of(a, o)) : NULL;
    if (l == NULL || (schema_kinds[o->kind].is_interface && !(l->ours && ID_EQ(&l->owner, &o->id))))
        return false;
    *ret = (struct dhcp_job){0};
    memcpy(ret->link, l->name, IFNAME_BYTES);
    memcpy(ret->device, device_of(actual, l)->name, IFNAME_BYTES);
    return true;
}

bool dhcp_job_equal(const struct dhcp_job *a, const struct dhcp_job *b)
{
    return strcmp(a->link, b->link) == 0 && strcmp(a->device, b->device) == 0;
}

bool agent_dhcp_wanted(struct agent *a, struct dhcp_job *ret_jobs, size_t max, size_t *ret_n)
{
    if (!a->dhcp->moved)
        return false;
    a->dhcp->moved = false;
    *ret_n = 0;
    struct askers all = askers_of(a);
    if (reconcile_actual(a->converge->reconcile) != NULL)
        forget_unwanted(a, &all);
    for (size_t i = 0; a->founded && i < all.n && *ret_n < max; i++)
        *ret_n += job_of(a, all.v[i], &ret_jobs[*ret_n]);
    free(all.v);
    return true;
}

bool agent_dhcp_starts(struct agent *a, const char *link, char ret_ip[IP_TEXT])
{
    const struct netaddr *moved = hostrows_lease(&a->converge->hostrows, link);
    if (leases_find(&a->dhcp->held, link) == NULL && moved != NULL) { /* the host's client had it */
        struct lease had = {.address = moved->prefix,
            .duration_s = moved->valid_s,
            .expires_wall = agent_wall(a) + moved->valid_s * INT64_C(1000)};
        memcpy(had.link, moved->link, sizeof(had.link));
        (void)leases_set(&a->dhcp->held, &had);
    }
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
    a->converge->stale_desired = true; /* who waits for a lease says why */
    a->converge->quiet = false;
}

void agent_dhcp_no_client(struct agent *a)
{
    client_set_missing(a, true);
}

int agent_dhcp_line(struct agent *a, const char *link, const char *line, struct err *e)
{
    enum lease_event event;
    struct lease l;
    char text[PREFIX_TEXT];
    int r = lease_from_line(link, line, &event, &l, e);
    if (r < 0)
        return r;
    client_set_missing(a, false);
    const struct lease *held = leases_find(&a->dhcp->held, link);
    if (event == LEASE_BOUND) {
        l.confirmed = true;
        l.expires_wall = agent_wall(a) + l.duration_s * 1000;
        hostrows_renewed(a, link, l.duration_s);
        if (leases_set(&a->dhcp->held, &l)) {
            agent_log(a, LOG_INFO, "%s has the lease %s", link, prefix_format(&l.address, text));
            lease_moved(a, link, &l);
        } else {
            lease_keep(a, link, &l);
        }
    } else if (held &&
               (agent_wall(a) >= held->expires_wall || (event == LEASE_LOST && held->confirmed))) {
        agent_log(a, LOG_WARN, "%s has lost its lease", link);
        (void)leases_drop(&a->dhcp->held, link);
        hostrows_lease_lost(a, link);
        lease_moved(a, link, NULL);
    }
    return 0;
}
