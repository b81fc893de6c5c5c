/* link_title.h: how a message refers to an interface. Pure.
 *
 * Users know their objects, not the names that kar derives for interfaces. The title of a link
 * comes from its ownership tag, so it is also known for an object that was just deleted. Shell
 * commands and the members of the API keep the interface's name. */
#ifndef KAR_NETCFG_STATE_LINK_TITLE_H
#define KAR_NETCFG_STATE_LINK_TITLE_H

#include "netcfg/state/netstate.h"

/* "the tunnel of overlay blue" or "the exit of router red" for an internal link, the full name of
 * the object for its own link, and the interface's name for a link that kar did not create. */
const char *netif_title(const struct netif *l, struct err_text *ret);
#define NETIF_TITLE(l) netif_title(l, &(struct err_text){{0}})
/* Whether kar created the link as a part of an object, and no user can refer to it by a name. */
bool netif_is_internal(const struct netif *l);
/* Whether it is an end of the veth pair of a switch's DHCP server. */
bool netif_serves_dhcp(const struct netif *l);
/* Whether the tag names an object of this kind: "router". */
bool netif_belongs_to(const struct netif *l, const char *kind);

/* The title of the link with this name; the name itself if the state has no such link. */
const char *link_title(const struct netstate *s, const char *name, struct err_text *ret);
#define LINK_TITLE(s, name) link_title(s, name, &(struct err_text){{0}})

/* Copies a sentence, and replaces each word that is the name of a link by the link's title. The
 * sentence must not contain a shell command. `find` returns NULL for other words. */
typedef const struct netif *(*link_finder)(const void *ctx, const char *name);
const char *link_titles_by(
    const char *sentence, link_finder find, const void *ctx, struct err_text *ret);
/* The same with the links of a state. */
const char *link_titles_in(const struct netstate *s, const char *sentence, struct err_text *ret);
#define LINK_TITLES_IN(s, sentence) link_titles_in(s, sentence, &(struct err_text){{0}})
/* The same for `what` and `why`. A fix may contain commands, so its author uses LINK_TITLE. */
void err_use_link_titles(struct err *e, const struct netstate *s);

#endif
