/* blocked_ports.c: see status/blocked_ports.h. */
#include "agent/status/blocked_ports.h"

#include "agent/cluster/node_health.h"
#include "agent/status/health.h"
#include "agent/status/peer_status.h"
#include "agent/status/published_state.h"
#include "schema/err_value.h"

#define KEY "blocked_ports"

struct blocked_ports {
    struct value *own; /* NULL: none is blocked */
};

void blocked_ports_set(struct agent *a, struct value *blocked)
{
    struct value *was = a->blocked_ports->own;
    bool is_same = was ? value_equal(was, blocked) : blocked->n == 0;
    a->blocked_ports->own = blocked->n > 0 ? blocked : NULL;
    if (blocked->n == 0)
        value_free(blocked);
    value_free(was);
    if (health_changed_if(a, !is_same))
        status_publish(a);
}

/* The status of a node that is not reached may be outdated, unless its packets still arrive. */
static const struct value *blocked_on(const struct agent *a, const node_id *node)
{
    if (ID_EQ(node, &a->identity.self))
        return a->blocked_ports->own;
    const struct cluster_member *m = members_find(a->members, node);
    return m && (member_is_reached(m) || member_is_deaf(a, m)) ? value_get(m->fact, KEY) : NULL;
}

static bool take_reason(
    const struct agent *a, const node_id *node, const char *member, struct err *ret)
{
    const struct value *reason = value_get(blocked_on(a, node), member);
    if (!value_is(reason, VALUE_MAP))
        return false;
    err_from_value(reason, ret);
    err_peer(ret, members_name(a->members, node));
    return true;
}

bool node_blocks_cluster(const struct agent *a, const node_id *node, struct err *ret)
{
    return take_reason(a, node, "cluster", ret);
}

bool node_blocks_tunnel(const struct agent *a, const node_id *node, uint16_t port, struct err *ret)
{
    const struct value *ports = value_get(blocked_on(a, node), "tunnel_ports");
    for (size_t i = 0; value_is(ports, VALUE_LIST) && i < ports->n; i++)
        if (value_is(ports->v[i], VALUE_INT) && ports->v[i]->i == port)
            return take_reason(a, node, "tunnels", ret);
    return false;
}

static struct value *published(const struct agent *a)
{
    return a->blocked_ports->own ? value_clone(a->blocked_ports->own) : NULL;
}

static void on_peer_status(struct agent *a, const struct delta *d)
{
    health_changed_if(a, peer_status_changed(d, KEY));
}

static void blocked_ports_done(struct agent *a)
{
    value_free(a->blocked_ports->own);
}

const struct component blocked_ports_component = {
    .state_bytes = sizeof(struct blocked_ports),
    .done = blocked_ports_done,
    .survives_leave = true,
    .inputs = INPUT_PEER_STATUS,
    .changed = on_peer_status,
    .publish = {KEY, published},
};
