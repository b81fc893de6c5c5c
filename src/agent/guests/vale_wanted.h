/* vale_wanted.h: derives one node's desired fast switches and ports from an intent. */
#ifndef KAR_AGENT_GUESTS_VALE_WANTED_H
#define KAR_AGENT_GUESTS_VALE_WANTED_H

#include "agent/state.h"
#include "vale/layout.h"

struct vale_source {
    const struct intent *in;
    const char *node;
    const struct render_notes *notes; /* of rendering `in` */
    const struct netstate *actual;
    const struct netstate *planned; /* for a preview: links that will be made; else NULL */
};

/* A port whose interface is missing is left out. ret is the caller's. */
void vale_wanted(const struct agent *a, const struct vale_source *from, struct vale_layout *ret);

#endif
