/* name.c: names. One space over all interfaces of a node, whatever kind makes them and
 * whatever the letter case; an overlay has the name of its own switch and that of its
 * device, a veth also that of its far end. */
#include <string.h>
#include <strings.h>

#include "intent/ifname.h"
#include "intent/kinds/vale.h"
#include "rules/kind.h"

/* How the holder came to the name, where it is not simply its own. */
static const char *held_as(const struct take *t)
{
    switch (t->what) {
    case TAKE_DEVICE:
        return "the tunnel interface of ";
    case TAKE_PEER:
        return "the veth peer of ";
    case TAKE_ITSELF:
        break;
    }
    return "";
}

static const char *name_of(const struct take *t)
{
    return t->what == TAKE_ITSELF ? t->by->name : take_text(t);
}

void rule_name(struct rules *r)
{
    const struct site *site = rules_site(r, r->state);
    const struct take *t;
    for (size_t i = 0; (t = site_take(site, r->o, &i));) {
        const struct take *rival = t->type == TAKE_NAME ? rules_rival(r, site, t) : NULL;
        if (!rival)
            continue;
        const char *mine = name_of(t), *theirs = name_of(rival);
        const char *how = !ifname_same(mine, theirs)      ? ", through a role"
                          : strcasecmp(mine, theirs) != 0 ? ", as the name of its interface"
                          : strcmp(mine, theirs) != 0     ? "; names are not case-sensitive"
                                                          : "";
        rule_refuse(r, t->field, ERR_NAME_TAKEN, what("the name %s is taken on %s", mine, r->node),
            why("the name is used by %s%s%s%s", held_as(rival), TITLE_OF(rival->by),
                SINCE_OF(r, rival->by), how),
            rules_show_holder(r, rival->by, fix("choose another name")));
    }
}

static bool share_a_node(const struct rules *r, const struct object *a, const struct object *b)
{
    const struct object *node;
    for (size_t i = 0; (node = intent_each(r->in, KIND_NODE, &i));) {
        if (intent_on_node(r->in, a, node->name) && intent_on_node(r->in, b, node->name))
            return true;
    }
    return false;
}

/* Whether rule_name reports the collision. It tolerates one that a local object had before. */
static bool is_reported_on_a_node(const struct rules *r, const struct object *rival)
{
    const struct object *was = r->s->before;
    bool is_tolerated = was && nodes_is_local(&was->nodes) && ifname_same(was->name, r->o->name) &&
                        share_a_node(r, was, rival);
    return !is_tolerated && share_a_node(r, r->o, rival);
}

/* Objects that span nodes claim their name in the cluster, also where they share no node. */
void rule_name_span(struct rules *r)
{
    const struct site *cluster = rules_cluster(r);
    const struct take *t;
    for (size_t i = 0; (t = site_take(cluster, r->o, &i));) {
        const struct take *rival = t->type == TAKE_SPAN ? rules_rival(r, cluster, t) : NULL;
        if (!rival || is_reported_on_a_node(r, rival->by))
            continue;
        rule_refuse(r, "/name", ERR_NAME_TAKEN,
            what("the name %s is taken in the cluster", r->o->name),
            why("the name is used by %s%s, and objects on several nodes need cluster-wide unique "
                "names",
                TITLE_OF(rival->by), SINCE_OF(r, rival->by)),
            rules_show_holder(r, rival->by, fix("choose another name")));
    }
}

void rule_name_reserved(struct rules *r)
{
    const struct value *peer = r->o->kind == KIND_PORT ? value_get(r->o->spec, "peer") : NULL;
    const char *names[] = {r->o->name, value_is(peer, VALUE_TEXT) ? peer->s : NULL};
    for (size_t i = 0; i < 2; i++) {
        if (!names[i] || !ifname_is_reserved(names[i]))
            continue;
        rule_refuse(r, i ? "/spec/peer" : "/name", ERR_NAME_INVALID,
            what("the name %s is reserved", names[i]),
            why("names of the form %.3sXXXXXXXX are used for the %s", names[i],
                strncasecmp(names[i], "vx", 2) == 0 ? "tunnel interfaces of overlays"
                                                    : "exits of routers"),
            fix("choose another name"));
    }
}

/* What a reference to an interface may turn into when an object makes one of that name: a VLAN or
 * a tunnel goes on only above what serves as an interface of the host does. */
static bool reference_takes(const struct user *u, enum kind kind)
{
    if (strcmp(u->field, "uplink") == 0)
        return rules_carries(kind, u->by->kind);
    if (strcmp(u->field, "parent") != 0 && strcmp(u->field, "underlay") != 0)
        return true;
    const struct field *f = schema_field(schema_kinds[u->by->kind].fields, u->field);
    return (f->refs & K_UNDERLAYS & ~(unsigned)K_SWITCHES & 1u << kind) != 0;
}

/* Whether it names the object since this change only: then it means the object, not an interface.
 */
static bool names_it_now(const struct rules *r, const struct user *u, const struct subject *s)
{
    const char *was = s && s->before ? object_text(s->before, u->field, r->node) : NULL;
    return was && !ifname_same(intent_ifname(r->intents[BEFORE], r->node, was), r->o->name);
}

/* A name that others mean as an interface of the host cannot become one of ours under them. */
void rule_name_meant(struct rules *r)
{
    const char *type = r->o->kind == KIND_PORT ? object_text(r->o, "type", r->node) : NULL;
    const struct site *site = rules_site(r, r->state);
    const struct object *was = r->s->before;
    if (K_SWITCHES & 1u << r->o->kind && was && strcmp(was->name, r->o->name) == 0 &&
        intent_on_node(r->intents[BEFORE], was, r->node))
        return; /* its VLANs have meant it all along */
    for (const struct user *u = NULL; (u = site_user(site, r->o->name, u));) {
        const struct subject *s = rules_subject(r, &u->by->id);
        bool speaks = (s && !s->before) || names_it_now(r, u, s); /* it is refused itself */
        /* What a hypervisor makes: rule_uplink_taken says it better. */
        speaks = speaks ||
                 (type && strcmp(type, "existing") == 0 && strcmp(u->field, "uplink") == 0);
        /* An adopted bridge is the interface that the tunnel already uses. */
        bool is_same = K_SWITCHES & 1u << r->o->kind &&
                       value_get_bool(r->o->spec, "adopt", false) &&
                       strcmp(u->field, "underlay") == 0;
        if (speaks || is_same || reference_takes(u, r->o->kind) || ID_EQ(&u->by->id, &r->o->id))
            continue;
        rule_refuse(r, "/name", ERR_NAME_TAKEN,
            what("the name %s is taken on %s", r->o->name, r->node),
            why("an interface of this name is the %s of %s%s", u->field, TITLE_OF(u->by),
                SINCE_OF(r, u->by)),
            offer(fix("choose another name"), action_show(OTHER(r, u->by))));
        return;
    }
}

void rule_name_role(struct rules *r)
{
    if (r->s->blamed)
        return; /* a change of roles speaks for itself: rule_role_name */
    const struct object *self = intent_node(r->in, r->node);
    const char *meant = self ? value_get_text(value_get(self->spec, "roles"), r->o->name) : NULL;
    if (!meant)
        return;
    rule_refuse(r, "/name", ERR_NAME_TAKEN, what("the name %s is taken on %s", r->o->name, r->node),
        why("the name is a role of %s, for the interface %s", r->node, meant),
        offer(fix("choose another name"), action_show(OTHER(r, self))));
}
