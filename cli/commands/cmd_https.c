/* cmd_https.c: `karctl https`: the cluster's trust anchor, and the URLs of its nodes. */
#include <string.h>

#include "base/https.h"
#include "base/mem.h"
#include "cli/cli.h"
#include "cli/kinds/kind.h"

static const char ENABLE[] = "no node serves HTTPS yet: set web_listen in kard.yaml to an address "
                             "of the host, and restart kard\n";

static const struct value *anchor_of(const struct value *result)
{
    const struct value *anchor = value_get(result, "anchor");
    return value_get_text(anchor, "pem") ? anchor : NULL;
}

static size_t count_nodes(const struct value *result, const char *member, const char *text)
{
    const struct value *nodes = value_get(result, "nodes");
    size_t n = 0;
    for (size_t i = 0; value_is(nodes, VALUE_LIST) && i < nodes->n; i++) {
        const char *its = value_get_text(nodes->v[i], member);
        n += its && (!text || strcmp(its, text) == 0);
    }
    return n;
}

/* --- karctl https ----------------------------------------------------------------------------- */

static void print_fact(
    struct screen *s, const char *title, const struct value *anchor, const char *member)
{
    struct buf text = BUF_INIT;
    if (value_get(anchor, member))
        value_to_words(value_get(anchor, member), ", ", &text);
    if (text.n > 0)
        screen_printf(s, "%-17s%s\n", title, buf_cstr(&text));
    buf_done(&text);
}

static void print_overview(struct screen *s, const struct value *result)
{
    static const char *const columns[][2] = {
        {"NODE", "name"}, {"URL", "url"}, {"CERTIFICATE", "certificate"}, {"STATE", "member"}};
    const struct value *nodes = value_get(result, "nodes"), *anchor = anchor_of(result);
    struct table t = TABLE_INIT;
    for (size_t c = 0; c < ARRAY_LEN(columns); c++)
        table_add_column(&t, columns[c][0], false, false);
    for (size_t i = 0; value_is(nodes, VALUE_LIST) && i < nodes->n; i++)
        for (size_t c = 0; c < ARRAY_LEN(columns); c++)
            table_add(&t, STYLE_PLAIN, value_get_text(nodes->v[i], columns[c][1]));
    table_print(&t, s, true, 0);
    table_done(&t);
    if (anchor)
        screen_printf(s, "\n");
    print_fact(s, "anchor:", anchor, "fingerprint");
    print_fact(s, "valid for:", anchor, "permits");
    print_fact(s, "signers:", anchor, "signers");
    print_fact(s, "removed signers:", anchor, "removed_signers");
}

static void remark_missing(struct screen *s, const struct value *result)
{
    if (count_nodes(result, "url", NULL) == 0)
        screen_printf(s, "%s", ENABLE);
    else if (!anchor_of(result))
        screen_printf(s, "this node has no trust anchor yet: try again, or run karctl doctor\n");
}

static void remark_overview(struct screen *s, const struct value *result)
{
    remark_missing(s, result);
    if (anchor_of(result) && count_nodes(result, "certificate", "own") > 0)
        screen_printf(s, "A node with its own certificate serves the cluster's only for the "
                         "name " HTTPS_CLUSTER_NAME ", which karctl uses.\n");
}

const struct view view_https = {.print = print_overview, .remark = remark_overview};

/* --- anchor, urls ----------------------------------------------------------------------------- */

/* PEM has line ends, but no other control characters. */
static void print_anchor(struct screen *s, const struct value *result)
{
    for (const char *p = value_get_text(anchor_of(result), "pem"); p && *p; p++)
        fputc(*p == '\n' || (*p >= ' ' && *p <= '~') ? *p : '?', s->f);
}

static int exit_of_anchor(const struct value *result)
{
    return anchor_of(result) ? EXIT_DONE : EXIT_NOT_FOUND;
}

static const struct view view_anchor = {
    .print = print_anchor, .remark = remark_missing, .exit = exit_of_anchor, .is_verbatim = true};

static void print_urls(struct screen *s, const struct value *result)
{
    const struct value *nodes = value_get(result, "nodes");
    size_t n = 0;
    for (size_t i = 0; value_is(nodes, VALUE_LIST) && i < nodes->n && n < SERVERS_MAX; i++)
        if (value_get_text(nodes->v[i], "url"))
            screen_printf(s, "%s%s", n++ ? "," : "", value_get_text(nodes->v[i], "url"));
    screen_printf(s, "%s", n ? "\n" : "");
}

static int exit_of_urls(const struct value *result)
{
    return count_nodes(result, "url", NULL) > 0 ? EXIT_DONE : EXIT_NOT_FOUND;
}

static const struct view view_urls = {
    .print = print_urls, .remark = remark_missing, .exit = exit_of_urls};

/* --- rotate ----------------------------------------------------------------------------------- */

static void remark_rotated(struct screen *s, const struct value *result)
{
    (void)result;
    screen_printf(s, "The nodes now get new certificates. Replace the old anchor with this one in "
                     "every client and browser.\n");
}

static const struct view view_rotated = {
    .print = print_anchor, .remark = remark_rotated, .is_verbatim = true};

static int run_rotate(struct cli *c, const struct invocation *in)
{
    struct request r;
    struct client client;
    struct answer a;
    struct err e;
    int code = cli_open(c, in, &r, &client);
    if (code != EXIT_DONE)
        return code;
    value_set_bool(r.params, "yes",
        r.yes || (cli_is_asked(c) &&
                     cli_ask(c, "replace the trust anchor? Clients cannot connect until they have "
                                "the new one.")));
    if (client_call(&client, r.method, r.params, CLIENT_WAIT_MS, &a, &e) < 0)
        code = cli_fail(c, &e);
    else
        code = a.error ? cli_fail_answer(c, &r, a.error) : cli_print(c, &view_rotated, a.result);
    answer_done(&a);
    client_close(&client);
    request_done(&r);
    return code;
}

const struct command https_commands[] = {
    {.name = "anchor",
        .help = "print the certificate that verifies the HTTPS of all nodes",
        .about = "It is one PEM certificate, for --ca-file, curl --cacert or a browser. Exits with "
                 "5 if the cluster has none yet.",
        .example = "karctl https anchor",
        .options = O_BIT(O_OUTPUT),
        .run = run_read,
        .method = "https.show",
        .build = build_nothing,
        .view = &view_anchor},
    {.name = "urls",
        .help = "print the nodes' URLs as a list for --server",
        .about = "Prints at most 64. Exits with 5 if no node serves HTTPS.",
        .example = "karctl https urls",
        .options = O_BIT(O_OUTPUT),
        .run = run_read,
        .method = "https.show",
        .build = build_nothing,
        .view = &view_urls},
    {.name = "rotate",
        .help = "replace the trust anchor and its key, and print the new anchor",
        .about = "Do this after removing a node that had the key, or that was compromised. Clients "
                 "cannot connect until they have the new anchor.",
        .example = "karctl https rotate --yes",
        .options = O_BIT(O_YES) | O_BIT(O_OUTPUT),
        .run = run_rotate,
        .method = "https.rotate",
        .build = build_nothing,
        .view = &view_rotated},
    {NULL},
};
