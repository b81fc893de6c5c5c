/* cmd_api_token.c: `karctl api-token`: its commands, requests and views. */
#include <stdio.h>

#include "cli/cli.h"
#include "cli/kinds/kind.h"

enum { TOKEN_NAME_TEXT = 80 };

static const char *text_of(const struct value *v, const char *member)
{
    const char *text = value_get_text(v, member);
    return text ? text : "?";
}

static void print_warnings(struct screen *s, const struct value *result)
{
    const struct value *warnings = value_get(result, "warnings");
    for (size_t i = 0; value_is(warnings, VALUE_LIST) && i < warnings->n; i++) {
        screen_style(s, STYLE_WARN, "warning: ");
        screen_printf(s, "%s\n", reason_what(warnings->v[i]));
        reason_print(s, warnings->v[i], 2);
    }
}

/* Only the secret, for: karctl api-token create NAME >FILE */
static void print_created(struct screen *s, const struct value *result)
{
    screen_printf(s, "%s\n", text_of(result, "token"));
}

static void remark_created(struct screen *s, const struct value *result)
{
    const char *expires = value_get_text(result, "expires");
    const char *project = value_get_text(result, "project");
    screen_printf(s, "API token %s has %s access%s%s on every node until %s.\n",
        text_of(result, "name"), text_of(result, "role"), project ? " to project " : "",
        project ? project : "", expires ? expires : "it is revoked");
    screen_printf(s, "Store it now: it cannot be shown again.\n");
    print_warnings(s, result);
}

static const struct view view_created = {.print = print_created, .remark = remark_created};

/* As `revoke` takes it. */
static const char *full_name(const struct value *token, char ret[TOKEN_NAME_TEXT])
{
    const char *project = value_get_text(token, "project");
    snprintf(ret, TOKEN_NAME_TEXT, "%s%s%s", project ? project : "", project ? "/" : "",
        text_of(token, "name"));
    return ret;
}

static void cell_full_name(struct table *t, const struct row *r, const char *member)
{
    (void)member;
    table_add(t, STYLE_PLAIN, full_name(r->thing, (char[TOKEN_NAME_TEXT]){0}));
}

static void cell_expires(struct table *t, const struct row *r, const char *member)
{
    const char *expires = value_get_text(r->thing, member);
    table_add(t, STYLE_PLAIN, expires ? expires : "never");
}

static const struct column columns[] = {
    {"NAME", 0, cell_full_name, "name"},
    {"ID", 0, cell_text, "id"},
    {"ROLE", 0, cell_text, "role"},
    {"STATE", 0, cell_text, "state"},
    {"AGE", COL_RIGHT, cell_age, "created"},
    {"CREATED BY", 0, cell_text, "created_by"},
    {"ON", 0, cell_text, "node"},
    {"EXPIRES", 0, cell_expires, "expires"},
    {"REVOKED BY", COL_WIDE, cell_text, "revoked_by"},
    {NULL},
};

static const struct view view_list = {.noun = "API token",
    .nouns = "API tokens",
    .list = "tokens",
    .columns = columns,
    .is_polled = true};

static void print_revoked(struct screen *s, const struct value *result)
{
    const struct value *tokens = value_get(result, "tokens");
    size_t n = value_is(tokens, VALUE_LIST) ? tokens->n : 0;
    for (size_t i = 0; i < n; i++)
        screen_printf(s, "API token %s (%s) revoked\n",
            full_name(tokens->v[i], (char[TOKEN_NAME_TEXT]){0}), text_of(tokens->v[i], "id"));
    if (n == 0)
        screen_printf(s, "the API token is already revoked\n");
}

static const struct view view_revocation = {.print = print_revoked, .remark = print_warnings};

static void build_revoke(const struct invocation *in, struct request *r)
{
    value_set_text(r->params, "name", argument(in, 0));
    value_set_text(r->params, "message", given_text(in, O_MESSAGE));
}

static void build_create(const struct invocation *in, struct request *r)
{
    value_set_text(r->params, "name", argument(in, 0));
    value_set_text(r->params, "message", given_text(in, O_MESSAGE));
    value_set_text(r->params, "role", given_text(in, O_ROLE));
    if (given(in, O_API_EXPIRES))
        value_set_int(r->params, "expires_s", given_number(in, O_API_EXPIRES, 0) / 1000);
    if (given(in, O_FORCE))
        value_set_bool(r->params, "force", true);
}

const struct command api_token_commands[] = {
    {.name = "create",
        .in_project = true,
        .help = "create an API token and print its secret",
        .about = "The token is valid on every node. It signs a browser in to the web UI, and works "
                 "as a bearer token for the HTTP API and /metrics. The secret is shown only once. "
                 "With --project it is limited to that project.",
        .example = "karctl api-token create prometheus\n"
                   "karctl api-token create ann --role write --expires 90d\n"
                   "karctl api-token create ci --project acme --role write",
        .arguments = {{"NAME", OF_NEW_NAME}},
        .options = O_BIT(O_ROLE) | O_BIT(O_API_EXPIRES) | O_BIT(O_MESSAGE) | O_BIT(O_YES) |
                   O_BIT(O_FORCE) | READING,
        .run = run_read,
        .method = "api_token.create",
        .build = build_create,
        .view = &view_created},
    {.name = "list",
        .in_project = true,
        .help = "list the API tokens, without their secrets",
        .about = "Revoked and expired tokens are listed for 30 days.",
        .example = "karctl api-token list",
        .options = READING | O_BIT(O_WATCH),
        .run = run_read,
        .method = "api_token.list",
        .build = build_nothing,
        .view = &view_list},
    {.name = "revoke",
        .in_project = true,
        .help = "revoke an API token and end its sessions on every node",
        .about = "TOKEN is a name, PROJECT/NAME or an id. A revocation cannot be undone.",
        .example = "karctl api-token revoke prometheus",
        .arguments = {{"TOKEN", OF_TEXT}},
        .options = O_BIT(O_MESSAGE) | O_BIT(O_YES) | READING,
        .run = run_read,
        .method = "api_token.revoke",
        .build = build_revoke,
        .view = &view_revocation},
    {NULL},
};
