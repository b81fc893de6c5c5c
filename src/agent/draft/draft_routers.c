/* draft_routers.c: see draft/draft_routers.h. */
#include "agent/draft/draft_routers.h"

#include <stdlib.h>
#include <string.h>

#include "agent/draft/draft_pools.h"
#include "base/yield.h"
#include "intent/kinds/firewall.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/router_balancer.h"
#include "intent/kinds/router_exit.h"
#include "intent/kinds/router_peering.h"
#include "intent/project/project.h"
#include "intent/words.h"
#include "schema/action.h"
#include "schema/annotation.h"
#include "schema/target.h"

static bool has_entry(const struct object *router, const struct value *entry)
{
    const struct value *list = router ? value_get(router->spec, "forwards") : NULL;
    const struct field *f = schema_field(schema_kinds[KIND_ROUTER].fields, "forwards");
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
        if (settings_equal(f->fields, list->v[i], entry))
            return true;
    return false;
}

static struct value *entry_of(const struct object *router, const struct router_forward *f)
{
    return value_get(router->spec, "forwards")->v[f->index];
}

static bool is_inside(const struct object *router, const struct router_forward *f)
{
    return f->is_balanced && !balancer_entry_is_outside(router, entry_of(router, f));
}

static const char *target_text(
    const struct object *router, const struct router_forward *f, struct err_text *ret)
{
    if (!f->is_balanced)
        return value_get_text(entry_of(router, f), "to");
    if (!f->to_name[0])
        return err_text_format(
            ret, "%s", ip_port_format(&f->to, f->to_port, f->port, (char[IP_PORT_TEXT]){0}));
    return f->to_port == f->port ? f->to_name
                                 : err_text_format(ret, "%s:%u", f->to_name, f->to_port);
}

/* "TCP port 80 of acme (to web1:8080)" */
static const char *describe(
    const struct object *router, const struct router_forward *f, struct err_text *ret)
{
    return err_text_format(ret, "%s of %s (to %s)", FORWARD_TEXT(f), router->name,
        target_text(router, f, &(struct err_text){0}));
}
#define DESCRIBE(router, f) describe(router, f, &(struct err_text){0})

/* A router as it was before the change. */
struct former {
    const struct object *router; /* NULL: it is new */
    struct map targets;          /* target_key of each target of its load balancers */
};

static const char *target_key(
    const struct object *router, const struct router_forward *f, struct err_text *ret)
{
    return err_text_format(ret, "%d %u %s %s", is_inside(router, f), f->to.family, FORWARD_TEXT(f),
        target_text(router, f, &(struct err_text){0}));
}

/* `targets` is the caller's to release. */
static struct former former_of(const struct intent *before, const struct object *router)
{
    struct former x = {intent_get(before, &router->id), MAP_INIT};
    struct router_forward f;
    for (size_t i = 0; x.router && x.router != router && router_each_target(x.router, &i, &f);)
        if (f.is_balanced)
            map_set_str(
                &x.targets, target_key(x.router, &f, &(struct err_text){0}), (void *)before);
    return x;
}

/* The other targets of a load balancer are not new when one is added. */
static bool is_new(
    const struct former *x, const struct object *router, const struct router_forward *f)
{
    if (x->router == router)
        return false;
    return f->is_balanced ? !map_get_str(&x->targets, target_key(router, f, &(struct err_text){0}))
                          : !has_entry(x->router, entry_of(router, f));
}

/* --- renames --- */

static const struct op *op_on(const struct draft *d, const object_id *id)
{
    for (size_t i = 0; i < d->change->ops_n; i++)
        if (ID_EQ(&d->change->ops[i].object->id, id))
            return &d->change->ops[i];
    return NULL;
}

/* The text in the spec that names the port which `f` leads to; NULL: none. */
static struct value **target_slot(
    const struct object *router, const struct router_forward *f, const char *list)
{
    struct value *entry = entry_of(router, f);
    struct value *in = f->is_balanced ? value_get(entry, list) : entry;
    char name[LONG_NAME_BYTES];
    uint16_t number;
    for (size_t i = 0; in && i < in->n; i++)
        if (f->is_balanced ? value_is(in->v[i], VALUE_TEXT) &&
                                 target_name_parse(in->v[i]->s, f->port, name, &number) &&
                                 strcmp(name, f->to_name) == 0 && number == f->to_port
                           : strcmp(in->keys[i], "to") == 0)
            return &in->v[i];
    return NULL;
}

/* A target that the change itself writes has the new name already. The edits are collected first,
 * because two ports may swap their names. true: `edited` has changed. */
static bool rename_targets(
    const struct agent *a, const struct draft *d, const struct object *live, struct object *edited)
{
    struct former old = former_of(a->intent, edited);
    struct map renamed = MAP_INIT; /* a slot, as a pointer → its new text */
    struct router_forward f;
    struct value **slot, *text;
    const void *key;
    for (size_t i = 0; router_each_target(edited, &i, &f);) {
        const struct object *port = f.to_name[0] ? forward_port(a->intent, live, &f) : NULL;
        const struct op *op = port ? op_on(d, &port->id) : NULL;
        if (!op || op->type != OP_PUT || strcmp(op->object->name, port->name) == 0 ||
            is_new(&old, edited, &f) || !(slot = target_slot(edited, &f, "targets")))
            continue;
        struct value **both[] = {slot, f.is_balanced ? target_slot(edited, &f, "draining") : NULL};
        for (size_t k = 0; k < ARRAY_LEN(both) && (slot = both[k]); k++) {
            text = value_printf("%s%s", op->object->name, (*slot)->s + strlen(f.to_name));
            value_free(map_set(&renamed, &slot, sizeof(slot), text));
        }
    }
    for (size_t i = 0; map_each(&renamed, &i, &key, NULL, (void **)&text);) {
        memcpy(&slot, key, sizeof(slot));
        value_free(*slot);
        *slot = text;
    }
    bool any = renamed.n > 0;
    map_done(&renamed);
    map_done(&old.targets);
    return any;
}

static void follow(const struct agent *a, struct draft *d, const struct object *live, size_t doc)
{
    const struct op *op = op_on(d, &live->id);
    if (op) {
        if (op->type == OP_PUT && rename_targets(a, d, live, op->object))
            draft_answer_again(d, live, op->object, &(size_t){0});
        return;
    }
    struct object *copy = object_clone(live);
    if (rename_targets(a, d, live, copy))
        draft_add_edit(a, d, live, copy, doc);
    else
        object_free(copy);
}

void draft_routers_follow(const struct agent *a, struct draft *d)
{
    struct map done = MAP_INIT;
    for (size_t i = 0; i < d->change->ops_n; i++) {
        const struct object *o = d->change->ops[i].object, *was = intent_get(a->intent, &o->id);
        if (o->kind != KIND_PORT || !was || strcmp(was->name, o->name) == 0)
            continue;
        const struct object *router = port_router(a->intent, was);
        if (router && !map_set(&done, router->id.b, ID_BYTES, d))
            follow(a, d, router, d->doc_of_op[i]);
    }
    map_done(&done);
}

/* --- warnings --- */

struct findings {
    struct words closed, per_node; /* load balancers */
    struct words inherited, orphaned, reserved, dropped, absent_peers;
    const struct object *firewall; /* one that drops the first of `dropped` */
};

static bool rule_has_service(const struct firewall_rule *rule, const struct router_forward *f)
{
    const struct value *ports = f->type == FORWARD_TCP ? rule->tcp : rule->udp;
    struct uint_range range;
    if (rule->any_protocol || f->type == FORWARD_ADDRESS)
        return true;
    for (size_t i = 0; ports && firewall_each_range(ports, &i, &range);)
        if (forward_guest_port(f, f->port_last) >= range.first && f->to_port <= range.last)
            return true;
    return false;
}

/* Overlays and firewalls as peers stand for the tenant's own guests. */
static bool rule_has_outside_peer(const struct intent *in, const struct object *router,
    const struct firewall_rule *rule, uint8_t family)
{
    struct firewall_peer peer;
    struct prefix subnet;
    for (size_t i = 0; firewall_each_peer(in, rule, &i, &peer);) {
        if (peer.type == PEER_ANY)
            return true;
        if (peer.type != PEER_PREFIX || peer.prefix.ip.family != family)
            continue;
        const struct object *overlay = router_overlay_of(in, router, &peer.prefix.ip);
        if (!overlay || !overlay_subnet(overlay, family, &subnet) || peer.prefix.len < subnet.len)
            return true;
    }
    return false;
}

static bool rule_has_peer(const struct intent *in, const struct firewall_rule *rule, uint8_t family)
{
    struct firewall_peer peer;
    for (size_t i = 0; firewall_each_peer(in, rule, &i, &peer);)
        if (peer.type != PEER_PREFIX || peer.prefix.ip.family == family)
            return true;
    return false;
}

/* A firewall of the forward's port, if they admit none of its clients; else NULL. With `edits`,
 * only ports outside its scope count, and its firewalls replace those of `in`. */
static const struct object *dropping_firewall(const struct intent *in, const struct draft *edits,
    const struct object *router, const struct router_forward *f, bool inside)
{
    const struct object *port = forward_port(in, router, f);
    if (!port || (edits && intent_get(edits->before, &port->id)))
        return NULL;
    const struct port_firewalls l = port_firewalls_of(in, port);
    struct firewall_rule rule;
    for (size_t i = 0; i < l.n; i++) {
        const struct op *op = edits ? op_on(edits, &l.v[i]->id) : NULL;
        for (size_t k = 0; firewall_each_rule(op ? op->object : l.v[i], FIREWALL_IN, &k, &rule);)
            if (rule_has_service(&rule, f) &&
                (inside ? rule_has_peer(in, &rule, f->to.family)
                        : rule_has_outside_peer(in, router, &rule, f->to.family)))
                return NULL;
    }
    return l.n ? l.v[0] : NULL;
}

/* Notes the forwards that are dropped after the change, and were not before. */
static void compare_filters(const struct intent *before, const struct intent *after,
    const struct draft *edits, const struct object *router, struct findings *ret)
{
    struct former former = former_of(before, router);
    const struct object *old = former.router;
    struct router_forward f;
    for (size_t i = 0; router_each_target(router, &i, &f);) {
        yield();
        const bool inside = is_inside(router, &f);
        const struct object *firewall = dropping_firewall(after, edits, router, &f, inside);
        if (!firewall ||
            (!is_new(&former, router, &f) && dropping_firewall(before, NULL, old, &f, inside)))
            continue;
        words_add(&ret->dropped, DESCRIBE(router, &f));
        ret->firewall = ret->firewall ? ret->firewall : firewall;
    }
    map_done(&former.targets);
}

/* The scope of a firewall has only the networks that use it on this node. */
static void compare_filters_elsewhere(
    const struct agent *a, const struct draft *d, struct findings *ret)
{
    const struct object *router;
    const char *field = firewall_direction_field(FIREWALL_IN);
    bool edits_rules = false;
    for (size_t i = 0; d->before && i < d->change->ops_n; i++) {
        const struct op *op = &d->change->ops[i];
        const struct object *was = intent_get(d->before, &op->object->id);
        edits_rules |= op->type == OP_PUT && was && value_get(was->spec, field);
    }
    for (size_t i = 0; edits_rules && (router = intent_each(a->intent, KIND_ROUTER, &i));)
        compare_filters(a->intent, a->intent, d, router, ret);
}

static void compare_targets(const struct intent *before, const struct intent *after,
    const struct object *router, struct findings *ret)
{
    struct former former = former_of(before, router);
    const struct object *old = former.router;
    struct router_forward f;
    for (size_t i = 0; router_each_target(router, &i, &f);) {
        yield();
        bool is_added = is_new(&former, router, &f);
        const struct object *was = is_added ? NULL : forward_port(before, old, &f);
        const struct object *is = forward_port(after, router, &f);
        const struct object *its_past = is && !f.to_name[0] ? intent_get(before, &is->id) : NULL;
        /* The rules warn of an address outside the router's subnets. */
        if (!is && (was || (is_added && (f.to_name[0] || router_overlay_of(after, router, &f.to)))))
            words_add(&ret->orphaned, DESCRIBE(router, &f));
        /* They see only a router that the change edits. */
        if (!is && old == router && forward_target_reserved_by(after, router, &f) &&
            !forward_target_reserved_by(before, old, &f))
            words_add(&ret->reserved, DESCRIBE(router, &f));
        if (!is || is_added || (was && ID_EQ(&was->id, &is->id)))
            continue;
        bool shared_it = was && its_past && port_router(before, its_past) == old &&
                         forward_matches(before, &f, its_past);
        if (!shared_it)
            words_add(&ret->inherited,
                what("%s of %s to port %s", FORWARD_TEXT(&f), router->name, is->name));
    }
    map_done(&former.targets);
}

static bool drains_all(const struct object *router, const struct router_balancer *b)
{
    struct router_forward f;
    (void)router;
    for (size_t i = 0; balancer_each_target(b, &i, &f);)
        if (!balancer_drains(b, &f))
            return false;
    return true;
}

typedef bool (*balancer_test)(const struct object *router, const struct router_balancer *b);

/* Notes the load balancers that pass the test only after the change. */
static void find_new_balancers(
    const struct intent *before, const struct object *router, balancer_test test, struct words *ret)
{
    const struct object *old = intent_get(before, &router->id);
    struct router_balancer b, was;
    for (size_t i = 0; old != router && router_each_balancer(router, &i, &b);) {
        bool is_news = test(router, &b);
        for (size_t k = 0; is_news && old && router_each_balancer(old, &k, &was);)
            is_news = was.type != b.type || was.port != b.port || was.family != b.family ||
                      ip_cmp(&was.address, &b.address) != 0 || !test(old, &was);
        const struct router_forward listener = balancer_listener(&b);
        if (is_news)
            words_add(ret, what("%s of %s", FORWARD_TEXT(&listener), router->name));
    }
}

static void warn_of_closed(struct draft *d, struct words *balancers)
{
    struct err *w = errs_add(&d->warnings);
    err_set(w, ERR_FIELD_CONFLICT,
        what("load balancers accept no new connections: %s", words_text(balancers)),
        why("all their targets are draining"), fix("undrain a target, or add another one"));
    err_detail(w, DETAIL_ADVISORY);
}

static void warn_of_per_node(struct draft *d, struct words *balancers)
{
    struct err *w = errs_add(&d->warnings);
    err_set(w, ERR_FIELD_CONFLICT,
        what("each node uses only its own targets of %s", words_text(balancers)),
        why("the router has no exit nodes, so the clients of a node fail while its own targets are "
            "down or draining"),
        fix("give the router exit_nodes, or let clients try the address of another node"));
    err_detail(w, DETAIL_ADVISORY);
}

static bool is_on_several_nodes(const struct intent *in, const struct object *o)
{
    size_t cursor = 0, n = 0;
    while (n < 2 && intent_each_node_of(in, o, &cursor))
        n++;
    return n == 2;
}

static void warn_of_inherited(struct draft *d, struct words *forwards)
{
    struct err *w = errs_add(&d->warnings);
    err_set(w, ERR_IN_USE, what("existing forwards get a new guest: %s", words_text(forwards)),
        why("the port has the forward's target name or address, so it gets its connections"),
        offer(fix("if the forward was meant for another guest, remove it from the router"),
            action_list(KIND_ROUTER, NULL)));
    err_detail(w, DETAIL_ADVISORY);
}

static void warn_of_orphaned(struct draft *d, struct words *forwards)
{
    err_set(errs_add(&d->warnings), ERR_REF_UNKNOWN,
        what("forwards lead to no port: %s", words_text(forwards)),
        why("such a forward waits for a port that is given its target name or address; kar does "
            "not assign that address"),
        offer(fix("remove the forward or that target, or name a port of the router instead"),
            action_list(KIND_PORT, NULL)));
}

static void warn_of_reserved(struct draft *d, struct words *forwards)
{
    err_set(errs_add(&d->warnings), ERR_REF_UNKNOWN,
        what("forwards lead to an address that no guest can have: %s", words_text(forwards)),
        why("it is the gateway, network or broadcast address of an overlay of the router"),
        offer(fix("set the forward's target to the name or address of a port"),
            action_list(KIND_PORT, NULL)));
}

static void warn_of_dropped(struct draft *d, struct findings *found)
{
    struct err *w = errs_add(&d->warnings);
    err_set(w, ERR_FIELD_CONFLICT,
        what("a firewall drops forwards: %s", words_text(&found->dropped)),
        why("no inbound rule of the guest's firewalls allows the target port from outside the "
            "tenant or, for an inside load balancer, from any guest"),
        offer(fix("add an inbound rule for the target port, for example to firewall %s",
                  found->firewall->name),
            action_show(found->firewall)));
    err_detail(w, "forward-dropped");
}

/* A scope has every router that the change puts, but not all others. */
static bool router_will_exist(const struct agent *a, const struct draft *d, const char *name)
{
    bool several = false;
    if (intent_find(d->after, KIND_ROUTER, name, NULL, &several) || several)
        return true;
    const struct object *o = intent_find(a->intent, KIND_ROUTER, name, NULL, &several);
    return several || (o && !op_on(d, &o->id));
}

/* A project must not learn whether a router of someone else exists. */
static void find_absent_peers(
    const struct agent *a, const struct draft *d, const struct object *router, struct words *ret)
{
    const struct object *old = intent_get(a->intent, &router->id);
    const char *name;
    for (size_t i = 0; (name = router_each_peer_name(router, &i));) {
        bool is_visible = ID_IS_ZERO(&d->project) ||
                          project_short_name(object_project(router), name) != name;
        bool is_news = old && router_lists_peer(old, name)
                           ? router_peer_named(a->intent, old, name) != NULL
                           : is_visible;
        if (is_news && !router_will_exist(a, d, name))
            words_add(ret, what("%s (listed by %s)", name, router->name));
    }
}

static void warn_of_absent_peers(struct draft *d, struct words *peers)
{
    err_set(errs_add(&d->warnings), ERR_REF_UNKNOWN,
        what("peers do not exist: %s", words_text(peers)),
        why("the entry has no effect now; unless it is bound to a former router of another "
            "project, any later router of that name can become a peer"),
        offer(fix("create the router, or correct or remove the entry"),
            action_list(KIND_ROUTER, NULL)));
}

void draft_routers_warn(const struct agent *a, struct draft *d)
{
    struct findings found = {0};
    const struct object *router;
    const struct intent *before = d->before ? d->before : a->intent;
    if (d->before && !d->has_tenants)
        return;
    for (size_t i = 0; (router = intent_each(d->after, KIND_ROUTER, &i));) {
        compare_targets(before, d->after, router, &found);
        compare_filters(before, d->after, NULL, router, &found);
        find_absent_peers(a, d, router, &found.absent_peers);
        find_new_balancers(before, router, drains_all, &found.closed);
        if (is_on_several_nodes(d->after, router))
            find_new_balancers(before, router, balancer_is_per_node, &found.per_node);
    }
    compare_filters_elsewhere(a, d, &found);
    if (found.dropped.n)
        warn_of_dropped(d, &found);
    if (found.closed.n)
        warn_of_closed(d, &found.closed);
    if (found.per_node.n)
        warn_of_per_node(d, &found.per_node);
    if (found.inherited.n)
        warn_of_inherited(d, &found.inherited);
    if (found.orphaned.n)
        warn_of_orphaned(d, &found.orphaned);
    if (found.reserved.n)
        warn_of_reserved(d, &found.reserved);
    if (found.absent_peers.n)
        warn_of_absent_peers(d, &found.absent_peers);
}

void draft_routers_explain_full(
    const struct agent *a, const struct object *overlay, const char *what_, struct err *e)
{
    const struct object *router = overlay_router(a->intent, overlay);
    struct router_forward f;
    struct prefix subnet;
    for (size_t i = 0; router && router_each_target(router, &i, &f);) {
        if (f.to_name[0] || !overlay_subnet(overlay, 4, &subnet) ||
            !prefix_contains(&subnet, &f.to) || forward_port(a->intent, router, &f))
            continue;
        err_set(e, ERR_LIMIT, what_,
            why("%s has no port, but %s forwards %s to it", ip_format(&f.to, (char[IP_TEXT]){0}),
                TITLE_OF(router), FORWARD_TEXT(&f)),
            offer(fix("remove the forward, enlarge the subnet, or give the port that address"),
                action_show(router)));
        return;
    }
}
