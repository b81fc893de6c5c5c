/* sentence.h: decides whether a project may read a sentence whose origin is unknown. Pure.
 *
 * Messages are written for the operator, and may name any object or address. A sentence is shown
 * only if each of its words is known to be harmless: ordinary text, a number, a node, or something
 * that the project has or has sent. The name of a host's interface can pass for ordinary
 * text, so a message that may have one needs the origin ORIGIN_OUTSIDE (base/err.h).
 *
 * Addresses after "such as" are examples. Those in a sentence about a tunnel or an underlay are the
 * hosts', even if the project has the same ones or has guessed them.
 */
#ifndef KAR_INTENT_PROJECT_SENTENCE_H
#define KAR_INTENT_PROJECT_SENTENCE_H

#include "intent/project/project.h"

enum { PROJECT_WORDS_MAX = 1 << 16 };

/* Adds the words of all texts and keys in `v` to a set, up to PROJECT_WORDS_MAX. */
void project_words_add(struct map *words, const struct value *v);

struct project_reader {
    struct project project;
    struct map *known; /* words that the request or the reply so far contains; not owned */
    bool knows_members;
};

/* The text with short names, the caller's. */
struct value *project_shorten(const struct project_reader *r, const char *text);
/* The same if all its words are harmless; else NULL. */
struct value *project_sentence(struct project_reader *r, const char *text);

#endif
