/* hint.c: see hint.h. */
#include "cli/hint.h"

#include <stdlib.h>
#include <string.h>

#include "cli/request.h"

static const char PROGRAM[] = "karctl ";

/* The command that the first words name; NULL: none. */
static const struct command *command_at(const char *words)
{
    const struct command *c = command_root();

    for (;;) {
        size_t n = strspn(words, "abcdefghijklmnopqrstuvwxyz-");
        const struct command *child = command_child(c, what("%.*s", (int)n, words));
        if (!child)
            return c->run ? c : NULL;
        c = child;
        words += n + (words[n] == ' ');
    }
}

/* The list of projects is suggested when there is no such project. */
static bool needs_project(const struct command *c)
{
    return c->in_project && !(c->build == build_list && c->kind->kind == KIND_PROJECT);
}

char *hint_text(const struct screen *s, const char *text)
{
    struct buf b = BUF_INIT;

    for (const char *at; s->project && (at = strstr(text, PROGRAM));) {
        const struct command *c = command_at(at + strlen(PROGRAM));
        buf_add(&b, text, (size_t)(at - text));
        if (c && !needs_project(c) && s->project_from == PROJECT_FROM_VARIABLE)
            buf_add_str(&b, "KAR_PROJECT= ");
        buf_add_str(&b, PROGRAM);
        if (c && needs_project(c) && s->project_from == PROJECT_FROM_OPTION)
            buf_printf(&b, "--project %s ", s->project);
        text = at + strlen(PROGRAM);
    }
    buf_add_str(&b, text);
    return buf_take(&b);
}

void hint_print(struct screen *s, const char *text)
{
    char *hint = hint_text(s, text);

    screen_printf(s, "%s", hint);
    free(hint);
}
