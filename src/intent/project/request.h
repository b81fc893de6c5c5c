/* request.h: the part that projects have in drafting a change. Pure.
 *
 *     project_request_enter            a request in a project: the stored forms of its names
 *     project_request_put              each object: its project, settings and permitted fields
 *     project_request_follow           the edits that follow from the others (follow.c)
 *     project_request_delete_members   of projects that are deleted with them (follow.c)
 *     project_request_check            what needs the whole intent, and the quotas (check.c)
 *
 * Errors and warnings are added to the lists, with the paths of their documents. */
#ifndef KAR_INTENT_PROJECT_REQUEST_H
#define KAR_INTENT_PROJECT_REQUEST_H

#include "intent/ledger/ledger.h"
#include "intent/project/project.h"

struct project_request {
    const struct intent *in;
    const struct ledger *ledger;
    struct change *change;
    size_t *const *doc_of_op;
    struct errs *errs, *warnings;
    bool undoes;          /* its documents are complete, and get nothing from a project */
    struct project scope; /* `object` NULL: the operator's request */

    /* Adds an edit of `live`, which it takes over, to the change. */
    void (*add_edit)(void *ctx, const struct object *live, struct object *edited, size_t doc);
    void (*add_deletion)(void *ctx, const struct object *live, size_t doc);
    /* Reports that an object of the change was edited in place. */
    void (*edited)(void *ctx, const struct object *live, const struct object *o);
    void *ctx;

    bool draws;           /* out: it has chosen an outside address */
    struct map puts;      /* the change's routers, overlays and projects, by kind and name */
    struct map addresses; /* the outside addresses of these routers */
};

void project_request_done(struct project_request *q);

/* For errors that name only the request and the project's objects as it sees them: marks those from
 * this index on as readable by the request's project. */
void project_request_shows(struct project_request *q, size_t from);

/* Puts the request into the project with this ID, unless that is zero. *ret_docs is then a copy of
 * the documents with stored names, the caller's. false: the request is refused. */
bool project_request_enter(struct project_request *q, const object_id *project,
    const struct value *docs, struct value **ret_docs);
/* false: `live` (may be NULL) is outside the request's project, and the document is refused. */
bool project_request_may_edit(struct project_request *q, const struct object *live, size_t doc);
/* Whether `live` keeps the former name of a renamed object, because the request's project may not
 * edit it. That is so for a peer: its consent would otherwise prevent the rename. */
bool project_request_leaves(const struct project_request *q, const struct object *live);
/* The spec to which a patch applies, the caller's. */
struct value *project_request_base(const struct project_request *q, const struct object *live);

struct project_document {
    size_t index;
    const struct object *live; /* NULL: it creates the object */
    bool patches, has_nodes;
};
/* Completes the normalised object of a document. false: it is refused. */
bool project_request_put(
    struct project_request *q, const struct project_document *doc, struct object *o);

/* Call it for each object that the change puts, which must then outlive the request. */
void project_request_note(struct project_request *q, const struct object *o);

void project_request_follow(struct project_request *q);
/* 1: the document deletes a project with its members; 0: it does not. Errors: ERR_FIELD_CONFLICT.
 */
int project_document_takes_members(const struct value *doc, struct err *e);
/* Deletes those members that the change neither edits nor releases, and removes their routers from
 * the lists of their peers. */
void project_request_delete_members(struct project_request *q, const struct value *docs);
/* Only if the request has no errors so far. */
void project_request_check(struct project_request *q);

/* --- for the files of this folder --- */

/* The router, overlay or project of this name, as the documents so far leave it; NULL: none. */
const struct object *project_request_find(
    const struct project_request *q, enum kind kind, const char *name, const struct object *by);
/* A port's overlay, or an overlay's router; NULL: none. */
const struct object *project_request_parent(
    const struct project_request *q, const struct object *o);
/* Gives a router of the project what its exit needs. false: no address is free. */
bool project_request_complete(struct project_request *q, const struct object *project,
    const struct project_document *doc, struct object *o);
/* Whether a field that a project may set has the name of `target`. */
bool project_object_names(const struct object *by, const struct object *target);
void project_refuse_name(struct project_request *q, const char *name, size_t doc);

#endif
