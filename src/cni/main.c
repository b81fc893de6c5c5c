/* main.c: kard-cni, the CNI plug-in `kar`, which gives containers ports of an overlay.
 *
 *     ADD ──► the agent creates a veth port ──► its peer moves into the container ──► result
 *     DEL ──► the agent deletes the port, and with it both interfaces
 *
 * It keeps no state: the port's name and source follow from network, container and interface. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/map.h"
#include "base/mem.h"
#include "base/version.h"
#include "cni/plugin.h"

/* --- the commands; each returns 0 or an enum cni_code --- */

static int add(const struct cni_request *request, struct operation *x)
{
    int code = open_container(x);
    if (code == 0)
        code = open_overlay(x);
    if (code == 0)
        code = attach(x);
    if (code == 0)
        x->result = guest_result(request, &x->guest);
    return code;
}

struct collection {
    const char *network;
    struct map valid; /* sources */
};

static bool is_lost(const struct value *port, void *context)
{
    const struct collection *c = context;
    const char *source = value_get_text(port, "source");
    return attachment_has_source(source, PROTOCOL_CNI, c->network) &&
           !map_get_str(&c->valid, source);
}

static int collect(const struct cni_request *request, struct operation *x)
{
    /* The first text of the specification 1.1 had the second name, and some runtimes follow it. */
    static const char *const keys[] = {"cni.dev/valid-attachments", "cni.dev/attachments"};
    struct collection c = {request->attachment.network, MAP_INIT};
    for (size_t k = 0; k < ARRAY_LEN(keys); k++) {
        const struct value *list = value_get(request->config, keys[k]);
        for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++) {
            const char *container = value_get_text(list->v[i], "containerID");
            struct attachment a = {
                PROTOCOL_CNI, c.network, .ifname = value_get_text(list->v[i], "ifname")};
            if (!container || !a.ifname)
                continue;
            attachment_identify(&a, container);
            map_set_str(&c.valid, a.source, &c);
        }
    }
    int r = ports_collect(&x->agent, is_lost, &c, &x->error);
    map_done(&c.valid);
    return r;
}

static int release(const struct cni_request *request, struct operation *x)
{
    int r = session_open(x->attachment, &x->agent, &x->error);
    if (r == -ERR_NO_CLUSTER)
        return 0;
    if (r == 0)
        r = request->command == CNI_GC ? collect(request, x)
                                       : port_delete(&x->agent, x->attachment, &x->error);
    return from_agent(x, r);
}

static int check(const struct cni_request *request, struct operation *x)
{
    int code = open_container(x), r;
    if (code == 0)
        code = open_overlay(x);
    if (code == 0 && (r = read_port(x)) < 0)
        code = r == -ERR_NOT_FOUND ? CNI_CHECK_FAILED : from_agent(x, r);
    if (code == 0 && (port_works(&x->agent, x->port, &x->error) < 0 ||
                         guest_read(x->port, x->overlay, &x->guest, &x->error) < 0 ||
                         guest_as_added(request, &x->guest, &x->error) < 0 ||
                         container_check(&x->container, &x->guest, &x->error) < 0))
        code = CNI_CHECK_FAILED;
    return code;
}

static int status(const struct cni_request *request, struct operation *x)
{
    if (open_overlay(x) != 0)
        return CNI_UNAVAILABLE;
    const struct value *usage = value_get(x->overlay, "guest_addresses");
    if (!usage || value_get_int(usage, "used", 0) < value_get_int(usage, "total", 0))
        return 0;
    err_set(&x->error, ERR_LIMIT,
        what("no address is left in overlay %s", request->attachment.overlay), NULL,
        fix("enlarge the subnet, or delete a port"));
    return CNI_UNAVAILABLE;
}

static int version(const struct cni_request *request, struct operation *x)
{
    x->result = value_map();
    value_set_text(x->result, "cniVersion", cni_versions[request->version]);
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
    value_set(v, "details", error_details(e));
    return v;
}

static int run(const struct cni_environment *env, struct buf *config)
{
    static int (*const commands[CNI_COMMANDS])(const struct cni_request *, struct operation *) = {
        [CNI_ADD] = add,
        [CNI_DEL] = release,
        [CNI_CHECK] = check,
        [CNI_GC] = release,
        [CNI_STATUS] = status,
        [CNI_VERSION] = version};
    struct cni_request request = {0};
    struct operation x = operation_begin(&request.attachment);
    const char *text = buf_cstr(config);
    int code = cni_request_parse(env, text, config->n, &request, &x.error);
    if (code == 0)
        code = commands[request.command](&request, &x);
    if (code != 0)
        x.result = error_value(&request, code, &x.error);
    bool failed = !operation_end(&x) || code != 0;
    cni_request_done(&request);
    return failed;
}

int main(int argc, char **argv)
{
    const struct cni_environment env = {getenv("CNI_COMMAND"), getenv("CNI_CONTAINERID"),
        getenv("CNI_NETNS"), getenv("CNI_IFNAME"), getenv("CNI_ARGS")};
    struct buf config = BUF_INIT;
    if (argc == 2 && strcmp(argv[1], "--version") == 0)
        return puts(kar_version) < 0;
    if (argc > 1 || (!env.command && isatty(STDIN_FILENO))) {
        fputs("usage: CNI_COMMAND=ADD|DEL|CHECK|GC|STATUS|VERSION kard-cni <CONFIGURATION\n"
              "container runtimes run this program as the CNI plug-in kar; see kard-cni(8)\n",
            stderr);
        return argc == 2 && strcmp(argv[1], "--help") == 0 ? EXIT_DONE : EXIT_USAGE;
    }
    plugin_start();
    plugin_read(&config);
    int code = run(&env, &config);
    buf_done(&config);
    return code;
}
