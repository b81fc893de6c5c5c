/* encrypted_overlay.c: the rules of the field `encrypt`. Their rows are in overlay.c. */
#include <string.h>

#include "intent/kinds/encryption.h"
#include "rules/kind.h"

static const char *obstacle_reason(const char *field)
{
    if (strcmp(field, "encapsulation") == 0)
        return "only VXLAN can be encrypted";
    if (strcmp(field, "group") == 0)
        return "WireGuard does not carry multicast";
    return "a host outside the cluster has no WireGuard key, and would need frames in the clear";
}

/* A node of both overlays whose addresses in them differ; NULL unless they share another node. */
static const struct end *differing_end(const struct ends *ours, const struct ends *theirs)
{
    const struct end *differing = NULL;
    size_t shared = 0;
    for (size_t i = 0; i < ours->n; i++) {
        const struct end *e = &ours->v[i];
        bool in_step = i < theirs->n && e->node && theirs->v[i].node == e->node;
        const struct end *x = in_step   ? &theirs->v[i]
                              : e->node ? ends_on_node(theirs, e->node)
                                        : NULL;
        if (!x || !e->address.family || !x->address.family)
            continue;
        shared++;
        if (!differing && ip_cmp(&e->address, &x->address) != 0)
            differing = e;
    }
    return shared > 1 ? differing : NULL;
}

static void check_paths(struct rules *r)
{
    const struct object *other;
    const struct end *e = NULL;
    struct ends ours;
    ends_of(r->in, r->o, &ours);
    for (size_t i = 0; !e && (other = intent_each(r->in, KIND_OVERLAY, &i));) {
        struct ends theirs;
        if (!overlay_is_encrypted(other) || ID_EQ(&other->id, &r->o->id))
            continue;
        ends_of(r->in, other, &theirs);
        if ((e = differing_end(&ours, &theirs)))
            rule_refuse(r, "/spec/encrypt", ERR_OVERLAY_UNDERLAY,
                what("%s and %s are encrypted over different addresses of %s", TITLE_OF(r->o),
                    TITLE_OF(other), e->node),
                why("two nodes have one WireGuard session, which uses one address of each"),
                offer(fix("use the same underlay and addresses as %s", TITLE_OF(other)),
                    action_show(OTHER(r, other))));
        ends_done(&theirs);
    }
    ends_done(&ours);
}

void rule_overlay_encrypt(struct rules *r)
{
    if (!overlay_is_encrypted(r->o))
        return;
    const char *field = encryption_obstacle(r->o);
    if (!field) {
        check_paths(r);
        return;
    }
    const char *feature = strcmp(field, "endpoints") == 0 ? "an endpoint outside the cluster"
                          : strcmp(field, "static") == 0  ? "static entries"
                          : strcmp(field, "group") == 0   ? "a multicast group"
                                                          : object_text(r->o, field, NULL);
    rule_refuse(r, what("/spec/%s", field), ERR_FIELD_CONFLICT,
        what("%s cannot be encrypted with %s", TITLE_OF(r->o), feature), obstacle_reason(field),
        fix("do without either %s or encryption", feature));
}

void rule_overlay_decrypt(struct rules *r)
{
    if (overlay_is_encrypted(r->s->before) && r->s->after && !overlay_is_encrypted(r->s->after))
        rule_warn(r, "/spec/encrypt", ERR_OVERLAY_UNDERLAY,
            what("%s will no longer be encrypted", TITLE_OF(r->s->after)),
            why("any host on the underlay can then read its frames"),
            fix("keep encrypt set to true, unless this is intended"));
}
