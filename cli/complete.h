/* complete.h: shell completion, from the command tree and the existing objects.
 *
 * The shell scripts pass the words to `karctl __complete` and show its output, one candidate per
 * line as "text<TAB>help". A first line ":files" selects the shell's own file completion. */
#ifndef KAR_CLI_COMPLETE_H
#define KAR_CLI_COMPLETE_H

#include "cli/command.h"

struct candidates {
    struct candidate {
        char *text, *help; /* owned; help may be NULL */
    } * v;
    size_t n, cap;
    const char *prefix;  /* what is there of the word; others are not taken */
    const char *before;  /* goes before each text ("--tag="), or "" */
    const char *project; /* in which the command would run; NULL: none */
    bool files;          /* the word is a file's name */
};

/* Takes the candidate if it begins as the word does. */
void candidates_add(struct candidates *c, const char *text, const char *help);
void candidates_done(struct candidates *c);

/* Names that only kard knows: objects (kind), nodes (OF_NODE), changes (OF_CHANGE). NULL: none.
 * socket is what --socket says among the words, or NULL. */
struct live_names {
    void (*fill)(void *ctx, const char *socket, enum value_of of, const struct kind_info *kind,
        struct candidates *ret);
    void *ctx;
    const char *project; /* unless the words name one; may be NULL */
};

/* words[0..n-1] are what stands after "karctl"; the last one (maybe "") is to be completed. */
void complete(
    const char *const *words, size_t n, const struct live_names *live, struct candidates *ret);

/* "bash" or "zsh"; NULL for another shell. */
const char *completion_script(const char *shell);

#endif
