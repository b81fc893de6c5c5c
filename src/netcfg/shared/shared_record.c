/* shared_record.c: the records of shared objects, in memory and in the store. */
#include <stdlib.h>

#include "base/mem.h"
#include "netcfg/shared/shared_parts.h"
#include "netcfg/state/netvalue.h"

static struct value *copy(const struct value *v)
{
    return v != NULL ? value_clone(v) : NULL;
}

/* No kind has all settings, so the list ends with a state that has none. */
struct shared_record *shared_record_new(const object_id *id, enum kind kind)
{
    struct shared_record *record = MEM_NEW(struct shared_record);
    size_t n = 0;
    record->id = *id;
    record->kind = kind;
    for (size_t i = 0; i < SHARED_SETTINGS; i++)
        if (shared_settings[i].kinds & 1u << kind)
            record->states[n++].setting = &shared_settings[i];
    return record;
}

struct shared_record *shared_record_clone(const struct shared_record *record)
{
    struct shared_record *clone = mem_dup(record, sizeof(*record));
    SHARED_STATES (x, clone) {
        x->base = copy(x->base);
        x->object = copy(x->object);
        x->ignored = copy(x->ignored);
        x->rows = copy(x->rows);
        x->kernel = copy(x->kernel);
    }
    return clone;
}

void shared_state_clear(struct shared_state *x)
{
    value_free(x->base);
    value_free(x->object);
    value_free(x->ignored);
    value_free(x->rows);
    value_free(x->kernel);
    *x = (struct shared_state){.setting = x->setting};
}

void shared_record_free(void *record)
{
    if (record == NULL)
        return;
    SHARED_STATES (x, (struct shared_record *)record)
        shared_state_clear(x);
    free(record);
}

void shared_done(struct shared *s)
{
    map_done_with(&s->records, shared_record_free);
}

struct shared_record *shared_each(const struct shared *s, size_t *cursor)
{
    void *record;
    return s != NULL && map_each(&s->records, cursor, NULL, NULL, &record) ? record : NULL;
}

const struct shared_record *shared_find(const struct shared *s, const object_id *id)
{
    const struct shared_record *record = s != NULL ? map_get(&s->records, id->b, ID_BYTES) : NULL;
    return record != NULL && !record->exclusive ? record : NULL;
}

const struct shared_state *shared_state_of(const struct shared_record *record, enum shared_form f)
{
    if (record == NULL)
        return NULL;
    SHARED_STATES (x, record)
        if (x->setting->form == f)
            return x;
    return NULL;
}

/* --- stored form ------------------------------------------------------------------------------ */

struct value *shared_to_value(const struct shared *s)
{
    struct value *list = value_list();
    const struct shared_record *record;
    for (size_t i = 0; (record = shared_each(s, &i)) != NULL;) {
        struct value *v = value_add(list, value_map());
        struct value *settings = value_set(v, "settings", value_map());
        netid_set(v, "object", &record->id);
        value_set_text(v, "kind", schema_kinds[record->kind].name);
        value_set_text(v, "link", record->link);
        value_set_int(v, "place", record->place);
        value_set_text(v, "manager", maker_text(record->manager));
        value_set_bool(v, "compared", record->history == HISTORY_KNOWN);
        value_set_bool(v, "exclusive", record->exclusive);
        SHARED_STATES (x, record) {
            if (x->base == NULL)
                continue;
            struct value *one = value_set(settings, x->setting->field, value_map());
            value_set(one, "base", copy(x->base));
            value_set(one, "object", copy(x->object));
            value_set(one, "ignored", copy(x->ignored));
            value_set(one, "rows", copy(x->rows));
            value_set_bool(one, "pending", x->pending);
        }
    }
    return list;
}

static struct value *read_set(const struct shared_state *x, const struct value *list)
{
    if (!value_is(list, VALUE_LIST))
        return NULL;
    enum shared_form form = x->setting->form;
    enum value_type type = form == FORM_VLANS         ? VALUE_LIST
                           : form == FORM_NATIVE_VLAN ? VALUE_INT
                                                      : VALUE_TEXT;
    for (size_t i = 0; form != FORM_ATTRIBUTE && i < list->n; i++)
        if (!value_is(list->v[i], type))
            return NULL;
    return value_clone(list);
}

static void read_state(const struct value *v, struct shared_state *x)
{
    const struct value *rows = value_get(v, "rows");
    x->base = read_set(x, value_get(v, "base"));
    if (x->base == NULL)
        return;
    x->object = read_set(x, value_get(v, "object"));
    x->ignored = read_set(x, value_get(v, "ignored"));
    x->rows = value_is(rows, VALUE_MAP) ? value_clone(rows) : NULL;
    x->pending = value_get_bool(v, "pending", false);
}

static void read_record(const struct value *v, struct shared *s)
{
    const char *name = value_get_text(v, "kind"), *manager = value_get_text(v, "manager");
    const struct kind_info *kind = name != NULL ? schema_kind(name) : NULL;
    char link[IFNAME_BYTES];
    object_id id;
    if (kind == NULL || manager == NULL || netid_get(v, "object", &id, NULL) < 0 ||
        netvalue_name(v, "link", link, NULL) < 0)
        return;
    struct shared_record *record = shared_record_new(&id, kind->kind);
    memcpy(record->link, link, sizeof(link));
    record->place = (uint32_t)value_get_int(v, "place", 0);
    record->history = value_get_bool(v, "compared", false) ? HISTORY_KNOWN : HISTORY_UNKNOWN;
    record->exclusive = value_get_bool(v, "exclusive", false);
    for (enum maker m = 0; m < MAKER_COUNT; m++)
        if (strcmp(maker_text(m), manager) == 0)
            record->manager = m;
    SHARED_STATES (x, record)
        read_state(value_get(value_get(v, "settings"), x->setting->field), x);
    shared_record_free(map_set(&s->records, id.b, ID_BYTES, record));
}

void shared_from_value(const struct value *v, struct shared *s)
{
    for (size_t i = 0; value_is(v, VALUE_LIST) && i < v->n; i++)
        read_record(v->v[i], s);
}
