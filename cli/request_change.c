/* request_change.c: see request_change.h. Each is a shape that request.c knows, and a little more.
 */
#include "cli/request_change.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"

void build_rename(const struct invocation *in, struct request *r)
{
    struct invocation one = *in;
    bool cluster = in->command->kind->kind ==
                   KIND_CLUSTER; /* there is one: only its new name is typed */

    one.arguments.n = cluster ? 0 : 1;
    build_object(&one, r);
    value_set_text(value_get(r->params, "docs")->v[0], "to", argument(in, cluster ? 0 : 1));
}

/* "hv1:/etc/net.yaml": the same path on another host is another file. */
static char *source_of_path(const char *path)
{
    char host[256] = "", *real = realpath(path, NULL);

    gethostname(host, sizeof(host) - 1);
    char *source = mem_printf("%s:%s", host, real ? real : path);
    free(real);
    return source;
}

static void add_prune(struct value *docs, const char *source)
{
    for (size_t i = 0; i < docs->n; i++) {
        const char *op = value_get_text(docs->v[i], "op"),
                   *is = value_get_text(docs->v[i], "source");
        if (op && is && strcmp(op, "prune") == 0 && strcmp(is, source) == 0)
            return;
    }
    struct value *doc = value_add(docs, value_map());
    value_set_text(doc, "op", "prune");
    value_set_text(doc, "source", source);
}

/* Every document says what it belongs to; with --prune, one more for each of these. */
static void set_sources(const struct invocation *in, struct request *r)
{
    struct value *docs = value_get(r->params, "docs"), *prune = value_list();
    const char *label = given_text(in, O_LABEL);

    for (size_t i = 0; i < r->input.docs.n; i++) {
        const char *from = r->input.files.v[r->input.docs.v[i].file].from;
        char *source = label ? mem_strdup(label) : from ? source_of_path(from) : NULL;
        value_set_text(docs->v[i], "source", source);
        if (source)
            add_prune(prune, source);
        free(source);
    }
    if (given(in, O_PRUNE) && prune->n == 0)
        err_set(errs_add(&r->errs), ERR_USAGE, "--prune needs a label when reading standard input",
            "--prune deletes the objects that are no longer in the same file or label",
            fix("add --label NAME"));
    for (size_t i = 0; given(in, O_PRUNE) && i < prune->n; i++)
        value_add(docs, value_clone(prune->v[i]));
    value_free(prune);
}

void build_apply(const struct invocation *in, struct request *r)
{
    struct invocation all = *in;

    all.v = NULL;
    all.n = all.cap = 0;
    for (size_t i = 0; i < in->n; i++)
        VEC_PUSH(&all, in->v[i]);
    for (size_t i = 0; i < in->arguments.n; i++) {
        struct given file = {.option = &options[O_FILE], .text = in->arguments.v[i]};
        VEC_PUSH(&all, file);
    }
    build_files(&all, r);
    if (r->errs.n == 0)
        set_sources(in, r);
    free(all.v);
}
