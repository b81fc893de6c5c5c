/* settings.c: see intent/project/settings.h. */
#include "intent/project/settings.h"

#include <string.h>

#include "base/ip_step.h"
#include "intent/kinds/router.h"
#include "schema/action.h"

enum { CANDIDATES_MAX = 65536 }; /* of one prefix; far above the routers of a cluster */

static const struct setting {
    enum kind kind;
    const char *field;
    const char *rival; /* a field that a member may have instead */
    bool is_of_exit;   /* only for routers that have the project's exit */
    bool is_fixed;     /* at the member's creation */
} settings[] = {
    {KIND_OVERLAY, "vlan", "underlay", .is_fixed = true},
    {KIND_OVERLAY, "underlay", "vlan", .is_fixed = true},
    {KIND_OVERLAY, "encrypt"},
    {KIND_ROUTER, "exit_nodes", .is_of_exit = true},
    {KIND_ROUTER, "gateway", .is_of_exit = true},
    {KIND_ROUTER, "exit"},
    {KIND_ROUTER, "connections_max"},
    {KIND_PORT, "rate_mbit"},
};

static bool same(const struct value *a, const struct value *b)
{
    return a && b ? value_equal(a, b) : a == b;
}

static void copy_field(struct object *o, const char *field, const struct value *v)
{
    value_set(o->spec, field, v ? value_clone(v) : NULL);
}

static bool each_prefix(const struct object *o, const char *field, size_t *i, struct prefix *ret)
{
    const struct value *list = value_get(o->spec, field);
    while (value_is(list, VALUE_LIST) && *i < list->n) {
        const struct value *v = list->v[(*i)++];
        if (value_is(v, VALUE_TEXT) && prefix_parse(v->s, ret) == 0)
            return true;
    }
    return false;
}

/* --- addresses -------------------------------------------------------------------------------- */

bool project_has_addresses(const struct object *project, const struct prefix *p)
{
    struct prefix own;
    for (size_t i = 0; each_prefix(project, "addresses", &i, &own);)
        if (own.len <= p->len && prefix_contains(&own, &p->ip))
            return true;
    return false;
}

bool project_exit_subnet(
    const struct object *project, uint8_t family, struct prefix *ret, struct ip *ret_gateway)
{
    bool has_gateways = value_get(project->spec, "gateway") != NULL;
    struct prefix p;
    for (size_t i = 0; each_prefix(project, has_gateways ? "gateway" : "addresses", &i, &p);) {
        if (p.ip.family != family)
            continue;
        *ret_gateway = has_gateways ? p.ip : (struct ip){0};
        *ret = prefix_network(&p);
        return true;
    }
    return false;
}

static bool free_address(const struct object *project, const struct prefix *subnet,
    const struct ip *gateway, address_is_taken_fn is_taken, void *ctx, struct ip *ret)
{
    struct prefix own;
    for (size_t i = 0; each_prefix(project, "addresses", &i, &own);) {
        *ret = own.len < subnet->len ? subnet->ip : own.ip;
        for (size_t n = 0;
             n < CANDIDATES_MAX && prefix_contains(&own, ret) && prefix_contains(subnet, ret);
             n++, ip_step(ret, true)) {
            bool is_anycast = ret->family == 6 && ip_cmp(ret, &subnet->ip) == 0;
            if (!is_anycast && !prefix_is_edge(subnet, ret) && ip_cmp(ret, gateway) != 0 &&
                !is_taken(ctx, ret))
                return true;
        }
    }
    return false;
}

static bool has_project_exit(const struct object *project, const struct object *router)
{
    return router && value_get(project->spec, "exit") &&
           same(value_get(project->spec, "exit"), value_get(router->spec, "exit"));
}

int project_router_address(const struct object *project, struct object *router,
    address_is_taken_fn is_taken, void *ctx, struct err *e)
{
    struct prefix subnet, address;
    struct ip gateway;
    if (router->kind != KIND_ROUTER || !has_project_exit(project, router) ||
        router_exit_of(router).type != EXIT_SWITCH || value_get(router->spec, "address"))
        return 0;
    struct value *list = value_set(router->spec, "address", value_list());
    for (uint8_t family = 4; family <= 6; family += 2) {
        if (!project_exit_subnet(project, family, &subnet, &gateway))
            continue;
        address.len = subnet.len;
        if (!free_address(project, &subnet, &gateway, is_taken, ctx, &address.ip))
            return err_set(e, ERR_ADDRESS_TAKEN,
                what("project %s has no free IPv%u address for router %s", project->name, family,
                    router->name),
                why("a router with an exit switch needs one of the project's outside addresses"),
                offer(fix("set the router's exit to none, or ask the operator for more addresses"),
                    action_list(KIND_ROUTER, NULL)));
        value_add(list, value_text(prefix_format(&address, (char[PREFIX_TEXT]){0})));
    }
    if (list->n > 0)
        return 1;
    value_set(router->spec, "address", NULL); /* the router's rules report that */
    return 0;
}

/* --- settings --------------------------------------------------------------------------------- */

/* The project's value in the form that a member has. The caller's; NULL: unset. */
static struct value *member_value(const struct object *project, const char *field)
{
    const struct value *v = value_get(project->spec, field);
    struct prefix p;
    if (!v || strcmp(field, "gateway") != 0)
        return v ? value_clone(v) : NULL;
    struct value *list = value_list();
    for (size_t i = 0; each_prefix(project, field, &i, &p);)
        value_add(list, value_text(ip_format(&p.ip, (char[IP_TEXT]){0})));
    return list;
}

static bool has_project_value(
    const struct object *project, const struct object *o, const char *field)
{
    struct value *v = member_value(project, field);
    bool has = same(v, value_get(o->spec, field));
    value_free(v);
    return has;
}

static bool lacks(const struct object *o, const struct setting *s)
{
    return s->kind == o->kind && !value_get(o->spec, s->field) &&
           !(s->rival && value_get(o->spec, s->rival));
}

void project_settings_give(const struct object *model, struct object *o)
{
    for (const struct setting *s = settings; s < settings + ARRAY_LEN(settings); s++)
        if (lacks(o, s) && !s->is_of_exit)
            value_set(o->spec, s->field, member_value(model, s->field));
}

void project_settings_keep(
    const struct object *project, const struct object *live, struct object *o)
{
    for (const struct setting *s = settings; s < settings + ARRAY_LEN(settings); s++)
        if (lacks(o, s) && (s->is_fixed || has_project_value(project, live, s->field)))
            copy_field(o, s->field, value_get(live->spec, s->field));
    if (o->kind == KIND_ROUTER && !value_get(o->spec, "address") &&
        same(value_get(live->spec, "exit"), value_get(o->spec, "exit")))
        copy_field(o, "address", value_get(live->spec, "address"));
}

/* The router's addresses keep the length of the exit's subnet. */
static void lengths_follow(const struct object *was, const struct object *is, struct object *router)
{
    struct value *list = value_list();
    struct prefix p, before, after;
    struct ip gateway;
    for (size_t i = 0; each_prefix(router, "address", &i, &p);) {
        if (project_exit_subnet(was, p.ip.family, &before, &gateway) && before.len == p.len &&
            project_exit_subnet(is, p.ip.family, &after, &gateway))
            p.len = after.len;
        value_add(list, value_text(prefix_format(&p, (char[PREFIX_TEXT]){0})));
    }
    copy_field(router, "address", list->n ? list : NULL);
    value_free(list);
}

bool project_settings_follow(const struct object *was, const struct object *is, struct object *o)
{
    struct object *before = object_clone(o);
    bool has_exit = o->kind == KIND_ROUTER && has_project_exit(was, o);
    for (const struct setting *s = settings; s < settings + ARRAY_LEN(settings); s++)
        if (s->kind == o->kind && !s->is_fixed && has_project_value(was, before, s->field) &&
            (has_exit || !(s->is_of_exit || strcmp(s->field, "exit") == 0)))
            value_set(o->spec, s->field, member_value(is, s->field));
    if (has_exit && router_exit_of(o).type == EXIT_SWITCH)
        lengths_follow(was, is, o);
    if ((K(ROUTER) | K(OVERLAY)) & 1u << o->kind && nodes_equal(&was->nodes, &o->nodes)) {
        nodes_done(&o->nodes);
        nodes_copy(&o->nodes, &is->nodes);
    }
    bool changed = !value_equal(before->spec, o->spec) || !nodes_equal(&before->nodes, &o->nodes);
    object_free(before);
    return changed;
}

void project_router_complete(
    const struct object *project, const struct object *live, struct object *router)
{
    static const char *const of_exit[] = {"exit_nodes", "gateway", "address", "nat", "announce"};
    if (router->kind != KIND_ROUTER)
        return;
    if (!value_get(router->spec, "host_networks"))
        value_set_text(router->spec, "host_networks", "block");
    if (live && same(value_get(live->spec, "exit"), value_get(router->spec, "exit")))
        return;
    for (size_t i = 0; live && i < ARRAY_LEN(of_exit); i++) {
        /* Addresses stay when the same network gets another switch. */
        bool stays = router_exit_of(router).type == EXIT_SWITCH;
        if (!stays && same(value_get(live->spec, of_exit[i]), value_get(router->spec, of_exit[i])))
            value_set(router->spec, of_exit[i], NULL);
    }
    for (const struct setting *s = settings; s < settings + ARRAY_LEN(settings); s++)
        if (s->is_of_exit && lacks(router, s) && has_project_exit(project, router))
            value_set(router->spec, s->field, member_value(project, s->field));
}
