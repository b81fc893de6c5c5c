/* shared_compare.c: the comparison of the three values (shared/shared.h). */
#include "base/mem.h"
#include "base/name.h"
#include "intent/ifname.h"
#include "netcfg/rows/row.h"
#include "netcfg/shared/shared_parts.h"

const struct value *shared_target(const struct shared_state *x)
{
    return x->object != NULL ? x->object : x->base;
}

bool shared_is_overridden(const struct shared_state *x)
{
    return x->object != NULL && !set_equals(x->object, x->base);
}

struct value *shared_host_version(const struct shared_state *x)
{
    struct value *edit = set_without(x->object, x->base), *rest = set_without(x->kernel, edit);
    value_free(edit);
    return rest;
}

static bool is_adopted(const struct shared_record *record)
{
    return schema_kinds[record->kind].is_interface;
}

static bool has_rows(const struct shared_state *x)
{
    return x->setting->form >= FORM_ADDRESSES;
}

/* --- the manager's value ---------------------------------------------------------------------- */

/* The elements that only kar's own rows have. */
static struct value *own_elements(const struct shared_subject *s)
{
    struct value *hosts = value_list();
    struct shared_rows rows;
    shared_rows_find(s, &rows);
    for (size_t i = 0; i < rows.n; i++)
        if (rows.v[i].is_hosts)
            set_insert(hosts, value_clone(rows.v[i].element));
    struct value *own = set_without(s->state->kernel, hosts);
    shared_rows_done(&rows);
    value_free(hosts);
    return own;
}

/* The part of the object's value that the kernel or the saved values show to be kar's work. */
static struct value *added_by_kar(const struct shared_subject *s)
{
    const struct render_host *host = s->r->host;
    if (has_rows(s->state))
        return own_elements(s);
    struct value *added = value_list();
    for (size_t i = 0; s->state->setting->form == FORM_PORTS && i < s->wanted->n; i++) {
        const char *name = s->wanted->v[i]->s;
        const struct netif *l = netstate_link(host->actual, name);
        const struct loan *saved = host->loans ? borrowed_find(host->loans, name, NA_MASTER) : NULL;
        if (saved != NULL ? strcmp(saved->prior.s, s->record->link) != 0
                          : l != NULL && l->ours && !netif_is_adopted(l))
            value_add(added, value_text(name));
    }
    return added;
}

/* A new object removes no row that it does not list, and accepts further uplinks beside its own. */
static bool only_adds(const struct shared_subject *s)
{
    const struct shared_state *x = s->state;
    bool is_new = s->record->history == HISTORY_NEW;
    if (has_rows(x))
        return is_new || !is_adopted(s->record);
    return is_new && x->setting->form == FORM_PORTS && set_includes(x->kernel, s->wanted);
}

/* The field is compared for the first time. */
static void begin(const struct shared_subject *s, struct shared_state *x)
{
    const struct borrowed *loans = s->r->host->loans;
    bool is_old = s->record->history == HISTORY_UNKNOWN && is_adopted(s->record);
    const struct loan *mtu = loans != NULL && x->setting->attr == NA_MTU
                                 ? borrowed_find(loans, s->record->link, NA_MTU)
                                 : NULL;
    if (only_adds(s)) {
        x->ignored = set_without(x->kernel, s->wanted);
        set_assign(&x->kernel, set_without(x->kernel, x->ignored));
    }
    struct value *added = added_by_kar(s);
    x->base = mtu != NULL ? set_of(value_int((int64_t)mtu->prior.u))
                          : set_without(is_old ? s->wanted : x->kernel, added);
    x->pending = s->record->history != HISTORY_UNKNOWN && !set_equals(x->kernel, s->wanted);
    value_free(added);
}

/* An edit also replaces what the manager has changed since the last one. */
static void note_edit(const struct shared_subject *s, struct shared_state *x)
{
    bool lease_ends = set_has_text(x->object, SHARED_LEASE) && x->kernel->n == 0;
    if (!x->pending && !lease_ends && !set_equals(x->kernel, x->object)) {
        struct value *own = has_rows(x) ? own_elements(s) : NULL, *host = shared_host_version(x);
        set_assign(&x->base, set_without(host, own));
        value_free(host);
        value_free(own);
    }
    x->pending = !set_equals(x->kernel, s->wanted != NULL ? s->wanted : x->base);
}

/* Keeps the rows that an edit replaces, so that undoing it restores them with all attributes. */
static void save_rows(const struct shared_subject *s, struct shared_state *x)
{
    struct shared_rows rows;
    x->rows = x->rows != NULL ? x->rows : value_map();
    for (size_t i = x->rows->n; i-- > 0;)
        if (!set_has_text(x->base, x->rows->keys[i]))
            value_set(x->rows, x->rows->keys[i], NULL);
    shared_rows_find(s, &rows);
    for (const struct shared_row *row = rows.v; row < VEC_END(&rows); row++)
        if (row->is_hosts && set_has(x->base, row->element) &&
            strcmp(row->element->s, SHARED_LEASE) != 0 && !value_get(x->rows, row->element->s))
            value_set(x->rows, row->element->s, row_to_value(rows.kind, row->row));
    shared_rows_done(&rows);
}

/* --- verdicts --------------------------------------------------------------------------------- */

/* Whether the manager has configured its value again, in place of kar's or beside it. */
static bool is_reverted(const struct shared_state *x)
{
    struct value *others = set_without(x->kernel, x->base);
    bool reverted = set_includes(x->object, others) &&
                    (set_includes(x->kernel, x->base) || set_includes(x->kernel, x->object));
    value_free(others);
    return reverted;
}

/* Whether an uplink that kar created is missing, which no manager would provide. */
static bool is_lost(const struct shared_subject *s)
{
    const struct shared_state *x = s->state;
    if (x->setting->form != FORM_PORTS || !set_includes(x->object, x->kernel) ||
        (s->record->kind != KIND_SWITCH && x->object->n != 1))
        return false;
    for (size_t i = 0; i < x->object->n; i++) {
        const struct netif *l = netstate_link(s->r->host->actual, x->object->v[i]->s);
        if (!set_has(x->kernel, x->object->v[i]) && (l == NULL || !l->ours || netif_is_adopted(l)))
            return false;
    }
    return true;
}

static enum shared_verdict verdict_of(const struct shared_subject *s)
{
    const struct shared_state *x = s->state;
    if (x->pending)
        return SHARED_APPLY;
    if (set_equals(x->kernel, x->object))
        return SHARED_AGREED;
    if (x->setting->attr == NA_MAC) /* the manager's may be random, or follow a port */
        return shared_is_overridden(x) ? SHARED_APPLY : SHARED_UNSET;
    return (x->setting->form != FORM_STATE && is_reverted(x)) || is_lost(s) ? SHARED_APPLY
                                                                            : SHARED_DIFFERS;
}

/* Whether the manager alone has built what the kernel has. */
static bool is_managers_work(const struct shared_subject *s)
{
    const struct netif *l = netstate_link(s->r->host->actual, s->record->link);
    if (!has_rows(s->state))
        return is_adopted(s->record) && l != NULL && !l->ours;
    struct value *own = own_elements(s);
    bool is = own->n == 0 && !set_includes(s->state->base, s->state->kernel);
    value_free(own);
    return is;
}

/* Returns whether the kernel's value has changed. */
static bool observe(const struct shared_subject *s, struct shared_state *x)
{
    if (x->ignored != NULL)
        set_assign(&x->ignored, set_without(x->ignored, s->wanted));
    struct value *all = shared_of_kernel(s), *kernel = set_without(all, x->ignored);
    bool changed = x->kernel != NULL ? !set_equals(x->kernel, kernel) : x->base != NULL;
    set_assign(&x->kernel, kernel);
    value_free(all);
    return changed;
}

/* Returns whether the kernel's value has changed. */
static bool compare_setting(struct shared_subject s, struct shared_state *x)
{
    struct value *wanted = shared_of_object(&s);
    s.wanted = wanted;
    if (wanted == NULL && x->object == NULL && !x->pending) {
        shared_state_clear(x);
        return false;
    }
    bool changed = observe(&s, x);
    if (x->base == NULL)
        begin(&s, x);
    else if (!set_equals(wanted, x->object))
        note_edit(&s, x);
    set_assign(&x->object, wanted);
    if (s.record->insists && wanted != NULL && verdict_of(&s) == SHARED_DIFFERS)
        note_edit(&s, x);
    bool is_own = has_rows(x) && !is_adopted(s.record) && x->base->n == 0;
    if (is_own || (wanted == NULL && !x->pending)) {
        shared_state_clear(x);
        x->verdict = is_own && wanted != NULL ? SHARED_OWN : SHARED_UNSET;
        return false;
    }
    x->verdict = verdict_of(&s);
    if (x->verdict == SHARED_AGREED && shared_is_overridden(x) && is_managers_work(&s))
        set_assign(&x->base, set_without(wanted, NULL));
    if (x->verdict == SHARED_APPLY && has_rows(x))
        save_rows(&s, x);
    return changed;
}

/* A manager that is still at work would fail, or undo kar's change. A bridge's two uplinks may be
 * a loop and cannot wait, nor can the STP that they need; nor can the MTU of a NIC, which the links
 * above it need. */
static bool may_wait(const struct shared_record *record, const struct shared_state *x)
{
    if (x->verdict != SHARED_APPLY)
        return x->verdict == SHARED_DIFFERS;
    bool is_uplink = record->kind == KIND_SWITCH && x->setting->form == FORM_PORTS;
    if (x->pending || (is_uplink && set_includes(x->kernel, x->object)))
        return false;
    if (x->setting->attr == NA_BR_STP && shared_attribute(x->setting, shared_target(x)).u != 0) {
        const struct value *uplinks = shared_state_of(record, FORM_PORTS)->kernel;
        if (uplinks != NULL && uplinks->n > 1)
            return false;
    }
    return is_adopted(record) || has_rows(x);
}

static void compare_settings(const struct renderer *r, const struct object *o,
    struct shared_record *record, const struct shared *s)
{
    time_ms settle_ms = s->manager_is_running ? SHARED_SETTLE_MS_MAX : SHARED_SETTLE_MS;
    bool is_down = false;
    SHARED_STATES (x, record) {
        if (is_down) /* all else follows from that */
            x->verdict = SHARED_UNSET;
        else if (compare_setting((struct shared_subject){r, o, record, x}, x))
            record->changed = s->now;
        is_down |= x->setting->form == FORM_STATE && x->verdict == SHARED_DIFFERS;
    }
    SHARED_STATES (x, record)
        if (s->now < record->changed + settle_ms && may_wait(record, x))
            x->verdict = SHARED_SETTLING;
    record->history = is_down ? record->history : HISTORY_KNOWN;
    record->insists = false;
}

/* --- objects ---------------------------------------------------------------------------------- */

static struct shared_record *record_of(
    const struct renderer *r, const struct object *o, const struct shared *s)
{
    const struct shared *before = r->host->shared;
    const struct shared_record *old = before ? map_get(&before->records, o->id.b, ID_BYTES) : NULL;
    struct shared_record *record = shared_record_new(&o->id, o->kind);
    record->history = s->starting ? HISTORY_UNKNOWN : HISTORY_NEW;
    if (K_WITH_GATEWAY & 1u << o->kind)
        ifname_copy(record->link, o->kind == KIND_NIC ? render_ifname(r, o->name) : o->name);
    else
        record->place = shared_place(o, r->host->node);
    if (old == NULL || old->kind != o->kind || old->place != record->place ||
        strcmp(old->link, record->link) != 0)
        return record;
    shared_record_free(record);
    record = shared_record_clone(old);
    record->deleted = false;
    return record;
}

static bool is_taken(const struct renderer *r, const struct shared_record *record)
{
    const struct host_files *files = &shared_files_of(r->host->shared)->files;
    if (!record->link[0])
        return r->host->taken != NULL;
    return set_has_text(r->host->taken, record->link) || maker_is_taken_over(files, record->link);
}

/* Whether another program's interface has a port or an address of the missing one. */
static bool is_replaced(const struct shared_record *record, const struct netstate *actual)
{
    const struct shared_state *x = shared_state_of(record, FORM_PORTS);
    const struct value *ports = x != NULL ? x->object : NULL;
    const struct value *addresses = shared_state_of(record, FORM_ADDRESSES)->object;
    char text[PREFIX_TEXT];
    for (size_t i = 0; ports != NULL && i < ports->n; i++) {
        const struct netif *l = netstate_link(actual, ports->v[i]->s);
        l = l != NULL ? netstate_link(actual, netif_name(l, NA_MASTER)) : NULL;
        if (l != NULL && !l->ours)
            return true;
    }
    for (const struct netaddr *a = actual->addrs.v; a < VEC_END(&actual->addrs); a++) {
        const struct netif *l = netstate_link(actual, a->link);
        if (l != NULL && (l->kind == LINK_BRIDGE || l->kind == LINK_VLAN) &&
            !set_has_text(ports, a->link) &&
            set_has_text(addresses, prefix_format(&a->prefix, text)))
            return true;
    }
    return false;
}

/* kar creates a missing interface, unless its manager has removed it. A manager that kar does not
 * recognize gets the time to create it again, or to replace it. */
static bool is_created_by_kar(
    const struct shared_record *record, const struct netstate *actual, time_ms now)
{
    const struct netif *l = netstate_link(actual, record->link);
    const struct value *last = shared_state_of(record, FORM_STATE)->kernel;
    bool is_settled = last == NULL || (last->n == 0 && now >= record->changed + SHARED_SETTLE_MS);
    if (l != NULL)
        return l->ours && (record->exclusive || !netif_is_adopted(l));
    return record->exclusive || record->insists || record->history == HISTORY_NEW ||
           (record->manager == MAKER_UNKNOWN && is_settled && !is_replaced(record, actual));
}

/* Returns whether the object needs its record. */
static bool compare_object(const struct renderer *r, const struct object *o,
    struct shared_record *record, const struct shared *s)
{
    const struct netif *l = netstate_link(r->host->actual, record->link);
    const struct bootwait *wait = bootwaits_find(r->host->bootwaits, record->link);
    if (is_taken(r, record))
        return false;
    if (record->link[0] && record->manager == MAKER_UNKNOWN)
        record->manager = shared_manager_of(s, r->host->actual, record);
    if (o->kind == KIND_NIC && record->manager == MAKER_UNKNOWN)
        return false;
    if (!record->link[0] && record->history != HISTORY_KNOWN &&
        !shared_is_declared(s, o, r->host->node))
        return false;
    record->awaited = is_adopted(record) ? wait != NULL && wait->waiting
                                         : o->kind == KIND_NIC && l == NULL;
    if (is_adopted(record) && !record->awaited)
        record->exclusive = is_created_by_kar(record, r->host->actual, s->now);
    if (!record->awaited && !record->exclusive) {
        compare_settings(r, o, record, s);
        return record->link[0] || !shared_has_verdict(record, SHARED_OWN);
    }
    SHARED_STATES (x, record)
        x->verdict = SHARED_UNSET;
    if (record->exclusive && record->history == HISTORY_NEW)
        record->history = HISTORY_UNKNOWN;
    record->insists &= record->awaited;
    return true;
}

/* A NIC gets back the rows that its deleted object had replaced. */
static void compare_deleted(const struct renderer *r, struct shared *s)
{
    const struct shared_record *old;
    for (size_t i = 0; (old = shared_each(r->host->shared, &i)) != NULL;) {
        if (old->kind != KIND_NIC || ifname_nic(r->in, r->host->node, old->link) != NULL ||
            map_get(&s->records, old->id.b, ID_BYTES) != NULL)
            continue;
        struct shared_record *record = shared_record_clone(old);
        record->deleted = true;
        record->awaited = false;
        compare_settings(r, NULL, record, s);
        if (shared_has_verdict(record, SHARED_APPLY))
            map_set(&s->records, old->id.b, ID_BYTES, record);
        else
            shared_record_free(record);
    }
}

/* --- ports that another program uses ---------------------------------------------------------- */

bool shared_port_is_held(const struct shared *s, const struct netstate *actual,
    const struct netif *port, bool unless_unset)
{
    const struct netif *master = netstate_link(actual, netif_name(port, NA_MASTER));
    const struct shared_record *record;
    if (master == NULL)
        return false;
    for (size_t i = 0; (record = shared_each(s, &i)) != NULL;) {
        const struct shared_state *x = shared_state_of(record, FORM_PORTS);
        if (x == NULL || record->exclusive || strcmp(record->link, master->name) != 0)
            continue;
        if (x->object == NULL)
            return record->awaited || !unless_unset;
        return x->verdict != SHARED_APPLY || set_has_text(x->object, port->name);
    }
    return !master->ours;
}

/* An earlier edit is not applied again once the manager uses its port for something else. */
static void check_ports(
    const struct shared *s, const struct netstate *actual, struct shared_state *x)
{
    for (size_t i = 0; x->verdict == SHARED_APPLY && !x->pending && i < x->object->n; i++) {
        const struct netif *port = netstate_link(actual, x->object->v[i]->s);
        if (port != NULL && !set_has_text(x->kernel, port->name) &&
            shared_port_is_held(s, actual, port, false))
            x->verdict = SHARED_DIFFERS;
    }
}

void shared_compare(const struct intent *in, const struct render_host *host, struct shared *ret)
{
    static const enum kind kinds[] = {
        KIND_NIC, KIND_BOND, KIND_VLAN, KIND_SWITCH, KIND_ROUTE, KIND_RULE};
    const struct renderer r = {.in = in, .host = host};
    struct shared_record *record;
    const struct object *o;
    *ret = host->shared != NULL ? *host->shared : (struct shared){0};
    ret->records = MAP_INIT;
    for (size_t k = 0; k < ARRAY_LEN(kinds); k++) {
        for (size_t i = 0; (o = intent_each_on(in, host->node, (int)kinds[k], &i)) != NULL;) {
            if (schema_kinds[o->kind].is_interface && !object_adopts(o))
                continue;
            record = record_of(&r, o, ret);
            if (compare_object(&r, o, record, ret))
                map_set(&ret->records, o->id.b, ID_BYTES, record);
            else
                shared_record_free(record);
        }
    }
    compare_deleted(&r, ret);
    for (size_t i = 0; (record = shared_each(ret, &i)) != NULL;)
        SHARED_STATES (x, record)
            if (x->setting->form == FORM_PORTS)
                check_ports(ret, host->actual, x);
    ret->starting = false;
}
