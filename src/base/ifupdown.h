/* ifupdown.h: placeholder stanzas in interfaces(5), the file of ifupdown and ifupdown2. Pure.
 *
 * Proxmox VE lists only the bridges of that file. A placeholder declares a bridge without ports or
 * addresses, and has no effect until another line starts the bridge. Then ifupdown2 detaches all of
 * its ports. */
#ifndef KAR_BASE_IFUPDOWN_H
#define KAR_BASE_IFUPDOWN_H

#include "base/buf.h"

void ifupdown_placeholder(const char *bridge, bool vlan_aware, unsigned mtu, struct buf *ret);

/* `stanza` points at a line "iface …" within a file's text. */
bool ifupdown_is_placeholder(const char *stanza);

/* The first line "iface NAME" in `text`, or NULL. `*text` advances past that line. */
const char *ifupdown_next_stanza(const char **text, const char *name);

/* Whether the stanza has this value in any line, also followed by a prefix length. */
bool ifupdown_stanza_has(const char *stanza, const char *value);

/* Whether the stanza turns IPv4 forwarding off, or has a command that may. */
bool ifupdown_stanza_stops_forwarding(const char *stanza);

enum { IFUPDOWN_STARTER_BYTES = 64 };

/* Whether a line starts the interface, or one that depends on it. `ret_starter` is that line's
 * keyword and the word that matches: "allow-hotplug br0", "auto br0.10", "vlan-raw-device br0". */
bool ifupdown_starts(
    const char *text, const char *name, char ret_starter[static IFUPDOWN_STARTER_BYTES]);

#endif
