/* settings.h: the settings that a project gives to its members: nodes, underlay, exit and limits.
 * Pure.
 *
 * They are copied into the members, so that rendering never reads a project. A member follows a
 * change of the project while it has the project's value, except for its underlay. */
#ifndef KAR_INTENT_PROJECT_SETTINGS_H
#define KAR_INTENT_PROJECT_SETTINGS_H

#include "intent/project/project.h"

/* Whether the prefix lies within one of the project's `addresses`. */
bool project_has_addresses(const struct object *project, const struct prefix *p);
/* The subnet of an IP family on the exit switch, and in `ret_gateway` its gateway, or family 0.
 * false: the project has none. */
bool project_exit_subnet(
    const struct object *project, uint8_t family, struct prefix *ret, struct ip *ret_gateway);

/* Gives a new member the settings of a project, or of another member, unless it has its own. */
void project_settings_give(const struct object *model, struct object *o);
/* For a document that replaces `live`: keeps the project's settings that it omits. */
void project_settings_keep(
    const struct object *project, const struct object *live, struct object *o);
/* Edits a member for a change of its project. Returns whether the member has changed. */
bool project_settings_follow(const struct object *was, const struct object *is, struct object *o);
/* Completes a router after any of these: it gets what its new exit needs, and loses what its former
 * one needed. `live` may be NULL. */
void project_router_complete(
    const struct object *project, const struct object *live, struct object *router);

typedef bool (*address_is_taken_fn)(void *ctx, const struct ip *ip);
/* Gives a router on the project's exit switch its outside addresses, unless it has any. Returns 1
 * if it did, 0 if none is needed, or -ERR_ADDRESS_TAKEN. */
int project_router_address(const struct object *project, struct object *router,
    address_is_taken_fn is_taken, void *ctx, struct err *e);

#endif
