/* shared_report.c: a difference in words, and as an edit of the object. */
#include <stdlib.h>

#include "netcfg/shared/shared_parts.h"
#include "schema/action.h"

bool shared_has_verdict(const struct shared_record *record, enum shared_verdict v)
{
    SHARED_STATES (x, record)
        if (x->verdict == v)
            return true;
    return false;
}

static bool differs(const struct shared_state *x)
{
    return x->verdict == SHARED_DIFFERS ||
           (x->verdict == SHARED_APPLY && !x->pending && !set_equals(x->kernel, x->object));
}

bool shared_is_different(const struct shared_record *record)
{
    SHARED_STATES (x, record)
        if (x->object != NULL && differs(x))
            return true;
    return false;
}

static void add_text(const struct value *v, struct buf *ret)
{
    if (value_is(v, VALUE_TEXT))
        buf_add_str(ret, v->s);
    else if (!value_is(v, VALUE_LIST))
        value_to_json(v, 0, ret);
    for (size_t i = 0; value_is(v, VALUE_LIST) && i < v->n; i++) {
        buf_add_str(ret, i > 0 ? ", " : "");
        add_text(v->v[i], ret);
    }
}

const char *shared_text(const struct shared_state *x, const struct value *set, struct err_text *ret)
{
    bool is_state = x->setting->form == FORM_STATE || x->setting->form == FORM_POLICY;
    struct buf b = BUF_INIT;
    if (set != NULL && set->n > 0)
        add_text(set, &b);
    else
        buf_add_str(&b, is_state ? "missing" : "none");
    err_text_format(ret, "%s", buf_cstr(&b));
    buf_done(&b);
    return ret->s;
}

/* A NIC has an MTU also if no file sets one. */
bool shared_replaces_file(const struct shared_record *record, const struct shared_state *x)
{
    enum { MTU_ETHERNET = 1500 };
    return shared_is_overridden(x) && (record->manager != MAKER_UNKNOWN || x->base->n > 0) &&
           !(record->kind == KIND_NIC && x->setting->attr == NA_MTU &&
               shared_attribute(x->setting, x->base).u == MTU_ETHERNET);
}

const char *shared_differences(const struct shared_record *record, struct err_text *ret)
{
    struct buf list = BUF_INIT;
    SHARED_STATES (x, record)
        if (differs(x))
            buf_printf(&list, "%s%s is %s on the host and %s in kar", list.n > 0 ? "; " : "",
                x->setting->field, SHARED_TEXT(x, x->kernel), SHARED_TEXT(x, x->object));
    err_text_format(ret, "%s", buf_cstr(&list));
    buf_done(&list);
    return ret->s;
}

void shared_explain(
    const struct shared_record *record, const struct object *o, const char *node, struct err *ret)
{
    struct err_text text;
    err_set(ret, ERR_MANAGED,
        what("%s differs on %s: %s", o->name, node, shared_differences(record, &text)),
        why("%s configures it too, so kar does not undo a change on the host",
            maker_text(record->manager)),
        offer(fix("take the host's version, or apply kar's"),
            action_call("take-host-version", "drift.take_host", "node", node),
            action_call("apply-kar-version", "drift.take_kar", "node", node)));
    err_detail(ret, "host-differs");
}

/* --- the host's version ----------------------------------------------------------------------- */

/* Sets a field; NULL or an empty list unsets it. */
static void put(struct value *patch, const struct object *o, const char *field, struct value *v)
{
    if (value_is(v, VALUE_LIST) && v->n == 0)
        set_assign(&v, NULL);
    if (v != NULL || value_get(o->spec, field) != NULL)
        value_set(patch, field, v != NULL ? v : value_null());
}

static struct value *first_word(const char *text)
{
    return value_text_n(text, strcspn(text, " "));
}

/* The nth peer belongs to the nth address, so those with a peer come first. */
static void put_addresses(struct value *patch, const struct object *o, const struct value *set)
{
    struct value *addresses = value_list(), *peers = value_list();
    bool dhcp = set_has_text(set, SHARED_LEASE);
    for (int with_peer = 1; !dhcp && with_peer >= 0; with_peer--) {
        for (size_t i = 0; i < set->n; i++) {
            const char *peer = strrchr(set->v[i]->s, ' ');
            if ((peer != NULL) == with_peer)
                value_add(addresses, first_word(set->v[i]->s));
            if (peer != NULL && with_peer)
                value_add(peers, value_text(peer + 1));
        }
    }
    put(patch, o, "address", addresses);
    put(patch, o, "peer", peers);
    put(patch, o, "dhcp", dhcp && set->n == 1 ? value_bool(true) : NULL);
}

static void put_gateway(struct value *patch, const struct object *o, const char *node,
    const struct shared_setting *setting, const struct value *only)
{
    const char *first = object_text(o, "gateway", node);
    const char *metric = only != NULL ? strrchr(only->s, ' ') : NULL;
    int64_t n = metric != NULL ? strtoll(metric, NULL, 10) : 0;
    put(patch, o, first != NULL && strchr(first, ':') ? "gateway" : setting->field,
        only != NULL ? first_word(only->s) : NULL);
    if (metric != NULL)
        put(patch, o, "gateway_metric", n != 0 ? value_int(n) : NULL);
}

static struct value *next_hops(const char *text)
{
    struct value *list = value_list();
    for (size_t n; (n = strcspn(text, ",")) > 0; text += n + (text[n] == ','))
        value_add(list, value_text_n(text, n));
    return list;
}

/* A field that cannot have all of the host's values is unset, which keeps them. */
static bool put_setting(struct value *patch, const struct object *o, const char *node,
    const struct shared_setting *setting, const struct value *set)
{
    const struct field *f = schema_field(schema_kinds[o->kind].fields, setting->field);
    const struct value *only = set->n == 1 ? set->v[0] : NULL;
    if (f == NULL || f->flags & FIELD_IMMUTABLE || (f->flags & FIELD_REQUIRED && set->n == 0))
        return false;
    switch (setting->form) {
    case FORM_ADDRESSES:
        put_addresses(patch, o, set);
        return true;
    case FORM_GATEWAY:
        put_gateway(patch, o, node, setting, only);
        return true;
    case FORM_NEXT_HOPS:
        put(patch, o, f->name, only != NULL ? next_hops(only->s) : NULL);
        return only != NULL;
    default:
        if (setting->form == FORM_PORTS && (only == NULL || !(f->flags & FIELD_BARE_SINGLE)))
            only = set;
        put(patch, o, f->name, only != NULL ? value_clone(only) : NULL);
        return true;
    }
}

struct value *shared_host_patch(
    const struct shared_record *record, const struct object *o, const char *node)
{
    struct value *patch = value_map();
    bool fits = true;
    SHARED_STATES (x, record) {
        if (!differs(x))
            continue;
        struct value *host = shared_host_version(x);
        fits &= put_setting(patch, o, node, x->setting, host);
        value_free(host);
    }
    if (value_is(value_get(patch, "uplink"), VALUE_NULL)) {
        put(patch, o, "uplink_vlans", NULL);
        put(patch, o, "native_vlan", NULL);
    }
    if (!fits)
        set_assign(&patch, NULL);
    return patch;
}
