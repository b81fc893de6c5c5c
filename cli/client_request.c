/* client_request.c: see client_request.h. */
#include "cli/client_request.h"

int client_error(const struct value *v, struct err *e)
{
    const char *code = value_get_text(v, "code"), *advice = value_get_text(v, "fix");
    return err_set(e, code ? err_code_from_text(code) : ERR_INTERNAL, value_get_text(v, "what"),
        value_get_text(v, "why"), advice ? fix("%s", advice) : NULL);
}

int client_request(struct client *c, const char *method, struct value *params, time_ms wait_ms,
    struct value **ret, struct err *e)
{
    struct answer a;
    int r = client_call(c, method, params, wait_ms, &a, e);
    if (r == 0 && a.error)
        r = client_error(a.error, e);
    if (r == 0 && ret)
        *ret = value_clone(a.result);
    answer_done(&a);
    value_free(params);
    return r;
}

int client_request_without_live(struct client *c, const char *method, struct value *params,
    time_ms wait_ms, struct value **ret, struct err *e)
{
    struct value *brief = value_clone(params);
    value_set_bool(brief, "live", false);
    int r = client_request(c, method, brief, wait_ms, ret, e);
    if (r == -ERR_FIELD_UNKNOWN) /* kard 0.3 */
        return client_request(c, method, params, wait_ms, ret, e);
    value_free(params);
    return r;
}
