/* cmd_lease.c: `karctl lease`: lists the DHCP leases of guests, makes one static, or ends one. */
#include <string.h>

#include "cli/change.h"
#include "cli/client.h"
#include "cli/human.h"
#include "cli/kinds/kind.h"

enum { LOOKUP_MS = 30000 };

/* --- list ------------------------------------------------------------------------------------- */

static void cell_name(struct table *t, const struct row *r, const char *arg)
{
    const char *refused = value_get_text(r->thing, "refused_name");

    if (refused)
        table_printf(t, STYLE_WARN, "%s (taken)", refused);
    else
        cell_text(t, r, arg);
}

static void cell_left(struct table *t, const struct row *r, const char *arg)
{
    const char *text = value_get_text(r->thing, arg);
    char left[HUMAN_TEXT] = "";
    time_ms wall;

    if (text && time_wall_parse(text, &wall) == 0)
        age_format(wall - r->screen->now, left);
    table_add(t, STYLE_PLAIN, left);
}

static const struct column columns[] = {
    {"NETWORK", 0, cell_text, "network"},
    {"ADDRESS", 0, cell_text, "address"},
    {"MAC", 0, cell_text, "mac"},
    {"NAME", 0, cell_name, "name"},
    {"NODE", COL_MAYBE, cell_text, "node"},
    {"INTERFACE", COL_MAYBE | COL_SPARE, cell_text, "interface"},
    {"STATE", 0, cell_text, "state"},
    {"EXPIRES", COL_RIGHT | COL_MAYBE, cell_left, "expires"},
    {NULL},
};

static const struct view view_leases = {
    .noun = "lease", .nouns = "leases", .list = "leases", .columns = columns, .is_polled = true};

static void build_leases(const struct invocation *in, struct request *r)
{
    value_set_text(r->params, "network", argument(in, 0));
    value_set_text(r->params, "node", given_text(in, O_NODE_FILTER));
}

/* --- keep and release ------------------------------------------------------------------------- */

static void build_lookup(const struct invocation *in, struct request *r)
{
    value_set_text(r->params, "guest", argument(in, 0));
    value_set_text(r->params, "network", argument(in, 1));
}

/* Of several guests that ask for a name, the name means the one that has it. */
static int choose(struct cli *c, const char *guest, const struct value *list, struct value **ret)
{
    size_t n = 0;
    struct err e;

    for (size_t pass = 0; n == 0 && pass < 2; pass++)
        for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
            if (pass == 1 || !value_get(list->v[i], "refused_name")) {
                *ret = list->v[i];
                n++;
            }
    if (n == 1)
        return EXIT_DONE;
    if (n == 0)
        err_set(&e, ERR_NOT_FOUND, what("%.64s has no lease", guest), NULL,
            fix("give the name, MAC address or IP address that karctl lease list shows"));
    else
        err_set(&e, ERR_FIELD_CONFLICT, what("%zu leases match %.64s", n, guest), NULL,
            fix("give the IP address, and the network after it"));
    return cli_fail(c, &e);
}

/* Turns the request into the change that adds the lease to `static_leases`, or removes it. */
static void make_edit(const struct invocation *in, const struct value *lease, struct request *r)
{
    static const char *const members[] = {"mac", "address", "name"};
    struct value *doc = value_map(), *entry = value_map();

    for (size_t i = 0; i < sizeof(members) / sizeof(*members); i++)
        value_set_text(entry, members[i], value_get_text(lease, members[i]));
    value_set_text(doc, "op", in->command->op);
    value_set_text(doc, "kind", value_get_text(lease, "kind"));
    value_set_text(doc, "name", value_get_text(lease, "network"));
    value_set_text(doc, "node", value_get_text(lease, "network_node"));
    value_add(value_set(value_set(doc, "spec", value_map()), "static_leases", value_list()), entry);
    value_free(r->params);
    r->params = value_map();
    r->method = "change.apply";
    input_add_typed(&r->input, value_set(r->params, "docs", value_list()), doc);
    request_set_consent(in, r);
    if (strcmp(in->command->op, "remove") == 0) /* the end of this lease is what was asked for */
        value_set_bool(r->params, "yes", true);
}

static void print_released(struct screen *s, const struct value *result)
{
    const char *address = value_get_text(result, "address"), *mac = value_get_text(result, "mac");

    screen_printf(s,
        "released %s; if %s still runs, its next renewal asks for that address again\n",
        address ? address : "?", mac ? mac : "?");
}

static const struct view view_released = {.print = print_released};

/* *ret is the caller's, also after a failure. */
static int ask(struct cli *c, struct client *client, const char *method, const struct request *r,
    struct answer *ret)
{
    struct err e;

    if (client_call(client, method, r->params, LOOKUP_MS, ret, &e) < 0)
        return cli_fail(c, &e);
    return ret->error ? cli_fail_answer(c, NULL, ret->error) : EXIT_DONE;
}

static int release(struct cli *c, const struct invocation *in, struct client *client,
    const struct value *lease, struct request *r)
{
    struct answer a = {0};
    int code;

    if (given(in, O_DRY_RUN)) {
        screen_printf(&c->err, "would release %s\n", value_get_text(lease, "address"));
        return EXIT_DONE;
    }
    value_set_text(r->params, "guest", value_get_text(lease, "address"));
    value_set_text(r->params, "network", value_get_text(lease, "network"));
    if ((code = ask(c, client, "dhcp.release", r, &a)) == EXIT_DONE)
        code = cli_print(c, &view_released, a.result);
    answer_done(&a);
    return code;
}

static int run_lease_edit(struct cli *c, const struct invocation *in)
{
    struct request r;
    struct client client;
    struct answer a = {0};
    struct value *lease = NULL;
    int code = cli_open(c, in, &r, &client);

    if (code != EXIT_DONE)
        return code;
    if ((code = ask(c, &client, r.method, &r, &a)) == EXIT_DONE)
        code = choose(c, argument(in, 0), value_get(a.result, "leases"), &lease);
    if (code == EXIT_DONE && strcmp(in->command->op, "remove") == 0 &&
        value_get(lease, "expires")) {
        code = release(c, in, &client, lease, &r);
    } else if (code == EXIT_DONE) {
        make_edit(in, lease, &r);
        code = change_make_or_plan(c, in, &client, &r, SHOWN_NOTHING);
    }
    answer_done(&a);
    client_close(&client);
    request_done(&r);
    return code;
}

#define LEASE_EDIT(op_)                                                        \
    .arguments = {{"GUEST", OF_TEXT}, {"NETWORK", OF_TEXT, .optional = true}}, \
    .options = CHANGING_ONCE, .run = run_lease_edit, .method = "dhcp.leases",  \
    .build = build_lookup, .view = &view_apply, .op = (op_)

const struct command lease_commands[] = {
    {.name = "list",
        .help = "list the DHCP leases of guests without a port",
        .about = "NETWORK is a switch or an overlay. A lease is held past its time while the node "
                 "of its guest is unreachable. A name that is marked as taken belongs to another "
                 "guest.",
        .example = "karctl lease list\nkarctl lease list guests --node n2 -o json",
        .arguments = {{"NETWORK", OF_TEXT, .optional = true}},
        .options = LISTING,
        .run = run_read,
        .method = "dhcp.leases",
        .build = build_leases,
        .view = &view_leases},
    {.name = "keep",
        .help = "make a lease static",
        .about = "GUEST is the name, MAC address or IP address of a lease. All three are added to "
                 "the static_leases of its switch or overlay, and no longer expire.",
        .example = "karctl lease keep web1\nkarctl lease keep 10.20.0.12 guests",
        LEASE_EDIT("add")},
    {.name = "release",
        .help = "end the lease of a former guest",
        .about = "Frees the address and the name. A static lease is removed from its switch or "
                 "overlay.",
        .example = "karctl lease release 52:54:00:12:34:56",
        LEASE_EDIT("remove")},
    {NULL},
};
