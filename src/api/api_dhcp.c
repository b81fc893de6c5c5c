/* api_dhcp.c: the DHCP leases of guests without a port. */
#include "api/methods.h"
#include "schema/object.h"

enum { GUEST_TEXT_MAX = 63 };

#define PARAM_NETWORK                                                                      \
    {                                                                                      \
        "network", VALUE_TEXT, false, 1, OBJECT_NAME_MAX, "only of this switch or overlay" \
    }

static const struct method_param leases_params[] = {
    PARAM_NETWORK,
    {"node", VALUE_TEXT, false, 1, NODE_NAME_MAX, "only those last renewed on this node"},
    {"guest", VALUE_TEXT, false, 1, GUEST_TEXT_MAX, "only with this name, MAC or IP address"},
    {NULL},
};

static void run_leases(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct value *result = NULL;
    struct err e = {0};
    int r = a->dhcp_leases(a->ctx, params, &result, &e);
    api_answer(call, r, result, &e);
}

const struct method method_dhcp_leases = {
    .name = "dhcp.leases",
    .help = "list the DHCP leases of guests without a port",
    .params = leases_params,
    .run = run_leases,
};

static const struct method_param release_params[] = {
    {"guest", VALUE_TEXT, true, 1, GUEST_TEXT_MAX, "name, MAC address or IP address of the lease"},
    PARAM_NETWORK,
    {NULL},
};

static void run_release(struct api_call *call, struct value *params)
{
    struct agent_api *a = api_agent(call);
    struct value *result = NULL;
    struct err e = {0};
    int r = a->dhcp_release(a->ctx, params, &result, &e);
    api_answer(call, r, result, &e);
}

const struct method method_dhcp_release = {
    .name = "dhcp.release",
    .writes = true,
    .help = "end the DHCP lease of a former guest",
    .params = release_params,
    .run = run_release,
};
