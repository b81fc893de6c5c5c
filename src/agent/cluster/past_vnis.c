/* past_vnis.c: see past_vnis.h. */
#include "agent/cluster/past_vnis.h"

#include "agent/cluster/snapshot.h"
#include "base/yield.h"

uint32_t past_vni(const struct map *vnis, const object_id *overlay)
{
    return (uint32_t)(uintptr_t)map_get(vnis, overlay->b, ID_BYTES);
}

int past_vnis(struct agent *a, uint64_t first, uint64_t last, struct map *ret, struct err *e)
{
    int r = 0;
    *ret = MAP_INIT;
    first = first > a->checkpoint->slot ? first : a->checkpoint->slot + 1;
    for (uint64_t number = first; r == 0 && number <= last; number++) {
        struct slot s = {0};
        yield();
        r = stored_slot(a->store, a->checkpoint, number, &s, e);
        for (size_t i = 0; r == 0 && s.granted && i < s.freed.n; i++) {
            const struct claim *c = &s.freed.v[i];
            uint32_t vni = claim_vni_number(c);
            if (vni && !past_vni(ret, &c->holder))
                map_set(ret, c->holder.b, ID_BYTES, (void *)(uintptr_t)vni);
        }
        slot_done(&s);
    }
    return r;
}
