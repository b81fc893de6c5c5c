/* actions_request.c: karctl's commands as requests to a simulated agent. */
#include "actions.h"
#include "cli/request.h"

enum { WORDS_MAX = 48, ANSWER_MS = 60000 };

struct cnode *request_node(struct cluster *c, const char **command)
{
    if (**command != '@')
        return &c->node[0];
    *command += strlen("@1 ");
    return &c->node[(*command)[-2] - '1'];
}

static struct value *request_new(const char *method, struct value *params)
{
    struct value *request = value_map();
    value_set_text(request, "method", method);
    value_set(request, "params", params);
    return request;
}

static struct value *request_of_call(struct cluster *c, char *rest)
{
    const char *method = strsep(&rest, " ");
    struct value *params = NULL;
    for (char *p = rest; p && *p; p++)
        if (*p == '\'')
            *p = '"';
    if (rest && value_from_json(rest, strlen(rest), &params, NULL) == 0)
        return request_new(method, params);
    cluster_fail(c, "the parameters of %s are not JSON", method);
    return NULL;
}

static struct value *request_of_words(struct cluster *c, const char *command, char *rest)
{
    char program[] = "karctl", *words[WORDS_MAX + 1] = {program};
    int n = 1;
    for (char *word; n < WORDS_MAX && (word = strsep(&rest, " "));)
        words[n++] = word;
    struct invocation in = {0};
    struct request r = {0};
    struct err e = {0};
    struct value *request = NULL;
    if (invocation_parse(n, words, &in, &e) < 0) {
        cluster_fail(c, "%s: %s", command, e.what);
    } else if (!in.command->build) { /* karctl answers it alone, as `explain` */
        request = request_new("agent.info", value_map());
    } else if (request_build(&in, NULL, &r) < 0) {
        cluster_fail(c, "%s: %s", command, r.errs.v[0].what);
    } else {
        if (r.wants_cluster)
            request_name_cluster(&r, "lab");
        request = request_new(r.method, value_clone(r.params));
    }
    request_done(&r);
    invocation_done(&in);
    return request;
}

struct value *request_of(struct cluster *c, const char *command)
{
    char *copy = mem_strdup(command);
    struct value *request = strncmp(copy, "call ", strlen("call ")) == 0
                                ? request_of_call(c, copy + strlen("call "))
                                : request_of_words(c, command, copy);
    free(copy);
    return request;
}

struct value *request_accept(struct value *request)
{
    for (const struct method *const *m = api_methods; request && *m; m++) {
        if (strcmp((*m)->name, value_get_text(request, "method")) != 0)
            continue;
        for (const struct method_param *p = (*m)->params; p->name; p++)
            if (strcmp(p->name, "yes") == 0)
                value_set_bool(value_get(request, "params"), "yes", true);
    }
    return request;
}

struct value *request_send(struct cnode *n, struct value *request)
{
    struct buf json = BUF_INIT;
    struct ccall k;
    if (!request)
        return NULL;
    value_to_json(value_get(request, "params"), 0, &json);
    cluster_say(n->c, "%s: %s %s", n->name, value_get_text(request, "method"), buf_cstr(&json));
    ccall_begin(&k, n, value_get_text(request, "method"), "%s", buf_cstr(&json));
    ccall_wait(&k, ANSWER_MS);
    struct value *answer = k.answer;
    k.answer = NULL;
    ccall_end(&k);
    buf_done(&json);
    value_free(request);
    return answer;
}
