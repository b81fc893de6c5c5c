/* reference.c: a router, firewall or mirror that an object names exists, and is deleted only after
 * the objects that name it. */
#include <stdio.h>
#include <string.h>

#include "base/nearest.h"
#include "intent/kinds/pools.h"
#include "intent/project/project.h"
#include "intent/reference.h"
#include "rules/kinds/tenant.h"

static void refuse_unknown(struct rules *r, const struct reference *ref, const char *at)
{
    struct nearest near = {.word = ref->name->s};
    const struct object *o;
    char kinds[64] = "";
    enum kind first = KIND_COUNT;
    for (enum kind k = 0; k < KIND_COUNT; k++) {
        if (!(ref->kinds & 1u << k))
            continue;
        size_t n = strlen(kinds);
        snprintf(kinds + n, sizeof(kinds) - n, "%s%s", n ? " or " : "", schema_kinds[k].name);
        first = n ? first : k;
        for (size_t i = 0; (o = intent_each(r->in, (int)k, &i));)
            if (!ifname_same(o->name, ref->name->s) && /* on other nodes */
                (!(K_IN_PROJECT & 1u << k) || object_is_in(o, object_project(r->o))))
                nearest_try(&near, o->name);
    }
    bool is_local = nodes_is_local(&r->o->nodes) && !(ref->kinds & K(FIREWALL));
    rule_refuse(r, at, ERR_REF_UNKNOWN,
        what("there is no %s %s%s%s", kinds, ref->name->s, is_local ? " on " : "",
            is_local ? r->o->nodes.names[0] : ""),
        why("%s refers to it in the field %s", TITLE_OF(r->o), ref->field->name),
        offer(near.best ? fix("did you mean %s?", near.best)
                        : fix("create the %s first, or in the same change", kinds),
            action_list(first, NULL)));
}

static void check_reference(void *ctx, const struct reference *ref)
{
    struct rules *r = ctx;
    const struct object *target = reference_target(r->in, r->o, ref);
    char at[ERR_AT_MAX];
    if (ref->field->type == F_STRUCT)
        snprintf(at, sizeof(at), "/spec/%s/%zu", ref->field->name, ref->entry);
    else
        snprintf(at, sizeof(at), "/spec/%s", ref->field->name);
    if (!target)
        refuse_unknown(r, ref, at);
    else if (target->kind == KIND_OVERLAY && !pools_are_used(target))
        rule_refuse(r, at, ERR_REF_KIND, what("%s has no subnet", TITLE_OF(target)),
            why("in a rule of %s, an overlay stands for its subnets", TITLE_OF(r->o)),
            fix("give the overlay a subnet or a router, or list addresses in the rule"));
}

void rule_reference(struct rules *r)
{
    references_each(r->o, check_reference, r);
}

/* Whether another object takes over the name in the same change. */
static bool is_replaced(const struct rules *r, const struct object *gone)
{
    const char *node = nodes_is_local(&gone->nodes) ? gone->nodes.names[0] : NULL;
    return intent_find(r->intents[AFTER], gone->kind, gone->name, node, NULL) != NULL;
}

void rule_referenced(struct rules *r)
{
    const struct object *gone = r->s->before, *by, *first = NULL;
    struct words users = {0};
    if (!gone || is_replaced(r, gone))
        return;
    unsigned kinds = reference_user_kinds(gone->kind);
    for (int k = 0; k < KIND_COUNT; k++) {
        for (size_t i = 0; kinds & 1u << k && (by = intent_each(r->in, k, &i));) {
            if (rules_subject(r, &by->id) || !references_include(r->intents[BEFORE], by, gone))
                continue; /* rule_reference checks the objects of the change */
            words_add(&users, TITLE_OF(by));
            first = first ? first : by;
        }
    }
    if (first)
        rule_refuse(r, "", ERR_IN_USE, what("%s is in use", TITLE_OF(gone)),
            why("the %s is named by %s", schema_kinds[gone->kind].name, words_text(&users)),
            offer(fix("change or delete these objects first, or in the same change"),
                action_show(OTHER(r, first))));
}
