/* project.c: the rules of projects and of their members. Those that need the whole configuration
 * are in intent/project/check.c. */
#include "intent/project/project.h"

#include <string.h>

#include "intent/kinds/guest_port.h"
#include "intent/kinds/router.h"
#include "intent/project/quota.h"
#include "intent/project/spec.h"
#include "rules/kinds/tenant.h"

/* --- projects --- */

static void rule_project_name(struct rules *r)
{
    const struct object *was = r->s->before, *is = r->s->after;
    if (is && !was && !project_name_is_valid(is->name))
        rule_refuse(r, "/name", ERR_NAME_INVALID, what("the project cannot be named %s", is->name),
            PROJECT_NAME_SYNTAX, fix("choose another name"));
    if (is && was && strcmp(is->name, was->name) != 0)
        rule_refuse(r, "/to", ERR_FIELD_IMMUTABLE, what("%s cannot be renamed", TITLE_OF(was)),
            why("the names of its objects and interfaces begin with its name"),
            fix("keep the name, and use the description for another one"));
}

static void check_quota(struct rules *r)
{
    const struct value *quota = value_get(r->o->spec, "quota");
    struct words names = {0};
    for (enum quota q = 0; q < QUOTAS; q++)
        words_add(&names, quota_name(q));
    for (size_t i = 0; value_is(quota, VALUE_MAP) && i < quota->n; i++)
        if (quota_named(quota->keys[i]) == QUOTAS)
            rule_refuse(r, "/spec/quota", ERR_FIELD_UNKNOWN,
                what("there is no quota %s", quota->keys[i]),
                why("the quotas are %s", words_text(&names)), fix("use one of these"));
}

static void need(struct rules *r, const char *field, const char *reason)
{
    if (!value_get(r->o->spec, field))
        rule_refuse(r, what("/spec/%s", field), ERR_FIELD_MISSING,
            what("%s has no %s", TITLE_OF(r->o), field), reason, fix("set %s", field));
}

static void forbid(struct rules *r, const char *field, const char *reason)
{
    if (value_get(r->o->spec, field))
        rule_refuse(r, what("/spec/%s", field), ERR_FIELD_CONFLICT,
            what("%s cannot have %s", TITLE_OF(r->o), field), reason, fix("unset %s", field));
}

static void check_exit(struct rules *r)
{
    const struct value *gateways = object_value(r->o, "gateway", NULL);
    const struct value *nodes = object_value(r->o, "exit_nodes", NULL);
    const char *exit = object_text(r->o, "exit", NULL);
    bool is_host = strcmp(exit, "host") == 0, is_none = strcmp(exit, "none") == 0;
    if (is_host || is_none) {
        forbid(r, "gateway", "only an exit switch has a gateway");
    } else {
        need(r, "addresses", "each router on an exit switch needs an outside address");
        need(r, "exit_nodes", "the outside address of a router is on one node at a time");
    }
    if (is_none)
        forbid(r, "exit_nodes", "the project has no exit");
    if (!is_host)
        forbid(r, "host_ports", "only routers with the exit host forward ports of the hosts");
    if (gateways && (gateways->n > 2 || (gateways->n == 2 && !strchr(gateways->v[0]->s, ':') ==
                                                                 !strchr(gateways->v[1]->s, ':'))))
        rule_refuse(r, "/spec/gateway", ERR_LIMIT,
            what("%s has too many values for gateway", TITLE_OF(r->o)),
            why("an exit has one gateway for each IP family"), fix("remove some of them"));
    for (size_t i = 0; nodes && i < nodes->n; i++)
        if (i >= ROUTER_EXIT_NODES_MAX || !intent_node(r->in, nodes->v[i]->s) ||
            !intent_on_node(r->in, r->o, nodes->v[i]->s))
            rule_refuse(r, what("/spec/exit_nodes/%zu", i), ERR_NODE_UNKNOWN,
                what("%s cannot be an exit node of %s", nodes->v[i]->s, TITLE_OF(r->o)),
                why("the exit nodes are up to %d of the project's nodes", ROUTER_EXIT_NODES_MAX),
                offer(fix("choose nodes of the project"), action_list(KIND_NODE, NULL)));
}

static void rule_project_fields(struct rules *r)
{
    if (value_get(r->o->spec, "vlan"))
        forbid(r, "underlay", "the project's overlays run over its VLAN");
    else if (!value_get(r->o->spec, "underlay"))
        need(r, "vlan", "the project's overlays need a VLAN, or else the field underlay");
    check_exit(r);
    check_quota(r);
}

/* --- members --- */

static const char *owner_text(const struct object *o, struct err_text *ret)
{
    return object_project(o) ? err_text_format(ret, "is in project %s", object_project(o))
                             : "has no project";
}

static const char *check_name(void *ctx, const struct field *f, unsigned kinds, const char *name)
{
    struct rules *r = ctx;
    const struct object *target = NULL;
    struct err_text texts[2];
    if (f->flags & FIELD_CONSENT)
        return NULL;
    if (r->o->kind == KIND_PORT && kinds & K(OVERLAY))
        target = port_overlay(r->in, r->o);
    for (enum kind k = 0; !target && f->type != F_TARGET && !(kinds & K(SWITCH)) && k < KIND_COUNT;
         k++)
        if (kinds & 1u << k)
            target = intent_find(r->in, k, name, NULL, NULL);
    if (target && !object_is_in(target, object_project(r->o)))
        rule_refuse(r, f->type == F_PEER ? "/spec" : what("/spec/%s", f->name), ERR_REF_KIND,
            what("%s cannot use %s", TITLE_OF(r->o), TITLE_OF(target)),
            why("the first %s, and the second %s", owner_text(r->o, &texts[0]),
                owner_text(target, &texts[1])),
            fix("use an object of the same project; a router takes its overlays and ports along "
                "when its project changes"));
    return NULL;
}

static void check_network(struct rules *r)
{
    const char *access = value_get_text(r->o->spec, "host_networks");
    const char *on = r->o->kind == KIND_PORT ? value_get_text(r->o->spec, "switch") : NULL;
    if (r->o->kind == KIND_OVERLAY && !overlay_is_routed(r->o))
        rule_refuse(r, "/spec/router", ERR_FIELD_MISSING, what("%s has no router", TITLE_OF(r->o)),
            why("in a project, every overlay belongs to a router"),
            offer(fix("set the overlay's router"), action_list(KIND_ROUTER, NULL)));
    if (r->o->kind == KIND_PORT && !port_overlay(r->in, r->o))
        rule_refuse(r, "/spec/switch", on ? ERR_REF_UNKNOWN : ERR_FIELD_MISSING,
            what("there is no overlay %s%sfor %s", on ? on : "", on ? " " : "", TITLE_OF(r->o)),
            why("in a project, a port is attached to an overlay that is on the port's nodes"),
            offer(fix("choose an overlay of the project, and one of its nodes"),
                action_list(KIND_OVERLAY, NULL)));
    if (access && strcmp(access, "block") != 0)
        rule_refuse(r, "/spec/host_networks", ERR_FIELD_CONFLICT,
            what("%s cannot reach the hosts' networks", TITLE_OF(r->o)),
            why("the router is in project %s", object_project(r->o)),
            fix("keep host_networks at block, or take the router out of the project"));
}

static void rule_project_member(struct rules *r)
{
    const char *project = object_project(r->o);
    project_each_name(r->o->kind, r->o->spec, check_name, r);
    if (!project)
        return;
    if (!project_find(r->in, project))
        rule_refuse(r, "/spec/project", ERR_REF_UNKNOWN, what("there is no project %s", project),
            why("%s refers to it in the field project", TITLE_OF(r->o)),
            offer(fix("create the project first, or in the same change"),
                action_list(KIND_PROJECT, NULL)));
    check_network(r);
}

/* The guest would get into a network that is not its project's. */
bool project_member_strays(
    const struct judge *j, const struct object *o, const char *parent, struct verdict *v)
{
    const char *project = object_project(o);
    if (!project || object_is_in(parent ? site_maker(j->site, parent) : NULL, project))
        return false;
    v->is_local = true;
    return judge_keeps_out(v, VERDICT_BLOCKED, ERR_REF_UNKNOWN,
        what("%s has no %s on %s", TITLE_OF(o), o->kind == KIND_PORT ? "overlay" : "router",
            j->site->node),
        why("%s is not on that node, or is no longer in project %s", parent ? parent : "its parent",
            project),
        offer(fix("attach it to another one of the project, or delete it"),
            action_show(TARGET_OF(j->in, o)), judge_delete(j, o)));
}

/* --- the kind --- */

static void takes_of_project(struct site *s, const struct object *o)
{
    site_add_take(s, o, TAKE_NAME, TAKE_ITSELF, "/name", what("project %s", o->name));
}

/* clang-format off */
static const struct rule rows[] = {
    {"project-name", RULE_CHANGE, K(PROJECT), rule_project_name,
        .refuses = "the project cannot be named …\n… cannot be renamed",
        .why = "the name of a project is the prefix of its objects' names"},
    {"project-fields", RULE_OBJECT, K(PROJECT), rule_project_fields, .merge = MERGE_STATE,
        .refuses = "… has no …\n… cannot have …\n… has too many values for gateway\n"
                   "… cannot be an exit node of …\nthere is no quota …",
        .why = "a project has one underlay; an exit switch needs `addresses` and `exit_nodes`, and `host_ports` "
               "needs `exit: host`"},
    {"project-member", RULE_OBJECT, K_IN_PROJECT, rule_project_member, .merge = MERGE_AUDIT,
        .refuses = "there is no project …\n… cannot use …\n… has no router\nthere is no overlay …\n"
                   "… cannot reach the hosts' networks",
        .why = "objects name only objects of the same project; its ports are attached to its overlays, these to "
               "its routers, and those block the hosts' networks"},
};
/* clang-format on */

const struct kind_rules rules_of_project = {
    .takes = takes_of_project,
    .rows = RULE_ROWS(rows),
};
