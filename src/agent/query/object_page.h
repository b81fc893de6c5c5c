/* object_page.h: the filters and pages of object.list. */
#ifndef KAR_AGENT_QUERY_OBJECT_PAGE_H
#define KAR_AGENT_QUERY_OBJECT_PAGE_H

#include "agent/state.h"

struct object_page {
    const struct object **v; /* the caller's */
    size_t n, cap;
    bool has_more;
};

/* Pages are ordered by ID, which no edit changes and all nodes agree on. Errors, of `where`:
 * ERR_FIELD_MISSING, and those of schema_set_from_text. */
int object_page_select(const struct agent *a, const struct agent_list_ask *ask,
    struct object_page *ret, struct err *e);

#endif
