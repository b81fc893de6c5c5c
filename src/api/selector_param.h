/* selector_param.h: the parameter `selector` of the methods that list objects. */
#ifndef KAR_API_SELECTOR_PARAM_H
#define KAR_API_SELECTOR_PARAM_H

#include "api/method.h"

#define PARAM_OF_SELECTOR                                                \
    {                                                                    \
        "selector", VALUE_TEXT, false, 1, 4096,                          \
            "only objects whose labels match, such as env=prod,tier!=db" \
    }

/* Rewrites the parameter in its normal form. false: it is invalid, and the call is answered. */
bool api_selector(struct api_call *call, struct value *params);

#endif
