/* attachment.c: see cni/attachment.h. */
#include "cni/attachment.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/addr.h"
#include "base/crypto.h"
#include "base/id.h"
#include "base/mem.h"
#include "schema/schema.h"

enum { OWNER_MAX = 63, SHORT_ID = 12 };

const char *const protocol_names[PROTOCOLS] = {"cni", "netavark"};

static size_t source_prefix(
    enum protocol protocol, const char *network, char ret[ATTACHMENT_SOURCE])
{
    return (size_t)snprintf(ret, ATTACHMENT_SOURCE, "%s:%.63s%s", protocol_names[protocol],
        network ? network : "", network ? ":" : "");
}

/* Three letters and 40 bits: 11 characters, which is as much as the default name of a veth peer
 * keeps. */
void attachment_identify(struct attachment *a, const char *container)
{
    char *text = mem_printf("%s %s %s", a->network, container, a->ifname);
    uint8_t hash[16];
    crypto_digest(hash, sizeof(hash), text, strlen(text));
    memset(a->port, 0, sizeof(a->port));
    memcpy(a->port, a->protocol == PROTOCOL_CNI ? "cni" : "pod", 4);
    for (size_t i = 0; i < 8; i++)
        a->port[3 + i] = "0123456789abcdefghjkmnpqrstvwxyz"[hash[i] % 32];
    hex_encode(hash, sizeof(hash), a->source + source_prefix(a->protocol, a->network, a->source));
    free(text);
}

bool attachment_has_source(const char *source, enum protocol protocol, const char *network)
{
    char prefix[ATTACHMENT_SOURCE];
    const size_t n = source_prefix(protocol, network, prefix);
    return source && strncmp(source, prefix, n) == 0;
}

int attachment_field_check(const char *field, struct err *e)
{
    static const char *const own[] = {
        "switch", "vale", "type", "peer", "owner", "mac", "guest_mac", "address"};
    for (size_t i = 0; i < ARRAY_LEN(own); i++)
        if (strcmp(field, own[i]) == 0)
            return err_set(e, ERR_USAGE, what("the port's %s cannot be configured", field),
                "the plug-in sets this field for each container", fix("remove it"));
    return 0;
}

int attachment_set_spec(struct attachment *a, struct value *fields, const char *container,
    const char *name, struct err *e)
{
    const bool named = is_identifier(name, SIZE_MAX);
    struct errs errs = {0};
    value_set_text(fields, "switch", a->overlay);
    value_set_text(fields, "type", "veth");
    if (!value_get(fields, "guard"))
        value_set_bool(fields, "guard", true);
    value_set(fields, "owner",
        value_printf("%.*s", named ? OWNER_MAX : SHORT_ID, named ? name : container));
    int r = schema_check(&schema_kinds[KIND_PORT], fields, "", &a->spec, &errs);
    if (r < 0)
        *e = errs.v[0];
    errs_done(&errs);
    return r;
}

bool is_identifier(const char *s, size_t max)
{
    size_t n = 0;
    while (s && (isalnum((uint8_t)s[n]) || (n && s[n] && strchr("_.-", s[n]))))
        n++;
    return n > 0 && n <= max && !s[n];
}

/* As the kernel has it; with a % the kernel would choose the name. */
bool is_container_ifname(const char *s)
{
    size_t n = 0;
    while (s && isgraph((uint8_t)s[n]) && !strchr("/:%", s[n]))
        n++;
    return n > 0 && n <= IFNAME_MAX && !s[n] && strcmp(s, ".") != 0 && strcmp(s, "..") != 0;
}
