/* plan_ranges.c: VLANs that follow each other become one operation: a trunk of all of them is one
 * line of a plan, one row of the journal and one request of the kernel. */
#include <string.h>

#include "netcfg/plan/plan_parts.h"

uint16_t kop_vid_last(const struct kop *op)
{
    return op->vid_last > op->vlan.vid ? op->vid_last : op->vlan.vid;
}

/* Whether `next` goes on where `op` ends. The kernel takes no range with a pvid. */
static bool goes_on(const struct kop *op, const struct kop *next)
{
    const struct netvlan *a = &op->vlan, *b = &next->vlan;
    return (op->type == KOP_VLAN_ADD || op->type == KOP_VLAN_DELETE) && op->type == next->type &&
           b->vid == kop_vid_last(op) + 1 && !a->pvid && !b->pvid && a->untagged == b->untagged &&
           a->self == b->self && strcmp(a->link, b->link) == 0 && ID_EQ(&op->object, &next->object);
}

void plan_join_vlans(struct plan *p, size_t from)
{
    size_t kept = from;
    for (size_t i = from; i < p->n;) {
        struct kop op = p->v[i++];
        while (i < p->n && goes_on(&op, &p->v[i]))
            op.vid_last = kop_vid_last(&p->v[i++]);
        p->v[kept++] = op;
    }
    p->n = kept;
}
