/* guest_settings.h: the network settings that the configuration gives a guest, as texts. Pure. */
#ifndef KAR_INTENT_KINDS_GUEST_SETTINGS_H
#define KAR_INTENT_KINDS_GUEST_SETTINGS_H

#include "intent/kinds/router.h"

enum guest_setting {
    GUEST_NETWORK,
    GUEST_ADDRESS,
    GUEST_GATEWAY,
    GUEST_SUBNET,
    GUEST_ADDRESS6,
    GUEST_MAC,
    GUEST_NAME_SERVERS,
    GUEST_DNS_NAME,
    GUEST_MTU, /* only one that is set explicitly */
    GUEST_SETTINGS
};

enum { GUEST_SETTING_TEXT = ROUTER_DNS_MAX * (IP_TEXT + 1) };

struct guest_settings {
    char text[GUEST_SETTINGS][GUEST_SETTING_TEXT]; /* "": none */
    object_id overlay, router;                     /* zero: none */
    uint64_t mtu;                                  /* 0: none */
    bool has_dhcp;
};

/* The name by which guests know a port or router: in a project, its short name. */
const char *guest_name_of(const struct object *o);
/* PORT.ROUTER.internal, or the router's domain if `port` is NULL. */
char *guest_dns_name(
    const struct object *port, const struct object *router, char ret[GUEST_SETTING_TEXT]);

/* `port` is NULL for a guest that a hypervisor has attached, and `overlay` outside overlays. */
void guest_settings_of(const struct intent *in, const struct object *port,
    const struct object *overlay, struct guest_settings *ret);
/* The settings that a guest has to change, as bits. Those that follow from another are left out. */
unsigned guest_settings_changed(const struct guest_settings *was, const struct guest_settings *is);

#endif
