/* project.h: a project, its members, and their names (docs/adr/0079-projects.md). Pure.
 *
 * A member is an object whose field `project` names the project. The field alone decides ownership.
 * A member that was created in the project is stored as PROJECT.NAME, and an adopted one keeps its
 * name. Within the project both are known by their short name, which lacks that prefix. */
#ifndef KAR_INTENT_PROJECT_PROJECT_H
#define KAR_INTENT_PROJECT_PROJECT_H

#include "base/map.h"
#include "base/name.h"
#include "intent/intent.h"

enum {
    PROJECT_NAME_MAX = 24,
    PROJECT_NAME_BYTES = PROJECT_NAME_MAX + 1,
    PROJECTS_MAX = 4096,
    /* Of a qualified name. It has room for one that is too long, which the schema then refuses. */
    QUALIFIED_BYTES = PROJECT_NAME_BYTES + LONG_NAME_BYTES + 1,
};

#define PROJECT_NAME_SYNTAX \
    "a project's name starts with a letter, and has at most 24 characters from a-z 0-9 -"
bool project_name_is_valid(const char *name);

/* The name of the object's project; NULL: none. `o` may be NULL. */
const char *object_project(const struct object *o);
/* `project` NULL: whether it has none. false if `o` is NULL. */
bool object_is_in(const struct object *o, const char *project);
/* Points into `name`. `project` may be NULL. */
const char *project_short_name(const char *project, const char *name);
char *project_qualify(const char *project, const char *name, char ret[QUALIFIED_BYTES]);
/* The label under which a project's documents store their `source`. The caller's. */
char *project_source(const char *project, const char *source);
/* Whether the author of a change is a token of the project. */
bool project_is_author(const char *project, const char *author);

/* NULL: there is none, or concurrent changes have created several on different nodes. */
const struct object *project_find(const struct intent *in, const char *name);
/* NULL: it was deleted, or its name means another project. */
const struct object *project_with_id(const struct intent *in, const object_id *id);

struct members_of_project {
    const struct object **v;
    size_t n, cap;
};

/* Borrows from the intent. The members are listed on first use, without visiting other objects. */
struct project {
    const struct intent *in;
    const struct object *object;
    const char *name;
    bool has_members;
    struct members_of_project members;
    struct map by_short_name;
};

struct project project_open(const struct intent *in, const struct object *project);
void project_close(struct project *p);
/* In the order of intent_each. */
const struct members_of_project *project_members(struct project *p);
/* A member with this short name, of any kind and on any node; NULL: none. */
const struct object *project_member_named(struct project *p, const char *name);
/* The stored form of a short name: that of a member, or else the one that a new member would get.
 */
const char *project_full_name(struct project *p, const char *name, char ret[QUALIFIED_BYTES]);
/* The text by which an existing object is looked up for a short name or ID. It is the member's ID
 * if an object outside the project could be meant by the same name. `node` may be NULL. */
const char *project_lookup_name(struct project *p, enum kind kind, const char *name,
    const char *node, char ret[QUALIFIED_BYTES]);

#endif
