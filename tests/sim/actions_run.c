/* actions_run.c: runs the rows of actions.h. Prints "row ID" for each, and "offered ID" for each
 * action that writes in any answer. */
#include <stdio.h>

#include "actions.h"
#include "schema/action_text.h"

enum { PATIENCE_S = 60 }; /* of virtual time, for a finding to appear or to clear */

static struct {
    struct action_row *v;
    size_t n, cap;
} all;
static bool verbose;

void action_rows_add(const struct action_row *rows, size_t n)
{
    for (size_t i = 0; i < n; i++)
        VEC_PUSH(&all, rows[i]);
}

static bool is(const struct value *v, const char *member, const char *text)
{
    const char *its = value_get_text(v, member);
    return its && strcmp(its, text) == 0;
}

static void fail_with(struct cluster *c, const char *text, const struct value *answer)
{
    struct buf json = BUF_INIT;
    if (answer)
        value_to_json(answer, 0, &json);
    if (verbose && !c->failure[0])
        printf("%s\n", buf_cstr(&json));
    cluster_fail(c, "%s: %s", text, buf_cstr(&json));
    buf_done(&json);
}

/* Takes the request over. */
static void expect_success(struct cnode *n, struct value *request, const char *text)
{
    struct value *answer = request_send(n, request_accept(request));
    if (!value_get(answer, "result"))
        fail_with(n->c, what("%s fails", text), answer);
    value_free(answer);
}

void must(struct cluster *c, const char *command)
{
    struct cnode *n = request_node(c, &command);
    expect_success(n, request_of(c, command), command);
}

/* --- what holds of every answer --- */

static const char *id_of(const struct value *action, struct err_text *ret)
{
    if (is(action, "method", ACTION_REPEAT))
        return err_text_format(ret, "repeat-%s", value_get(action, "params")->keys[0]);
    return value_get_text(action, "id");
}

static void check_actions(struct cnode *n, const struct value *actions)
{
    struct err_text id;
    for (size_t i = 0; i < actions->n; i++) {
        const struct value *action = actions->v[i];
        const char *command = value_get_text(action, "command");
        if (!command || (i == 0 && value_get(action, "destructive"))) {
            fail_with(n->c, "an action has no command, or a destructive one is first", action);
        } else if (value_get(action, "writes")) {
            printf("offered %s\n", id_of(action, &id) ? id_of(action, &id) : "without-an-id");
        } else if (!value_get(action, "inputs") && !is(action, "method", "ping")) {
            expect_success(n, value_clone(action), command);
            expect_success(n, request_of(n->c, command + strlen("karctl ")), command);
        }
    }
}

static void check_answer(struct cnode *n, const struct value *v)
{
    const char *const shown[] = {"what", "why", value_get(v, "actions") ? "advice" : "fix"};
    for (size_t i = 0; i < ARRAY_LEN(shown); i++) {
        const char *text = value_get_text(v, shown[i]);
        bool of_host = text && (strstr(text, "ctl ") || strstr(text, "iptables"));
        if (text && (strstr(text, "karctl") || (strstr(text, " --") && !of_host)))
            fail_with(n->c, "a sentence names karctl or an option", v);
    }
    if (value_is(value_get(v, "actions"), VALUE_LIST))
        check_actions(n, value_get(v, "actions"));
    for (size_t i = 0; (value_is(v, VALUE_LIST) || value_is(v, VALUE_MAP)) && i < v->n; i++)
        check_answer(n, v->v[i]);
}

/* --- a row --- */

static const struct value *find_action(const struct value *v, const struct action_row *row)
{
    const struct value *actions = value_get(v, "actions"), *found = NULL;
    struct err_text text;
    for (size_t i = 0; value_is(actions, VALUE_LIST) && i < actions->n; i++) {
        const char *id = id_of(actions->v[i], &text);
        if (id && strcmp(id, row->id) == 0 && (!row->code || is(v, "code", row->code)))
            return actions->v[i];
    }
    for (size_t i = 0; !found && (value_is(v, VALUE_LIST) || value_is(v, VALUE_MAP)) && i < v->n;
         i++)
        found = find_action(v->v[i], row);
    return found;
}

/* Repeats a request that only reads until its answer offers the action, or until it does not. */
static struct value *ask(
    struct cnode *n, const char *command, const struct action_row *row, bool offers)
{
    struct value *request = request_of(n->c, command), *answer = NULL;
    bool writes = false;
    for (const struct method *const *m = api_methods; *m; m++)
        writes |= (*m)->writes && is(request, "method", (*m)->name);
    for (int s = 0; request && s < PATIENCE_S; s++) {
        value_free(answer);
        answer = request_send(
            n, offers ? value_clone(request) : request_accept(value_clone(request)));
        if (writes || (find_action(answer, row) != NULL) == offers)
            break;
        world_run(n->c, 1000);
    }
    value_free(request);
    return answer;
}

static struct value **at_pointer(struct value *v, const char *pointer)
{
    size_t n = strcspn(++pointer, "/");
    const char *key = what("%.*s", (int)n, pointer);
    size_t i = v->type == VALUE_LIST ? strtoul(key, NULL, 10) : 0;
    while (v->type == VALUE_MAP && strcmp(v->keys[i], key) != 0)
        i++;
    return pointer[n] ? at_pointer(v->v[i], pointer + n) : &v->v[i];
}

/* A copy with the row's inputs in its parameters and its command. */
static struct value *filled(
    struct cluster *c, const struct value *action, const struct action_row *row)
{
    struct value *copy = value_clone(action), *inputs = value_get(copy, "inputs");
    for (size_t i = 0; inputs && i < inputs->n; i++) {
        const char *text = i < ROW_INPUTS_MAX ? row->inputs[i] : NULL;
        if (!text) {
            fail_with(c, "the row has too few inputs", action);
            break;
        }
        struct value **slot = at_pointer(value_get(copy, "params"), inputs->v[i]->s);
        bool number = text[strspn(text, "0123456789")] == 0;
        value_free(*slot);
        *slot = number ? value_int(strtoll(text, NULL, 10)) : value_text(text);
    }
    struct value *described = action_describe(copy);
    value_free(copy);
    return described;
}

static void run_commands(struct cnode *n, const char *line)
{
    while (line) {
        const char *end = strstr(line, " && ");
        char *command = mem_strndup(line, end ? (size_t)(end - line) : strlen(line));
        expect_success(n, request_of(n->c, command + strlen("karctl ")), command);
        free(command);
        line = end ? end + strlen(" && ") : NULL;
    }
}

static void run_repeat(struct cnode *n, const char *command, const struct value *action, bool typed)
{
    const char *with_option = what("%s %s", command, value_get_text(action, "command"));
    bool by_option = typed && strncmp(command, "call ", strlen("call ")) != 0;
    struct value *request = request_of(n->c, by_option ? with_option : command);
    if (request && !by_option)
        value_merge_patch(value_get(request, "params"), value_get(action, "params"));
    expect_success(n, request, with_option);
}

static void follow(struct cnode *n, const char *command, const struct action_row *row,
    const struct value *action, bool typed)
{
    if (is(action, "method", ACTION_REPEAT)) {
        run_repeat(n, command, action, typed);
        return;
    }
    if (typed)
        run_commands(n, value_get_text(action, "command"));
    else
        expect_success(n, value_clone(action), value_get_text(action, "label"));
    if (row->replaces)
        return;
    world_run(n->c, 1000);
    struct value *again = ask(n, command, row, false);
    if (find_action(again, row))
        fail_with(n->c, "the complaint remains", again);
    if (row->then ? !is(value_get(again, "error"), "code", row->then) : !value_get(again, "result"))
        fail_with(n->c, "the repeated request has another result", again);
    check_answer(n, again);
    value_free(again);
}

static bool run_row(struct cluster *c, const struct action_row *row, bool typed)
{
    const char *command = row->ask;
    world_found(c, row->nodes ? row->nodes : 1, 1);
    world_rest(c);
    c->trace = verbose;
    for (size_t i = 0; i < ROW_SETUP_MAX && row->setup[i]; i++)
        must(c, row->setup[i]);
    world_run(c, 1000);
    if (row->prepare)
        row->prepare(c, c->node);
    struct cnode *n = request_node(c, &command);
    struct value *answer = ask(n, command, row, true);
    const struct value *offered = find_action(answer, row);
    struct value *action = offered ? filled(c, offered, row) : NULL;
    check_answer(n, answer);
    if (!action)
        fail_with(c, "the action is not offered", answer);
    if (!c->failure[0])
        follow(n, command, row, action, typed);
    if (!c->failure[0] && row->check)
        row->check(c, c->node);
    value_free(action);
    value_free(answer);
    c->trace = false;
    cluster_close(c);
    if (c->failure[0])
        printf(
            "FAILED  %s, by its %s: %s\n", row->id, typed ? "command" : "parameters", c->failure);
    return !c->failure[0];
}

int main(int argc, char **argv)
{
    static struct cluster c;
    unsigned passed = 0, failed = 0;
    crypto_init();
    verbose = argc > 1;
    for (const struct action_row *row = all.v; row < all.v + all.n; row++) {
        if (verbose && strcmp(argv[1], row->id) != 0)
            continue;
        bool good = run_row(&c, row, false) && run_row(&c, row, true);
        printf("row %s\n", row->id);
        passed += good;
        failed += !good;
    }
    printf("%u passed, %u failed\n", passed, failed);
    free(all.v);
    return failed || !passed;
}
