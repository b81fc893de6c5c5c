/* action_text.h: the label and the karctl command of an action (action.h). Input may be hostile. */
#ifndef KAR_SCHEMA_ACTION_TEXT_H
#define KAR_SCHEMA_ACTION_TEXT_H

#include "schema/value.h"

/* Not a method of the API: the refused request is sent again, with the action's parameters. */
#define ACTION_REPEAT "repeat"

/* A copy of the action with `label`, `command` and, where they apply, `writes`, `destructive` and
 * `inputs`, the JSON pointers to the parameters that the user has to supply. NULL: the action has
 * no command. */
struct value *action_describe(const struct value *action);
bool action_is_destructive(const struct value *action);
bool action_document_deletes(const struct value *doc);

#endif
