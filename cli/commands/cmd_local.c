/* cmd_local.c: what karctl answers by itself: explain, version, help, and the words of completion's
 * scripts. */
#include <string.h>

#include "cli/cli.h"
#include "cli/complete.h"
#include "cli/help.h"
#include "cli/project.h"
#include "intent/project/spec.h"

static bool is_explained(const struct cli *c, enum kind kind)
{
    return !c->project[0] || (K_IN_PROJECT | K(PROJECT)) & 1u << kind;
}

/* Errors: ERR_DENIED, those of schema_path. */
static int explained_path(const struct cli *c, const char *path, const struct kind_info **ret_kind,
    const struct field **ret_field, struct err *e)
{
    int r = path ? schema_path(path, ret_kind, ret_field, e) : 0;

    if (r < 0 || !path || !c->project[0] ||
        (is_explained(c, (*ret_kind)->kind) && (!*ret_field || project_sees(*ret_field, NULL))))
        return r;
    r = err_set(e, ERR_DENIED, what("%s is not available in project %s", path, c->project),
        "only the operator uses it",
        fix("karctl explain%s%s", *ret_field ? " " : "", *ret_field ? (*ret_kind)->name : ""));
    err_detail(e, "project");
    return r;
}

static int explain_in_project(struct cli *c, const struct kind_info *kind)
{
    struct table t = {.wraps = true};

    screen_printf(&c->out, "%s: %s\n\nfields\n", kind->name, kind->help);
    table_add_column(&t, "", false, false);
    table_add_column(&t, "", false, false);
    for (const struct field *f = kind->fields; f->name; f++) {
        if (!project_sees(f, NULL))
            continue;
        table_add(&t, STYLE_PLAIN, f->name);
        table_printf(&t, STYLE_PLAIN, "%s%s%s", f->help,
            f->otherwise ? what(" (default %s)", f->otherwise) : "",
            f->flags & FIELD_PROJECT_SETS && kind->kind != KIND_PROJECT ? "" : " [read-only]");
    }
    table_print(&t, &c->out, false, 2);
    table_done(&t);
    return EXIT_DONE;
}

static int explain_as_data(struct cli *c, const struct kind_info *kind, const struct field *field)
{
    static const struct view view = {0};
    struct value *v = field ? schema_describe_field(field) : schema_describe(kind);

    if (c->project[0] && !field)
        project_schema_reduce(v);
    c->output->print(&c->out, &view, v);
    value_free(v);
    return EXIT_DONE;
}

int run_explain(struct cli *c, const struct invocation *in)
{
    const char *path = argument(in, 0);
    const struct kind_info *kind = NULL;
    const struct field *field = NULL;
    struct table t = TABLE_INIT;
    struct buf b = BUF_INIT;
    struct err e;

    project_detect_quietly(c);
    if (explained_path(c, path, &kind, &field, &e) < 0)
        return cli_fail(c, &e);
    if (!c->output->is_for_people)
        return explain_as_data(c, kind, field);
    if (kind && !field && c->project[0])
        return explain_in_project(c, kind);
    if (path) {
        if (schema_explain(path, &b, &e) < 0)
            return cli_fail(c, &e);
        fwrite(b.p, 1, b.n, c->out.f);
        buf_done(&b);
        return EXIT_DONE;
    }
    table_add_column(&t, "KIND", false, false);
    table_add_column(&t, "DESCRIPTION", false, false);
    for (enum kind k = 0; k < KIND_COUNT; k++) {
        if (!is_explained(c, k))
            continue;
        table_printf(&t, STYLE_PLAIN, "%s%s%s", schema_kinds[k].name,
            schema_kinds[k].alias ? ", " : "", schema_kinds[k].alias ? schema_kinds[k].alias : "");
        table_add(&t, STYLE_PLAIN, schema_kinds[k].help);
    }
    table_print(&t, &c->out, true, 0);
    table_done(&t);
    return EXIT_DONE;
}

/* The agent's version is told where there is an agent; karctl's own always. */
int run_version(struct cli *c, const struct invocation *in)
{
    struct value *v = value_map();
    static const struct view view = {0};
    struct client client;
    struct answer a = {0};
    struct err e;
    const char *agent = NULL;

    if (!given(in, O_VERSION) && cli_client(c, &client, &e) == 0) {
        if (client_call(&client, "agent.info", NULL, CLIENT_WAIT_MS, &a, &e) == 0)
            agent = value_get_text(a.result, "version");
        client_close(&client);
    }
    value_set_text(v, "karctl", c->version);
    value_set_text(v, "kard", agent);
    if (!c->output->is_for_people) {
        c->output->print(&c->out, &view, v);
    } else {
        value_make_printable(v);
        screen_printf(&c->out, "karctl %s\n", c->version);
        if (agent)
            screen_printf(&c->out, "kard %s\n", value_get_text(v, "kard"));
        else if (!given(in, O_VERSION))
            screen_printf(&c->out, "kard does not respond on %s\n",
                c->remote.urls ? "any of the servers" : c->socket);
    }
    answer_done(&a);
    value_free(v);
    return EXIT_DONE;
}

/* `karctl help vlan create`: for those who do not know --help yet. */
int run_help(struct cli *c, const struct invocation *in)
{
    const struct command *of = command_root();
    char path[COMMAND_PATH] = "";

    for (size_t i = 0; i < in->arguments.n; i++) {
        const struct command *child = command_child(of, in->arguments.v[i]);
        size_t n = strlen(path);
        struct err e;
        if (!child) {
            err_set(&e, ERR_USAGE,
                what("karctl%s%s has no command %s", *path ? " " : "", path, in->arguments.v[i]),
                NULL, fix("karctl%s%s --help", *path ? " " : "", path));
            return cli_fail(c, &e);
        }
        of = child;
        snprintf(path + n, sizeof(path) - n, "%s%s", n ? " " : "", child->name);
    }
    return help_print(&c->out, of, path);
}

int run_completion(struct cli *c, const struct invocation *in)
{
    const char *script = completion_script(argument(in, 0));
    struct err e;

    if (!script) {
        err_set(&e, ERR_USAGE, what("there is no completion for %s", argument(in, 0)),
            "the supported shells are bash and zsh", fix("karctl completion bash"));
        return cli_fail(c, &e);
    }
    fputs(script, c->out.f);
    return EXIT_DONE;
}
