/* drops_fuzz.c: an entry of another node's list of drops, as JSON. One that is accepted is written
 * and read again without a change. */
#include "agent/monitor/drop_entry.h"
#include "fuzz.h"

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    struct value *v;
    struct drop_entry x;
    if (value_from_json((const char *)p, n, &v, NULL) < 0)
        return 0;
    if (drop_entry_from_value(v, &x)) {
        struct value *first = drop_entry_to_value(&x);
        FUZZ_CHECK(drop_cause_text(x.cause) != NULL && drop_entry_from_value(first, &x));
        struct value *second = drop_entry_to_value(&x);
        FUZZ_CHECK(value_equal(first, second));
        value_free(first);
        value_free(second);
    }
    value_free(v);
    return 0;
}
