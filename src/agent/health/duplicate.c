/* duplicate.c: reports configured IPv6 addresses that failed duplicate address detection. For IPv4,
 * see probe/arp_watch.h.
 *
 * The kernel keeps a duplicate address but does not use it (RFC 4862 §5.4). It never repeats the
 * detection, so the suggested fix explains how to trigger it. */
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/requests/remedies.h"
#include "agent/state.h"
#include "agent/status/health.h"
#include "base/mem.h"
#include "netcfg/state/vrf.h"
#include "schema/action.h"
#include "schema/command_line.h"

enum { DUPLICATES_EACH_MS = 3000 }; /* detection takes a second or two */

struct duplicates {
    struct duplicate v[DUPLICATES_MAX];
    size_t n, unlisted;
    bool any_ipv6; /* in the desired state; the kernel checks only IPv6 addresses */
    time_ms at;    /* of the next poll */
};

/* The matching desired address; NULL: no object configures it. */
static const struct netaddr *given(const struct agent *a, const struct duplicate *d)
{
    const struct netstate *s = converge_desired(a);
    for (size_t i = 0; i < s->addrs.n; i++) {
        const struct netaddr *x = &s->addrs.v[i];
        if (strcmp(x->link, d->link) == 0 && ip_cmp(&x->prefix.ip, &d->ip) == 0 &&
            !ID_IS_ZERO(&x->owner))
            return x;
    }
    return NULL;
}

static time_ms duplicates_deadline(const struct agent *a)
{
    return a->duplicates->any_ipv6 ? a->duplicates->at : TIME_NEVER;
}

static bool duplicates_look(struct agent *a)
{
    struct duplicates *l = a->duplicates;
    struct duplicate now[DUPLICATES_MAX];
    if (!l->any_ipv6 || l->at > agent_now(a))
        return false;
    l->at = agent_now(a) + DUPLICATES_EACH_MS;
    size_t all = a->opt.duplicates(a->opt.clock.ctx, now);
    size_t n = all < DUPLICATES_MAX ? all : DUPLICATES_MAX;
    bool same = all == l->n + l->unlisted && memcmp(now, l->v, n * sizeof(now[0])) == 0;
    memcpy(l->v, now, n * sizeof(now[0]));
    l->n = n;
    l->unlisted = all - n;
    return health_changed_if(a, !same);
}

/* Any configured address may be among them, except those of routers, which skip the detection. */
static void note_unlisted(struct agent *a)
{
    const struct netstate *s = converge_desired(a);
    struct err e;
    err_set(&e, ERR_LIMIT, what("the object may have duplicate IPv6 addresses"),
        why("%s has %zu duplicate addresses, and kar examines only %d", a->node,
            a->duplicates->n + a->duplicates->unlisted, DUPLICATES_MAX),
        fix("resolve the duplicates; to list them: ip -6 address show dadfailed"));
    for (const struct netaddr *x = s->addrs.v; x < VEC_END(&s->addrs); x++)
        if (x->prefix.ip.family == 6 && !ID_IS_ZERO(&x->owner) && !netstate_in_vrf(s, x->link))
            health_note(a, &x->owner, OBJ_DEGRADED, &e);
}

static void duplicates_judge(struct agent *a)
{
    const struct duplicates *l = a->duplicates;
    for (size_t i = 0; l->any_ipv6 && i < l->n; i++) {
        const struct netaddr *x = given(a, &l->v[i]);
        char ip[IP_TEXT], prefix[PREFIX_TEXT];
        struct err e;
        if (!x)
            continue;
        err_set(&e, ERR_ADDRESS_TAKEN,
            what("another host on %s also has the address %s", x->link,
                ip_format(&x->prefix.ip, ip)),
            why("duplicate address detection failed, so the kernel does not use the address"),
            offer(fix("give one of the two hosts another address. If you change the other host, "
                      "then have kar add the address again: ip address del %s dev %s",
                      prefix_format(&x->prefix, prefix), SHELL_WORD(x->link)),
                remedy_address(a, &x->owner, &x->prefix.ip)));
        health_note(a, &x->owner, OBJ_DEGRADED, &e);
    }
    if (l->unlisted > 0)
        note_unlisted(a);
}

static void on_change(struct agent *a, const struct delta *d)
{
    if (!d->all)
        return;
    struct duplicates *l = a->duplicates;
    const struct netstate *s = converge_desired(a);
    l->any_ipv6 = false;
    for (size_t i = 0; a->opt.duplicates && i < s->addrs.n && !l->any_ipv6; i++)
        l->any_ipv6 = s->addrs.v[i].prefix.ip.family == 6;
    l->at = agent_now(a);
    duplicates_look(a);
    health_changed_if(a, l->unlisted > 0);
}

const struct component duplicates_component = {
    .state_bytes = sizeof(struct duplicates),
    .runs = RUNS_AS_MEMBER,
    .work = duplicates_look,
    .deadline = duplicates_deadline,
    .inputs = INPUT_TARGETS,
    .changed = on_change,
    .faults = duplicates_judge,
    .fault_rank = RANK_ADDRESS,
};
