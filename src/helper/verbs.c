/* verbs.c: everything that kard can have done as root. kard-helper(8) describes each verb. */
#include "helper/dhcpcd.h"
#include "helper/dns.h"
#include "helper/frr.h"
#include "helper/guests.h"
#include "helper/request.h"
#include "helper/takeover.h"
#include "helper/tune.h"

#define KEY(name) (1u << ARG_##name)

const struct verb helper_verbs[] = {
    {"dns", KEY(LINK) | KEY(FROM) | KEY(PORT) | KEY(SERVER) | KEY(SEARCH), verb_dns, false},
    {"take-over-check", KEY(LINK), verb_take_over_check, false},
    {"take-over", KEY(LINK), verb_take_over, false},
    {"release", KEY(LINK), verb_release, false},
    {"hand-back", 0, verb_hand_back, false},
    {"dhcpcd-duid", 0, verb_dhcpcd_duid, false},
    {"tune", KEY(LINK) | KEY(RPS) | KEY(XPS) | KEY(IRQ) | KEY(VFS), verb_tune, false},
    {"guests", KEY(PID), verb_guests, true},
    {"bgp", 0, verb_bgp, true},
    {"frr-forwarding", 0, verb_frr_forwarding, false},
    {NULL, 0, NULL, false},
};
