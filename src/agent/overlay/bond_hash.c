/* bond_hash.c: see overlay/bond_hash.h. */
#include "agent/overlay/bond_hash.h"

#include <string.h>

#include "agent/converge/converge.h"
#include "base/map.h"
#include "base/name.h"
#include "base/yield.h"
#include "intent/ifname.h"
#include "intent/kinds/encapsulation.h"
#include "intent/kinds/encryption.h"
#include "intent/kinds/ends.h"
#include "intent/kinds/uplinks.h"
#include "intent/project/project.h"
#include "intent/words.h"
#include "netcfg/host/adopt.h"
#include "netcfg/host/management.h"
#include "netcfg/state/netattr.h"
#include "rules/kinds/bond.h"
#include "schema/action.h"

enum { LOWER_LINKS_MAX = 6 }; /* a switch on stacked VLANs on a bond of bonds; also ends a loop */

#define INNER_HASH_POLICY "encap3+4"

struct walk {
    const struct agent *a;
    const struct intent *in; /* may be the scope of a change */
    const struct object *overlay;
    const char *node;
    const struct netstate *host; /* NULL: the node is another one */
    struct err *out;
};

static const struct object *find(const struct walk *w, enum kind kind, const char *name)
{
    const struct object *o = intent_find(w->in, kind, name, w->node, NULL);
    return o ? o : intent_find(w->a->intent, kind, name, w->node, NULL);
}

static size_t members_of(const struct walk *w, const struct object *bond, const struct netif *l)
{
    const struct value *listed = bond ? object_value(bond, "members", w->node) : NULL;
    size_t n = 0;
    for (size_t i = 0; !listed && l && i < w->host->links.n; i++)
        n += strcmp(netif_name(&w->host->links.v[i], NA_MASTER), l->name) == 0;
    return listed ? listed->n : n;
}

/* An adopted bond keeps the settings that its object does not name. NULL: unknown. */
static const char *setting_of(
    const struct object *bond, const char *field, const struct netif *l, enum netattr attr)
{
    if (bond && (!object_adopts(bond) || value_get(bond->spec, field)))
        return object_text(bond, field, NULL);
    return l ? netattr_word(attr, netif_uint(l, attr)) : NULL;
}

static bool advise(const struct walk *w, const char *name)
{
    const struct object *bond = find(w, KIND_BOND, name);
    const struct netif *l = w->host ? netstate_link(w->host, name) : NULL;
    l = l && l->kind == LINK_BOND ? l : NULL;
    const char *policy = setting_of(bond, "hash_policy", l, NA_BOND_HASH_POLICY);
    const char *better = overlay_is_gretap(w->overlay) ? INNER_HASH_POLICY : BOND_NEW_HASH_POLICY;
    if (!policy || strcmp(policy, better) == 0 || strcmp(policy, INNER_HASH_POLICY) == 0 ||
        !bond_mode_has(setting_of(bond, "mode", l, NA_BOND_MODE), "hash_policy") ||
        overlay_is_encrypted(w->overlay) || members_of(w, bond, l) < 2)
        return false;
    err_set(w->out, ERR_OVERLAY_UNDERLAY,
        what("%s sends all tunnel traffic to a node over one member",
            bond ? TITLE_OF(bond) : what("bond %s on %s", name, w->node)),
        why("%s runs over it, and the hash policy %s cannot tell its flows apart",
            TITLE_OF(w->overlay), policy),
        bond ? offer(fix("set the bond's hash policy to %s; traffic is not interrupted", better),
                   action_set("spread-bond", bond, "hash_policy", value_text(better)))
             : fix("set the bond's xmit_hash_policy to %s in the host's network configuration",
                   better));
    return true;
}

bool bond_hash_advise(const struct agent *a, const struct netstate *host, const struct netif *link,
    const struct object *overlay, struct err *ret)
{
    return advise(&(struct walk){a, a->intent, overlay, a->node, host, ret}, link->name);
}

/* Follows the objects, which the kernel may not have yet, and then the host's own interfaces. */
static bool advise_below(const struct walk *w, const char *ref, int depth)
{
    if (!ref || depth == LOWER_LINKS_MAX)
        return false;
    const struct object *o = find(w, KIND_SWITCH, ref);
    const char *uplink;
    for (size_t i = 0; (uplink = uplinks_each(o, w->node, &i));)
        if (advise_below(w, uplink, depth + 1))
            return true;
    if (uplinks_count(o, w->node) > 0)
        return false;
    if ((o = find(w, KIND_VLAN, ref)))
        return advise_below(w, object_text(o, "parent", w->node), depth + 1);
    bool found = false;
    if ((o = find(w, KIND_BOND, ref))) {
        const struct value *members = object_value(o, "members", w->node);
        found = advise(w, o->name);
        for (size_t i = 0; !found && members && i < members->n; i++)
            found = advise_below(w, members->v[i]->s, depth + 1);
        return found;
    }
    for (size_t i = 0; !found && w->host && i < w->host->links.n; i++) {
        const struct netif *l = &w->host->links.v[i];
        found = l->kind == LINK_BOND &&
                management_uses(w->host, intent_ifname(w->in, w->node, ref), l->name) &&
                advise(w, l->name);
    }
    return found;
}

/* `seen` has the underlays without a finding: the overlays of a change mostly share theirs. */
static bool advise_new_ends(struct walk *w, const struct object *was, struct map *seen)
{
    const struct agent *a = w->a;
    struct ends ends;
    bool found = false;
    ends_of(w->in, w->overlay, &ends);
    for (const struct end *e = ends.v; !found && e < VEC_END(&ends); e++) {
        if (!e->node || !e->under || (was && intent_on_node(a->intent, was, e->node)) ||
            map_set_str(
                seen, what("%d %s %s", overlay_is_gretap(w->overlay), e->node, e->under), w))
            continue;
        w->node = e->node;
        w->host = strcmp(e->node, a->node) == 0 ? converge_last_actual(a) : NULL;
        found = advise_below(w, e->under, 0);
    }
    ends_done(&ends);
    return found;
}

void bond_hash_warn(const struct agent *a, const struct intent *after, const struct change *c,
    const size_t *doc_of_op, struct errs *warnings)
{
    struct map seen = MAP_INIT;
    struct err advice = {0};
    for (size_t op = 0; op < c->ops_n; op++) {
        yield();
        const object_id *id = &c->ops[op].object->id;
        const struct object *o = intent_get(after, id), *was = intent_get(a->intent, id);
        struct walk w = {.a = a, .in = after, .overlay = o, .out = &advice};
        if (!o || o->kind != KIND_OVERLAY || overlay_is_encrypted(o) ||
            object_project(o) /* a tenant cannot change the bond */ ||
            !advise_new_ends(&w, was, &seen))
            continue;
        err_at(&advice, "/docs/%zu", doc_of_op[op]);
        *errs_add(warnings) = advice;
        break;
    }
    map_done(&seen);
}
