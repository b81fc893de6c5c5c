/* guest_addresses.h: the addresses of guests as the API shows them. */
#ifndef KAR_AGENT_REQUESTS_GUEST_ADDRESSES_H
#define KAR_AGENT_REQUESTS_GUEST_ADDRESSES_H

#include "agent/state.h"

/* {mac?, ipv4?, ipv6?}, given or assigned. NULL: the object is no port, or has none. */
struct value *guest_addresses_value(const struct agent *a, const struct object *o);
/* [{name, node?, mac?, ipv4?, ipv6?}] of the ports that the change puts. NULL: none has any. */
struct value *guest_addresses_of_change(const struct agent *a, const struct change *c);
/* {total, used, reserved, free}. NULL: the object is no overlay with an IPv4 subnet. */
struct value *guest_address_usage_value(const struct agent *a, const struct object *o);

#endif
