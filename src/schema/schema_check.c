/* schema_check.c: a spec against the rows of its kind, all errors at once, and in normal form.
 *
 * Owns the walk over lists, maps and structs, and the words in which a mistake is told. What each
 * type of a single value accepts stands in schema_scalar.c. Every function takes a raw value and
 * returns the normal one, or NULL after it has told what is wrong with it. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/addr.h"
#include "base/map.h"
#include "base/utf8.h"
#include "schema/action.h"
#include "schema/address_range.h"
#include "schema/annotation.h"
#include "schema/fields.h"
#include "schema/respell.h"
#include "schema/schema_walk.h"

/* A mesh may list each of its nodes (NODES_MAX of object.h); nothing else comes near. */
enum { ENTRIES_MAX = 10000 };
/* In one object: what both directions of the largest firewall can hold. */
enum { RANGE_PREFIXES_IN_ALL_MAX = 32768 };

/* A value as a sentence can show it: short, on one line. */
const char *check_shown(const struct value *v, struct shown *ret)
{
    if (v->type == VALUE_LIST || v->type == VALUE_MAP)
        return v->type == VALUE_LIST ? "a list" : "a map";
    struct buf b = BUF_INIT;
    value_to_json(v, 0, &b);
    size_t n = 0;
    const char *text = buf_cstr(&b);
    if (b.n <= SHOWN_MAX)
        n = b.n;
    else
        while (n + utf8_char_bytes(text + n, b.n - n) <= SHOWN_MAX)
            n += utf8_char_bytes(text + n, b.n - n);
    snprintf(ret->s, sizeof(ret->s), "%.*s%s", (int)n, text, n < b.n ? "…" : "");
    buf_done(&b);
    return ret->s;
}

void check_fail(struct check *c, enum err_code code, const char *what_, const char *why_,
    const struct fix *fix_)
{
    struct err *e = errs_add(c->errs);
    int r = err_set(e, code, what_, why_, fix_);
    err_at(e, "%s", buf_cstr(&c->at));
    if (c->first == 0)
        c->first = r;
}

/* What to do, and where to read on; a struct's members are explained with the struct. */
struct value *check_refuse(struct check *c, const struct field *f, enum err_code code,
    const char *what_, const char *why_, const char *todo)
{
    check_fail(c, code, what_, why_,
        offer(
            fix("%s", todo), action_explain(c->kind->kind, c->inside ? c->inside->name : f->name)));
    return NULL;
}

struct value *check_wrong_type(struct check *c, const struct field *f, const struct value *v)
{
    struct buf b = BUF_INIT;
    schema_element_text(f, &b);
    check_refuse(c, f, ERR_FIELD_TYPE, what("%s cannot be %s", f->name, SHOWN(v)),
        why("expected: %s%s", buf_cstr(&b), check_spelling(f, v)), "correct the value");
    buf_done(&b);
    return NULL;
}

/* --- shapes ----------------------------------------------------------------------------------- */

/* A forward needs one of `to` and `targets`, so neither row is FIELD_REQUIRED. */
static void check_has_target(struct check *c, const struct field *f, const struct value *entry)
{
    size_t here = c->at.n;
    if (!schema_field(f->fields, "targets") || value_get(entry, "to") ||
        value_get(entry, "targets"))
        return;
    const struct field *to = schema_field(f->fields, "to");
    value_pointer_add(&c->at, to->name);
    check_refuse(c, to, ERR_FIELD_MISSING, "to is missing", to->help,
        "set to, or targets for a load balancer");
    c->at.n = here;
}

static struct value *check_members(struct check *c, const struct field *f, const struct value *v)
{
    int before = c->first;
    const struct field *outer = c->inside;
    c->first = 0;
    c->inside = f;
    struct value *out = check_fields(c, f->fields, v);
    if (c->first == 0 && !c->selects)
        check_has_target(c, f, out);
    if (c->first == 0 && out->n > 0 && settings_are_empty(f->fields, out))
        check_refuse(c, f, ERR_FIELD_MISSING, what("an entry of %s has only a comment", f->name),
            "a rule without a protocol and a peer would allow everything",
            "move the comment into the rule that it describes; to allow everything, add the peer "
            "any");
    c->inside = outer;
    if (c->first != 0) {
        value_free(out);
        out = NULL;
    }
    if (before != 0)
        c->first = before;
    return out;
}

/* A copy with its members' names in lower case. A name that is there twice stays, as unknown. A
 * list as `to` of a forward is a spelling of `targets`. */
static struct value *entry_respelled(const struct field *f, const struct value *v)
{
    struct value *map = value_map();
    for (size_t i = 0; i < v->n; i++) {
        const struct field *m = entry_member(f, v->keys[i]);
        if (m && m->type == F_TARGET && !(m->flags & FIELD_LIST) && v->v[i]->type == VALUE_LIST)
            m = schema_field(f->fields, "targets");
        bool is_free = m && !value_get(v, m->name) && !value_get(map, m->name);
        value_append(map, is_free ? m->name : v->keys[i], value_clone(v->v[i]));
    }
    return map;
}

/* A text must name a protocol. YAML splits [tcp=22,from=web] at the comma, and the two halves
 * would allow much more than the whole. */
static struct value *check_struct(struct check *c, const struct field *f, const struct value *v)
{
    struct value *typed = v->type == VALUE_TEXT ? entry_from_text(f, v->s) : NULL;
    struct value *map = typed || v->type == VALUE_MAP ? entry_respelled(f, typed ? typed : v)
                                                      : NULL;
    value_free(typed);
    bool has_protocol = value_get(map, "tcp") || value_get(map, "udp") || value_get(map, "icmp") ||
                        value_get(map, "protocol");
    struct value *out = v->type == VALUE_MAP || has_protocol ? check_members(c, f, map)
                                                             : check_wrong_type(c, f, v);
    value_free(map);
    return out;
}

static struct value *check_one(struct check *c, const struct field *f, const struct value *v)
{
    return f->type == F_STRUCT ? check_struct(c, f, v) : check_scalar(c, f, v);
}

static bool check_entries(struct check *c, const struct field *f, const struct value *v)
{
    unsigned max = field_is_annotation(f) ? ANNOTATION_LABELS_MAX : ENTRIES_MAX;
    if (v->n <= max)
        return true;
    check_refuse(c, f, ERR_LIMIT, what("%s has %zu entries", f->name, v->n),
        why("the limit is %u entries", max), "remove some entries");
    return false;
}

/* Scalars stand in a list once. */
static bool check_new_in_list(
    struct check *c, const struct field *f, struct map *seen, const struct value *v)
{
    const char *text = v->type == VALUE_INT    ? what("%lld", (long long)v->i)
                       : v->type == VALUE_TEXT ? v->s
                                               : NULL;
    if (!text || !map_set_str(seen, text, seen))
        return true;
    check_refuse(c, f, ERR_FIELD_CONFLICT, what("%s lists %s twice", f->name, text), NULL,
        "remove the duplicate");
    return false;
}

/* Adds the prefixes of an address range to the list. false: the value is no such range. */
static bool check_address_range(struct check *c, const struct field *f, const struct value *v,
    struct map *seen, struct value *list)
{
    struct range_prefixes prefixes;
    const char *reason;
    char text[PREFIX_TEXT];
    if (f->type != F_PEER || v->type != VALUE_TEXT)
        return false;
    if (!address_range_parse(v->s, &prefixes, &reason)) {
        if (reason)
            check_refuse(c, f, ERR_FIELD_RANGE, what("%s cannot be %s", f->name, SHOWN(v)), reason,
                "use a subnet, or a range such as 10.0.0.5-10.0.0.20");
        return reason != NULL;
    }
    c->range_prefixes += prefixes.n;
    if (c->range_prefixes > RANGE_PREFIXES_IN_ALL_MAX) {
        check_refuse(c, f, ERR_LIMIT, what("%s has too many address ranges", f->name),
            "each range is stored as up to 64 prefixes", "use subnets, or a second firewall");
        return true;
    }
    for (size_t i = 0; i < prefixes.n; i++)
        if (!map_set_str(seen, prefix_format(&prefixes.v[i], text), seen))
            value_add(list, value_text(text));
    return true;
}

static struct value *check_items(struct check *c, const struct field *f, const struct value *v)
{
    struct value *list = value_list();
    bool is_list = v->type == VALUE_LIST;
    if (is_list && !check_entries(c, f, v))
        return list;
    struct map seen = MAP_INIT;
    for (size_t i = 0; i < (is_list ? v->n : 1); i++) {
        const struct value *item = is_list ? v->v[i] : v;
        size_t here = c->at.n;
        if (is_list)
            buf_printf(&c->at, "/%zu", i);
        struct value *one = check_address_range(c, f, item, &seen, list) ? NULL
                                                                         : check_one(c, f, item);
        if (one && (!is_list || check_new_in_list(c, f, &seen, one)))
            value_add(list, one);
        else
            value_free(one);
        c->at.n = here;
    }
    map_done(&seen);
    if (list->n > ENTRIES_MAX) /* with the prefixes of ranges */
        check_entries(c, f, list);
    return list;
}

static int number_cmp(const void *a, const void *b)
{
    const struct value *const *x = a, *const *y = b;
    return ((*x)->i > (*y)->i) - ((*x)->i < (*y)->i);
}

static struct value *check_list(struct check *c, const struct field *f, const struct value *v)
{
    struct value *list = check_items(c, f, v);
    if (field_is_ip_protocol(f) && list->n > 1) /* so that the same protocols are the same value */
        qsort(list->v, list->n, sizeof(struct value *), number_cmp);
    if (!(f->flags & FIELD_BARE_SINGLE) || list->n != 1)
        return list;
    struct value *one = value_clone(list->v[0]);
    value_free(list);
    return one;
}

/* Nodes, roles, pools or labels: what the keys of the map name. */
static bool check_map_key(struct check *c, const struct field *f, bool per_node, const char *key)
{
    bool (*valid)(const char *) = schema_label_valid;
    const char *reason = "a label has at most 63 characters from A-Z a-z 0-9 . _ / -";
    if (per_node) {
        valid = schema_node_name_valid;
        reason = "each key must be a node name";
    } else if (f->type == F_IFNAME) {
        valid = ifname_valid;
        reason = "a role starts with a letter and has at most 15 characters from A-Z a-z 0-9 . _ -";
    } else if (f->type == F_RANGE) {
        valid = check_pool_name_valid;
        reason = "a pool name starts with a letter, has at most 63 characters from A-Z a-z 0-9 . _ "
                 "/ -, and is not auto";
    }
    if (valid(key))
        return true;
    struct value *k = value_text(key);
    check_refuse(c, f, ERR_NAME_INVALID, what("%s cannot have an entry %s", f->name, SHOWN(k)),
        reason, strchr(key, ':') ? "write KEY: VALUE, with a space" : "correct the name");
    value_free(k);
    return false;
}

static struct value *check_map(
    struct check *c, const struct field *f, const struct value *v, bool per_node)
{
    if (v->type != VALUE_MAP)
        return check_wrong_type(c, f, v);
    struct value *map = value_map();
    if (!check_entries(c, f, v))
        return map;
    for (size_t i = 0; i < v->n; i++) {
        size_t here = c->at.n;
        value_pointer_add(&c->at, v->keys[i]);
        struct value *one = NULL;
        /* {n1:10.0.0.1/24}, without a space, is a key and no value: not to be passed over. */
        if (check_map_key(c, f, per_node, v->keys[i]) && v->v[i]->type != VALUE_NULL)
            one = per_node && (f->flags & FIELD_LIST) ? check_list(c, f, v->v[i])
                                                      : check_one(c, f, v->v[i]);
        if (one && one->type == VALUE_LIST && one->n == 0) {
            value_free(one);
            one = NULL;
        }
        if (one)
            value_append(map, v->keys[i], one);
        c->at.n = here;
    }
    return map;
}

/* An empty list counts as unset, which in a firewall would allow everything. */
static const char *empty_list_advice(const struct check *c, const struct field *f)
{
    if (f->type == F_PORTS)
        return "list the ports, or write any";
    if (field_is_ip_protocol(f))
        return "list the protocols, or omit the member";
    if (f->type == F_PEER)
        return f->refs ? "list the peers, or write any or none"
                       : "list the addresses, or omit the member";
    return c->kind->fields == firewall_fields && strcmp(f->name, "out") == 0
               ? "to allow nothing, write the rule {to: none}; to allow everything, unset out"
               : NULL;
}

struct value *check_field(struct check *c, const struct field *f, const struct value *v)
{
    struct value *out;
    if (v->type == VALUE_LIST && v->n == 0 && empty_list_advice(c, f))
        return check_refuse(c, f, ERR_FIELD_TYPE, what("%s cannot be empty", f->name),
            "it could mean nothing or everything", empty_list_advice(c, f));
    if ((f->flags & FIELD_PER_NODE) && v->type == VALUE_MAP)
        out = check_map(c, f, v, true);
    else if (f->flags & FIELD_MAP)
        out = check_map(c, f, v, false);
    else if (f->flags & FIELD_LIST)
        out = check_list(c, f, v);
    else
        out = check_one(c, f, v);
    if (out && (out->type == VALUE_LIST || out->type == VALUE_MAP) && out->n == 0) {
        value_free(out);
        out = NULL;
    }
    return out;
}

static void check_unknown(struct check *c, const char *key)
{
    struct err *e = errs_add(c->errs);
    int r = schema_field_unknown(c->kind, c->inside, key, e);
    err_at(e, "%s", buf_cstr(&c->at));
    if (c->first == 0)
        c->first = r;
}

struct value *check_fields(struct check *c, const struct field *fields, const struct value *spec)
{
    struct value *out = value_map();
    size_t here = c->at.n;
    for (size_t i = 0; i < spec->n; i++) {
        value_pointer_add(&c->at, spec->keys[i]);
        if (!schema_field(fields, spec->keys[i]))
            check_unknown(c, spec->keys[i]);
        c->at.n = here;
    }
    for (const struct field *f = fields; f->name; f++) {
        const struct value *v = value_get(spec, f->name);
        int before = c->first;
        struct value *one = NULL;
        c->first = 0;
        value_pointer_add(&c->at, f->name);
        if (v && v->type != VALUE_NULL)
            one = check_field(c, f, v);
        if (!one && c->first == 0 && (f->flags & FIELD_REQUIRED))
            check_refuse(c, f, ERR_FIELD_MISSING, what("%s is missing", f->name), f->help,
                what("set %s", f->name));
        c->at.n = here;
        if (before != 0)
            c->first = before;
        if (one)
            value_append(out, f->name, one);
    }
    return out;
}

int schema_check(const struct kind_info *kind, const struct value *spec, const char *at_prefix,
    struct value **ret_spec, struct errs *errs)
{
    static const struct value empty = {.type = VALUE_MAP};
    struct check c = {.kind = kind, .errs = errs};
    struct value *out = NULL;
    buf_printf(&c.at, "%s/spec", at_prefix);
    if (!spec || spec->type == VALUE_NULL)
        spec = &empty;
    if (spec->type != VALUE_MAP)
        check_fail(&c, ERR_FIELD_TYPE, what("spec cannot be %s", SHOWN(spec)),
            "spec must be a map of fields to values",
            offer(fix("write FIELD: VALUE under spec"), action_explain(kind->kind, NULL)));
    else
        out = check_fields(&c, kind->fields, spec);
    buf_done(&c.at);
    if (c.first != 0) {
        value_free(out);
        return c.first;
    }
    *ret_spec = out;
    return 0;
}
