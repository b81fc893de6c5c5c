/* router_addresses.c: applies the matrix of intent/kinds/address_table.h to a router's own
 * addresses. router_peering.c does so for the subnets of peers. */
#include "intent/kinds/router_addresses.h"

#include <stdlib.h>

#include "base/yield.h"
#include "intent/kinds/guest_route.h"
#include "rules/kinds/tenant.h"
#include "schema/pool.h"

static const struct {
    const char *noun, *field, *advice;
    bool is_network;
} uses[ADDRESS_USES] = {
    [ADDRESS_SUBNET] = {"subnet", "/spec/subnet", "choose another subnet, or auto", true},
    [ADDRESS_EXIT_SUBNET] = {"exit subnet", "/spec/address",
        "choose another exit, or change the other object first", true},
    [ADDRESS_EXIT_GATEWAY] = {"gateway", "/spec/gateway",
        "use the address of the upstream router on the exit switch"},
    [ADDRESS_OUTSIDE] = {"outside address", "/spec/address", "choose another outside address"},
    [ADDRESS_GUEST_ROUTE] = {"route", "/spec/routes",
        "list only networks that are behind this guest, such as 172.16.0.0/24", true},
    [ADDRESS_BALANCER] = {"load balancer address", "/spec/forwards",
        "choose another address for the load balancer"},
};

static const char *title_of(const struct address_entry *e, struct err_text *ret)
{
    char text[PREFIX_TEXT];
    return err_text_format(ret, "%s %s of %s", uses[e->use].noun,
        uses[e->use].is_network ? prefix_format(&e->prefix, text) : ip_format(&e->prefix.ip, text),
        TITLE_OF(e->owner));
}

/* Whether the subject is the entry's owner, or takes it along to another router. */
static bool brings(const struct rules *r, const struct address_entry *e)
{
    return e->owner == r->o || e->overlay == r->o;
}

static int specificity(const struct object *o)
{
    return o->kind == KIND_PORT ? 2 : o->kind == KIND_OVERLAY;
}

/* Of the change's objects that are involved, a port is refused rather than an overlay, and that
 * rather than the router. Of two of one kind the later one is, and of one object's entries the one
 * that ranks lower. */
static bool answers_for(
    const struct rules *r, const struct address_entry *own, const struct address_entry *other)
{
    const struct object *involved[] = {own->owner, own->overlay, other->owner, other->overlay};
    for (size_t i = 0; i < ARRAY_LEN(involved); i++) {
        const struct subject *s = involved[i] ? rules_subject(r, &involved[i]->id) : NULL;
        const int difference = s ? specificity(involved[i]) - specificity(r->o) : -1;
        if (difference > 0 || (difference == 0 && s > r->s))
            return false;
    }
    if (!brings(r, other))
        return true;
    return own->owner == other->owner ? own->use > other->use : own->owner == r->o;
}

/* An address in the exit's subnet is covered by the finding about that subnet. */
static bool is_covered(
    const struct address_table *t, const struct address_entry *e, const struct address_entry *other)
{
    return (e->use == ADDRESS_EXIT_GATEWAY || e->use == ADDRESS_OUTSIDE) &&
           address_uses_overlap(ADDRESS_EXIT_SUBNET, other->use) == OVERLAP_REFUSED &&
           address_table_find(t, &e->prefix.ip, 1u << ADDRESS_EXIT_SUBNET);
}

static void report(
    struct rules *r, const struct address_entry *own, const struct address_entry *other)
{
    struct err_text titles[2], field;
    const char *at = own->owner != r->o ? "/spec/router"
                     : own->forward
                         ? err_text_format(&field, "/spec/forwards/%zu", own->forward - 1)
                         : uses[own->use].field;
    const bool is_refused = address_uses_overlap(own->use, other->use) == OVERLAP_REFUSED;
    (is_refused ? rule_refuse : rule_warn)(r, at,
        is_refused && own->owner != other->owner ? ERR_ADDRESS_TAKEN : ERR_FIELD_CONFLICT,
        what("%s overlaps %s", title_of(own, &titles[0]), title_of(other, &titles[1])),
        is_refused ? why("%s can send the packets for an address to only one of them",
                         TITLE_OF(router_of_network(r->in, r->o)))
                   : why("the exit would have the address, but guests look for it in the overlay"),
        offer(is_refused || !own->forward ? fix("%s", uses[own->use].advice)
                                          : fix("for a load balancer with an inside address, write "
                                                "targets instead of to, and no scope"),
            other->owner == r->o ? NULL : action_show(OTHER(r, other->owner))));
}

static bool conflict(
    const struct address_table *t, const struct address_entry *a, const struct address_entry *b)
{
    return a != b && address_uses_overlap(a->use, b->use) != OVERLAP_ALLOWED &&
           prefixes_overlap(&a->prefix, &b->prefix) && !is_covered(t, a, b) && !is_covered(t, b, a);
}

/* port_route.c refuses a prefix that no route can have. */
static bool is_valid(const struct address_entry *e)
{
    return e->use != ADDRESS_GUEST_ROUTE || !guest_route_fault(&e->prefix);
}

void rule_router_addresses(struct rules *r)
{
    struct address_table t;
    router_own_addresses(r->in, router_of_network(r->in, r->o), &t);
    for (const struct address_entry *own = t.v; own < VEC_END(&t); own++) {
        if (!brings(r, own) || !is_valid(own))
            continue;
        yield();
        for (const struct address_entry *other = t.v; other < VEC_END(&t); other++)
            if (conflict(&t, own, other) && is_valid(other) && answers_for(r, own, other))
                report(r, own, other);
    }
    free(t.v);
}
