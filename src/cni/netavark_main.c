/* netavark_main.c: kard-netavark, Podman's network driver `kar`. It attaches containers as the CNI
 * plug-in does.
 *
 * Podman calls no teardown after a crash of the host, does not repeat one that has failed, and has
 * no command that lists its containers to a plug-in. Setup, teardown and collect delete the ports
 * of such containers. kard recreates their veth pairs with both ends on the host; and for those
 * that it has not recreated yet, the port's source ends with the boot in which the container
 * started. */
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/file.h"
#include "base/mem.h"
#include "base/version.h"
#include "cni/netavark.h"
#include "cni/plugin.h"

enum {
    LOCK_WAIT_S = 120, /* more than one setup waits for kard */
    BOOT_SUFFIX = 10,
};

/* --- lost ports --- */

/* During a setup a new port's peer is on the host too, so the plug-ins of a node take turns. The
 * lock is on the directory of kard's socket, and ends with the process. */
static int take_turn(struct operation *x)
{
    char *path = mem_strdup(x->agent.path);
    const int fd = open(dirname(path), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    alarm(LOCK_WAIT_S);
    const int cause = fd < 0 || flock(fd, LOCK_EX) < 0 ? errno : 0;
    alarm(0);
    free(path);
    if (!cause)
        return 0;
    return err_set(&x->error, ERR_BUSY, what("cannot lock the directory of %s", x->agent.path),
        cause == EINTR ? "another kard-netavark has not finished" : strerror(cause), NULL);
}

/* A colon and the start of the boot ID, if the kernel has one. */
static char *boot_suffix(char ret[BOOT_SUFFIX])
{
    struct buf id = BUF_INIT;
    file_read("/proc/sys/kernel/random/boot_id", 64, &id, NULL);
    snprintf(ret, BOOT_SUFFIX, ":%.8s", buf_cstr(&id));
    buf_done(&id);
    return ret;
}

/* A missing interface alone proves nothing: rootless Podman has a network namespace of its own. */
static bool is_lost(const struct value *port, void *boot)
{
    const char *source = value_get_text(port, "source");
    if (!attachment_has_source(source, PROTOCOL_NETAVARK, NULL))
        return false;
    return port_is_vacant(port) || (strcmp(strrchr(source, ':'), boot) != 0 && !port_exists(port));
}

static int collect(struct operation *x, struct err *e)
{
    return ports_collect(&x->agent, is_lost, boot_suffix((char[BOOT_SUFFIX]){0}), e);
}

/* Other containers' ports are no reason for this one to fail. */
static void collect_or_warn(struct operation *x)
{
    struct err e;
    if (collect(x, &e) < 0)
        fprintf(stderr, "kar: cannot delete the ports of lost containers: %s\n", e.what);
}

/* --- the commands; false: x->error says why not --- */

static bool info(struct netavark_request *r, struct operation *x)
{
    (void)r;
    x->result = value_map();
    value_set_text(x->result, "version", kar_version);
    value_set_text(x->result, "api_version", "1.0.0");
    return true;
}

static bool create(struct netavark_request *r, struct operation *x)
{
    if (open_overlay(x) != 0)
        return false;
    x->result = netavark_network(r);
    return true;
}

static bool setup(struct netavark_request *r, struct operation *x)
{
    if (open_container(x) != 0 || open_overlay(x) != 0 || take_turn(x) < 0)
        return false;
    collect_or_warn(x); /* first: one of them may have this container's address or name */
    netavark_drop_derived_address(r, x->overlay);
    if (attach(x) != 0)
        return false;
    /* No error: they may be meant for another network of the container. */
    if (r->publishes_ports)
        fprintf(stderr, "kar: the network %s publishes no ports; add a forward to its router\n",
            r->attachment.network);
    x->result = netavark_status(r, &x->guest);
    return true;
}

/* Without a network it is the command collect. */
static bool release(struct netavark_request *r, struct operation *x)
{
    const int result = session_open(x->attachment, &x->agent, &x->error);
    if (result < 0 || take_turn(x) < 0)
        return result == -ERR_NO_CLUSTER;
    if (!r->attachment.network)
        return collect(x, &x->error) == 0;
    if (port_delete(&x->agent, x->attachment, &x->error) < 0)
        return false;
    collect_or_warn(x);
    return true;
}

/* --- the process --- */

static const struct command {
    const char *name;
    bool (*run)(struct netavark_request *, struct operation *);
    bool has_netns, has_input;
    enum netavark_command input;
} commands[] = {
    {.name = "info", .run = info},
    {"create", create, false, true, NETAVARK_CREATE},
    {"setup", setup, true, true, NETAVARK_SETUP},
    {"teardown", release, true, true, NETAVARK_TEARDOWN},
    {.name = "collect", .run = release},
};

/* Podman refuses an error with any other member. */
static struct value *error_value(const struct err *e)
{
    struct value *v = value_map(), *details = error_details(e);
    value_set(v, "error",
        value_printf("%s%s%s", e->what, details ? ": " : "", details ? details->s : ""));
    value_free(details);
    return v;
}

static int run(const struct command *command, const char *netns)
{
    struct netavark_request request = {.attachment.protocol = PROTOCOL_NETAVARK};
    struct operation x = operation_begin(&request.attachment);
    struct buf input = BUF_INIT;
    bool done = true;
    plugin_start();
    if (command->has_input) {
        plugin_read(&input);
        const char *text = buf_cstr(&input);
        done = netavark_request_parse(command->input, netns, text, input.n, &request, &x.error) ==
               0;
    }
    char *source = request.attachment.source;
    const size_t n = strlen(source);
    snprintf(source + n, ATTACHMENT_SOURCE - n, "%s", boot_suffix((char[BOOT_SUFFIX]){0}));
    done = done && command->run(&request, &x);
    if (!done)
        x.result = error_value(&x.error);
    done = operation_end(&x) && done;
    netavark_request_done(&request);
    buf_done(&input);
    return !done;
}

int main(int argc, char **argv)
{
    if (argc == 2 && strcmp(argv[1], "--version") == 0)
        return puts(kar_version) < 0;
    for (const struct command *c = commands; c < commands + ARRAY_LEN(commands); c++)
        if (argc == 2 + c->has_netns && strcmp(argv[1], c->name) == 0)
            return run(c, argv[2]);
    fputs("usage: kard-netavark info | create | setup NETNS | teardown NETNS | collect\n"
          "Podman runs this program as the network driver kar; see kard-netavark(8)\n",
        stderr);
    return argc == 2 && strcmp(argv[1], "--help") == 0 ? EXIT_DONE : EXIT_USAGE;
}
