/* shared_manager.c: what the managers' files say about shared objects. */
#include "base/mem.h"
#include "netcfg/host/floating.h"
#include "netcfg/shared/shared_parts.h"
#include "schema/hop.h"

const struct shared_files *shared_files_of(const struct shared *s)
{
    static const struct shared_files none;
    return s != NULL && s->read_files != NULL ? s->read_files(s->ctx) : &none;
}

static enum maker manager_of_link(const struct shared *s, const struct netif *l)
{
    struct made made = {0};
    if (l != NULL && (!l->ours || netif_is_adopted(l)))
        maker_find(&shared_files_of(s)->files, l, &made);
    return made.by;
}

/* ifupdown needs no stanza for the port of a bridge. */
enum maker shared_manager_of(
    const struct shared *s, const struct netstate *actual, const struct shared_record *record)
{
    const struct netif *l = netstate_link(actual, record->link);
    struct netif missing = {.kind = record->kind == KIND_NIC ? LINK_OTHER : LINK_BRIDGE};
    memcpy(missing.name, record->link, sizeof(missing.name));
    enum maker manager = manager_of_link(s, l != NULL ? l : &missing);
    if (manager == MAKER_UNKNOWN && l != NULL)
        manager = manager_of_link(s, netstate_link(actual, netif_name(l, NA_MASTER)));
    return manager;
}

static bool declares_prefix(const struct shared *s, const char *text)
{
    struct prefix p;
    return text != NULL && prefix_parse(text, &p) == 0 && p.len > 0 &&
           address_is_declared(&shared_files_of(s)->declared, &p.ip);
}

bool shared_is_declared(const struct shared *s, const struct object *o, const char *node)
{
    const char *to = object_text(o, "to", node);
    struct hop hops[HOPS_MAX];
    struct prefix dst;
    if (o->kind == KIND_RULE)
        return declares_prefix(s, to) || declares_prefix(s, object_text(o, "from", node));
    if (to == NULL || prefix_parse(to, &dst) != 0 || dst.len > 0)
        return declares_prefix(s, to);
    return hops_of(object_value(o, "via", node), hops) > 0 &&
           address_is_declared(&shared_files_of(s)->declared, &hops[0].ip);
}

/* --- edits that have reached the file --------------------------------------------------------- */

static bool stanzas_have(const struct shared *s, const char *link, const struct value *element)
{
    const struct host_files *f = &shared_files_of(s)->files;
    struct err_text word;
    if (value_is(element, VALUE_INT))
        err_text_format(&word, "%lld", (long long)element->i);
    else if (value_is(element, VALUE_TEXT))
        err_text_format(&word, "%.*s", (int)strcspn(element->s, "/ "), element->s);
    else
        return false;
    for (size_t i = 0; i < f->n; i++)
        for (const char *text = f->v[i].text, *stanza;
             (stanza = ifupdown_next_stanza(&text, link));)
            if (ifupdown_stanza_has(stanza, word.s))
                return true;
    return false;
}

/* Other values are too common as words. The next boot shows whether the file has them. */
static bool file_has_edit(const struct shared *s, const char *link, const struct shared_state *x)
{
    bool has = link[0] && x->setting->form != FORM_NATIVE_VLAN &&
               (x->setting->form != FORM_ATTRIBUTE || x->setting->attr == NA_MTU);
    for (size_t i = 0; has && i < x->object->n; i++)
        has = stanzas_have(s, link, x->object->v[i]);
    for (size_t i = 0; has && i < x->base->n; i++)
        has = set_has(x->object, x->base->v[i]) || !stanzas_have(s, link, x->base->v[i]);
    return has;
}

bool shared_note_files(struct shared *s)
{
    struct shared_record *record;
    bool any = false;
    for (size_t i = 0; (record = shared_each(s, &i)) != NULL;) {
        SHARED_STATES (x, record) {
            if (x->verdict != SHARED_AGREED || !shared_is_overridden(x) ||
                !file_has_edit(s, record->link, x))
                continue;
            set_assign(&x->base, value_clone(x->object));
            any = true;
        }
    }
    return any;
}

/* --- a manager that has stopped --------------------------------------------------------------- */

static bool manager_gave_address(const struct shared *s, const struct netstate *actual)
{
    for (const struct netaddr *a = actual->addrs.v; a < VEC_END(&actual->addrs); a++) {
        if (ip_is_link_local(&a->prefix.ip) || ip_is_loopback(&a->prefix.ip) ||
            (a->dynamic && a->prefix.ip.family == 6))
            continue;
        enum maker manager = manager_of_link(s, netstate_link(actual, a->link));
        if (manager != MAKER_UNKNOWN && manager <= MAKER_NETWORKMANAGER)
            return true;
    }
    return false;
}

static bool has_default_route(const struct netstate *actual)
{
    for (const struct netroute *r = actual->routes.v; r < VEC_END(&actual->routes); r++)
        if (r->dst.len == 0 && r->table == TABLE_MAIN && r->expires_s == 0)
            return true;
    return false;
}

/* An object's addresses are gone, and with them the host's only default route or all addresses. */
static bool is_stranded(const struct shared *s, const struct netstate *actual)
{
    const struct shared_record *record;
    bool lost_address = false, lost_gateway = false;
    for (size_t i = 0; (record = shared_each(s, &i)) != NULL;) {
        const struct shared_state *address = shared_state_of(record, FORM_ADDRESSES);
        if (address == NULL || !shared_has_verdict(record, SHARED_DIFFERS) ||
            (address->verdict != SHARED_UNSET && address->kernel && address->kernel->n > 0))
            continue;
        lost_address |= address->object != NULL || record->history == HISTORY_UNKNOWN;
        SHARED_STATES (x, record)
            lost_gateway |= x->setting->form == FORM_GATEWAY && x->object != NULL;
    }
    return lost_address && !has_default_route(actual) &&
           (lost_gateway || !manager_gave_address(s, actual));
}

bool shared_rescue(struct shared *s, const struct netstate *actual)
{
    struct shared_record *record;
    if (!is_stranded(s, actual))
        return false;
    for (size_t i = 0; (record = shared_each(s, &i)) != NULL;) {
        record->insists = true;
        record->manager = MAKER_UNKNOWN; /* the next comparison reads the files again */
    }
    return true;
}
