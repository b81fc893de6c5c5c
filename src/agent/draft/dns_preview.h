/* dns_preview.h: what a draft would do to this node's name servers. */
#ifndef KAR_AGENT_DRAFT_DNS_PREVIEW_H
#define KAR_AGENT_DRAFT_DNS_PREVIEW_H

#include "agent/draft/draft.h"

/* Appends the steps to the list `operations`. */
void dns_preview(const struct agent *a, const struct draft *d, const struct netstate *actual,
    struct value *operations, struct value *steps);

#endif
