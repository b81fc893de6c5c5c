/* tunnel_pair_wait.c: tells rendering whether a tunnel waits for its other endpoint, and why. */
#include "agent/cluster/members.h"
#include "agent/overlay/tunnel_pair.h"
#include "agent/state.h"
#include "schema/action.h"

static void say_waits(const struct object *o, const char *node, struct err *ret, const char *why_,
    const struct fix *fix_)
{
    char title[OBJECT_TITLE];
    err_set(ret, ERR_OVERLAY_ENDS,
        what("%s waits for its endpoint on %s", object_title(o, title), node), why_, fix_);
    err_peer(ret, node);
}

enum render_pair tunnel_pair_of(
    struct agent *a, const struct object *o, const char *node, struct err *ret_reason)
{
    const struct object *other = intent_node(a->intent, node);
    const struct tunnel_pair *h = tunnel_pair_find(a, &o->id);
    char title[OBJECT_TITLE];
    node_id peer;
    bool known = other && object_node_id(other, &peer, NULL);
    /* A confirmed tunnel stays even if its peer's name no longer belongs to a node. */
    if (h && h->held && (!known || ID_EQ(&h->peer, &peer)))
        return PAIR_HELD;
    if (agent_paused(a)) {
        *ret_reason = *agent_paused(a);
        return PAIR_WAITS;
    }
    if (!known || !member_is_reached(members_find(a->members, &peer))) {
        say_waits(o, node, ret_reason,
            known ? why("%s is unreachable", node) : why("node %s does not exist", node),
            known ? offer(fix("the tunnel is created on both nodes when %s returns; if it will "
                              "not, delete the overlay",
                              node),
                        action_delete("delete-waiting-overlay", o))
                  : offer(fix("delete the overlay"), action_delete("delete-waiting-overlay", o)));
        return PAIR_WAITS;
    }
    if (!h || !h->waits) {
        err_set(ret_reason, ERR_BUSY,
            what("asking %s whether its endpoint of %s is ready", node, object_title(o, title)),
            NULL, NULL);
        return PAIR_ASKED;
    }
    say_waits(o, node, ret_reason,
        !h->reason ? why("%s has not confirmed yet that its endpoint is ready", node)
        : h->said  ? why("%s reports: %.300s", node, h->reason->what)
                   : why("%s", h->reason->what),
        h->reason && h->reason->fix.text[0]
            ? &h->reason->fix
            : offer(fix("check the state of the overlay on %s", node), action_show(o)));
    return PAIR_WAITS;
}
