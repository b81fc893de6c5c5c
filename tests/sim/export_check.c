/* export_check.c: see export_check.h. */
#include "export_check.h"

#include <string.h>

#include "agent/draft/draft.h"
#include "agent/draft/draft_addresses.h"
#include "agent/query/objects.h"
#include "base/mem.h"

/* A port that was created concurrently with its overlay's router gets addresses by its next put. */
static bool lacks_addresses(const struct agent *a, const struct value *doc)
{
    const struct object *port = intent_find(
        a->intent, KIND_PORT, value_get_text(doc, "name"), value_get_text(doc, "node"), NULL);
    return port && draft_addresses_are_outdated(a, port);
}

static char *first_difference(const struct agent *a, const struct value *docs)
{
    for (size_t i = 0; i < docs->n; i++) {
        if (strcmp(value_get_text(docs->v[i], "action"), "none") == 0 ||
            lacks_addresses(a, docs->v[i]))
            continue;
        struct buf b = BUF_INIT;
        buf_add_str(&b, "the plan of its export is not empty: ");
        value_to_json(docs->v[i], 0, &b);
        return buf_take(&b);
    }
    return NULL;
}

char *export_differs(struct agent *a)
{
    struct value *exported = NULL;
    struct err e = {0};
    struct draft d;
    if (agent_history_export(a, NULL, &exported, &e) < 0)
        return mem_printf("cannot export: %s", e.what);
    const struct draft_ask ask = {
        .docs = value_get(exported, "docs"), .author = "check", .dry = true, .force = true};
    char *text = draft_make(a, &ask, &d) < 0
                     ? mem_printf("its export is refused: %s (%s) at %s", d.errs.v[0].what,
                           d.errs.v[0].why, d.errs.v[0].at)
                     : first_difference(a, d.docs);
    draft_done(&d);
    value_free(exported);
    return text;
}
