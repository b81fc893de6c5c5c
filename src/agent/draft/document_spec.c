/* document_spec.c: see draft/document_spec.h. */
#include "agent/draft/document_spec.h"

#include <string.h>

#include "agent/cluster/members.h"
#include "rules/kinds/bond.h"

static bool has_every_node(
    const struct intent *in, const struct object *o, const struct value *by_node)
{
    const char *node;
    for (size_t i = 0; (node = intent_each_node_of(in, o, &i));)
        if (!value_get(by_node, node))
            return false;
    return true;
}

void shared_values_drop(
    const struct intent *in, const struct object *o, struct value *spec, const struct value *edit)
{
    for (const struct field *f = schema_kinds[o->kind].fields; f->name; f++)
        if ((f->flags & FIELD_PER_NODE) && value_is(value_get(edit, f->name), VALUE_MAP) &&
            !value_is(value_get(spec, f->name), VALUE_MAP) &&
            has_every_node(in, o, value_get(edit, f->name)))
            value_set(spec, f->name, NULL);
}

/* The schema rejects read-only fields from users. Unchanged ones are removed before that check, and
 * restored by document_spec_keep_read_only. */
static void spec_hide_read_only(const struct document_edit *doc, struct value *spec)
{
    for (const struct field *f = doc->kind->fields; f->name; f++) {
        const struct value *is = doc->live ? value_get(doc->live->spec, f->name) : NULL;
        if ((f->flags & FIELD_READ_ONLY) && is && value_equal(value_get(spec, f->name), is))
            value_set(spec, f->name, NULL);
    }
}

/* The overlay's current VNI satisfies a request for any VNI, or for one of its pool. A provisional
 * overlay has that number in its object, but not in the file that created it. */
static void spec_keep_vni(const struct document_edit *doc, struct value *spec)
{
    const struct value *is = doc->live ? value_get(doc->live->spec, "vni") : NULL;
    const struct value *asked = value_get(spec, "vni");
    bool any = !asked || value_is(asked, VALUE_NULL) || value_is(asked, VALUE_TEXT);
    if (K_WITH_VNI & 1u << doc->kind->kind && doc->is_put && value_is(is, VALUE_INT) && any &&
        entry_status(intent_entry(doc->a->intent, &doc->live->id)) == CHANGE_COMMITTED &&
        ledger_serves(
            doc->a->intent, value_is(asked, VALUE_TEXT) ? asked->s : "auto", (uint64_t)is->i))
        value_set(spec, "vni", value_clone(is));
}

/* An export contains the allocated VNI. That is no edit of the overlay that owns it. */
static void spec_keep_pool(const struct document_edit *doc, struct value *spec)
{
    const struct value *is = doc->live ? value_get(doc->live->spec, "vni") : NULL;
    uint32_t held = doc->live ? ledger_vni(doc->a->ledger, &doc->live->id) : 0;
    if (held && doc->is_put && !doc->undoes && !value_is(is, VALUE_INT) &&
        value_get_int(spec, "vni", 0) == held)
        value_set(spec, "vni", is ? value_clone(is) : NULL);
}

/* A bond's default MTU is stored. Bonds of earlier versions have no such field and keep their
 * default, 1500, until it is set. So do new ones while such a version is in the cluster. */
static void spec_store_bond_mtu(const struct document_edit *doc, struct value *spec)
{
    const struct value *asked = value_get(spec, "mtu");
    if (doc->kind->kind == KIND_BOND && (!asked || value_is(asked, VALUE_NULL)) && !doc->undoes &&
        (!doc->live || value_get(doc->live->spec, "mtu")) &&
        members_have_level(doc->a->members, LEVEL_0_3))
        value_set_text(spec, "mtu", "auto");
}

static bool bond_hashes(const struct value *spec)
{
    return bond_mode_has(value_get_text(spec, "mode"), "hash_policy");
}

static bool has_new_hash_policy(const struct value *spec)
{
    const char *policy = value_get_text(spec, "hash_policy");
    return policy && strcmp(policy, BOND_NEW_HASH_POLICY) == 0;
}

/* A bond's hash policy is stored when it gets a mode that has one, so that bonds without the field
 * keep layer2. As its author may never have named it, it survives a document without it, and goes
 * with the mode. Versions before 0.5 would do neither, so none is stored while one is a member. */
static void spec_store_hash_policy(const struct document_edit *doc, struct value *spec)
{
    const struct value *live = doc->live ? doc->live->spec : NULL;
    const struct value *asked = value_get(spec, "hash_policy");
    if (doc->kind->kind != KIND_BOND || doc->undoes)
        return;
    if (!bond_hashes(spec)) {
        if (has_new_hash_policy(live) && has_new_hash_policy(spec))
            value_set(spec, "hash_policy", NULL);
        return;
    }
    if ((asked && !value_is(asked, VALUE_NULL)) || value_get_bool(spec, "adopt", false))
        return;
    if (bond_hashes(live) ? doc->is_put && has_new_hash_policy(live)
                          : members_have_level(doc->a->members, LEVEL_0_5))
        value_set_text(spec, "hash_policy", BOND_NEW_HASH_POLICY);
}

static bool has_exit(const struct value *spec)
{
    const char *exit = value_get_text(spec, "exit");
    return exit && strcmp(exit, "none") != 0;
}

/* A router's default is stored, so that routers whose exit is older than that default stay open.
 * A whole document without the field keeps what the router has; only unsetting it resets it. A
 * project cannot set the field, so project_router_complete does that. */
static void spec_store_host_networks(const struct document_edit *doc, struct value *spec)
{
    const struct value *live = doc->live ? doc->live->spec : NULL;
    const struct value *asked = value_get(spec, "host_networks");
    const char *had = value_get_text(live, "host_networks");
    if (doc->kind->kind != KIND_ROUTER || doc->undoes || doc->is_in_project ||
        (asked && !value_is(asked, VALUE_NULL)))
        return;
    if (had)
        value_set_text(spec, "host_networks", doc->is_put ? had : "block");
    else if ((!live || (has_exit(spec) && !has_exit(live))) &&
             members_have_level(doc->a->members, LEVEL_0_4))
        value_set_text(spec, "host_networks", "block");
}

void document_spec_prepare(const struct document_edit *doc, struct value *spec)
{
    spec_hide_read_only(doc, spec);
    spec_keep_vni(doc, spec);
    spec_keep_pool(doc, spec);
    spec_store_bond_mtu(doc, spec);
    spec_store_hash_policy(doc, spec);
    spec_store_host_networks(doc, spec);
}

void document_spec_keep_read_only(const struct document_edit *doc, struct value *spec)
{
    for (const struct field *f = doc->kind->fields; f->name; f++) {
        const struct value *is = doc->live ? value_get(doc->live->spec, f->name) : NULL;
        if ((f->flags & FIELD_READ_ONLY) && is && !value_get(spec, f->name))
            value_set(spec, f->name, value_clone(is));
    }
}
