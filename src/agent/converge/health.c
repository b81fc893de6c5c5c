/* health.c: what is wrong with objects that stand as they were asked for.
 *
 *     kernel or intent at rest ──► refresh: which tunnels and gateways there are
 *     an end's or gateway's class changed ──► judge: every part notes what is wrong ──► news told
 */
#include "agent/converge/health.h"

#include <stdlib.h>
#include <string.h>

#include "agent/converge/arp_watch.h"
#include "agent/converge/carrier.h"
#include "agent/converge/collisions.h"
#include "agent/converge/converge.h"
#include "agent/converge/detached.h"
#include "agent/converge/dns.h"
#include "agent/converge/duplicate.h"
#include "agent/converge/exits.h"
#include "agent/converge/firewall.h"
#include "agent/converge/gateway.h"
#include "agent/converge/guest_service.h"
#include "agent/converge/lacp.h"
#include "agent/converge/learning.h"
#include "agent/converge/lost_nic.h"
#include "agent/converge/object_state.h"
#include "agent/converge/published_state.h"
#include "agent/converge/tunnel.h"
#include "agent/converge/vlan_watch.h"
#include "agent/state.h"
#include "base/mem.h"

struct agent_health {
    struct map ailments; /* object → what is wrong with it */
    bool moved;          /* what is made may have changed: the parts look which objects there are */
    struct map tunnels;  /* that may have changed alone */
    bool kernel;         /* so may what is beside our objects, once it is at rest */
    bool links;          /* the links are to be scanned, once the kernel is at rest */
    bool judge;          /* a part has news */
};

/* Ports matter only while a link is down or a guest has lost its NIC. */
enum { ASKED = K_PLACED & ~K(PORT) };

void agent_health_make(struct agent *a)
{
    a->health = PART_NEW(a, struct agent_health);
    tunnels_make(a);
    gateways_make(a);
    duplicates_make(a);
    collisions_make(a);
    lacp_make(a);
    carriers_make(a);
    lost_nics_make(a);
    arp_watch_make(a);
    vlan_watches_make(a);
}

struct ill {
    enum object_state state;
    struct err reason;
};

struct ailment {
    object_id object;
    struct ill is; /* OBJ_PENDING: it is not judged yet */
    time_ms since;
    struct ill noted; /* in the judgement under way; OBJ_PENDING: nothing */
};

void agent_health_touch(struct agent *a)
{
    a->health->moved = a->health->links = true;
}

void agent_health_touch_object(struct agent *a, const object_id *id, enum kind kind)
{
    a->health->links |= (ASKED & ~K_TUNNELS & 1u << kind) != 0 || carriers_any_down(a) ||
                        lost_nics_any(a);
    if (K_TUNNELS & 1u << kind)
        map_set(&a->health->tunnels, id->b, sizeof(id->b), a);
    else
        a->health->moved |= (ASKED & 1u << kind) != 0;
}

void agent_health_kernel(struct agent *a)
{
    a->health->kernel = a->health->links = true;
}

/* In the middle of a plan links are down or missing on purpose. true: there is news. */
static bool links_look(struct agent *a)
{
    bool scan = a->health->links;
    if (a->removed || !a->founded || a->stopping || !converge_at_rest(a))
        return false;
    a->health->links = false;
    bool news = false;
    if (scan) {
        news |= carriers_scan(a);
        news |= arp_watch_refresh(a);
        news |= vlan_watches_refresh(a);
    }
    if (scan || lost_nics_deadline(a) <= agent_now(a))
        news |= lost_nics_look(a);
    return news;
}

void agent_health_rest(struct agent *a)
{
    a->health->moved |= a->health->kernel;
    a->health->kernel = false;
    bool news = links_look(a);
    news |= a->health->ailments.n && collisions_look(a);
    news |= a->health->ailments.n && (a->health->moved || a->health->tunnels.n); /* may be cured */
    if (lacp_forget_released(a) || news) { /* before the change that caused it is answered */
        a->health->judge = true;
        agent_health_work(a);
    }
}

/* --- judging ---------------------------------------------------------------------------------- */

void health_note(
    struct agent *a, const object_id *object, enum object_state state, const struct err *reason)
{
    struct ailment *x = map_get(&a->health->ailments, object->b, sizeof(object->b));
    if (x && x->noted.state != OBJ_PENDING && object_state_cmp(state, x->noted.state) <= 0)
        return;
    if (!x) {
        x = MEM_NEW(struct ailment);
        x->object = *object;
        map_set(&a->health->ailments, object->b, sizeof(object->b), x);
    }
    x->noted = (struct ill){state, *reason};
}

static void tell(struct agent *a, const struct ailment *x)
{
    const struct object *o = intent_get(a->intent, &x->object);
    bool well = x->is.state == OBJ_PENDING;
    char title[OBJECT_TITLE];
    if (!o)
        return;
    if (well)
        agent_log(a, LOG_NOTE, "%s has recovered", object_title(o, title));
    else
        agent_log(a, LOG_WARN, "%s is %s: %s (%s)", object_title(o, title),
            object_state_text(x->is.state), x->is.reason.what, x->is.reason.why);
    struct object_status s; /* a bond may still be degraded, for example */
    object_status(a, o, &s);
    watch_object(a, o, object_state_text(s.state), s.reason.what[0] ? &s.reason : NULL);
}

/* What was noted is so from now on. */
static void settle(struct agent *a, struct ailment *x)
{
    const struct err *was = &x->is.reason, *reason = &x->noted.reason;
    bool turned = x->is.state != x->noted.state;
    bool news = turned || strcmp(was->what, reason->what) != 0 ||
                strcmp(was->why, reason->why) != 0;
    if (!news && strcmp(was->fix.text, reason->fix.text) == 0)
        return;
    if (turned)
        x->since = agent_now(a);
    x->is = x->noted;
    if (news)
        tell(a, x);
    agent_fact_state(a, &x->object);
}

static void judge(struct agent *a)
{
    struct map *all = &a->health->ailments;
    void *p;
    for (size_t i = 0; map_each(all, &i, NULL, NULL, &p);)
        ((struct ailment *)p)->noted = (struct ill){.state = OBJ_PENDING};
    lost_nics_judge(a); /* of equal states the first counts: causes before their effects */
    collisions_judge(a);
    carriers_judge(a);
    firewall_judge(a);
    detached_judge(a);
    vlan_watches_judge(a);
    arp_watch_judge(a);
    dns_judge(a);
    duplicates_judge(a);
    exits_judge(a);
    gateways_judge(a);
    lacp_judge(a);
    tunnels_judge(a);
    learning_judge(a);
    guest_service_judge(a);
    for (size_t i = 0; map_each(all, &i, NULL, NULL, &p);) {
        struct ailment *x = p;
        settle(a, x);
        if (x->is.state != OBJ_PENDING)
            continue;
        map_remove(all, x->object.b, sizeof(x->object.b));
        free(x);
    }
}

/* --- work ------------------------------------------------------------------------------------- */

static void refresh(struct agent *a)
{
    struct agent_health *h = a->health;
    if (!h->moved && !h->tunnels.n)
        return;
    h->judge = true;
    tunnels_refresh(a, h->moved ? NULL : &h->tunnels);
    map_done(&h->tunnels);
    h->tunnels = MAP_INIT;
    if (!h->moved)
        return;
    h->moved = false;
    detached_refresh(a);
    gateways_refresh(a);
    duplicates_refresh(a);
    lacp_refresh(a);
}

bool agent_health_work(struct agent *a)
{
    struct agent_health *h = a->health;
    if (a->removed || !a->founded || a->stopping)
        return false;
    refresh(a);
    h->judge |= links_look(a);
    h->judge |= tunnels_look(a);
    h->judge |= exits_look(a);
    h->judge |= gateways_look(a);
    h->judge |= duplicates_look(a);
    h->judge |= arp_watch_look(a);
    h->judge |= vlan_watches_look(a);
    h->judge |= lacp_look(a);
    h->judge |= learning_look(a);
    h->judge |= guest_service_look(a);
    h->judge |= collisions_look(a);
    h->judge |= dns_look(a);
    h->judge |= detached_look(a);
    if (!h->judge)
        return false;
    h->judge = false;
    judge(a);
    return true;
}

time_ms agent_health_deadline(const struct agent *a)
{
    if (a->removed || !a->founded || a->stopping)
        return TIME_NEVER;
    const time_ms looks[] = {tunnels_deadline(a), gateways_deadline(a), duplicates_deadline(a),
        lacp_deadline(a), lost_nics_deadline(a), arp_watch_deadline(a), vlan_watches_deadline(a),
        detached_deadline(a), collisions_deadline(a)};
    time_ms next = TIME_NEVER;
    for (size_t i = 0; i < ARRAY_LEN(looks); i++)
        next = looks[i] < next ? looks[i] : next;
    return next;
}

void agent_health_done(struct agent *a)
{
    tunnels_done(a);
    gateways_done(a);
    carriers_done(a);
    collisions_done(a);
    lost_nics_done(a);
    arp_watch_done(a);
    vlan_watches_done(a);
    map_done_with(&a->health->ailments, free);
    map_done(&a->health->tunnels);
    a->health->ailments = a->health->tunnels = MAP_INIT;
}

/* --- what is known ---------------------------------------------------------------------------- */

bool health_of(const struct agent *a, const object_id *object, enum object_state *ret_state,
    struct err *ret_reason, time_ms *ret_since)
{
    const struct ailment *x = map_get(&a->health->ailments, object->b, sizeof(object->b));
    if (!x || x->is.state == OBJ_PENDING)
        return false;
    *ret_state = x->is.state;
    *ret_reason = x->is.reason;
    *ret_since = x->since;
    return true;
}
