/* objects.c: objects as the API shows them: what is wanted, its state, what the kernel has. */
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/change_log.h"
#include "agent/cluster/member_actions.h"
#include "agent/cluster/members.h"
#include "agent/cluster/node_health.h"
#include "agent/cluster/quorum.h"
#include "agent/cluster/self.h"
#include "agent/converge/address.h"
#include "agent/converge/management.h"
#include "agent/guests/presence.h"
#include "agent/health/balancer.h"
#include "agent/query/firewall_counters.h"
#include "agent/query/guest_config.h"
#include "agent/query/kernel_view.h"
#include "agent/query/leased_guests.h"
#include "agent/query/object_page.h"
#include "agent/query/objects.h"
#include "agent/query/vale_live.h"
#include "agent/requests/guest_addresses.h"
#include "agent/requests/named.h"
#include "agent/requests/named_nic.h"
#include "agent/rollback/rollback.h"
#include "agent/status/blocked_ports.h"
#include "agent/status/object_state.h"
#include "agent/status/peer_objects.h"
#include "agent/status/peer_status.h"
#include "agent/tenant/announced.h"
#include "agent/tenant/exits.h"
#include "agent/tenant/guest_routes.h"
#include "agent/tenant/peerings.h"
#include "api/method.h"
#include "base/name.h"
#include "base/yield.h"
#include "intent/kinds/encapsulation.h"
#include "intent/kinds/ends.h"
#include "intent/project/quota.h"
#include "netcfg/host/management.h"

enum { HISTORY_SHOWN = 20 }; /* of one object in object.show */

/* --- state ------------------------------------------------------------------------------------ */

static bool reaches_any(const struct agent *a)
{
    for (size_t i = 0; i < a->members->n; i++)
        if (member_is_reached(a->members->v[i]) &&
            !ID_EQ(&a->members->v[i]->is.id, &a->identity.self))
            return true;
    return false;
}

struct value *member_absence(
    const struct agent *a, const struct cluster_member *m, bool with_actions)
{
    bool gone = m->state == MEMBER_DEAD || m->state == MEMBER_LEFT;
    struct value *v = value_map();
    struct err e;
    err_set(&e, ERR_UNREACHABLE,
        m->state == MEMBER_DEAD ? what("%s is unreachable", m->name)
        : gone                  ? what("kard is stopped on %s", m->name)
                                : what("%s has not reported yet", m->name),
        why("the state of the objects on that node is unknown; they may still forward traffic"),
        fix("check the host %s and its agent: systemctl status kard; remove the node only if it is "
            "permanently lost",
            m->name));
    if (m->state == MEMBER_DEAD && !reaches_any(a))
        e.fix = *fix("%s reaches no other node, so check its own network and firewall first; then "
                     "the host %s and its agent: systemctl status kard",
            a->node, m->name);
    bool is_deaf = member_is_deaf(a, m) && reaches_any(a);
    struct err found;
    if (is_deaf && node_blocks_cluster(a, &m->is.id, &found))
        err_set(&e, ERR_UNREACHABLE, what("%s is unreachable: %s", m->name, found.what), found.why,
            &found.fix);
    else if (is_deaf)
        err_set(&e, ERR_UNREACHABLE, what("%s is unreachable", m->name),
            why("its packets arrive, but it does not answer those of the other nodes"),
            fix("check that the firewall of %s admits UDP and TCP port %d, and the routes to it",
                m->name, GOSSIP_PORT));
    if (m->state == MEMBER_DEAD && with_actions)
        err_detail(&e, "node-unreachable");
    if (with_actions)
        offer(&e.fix, action_list(KIND_NODE, NULL),
            gone && !is_deaf && quorum_is_reached(a) ? member_action_remove(m->name) : NULL);
    struct err own;
    if (m->state == MEMBER_DEAD && agent_listen_check(a, &own) < 0)
        err_set(&e, ERR_UNREACHABLE, what("%s is unreachable", m->name), own.what, &own.fix);
    value_set_text(v, "state", member_state_text(gone ? m->state : MEMBER_UNKNOWN));
    value_set(v, "reason", err_to_value(&e));
    if (m->moved_at)
        value_set(v, "since", time_value(agent_wall(a) - (agent_now(a) - m->moved_at)));
    return v;
}

/* What a node said before it fell silent may no longer be true. */
static struct value *status_on(
    const struct agent *a, const struct cluster_member *m, const struct object *o)
{
    struct value *said = m->fact ? peer_object_value(a, m, o) : NULL;
    if (said && m->state != MEMBER_DEAD && m->state != MEMBER_LEFT)
        return said;
    struct value *v = member_absence(a, m, false);
    value_set_text(v, "last_state", value_get_text(said, "state"));
    value_free(said);
    return v;
}

static struct value *status_value(struct agent *a, const struct object *o)
{
    struct value *v = value_map();
    struct object_status s;
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (m->is.removed || strcmp(m->name, a->node) == 0 || schema_kinds[o->kind].is_managed ||
            !intent_on_node(a->intent, o, m->name))
            continue;
        struct value *there = value_set(v, m->name, status_on(a, m, o));
        if (port_spans_nodes(o))
            value_set_text(there, "presence", presence_text(presence_on(a, o, m->name)));
    }
    if (!intent_on_node(a->intent, o, a->node))
        return v;
    object_status(a, o, &s);
    struct value *here = value_set(v, a->node, value_map());
    value_set_text(here, "state", object_state_text(s.state));
    if (s.reason.what[0])
        value_set(here, "reason", err_to_value(&s.reason));
    value_set(here, "since", time_value(s.since));
    if (o->kind == KIND_PORT)
        value_set_text(here, "presence", presence_text(presence_on(a, o, a->node)));
    return v;
}

/* What is known of the life of a node object's node. */
static struct value *node_member(const struct agent *a, const struct object *o)
{
    const struct cluster_member *m = members_named(a->members, o->name);
    if (!m)
        return NULL;
    struct value *v = member_value(a, m);
    const char *now = ID_EQ(&m->is.id, &a->identity.self) ? management_moved(a)
                                                          : value_get_text(m->fact, "management");
    value_set_text(
        v, "management", now && ifname_valid(now) ? now : management_field(a->intent, o->name));
    return v;
}

/* --- one object ------------------------------------------------------------------------------- */

void object_interface_add(const struct object *o, struct value *to)
{
    if (K_INTERFACE & ~K(FIREWALL) & 1u << o->kind &&
        (name_is_long(o->name) || project_short_name(object_project(o), o->name) != o->name))
        value_set_text(to, "interface", IFNAME_OF(o->name));
}

struct value *object_with_status(struct agent *a, const struct object *o)
{
    const struct entry *entry = intent_entry(a->intent, &o->id);
    const struct revision *rev = entry->revs[0];
    const struct history_row *row = history_find(a->history, &rev->change);
    uint32_t vni = K_WITH_VNI & 1u << o->kind ? ledger_vni(a->ledger, &o->id) : 0;
    struct value *v = object_to_value(o);
    value_set_text(v, "rev", ID_TEXT(&rev->rev));
    value_set_text(v, "source", o->source);
    object_interface_add(o, v);
    value_set(v, "created", time_value(hlc_wall(entry->created)));
    value_set(v, "changed", time_value(hlc_wall(rev->hlc)));
    if (row)
        value_set_text(v, "author", row->author);
    if (vni)
        value_set_int(v, "vni", vni);
    value_set(v, "status", status_value(a, o));
    conflicts_add_to_object(a, entry, v);
    if (port_spans_nodes(o))
        value_set_text(v, "guest_node", presence_guest_node(a, o));
    value_set(v, "guest", guest_addresses_value(a, o));
    value_set(v, "guest_addresses", guest_address_usage_value(a, o));
    value_set_text(v, "exit_node", exit_active_node(a, o));
    value_set(v, "announced", announced_value(a, o));
    if (o->kind == KIND_NODE)
        value_set(v, "member", node_member(a, o));
    if (o->kind == KIND_PROJECT) {
        struct project p = project_open(a->intent, o);
        value_set(v, "usage", project_usage_value(&p));
        project_close(&p);
    }
    return v;
}

/* `live` may be NULL. */
static struct value *object_value_of(
    struct agent *a, const struct object *o, const struct live *live)
{
    struct value *v = object_with_status(a, o);
    if (!live)
        return v;
    vale_live(a, o, value_set(v, "live", live_object(a, live, o)));
    guest_config_add(a, live, o, value_get(v, "live"));
    return v;
}

static struct value *object_history(struct agent *a, const struct object *o)
{
    struct value *list = value_list();
    const struct history_row *rows[HISTORY_SHOWN];
    size_t n = history_latest(a->history, &o->id, rows, HISTORY_SHOWN);
    for (size_t i = 0; i < n; i++) {
        struct change *c;
        if (history_peek(a, rows[i], &o->id, &c) < 0)
            continue;
        struct value *v = value_add(list, change_head(a, c));
        for (size_t k = 0; k < c->ops_n; k++)
            if (ID_EQ(&c->ops[k].object->id, &o->id))
                value_set_text(v, "op", change_op_text(&c->ops[k]));
        change_free(c);
    }
    return list;
}

static struct value *fixed_fields(const struct object *o)
{
    struct value *list = value_list();
    for (const struct field *f = schema_kinds[o->kind].fields; f->name; f++)
        if (f->flags & (FIELD_IMMUTABLE | FIELD_READ_ONLY) ||
            (o->kind == KIND_OVERLAY &&
                (ends_field_is_fixed(o, f->name) || !overlay_supports_field(o, f->name))))
            value_add(list, value_text(f->name));
    return list;
}

int agent_object_list(
    void *ctx, const struct agent_list_ask *ask, struct value **ret, struct err *e)
{
    struct agent *a = ctx;
    struct live live = {0};
    struct object_page page = {0};
    int r = agent_node_known(a, ask->node, e);
    if (r == 0)
        r = object_page_select(a, ask, &page, e);
    if (r == 0 && !ask->without_live)
        r = live_open(a, &live, e);
    if (r < 0) {
        free(page.v);
        return r;
    }
    struct value *list = value_list();
    for (size_t i = 0; i < page.n; i++) {
        yield();
        value_add(list, object_value_of(a, page.v[i], ask->without_live ? NULL : &live));
    }
    live_done(&live);
    *ret = value_map();
    value_set(*ret, "objects", list);
    if (!ask->after && !ask->project)
        value_set(*ret, "rolled_back", rollback_removed_find(a, ask->kind, NULL, ask->node));
    if (page.has_more)
        value_set_text(*ret, "next", ID_TEXT(&page.v[page.n - 1]->id));
    free(page.v);
    return 0;
}

int agent_object_show(void *ctx, const struct kind_info *kind, const char *name, const char *node,
    bool with_live, struct value **ret, struct err *e)
{
    struct agent *a = ctx;
    struct live live = {0};
    const struct object *o = NULL;
    int r = named_nic_is_shared(kind, node) ? 0 : agent_node_known(a, node, e);
    if (r == 0 && (r = named_find(a, kind, name, node, "show", &o, e)) < 0) {
        rollback_explain_absent(a, kind, name, node, e);
        err_at(e, "/name");
    }
    if (r == 0 && with_live)
        r = live_open_for(a, o, &live, e);
    if (r < 0)
        return r;
    live.in_full = true;
    *ret = object_value_of(a, o, with_live ? &live : NULL);
    if (with_live)
        firewall_counters_show(a, o, *ret);
    value_set(*ret, "leases", leased_guests_usage(a, o));
    value_set(*ret, "used_by", firewall_users_value(a, o));
    value_set(*ret, "routes", guest_routes_value(a, o));
    value_set(*ret, "peers", peerings_value(a, o));
    value_set(*ret, "targets", balancer_targets_value(a, o));
    value_set(*ret, "fixed", fixed_fields(o));
    value_set(*ret, "history", object_history(a, o));
    live_done(&live);
    return 0;
}
