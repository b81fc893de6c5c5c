/* summary.c: the method `summary`: `status` with one row for each object in trouble rather than for
 * each of its nodes, and the layout unless the caller has it. Asks no other node. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/members.h"
#include "agent/monitor/layout.h"
#include "agent/monitor/monitor.h"
#include "agent/query/objects.h"
#include "agent/status/peer_objects.h"
#include "api/method.h"
#include "base/mem.h"

enum { TROUBLES_MAX = 500 };

struct troubles {
    struct value *rows;
    struct map by_key; /* "ID STATE" → row */
    int64_t named;     /* objects on nodes that the rows cover, of … */
    int64_t all;       /* … those that are not active */
};

/* Adds the node to the row of this object and state. Returns the row if it is new. */
static struct value *trouble_add(
    struct troubles *t, const char *id, const char *state, const char *node)
{
    char key[96];
    snprintf(key, sizeof(key), "%s %s", id, state);
    struct value *known = map_get_str(&t->by_key, key), *row = known;
    if (!known && t->rows->n == TROUBLES_MAX)
        return NULL;
    if (!known) {
        row = value_add(t->rows, value_map());
        map_set_str(&t->by_key, key, row);
        value_set_text(row, "id", id);
        value_set_text(row, "state", state);
        value_set(row, "nodes", value_list());
    }
    value_add(value_get(row, "nodes"), value_text(node));
    t->named++;
    return known ? NULL : row;
}

static int member_cmp(const void *x, const void *y, void *member)
{
    const char *a = value_get_text(*(struct value *const *)x, member);
    const char *b = value_get_text(*(struct value *const *)y, member);
    return strverscmp(a ? a : "", b ? b : "");
}

static void sort_by(struct value *list, const char *member)
{
    if (list->n > 1)
        qsort_r(list->v, list->n, sizeof(*list->v), member_cmp, (void *)member);
}

static void add_reported(struct troubles *t, struct value *not_active)
{
    static const char *const members[] = {"kind", "name", "since", "reason", NULL};
    sort_by(not_active, "since");
    for (size_t i = 0; i < not_active->n; i++) {
        struct value *x = not_active->v[i];
        struct value *row = trouble_add(
            t, value_get_text(x, "id"), value_get_text(x, "state"), value_get_text(x, "node"));
        for (size_t k = 0; row && members[k]; k++)
            value_set(row, members[k], api_take(x, members[k]));
    }
}

static void add_pending(struct troubles *t, const struct object *o, const char *node)
{
    struct value *row = trouble_add(t, ID_TEXT(&o->id), object_state_text(OBJ_PENDING), node);
    t->all++;
    if (row) {
        value_set_text(row, "kind", schema_kinds[o->kind].name);
        value_set_text(row, "name", o->name);
    }
}

/* An object of which a node has said nothing yet must not pass for active there. */
static void add_unreported(const struct agent *a, struct troubles *t,
    const struct layout_node *node, const struct cluster_member *m)
{
    for (size_t i = 0; i < node->n; i++)
        for (size_t k = 0; k < node->v[i]->objects.n; k++)
            if (peer_object_of(a, m, node->v[i]->objects.v[k]).report == REPORT_AWAITED)
                add_pending(t, node->v[i]->objects.v[k], m->name);
}

static void complete_node(
    const struct agent *a, const struct layout_node *node, struct value *row, struct troubles *t)
{
    static const char *const fields[] = {"labels", "description", "addresses"};
    const struct value *counts = value_get(row, "objects");
    int64_t reported = 0;
    for (size_t i = 0; i < ARRAY_LEN(fields); i++) {
        const struct value *v = value_get(node->object->spec, fields[i]);
        value_set(row, fields[i], v ? value_clone(v) : NULL);
    }
    if (value_get(row, "maintenance"))
        return;
    for (enum object_state s = 0; s < OBJ_STATES; s++) {
        int64_t n = value_get_int(counts, object_state_text(s), 0) & INT32_MAX;
        reported += n;
        t->all += s == OBJ_ACTIVE ? 0 : n;
    }
    if (!counts || (reported == node->objects && value_get_bool(row, "in_sync", true)))
        return;
    const struct cluster_member *m = members_named(a->members, node->object->name);
    if (m && m->fact && !value_get(m->fact, "more"))
        add_unreported(a, t, node, m);
    else if (reported < node->objects) /* its list is cut, so only their number is known */
        t->all += node->objects - reported;
}

static void complete_nodes(
    const struct agent *a, const struct layout *l, struct value *rows, struct troubles *t)
{
    sort_by(rows, "name");
    for (size_t i = 0, k = 0; i < rows->n && k < l->nodes.n;) {
        const char *name = value_get_text(rows->v[i], "name");
        int c = strverscmp(name ? name : "", l->nodes.v[k].object->name);
        if (c == 0)
            complete_node(a, &l->nodes.v[k], rows->v[i], t);
        i += c <= 0;
        k += c >= 0;
    }
}

int agent_summary(void *ctx, const char *layout, struct value **ret, struct err *e)
{
    struct agent *a = ctx;
    struct layout l;
    int r = agent_status(a, ret, e);
    if (r < 0)
        return r;
    struct value *v = *ret;
    struct troubles t = {.rows = value_set(v, "troubles", value_list())};
    layout_init(&l, a->intent);
    add_reported(&t, value_get(v, "not_active"));
    complete_nodes(a, &l, value_get(v, "nodes"), &t);
    if (t.all > t.named)
        value_set_int(v, "troubles_more", t.all - t.named);
    value_set(v, "not_active", NULL);
    value_set(v, "objects", NULL);
    const struct value *version = value_set(v, "layout",
        value_printf(
            "%.8s-%" PRId64 "-%" PRIu64, ID_TEXT(&a->identity.self), a->started, a->generation));
    if (!layout || strcmp(layout, version->s) != 0)
        layout_describe(&l, a->ledger, v);
    layout_done(&l);
    map_done(&t.by_key);
    return 0;
}
