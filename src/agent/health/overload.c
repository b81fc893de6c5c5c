/* overload.c: see health/overload.h. */
#include "agent/health/overload.h"

#include "agent/health/tunnel_inner.h"
#include "agent/host.h"

#define FIND_SENDERS \
    "upgrade nodes older than 0.4, and look for other senders: tcpdump -i any ether proto 0x88b5"

static const struct {
    const char *name, *what, *fix;
} causes[OVERLOAD_CAUSES] = {
    [OVERLOAD_SOCKET] = {"socket", "its queue for tunnel keepalives has overflowed", FIND_SENDERS},
    [OVERLOAD_BUDGET] = {"budget", "tunnel keepalives arrive faster than kard reads them",
        FIND_SENDERS},
    [OVERLOAD_STALL] = {"stall", "kard did not read them for several seconds",
        "check the host and kard's service for a lack of processor time or memory"},
    [OVERLOAD_BEACONS] = {"vlan", "VLAN probes arrive faster than kard reads them",
        "look for a switching loop or other senders: tcpdump -i any ether proto 0x88b6"},
};

const char *overload_cause_text(enum overload_cause cause)
{
    return causes[cause].name;
}

bool overload_reason(const struct agent *a, struct err *ret)
{
    const struct overload *o = &a->tunnels->overload;
    if (o->at == 0 || agent_now(a) - o->at > OVERLOAD_SHOWN_MS)
        return false;
    err_set(ret, ERR_BUSY, what("%s drops probes: %s", a->node, causes[o->cause].what),
        why("each time, for a few seconds it reports only those new faults that a ping confirms"),
        fix("%s", causes[o->cause].fix));
    return true;
}

void overload_note(struct agent *a, enum overload_cause cause)
{
    struct overload *o = &a->tunnels->overload;
    struct err e;
    bool is_known = overload_reason(a, &e);
    o->at = agent_now(a);
    o->keepalives_at = cause == OVERLOAD_BEACONS ? o->keepalives_at : o->at;
    o->cause = cause;
    o->counts[cause]++;
    if (!is_known && overload_reason(a, &e))
        agent_log(a, LOG_WARN, "%s", e.what);
}

bool overload_since(const struct agent *a, time_ms since)
{
    time_ms at = a->tunnels->overload.keepalives_at;
    return at != 0 && at >= since;
}

void overload_check(const struct agent *a, struct checks *l)
{
    struct err e;
    if (overload_reason(a, &e))
        checks_add_err(l, "monitoring", CHECK_WARN, &e);
}
