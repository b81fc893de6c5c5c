/* vni_report.h: a member's report on the tunnels in its kernel, part of its published status.
 *
 *   {slot, settled, cleared, stale: [[vni, overlay]…]}
 *
 * The report states that, as of ledger entry `slot`, each of the member's tunnels uses a VNI that
 * its overlay may use, except those in `stale`. */
#ifndef KAR_INTENT_LEDGER_VNI_REPORT_H
#define KAR_INTENT_LEDGER_VNI_REPORT_H

#include "base/id.h"
#include "schema/value.h"

enum {
    VNI_STALE_MAX = 128, /* a member that has more reports slot 0, which confirms nothing */
    VNI_REPORT_BYTES = 11 * VNI_STALE_MAX + 80,
};

struct vni_stale {
    uint32_t vni;
    uint32_t overlay; /* vni_report_tag */
};

struct vni_report {
    uint64_t slot;
    uint64_t settled, cleared; /* of its struct vni_releases; at most `slot` */
    struct vni_stale *stale;   /* owned */
    size_t stale_n;
};

/* The first four bytes of an overlay's id, as in the name of its device. */
uint32_t vni_report_tag(const object_id *overlay);
void vni_report_add_stale(struct vni_report *x, uint32_t vni, const object_id *overlay);
bool vni_report_equal(const struct vni_report *a, const struct vni_report *b);
void vni_report_copy(struct vni_report *dst, const struct vni_report *src);
void vni_report_done(struct vni_report *x);

struct value *vni_report_to_value(const struct vni_report *x);
/* Hostile input; v may be NULL. false: it is no report, and *ret is untouched. */
bool vni_report_from_value(const struct value *v, struct vni_report *ret);

#endif
