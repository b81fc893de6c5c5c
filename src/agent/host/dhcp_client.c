/* dhcp_client.c: the identifiers of this node's DHCP clients. */
#include "agent/host/dhcp_client.h"

#include <stdio.h>
#include <string.h>

#include "agent/host/dhcp.h"
#include "agent/host/root_helper.h"
#include "agent/state.h"
#include "base/mem.h"

static const char PREFIX[] = "dhcp-client/";
enum { KEY_BYTES = sizeof(PREFIX) + IFNAME_MAX };

struct dhcp_client *dhcp_client_of(const struct agent *a, const char *link)
{
    const struct dhcp_clients *all = &a->dhcp->clients;
    for (size_t i = 0; i < all->n; i++)
        if (strcmp(all->v[i].link, link) == 0)
            return &all->v[i];
    return NULL;
}

/* --- the store -------------------------------------------------------------------------------- */

static void on_stored(void *ctx, int result, const struct err *e)
{
    struct agent *a = ctx;
    if (result < 0 && !a->closing)
        agent_log(a, LOG_WARN, "cannot store a DHCP client identifier: %s", e ? e->what : "?");
}

static void client_encode(const struct dhcp_client *c, struct buf *ret)
{
    char text[DHCP_ID_TEXT];
    struct value *v = value_map();
    value_set_text(v, "id", hex_encode(c->id.b, c->id.n, text));
    struct value *guesses = value_set(v, "guesses", value_list());
    for (size_t i = 0; i < c->guesses_n; i++)
        value_add(guesses, value_text(hex_encode(c->guesses[i].b, c->guesses[i].n, text)));
    if (c->inherited.ip.family != 0) {
        value_set_text(v, "inherited", prefix_format(&c->inherited, text));
        value_set_int(v, "until", c->inherited_until);
        value_set_bool(v, "static", c->is_static);
    }
    value_to_msgpack(v, ret);
    value_free(v);
}

static bool client_read(void *ctx, const void *key, size_t key_n, const void *bytes, size_t n)
{
    struct agent *a = ctx;
    struct dhcp_client c = {0};
    struct value *v = NULL;
    size_t head = sizeof(PREFIX) - 1;
    if (key_n <= head || key_n - head > IFNAME_MAX || value_from_msgpack(bytes, n, &v, NULL) < 0)
        return true;
    const char *id = value_get_text(v, "id"), *inherited = value_get_text(v, "inherited");
    const struct value *guesses = value_get(v, "guesses");
    memcpy(c.link, (const char *)key + head, key_n - head);
    (void)dhcp_id_append_hex(&c.id, id != NULL ? id : "");
    for (size_t i = 0; value_is(guesses, VALUE_LIST) && i < guesses->n && i < ARRAY_LEN(c.guesses);
         i++)
        if (value_is(guesses->v[i], VALUE_TEXT))
            (void)dhcp_id_append_hex(&c.guesses[c.guesses_n++], guesses->v[i]->s);
    if (inherited != NULL && prefix_parse(inherited, &c.inherited) == 0) {
        c.inherited_until = value_get_int(v, "until", 0);
        c.is_static = value_get_bool(v, "static", false);
    }
    VEC_PUSH(&a->dhcp->clients, c);
    value_free(v);
    return true;
}

int dhcp_clients_load(struct agent *a, struct err *e)
{
    return a->store->ops->each(a->store, STORE_META, PREFIX, sizeof(PREFIX) - 1, client_read, a, e);
}

void dhcp_client_put(struct agent *a, const struct dhcp_client *c)
{
    struct dhcp_client copy = *c, *have = dhcp_client_of(a, c->link);
    struct store_batch b = {0};
    struct buf bytes = BUF_INIT;
    char key[KEY_BYTES];
    if (have != NULL)
        *have = copy;
    else
        VEC_PUSH(&a->dhcp->clients, copy);
    snprintf(key, sizeof(key), "%s%s", PREFIX, copy.link);
    client_encode(&copy, &bytes);
    store_put(&b, STORE_META, key, strlen(key), bytes.p, bytes.n);
    buf_done(&bytes);
    a->store->ops->commit(a->store, &b, on_stored, a);
    a->dhcp->moved = true;
}

void dhcp_client_drop(struct agent *a, const char *link)
{
    struct dhcp_clients *all = &a->dhcp->clients;
    struct dhcp_client *c = dhcp_client_of(a, link);
    struct store_batch b = {0};
    char key[KEY_BYTES];
    if (c == NULL)
        return;
    snprintf(key, sizeof(key), "%s%s", PREFIX, c->link);
    *c = all->v[--all->n];
    store_delete(&b, STORE_META, key, strlen(key));
    a->store->ops->commit(a->store, &b, on_stored, a);
}

/* --- the lease of the host's client -------------------------------------------------------------
 */

static void add_guess(struct dhcp_client *c, const struct dhcp_id *id)
{
    if (!dhcp_id_equal(id, &c->id))
        c->guesses[c->guesses_n++] = *id;
}

static void on_duid(struct agent *a, void *ctx, const struct value *result, const struct err *e)
{
    const char *duid = value_get_text(result, "duid");
    (void)ctx;
    if (e != NULL)
        agent_log(a, LOG_WARN, "cannot read the DUID of dhcpcd: %s", e->what);
    for (size_t i = 0; i < a->dhcp->clients.n; i++) {
        struct dhcp_client *c = &a->dhcp->clients.v[i];
        if (!c->waits)
            continue;
        c->waits = false;
        if (duid != NULL && dhcp_id_append_hex(&c->partial, duid)) {
            c->guesses[c->guesses_n++] = c->id;
            c->id = c->partial;
        }
        dhcp_client_put(a, c);
    }
}

/* Without an identifier, dnsmasq and Kea find a lease by its MAC address, so that is tried first
 * where the identifier is unknown. */
void dhcp_client_inherit(
    struct agent *a, const char *link, const struct netif *from, const struct netaddr *address)
{
    const struct host *host = a->opt.host;
    const struct dhcp_id none = {0}, of_mac = dhcp_id_of_mac(&from->attr[NA_MAC].mac);
    struct host_files files = {0};
    struct dhcp_identity found;
    struct err e = {0};
    if (host->dhcp_files != NULL)
        host->dhcp_files(host->ctx, from->name, from->index, &files);
    dhcp_identity_find(&files, from, &address->prefix.ip, &found);
    host_files_done(&files);
    if (!address->dynamic && !found.is_untimed)
        return;
    const struct dhcp_client *was = dhcp_client_of(a, link);
    if (found.lacks_duid && was != NULL && was->id.n > found.id.n &&
        memcmp(was->id.b, found.id.b, found.id.n) == 0) {
        found.id = was->id; /* known from before the reboot; the helper may not be up yet */
        found.lacks_duid = false;
    }

    struct dhcp_client c = {.id = found.lacks_duid ? none : found.id,
        .inherited = address->prefix,
        .inherited_until = agent_wall(a) + address->valid_s * INT64_C(1000),
        .is_static = !address->dynamic,
        .partial = found.id};
    snprintf(c.link, sizeof(c.link), "%s", link);
    if (!found.is_certain) {
        add_guess(&c, &of_mac);
        add_guess(&c, &none);
    }
    c.waits = found.lacks_duid && helper_ask(a, "dhcpcd-duid", on_duid, NULL, &e) == 0;
    agent_log(a, LOG_INFO, "%s takes over the DHCP lease that %s obtained on %s", link,
        found.program != NULL ? found.program : "an unknown client", from->name);
    dhcp_client_put(a, &c);
}

bool dhcp_client_try_next(struct agent *a, const char *link)
{
    struct dhcp_client *c = dhcp_client_of(a, link);
    if (c == NULL || c->guesses_n == 0)
        return false;
    c->id = c->guesses[--c->guesses_n];
    dhcp_client_put(a, c);
    return true;
}
