/* saved.h: how a domain whose memory was saved gets its addresses back.
 *
 * libvirt does not tell the hook why a domain stops. A port therefore stays while libvirt has a
 * managed save image or a snapshot of its domain. Other images are unknown until they are restored,
 * perhaps on another node, so the change that deletes a port notes its address in the history. */
#ifndef KAR_LIBVIRT_SAVED_H
#define KAR_LIBVIRT_SAVED_H

#include "schema/value.h"

/* `owner` is the domain's name as a port has it, and may be NULL. */
bool saved_state_exists(const char *root, const char *owner);
/* Appends the address of a port object to the message of the change that deletes it. */
void saved_address_note(const struct value *port, struct buf *message);
/* The address that the first of these changes noted for the spec's switch and MAC address; the
 * caller's. NULL: none. */
struct value *saved_address_find(const struct value *changes, const struct value *spec);

#endif
