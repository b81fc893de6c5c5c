/* view_change.h: the pieces of a change's report that `apply` prints as they come. */
#ifndef KAR_CLI_VIEWS_VIEW_CHANGE_H
#define KAR_CLI_VIEWS_VIEW_CHANGE_H

#include "cli/views/view.h"

void plan_head_print(struct screen *s, const struct value *plan);
void documents_print(struct screen *s, const struct value *docs);
/* How many documents would create, change or delete something. */
size_t documents_differing(const struct value *docs);
void warnings_print(struct screen *s, const struct value *warnings);
/* What each node of a plan has to say of it, which asks for no consent. */
void notes_print(struct screen *s, const struct value *nodes);
/* " n1 ✓ active  0.04s" of {node, state, elapsed_ms, reason?}. */
void node_line_print(struct screen *s, const struct value *node, unsigned name_width);
/* The same, and below it the causes of the objects that are not active, each once with its objects.
 * `explained` (a map; may be NULL) records every why and fix, so that other nodes do not repeat it.
 */
void node_result_print(
    struct screen *s, const struct value *node, unsigned name_width, struct value *explained);
unsigned node_name_width(const struct value *nodes);
/* The addresses that the ports of a change give their guests. */
void guests_print(struct screen *s, const struct value *guests);
bool state_is_failure(const char *state);
/* The objects that are not active, grouped by their cause. `explained` may be NULL. */
void unfinished_print(struct screen *s, const struct value *objects, struct value *explained);

#endif
