/* plugin.c: see cni/plugin.h. */
#include "cni/plugin.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/crypto.h"
#include "base/mem.h"

/* --- an operation --- */

struct operation operation_begin(const struct attachment *a)
{
    return (struct operation){.attachment = a, .agent.client.fd = -1, .container = {-1, -1}};
}

bool operation_end(struct operation *x)
{
    struct buf b = BUF_INIT;
    bool written = true;
    if (x->result) {
        value_to_json(x->result, 2, &b);
        written = puts(buf_cstr(&b)) >= 0 && fflush(stdout) == 0;
    }
    buf_done(&b);
    value_free(x->result);
    value_free(x->port);
    value_free(x->overlay);
    free(x->networks.v);
    guest_done(&x->guest);
    container_close(&x->container);
    session_close(&x->agent);
    return written;
}

int from_agent(const struct operation *x, int r)
{
    const enum err_code code = x->error.code;
    if (r == 0)
        return 0;
    return code == ERR_UNREACHABLE || code == ERR_TIMEOUT || code == ERR_BUSY ||
                   code == ERR_NO_CLUSTER || code == ERR_CLOCK
               ? CNI_TRY_AGAIN
               : CNI_REJECTED;
}

int open_container(struct operation *x)
{
    int r = container_open(x->attachment->netns, x->attachment->ifname, &x->container, &x->error);
    return r == 0                ? 0
           : r == -ERR_NOT_FOUND ? CNI_UNKNOWN_CONTAINER
           : r == -ERR_USAGE     ? CNI_INVALID_ENVIRONMENT
                                 : CNI_IO_FAILURE;
}

int open_overlay(struct operation *x)
{
    int r = session_open(x->attachment, &x->agent, &x->error);
    if (r == 0)
        r = overlay_get(&x->agent, x->attachment->overlay, &x->overlay, &x->error);
    return r == -ERR_NOT_FOUND ? CNI_INVALID_CONFIG : from_agent(x, r);
}

int read_port(struct operation *x)
{
    value_free(x->port);
    x->port = NULL;
    return port_get(&x->agent, x->attachment, &x->port, &x->error);
}

/* The port of an earlier attempt is used again, unless its peer is in another namespace. */
static int provide_port(struct operation *x)
{
    int r = 0;
    if (x->port && (!port_is_vacant(x->port) || port_works(&x->agent, x->port, &x->error) < 0)) {
        r = port_delete(&x->agent, x->attachment, &x->error);
    } else if (x->port) {
        return 0;
    }
    if (r == 0)
        r = port_create(&x->agent, x->attachment, &x->error);
    if (r == 0)
        r = read_port(x);
    return r == 0 ? port_works(&x->agent, x->port, &x->error) : r;
}

static int read_networks(struct operation *x)
{
    const char *router = value_get_text(value_get(x->overlay, "spec"), "router");
    if (!router || x->attachment->routes.no_router_routes)
        return 0;
    const int r = router_networks_get(&x->agent, router, &x->networks, &x->error);
    if (x->networks.is_truncated)
        fprintf(stderr,
            "kar: the container gets routes to only %d networks of router %s; configure routes "
            "with shorter prefixes\n",
            ROUTER_NETWORKS_MAX, router);
    return r;
}

static int configure(struct operation *x)
{
    const int r = container_configure(
        &x->container, &x->attachment->routes, &x->networks, &x->guest, &x->error);
    return r == 0 ? 0 : r == -ERR_KERNEL ? CNI_INTERFACE : CNI_INVALID_CONFIG;
}

static int attach_new(struct operation *x)
{
    char peer[IFNAME_BYTES];
    int code = from_agent(x, provide_port(x));
    if (code == 0 && guest_read(x->port, x->overlay, &x->guest, &x->error) < 0)
        code = CNI_INVALID_CONFIG;
    if (code == 0 && container_take(&x->container, port_peer(x->port, peer), &x->error) < 0)
        code = CNI_INTERFACE;
    if (code == 0)
        code = configure(x);
    if (code != 0) /* not every runtime cleans up after a failure */
        port_delete(&x->agent, x->attachment, &(struct err){0});
    return code;
}

static int attach_again(struct operation *x, const struct mac *mac)
{
    if (x->port && guest_read(x->port, x->overlay, &x->guest, &x->error) == 0 &&
        memcmp(mac, &x->guest.mac, sizeof(*mac)) == 0)
        return configure(x);
    err_set(&x->error, ERR_EXISTS, what("the container already has %s", x->attachment->ifname),
        "the interface belongs to another network", fix("use another interface name"));
    return CNI_INTERFACE;
}

int attach(struct operation *x)
{
    struct mac mac;
    int r = read_port(x);
    if (r == 0 || r == -ERR_NOT_FOUND)
        r = read_networks(x);
    if (r < 0)
        return from_agent(x, r);
    return container_mac(&x->container, &mac) ? attach_again(x, &mac) : attach_new(x);
}

struct value *error_details(const struct err *e)
{
    if (!e->why[0] && !e->fix.text[0])
        return NULL;
    return value_printf("%s%s%s%s", e->why, e->why[0] && e->fix.text[0] ? "; " : "",
        e->fix.text[0] ? "fix: " : "", e->fix.text);
}

/* --- the process --- */

static void on_alarm(int number)
{
    (void)number;
}

void plugin_start(void)
{
    /* A runtime's PATH may lack ip(8). */
    char *path = mem_printf(
        "/usr/sbin:/usr/bin:/sbin:/bin:%s", getenv("PATH") ? getenv("PATH") : "/");
    setenv("PATH", path, 1);
    free(path);
    crypto_init();
    signal(SIGPIPE, SIG_IGN);
    sigaction(SIGALRM, &(struct sigaction){.sa_handler = on_alarm}, NULL);
}

void plugin_read(struct buf *ret)
{
    char chunk[1 << 16];
    for (ssize_t n;
         ret->n <= PLUGIN_INPUT_MAX && (n = read(STDIN_FILENO, chunk, sizeof(chunk))) > 0;)
        buf_add(ret, chunk, (size_t)n);
}
