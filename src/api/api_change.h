/* api_change.h: what the methods that make a change have in common. */
#ifndef KAR_API_API_CHANGE_H
#define KAR_API_API_CHANGE_H

#include "api/methods.h"
#include "intent/history/change.h"

enum { WAIT_MS_MAX = 3600000, DETAILS_MAX = 64 };

#define PARAMS_OF_A_ROLLOUT                                                       \
    {"message", VALUE_TEXT, false, 0, CHANGE_MESSAGE_MAX,                         \
        "reason for the change, kept in the history"},                            \
        {"author", VALUE_TEXT, false, 1, CHANGE_AUTHOR_MAX,                       \
            "author in the history; default: the caller's user name"},            \
        {"force", VALUE_BOOL, false, 0, 0, "override safety checks"},             \
        {"yes", VALUE_BOOL, false, 0, 0, "accept warnings that require consent"}, \
        {"provisional", VALUE_BOOL, false, 0, 0,                                  \
            "apply without waiting for the quorum to grant names and VNIs"},      \
        {"confirm_s", VALUE_INT, false, 1, CONFIRM_S_MAX,                         \
            "roll back unless the change is confirmed within this time"},         \
        {"wait", VALUE_BOOL, false, 0, 0,                                         \
            "respond when all affected nodes have finished; default: true"},      \
        {"timeout_ms", VALUE_INT, false, 0, WAIT_MS_MAX,                          \
            "maximum time to wait for the nodes; default: 30000 plus check_ms"},  \
    {                                                                             \
        "progress", VALUE_BOOL, false, 0, 0, "send plan and progress events"      \
    }

#define PARAM_DETAILS                                      \
    {                                                      \
        "details", VALUE_LIST, false, 0, DETAILS_MAX,      \
            "nodes whose plans are not summarized, or all" \
    }

/* Reads that parameter; *ret is NULL if it is absent. A bad one fails the call and returns false.
 */
bool api_details(struct api_call *call, const struct value *params, const struct value **ret);

/* Makes or plans the change of the parameter `docs` or `change`, and answers the call. */
void api_run_change(struct api_call *call, struct value *params, bool dry);

#endif
