/* object_cells.c: the cells that lists of objects share. See view.h. */
#include <string.h>

#include "cli/views/view.h"

void cell_node(struct table *t, const struct row *r, const char *arg)
{
    struct buf b = BUF_INIT;

    (void)arg;
    if (r->node)
        buf_add_str(&b, r->node);
    else /* all or a selector that no node answers yet */
        value_to_words(value_get(r->thing, "nodes"), ",", &b);
    table_add(t, STYLE_PLAIN, buf_cstr(&b));
    buf_done(&b);
}

/* The field on this node: its own value, the common one, or the default. */
void cell_field(struct table *t, const struct row *r, const char *field)
{
    struct buf b = BUF_INIT;

    if (r->kind && schema_field(r->kind->fields, field)) /* the answer's kind, not the command's */
        value_to_words(schema_value(r->kind, value_get(r->thing, "spec"), field, r->node), ",", &b);
    table_add(t, STYLE_PLAIN, buf_cstr(&b));
    buf_done(&b);
}

void cell_live(struct table *t, const struct row *r, const char *member)
{
    struct buf b = BUF_INIT;

    value_to_words(value_get(r->live, member), ",", &b);
    table_add(t, STYLE_PLAIN, buf_cstr(&b));
    buf_done(&b);
}

/* What the kernel has, and where there is nothing yet, what was asked for. */
void cell_live_or_field(struct table *t, const struct row *r, const char *member)
{
    if (value_get(r->live, member))
        cell_live(t, r, member);
    else
        cell_field(t, r, member);
}

void cell_state(struct table *t, const struct row *r, const char *arg)
{
    const char *state = value_get_text(r->status, "state");

    (void)arg;
    table_add(t, state_style(state), state);
}

void cell_reason(struct table *t, const struct row *r, const char *arg)
{
    (void)arg;
    table_add(t, STYLE_PLAIN, reason_what(value_get(r->status, "reason")));
}

static struct row summary_of(const struct row *r)
{
    const struct value *all = value_get(r->thing, "status");
    struct row summary = *r;

    for (size_t i = 0; value_is(all, VALUE_MAP) && i < all->n; i++) {
        const char *state = value_get_text(summary.status, "state");
        if (!state || strcmp(state, "active") == 0)
            summary.status = all->v[i];
    }
    return summary;
}

void cell_summary_state(struct table *t, const struct row *r, const char *arg)
{
    const struct row summary = summary_of(r);
    cell_state(t, &summary, arg);
}

void cell_summary_reason(struct table *t, const struct row *r, const char *arg)
{
    const struct row summary = summary_of(r);
    cell_reason(t, &summary, arg);
}

void cell_guest(struct table *t, const struct row *r, const char *arg)
{
    (void)arg;
    table_add(t, STYLE_PLAIN, guest_text(r->thing, r->node));
}

/* What was chosen stands in the place of "auto". */
void cell_subnet(struct table *t, const struct row *r, const char *arg)
{
    static const char *const fields[] = {"subnet", "assigned_subnet"};
    struct buf b = BUF_INIT;

    (void)arg;
    for (size_t k = 0; k < 2; k++) {
        const struct value *list = value_get(value_get(r->thing, "spec"), fields[k]);
        for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
            if (value_is(list->v[i], VALUE_TEXT) && strcmp(list->v[i]->s, "auto") != 0)
                buf_printf(&b, "%s%s", b.n ? "," : "", list->v[i]->s);
    }
    table_add(t, STYLE_PLAIN, buf_cstr(&b));
    buf_done(&b);
}
