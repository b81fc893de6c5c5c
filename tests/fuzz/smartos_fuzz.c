/* smartos_fuzz.c: SmartOS overlay mappings. What is accepted is a valid field `static`. */
#include "cli/smartos.h"
#include "fuzz.h"
#include "intent/kinds/static_entries.h"

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    struct value *entries = NULL, *checked = NULL;
    struct errs errs = {0};
    struct err e = {0};
    if (smartos_read((const char *)p, n, &entries, &e) < 0) {
        FUZZ_CHECK(entries == NULL && e.code != ERR_OK && e.what[0]);
        return 0;
    }
    FUZZ_CHECK(entries->n <= STATIC_ENTRIES_MAX);
    struct value *spec = value_map();
    value_set(spec, "static", entries);
    FUZZ_CHECK(schema_check(schema_kind("overlay"), spec, "", &checked, &errs) == 0);
    FUZZ_CHECK(entries->n == 0 || value_equal(spec, checked));
    value_free(checked);
    value_free(spec);
    return 0;
}
