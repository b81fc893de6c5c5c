/* check.c: the checks of a drafted change that need the whole intent, and so are no rules, which
 * may run on a scope. See intent/project/request.h. */
#include <string.h>
#include <strings.h>

#include "base/mem.h"
#include "base/yield.h"
#include "intent/intent_inner.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/router.h"
#include "intent/kinds/router_peering.h"
#include "intent/project/permission.h"
#include "intent/project/quota.h"
#include "intent/project/request.h"
#include "intent/words.h"
#include "schema/action.h"

struct checking {
    struct project_request *q;
    struct map ops; /* by the IDs of existing objects */
    size_t doc;
    const struct object *was, *is; /* of the present operation; either may be NULL */
    const struct object *other;    /* found by a search */
    struct words adopted;
};

static struct err *add(struct checking *x, struct errs *l, const char *member, enum err_code code,
    const char *what_, const char *why_, const struct fix *fix_)
{
    struct err *e = errs_add(l);
    err_set(e, code, what_, why_, fix_);
    err_at(e, "/docs/%zu%s", x->doc, member);
    return e;
}

/* An existing object after the change; NULL: it is deleted. */
static const struct object *after(const struct checking *x, const struct object *o)
{
    const struct op *op = o ? map_get(&x->ops, o->id.b, ID_BYTES) : NULL;
    return !op ? o : op->type == OP_PUT ? op->object : NULL;
}

/* --- projects --------------------------------------------------------------------------------- */

static bool exists_after(const struct checking *x, enum kind kind, const char *name)
{
    const struct change *c = x->q->change;
    bool several = false;
    for (const struct op *op = c->ops; op < ARRAY_END(c->ops, c->ops_n); op++)
        if (op->type == OP_PUT && op->object->kind == kind && ifname_same(op->object->name, name))
            return true;
    return after(x, intent_find(x->q->in, kind, name, NULL, &several)) || several;
}

static void check_host_object(struct checking *x, const char *field, enum kind kind)
{
    const char *name = value_get_text(x->is->spec, field);
    const struct field *f = schema_field(schema_kinds[KIND_PROJECT].fields, field);
    if (!name || !schema_is_reference(f, name) || exists_after(x, kind, name) ||
        (x->was && value_equal(value_get(x->was->spec, field), value_get(x->is->spec, field))))
        return;
    add(x, x->q->errs, what("/spec/%s", field), ERR_REF_UNKNOWN,
        what("there is no %s %s", schema_kinds[kind].name, name),
        why("%s refers to it in the field %s", TITLE_OF(x->is), field),
        offer(fix("create the %s first, or in the same change", schema_kinds[kind].name),
            action_list(kind, NULL)));
}

static size_t list_members(
    const struct checking *x, const struct object *project, struct words *ret)
{
    struct project p = project_open(x->q->in, project);
    const struct members_of_project *members = project_members(&p);
    size_t n = 0;
    for (size_t i = 0; i < members->n; i++) {
        if (!object_is_in(after(x, members->v[i]), project->name))
            continue;
        words_add(ret, TITLE_OF(members->v[i]));
        n++;
    }
    project_close(&p);
    return n;
}

static void check_new_project(struct checking *x)
{
    const struct intent *in = x->q->in;
    struct words members = {0};
    bool several = false;
    const struct object *rival = intent_find(in, KIND_PROJECT, x->is->name, NULL, &several);
    if (after(x, rival) || several)
        add(x, x->q->errs, "/name", ERR_NAME_TAKEN, what("project %s exists", x->is->name),
            why("the name of a project is unique in the cluster, whatever its nodes"),
            offer(fix("choose another name, or change the nodes of that project"),
                action_list(KIND_PROJECT, NULL)));
    else if (intent_each(in, KIND_PROJECT, &(size_t){PROJECTS_MAX - 1}))
        add(x, x->q->errs, "", ERR_LIMIT, what("the cluster would have too many projects"),
            why("the limit is %d", PROJECTS_MAX),
            offer(fix("delete unused projects"), action_list(KIND_PROJECT, NULL)));
    else if (!rival && list_members(x, x->is, &members))
        add(x, x->q->warnings, "/name", ERR_CONFIRM_NEEDED,
            what("project %s gets the objects of a former project", x->is->name),
            why("%s still name a project of this name", words_text(&members)),
            fix("delete these objects first, unless the new project's tokens may have them"));
}

static void check_project(struct checking *x)
{
    struct words members = {0};
    if (x->is) {
        check_host_object(x, "vlan", KIND_VLAN);
        check_host_object(x, "exit", KIND_SWITCH);
    }
    if (!x->was)
        check_new_project(x);
    /* Of two projects with one name, the members belong to the one that the name means. */
    else if (!x->is && project_find(x->q->in, x->was->name) == x->was &&
             list_members(x, x->was, &members))
        add(x, x->q->errs, "", ERR_IN_USE, what("project %s is in use", x->was->name),
            why("the project has %s", words_text(&members)),
            offer(fix("delete its objects first, unset their project, or delete them too with "
                      "--with-members"),
                action_show(x->was)));
}

/* --- members ---------------------------------------------------------------------------------- */

static void note_outsider(void *ctx, const struct object *o)
{
    struct checking *x = ctx;
    const struct object *user = after(x, o);
    if (user && K_IN_PROJECT & 1u << user->kind && project_object_names(user, x->is) &&
        !object_is_in(user, object_project(x->is)) &&
        (o->kind != KIND_PORT || x->is->kind != KIND_OVERLAY ||
            port_overlay(x->q->in, o) == x->was))
        x->other = user;
}

static void check_transfer(struct checking *x)
{
    x->other = NULL;
    mentions_each_user(x->q->in, x->was->name, note_outsider, x);
    if (x->other)
        add(x, x->q->errs, "/spec/project", ERR_IN_USE,
            what("%s cannot change its project", TITLE_OF(x->was)),
            why("%s names it, and would not be in the same project", TITLE_OF(x->other)),
            offer(fix("give that object a firewall of its own, or change its project in the same "
                      "change"),
                action_show(x->other)));
    if (object_project(x->is))
        words_add(&x->adopted, TITLE_OF(x->was));
}

/* The member that has this stored name after the change; NULL: none. */
static const struct object *member_named(
    const struct checking *x, const struct object *project, const char *name)
{
    const struct object *found = NULL;
    bool exists = false, several = false;
    for (enum kind k = 0; !exists && k < KIND_COUNT; k++)
        exists = K_IN_PROJECT & 1u << k &&
                 (intent_find(x->q->in, k, name, NULL, &several) || several);
    if (!exists)
        return NULL; /* the usual case, without listing the members */
    struct project p = project_open(x->q->in, project);
    const struct members_of_project *members = project_members(&p);
    for (size_t i = 0; !found && i < members->n; i++) {
        const struct object *o = after(x, members->v[i]);
        found = object_is_in(o, p.name) && strcasecmp(o->name, name) == 0 ? o : NULL;
    }
    project_close(&p);
    return found;
}

/* An adopted `web` and a created PROJECT.web would have one short name. */
static void check_short_name(struct checking *x)
{
    const char *project = object_project(x->is), *rest = project_short_name(project, x->is->name);
    char qualified[QUALIFIED_BYTES];
    const struct object *holder = project_find(x->q->in, project);
    if (!holder || (object_is_in(x->was, project) && strcmp(x->was->name, x->is->name) == 0))
        return;
    const char *twin = rest == x->is->name ? project_qualify(project, rest, qualified) : rest;
    const struct object *found = member_named(x, holder, twin);
    if (found)
        add(x, x->q->errs, "/name", ERR_NAME_TAKEN,
            what("the name %s is taken in project %s", rest, project),
            why("%s has that name there", TITLE_OF(found)), fix("rename one of the two objects"));
}

static void warn_of_adoption(struct checking *x)
{
    add(x, x->q->warnings, "", ERR_CONFIRM_NEEDED, what("this change gives objects to a project"),
        why("its tokens can then change and delete %s", words_text(&x->adopted)),
        fix("check the list; the guests of these routers also lose their access to the hosts' "
            "networks"));
}

/* --- a request in a project ------------------------------------------------------------------- */

static const struct object *former_router(const struct intent *in, const struct object *was)
{
    return !was ? NULL : was->kind == KIND_PORT ? port_router(in, was) : overlay_router(in, was);
}

static void check_values(struct checking *x, const struct object *was, const struct object *is)
{
    struct project_request *q = x->q;
    const struct object *router = project_request_parent(q, is);
    if (is->kind == KIND_PORT)
        router = project_request_parent(q, router);
    project_values_check(q->scope.object, was, is,
        object_is_in(router, q->scope.name) ? router : NULL, former_router(q->in, was),
        what("/docs/%zu", x->doc), q->errs);
}

/* A member that the change does not edit can still get another router: along with its overlay, or
 * when another object takes its parent's name. */
static void check_unedited(struct checking *x)
{
    const struct members_of_project *members = project_members(&x->q->scope);
    bool has_public = false;
    for (size_t i = 0; i < members->n; i++) {
        const struct object *o = members->v[i];
        if (o->kind == KIND_ROUTER)
            has_public |= !router_exit_of(o).nat;
    }
    for (size_t i = 0; has_public && i < members->n; i++) {
        const struct object *o = members->v[i];
        if (after(x, o) == o && (K(OVERLAY) | K(PORT)) & 1u << o->kind)
            check_values(x, o, o);
    }
}

static void warn_of_left_peers(struct checking *x)
{
    const struct object *peer;
    struct words left = {0};
    for (size_t i = 0; (peer = router_each_peer(x->q->in, x->was, &i));)
        if (project_request_leaves(x->q, peer) && router_lists_peer(x->is, peer->name) &&
            !router_lists_peer(peer, x->is->name))
            words_add(&left, peer->name);
    if (left.n > 0)
        add(x, x->q->warnings, "/to", ERR_IN_USE,
            what("renaming %s ends its peering with %s", TITLE_OF(x->was), words_text(&left)),
            why("a project cannot edit a peer's list, which has the former name"),
            fix("have the peer list the new name too, or ask the operator to rename the router, "
                "which keeps the peering"))
            ->origin = ORIGIN_PROJECT;
}

static void check_in_scope(struct checking *x)
{
    struct project_request *q = x->q;
    const char *project = q->scope.name;
    if ((x->was && !object_is_in(x->was, project)) || (x->is && !object_is_in(x->is, project))) {
        err_detail(
            add(x, q->errs, "", ERR_DENIED, "the change would edit an object outside the project",
                "an object of the operator depends on one that the change edits",
                fix("ask the operator to make this change")),
            "project");
        return;
    }
    if (!x->is)
        return;
    if (!x->was && project_short_name(project, x->is->name) == x->is->name) {
        project_refuse_name(q, x->is->name, x->doc);
        return;
    }
    if (x->was && x->was->kind == KIND_ROUTER && strcmp(x->was->name, x->is->name) != 0)
        warn_of_left_peers(x);
    check_values(x, x->was, x->is);
}

void project_request_check(struct project_request *q)
{
    const struct change *c = q->change;
    struct checking x = {q};
    for (const struct op *op = c->ops; op < ARRAY_END(c->ops, c->ops_n); op++) {
        if (!ID_IS_ZERO(&op->object->id))
            map_set(&x.ops, op->object->id.b, ID_BYTES, (void *)op);
        if (op->type == OP_PUT) /* also the edits that follow a rename */
            project_request_note(q, op->object);
    }
    for (const struct op *op = c->ops; op < ARRAY_END(c->ops, c->ops_n); op++) {
        yield();
        x.doc = (*q->doc_of_op)[op - c->ops];
        x.was = intent_get(q->in, &op->object->id);
        x.is = op->type == OP_PUT ? op->object : NULL;
        if (q->scope.object)
            check_in_scope(&x);
        else if (op->object->kind == KIND_PROJECT && (x.was || x.is))
            check_project(&x);
        else if (x.was && x.is && !object_is_in(x.is, object_project(x.was)))
            check_transfer(&x);
        if (object_project(x.is))
            check_short_name(&x);
    }
    x.doc = 0;
    if (x.adopted.n)
        warn_of_adoption(&x);
    if (q->scope.object && q->errs->n == 0)
        check_unedited(&x);
    if (q->scope.object && q->errs->n == 0)
        project_quota_check(&q->scope, c, q->errs);
    project_request_shows(q, 0);
    map_done(&x.ops);
}
