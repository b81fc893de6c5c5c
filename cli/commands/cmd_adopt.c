/* cmd_adopt.c: adopt and release: an interface of another program becomes an object as it is, and
 * is given back.
 *
 *   adopt    nic.show ──> {kind, spec} ──> create, as any other change
 *   release  object.show ──> is it adopted? ──> delete, which leaves the interface there */
#include <string.h>

#include "cli/change.h"
#include "cli/cli.h"
#include "schema/action.h"

/* One question before the change itself. ret_result is the caller's. */
static int ask_first(
    struct cli *c, const char *method, struct value *params, struct value **ret_result)
{
    struct request r = {.method = method, .params = params};
    struct client client;
    struct answer a = {0};
    struct err e;
    int code = cli_connect(c, &r, &client);

    if (code != EXIT_DONE)
        return code;
    if (client_call(&client, method, params, CLIENT_WAIT_MS, &a, &e) < 0)
        code = cli_fail(c, &e);
    else if (a.error)
        code = cli_fail_answer(c, NULL, a.error);
    else
        *ret_result = value_clone(a.result);
    answer_done(&a);
    client_close(&client);
    return code;
}

/* The change itself, or with --dry-run its plan. */
static int make(struct cli *c, const struct invocation *in, struct request *r)
{
    struct client client;
    struct value *plan = NULL;
    int code;

    if (given(in, O_DRY_RUN)) {
        value_set(r->params, "wait", NULL);
        value_set(r->params, "timeout_ms", NULL);
        code = ask_first(c, "change.plan", r->params, &plan);
        if (code == EXIT_DONE)
            code = cli_print(c, &view_plan, plan);
        value_free(plan);
        return code;
    }
    code = cli_connect(c, r, &client);
    if (code != EXIT_DONE)
        return code;
    code = change_make(c, &client, r, SHOWN_NOTHING);
    client_close(&client);
    return code;
}

static struct value *first_document(const struct request *r)
{
    return value_get(r->params, "docs")->v[0];
}

/* The document's object or interface: {name, node?}, and its kind for who wants it. */
static struct value *named(const struct value *doc, bool with_kind)
{
    struct value *params = value_map();
    const char *node = value_get_text(doc, "node");

    if (with_kind)
        value_set_text(params, "kind", value_get_text(doc, "kind"));
    value_set_text(params, "name", value_get_text(doc, "name"));
    value_set_text(params, "node", node ? node : value_get_text(doc, "nodes"));
    return params;
}

static int take_spec(struct cli *c, struct value *doc, const struct value *nic)
{
    const struct value *adopt = value_get(nic, "adopt");
    const char *kind = value_get_text(doc, "kind"), *is = value_get_text(adopt, "kind");
    const char *name = value_get_text(doc, "name"), *type = value_get_text(nic, "type");
    struct err e;

    if (is && strcmp(is, kind) == 0) {
        value_set(doc, "spec", value_clone(value_get(adopt, "spec")));
        return EXIT_DONE;
    }
    err_set(&e, ERR_REF_KIND, what("%s cannot become a %s", name, kind),
        why("the interface is a %s", type ? type : "NIC"),
        is ? fix("karctl adopt %s %s", is, name)
           : fix("karctl nic list shows the bridges, bonds and VLANs that can be adopted"));
    return cli_fail(c, &e);
}

int run_adopt(struct cli *c, const struct invocation *in)
{
    struct request r;
    struct value *nic = NULL;
    int code = cli_build(c, in, &r);

    if (code == EXIT_DONE) {
        struct value *params = named(first_document(&r), false);
        code = ask_first(c, "nic.show", params, &nic);
        value_free(params);
    }
    if (code == EXIT_DONE)
        code = take_spec(c, first_document(&r), nic);
    if (code == EXIT_DONE)
        code = make(c, in, &r);
    value_free(nic);
    request_done(&r);
    return code;
}

static int check_adopted(struct cli *c, const struct value *doc, const struct value *object)
{
    const char *kind = value_get_text(doc, "kind"), *name = value_get_text(doc, "name");
    const char *node = value_get_text(doc, "node");
    enum kind id = schema_kind(kind)->kind;
    struct err e;

    if (value_get_bool(value_get(object, "spec"), "adopt", false))
        return EXIT_DONE;
    err_set(&e, ERR_REF_KIND, what("%s %s was not adopted", kind, name),
        why("kar created its interface, and deletes it with the object"),
        offer(fix("to keep the interface, mark it as adopted and release it; otherwise delete it"),
            action_field(
                action_document("mark-adopted", "set", id, name, node), "adopt", value_bool(true)),
            action_document("delete-created", "delete", id, name, node)));
    return cli_fail(c, &e);
}

int run_release(struct cli *c, const struct invocation *in)
{
    struct request r;
    struct value *object = NULL;
    int code = cli_build(c, in, &r);

    if (code == EXIT_DONE) {
        struct value *params = named(first_document(&r), true);
        code = ask_first(c, "object.show", params, &object);
        value_free(params);
    }
    if (code == EXIT_DONE)
        code = check_adopted(c, first_document(&r), object);
    if (code == EXIT_DONE)
        code = make(c, in, &r);
    value_free(object);
    request_done(&r);
    return code;
}
