/* object_page.h: the filters and pages of object.list. Pure. */
#ifndef KAR_AGENT_QUERY_OBJECT_PAGE_H
#define KAR_AGENT_QUERY_OBJECT_PAGE_H

#include "api/agent.h"
#include "intent/intent.h"

struct object_page {
    const struct object **v; /* the caller's */
    size_t n, cap;
    bool has_more;
};

/* Errors: ERR_FIELD_MISSING, ERR_FIELD_UNKNOWN, ERR_FIELD_TYPE. */
int object_filter_check(const struct agent_list_ask *ask, struct err *e);
/* Pages are ordered by ID, which no edit changes and all nodes agree on. */
void object_page_select(
    const struct intent *in, const struct agent_list_ask *ask, struct object_page *ret);

#endif
