/* domain_expat.c: see libvirt/domain.h.
 *
 *     <domain>
 *       <name/> <uuid/>
 *       <metadata> <kar:ports> <kar:port name='vm1' FIELD='VALUE' …/>
 *       <devices> <interface> <mac address=/> <target dev=/>
 *       <seclabel model='dac'> <label>+UID:+GID</label> */
#include <expat.h>
#include <stdlib.h>
#include <string.h>

#include "base/addr.h"
#include "base/libvirt.h"
#include "base/mem.h"
#include "base/name.h"
#include "base/utf8.h"
#include "libvirt/domain.h"
#include "schema/schema.h"

enum { DEPTH_MAX = 256, TEXT_MAX = 1024 };

enum element {
    ROOT,
    DOMAIN,
    NAME,
    UUID,
    METADATA,
    PORTS,
    PORT,
    SECLABEL,
    LABEL,
    DEVICES,
    INTERFACE,
    MAC,
    TARGET,
    ELEMENTS
};

static const struct {
    enum element parent;
    const char *name; /* after its namespace and a space, if it has one */
} elements[ELEMENTS] = {
    [DOMAIN] = {ROOT, "domain"},
    [NAME] = {DOMAIN, "name"},
    [UUID] = {DOMAIN, "uuid"},
    [METADATA] = {DOMAIN, "metadata"},
    [PORTS] = {METADATA, LIBVIRT_NAMESPACE " ports"},
    [PORT] = {PORTS, LIBVIRT_NAMESPACE " port"},
    [SECLABEL] = {DOMAIN, "seclabel"},
    [LABEL] = {SECLABEL, "label"},
    [DEVICES] = {DOMAIN, "devices"},
    [INTERFACE] = {DEVICES, "interface"},
    [MAC] = {INTERFACE, "mac"},
    [TARGET] = {INTERFACE, "target"},
};

struct reader {
    XML_Parser parser;
    struct domain *domain;
    enum element at;
    unsigned skipped; /* the depth within an element that is not in the table */
    struct buf text;
    char mac[MAC_TEXT], target[IFNAME_BYTES]; /* of the <interface> that is being read */
    struct err error;
};

static const char *attribute(const char **attributes, const char *name)
{
    for (; *attributes; attributes += 2)
        if (strcmp(attributes[0], name) == 0)
            return attributes[1];
    return NULL;
}

static int read_spec(const char **attributes, struct value **ret, struct err *e)
{
    const struct kind_info *kind = &schema_kinds[KIND_PORT];
    struct value *spec = value_map();
    struct errs errs = {0};
    int r = 0;
    for (; r == 0 && *attributes; attributes += 2)
        if (strcmp(attributes[0], "name") != 0)
            r = schema_set_from_text(kind, spec, attributes[0], attributes[1], e);
    if (r == 0 && (r = schema_check(kind, spec, "", ret, &errs)) < 0)
        *e = errs.v[0];
    errs_done(&errs);
    value_free(spec);
    return r;
}

static int read_port(struct value *ports, const char **attributes, struct err *e)
{
    const char *name = attribute(attributes, "name");
    struct value *spec = NULL;
    if (!name || !name_valid(name) || value_get(ports, name))
        return err_set(e, ERR_NAME_INVALID,
            what("a <kar:port> has no name, an invalid name, or the name of another one"),
            why("a name begins with a letter, and has at most %d letters, digits and ._-",
                LONG_NAME_MAX),
            fix("copy the element from: karctl port show NAME"));
    if (ports->n == DOMAIN_PORTS_MAX)
        return err_set(e, ERR_LIMIT, what("the domain names more than %d ports", DOMAIN_PORTS_MAX),
            NULL, fix("remove ports from its metadata"));
    int r = read_spec(attributes, &spec, e);
    if (r == 0 && !value_get(spec, "switch") == !value_get(spec, "vale"))
        r = err_set(e, ERR_FIELD_MISSING, what("it needs either the attribute switch or vale"),
            NULL, fix("copy the element from: karctl port show NAME"));
    if (r == 0) {
        value_set(ports, name, spec);
        return 0;
    }
    value_free(spec);
    err_prefix(e, "<kar:port name='%s'>", name);
    return r;
}

static void stop(struct reader *r, const char *reason)
{
    if (reason)
        err_set(&r->error, ERR_SYNTAX, what("the domain's XML is not accepted"), reason, NULL);
    XML_StopParser(r->parser, XML_FALSE);
}

static void read_interface(struct reader *r, const char **attributes)
{
    const char *text = attribute(attributes, r->at == MAC ? "address" : "dev");
    struct mac mac;
    if (r->at == INTERFACE)
        r->mac[0] = r->target[0] = '\0';
    else if (r->at == MAC && text && mac_parse(text, &mac) == 0 && mac_is_unicast(&mac))
        mac_format(&mac, r->mac);
    else if (r->at == TARGET && text && ifname_valid(text))
        memcpy(r->target, text, strlen(text) + 1);
    if (r->mac[0] && r->target[0] && r->domain->macs->n < DOMAIN_PORTS_MAX)
        value_set_text(r->domain->macs, r->target, r->mac);
}

static void on_start(void *ctx, const char *name, const char **attributes)
{
    struct reader *r = ctx;
    enum element found = ROOT;
    for (enum element i = DOMAIN; !r->skipped && i < ELEMENTS; i++)
        if (elements[i].parent == r->at && strcmp(elements[i].name, name) == 0)
            found = i;
    const char *model = attribute(attributes, "model");
    if (found == ROOT || (found == SECLABEL && (!model || strcmp(model, "dac") != 0))) {
        if (++r->skipped > DEPTH_MAX)
            stop(r, why("its elements are nested more than %d deep", DEPTH_MAX));
        return;
    }
    r->at = found;
    buf_clear(&r->text);
    if (found >= INTERFACE)
        read_interface(r, attributes);
    if (found == PORTS && !r->domain->ports)
        r->domain->ports = value_map();
    if (found == PORT && read_port(r->domain->ports, attributes, &r->error) < 0)
        stop(r, NULL);
}

static void on_text(void *ctx, const char *text, int n)
{
    struct reader *r = ctx;
    size_t room = TEXT_MAX - r->text.n;
    if (!r->skipped)
        buf_add(&r->text, text, (size_t)n < room ? (size_t)n : room);
}

static void take_name(struct domain *d, const char *text, size_t n)
{
    n = n < DOMAIN_NAME ? n : DOMAIN_NAME - 1;
    while (n && !utf8_valid(text, n))
        n--;
    memset(d->name, 0, DOMAIN_NAME);
    if (utf8_printable(text, n))
        memcpy(d->name, text, n);
}

/* libvirt writes "+UID:+GID". A label that an operator wrote may have names instead. */
static void take_label(struct domain *d, const char *text)
{
    char *end;
    long long uid = strtoll(text, &end, 10);
    if (end != text && *end == ':' && uid >= 0 && uid < UINT32_MAX)
        d->uid = uid;
}

static void on_end(void *ctx, const char *name)
{
    struct reader *r = ctx;
    const char *text = buf_cstr(&r->text);
    (void)name;
    if (r->skipped) {
        r->skipped--;
        return;
    }
    if (r->at == NAME)
        take_name(r->domain, text, r->text.n);
    else if (r->at == UUID && domain_uuid_valid(text))
        memcpy(r->domain->uuid, text, DOMAIN_UUID);
    else if (r->at == LABEL)
        take_label(r->domain, text);
    r->at = elements[r->at].parent;
}

/* Without a document type there are no entities to expand. */
static void on_doctype(
    void *ctx, const char *name, const char *system, const char *public, int subset)
{
    (void)name, (void)system, (void)public, (void)subset;
    stop(ctx, why("it has a document type, which libvirt never writes"));
}

bool domain_uuid_valid(const char *text)
{
    return strlen(text) == DOMAIN_UUID - 1 && strspn(text, "0123456789abcdef-") == DOMAIN_UUID - 1;
}

int domain_parse(const char *xml, size_t n, struct domain *ret, struct err *e)
{
    *ret = (struct domain){.uid = -1, .macs = value_map()};
    if (n > DOMAIN_XML_MAX)
        return err_set(e, ERR_LIMIT, what("the domain's XML is too long"),
            why("the limit is %d MiB", DOMAIN_XML_MAX >> 20), NULL);
    struct reader r = {XML_ParserCreateNS("UTF-8", ' '), ret};
    if (!r.parser)
        mem_exhausted();
    XML_SetUserData(r.parser, &r);
    XML_SetElementHandler(r.parser, on_start, on_end);
    XML_SetCharacterDataHandler(r.parser, on_text);
    XML_SetStartDoctypeDeclHandler(r.parser, on_doctype);
    if (XML_Parse(r.parser, xml, (int)n, XML_TRUE) != XML_STATUS_OK && !r.error.code)
        err_set(&r.error, ERR_SYNTAX, what("the domain's XML is not well-formed"),
            why("line %lu: %s", (unsigned long)XML_GetCurrentLineNumber(r.parser),
                XML_ErrorString(XML_GetErrorCode(r.parser))),
            NULL);
    if (!r.error.code && !ret->uuid[0])
        err_set(&r.error, ERR_SYNTAX, what("the domain's XML has no valid <uuid>"), NULL, NULL);
    XML_ParserFree(r.parser);
    buf_done(&r.text);
    if (r.error.code)
        *e = r.error;
    return -(int)r.error.code;
}

void domain_done(struct domain *d)
{
    value_free(d->ports);
    value_free(d->macs);
    d->ports = d->macs = NULL;
}
