/* link_title.c: see netcfg/state/link_title.h. */
#include "netcfg/state/link_title.h"

#include <stdio.h>
#include <string.h>

#include "netcfg/state/tunnels.h"
#include "netcfg/state/veth.h"

/* "router/red" of the alias "kar:<cluster>:router/red"; NULL: the link has no such tag. */
static const char *tag_of(const struct netif *l)
{
    return l->ours && netmark_alias(l->alias) ? strchr(l->alias + strlen("kar:"), ':') + 1 : NULL;
}

bool netif_belongs_to(const struct netif *l, const char *kind)
{
    const char *tag = tag_of(l);
    return tag != NULL && strncmp(tag, kind, strlen(kind)) == 0 && tag[strlen(kind)] == '/';
}

/* What the link is to its object; NULL: the object's own link. */
static const char *part_of(const struct netif *l)
{
    bool is_peer = strcmp(l->role, "peer") == 0;
    if (tag_of(l) == NULL)
        return NULL;
    if (netif_is_tunnel(l))
        return netif_belongs_to(l, "router") ? "the transit tunnel" : "the tunnel";
    if (netif_is_peering(l))
        return "a peering link";
    if (l->kind == LINK_VETH && netif_belongs_to(l, "router"))
        return is_peer ? "the outer end of the exit" : "the exit";
    if (l->kind == LINK_VETH && netif_belongs_to(l, "vale"))
        return is_peer ? "the overlay's end of the uplink" : "the uplink";
    if (l->kind == LINK_VETH && netif_belongs_to(l, "switch"))
        return is_peer ? "the port of the DHCP server" : "the DHCP server";
    if (l->kind == LINK_WIREGUARD)
        return "the WireGuard interface";
    return l->kind == LINK_IFB ? "the rate limiter" : NULL;
}

bool netif_is_internal(const struct netif *l)
{
    return part_of(l) != NULL;
}

bool netif_serves_dhcp(const struct netif *l)
{
    return l->kind == LINK_VETH && netif_belongs_to(l, "switch");
}

const char *netif_title(const struct netif *l, struct err_text *ret)
{
    const char *tag = tag_of(l), *part = part_of(l);
    char owner[NETMARK_TITLE], ip[IP_TEXT];
    if (tag == NULL)
        return l->name;
    const char *name = strchr(tag, '/') + 1;
    if (part == NULL) /* a shorter name that differs means that another program renamed the link */
        return strlen(name) > IFNAME_MAX ? name : l->name;
    if (l->kind == LINK_WIREGUARD) /* all encrypted overlays share it */
        return part;
    if (netif_belongs_to(l, "vale"))
        return err_text_format(ret, "%s of fast switch %s", part, name);
    netmark_title(l, owner);
    if (netif_is_mesh_device(l) && netif_has(l, NA_VX_REMOTE))
        return err_text_format(
            ret, "%s of %s to %s", part, owner, ip_format(&l->attr[NA_VX_REMOTE].ip, ip));
    return err_text_format(ret, "%s of %s", part, owner);
}

const char *link_title(const struct netstate *s, const char *name, struct err_text *ret)
{
    const struct netif *l = netstate_link(s, name);
    return l != NULL ? netif_title(l, ret) : name;
}

static void append(struct err_text *t, const char *text, size_t n)
{
    size_t at = strlen(t->s);
    snprintf(t->s + at, sizeof(t->s) - at, "%.*s", (int)n, text);
}

const char *link_titles_by(
    const char *sentence, link_finder find, const void *ctx, struct err_text *ret)
{
    static const char separators[] = " ,;:()";
    ret->s[0] = '\0';
    while (*sentence != '\0') {
        char word[IFNAME_BYTES] = "";
        struct err_text text;
        size_t n = strcspn(sentence, separators), gap = strspn(sentence + n, separators);
        if (n < sizeof(word))
            memcpy(word, sentence, n);
        const struct netif *l = word[0] != '\0' ? find(ctx, word) : NULL;
        const char *title = l != NULL ? netif_title(l, &text) : NULL;
        append(ret, title != NULL ? title : sentence, title != NULL ? strlen(title) : n);
        append(ret, sentence + n, gap);
        sentence += n + gap;
    }
    return ret->s;
}

static const struct netif *find_in_state(const void *s, const char *name)
{
    return netstate_link(s, name);
}

const char *link_titles_in(const struct netstate *s, const char *sentence, struct err_text *ret)
{
    return link_titles_by(sentence, find_in_state, s, ret);
}

/* Errors are compared as bytes, so the rest of the buffer is cleared. */
static void use_titles(char sentence[ERR_TEXT_MAX], const struct netstate *s)
{
    struct err_text text = {{0}};
    if (strcmp(link_titles_in(s, sentence, &text), sentence) != 0)
        memcpy(sentence, text.s, sizeof(text.s));
}

void err_use_link_titles(struct err *e, const struct netstate *s)
{
    use_titles(e->what, s);
    use_titles(e->why, s);
}
