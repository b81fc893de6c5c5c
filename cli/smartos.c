/* smartos.c: see smartos.h. */
#include "cli/smartos.h"

#include <stdlib.h>
#include <string.h>

#include "intent/kinds/static_entries.h"

/* As ether_aton(3): Solaris prints 2:8:20:a:b:c, without leading zeros. */
static bool mac_read(const char *text, struct mac *ret)
{
    for (size_t i = 0; i < sizeof(ret->b); i++) {
        size_t digits = strspn(text, "0123456789abcdefABCDEF");
        if (digits < 1 || digits > 2 || text[digits] != (i + 1 < sizeof(ret->b) ? ':' : '\0'))
            return false;
        ret->b[i] = (uint8_t)strtoul(text, NULL, 16);
        text += digits + 1;
    }
    return mac_is_unicast(ret);
}

static int bad_member(const struct mac *mac, const char *member, const char *wanted, struct err *e)
{
    char text[MAC_TEXT];
    return err_set(e, ERR_SYNTAX, what("%s has no valid \"%s\"", mac_format(mac, text), member),
        why("\"%s\" must be %s", member, wanted), fix("correct the entry, or remove it"));
}

/* Family 0 in `ret`: the member is absent. false: it is no host address. */
static bool ip_read(const struct value *entry, const char *member, struct ip *ret)
{
    enum { MAPPED_PREFIX_BYTES = 12 };
    const struct value *v = value_get(entry, member);
    *ret = (struct ip){0};
    if (v && (!value_is(v, VALUE_TEXT) || ip_parse(v->s, ret) < 0))
        return false;
    if (ip_is_mapped(ret)) {
        struct ip v4 = {.family = 4};
        memcpy(v4.b, ret->b + MAPPED_PREFIX_BYTES, 4);
        *ret = v4;
    }
    return !v || (!ip_is_multicast(ret) && !hex_is_zero(ret->b, sizeof(ret->b)));
}

static void entry_add(struct value *entries, const struct static_entry *x, const struct ip *address)
{
    char text[IP_TEXT];
    struct value *v = value_add(entries, value_map());
    value_set_text(v, "mac", mac_format(&x->mac, text));
    if (address->family != 0)
        value_set_text(v, "address", ip_format(address, text));
    value_set_text(v, "endpoint", ip_format(&x->endpoint, text));
    if (x->port != 0)
        value_set_int(v, "port", x->port);
}

static int entry_read(const char *key, const struct value *v, struct value *entries, struct err *e)
{
    const struct value *port = value_get(v, "port");
    struct static_entry x = {0};
    struct ip arp, ndp;
    if (!mac_read(key, &x.mac))
        return err_set(e, ERR_SYNTAX, what("\"%.40s\" is not a unicast MAC address", key),
            why("each key of a SmartOS mapping is the MAC address of a machine in the overlay"),
            fix("correct the key, or remove the entry"));
    if (!ip_read(v, "ip", &x.endpoint) || x.endpoint.family == 0)
        return bad_member(&x.mac, "ip", "the underlay address of its host", e);
    if (port && (!value_is(port, VALUE_INT) || port->i < 1 || port->i > UINT16_MAX))
        return bad_member(&x.mac, "port", "a number from 1 to 65535", e);
    if (!ip_read(v, "arp", &arp) || arp.family == 6)
        return bad_member(&x.mac, "arp", "an IPv4 address", e);
    if (!ip_read(v, "ndp", &ndp) || ndp.family == 4)
        return bad_member(&x.mac, "ndp", "an IPv6 address", e);
    x.port = port ? (uint16_t)port->i : 0;
    if (arp.family != 0 || ndp.family == 0)
        entry_add(entries, &x, &arp);
    if (ndp.family != 0)
        entry_add(entries, &x, &ndp);
    if (entries->n <= STATIC_ENTRIES_MAX)
        return 0;
    return err_set(e, ERR_LIMIT, "the mapping has too many addresses",
        why("an overlay can have at most %d static entries, one per IP address",
            STATIC_ENTRIES_MAX),
        fix("remove some entries"));
}

int smartos_read(const char *text, size_t n, struct value **ret_entries, struct err *e)
{
    static const char bom[] = "\xef\xbb\xbf";
    size_t skip = n >= sizeof(bom) - 1 && memcmp(text, bom, sizeof(bom) - 1) == 0 ? sizeof(bom) - 1
                                                                                  : 0;
    struct value *mapping = NULL;
    int r = value_from_json(text + skip, n - skip, &mapping, e);
    if (r < 0)
        return r;
    struct value *entries = value_list();
    if (!value_is(mapping, VALUE_MAP))
        r = err_set(e, ERR_SYNTAX, "the file is not a SmartOS overlay mapping",
            why("a mapping is a JSON object whose keys are MAC addresses"),
            fix("use the file that the property files/config of the overlay names"));
    for (size_t i = 0; r == 0 && i < mapping->n; i++)
        r = entry_read(mapping->keys[i], mapping->v[i], entries, e);
    value_free(mapping);
    if (r == 0)
        *ret_entries = entries;
    else
        value_free(entries);
    return r;
}

void build_overlay_import(const struct invocation *in, struct request *r)
{
    const char *path = argument(in, 1);
    struct invocation name_only = *in;
    struct value *entries = NULL;
    struct buf text = BUF_INIT;
    struct err e = {0};

    name_only.arguments.n = 1;
    build_object(&name_only, r);
    int code = input_read_bytes(path, r->stdin_, SMARTOS_BYTES_MAX, &text, &e);
    if (code == 0 && (code = smartos_read(buf_cstr(&text), text.n, &entries, &e)) < 0)
        err_at(&e, "@%s", strcmp(path, "-") == 0 ? "standard input" : path);
    buf_done(&text);
    if (code < 0) {
        *errs_add(&r->errs) = e;
        return;
    }
    struct value *spec = value_set(value_get(r->params, "docs")->v[0], "spec", value_map());
    value_set(spec, "static", entries);
}
