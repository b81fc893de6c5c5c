/* refusal.c: why a change did not get what it claims, in words. The reasons are in the slot, so
 * every node says the same of the same change; only names follow what the reader's intent knows. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "intent/kinds/advice.h"
#include "intent/kinds/ends.h"
#include "intent/ledger/claim_range.h"
#include "intent/ledger/ledger.h"
#include "intent/ledger/port_address.h"
#include "intent/ledger/vni_set.h"
#include "intent/words.h"

/* The holder, from the intent or from the change itself. */
static const struct object *holder_object(
    const struct refusal *r, const struct intent *in, const struct change *c)
{
    const struct object *o = intent_get(in, &r->claim.holder);
    for (size_t i = 0; !o && c && i < c->ops_n; i++)
        if (ID_EQ(&c->ops[i].object->id, &r->claim.holder) && c->ops[i].type == OP_PUT)
            o = c->ops[i].object;
    return o;
}

/* The overlay of the change that wants these ends; NULL: the change is not at hand. */
static const struct object *refused_pair(
    const char *key, const struct intent *in, const struct change *c)
{
    const struct object *found = NULL;
    for (size_t i = 0; !found && c && i < c->ops_n; i++) {
        const struct object *o = c->ops[i].type == OP_PUT ? c->ops[i].object : NULL;
        char *pair = o && o->kind == KIND_OVERLAY ? ends_pair_key_of(in, o) : NULL;
        found = pair && strcmp(pair, key) == 0 ? o : NULL;
        free(pair);
    }
    return found;
}

static int range_taken(const struct claim *c, const char *title, struct value *show, struct err *e)
{
    struct claim_range range = {.user = NULL};
    char text[PREFIX_TEXT];
    claim_range_parse(c->type, c->key, &range);
    if (c->type == CLAIM_SUBNET)
        return err_set(e, ERR_ADDRESS_TAKEN,
            what("subnet %s is taken", prefix_format(&range.prefix, text)),
            why("the subnet overlaps that of %s", title),
            offer(fix("choose another subnet or auto"), show));
    if (port_claim_parse(c, &(struct port_claim){0}))
        return err_set(e, ERR_ADDRESS_TAKEN,
            what("address %s is taken", ip_format(&range.prefix.ip, text)),
            why("the address is used by %s", title),
            offer(
                fix("choose another address; if kar assigned this one, repeat the change"), show));
    return err_set(e, ERR_ADDRESS_TAKEN,
        what("address %s is taken", ip_format(&range.prefix.ip, text)),
        why("a concurrent change of %s assigned the address", title),
        offer(fix("repeat the change, so that another address is chosen"), show));
}

static int taken(
    const struct refusal *r, const struct intent *in, const struct change *c, struct err *e)
{
    const struct object *o = holder_object(r, in, c);
    const char *key = r->claim.key;
    char title[OBJECT_TITLE] = "an object that this node does not have";
    if (o)
        object_title(o, title);
    struct value *show = action_show(TARGET_OF(in, o));
    switch (r->claim.type) {
    case CLAIM_VNI:
        return err_set(e, ERR_VNI_TAKEN, what("VNI %s is taken", key),
            why("the VNI is used by %s", title), offer(fix("choose another VNI or auto"), show));
    case CLAIM_NAME:
        return err_set(e, ERR_NAME_TAKEN, what("the name %s is taken", key),
            o && nodes_is_local(&o->nodes)
                ? why("the name is used by %s on %s", title, o->nodes.names[0])
                : why("the name is used cluster-wide by %s", title),
            offer(fix("choose another name"), show));
    case CLAIM_SUBNET:
    case CLAIM_ADDRESS:
        return range_taken(&r->claim, title, show, e);
    case CLAIM_TUNNEL:
        break;
    }
    const struct object *second = refused_pair(key, in, c);
    return err_set(e, ERR_TUNNEL_TAKEN,
        what("the endpoints %s are already connected by a tunnel", key),
        why("the endpoints are used by %s", title),
        offer(fix("choose other endpoints, or create a mesh with nodes instead of endpoints"), show,
            second && !intent_get(in, &second->id) ? advice_mesh(second, true) : NULL));
}

static struct value *doctor(void)
{
    return action_call(NULL, "doctor", NULL, NULL);
}

int refusal_explain(
    const struct refusal *r, const struct intent *in, const struct change *c, struct err *e)
{
    const char *key = r->claim.key ? r->claim.key : "";
    switch (r->reason) {
    case REFUSAL_TAKEN:
        return taken(r, in, c, e);
    case REFUSAL_EXHAUSTED:
        return err_set(e, ERR_VNI_EXHAUSTED, what("no VNI is left in %s", key),
            why("all VNIs of the range are in use"),
            offer(fix("extend the range in the cluster's settings, or delete an overlay"),
                action_list(KIND_OVERLAY, NULL)));
    case REFUSAL_POOL_UNKNOWN:
        return err_set(e, ERR_REF_UNKNOWN, what("there is no VNI pool %s", key),
            why("the pool is not in the cluster's vni_pools"),
            offer(fix("create the pool, or choose another VNI"), advice_vni_range(in, key)));
    case REFUSAL_RANGE:
        return err_set(e, ERR_FIELD_RANGE, what("VNI %s is out of range", key),
            why("a VNI must be between 1 and %d", VNI_MAX), fix("choose another VNI, or auto"));
    case REFUSAL_ACCEPTOR:
        return err_set(e, ERR_IN_USE, what("node %s cannot be removed", key),
            why("it is a voting node, and no other node can replace it now"),
            offer(fix("upgrade or start the nodes that the checks report, then try again"),
                doctor()));
    case REFUSAL_SIZE:
        return err_set(e, ERR_LIMIT, what("the change allocates or releases too many resources"),
            r->claim.type ? why("the change has more than %d addresses", SLOT_CLAIMS_MAX)
                          : why("the change's names, VNIs and tunnels exceed %d MiB",
                                SLOT_OFFER_BYTES_MAX >> 20),
            fix("split the change into several smaller ones"));
    case REFUSAL_LINE:
        return err_set(e, ERR_STALE, what("node %s is not lost", key),
            why("another partition declared the node lost, but the quorum continued here (split "
                "brain)"),
            offer(fix("the nodes that the checks report must leave the cluster and join it again"),
                doctor()));
    default:
        return err_set(
            e, ERR_INTERNAL, what("the ledger rejected the change without a reason"), NULL, NULL);
    }
}
