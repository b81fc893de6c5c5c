/* patch.c: see patch.h. Pure. */
#include "schema/patch.h"

#include <string.h>

#include "base/mem.h"
#include "schema/annotation.h"
#include "schema/command_line.h"
#include "schema/schema_walk.h"
#include "schema/target.h"

enum { SHOWN_BYTES = 200 }; /* of a list in an error */

/* Whether the edit is about single nodes, and the field has one value for all of them. */
static bool field_is_split(
    const struct field *f, const struct value *spec, const struct value *patch)
{
    const struct value *was = value_get(spec, f->name), *now = value_get(patch, f->name);
    return (f->flags & FIELD_PER_NODE) && value_is(now, VALUE_MAP) && was &&
           was->type != VALUE_NULL && was->type != VALUE_MAP;
}

static struct value *value_for_each(const struct nodes *nodes, const struct value *v)
{
    struct value *map = value_map();
    for (size_t i = 0; i < nodes->n; i++)
        value_set(map, nodes->names[i], value_clone(v));
    return map;
}

int patch_spec(const struct kind_info *kind, const struct nodes *nodes, struct value *spec,
    const struct value *patch, struct err *e)
{
    if (!value_is(patch, VALUE_MAP))
        return 0;
    for (const struct field *f = kind->fields; f->name; f++)
        if (nodes->type != NODES_LIST && field_is_split(f, spec, patch))
            return err_set(e, ERR_FIELD_CONFLICT, what("%s has one value for all nodes", f->name),
                why("a per-node value would remove the shared value from the other nodes, "
                    "including future ones"),
                fix("give every node of the object its own value as NODE=VALUE, in one change"));
    for (const struct field *f = kind->fields; f->name; f++)
        if (field_is_split(f, spec, patch))
            value_set(spec, f->name, value_for_each(nodes, value_get(spec, f->name)));
    value_merge_patch(spec, patch);
    return 0;
}

/* The peer `any` is the same as no member. */
static bool is_any_peer(const struct value *peers)
{
    return !peers || (value_is(peers, VALUE_LIST) && peers->n == 1 &&
                         value_is(peers->v[0], VALUE_TEXT) && strcmp(peers->v[0]->s, "any") == 0);
}

static bool has_all(const struct value *list, const struct value *items)
{
    for (size_t i = 0; i < items->n; i++) {
        size_t k = 0;
        while (k < list->n && !value_equal(list->v[k], items->v[i]))
            k++;
        if (k == list->n)
            return false;
    }
    return true;
}

/* Peers and targets are stored in the order given, which has no effect. */
static bool sets_equal(const struct value *a, const struct value *b)
{
    return value_equal(a, b) ||
           (value_is(a, VALUE_LIST) && value_is(b, VALUE_LIST) && has_all(a, b) && has_all(b, a));
}

static bool peers_equal(const struct value *a, const struct value *b)
{
    return sets_equal(a, b) || (is_any_peer(a) && is_any_peer(b));
}

static bool entries_equal(const struct field *f, const struct value *a, const struct value *b)
{
    if (!f->fields)
        return value_equal(a, b);
    for (const struct field *m = f->fields; m->name; m++) {
        const struct value *x = value_get(a, m->name), *y = value_get(b, m->name);
        bool is_equal = m->type == F_PEER ? peers_equal(x, y) : sets_equal(x, y);
        if (!is_equal && !field_is_annotation(m))
            return false;
    }
    return true;
}

/* The entry of the list that differs from `entry` in its comment at most; NULL: none. */
static struct value *list_find(
    const struct field *f, const struct value *list, const struct value *entry)
{
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
        if (entries_equal(f, list->v[i], entry))
            return list->v[i];
    return NULL;
}

/* `raw` is the entry as it was given: an empty comment, which removes one, has no normal form. */
static void list_add(
    const struct field *f, struct value *list, const struct value *entry, const struct value *raw)
{
    struct value *same = list_find(f, list, entry);
    const struct value *comment = value_get(entry, "comment");
    if (!same)
        value_add(list, value_clone(entry));
    else if (comment || value_get(raw, "comment"))
        value_set(same, "comment", comment ? value_clone(comment) : NULL);
}

static int refuse_absent(
    const struct field *f, const struct value *list, const struct value *entry, struct err *e)
{
    struct buf text = BUF_INIT, known = BUF_INIT;
    size_t shown = 0, n = value_is(list, VALUE_LIST) ? list->n : 0;
    command_entry(f, entry, &text);
    for (; shown < n && known.n < SHOWN_BYTES; shown++) {
        buf_add_str(&known, shown ? "; " : "");
        command_entry(f, list->v[shown], &known);
    }
    int r = err_set(e, ERR_NOT_FOUND, what("%s has no entry %.120s", f->name, buf_cstr(&text)),
        why("an entry is removed only if all of its members match, except for a comment"),
        n ? fix("give one of its entries: %s%s", buf_cstr(&known), shown < n ? "; and more" : "")
          : fix("check the field; this one has no entries"));
    err_detail(e, "entry-absent");
    buf_done(&text);
    buf_done(&known);
    return r;
}

/* --- load balancers --- */

static bool has_target(const struct value *entry)
{
    return value_get(entry, "to") || value_get(entry, "targets");
}

static bool has_port(const struct value *entry)
{
    return value_get(entry, "tcp") || value_get(entry, "udp");
}

static bool member_equal(const struct value *a, const struct value *b, const char *name)
{
    return value_equal(value_get(a, name), value_get(b, name));
}

/* "ipv4" or "ipv6"; NULL: no member tells. */
static const char *family_of(const struct value *entry)
{
    const struct value *targets = value_get(entry, "targets");
    const char *address = value_get_text(entry, "address");
    struct ip ip;
    if (value_get(entry, "family"))
        return value_get_text(entry, "family");
    if (address)
        return strchr(address, ':') ? "ipv6" : "ipv4";
    for (size_t i = 0; targets && i < targets->n; i++)
        if (ip_port_parse(targets->v[i]->s, 1, &ip, &(uint16_t){0}) == 0)
            return ip.family == 6 ? "ipv6" : "ipv4";
    return NULL;
}

static bool selects(const struct value *selector, const struct value *entry)
{
    const char *family = family_of(selector), *its = family_of(entry);
    if ((family && strcmp(family, its ? its : "ipv4") != 0) ||
        (has_port(selector) && !member_equal(selector, entry, "address")))
        return false;
    for (size_t i = 0; i < selector->n; i++) {
        const char *key = selector->keys[i];
        if (strcmp(key, "targets") != 0 && strcmp(key, "draining") != 0 &&
            strcmp(key, "family") != 0 && strcmp(key, "comment") != 0 &&
            !member_equal(selector, entry, key))
            return false;
    }
    return true;
}

/* Appends "address=10.1.0.50,tcp=80". */
static void add_selector(const struct value *entry, struct buf *ret)
{
    static const char *const members[] = {"address", "tcp", "udp"};
    const char *family = value_get(entry, "address") ? NULL : family_of(entry);
    struct value *v = value_map();
    for (size_t i = 0; i < ARRAY_LEN(members); i++)
        if (value_get(entry, members[i]))
            value_set(v, members[i], value_clone(value_get(entry, members[i])));
    if (family && strcmp(family, "ipv6") == 0)
        value_set_text(v, "family", family);
    command_value(v, ret);
    value_free(v);
}

static int refuse_selection(const struct value *list, size_t matches, struct err *e)
{
    struct buf known = BUF_INIT;
    size_t i = 0, n = value_is(list, VALUE_LIST) ? list->n : 0;
    for (; i < n && known.n < SHOWN_BYTES; i++) {
        if (!value_get(list->v[i], "targets"))
            continue;
        buf_add_str(&known, known.n ? "; " : "");
        add_selector(list->v[i], &known);
    }
    int r = err_set(e, matches ? ERR_FIELD_CONFLICT : ERR_NOT_FOUND,
        matches ? what("%zu load balancers match", matches) : what("no load balancer matches"),
        why("a load balancer is a forward with targets, and is selected by its address, port and "
            "IP family"),
        known.n
            ? fix("select one forward of these: %s%s", buf_cstr(&known), i < n ? "; and more" : "")
            : fix("add a forward with targets first"));
    buf_done(&known);
    return r;
}

static int find_balancer(
    const struct value *list, const struct value *selector, struct value **ret, struct err *e)
{
    size_t matches = 0;
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
        if (value_get(list->v[i], "targets") && selects(selector, list->v[i]) && matches++ == 0)
            *ret = list->v[i];
    return matches == 1 ? 0 : refuse_selection(list, matches, e);
}

/* A target without a port number has that of its balancer. */
static bool targets_equal(const struct value *balancer, const char *a, const char *b)
{
    const int64_t tcp = value_get_int(balancer, "tcp", 0), udp = value_get_int(balancer, "udp", 0);
    const uint16_t port = (uint16_t)(!tcp ? udp : !udp || udp == tcp ? tcp : 0);
    char names[2][LONG_NAME_BYTES];
    uint16_t ports[2];
    struct ip ips[2];
    if (target_name_parse(a, port, names[0], &ports[0]))
        return target_name_parse(b, port, names[1], &ports[1]) && ports[0] == ports[1] &&
               ifname_same(names[0], names[1]);
    return ip_port_parse(a, port, &ips[0], &ports[0]) == 0 &&
           ip_port_parse(b, port, &ips[1], &ports[1]) == 0 && ports[0] == ports[1] &&
           ip_cmp(&ips[0], &ips[1]) == 0;
}

static bool lists_target(const struct value *balancer, const struct value *list, const char *target)
{
    for (size_t i = 0; i < list->n; i++)
        if (targets_equal(balancer, list->v[i]->s, target))
            return true;
    return false;
}

static int refuse_absent_target(const struct value *list, const char *target, struct err *e)
{
    struct buf known = BUF_INIT;
    command_value(list, &known);
    int r = err_set(e, ERR_NOT_FOUND, what("the load balancer has no target %s", target),
        why("a target is found only if its port number matches, too"),
        fix("give one of its targets: %.*s%s", SHOWN_BYTES, buf_cstr(&known),
            known.n > SHOWN_BYTES ? "…" : ""));
    err_detail(e, "entry-absent");
    buf_done(&known);
    return r;
}

static void undrain(struct value *balancer, const struct value *given)
{
    const struct value *was = value_get(balancer, "draining");
    struct value *left = NULL;
    for (size_t i = 0; was && i < was->n; i++)
        if (!lists_target(balancer, given, was->v[i]->s))
            value_add(left = left ? left : value_list(), value_clone(was->v[i]));
    value_set(balancer, "draining", left);
}

/* A target may be drained or undrained twice. It is stored as `targets` spells it. */
static int edit_draining(
    struct value *balancer, const struct value *given, enum patch_mode mode, struct err *e)
{
    const struct value *targets = value_get(balancer, "targets");
    const struct value *was = value_get(balancer, "draining");
    struct value *list = NULL;
    for (size_t i = 0; mode != PATCH_REMOVE_IF_PRESENT && i < given->n; i++)
        if (!lists_target(balancer, targets, given->v[i]->s))
            return refuse_absent_target(targets, given->v[i]->s, e);
    if (mode != PATCH_ADD) {
        undrain(balancer, given);
        return 0;
    }
    for (size_t i = 0; i < targets->n; i++)
        if (lists_target(balancer, given, targets->v[i]->s) ||
            (was && lists_target(balancer, was, targets->v[i]->s)))
            value_add(list = list ? list : value_list(), value_clone(targets->v[i]));
    value_set(balancer, "draining", list);
    return 0;
}

static int edit_targets(
    struct value *balancer, const struct value *given, enum patch_mode mode, struct err *e)
{
    struct value *was = value_get(balancer, "targets");
    for (size_t i = 0; i < given->n; i++) {
        if (lists_target(balancer, was, given->v[i]->s))
            continue;
        if (mode == PATCH_REMOVE)
            return refuse_absent_target(was, given->v[i]->s, e);
        if (mode == PATCH_ADD)
            value_add(was, value_clone(given->v[i]));
    }
    if (mode == PATCH_ADD)
        return 0;
    undrain(balancer, given);
    struct value *left = value_list();
    for (size_t i = 0; i < was->n; i++)
        if (!lists_target(balancer, given, was->v[i]->s))
            value_add(left, value_clone(was->v[i]));
    if (value_set(balancer, "targets", left)->n > 0)
        return 0;
    return err_set(e, ERR_FIELD_CONFLICT, what("the load balancer would have no target"),
        why("a load balancer has at least one target"),
        fix("add another target first, or remove the whole forward"));
}

/* The entries in their normal form, which are the caller's; NULL: there are none. */
static int check_given(const struct kind_info *kind, const struct field *f, const struct value *raw,
    bool may_lack_target, struct value **ret, struct err *e)
{
    struct errs errs = {0};
    struct check c = {.kind = kind, .errs = &errs, .selects = may_lack_target};
    *ret = check_field(&c, f, raw);
    if (c.first < 0)
        *e = errs.v[0];
    buf_done(&c.at);
    errs_done(&errs);
    return c.first;
}

int patch_targets(const struct kind_info *kind, struct value *spec, const struct value *entries,
    enum patch_mode mode, struct err *e)
{
    enum { GIVEN_MAX = 256 }; /* bounds the comparisons */
    const struct field *f = schema_field(kind->fields, "forwards");
    const struct value *raw = value_get(entries, "forwards");
    struct value *given = NULL, *balancer = NULL;
    size_t n = 0;
    if (!f || !raw || entries->n != 1)
        return err_set(e, ERR_FIELD_MISSING, what("the document lists no targets"),
            why("this op edits only the targets of a router's load balancers"),
            fix("give the spec of a router with forwards as its only field"));
    int r = check_given(kind, f, raw, true, &given, e);
    for (size_t i = 0; r == 0 && given && i < given->n; i++) {
        const struct value *targets = value_get(given->v[i], "targets");
        const struct value *draining = value_get(given->v[i], "draining");
        n += (targets ? targets->n : 0) + (draining ? draining->n : 0);
        if (!targets && !draining)
            r = err_set(e, ERR_FIELD_MISSING, what("targets is missing"), NULL,
                fix("list the targets to add or remove under targets"));
        else if (n > GIVEN_MAX)
            r = err_set(e, ERR_LIMIT, what("the document lists too many targets"),
                why("the limit is %d", GIVEN_MAX), fix("split the edit"));
        else
            r = find_balancer(value_get(spec, f->name), given->v[i], &balancer, e);
        if (r == 0 && targets)
            r = edit_targets(balancer, targets, mode, e);
        if (r == 0 && draining)
            r = edit_draining(balancer, draining, mode, e);
    }
    value_free(given);
    return r;
}

static bool has_same_ports(const struct value *selector, const struct value *entry)
{
    return has_port(selector) && member_equal(selector, entry, "tcp") &&
           member_equal(selector, entry, "udp");
}

/* Replaces each entry without a target by the load balancer that has its address and ports. With
 * PATCH_REMOVE_IF_PRESENT, one that matches no forward at all stays as it is, and is absent. */
static int complete_balancers(
    const struct value *list, struct value *entries, enum patch_mode mode, struct err *e)
{
    for (size_t i = 0; i < entries->n; i++) {
        struct value *selector = entries->v[i], *balancer = NULL;
        bool may_be_absent = mode == PATCH_REMOVE_IF_PRESENT && has_port(selector);
        for (size_t k = 0; may_be_absent && value_is(list, VALUE_LIST) && k < list->n; k++)
            may_be_absent = !selects(selector, list->v[k]);
        if (has_target(selector) || may_be_absent)
            continue;
        int r = find_balancer(list, selector, &balancer, e);
        if (r == -ERR_FIELD_CONFLICT && has_port(selector))
            return r;
        if (r < 0 || !has_same_ports(selector, balancer))
            return err_set(e, ERR_FIELD_MISSING, what("to is missing"),
                why("only a load balancer is removed without its targets, and none has this "
                    "address and exactly these ports"),
                fix("give the whole entry of a forward, or the address and all ports of a load "
                    "balancer"));
        entries->v[i] = value_clone(balancer);
        value_free(selector);
    }
    return 0;
}

/* --- lists --- */

static int edit_list(const struct field *f, struct value *spec, const struct value *entries,
    const struct value *raw, enum patch_mode mode, struct err *e)
{
    const struct value *was = value_get(spec, f->name);
    bool removes = mode != PATCH_ADD;
    for (size_t i = 0; mode == PATCH_REMOVE && i < entries->n; i++)
        if (!list_find(f, was, entries->v[i]))
            return refuse_absent(f, was, entries->v[i], e);
    struct value *list = value_list();
    for (size_t i = 0; value_is(was, VALUE_LIST) && i < was->n; i++)
        if (!removes || !list_find(f, entries, was->v[i]))
            value_add(list, value_clone(was->v[i]));
    for (size_t i = 0; !removes && i < entries->n; i++)
        list_add(f, list, entries->v[i], raw->type == VALUE_LIST && i < raw->n ? raw->v[i] : raw);
    value_set(spec, f->name, list);
    return 0;
}

/* Entries are compared in their normal form. */
static int edit_field(const struct kind_info *kind, const struct field *f, struct value *spec,
    const struct value *raw, enum patch_mode mode, struct err *e)
{
    const bool selects_balancers = mode != PATCH_ADD && f->fields &&
                                   schema_field(f->fields, "targets");
    struct value *entries;
    int r = check_given(kind, f, raw, selects_balancers, &entries, e);
    if (r == 0 && entries && selects_balancers)
        r = complete_balancers(value_get(spec, f->name), entries, mode, e);
    if (r == 0 && entries)
        r = edit_list(f, spec, entries, raw, mode, e);
    value_free(entries);
    return r;
}

int patch_entries(const struct kind_info *kind, struct value *spec, const struct value *entries,
    enum patch_mode mode, struct err *e)
{
    int r = 0;
    for (size_t i = 0; r == 0 && value_is(entries, VALUE_MAP) && i < entries->n; i++) {
        const struct field *f = schema_field(kind->fields, entries->keys[i]);
        if (!f)
            return schema_field_unknown(kind, NULL, entries->keys[i], e);
        if (!(f->flags & FIELD_LIST) || f->flags & FIELD_PER_NODE)
            return err_set(e, ERR_FIELD_TYPE, what("%s cannot be edited by entry", f->name),
                why("the field is not a list with one value for all nodes"),
                fix("set the whole field"));
        r = edit_field(kind, f, spec, entries->v[i], mode, e);
    }
    return r;
}
