/* netvalue.c: rows of a netstate as values. The attributes of a link go by the names of netattrs,
 * so that a journal written before a row was added is still read. */
#include "netcfg/state/netvalue.h"

#include <string.h>

#include "base/base64.h"
#include "base/mem.h"
#include "netcfg/state/bond_options.h"
#include "netcfg/state/netattr.h"

int netvalue_bad(struct err *e, const char *text)
{
    return err_set(e, ERR_SYNTAX, what("a stored %s cannot be read", text),
        why("it was written by another version of kard"), NULL);
}

int netvalue_uint(
    const struct value *v, const char *key, uint64_t max, uint64_t *ret, struct err *e)
{
    const struct value *m = value_get(v, key);
    if (m == NULL) {
        *ret = 0;
        return 0;
    }
    if (!value_is(m, VALUE_INT) || m->i < 0 || (uint64_t)m->i > max)
        return netvalue_bad(e, key);
    *ret = (uint64_t)m->i;
    return 0;
}

int netvalue_name(const struct value *v, const char *key, char ret[IFNAME_BYTES], struct err *e)
{
    const char *s = value_get_text(v, key);
    if (s == NULL || strlen(s) > IFNAME_MAX)
        return netvalue_bad(e, key);
    memset(ret, 0, IFNAME_BYTES);
    memcpy(ret, s, strlen(s));
    return 0;
}

int netvalue_optional_name(
    const struct value *v, const char *key, char ret[IFNAME_BYTES], struct err *e)
{
    return value_get(v, key) != NULL ? netvalue_name(v, key, ret, e) : 0;
}

int netvalue_family(const struct value *map, uint8_t *ret, struct err *e)
{
    int64_t family = value_get_int(map, "family", 0);
    if (family != 4 && family != 6)
        return netvalue_bad(e, "family");
    *ret = (uint8_t)family;
    return 0;
}

int netvalue_ip(const struct value *v, const char *key, struct ip *ret, struct err *e)
{
    const char *text = value_get_text(v, key);
    return text == NULL || ip_parse(text, ret) != 0 ? netvalue_bad(e, key) : 0;
}

int netvalue_mac(const struct value *v, const char *key, struct mac *ret, struct err *e)
{
    const char *text = value_get_text(v, key);
    return text == NULL || mac_parse(text, ret) != 0 ? netvalue_bad(e, key) : 0;
}

int netvalue_prefix(const struct value *v, const char *key, struct prefix *ret, struct err *e)
{
    const char *text = value_get_text(v, key);
    return text == NULL || prefix_parse(text, ret) != 0 ? netvalue_bad(e, key) : 0;
}

void netid_set(struct value *map, const char *key, const object_id *id)
{
    if (!ID_IS_ZERO(id))
        value_set_text(map, key, ID_TEXT(id));
}

int netid_get(const struct value *map, const char *key, object_id *ret, struct err *e)
{
    const struct value *m = value_get(map, key);
    *ret = (object_id){{0}};
    if (m == NULL)
        return 0;
    if (!value_is(m, VALUE_TEXT) || hex_decode(value_get_text(map, key), ret->b, ID_BYTES) != 0)
        return netvalue_bad(e, key);
    return 0;
}

/* --- attributes ------------------------------------------------------------ */

static struct value *targets_to_value(const union netval *v)
{
    char text[IP_TEXT];
    struct value *list = value_list();
    for (size_t i = 0; i < netval_targets(v); i++) {
        struct ip ip = netval_target(v, i);
        value_add(list, value_text(ip_format(&ip, text)));
    }
    return list;
}

static bool targets_from_value(const struct value *list, union netval *ret)
{
    struct ip ip;
    memset(ret, 0, sizeof(*ret));
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
        if (!value_is(list->v[i], VALUE_TEXT) || ip_parse(list->v[i]->s, &ip) != 0 ||
            !netval_add_target(ret, &ip))
            return false;
    return value_is(list, VALUE_LIST);
}

struct value *netval_to_value(enum netattr a, const union netval *v)
{
    char text[IP_TEXT];
    switch (netattrs[a].width) {
    case W_MAC:
        return value_text(mac_format(&v->mac, text));
    case W_IFNAME:
        return value_text(v->s);
    case W_IP:
        return value_text(v->ip.family != 0 ? ip_format(&v->ip, text) : "");
    case W_TARGETS:
        return targets_to_value(v);
    default:
        return value_int((int64_t)v->u);
    }
}

int netval_from_value(enum netattr a, const struct value *v, union netval *ret, struct err *e)
{
    union netval out = {0};
    if (netattrs[a].width == W_TARGETS)
        return targets_from_value(v, ret) ? 0 : netvalue_bad(e, netattrs[a].name);
    bool number = netattrs[a].width != W_MAC && netattrs[a].width != W_IFNAME &&
                  netattrs[a].width != W_IP;
    if (!value_is(v, number ? VALUE_INT : VALUE_TEXT))
        return netvalue_bad(e, netattrs[a].name);
    int code = 0;
    if (number)
        out.u = (uint64_t)v->i;
    else if (netattrs[a].width == W_MAC)
        code = mac_parse(v->s, &out.mac);
    else if (netattrs[a].width == W_IP)
        code = v->s[0] != '\0' ? ip_parse(v->s, &out.ip) : 0;
    else if (strlen(v->s) > IFNAME_MAX)
        code = -ERR_SYNTAX;
    else
        memcpy(out.s, v->s, strlen(v->s));
    if (code != 0)
        return netvalue_bad(e, netattrs[a].name);
    *ret = out;
    return 0;
}

int netattr_from_name(const char *name, enum netattr *ret, struct err *e)
{
    for (enum netattr a = 0; a < NA_COUNT; a++) {
        if (strcmp(netattrs[a].name, name) == 0) {
            *ret = a;
            return 0;
        }
    }
    return netvalue_bad(e, "attribute");
}

/* --- links ----------------------------------------------------------------- */

struct value *netif_to_value(const struct netif *l)
{
    struct value *v = value_map(), *attrs = value_map(), *newer = NULL;
    value_set_text(v, "name", l->name);
    value_set_int(v, "kind", l->kind);
    netid_set(v, "owner", &l->owner);
    if (l->ours)
        value_set_bool(v, "ours", true);
    if (l->long_named)
        value_set_bool(v, "long_named", true);
    if (l->role[0])
        value_set_text(v, "role", l->role);
    if (l->alias[0])
        value_set_text(v, "alias", l->alias);
    for (enum netattr a = 0; a < NA_COUNT; a++) {
        if (!netif_has(l, a))
            continue;
        bool is_newer = netattrs[a].flags & NETATTR_SINCE_0_5;
        if (is_newer && newer == NULL)
            newer = value_map();
        value_set(is_newer ? newer : attrs, netattrs[a].name, netval_to_value(a, &l->attr[a]));
    }
    value_set(v, "attrs", attrs);
    value_set(v, "newer_attrs", newer);
    value_set(v, "bond_options", bond_options_to_value(&l->bond_options));
    return v;
}

static int attrs_from_value(const struct value *v, struct netif *l, struct err *e)
{
    if (!value_is(v, VALUE_MAP))
        return netvalue_bad(e, "link");
    for (size_t i = 0; i < v->n; i++) {
        enum netattr a = NA_COUNT;
        int code = netattr_from_name(v->keys[i], &a, e);
        if (code == 0)
            code = netval_from_value(a, v->v[i], &l->attr[a], e);
        if (code != 0)
            return code;
        l->set |= 1ULL << a;
    }
    return 0;
}

int netif_from_value(const struct value *v, struct netif *ret, struct err *e)
{
    struct netif l = {.ours = value_get_bool(v, "ours", false),
        .long_named = value_get_bool(v, "long_named", false)};
    const char *role = value_get_text(v, "role"), *alias = value_get_text(v, "alias");
    uint64_t kind;
    int code = netvalue_name(v, "name", l.name, e);
    if (code == 0)
        code = netvalue_uint(v, "kind", LINK_KINDS - 1, &kind, e);
    if (code == 0)
        code = netid_get(v, "owner", &l.owner, e);
    if (code == 0 &&
        ((role && strlen(role) >= sizeof(l.role)) || (alias && strlen(alias) >= sizeof(l.alias))))
        code = netvalue_bad(e, "mark");
    if (code == 0)
        code = attrs_from_value(value_get(v, "attrs"), &l, e);
    if (code == 0 && value_get(v, "newer_attrs") != NULL)
        code = attrs_from_value(value_get(v, "newer_attrs"), &l, e);
    if (code == 0 && !bond_options_from_value(value_get(v, "bond_options"), &l.bond_options))
        code = netvalue_bad(e, "bond");
    if (code != 0)
        return code;
    l.kind = (enum linkkind)kind;
    if (role)
        memcpy(l.role, role, strlen(role));
    if (alias)
        memcpy(l.alias, alias, strlen(alias));
    *ret = l;
    return 0;
}

void netmessage_set(struct value *map, const struct netmessage *m)
{
    struct buf text = BUF_INIT;
    if (m->n == 0)
        return;
    base64_encode(m->b, m->n, &text);
    value_set_text(map, "message", buf_cstr(&text));
    value_set_int(map, "read_s", m->read_s);
    buf_done(&text);
}

int netmessage_get(const struct value *map, struct netmessage *ret, struct err *e)
{
    const char *text = value_get_text(map, "message");
    struct buf bytes = BUF_INIT;
    uint64_t read_s = 0;
    if (text == NULL)
        return 0;
    int code = netvalue_uint(map, "read_s", UINT32_MAX, &read_s, e);
    if (code == 0 &&
        (base64_decode(text, strlen(text), &bytes) < 0 || bytes.n == 0 || bytes.n > sizeof(ret->b)))
        code = netvalue_bad(e, "message");
    if (code == 0) {
        *ret = (struct netmessage){.n = (uint32_t)bytes.n, .read_s = (uint32_t)read_s};
        memcpy(ret->b, bytes.p, bytes.n);
    }
    buf_done(&bytes);
    return code;
}
