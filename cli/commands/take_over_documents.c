/* take_over_documents.c: interfaces and name servers of imported documents. */
#include "cli/commands/take_over_documents.h"

#include <string.h>

#include "base/addr.h"
#include "base/domain.h"
#include "schema/hop.h"
#include "schema/schema.h"

static size_t count(const struct value *list)
{
    return value_is(list, VALUE_LIST) ? list->n : 0;
}

static const char *text_at(const struct value *list, size_t i)
{
    return value_is(list->v[i], VALUE_TEXT) ? list->v[i]->s : "";
}

static bool is_listed(const struct value *list, const char *text)
{
    for (size_t i = 0; text && i < count(list); i++)
        if (strcmp(text_at(list, i), text) == 0)
            return true;
    return false;
}

static void add_once(struct value *list, const char *text)
{
    if (text && !is_listed(list, text))
        value_add(list, value_text(text));
}

static bool has_addresses(const struct value *doc)
{
    const char *name = value_get_text(doc, "kind");
    const struct kind_info *kind = name ? schema_kind(name) : NULL;
    return kind && (K_WITH_GATEWAY & 1u << kind->kind);
}

/* Its own interface, then its uplinks or members. */
static void add_links_of(const struct value *doc, struct value *ret)
{
    const struct value *spec = value_get(doc, "spec"), *members = value_get(spec, "members");
    const struct value *uplinks = value_get(spec, "uplink");
    add_once(ret, value_get_text(doc, "name"));
    add_once(ret, value_get_text(spec, "uplink"));
    for (size_t i = 0; value_is(uplinks, VALUE_LIST) && i < uplinks->n; i++)
        add_once(ret, text_at(uplinks, i));
    for (size_t i = 0; i < count(members); i++)
        add_once(ret, text_at(members, i));
}

struct value *take_over_links(const struct value *docs)
{
    struct value *links = value_list();
    for (size_t i = 0; i < count(docs); i++) {
        if (!has_addresses(docs->v[i]))
            continue;
        add_links_of(docs->v[i], links);
        add_once(links, value_get_text(value_get(docs->v[i], "spec"), "parent"));
    }
    return links;
}

/* "fe80::1%2" is scoped to the interface anyway. A port or a TLS name has no field. */
static void add_server(
    struct value *list, const char *text, const char *link, struct value *warnings)
{
    struct ip ip;
    const char *plain = what("%.*s", (int)strcspn(text, "%"), text);
    if (ip_parse(plain, &ip) == 0 && !ip_is_loopback(&ip) && !strchr(text, '#'))
        add_once(list, plain);
    else
        add_once(warnings, what("name server %s of %s cannot be imported", text, link));
}

static void set_unless_there(struct value *spec, const char *field, struct value *list)
{
    if (list->n && !value_get(spec, field))
        value_set(spec, field, list);
    else
        value_free(list);
}

static void add_dns_of(struct value *doc, const struct value *dns, struct value *warnings)
{
    struct value *links = value_list(), *servers = value_list(), *search = value_list();
    add_links_of(doc, links);
    for (size_t i = 0; i < links->n; i++) {
        const struct value *of = value_get(dns, links->v[i]->s);
        const struct value *has = value_get(of, "servers"), *domains = value_get(of, "search");
        for (size_t k = 0; k < count(has); k++)
            add_server(servers, text_at(has, k), links->v[i]->s, warnings);
        for (size_t k = 0; k < count(domains); k++)
            if (domain_valid(text_at(domains, k)))
                add_once(search, text_at(domains, k));
    }
    set_unless_there(value_get(doc, "spec"), "dns", servers);
    set_unless_there(value_get(doc, "spec"), "dns_search", search);
    value_free(links);
}

void take_over_add_dns(struct value *docs, const struct value *dns, struct value *warnings)
{
    for (size_t i = 0; i < count(docs); i++)
        if (has_addresses(docs->v[i]) &&
            !value_get_bool(value_get(docs->v[i], "spec"), "dhcp", false))
            add_dns_of(docs->v[i], dns, warnings);
}

void take_over_add_omitted(const struct value *omitted, const struct value *links,
    struct value *warnings, struct value *notes)
{
    for (size_t i = 0; i < count(omitted); i++) {
        const char *text = value_get_text(omitted->v[i], "what");
        const char *reason = value_get_text(omitted->v[i], "why");
        const char *link = value_get_text(omitted->v[i], "interface");
        if (text && (!link || is_listed(links, link)))
            add_once(value_get_bool(omitted->v[i], "lost", true) ? warnings : notes,
                what("%s is not imported: %s", text, reason ? reason : ""));
    }
}

/* karctl import names a route or rule by its kind, "-" and a hash. */
static bool is_imported(const struct value *object, const char *kind, const struct value *links)
{
    const char *name = value_get_text(object, "name"), *prefix = what("%s-", kind);
    const struct value *via = value_get(value_get(object, "spec"), "via");
    struct hop hop;
    return name && strncmp(name, prefix, strlen(prefix)) == 0 &&
           strspn(name + strlen(prefix), "0123456789abcdef") == 8 &&
           (count(via) == 0 ||
               (hop_parse(text_at(via, 0), &hop) == 0 && is_listed(links, hop.link)));
}

bool release_deletes(const struct value *object, const char *node, const struct value *links)
{
    const struct value *nodes = value_get(object, "nodes");
    const char *name = value_get_text(object, "kind");
    const struct kind_info *kind = name ? schema_kind(name) : NULL;
    const char *only = count(nodes) == 1 ? text_at(nodes, 0) : value_get_text(object, "nodes");
    if (!kind || !only || strcmp(only, node) != 0)
        return false;
    if (!has_addresses(object))
        return !kind->is_interface && is_imported(object, name, links);
    return is_listed(links, value_get_text(object, "name")) &&
           (!kind->is_interface || value_get_bool(value_get(object, "spec"), "adopt", false));
}
