/* vni_reuse_inner.h: the state that vni_reuse.c and vni_reuse_wait.c share. */
#ifndef KAR_AGENT_OVERLAY_VNI_REUSE_INNER_H
#define KAR_AGENT_OVERLAY_VNI_REUSE_INNER_H

#include "agent/overlay/vni_reuse.h"
#include "intent/ledger/vni_release.h"

struct vni_reuse {
    struct vni_releases releases;
    struct vni_report own, published;
    bool scanned;     /* `own` is of this start */
    bool announced;   /* and so is `published` */
    bool scan_due;    /* at the next rest */
    bool urgent;      /* other members may be waiting for our next report */
    bool had_stale;   /* some member reported a stale tunnel at the last review */
    bool restoring;   /* started with --restored, and not in sync with a member since */
    bool provisional; /* since the start, a tunnel was rendered on a VNI that nobody held */
    bool saving;
    struct map gated; /* object id of an overlay whose tunnel is withheld → why */
    struct buf saved; /* the record as it was last committed */
    time_ms review_at, publish_at, save_at;
    struct { /* a member of version 0.2 or older is asked for its drift */
        bool open;
        node_id member;
        uint64_t slot;
        size_t turn;
        time_ms at, gap_ms;
    } poll;
};

/* The members that have not confirmed everything. ret is the caller's. */
void vni_reuse_lagging(const struct agent *a, struct vni_members *ret);
/* All members, this node included. ret is the caller's. */
void vni_reuse_members(const struct agent *a, struct vni_members *ret);
/* Whether rendering would now be told something else of a withheld tunnel. */
bool vni_reuse_gates_changed(const struct agent *a);

#endif
