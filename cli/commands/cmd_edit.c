/* cmd_edit.c: an object as a text in the operator's editor.
 *
 *   show ──> editor ──> read ──> plan, shown ──> apply
 *              ^          └─ refused: the text is kept, and may be edited again
 *              └────────────────── "edit it again?" */
#include <stdlib.h>
#include <string.h>

#include "base/file.h"
#include "base/mem.h"
#include "cli/change.h"
#include "cli/commands/cmd_project.h"
#include "cli/editor.h"
#include "cli/errors.h"
#include "schema/codec/value_yaml.h"

/* What the operator may say of it: no state, and nothing that the agents write. */
static struct value *editable(const struct value *object)
{
    static const char *const members[] = {"kind", "name", "nodes", "spec"};
    struct value *doc = value_map();
    const char *name = value_get_text(object, "kind");
    const struct kind_info *kind = name ? schema_kind(name) : NULL;

    for (size_t i = 0; i < ARRAY_LEN(members); i++)
        if (value_get(object, members[i]) &&
            !(kind && kind->is_managed && strcmp(members[i], "nodes") == 0))
            value_set(doc, members[i], value_clone(value_get(object, members[i])));
    for (const struct field *f = kind ? kind->fields : NULL; f && f->name; f++)
        if (f->flags & FIELD_READ_ONLY)
            value_set(value_get(doc, "spec"), f->name, NULL);
    return doc;
}

static char *text_of(const struct cli *c, const struct value *object)
{
    struct value *doc = c->project[0] ? project_document(object) : editable(object);
    struct buf b = BUF_INIT;
    const char *kind = value_get_text(object, "kind");

    buf_printf(&b,
        "# Save and exit to preview the change. Exit without changes to cancel.\n# All fields: "
        "karctl explain %s\n",
        kind ? kind : "");
    value_to_yaml(doc, &b);
    value_free(doc);
    return buf_take(&b);
}

/* The edited document means this very object, at the revision that was shown. */
static void aim(struct value *doc, const struct value *object)
{
    const char *before = value_get_text(object, "name"), *after = value_get_text(doc, "name");
    const struct value *nodes = value_get(object, "nodes");

    if (before && after && strcmp(before, after) != 0) {
        value_set_text(doc, "to", after);
        value_set_text(doc, "name", before);
    }
    value_set_text(doc, "rev", value_get_text(object, "rev"));
    if (value_is(nodes, VALUE_LIST) && nodes->n == 1 && value_is(nodes->v[0], VALUE_TEXT))
        value_set_text(doc, "node", nodes->v[0]->s);
}

/* The file as a request. false: it is not one, which was said. */
static bool read_back(
    struct cli *c, const char *path, const struct value *object, struct request *r)
{
    struct value *docs = value_set(r->params, "docs", value_list());
    struct err e;

    /* What was accepted for an earlier text does not hold for this one. */
    r->warned = r->notified = false;
    value_set(r->params, "yes", r->yes ? value_bool(true) : NULL);
    input_done(&r->input);
    if (input_read(&r->input, path, c->in, docs, &r->errs) < 0) {
        errors_print(&c->err, &r->errs, &r->input);
        errs_done(&r->errs);
        return false;
    }
    if (docs->n != 1) {
        err_set(&e, ERR_USAGE, what("the text has %zu documents", docs->n),
            "only one object can be edited at a time",
            fix("for several objects: karctl apply -f FILE"));
        cli_fail(c, &e);
        return false;
    }
    aim(docs->v[0], object);
    return true;
}

static bool is_refused(int code)
{
    return code != EXIT_DONE && code != EXIT_DIFFERS && code != EXIT_TIMEOUT;
}

/* One round with the editor. ret_text: what it is to begin with next time; NULL: it is over. */
static int edit_once(struct cli *c, struct client *client, struct request *r,
    const struct value *object, char **text)
{
    char *path = NULL;
    struct buf edited = BUF_INIT;
    struct err e;
    int code = EXIT_REJECTED;

    if (editor_run(c->editor, *text, &path, &e) < 0 ||
        file_read(path, INPUT_BYTES_MAX, &edited, &e) < 0) {
        code = cli_fail(c, &e);
    } else if (strcmp(buf_cstr(&edited), *text) == 0) {
        screen_printf(&c->out, "nothing to change\n");
        code = EXIT_DONE;
    } else {
        if (read_back(c, path, object, r))
            code = change_make(c, client, r, SHOWN_ALL);
        if (is_refused(code) && cli_is_asked(c) && cli_ask(c, "edit it again?")) {
            editor_drop(path);
            free(*text);
            *text = buf_take(&edited);
            return code;
        }
        if (is_refused(code)) {
            screen_printf(&c->err, "your edits are saved in %s\n", path);
            free(path);
            path = NULL;
        }
    }
    editor_drop(path);
    buf_done(&edited);
    free(*text);
    *text = NULL;
    return code;
}

int run_edit(struct cli *c, const struct invocation *in)
{
    struct request r;
    struct client client;
    struct answer a = {0};
    struct err e;
    int code = cli_open(c, in, &r, &client);

    if (code != EXIT_DONE)
        return code;
    struct value *show = value_clone(value_get(r.params, "docs")->v[0]);
    value_set(show, "op", NULL);
    if (client_call(&client, "object.show", show, CLIENT_WAIT_MS, &a, &e) < 0)
        code = cli_fail(c, &e);
    else if (a.error)
        code = cli_fail_answer(c, &r, a.error);
    for (char *text = a.result ? text_of(c, a.result) : NULL; text;)
        code = edit_once(c, &client, &r, a.result, &text);
    value_free(show);
    answer_done(&a);
    client_close(&client);
    request_done(&r);
    return code;
}
