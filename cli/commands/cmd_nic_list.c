/* cmd_nic_list.c: `karctl nic list`. Only its own node knows a NIC, so --node all asks each one. */
#include "cli/commands/cmd_nic_list.h"

#include "cli/names.h"

/* Appends the node's NICs to `nics`. Returns an exit code. */
static int add_nics(struct cli *c, struct client *client, const char *node, struct value *nics)
{
    struct value *params = value_map();
    struct answer a = {0};
    struct err e;
    int code = EXIT_DONE;

    value_set_text(params, "node", node);
    if (client_call(client, "nic.list", params, CLIENT_WAIT_MS, &a, &e) < 0)
        code = cli_fail(c, &e);
    else if (a.error)
        code = cli_fail_answer(c, NULL, a.error);
    const struct value *list = value_get(a.result, "nics");
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
        value_add(nics, value_clone(list->v[i]));
    answer_done(&a);
    value_free(params);
    return code;
}

/* A node that does not answer fails the command, but does not hide the others. */
static int list_all(struct cli *c, struct client *client, const struct value *nodes)
{
    struct value *result = value_map(), *nics = value_set(result, "nics", value_list());
    int code = EXIT_DONE;

    for (size_t i = 0; value_is(nodes, VALUE_LIST) && i < nodes->n; i++) {
        int its = add_nics(c, client, value_get_text(nodes->v[i], "name"), nics);
        code = code == EXIT_DONE ? its : code;
    }
    cli_print(c, &view_nics, result);
    value_free(result);
    return code;
}

int run_nic_list(struct cli *c, const struct invocation *in)
{
    struct request r;
    struct client client;
    struct answer a = {0};
    struct err e;

    if (!names_all_nodes(given_text(in, O_NODE_FILTER)))
        return run_read(c, in);
    if (given(in, O_WATCH)) {
        err_set(&e, ERR_USAGE, "--watch cannot be combined with --node all", NULL,
            fix("name one node"));
        return cli_fail(c, &e);
    }
    int code = cli_open(c, in, &r, &client);
    if (code != EXIT_DONE)
        return code;
    value_set(r.params, "node", NULL);
    value_set_text(r.params, "kind", "node");
    if (client_call(&client, "object.list", r.params, CLIENT_WAIT_MS, &a, &e) < 0)
        code = cli_fail(c, &e);
    else if (a.error)
        code = cli_fail_answer(c, NULL, a.error);
    else
        code = list_all(c, &client, value_get(a.result, "objects"));
    answer_done(&a);
    client_close(&client);
    request_done(&r);
    return code;
}
