/* guest_search.h: finds the guest of this host that has an IP address, by probing every port
 * (agent/probe/guest_probe.h). */
#ifndef KAR_AGENT_QUERY_GUEST_SEARCH_H
#define KAR_AGENT_QUERY_GUEST_SEARCH_H

#include "agent/state.h"

struct guest_search;
struct netstate;

/* `done` is called once, later, when a guest has answered or none will. NULL: there is no port to
 * probe, or too many searches are in progress; `done` is not called. */
struct guest_search *guest_search_begin(
    struct agent *a, const struct ip *ip, void (*done)(void *ctx), void *ctx);

enum guest_answer {
    GUEST_UNASKED,
    GUEST_SILENT,
    GUEST_LACKS_ADDRESS, /* it answers only for the control address */
    GUEST_HAS_ADDRESS,
};

struct guest_question {
    uint32_t port; /* its index */
    struct ip ip;
    struct ip control;             /* another address that the guest may have; family 0: none */
    enum guest_answer *ret_answer; /* must outlive the search */
};

/* The same for the guest behind one port. */
struct guest_search *guest_search_ask(
    struct agent *a, const struct guest_question *q, void (*done)(void *ctx), void *ctx);
/* Cancels the search; `done` is not called. Accepts NULL. */
void guest_search_forget(struct agent *a, struct guest_search *s);

/* The port behind which the address answered the last search; or an earlier one, if that port has
 * lost its carrier since. NULL: none. */
const struct netif *guest_search_result(
    const struct agent *a, const struct netstate *s, const struct ip *ip, struct mac *ret_mac);

#endif
