/* row.h: what a row type provides, and the operations on rows of any type.
 *
 * Plan, journal, undo, drift, pause and the fake kernel loop over the table (table.h) and call
 * these hooks. A hook that is NULL has the default that its comment states. */
#ifndef KAR_NETCFG_ROWS_ROW_H
#define KAR_NETCFG_ROWS_ROW_H

#include "netcfg/plan/plan.h"

#define CMP(x, y) (((x) > (y)) - ((x) < (y)))

struct planner;  /* plan/plan_parts.h */
struct inverter; /* plan/plan_invert.c */

enum row_scope {
    /* An attribute of a link: added after links are created, and deleted with its link. */
    ROW_ON_LINK,
    /* Refers to a link by name, and exists without it. A plan changes these rows after it has
     * deleted links and before it creates any, so they cover the whole life of a link. */
    ROW_BY_NAME,
    /* Belongs to no link; changed at the same point. Never part of an incremental change. */
    ROW_HOST_WIDE,
};

struct row_type {
    const char *purpose; /* for users, as in "Update the addresses of lan" */
    enum row_scope scope;
    bool protects;    /* its drift is repaired however often it recurs, and is never contested */
    bool has_no_link; /* ROW_BY_NAME, under a name that no link has */
    bool is_shared;   /* host-wide, and owned by the oldest of the routers that need it */
    bool fails_alone; /* if only such rows of an object fail, nothing of the object is undone */

    /* --- state --- */
    /* Orders rows by their key, the link first unless other_links is set. */
    int (*cmp)(const void *a, const void *b);
    /* Whether two rows of one key have the same values. NULL: the key is everything. */
    bool (*same)(const void *a, const void *b);
    /* Of a row that spans several links: number i of those after `link`, NULL at the end. */
    const char *(*other_links)(const void *row, size_t i);
    /* Updates such rows after a link was deleted (to == NULL) or renamed. */
    void (*other_link_changed)(struct netstate *s, const char *from, const char *to);

    /* --- plan --- */
    /* Called for each key of either state; `want` or `have` is NULL where a state lacks it.
     * NULL: the type has no such operations of its own. */
    void (*plan_delete)(struct planner *p, const void *want, const void *have);
    void (*plan_add)(struct planner *p, const void *want, const void *have);
    /* Appends the inverse of an operation with undo_add. NULL: an added row is deleted, or restored
     * if it had other values; a deleted row is added. */
    void (*invert)(struct inverter *v, const struct netstate *before, const struct kop *op);
    /* Whether undoing the deletion of link `l` restores the row. NULL: always. */
    bool (*is_restored)(const void *row, const struct netif *l);
    /* Whether an added row stays when another operation of its object fails. NULL: never. */
    bool (*outlives_failure)(const void *row);
    /* Whether an actual row stays wanted while its link's object is left out. NULL: never. */
    bool (*is_preserved)(const void *row);
    /* Host-wide rows: whether an incremental change from `was` to `is` leaves those of the whole
     * desired state as they are. NULL: only if neither part renders one, unless it `is_shared`. */
    bool (*is_unaffected)(
        const struct netstate *whole, const struct netstate *was, const struct netstate *is);

    /* --- journal and messages --- */
    /* All members but those of row_head. from_value gets a zeroed row. Errors: ERR_SYNTAX. */
    void (*to_value)(const void *row, struct value *ret_map);
    int (*from_value)(const struct value *map, void *ret_row, struct err *e);
    /* The operation as one line for --dry-run and drift; it identifies the row. */
    void (*format)(const struct kop *op, char ret_text[KOP_TEXT]);

    /* --- drift --- */
    /* Whether the state has the operation's row. NULL: whether it has the key. */
    bool (*is_present)(const struct netstate *s, const struct kop *op);
    /* Whether the difference follows from another one, which is reported instead. NULL: no. */
    bool (*is_side_effect)(
        const struct kop *op, const struct netstate *verified, const struct netstate *actual);

    /* --- fake kernel --- */
    /* Applies an operation as Linux does; returns 0 or an errno. NULL: netmodel_row_apply. */
    int (*model)(struct netstate *s, const struct kop *op);
};

#define ROW_DECLARE(NAME, name, ...) extern const struct row_type row_##name;
ROW_TABLE(ROW_DECLARE)

extern const struct row_info {
    const struct row_type *type;
    size_t bytes;
    enum row_driver driver;
} row_infos[ROW_KINDS];

static inline const struct row_type *row_type(enum row_kind k)
{
    return row_infos[k].type;
}
static inline size_t row_bytes(enum row_kind k)
{
    return row_infos[k].bytes;
}
/* Row number i; the result can be cast to the type's struct. */
static inline struct row_head *row_at(const struct netstate *s, enum row_kind k, size_t i)
{
    return (struct row_head *)((char *)s->rows[k].v + i * row_bytes(k));
}

/* Appends `bytes` bytes to a list of such rows, and returns the copy. */
void *row_list_push(struct row_list *l, const void *row, size_t bytes);
struct row_head *rows_push(struct netstate *s, enum row_kind k, const void *row);
/* Removes a row of the state; the others keep their order. */
void rows_remove(struct netstate *s, enum row_kind k, const void *row);
/* Keeps the first of each key in a sorted state. */
void rows_drop_duplicates(struct netstate *s, enum row_kind k);
/* The row with this key in a sorted state; NULL when there is none. */
const void *rows_find(const struct netstate *s, enum row_kind k, const void *key);
/* In a sorted state, the rows whose `link` is this one:
 * for (size_t i = 0; (row = rows_each_on(s, k, link, &i));) */
const struct row_head *rows_each_on(
    const struct netstate *s, enum row_kind k, const char *link, size_t *cursor);
/* The links of a row: for (size_t i = 0; (name = row_link(k, row, i)); i++) */
const char *row_link(enum row_kind k, const void *row, size_t i);
/* The same key, values and owner. */
bool row_same(enum row_kind k, const void *a, const void *b);
bool rows_equal(const struct netstate *a, const struct netstate *b, enum row_kind k);
/* What happens to the rows on a link when it is deleted or renamed. A rename leaves them unsorted.
 */
void rows_link_removed(struct netstate *s, const char *link);
void rows_link_renamed(struct netstate *s, const char *from, const char *to);

/* Whether operation i is in one transaction with the one before it: consecutive operations on rows
 * that are independent of links are. */
bool kop_continues_transaction(const struct kop *ops, size_t i);
/* For hooks that hold for every row. */
bool row_always(const void *row);

/* A row as a map, for the journal and the API. Errors: ERR_SYNTAX. */
struct value *row_to_value(enum row_kind k, const void *row);
int row_from_value(enum row_kind k, const struct value *v, void *ret_row, struct err *e);

#endif
