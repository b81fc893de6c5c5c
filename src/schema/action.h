/* action.h: the actions of a fix. An action is an API call: {id?, method, params}.
 *
 *     offer(fix("choose another uplink, or remove it from switch %s", name),
 *         action_set("free-uplink", holder, "uplink", NULL), action_nics(node))
 *
 * The advice is a whole sentence without commands or options, because the web UI shows it alone,
 * with a button for each action. karctl shows it followed by the actions as commands. Labels and
 * commands are derived from method and parameters (action_text.h), so they cannot disagree.
 *
 * An action that writes has an `id`, a stable name by which a test finds and runs it. Functions
 * take over the values that they are given, and return NULL for a NULL action or object. */
#ifndef KAR_SCHEMA_ACTION_H
#define KAR_SCHEMA_ACTION_H

#include "base/err.h"
#include "base/mem.h"
#include "schema/object.h"

enum { ACTIONS_MAX = 4 };

/* Adds actions to a fix and returns it. NULL actions are skipped, as are those that do not fit. A
 * destructive action comes last, and never first: if need be, one that shows its object precedes
 * it. */
#define offer(f, ...)                             \
    fix_offer(f, (struct value *[]){__VA_ARGS__}, \
        sizeof((struct value *[]){__VA_ARGS__}) / sizeof(void *))
struct fix *fix_offer(struct fix *f, struct value *const *actions, size_t n);

/* --- changes of objects --- */

/* Sets a field; a NULL value unsets it. */
struct value *action_set(
    const char *id, const struct object *o, const char *field, struct value *v);
/* The same for one node's value of a per-node field. */
struct value *action_set_on(
    const char *id, const struct object *o, const char *field, const char *node, struct value *v);
struct value *action_set_nodes(const char *id, const struct object *o, struct value *nodes);
struct value *action_create(const char *id, const struct object *o);
struct value *action_delete(const char *id, const struct object *o);
/* A document without an object at hand. op is "create", "set" or "delete". `node` may be NULL. */
struct value *action_document(
    const char *id, const char *op, enum kind kind, const char *name, const char *node);
/* Add to the action's last document: a field of its spec (NULL: unset), or a member ("nodes",
 * "to", "take"). */
struct value *action_field(struct value *action, const char *field, struct value *v);
struct value *action_member(struct value *action, const char *member, struct value *v);
/* The documents of both as one change, with the id of the first. */
struct value *action_then(struct value *first, struct value *second);
/* A value that the user has to supply, such as "ADDRESS/LENGTH". The web UI asks for it. */
struct value *action_input(const char *placeholder);

/* --- other methods; each needs a row in action_text.c --- */

/* With one parameter unless `text` is NULL. `id` is NULL for a method that only reads. */
struct value *action_call(const char *id, const char *method, const char *param, const char *text);
struct value *action_param(struct value *action, const char *param, struct value *v);
/* The refused request once more, with "yes", "force", "provisional", "lost" or "with_admitted". */
struct value *action_repeat(const char *param);

/* `node` and `field` may be NULL. */
struct value *action_list(enum kind kind, const char *node);
struct value *action_show(const struct object *o);
struct value *action_nics(const char *node);
struct value *action_nic(const char *name, const char *node);
struct value *action_explain(enum kind kind, const char *field);

/* --- as members of a value --- */

/* Sets `fix` and, if there are actions, `advice` and `actions`. `described`: with the members that
 * action_describe derives; agents leave them out between themselves. */
void fix_to_value(const struct fix *f, bool described, struct value *ret);
/* Reads these members from hostile input. Actions that are not understood are dropped. */
void fix_from_value(const struct value *v, struct fix *ret);

#endif
