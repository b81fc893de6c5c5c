/* vm_names.c: see draft/vm_names.h. */
#include "agent/draft/vm_names.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/converge/attachments.h"
#include "agent/converge/converge.h"
#include "agent/draft/cut_off.h"
#include "agent/draft/draft.h"
#include "agent/guests/presence.h"
#include "base/mem.h"
#include "base/name.h"
#include "base/yield.h"
#include "intent/kinds/hypervisor.h"
#include "intent/words.h"
#include "netcfg/host/guest.h"
#include "netcfg/plan/kop_describe.h"
#include "netcfg/state/link_title.h"
#include "schema/action.h"

static struct vm *guest_find(const struct guests *g, const object_id *port)
{
    for (size_t i = 0; i < g->n; i++)
        if (ID_EQ(&g->v[i].port, port))
            return &g->v[i];
    return NULL;
}

const char *guests_vm(struct guests *g, const struct agent *a, const struct object *port)
{
    const struct vm *known = guest_find(g, &port->id);
    if (intent_on_node(a->intent, port, a->node)) {
        const char *vm = a->opt.host->vm_of(a->opt.host->ctx, attached_ifname(a, port));
        if (vm || !port_spans_nodes(port))
            return vm;
    }
    if (!known && g->n < GUESTS_ASKED_MAX)
        VEC_PUSH(g, ((struct vm){.port = port->id}));
    return known ? known->vm : NULL;
}

struct value *guests_unknown(const struct guests *g, const struct agent *a, const char *node)
{
    struct value *list = NULL;
    for (size_t i = 0; i < g->n; i++) {
        const struct object *port = intent_get(a->intent, &g->v[i].port);
        if (g->v[i].vm || !port || !intent_on_node(a->intent, port, node))
            continue;
        if (!list)
            list = value_list();
        value_add(list, value_text(port->name));
    }
    return list;
}

bool guests_take(struct guests *g, const struct agent *a, const char *node, const struct value *vms)
{
    bool any = false;
    for (size_t i = 0; i < g->n; i++) {
        const struct object *port = intent_get(a->intent, &g->v[i].port);
        const char *vm = port ? value_get_text(vms, port->name) : NULL;
        if (!vm || !*vm || g->v[i].vm || !intent_on_node(a->intent, port, node))
            continue;
        g->v[i].vm = mem_strndup(vm, OBJECT_NAME_MAX);
        any = true;
    }
    return any;
}

struct value *guests_here(const struct agent *a, const struct value *ports)
{
    struct value *vms = value_map();
    for (size_t i = 0; value_is(ports, VALUE_LIST) && i < ports->n && i < GUESTS_ASKED_MAX; i++) {
        const char *name = value_is(ports->v[i], VALUE_TEXT) ? ports->v[i]->s : NULL;
        const struct object *port = name ? intent_find(a->intent, KIND_PORT, name, a->node, NULL)
                                         : NULL;
        const char *vm = port ? a->opt.host->vm_of(a->opt.host->ctx, attached_ifname(a, port))
                              : NULL;
        if (vm)
            value_set_text(vms, name, vm);
    }
    return vms;
}

void guests_done(struct guests *g)
{
    for (size_t i = 0; i < g->n; i++)
        free(g->v[i].vm);
    free(g->v);
    free(g->affected.v);
    *g = (struct guests){0};
}

/* --- the list in a plan ---------------------------------------------------- */

struct vm_list {
    struct value *vms; /* [{port, name, effect}], NULL while it is empty */
    struct map ports;  /* that are in it */
};

static void vm_list_add(struct vm_list *l, const char *port, const char *name, bool disconnected)
{
    if (!port || map_set_str(&l->ports, IFNAME_OF(port), l))
        return;
    if (!l->vms)
        l->vms = value_list();
    struct value *vm = value_add(l->vms, value_map());
    value_set_text(vm, "port", port);
    value_set_text(vm, "name", name ? name : port);
    value_set_text(vm, "effect", disconnected ? "disconnected" : "interrupted");
}

static void vm_list_add_port(struct vm_list *l, const struct agent *a, const struct draft *d,
    const object_id *id, const char *node)
{
    const struct object *port = intent_get(a->intent, id);
    if (!port || port->kind != KIND_PORT || !intent_on_node(a->intent, port, node))
        return;
    const char *name = object_text(port, "owner", NULL);
    const struct vm *known = name ? NULL : guest_find(&d->guests, id);
    if (known)
        name = known->vm;
    if (!name && intent_on_node(a->intent, port, a->node))
        name = a->opt.host->vm_of(a->opt.host->ctx, attached_ifname(a, port));
    vm_list_add(l, port->name, name, cut_off(a->intent, d->after, node, port));
}

/* An older node lists guests without the effect. The switch of another program's guest is known
 * only there, so such a guest counts as disconnected if any changed object on its node is. */
static bool is_disconnected(
    const struct agent *a, const struct draft *d, const char *node, const struct value *vm)
{
    const char *effect = value_get_text(vm, "effect"), *name = value_get_text(vm, "port");
    if (effect || !name)
        return effect && strcmp(effect, "disconnected") == 0;
    const struct object *port = intent_find(a->intent, KIND_PORT, name, node, NULL);
    if (port)
        return cut_off(a->intent, d->after, node, port);
    for (size_t i = 0; i < d->change->ops_n; i++) {
        const struct object *o = intent_get(a->intent, &d->change->ops[i].object->id);
        if (o && intent_on_node(a->intent, o, node) && cut_off(a->intent, d->after, node, o))
            return true;
    }
    return false;
}

/* The guest of a port on several nodes is listed where it runs; if that is not known, on the first
 * of them. Takes `vms` over. */
static struct value *list_once(
    const struct agent *a, const char *node, struct value *vms, struct map *listed)
{
    struct value *kept = NULL;
    for (size_t i = 0; vms && i < vms->n; i++) {
        const char *name = value_get_text(vms->v[i], "port");
        const struct object *port = intent_find(a->intent, KIND_PORT, name, node, NULL);
        if (port && port_spans_nodes(port)) {
            const char *runs_on = presence_guest_node(a, port);
            if (runs_on ? strcmp(runs_on, node) != 0 : map_set_str(listed, name, listed) != NULL)
                continue;
        }
        kept = kept ? kept : value_list();
        value_add(kept, value_clone(vms->v[i]));
    }
    value_free(vms);
    return kept;
}

void guests_list(const struct agent *a, const struct draft *d, struct value *nodes)
{
    struct map listed = MAP_INIT;
    for (size_t n = 0; n < nodes->n; n++) {
        const char *node = value_get_text(nodes->v[n], "node");
        const struct value *said = value_get(nodes->v[n], "vms"); /* by another node: untrusted */
        struct vm_list l = {.ports = MAP_INIT};
        for (size_t i = 0; value_is(said, VALUE_LIST) && i < said->n; i++)
            vm_list_add(&l, value_get_text(said->v[i], "port"), value_get_text(said->v[i], "name"),
                is_disconnected(a, d, node, said->v[i]));
        for (size_t i = 0; i < d->guests.affected.n; i++)
            vm_list_add_port(&l, a, d, &d->guests.affected.v[i], node);
        for (size_t i = 0; i < d->change->ops_n; i++)
            if (d->change->ops[i].type == OP_DELETE)
                vm_list_add_port(&l, a, d, &d->change->ops[i].object->id, node);
        value_set(nodes->v[n], "vms", list_once(a, node, l.vms, &listed));
        map_done(&l.ports);
    }
    map_done(&listed);
}

/* Our ports on this node whose link, or a link below it, the plan takes down for a moment. */
static void vm_list_add_interrupted(struct vm_list *l, const struct agent *a, const struct draft *d,
    const struct plan *plan, const struct netstate *actual)
{
    struct guest_links ports = {0};
    for (size_t i = 0; i < actual->links.n; i++) {
        const struct netif *link = &actual->links.v[i];
        const struct object *o = intent_get(a->intent, &link->owner);
        if (o && o->kind == KIND_PORT && netif_has(link, NA_MASTER))
            VEC_PUSH(&ports, link);
    }
    for (size_t i = 0; i < plan->n; i++) {
        const struct kop *op = &plan->v[i];
        struct guest_links above = {0};
        if (!op->disruptive || (op->type != KOP_LINK_DELETE && op->type != KOP_LINK_SET))
            continue;
        yield();
        const struct netif *link = netstate_link(actual, op->link->name);
        if (link && link->kind != LINK_TAP && link->kind != LINK_VETH)
            guests_above(&ports, link, actual, &above);
        else if (link && link->carrier && !netif_serves_dhcp(link))
            VEC_PUSH(&above, link);
        for (size_t k = 0; k < above.n; k++)
            vm_list_add_port(l, a, d, &above.v[k]->owner, a->node);
        guest_links_done(&above);
    }
    guest_links_done(&ports);
}

/* --- guests of other programs --------------------------------------------- */

/* What a bridge or a way out of it may not change without a word to its guests. */
static const uint64_t touching = 1ULL << NA_UP | 1ULL << NA_MASTER | 1ULL << NA_BR_STP |
                                 1ULL << NA_BR_VLAN_FILTERING;

/* The operations of a plan for one object, and the guests that they concern. */
struct concern {
    const struct kop *first;  /* that concerns any */
    struct guest_links links; /* each once for every operation */
    bool isolates;
};

/* Of what leaves a bridge it is the bridge's object that changes. */
static const object_id *changed_object(
    const struct kop *op, const struct netif *l, const struct netstate *actual)
{
    const struct netif *bridge = op->type == KOP_LINK_SET && netif_has(op->link, NA_MASTER)
                                     ? netstate_link(actual, netif_name(l, NA_MASTER))
                                     : NULL;
    return bridge ? &bridge->owner : &op->object;
}

static void concern_add(
    struct map *by_object, const object_id *object, const struct kop *op, struct guest_links *links)
{
    struct concern *c = map_get(by_object, object->b, sizeof(object->b));
    if (!c) {
        c = MEM_NEW(struct concern);
        c->first = op;
        map_set(by_object, object->b, sizeof(object->b), c);
    }
    for (size_t i = 0; i < links->n; i++)
        VEC_PUSH(&c->links, links->v[i]);
    c->isolates |= op->type == KOP_LINK_DELETE && !op->disruptive;
}

static void concern_free(void *p)
{
    struct concern *c = p;
    guest_links_done(&c->links);
    free(c);
}

/* By the object on whose behalf they are. */
static void concerns_find(const struct guest_links *all, const struct plan *plan,
    const struct netstate *actual, struct map *ret)
{
    for (size_t i = 0; i < plan->n; i++) {
        const struct kop *op = &plan->v[i];
        bool concerns = op->type == KOP_LINK_DELETE ||
                        (op->type == KOP_LINK_SET && (op->link->set & touching));
        const struct netif *l = concerns ? netstate_link(actual, op->link->name) : NULL;
        struct guest_links links = {0};
        if (l && l->kind != LINK_TAP && l->kind != LINK_VETH) /* those are nobody's way out */
            guests_above(all, l, actual, &links);
        if (links.n)
            concern_add(ret, changed_object(op, l, actual), op, &links);
        guest_links_done(&links);
    }
}

static bool is_vm(const struct agent *a, const struct netif *l)
{
    struct proxmox_nic nic;
    return l->kind == LINK_TAP ||
           (proxmox_nic_parse(l->name, &nic) &&
               netstate_link(converge_last_actual(a), nic.ports[PROXMOX_TAP]));
}

/* "VM web1 (vnet0), container db (vb-db), vnet3" */
static const char *concern_names(
    const struct agent *a, const struct concern *c, struct words *ret_names)
{
    struct map said = MAP_INIT;
    for (size_t i = 0; i < c->links.n; i++) {
        const struct netif *l = c->links.v[i];
        char text[OBJECT_TITLE + IFNAME_BYTES];
        if (map_set_str(&said, l->name, (void *)l))
            continue;
        const char *vm = a->opt.host->vm_of(a->opt.host->ctx, l->name);
        if (vm)
            snprintf(
                text, sizeof(text), "%s %.63s (%s)", is_vm(a, l) ? "VM" : "container", vm, l->name);
        words_add(ret_names, vm ? text : l->name);
    }
    map_done(&said);
    return words_text(ret_names);
}

static void concern_warn(
    const struct agent *a, struct draft *d, size_t i, const struct object *was, struct concern *c)
{
    struct words names = {0};
    struct err *w = errs_add(&d->warnings);
    err_set(w, ERR_IN_USE,
        what("%s %s %s %s", intent_get(d->after, &was->id) ? "changing" : "deleting", TITLE_OF(was),
            c->isolates ? "isolates" : "affects", concern_names(a, c, &names)),
        why("another program attached these guests on %s; the change would %s", a->node,
            KOP_DESCRIBE(c->first, converge_last_actual(a))),
        offer(fix("move the guests to another switch first, or accept the interruption"),
            action_repeat("yes")));
    err_at(w, "/docs/%zu", d->doc_of_op[i]);
    err_detail(w, "affects-vms");
}

struct value *guests_warn(
    const struct agent *a, struct draft *d, const struct plan *plan, const struct netstate *actual)
{
    struct guest_links all = {0};
    struct map concerns = MAP_INIT;
    struct vm_list list = {.ports = MAP_INIT};
    guests_find(actual, converge_desired(a), &all);
    if (all.n)
        concerns_find(&all, plan, actual, &concerns);
    for (size_t i = 0; concerns.n && i < d->change->ops_n; i++) {
        const object_id *id = &d->change->ops[i].object->id;
        const struct object *was = intent_get(a->intent, id);
        struct concern *c = map_get(&concerns, id->b, sizeof(id->b));
        if (!was || !c)
            continue;
        concern_warn(a, d, i, was, c);
        for (size_t k = 0; k < c->links.n; k++) {
            const char *port = c->links.v[k]->name;
            const struct netif *bridge = netstate_link(
                actual, netif_name(c->links.v[k], NA_MASTER));
            const struct object *sw = intent_get(a->intent, &bridge->owner);
            vm_list_add(&list, port, a->opt.host->vm_of(a->opt.host->ctx, port),
                sw && cut_off(a->intent, d->after, a->node, sw));
        }
    }
    if (plan->disruptive)
        vm_list_add_interrupted(&list, a, d, plan, actual);
    map_done(&list.ports);
    map_done_with(&concerns, concern_free);
    guest_links_done(&all);
    return list.vms;
}
