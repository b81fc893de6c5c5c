/* vni_set.h: the set of allocated VNIs, with a search for the lowest free one. */
#ifndef KAR_INTENT_LEDGER_VNI_SET_H
#define KAR_INTENT_LEDGER_VNI_SET_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { VNI_MAX = 0xffffff, VNI_PAGE = 4096, VNI_RANGES_MAX = 65536 };

struct value;

struct vni_set {
    struct vni_page **pages; /* up to the highest that was ever used */
    uint32_t pages_n;
    size_t *refs; /* the sets that share `pages` */
};

void vni_set_done(struct vni_set *s);
/* In constant time: a page is copied when either set changes it. */
void vni_set_copy(struct vni_set *dst, const struct vni_set *src);
/* Numbers above VNI_MAX are ignored. */
void vni_set_take(struct vni_set *s, uint32_t vni);
void vni_set_give(struct vni_set *s, uint32_t vni);
/* Takes all that `other` has. */
void vni_set_join(struct vni_set *s, const struct vni_set *other);
/* The lowest number from `vni` on that is taken, 0 when there is none. */
uint32_t vni_set_next(const struct vni_set *s, uint32_t vni);
bool vni_set_has(const struct vni_set *s, uint32_t vni);
/* The lowest free number in first..last, 0 when there is none (0 itself is never free). */
uint32_t vni_set_lowest_free(const struct vni_set *s, uint32_t first, uint32_t last);

/* [first, last, first, last, …], the lowest VNI_RANGES_MAX ranges. */
struct value *vni_set_to_value(const struct vni_set *s);
/* Takes the ranges of such a list (may be NULL), up to the first that is malformed. */
void vni_set_from_value(struct vni_set *s, const struct value *list);

#endif
