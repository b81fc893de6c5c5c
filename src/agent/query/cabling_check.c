/* cabling_check.c: see query/cabling_check.h. */
#include "agent/query/cabling_check.h"

#include <stdlib.h>
#include <string.h>

#include "agent/cluster/members.h"
#include "agent/host/cabled_nics.h"
#include "agent/host/cabling.h"
#include "agent/probe/neighbors.h"
#include "base/mem.h"
#include "base/utf8.h"

const char *cabling_rack(const struct agent *a, const char *node)
{
    const struct object *o = intent_node(a->intent, node);
    return o ? value_get_text(value_get(o->spec, "labels"), "rack") : NULL;
}

/* Another node's fact is hostile. */
static bool cable_read(const struct value *v, struct cable_end *ret)
{
    if (!value_is(v, VALUE_LIST) || v->n <= CABLE_MANAGEMENT)
        return false;
    for (size_t i = 0; i < CABLE_MANAGEMENT; i++)
        if (!value_is(v->v[i], VALUE_TEXT) || v->v[i]->s_n >= CABLING_TEXT ||
            !utf8_printable(v->v[i]->s, v->v[i]->s_n))
            return false;
    *ret = (struct cable_end){.nic = v->v[CABLE_NIC]->s,
        .role = v->v[CABLE_ROLE]->s,
        .bond = v->v[CABLE_BOND]->s,
        .device = v->v[CABLE_CHASSIS]->s,
        .name = v->v[v->v[CABLE_SYSTEM]->s_n ? CABLE_SYSTEM : CABLE_CHASSIS]->s,
        .is_management = value_is(v->v[CABLE_MANAGEMENT], VALUE_BOOL) && v->v[CABLE_MANAGEMENT]->b};
    return strlen(ret->nic) <= IFNAME_MAX;
}

static void host_read(
    const struct agent *a, const char *node, const struct value *cables, struct cabled_host *ret)
{
    struct cable_end end;
    ret->name = node;
    ret->rack = cabling_rack(a, node);
    for (size_t i = 0; value_is(cables, VALUE_LIST) && i < cables->n && i < CABLES_MAX; i++)
        if (cable_read(cables->v[i], &end))
            cabling_add(ret, &end);
}

bool cabling_differs_here(const struct agent *a, struct err *ret)
{
    struct value *own = a->founded ? cabled_nics_fact(a) : NULL;
    if (!own)
        return false;
    struct cabled_host *hosts = mem_alloc((a->members->n + 1) * sizeof(*hosts));
    size_t n = 0;
    host_read(a, a->node, own, &hosts[n++]);
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        const struct value *cables = value_get(m->fact, "cables");
        if (cables && !m->is.removed && member_is_reached(m) &&
            !ID_EQ(&m->is.id, &a->identity.self))
            host_read(a, m->name, cables, &hosts[n++]);
    }
    bool differs = cabling_differs(hosts, n, 0, true, ret);
    free(hosts);
    value_free(own);
    return differs;
}

void cabling_checks(const struct agent *a, struct checks *ret)
{
    static const char *const senders[] = {[LLDP_BY_NONE] = "this host sends no LLDP",
        [LLDP_BY_KAR] = "kard announces this host",
        [LLDP_BY_LLDPD] = "lldpd announces this host"};
    const struct lldp *neighbors[NEIGHBORS_MAX];
    const struct cabled_nic *nic;
    size_t links = 0, known = 0;
    struct err e;
    for (size_t i = 0; a->opt.lldp && (nic = cabled_nics_at(a, i)); i++) {
        links += nic->link;
        known += nic->link && neighbors_of(a, nic->index, neighbors) > 0;
    }
    if (cabling_differs_here(a, &e))
        checks_add_err(ret, "cabling", CHECK_WARN, &e);
    else if (links)
        checks_add(ret, "cabling", CHECK_OK,
            what("connected NICs with an LLDP neighbor: %zu of %zu; %s", known, links,
                senders[cabled_nics_sender(a)]),
            NULL, NULL);
}
