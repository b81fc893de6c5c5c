/* link_scope.h: extracts the part of a state that concerns a few links, and merges it back.
 * Pure.
 *
 * A small change is rendered, planned and applied against such a part, so its cost depends on
 * the affected set rather than on the whole state. */
#ifndef KAR_NETCFG_LINK_SCOPE_H
#define KAR_NETCFG_LINK_SCOPE_H

#include "intent/intent.h"
#include "netcfg/state/netstate.h"

struct link_names { /* sorted by link_scope_close */
    char (*v)[IFNAME_BYTES];
    size_t n, cap;
};
void link_names_add(struct link_names *l, const char *name);
void link_names_sort(struct link_names *l); /* also removes duplicates */
void link_names_done(struct link_names *l);
bool link_names_have(const struct link_names *l, const char *name); /* after link_scope_close */

/* Links that are not ours, and what they hang on: who looks for them need not go through all links.
 */
struct foreign_links {
    struct foreign_link {
        char name[IFNAME_BYTES], master[IFNAME_BYTES], parent[IFNAME_BYTES];
        bool named;                  /* it has other names, too */
        bool has_tag_vni_or_address; /* it has a VLAN tag, a VNI or addresses, which then none of
                                        ours may have */
    } * v;
    size_t n, cap;
};
void foreign_links_of(const struct netstate *actual, struct foreign_links *ret);
/* The same where a part of the state was read anew. */
void foreign_links_renew(
    struct foreign_links *s, const struct link_names *names, const struct netstate *part);
void foreign_links_done(struct foreign_links *s);

/* Adds what the links hang on and, of others' links, what hangs on them; where `taking`, also those
 * that have a VLAN tag, a VNI or an address. */
void link_scope_close(struct link_names *names, const struct netstate *actual,
    const struct foreign_links *foreign_links, bool has_tag_vni_or_address);
/* The links of these names and all that is theirs. ret is the caller's. */
void link_scope_cut(const struct netstate *s, const struct link_names *names, struct netstate *ret);

/* The renders of a scope before and after its change, beside the desired state of all links. */
struct scope_states {
    const struct netstate *whole;
    struct netstate *before, *after;
    const struct intent *intent_before, *intent_after;
    /* Whether the first object keeps a shared row that the second one needs too. */
    bool (*precedes)(void *ctx, const object_id *owner, const object_id *other);
    void *ctx;
};
/* Whether a shared row stays as it is. Takes its owner in each state; NULL: that has no such row.
 */
bool scope_keeps_owner(const struct scope_states *s, const object_id *whole,
    const object_id *before, const object_id *after);
/* A part has no host-wide rows. Whether its change leaves those of the whole desired state as they
 * are; if not, it needs the full path. */
bool link_scope_leaves_host_rows(const struct scope_states *s);
/* Removes them from a part that was rendered. */
void link_scope_drop_host_rows(struct netstate *part);
/* Adds the names under which rows that need no link (ROW_BY_NAME) differ between two rendered
 * parts. false: a link or one of its rows differs that `names` lacks, so the part was cut too
 * small. */
bool link_scope_extend(
    struct link_names *names, const struct netstate *before, const struct netstate *after);
/* In a sorted state, puts `is` in the place of `was` where they differ. false: a row that is to be
 * replaced is not there as `was` has it; then nothing is changed. */
bool link_scope_replace(
    struct netstate *s, const struct netstate *before, const struct netstate *after);

#endif
