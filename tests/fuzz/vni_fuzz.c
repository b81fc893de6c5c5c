/* vni_fuzz.c: a member's report on its tunnels, and the store's record of VNIs. The input is JSON,
 * which has the same values as their MessagePack. */
#include "fuzz.h"
#include "intent/ledger/vni_release.h"

static void try_report(const struct value *v)
{
    struct vni_report x, again;
    if (!vni_report_from_value(v, &x))
        return;
    FUZZ_CHECK(x.settled <= x.slot && x.cleared <= x.slot && x.stale_n <= VNI_STALE_MAX);
    for (size_t i = 0; i < x.stale_n; i++)
        FUZZ_CHECK(x.stale[i].vni >= 1 && x.stale[i].vni <= VNI_MAX);
    struct value *written = vni_report_to_value(&x);
    FUZZ_CHECK(vni_report_from_value(written, &again) && vni_report_equal(&x, &again));
    value_free(written);
    vni_report_done(&x);
    vni_report_done(&again);
}

static void try_record(const struct value *v)
{
    struct vni_releases r = {0};
    struct vni_set used = {0}, again = {0};
    vni_releases_from_value(&r, v);
    value_free(vni_releases_to_value(&r));
    vni_releases_done(&r);
    vni_set_from_value(&used, value_get(v, "used"));
    struct value *first = vni_set_to_value(&used);
    vni_set_join(&again, &used);
    struct value *second = vni_set_to_value(&again);
    FUZZ_CHECK(value_equal(first, second) && !vni_set_has(&used, 0));
    value_free(first);
    value_free(second);
    vni_set_done(&used);
    vni_set_done(&again);
}

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    struct value *v = NULL;
    if (value_from_json((const char *)p, n, &v, NULL) < 0)
        return 0;
    try_report(v);
    try_record(v);
    value_free(v);
    return 0;
}
