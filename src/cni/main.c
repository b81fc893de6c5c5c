/* main.c: kard-cni, the CNI plug-in `kar`, which gives containers ports of an overlay.
 *
 *     ADD ──► the agent creates a veth port ──► its peer moves into the container ──► result
 *     DEL ──► the agent deletes the port, and with it both interfaces
 *
 * It keeps no state: the port's name and source follow from network, container and interface. */
#include <net/if.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/crypto.h"
#include "base/mem.h"
#include "base/version.h"
#include "cni/container.h"
#include "cni/port.h"
#include "intent/ifname.h"

struct operation {
    const struct cni_request *request;
    struct agent_session agent;
    struct container container;
    struct value *overlay, *port, *result;
    struct guest guest;
    struct err error;
};

/* --- errors; functions return 0 or an enum cni_code --- */

static int from_agent(const struct operation *x, int r)
{
    const enum err_code code = x->error.code;
    if (r == 0)
        return 0;
    return code == ERR_UNREACHABLE || code == ERR_TIMEOUT || code == ERR_BUSY ||
                   code == ERR_NO_CLUSTER || code == ERR_CLOCK
               ? CNI_TRY_AGAIN
               : CNI_REJECTED;
}

static int open_container(struct operation *x)
{
    const struct cni_environment *env = &x->request->env;
    int r = container_open(env->netns, env->ifname, &x->container, &x->error);
    return r == 0                ? 0
           : r == -ERR_NOT_FOUND ? CNI_UNKNOWN_CONTAINER
           : r == -ERR_USAGE     ? CNI_INVALID_ENVIRONMENT
                                 : CNI_IO_FAILURE;
}

static int open_overlay(struct operation *x)
{
    int r = session_open(x->request, &x->agent, &x->error);
    if (r == 0)
        r = overlay_get(&x->agent, x->request->overlay, &x->overlay, &x->error);
    return r == -ERR_NOT_FOUND ? CNI_INVALID_CONFIG : from_agent(x, r);
}

static int read_port(struct operation *x)
{
    value_free(x->port);
    x->port = NULL;
    return port_get(&x->agent, &x->request->attachment, &x->port, &x->error);
}

/* --- ADD --- */

static const char *peer_of(const struct cni_request *r, char ret[IFNAME_BYTES])
{
    char name[IFNAME_BYTES];
    memcpy(name, r->attachment.port, sizeof(name));
    return ifname_of_peer(&(struct object){.kind = KIND_PORT, .name = name, .spec = r->spec}, ret);
}

/* The port of an earlier ADD is used again, unless its peer is in another namespace. */
static int provide_port(struct operation *x, const char *peer)
{
    int r = 0;
    if (x->port && (!if_nametoindex(peer) || port_works(&x->agent, x->port, &x->error) < 0)) {
        r = port_delete(&x->agent, &x->request->attachment, &x->error);
    } else if (x->port) {
        return 0;
    }
    if (r == 0)
        r = port_create(&x->agent, x->request, &x->error);
    if (r == 0)
        r = read_port(x);
    return r == 0 ? port_works(&x->agent, x->port, &x->error) : r;
}

static int attach(struct operation *x)
{
    char peer[IFNAME_BYTES];
    int code = from_agent(x, provide_port(x, peer_of(x->request, peer)));
    if (code == 0 && guest_read(x->port, x->overlay, &x->guest, &x->error) < 0)
        code = CNI_INVALID_CONFIG;
    if (code == 0 && (container_take(&x->container, peer, &x->error) < 0 ||
                         container_configure(&x->container, &x->guest, &x->error) < 0))
        code = CNI_INTERFACE;
    if (code != 0) /* not every runtime follows a failed ADD with a DEL */
        port_delete(&x->agent, &x->request->attachment, &(struct err){0});
    return code;
}

static int attach_again(struct operation *x, const struct mac *mac)
{
    if (x->port && guest_read(x->port, x->overlay, &x->guest, &x->error) == 0 &&
        memcmp(mac, &x->guest.mac, sizeof(*mac)) == 0)
        return container_configure(&x->container, &x->guest, &x->error) < 0 ? CNI_INTERFACE : 0;
    err_set(&x->error, ERR_EXISTS, what("the container already has %s", x->request->env.ifname),
        "the interface belongs to another network", fix("use another interface name"));
    return CNI_INTERFACE;
}

static int add(struct operation *x)
{
    struct mac mac;
    int code = open_container(x), r;
    if (code == 0)
        code = open_overlay(x);
    if (code == 0 && (r = read_port(x)) != -ERR_NOT_FOUND)
        code = from_agent(x, r);
    if (code == 0)
        code = container_mac(&x->container, &mac) ? attach_again(x, &mac) : attach(x);
    if (code == 0)
        x->result = guest_result(x->request, &x->guest);
    return code;
}

/* --- the other commands --- */

static int release(struct operation *x)
{
    int r = session_open(x->request, &x->agent, &x->error);
    if (r == -ERR_NO_CLUSTER)
        return 0;
    if (r == 0)
        r = x->request->command == CNI_GC
                ? ports_collect(&x->agent, x->request, &x->error)
                : port_delete(&x->agent, &x->request->attachment, &x->error);
    return from_agent(x, r);
}

static int check(struct operation *x)
{
    int code = open_container(x), r;
    if (code == 0)
        code = open_overlay(x);
    if (code == 0 && (r = read_port(x)) < 0)
        code = r == -ERR_NOT_FOUND ? CNI_CHECK_FAILED : from_agent(x, r);
    if (code == 0 && (port_works(&x->agent, x->port, &x->error) < 0 ||
                         guest_read(x->port, x->overlay, &x->guest, &x->error) < 0 ||
                         guest_as_added(x->request, &x->guest, &x->error) < 0 ||
                         container_check(&x->container, &x->guest, &x->error) < 0))
        code = CNI_CHECK_FAILED;
    return code;
}

static int status(struct operation *x)
{
    if (open_overlay(x) != 0)
        return CNI_UNAVAILABLE;
    const struct value *usage = value_get(x->overlay, "guest_addresses");
    if (!usage || value_get_int(usage, "used", 0) < value_get_int(usage, "total", 0))
        return 0;
    err_set(&x->error, ERR_LIMIT, what("no address is left in overlay %s", x->request->overlay),
        NULL, fix("enlarge the subnet, or delete a port"));
    return CNI_UNAVAILABLE;
}

static int version(struct operation *x)
{
    x->result = value_map();
    value_set_text(x->result, "cniVersion", cni_versions[x->request->version]);
    struct value *list = value_set(x->result, "supportedVersions", value_list());
    for (enum cni_version v = 0; v < CNI_VERSIONS; v++)
        value_add(list, value_text(cni_versions[v]));
    return 0;
}

/* --- the process --- */

static struct value *error_value(const struct cni_request *r, int code, const struct err *e)
{
    struct value *v = value_map();
    value_set_text(v, "cniVersion", cni_versions[r->version]);
    value_set_int(v, "code", code);
    value_set_text(v, "msg", e->what);
    if (e->why[0] || e->fix.text[0])
        value_set(v, "details",
            value_printf("%s%s%s%s", e->why, e->why[0] && e->fix.text[0] ? "; " : "",
                e->fix.text[0] ? "fix: " : "", e->fix.text));
    return v;
}

static bool print(const struct value *v)
{
    struct buf b = BUF_INIT;
    value_to_json(v, 2, &b);
    bool written = puts(buf_cstr(&b)) >= 0 && fflush(stdout) == 0;
    buf_done(&b);
    return written;
}

static int run(const struct cni_environment *env, struct buf *config)
{
    static int (*const commands[CNI_COMMANDS])(struct operation *) = {[CNI_ADD] = add,
        [CNI_DEL] = release,
        [CNI_CHECK] = check,
        [CNI_GC] = release,
        [CNI_STATUS] = status,
        [CNI_VERSION] = version};
    struct cni_request request;
    struct operation x = {&request, .agent.client.fd = -1, .container = {-1, -1}};
    const char *text = buf_cstr(config);
    int code = cni_request_parse(env, text, config->n, &request, &x.error);
    if (code == 0)
        code = commands[request.command](&x);
    if (code != 0)
        x.result = error_value(&request, code, &x.error);
    bool failed = (x.result && !print(x.result)) || code != 0;
    value_free(x.result);
    value_free(x.port);
    value_free(x.overlay);
    container_close(&x.container);
    session_close(&x.agent);
    cni_request_done(&request);
    return failed;
}

static void on_alarm(int number)
{
    (void)number;
}

int main(int argc, char **argv)
{
    const struct cni_environment env = {getenv("CNI_COMMAND"), getenv("CNI_CONTAINERID"),
        getenv("CNI_NETNS"), getenv("CNI_IFNAME"), getenv("CNI_ARGS")};
    struct buf config = BUF_INIT;
    char chunk[1 << 16];
    if (argc == 2 && strcmp(argv[1], "--version") == 0)
        return puts(kar_version) < 0;
    if (argc > 1 || (!env.command && isatty(STDIN_FILENO))) {
        fputs("usage: CNI_COMMAND=ADD|DEL|CHECK|GC|STATUS|VERSION kard-cni <CONFIGURATION\n"
              "container runtimes run this program as the CNI plug-in kar; see kard-cni(8)\n",
            stderr);
        return argc == 2 && strcmp(argv[1], "--help") == 0 ? EXIT_DONE : EXIT_USAGE;
    }
    /* A runtime's PATH may lack ip(8). */
    char *path = mem_printf(
        "/usr/sbin:/usr/bin:/sbin:/bin:%s", getenv("PATH") ? getenv("PATH") : "/");
    setenv("PATH", path, 1);
    free(path);
    crypto_init();
    signal(SIGPIPE, SIG_IGN);
    sigaction(SIGALRM, &(struct sigaction){.sa_handler = on_alarm}, NULL);
    for (ssize_t n;
         config.n <= CNI_CONFIG_MAX && (n = read(STDIN_FILENO, chunk, sizeof(chunk))) > 0;)
        buf_add(&config, chunk, (size_t)n);
    int code = run(&env, &config);
    buf_done(&config);
    return code;
}
