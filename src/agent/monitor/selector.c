/* selector.c: see monitor/selector.h. */
#include "agent/monitor/selector.h"

#include <string.h>
#include <strings.h>

static bool is_any(const char *part)
{
    return part[0] == '*' && !part[1];
}

/* Copies up to one of `ends`, and returns where that is; NULL if the part is empty or too long. */
static const char *take_part(const char *text, const char *ends, char *ret, size_t bytes)
{
    size_t n = strcspn(text, ends);
    if (n == 0 || n >= bytes)
        return NULL;
    memcpy(ret, text, n);
    return text + n;
}

static bool has_traffic(const char *name)
{
    const struct kind_info *kind = schema_kind(name);
    if (!kind || strcmp(kind->name, name) != 0)
        return is_any(name) || strcmp(name, "tunnel") == 0;
    return kind->is_interface || kind->kind == KIND_NIC || kind->kind == KIND_NODE;
}

int selector_parse(const char *text, struct selector *ret, struct err *e)
{
    struct selector s = {0};
    const char *p = take_part(text, "/@", s.kind, sizeof(s.kind));
    if (p && *p == '/')
        p = take_part(p + 1, "@", s.name, sizeof(s.name));
    if (p && *p == '@')
        p = take_part(p + 1, "", s.node, sizeof(s.node));
    if (p && !has_traffic(s.kind))
        return err_set(e, ERR_KIND_UNKNOWN, what("the kind %s has no traffic rates", s.kind),
            why("only nodes and interfaces carry traffic"),
            fix("use node, nic, bond, vlan, loopback, switch, overlay, tunnel, vale or port"));
    if (!p || (strcmp(s.kind, schema_kinds[KIND_NODE].name) == 0) != !s.name[0])
        return err_set(e, ERR_SYNTAX, what("\"%.64s\" is not a valid traffic selector", text),
            why("a selector is KIND/NAME or node, with @NODE for one node"),
            fix("use for example vlan/storage, port/*@n1 or node@*"));
    *ret = s;
    return 0;
}

bool selector_has_node(const struct selector *s, const char *node)
{
    return !s->node[0] || is_any(s->node) || strcmp(s->node, node) == 0;
}

bool selector_has_key(const struct selector *s, const char *key)
{
    const char *slash = strchr(key, '/');
    if (!slash)
        return !s->name[0] && strcmp(s->kind, key) == 0;
    size_t n = (size_t)(slash - key);
    return (is_any(s->name) || strcasecmp(s->name, slash + 1) == 0) &&
           (is_any(s->kind) || (strncmp(s->kind, key, n) == 0 && !s->kind[n]));
}
