/* api_https.c: the cluster's trust anchor for HTTPS, and the nodes' URLs. */
#include "api/methods.h"
#include "schema/action.h"

enum { PUBLIC_KEY_MAX = 1024, ADDRESSES_MAX = 16 };

static void run(struct api_call *call, enum https_method method, const struct value *params)
{
    struct agent_api *a = api_agent(call);
    const struct api_peer *peer = api_peer(call);
    struct agent_sink sink = api_sink(call);
    struct err e;
    if (peer->is_node != (method == HTTPS_FETCH || method == HTTPS_SIGN)) {
        err_set(&e, ERR_DENIED, "only other nodes may call this method", NULL, NULL);
        api_fail(call, &e);
        return;
    }
    api_wait(call, a->https(a->ctx, method, peer->is_node ? &peer->node : NULL, params, &sink));
}

static void run_show(struct api_call *call, struct value *params)
{
    run(call, HTTPS_SHOW, params);
}

const struct method method_https_show = {
    .name = "https.show",
    .help = "show the trust anchor for HTTPS, and the URL of each node",
    .params = (const struct method_param[]){{NULL}},
    .run = run_show,
};

static void run_rotate(struct api_call *call, struct value *params)
{
    struct err e;
    if (value_get_bool(params, "yes", false)) {
        run(call, HTTPS_ROTATE, params);
        return;
    }
    err_set(&e, ERR_CONFIRM_NEEDED, "not confirmed, the trust anchor was not replaced",
        "clients cannot connect until they have the new anchor",
        offer(fix("confirm the rotation"), action_repeat("yes")));
    api_fail(call, &e);
}

const struct method method_https_rotate = {
    .name = "https.rotate",
    .writes = true,
    .help = "replace the trust anchor for HTTPS and its key",
    .params =
        (const struct method_param[]){
            {"yes", VALUE_BOOL, false, 0, 0, "accept that every client needs the new anchor"},
            {NULL},
        },
    .run = run_rotate,
};

static void run_fetch(struct api_call *call, struct value *params)
{
    run(call, HTTPS_FETCH, params);
}

const struct method method_https_fetch = {
    .name = "https.fetch",
    .help = "get the trust anchor for HTTPS",
    .params =
        (const struct method_param[]){
            {"key", VALUE_BOOL, false, 0, 0, "also ask for its key, to become a signer"},
            {NULL},
        },
    .run = run_fetch,
};

static void run_sign(struct api_call *call, struct value *params)
{
    run(call, HTTPS_SIGN, params);
}

const struct method method_https_sign = {
    .name = "https.sign",
    .help = "issue an HTTPS certificate to the calling node",
    .params =
        (const struct method_param[]){
            {"public_key", VALUE_TEXT, true, 1, PUBLIC_KEY_MAX, "the node's public key, as PEM"},
            {"addresses", VALUE_LIST, true, 0, ADDRESSES_MAX, "the node's IP addresses"},
            {NULL},
        },
    .run = run_sign,
};
