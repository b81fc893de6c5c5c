/* driver_nl.c: the driver of the row type wireguard, over generic netlink.
 *
 * The kernel does not announce changes of WireGuard settings, so nothing is cached, and the agent
 * polls (overlay/encryption.c). Requests and dumps contain the private key: their buffers are
 * wiped. A host without WireGuard has no rows and lacks KF_WIREGUARD. */
#include <errno.h>
#include <linux/genetlink.h>
#include <linux/wireguard.h>
#include <stdlib.h>
#include <string.h>

#include "base/map.h"
#include "base/mem.h"
#include "intent/kinds/encryption.h"
#include "netcfg/kernel/driver.h"
#include "netcfg/netlink/kernel_nl.h"
#include "netcfg/rows/row.h"
#include "netcfg/wireguard/message.h"

struct wireguard_driver {
    struct kernel base;
    struct nl_client *client; /* may be NULL if family is 0 */
    uint16_t family;          /* of generic netlink; 0: this kernel has no WireGuard */
    struct dh_secret key;
    bool has_key;
    struct map configured; /* public key → the peer's row as it was last set */
    struct kernel_features features;
};

/* --- requests --------------------------------------------------------------------------------- */

static struct nl_msg *request_new(uint16_t family, uint8_t command)
{
    const struct genlmsghdr head = {.cmd = command, .version = WG_GENL_VERSION};
    return nl_request_new(family, 0, &head, sizeof(head));
}

/* --- reading ---------------------------------------------------------------------------------- */

static void take_rows(void *state, struct nlmsghdr *h)
{
    wireguard_decode(h, state);
}

static void discard_rows(void *state)
{
    netstate_done(state);
}

/* WireGuard follows a peer to the address from which its last authentic packet came. That is not
 * drift, so a peer's endpoint reads as it was set. */
static void complete(const struct wireguard_driver *d, struct netstate *s)
{
    for (size_t i = 0; i < s->wireguards.n; i++) {
        struct netwireguard *w = &s->wireguards.v[i];
        const struct netwireguard *set = map_get(&d->configured, w->key, sizeof(w->key));
        if (!w->is_peer) {
            w->altered |= !wireguard_has_ipv6(w->link);
        } else if (set != NULL && w->endpoint.family != 0) {
            if (w->port != set->port || ip_cmp(&w->endpoint, &set->endpoint) != 0)
                w->roamed = w->endpoint;
            w->endpoint = set->endpoint;
            w->port = set->port;
        }
    }
    netstate_sort(s);
    rows_drop_duplicates(s, ROW_WIREGUARD);
}

static int driver_read(struct kernel *base, struct netstate *ret, struct err *e)
{
    struct wireguard_driver *d = (struct wireguard_driver *)base;
    *ret = (struct netstate){0};
    if (d->family == 0)
        return 0;
    struct nl_msg *m = request_new(d->family, WG_CMD_GET_DEVICE);
    nla_put_string(m, WGDEVICE_A_IFNAME, WIREGUARD_LINK);
    int failed = nl_client_dump(d->client, m, take_rows, discard_rows, ret);
    if (failed != 0)
        netstate_done(ret);
    complete(d, ret);
    /* There is no such interface, or it is of another type, or the module was unloaded. */
    if (failed == 0 || failed == ENODEV || failed == EOPNOTSUPP || failed == ENOENT)
        return 0;
    return err_set(e, ERR_KERNEL, what("cannot read the WireGuard settings of " WIREGUARD_LINK),
        why("%s", nl_client_strerror(d->client, failed)), NULL);
}

static int driver_dump(struct kernel *base, bool with_stats, struct netstate *ret, struct err *e)
{
    (void)with_stats;
    if (link_index(WIREGUARD_LINK) != 0)
        return driver_read(base, ret, e);
    *ret = (struct netstate){0};
    return 0;
}

static int driver_look(struct kernel *base, const char *const *names, size_t n,
    struct netstate *ret, bool *ret_more, struct err *e)
{
    *ret_more = false;
    for (size_t i = 0; i < n; i++)
        if (strcmp(names[i], WIREGUARD_LINK) == 0)
            return driver_dump(base, false, ret, e);
    *ret = (struct netstate){0};
    return 0;
}

/* --- changing --------------------------------------------------------------------------------- */

/* Loads the module. The family ID changes when the module is reloaded. */
static void find_family(struct wireguard_driver *d)
{
    d->family = nl_client_family(d->client, WG_GENL_NAME).id;
}

static void change(struct wireguard_driver *d, const struct kop *op, struct kop_result *ret)
{
    const struct netwireguard *w = &op->wireguard;
    if (!w->is_peer) {
        find_family(d);
        wireguard_enable_ipv6(w->link);
    }
    if (d->family == 0 || (!w->is_peer && !d->has_key)) {
        kop_result_set(ret, ENOKEY, d->family == 0 ? "this kernel lacks WireGuard" : "");
        return;
    }
    struct nl_msg *m = request_new(d->family, WG_CMD_SET_DEVICE);
    wireguard_encode(op, &d->key, m);
    int failed = nl_client_request(d->client, m, NULL, NULL);
    if (failed != 0 && (kop_adds(op) || failed != ENODEV)) {
        kop_result_set(ret, failed, nl_client_text(d->client));
        return;
    }
    free(map_remove(&d->configured, w->key, sizeof(w->key)));
    if (w->is_peer && kop_adds(op))
        map_set(&d->configured, w->key, sizeof(w->key), mem_dup(w, sizeof(*w)));
}

static int driver_apply(struct kernel *base, const struct kop *ops, size_t n,
    struct kop_result *ret_results, struct err *e)
{
    (void)e;
    memset(ret_results, 0, n * sizeof(*ret_results));
    for (size_t i = 0; i < n; i++)
        change((struct wireguard_driver *)base, &ops[i], &ret_results[i]);
    return 0;
}

static void driver_key(struct kernel *base, const struct dh_secret *key)
{
    struct wireguard_driver *d = (struct wireguard_driver *)base;
    d->key = *key;
    d->has_key = true;
}

/* --- opening and closing ---------------------------------------------------------------------- */

static int driver_fd(struct kernel *base)
{
    (void)base;
    return -1;
}

static unsigned driver_events(struct kernel *base)
{
    (void)base;
    return 0;
}

static const struct kernel_features *driver_features(struct kernel *base)
{
    return &((struct wireguard_driver *)base)->features;
}

static void driver_close(struct kernel *base)
{
    struct wireguard_driver *d = (struct wireguard_driver *)base;
    nl_client_close(d->client);
    map_done_with(&d->configured, free);
    crypto_wipe(&d->key, sizeof(d->key));
    free(d);
}

int wireguard_driver_open(struct kernel **ret, struct err *e)
{
    static const struct kernel_ops ops = {
        .dump = driver_dump,
        .look = driver_look,
        .apply = driver_apply,
        .fd = driver_fd,
        .events = driver_events,
        .features = driver_features,
        .close = driver_close,
        .wireguard = driver_read,
        .wireguard_key = driver_key,
    };
    struct wireguard_driver *d = MEM_NEW(struct wireguard_driver);
    (void)e; /* kard runs without WireGuard */
    d->base.ops = &ops;
    d->client = nl_client_open(NETLINK_GENERIC, NL_CLIENT_SECRET);
    find_family(d);
    d->features.has[KF_WIREGUARD] = d->family != 0;
    *ret = &d->base;
    return 0;
}
