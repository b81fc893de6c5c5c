/* topology_fuzz.c: a JSON list of the reports of nodes. The result is always valid JSON. */
#include "agent/query/topology_graph.h"
#include "fuzz.h"

int LLVMFuzzerTestOneInput(const uint8_t *p, size_t n)
{
    struct value *reports, *again;
    struct buf json = BUF_INIT;
    if (value_from_json((const char *)p, n, &reports, NULL) < 0)
        return 0;
    struct topology *t = topology_new(1);
    for (size_t i = 0; value_is(reports, VALUE_LIST) && i < reports->n && i < 16; i++)
        topology_add(
            t, what("n%zu", i), NULL, value_is(reports->v[i], VALUE_NULL) ? NULL : reports->v[i]);
    struct value *result = topology_result(t, n % 2 ? "n0" : NULL);
    value_to_json(result, 0, &json);
    FUZZ_CHECK(value_from_json(buf_cstr(&json), json.n, &again, NULL) == 0);
    FUZZ_CHECK(value_equal(result, again));
    value_free(again);
    value_free(result);
    value_free(reports);
    buf_done(&json);
    topology_free(t);
    return 0;
}
