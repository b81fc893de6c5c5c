/* borrow.c: which values of somebody else's interfaces are to be given back, and when. */
#include "netcfg/host/borrow.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/name.h"
#include "netcfg/device/settings.h"
#include "netcfg/host/adopt.h"
#include "netcfg/host/forwarding.h"
#include "netcfg/host/guest.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netattr.h"
#include "netcfg/state/netvalue.h"

static int key_cmp(const struct loan *l, const char *link, unsigned a)
{
    int c = strcmp(l->link, link);
    return c != 0 ? c : (l->attr > a) - (l->attr < a);
}

/* The place of a key: where it is, or where it belongs. */
static size_t place(const struct borrowed *b, const char *link, unsigned a)
{
    size_t low = 0, high = b->n;
    while (low < high) {
        size_t mid = low + (high - low) / 2;
        if (key_cmp(&b->v[mid], link, a) < 0)
            low = mid + 1;
        else
            high = mid;
    }
    return low;
}

const struct loan *borrowed_find(const struct borrowed *b, const char *link, unsigned a)
{
    size_t i = place(b, link, a);
    return i < b->n && key_cmp(&b->v[i], link, a) == 0 ? &b->v[i] : NULL;
}

void borrowed_add(struct borrowed *b, const struct loan *l)
{
    size_t i = place(b, l->link, l->attr);
    if (i < b->n && key_cmp(&b->v[i], l->link, l->attr) == 0) {
        b->v[i] = *l;
        return;
    }
    VEC_PUSH(b, *l);
    memmove(&b->v[i + 1], &b->v[i], (b->n - 1 - i) * sizeof(*b->v));
    b->v[i] = *l;
}

void borrowed_remove(struct borrowed *b, const char *link, unsigned a)
{
    size_t i = place(b, link, a);
    if (i == b->n || key_cmp(&b->v[i], link, a) != 0)
        return;
    memmove(&b->v[i], &b->v[i + 1], (b->n - 1 - i) * sizeof(*b->v));
    b->n--;
}

void borrowed_copy(struct borrowed *dst, const struct borrowed *src)
{
    *dst = (struct borrowed){.n = src->n, .cap = src->n};
    if (src->n > 0)
        dst->v = mem_dup(src->v, src->n * sizeof(*src->v));
}

void borrowed_done(struct borrowed *b)
{
    free(b->v);
    *b = (struct borrowed){0};
}

/* What a port has only while it is one of a bridge goes by itself when it leaves. */
static bool is_lent(enum netattr a)
{
    return netattrs[a].place != AT_PORT;
}

/* --- settings of devices ----------------------------------------------------- */

static struct netsetting setting_of(const struct loan *l)
{
    unsigned number = l->attr - NA_COUNT;
    struct netsetting x = {
        .id = (uint16_t)(number >> 16), .index = (uint16_t)number, .value = l->setting};
    memcpy(x.link, l->link, sizeof(x.link));
    return x;
}

bool loan_setting_is_due(const struct loan *l, const struct netsetting *have)
{
    return !have->fixed && !setting_has(have, &l->setting) &&
           (have->max == 0 || l->setting.w[0] <= have->max);
}

static void settings_missing(const struct borrowed *b, const struct netstate *desired,
    const struct netstate *actual, struct borrowed *ret)
{
    for (size_t i = 0; i < desired->settings.n; i++) {
        const struct netsetting *have = rows_find(actual, ROW_SETTING, &desired->settings.v[i]);
        if (have == NULL || borrowed_find(b, have->link, loan_attr_of(have)) != NULL)
            continue;
        struct loan loan = {.attr = loan_attr_of(have), .setting = have->value};
        memcpy(loan.link, have->link, sizeof(loan.link));
        borrowed_add(ret, &loan);
    }
}

/* A setting that cannot be read at the moment keeps its saved value, unless its queue or virtual
 * function is gone. */
static bool setting_is_settled(
    const struct loan *l, const struct netstate *desired, const struct netstate *actual)
{
    const struct netsetting key = setting_of(l), *have = rows_find(actual, ROW_SETTING, &key);
    enum setting_id first = setting_infos[key.id].class == SC_VF ? SET_VF_COUNT : key.id;
    if (have != NULL)
        return rows_find(desired, ROW_SETTING, &key) == NULL && !loan_setting_is_due(l, have);
    return netstate_link(actual, l->link) == NULL ||
           setting_find(actual, l->link, first, 0) != NULL;
}

/* --- all loans --------------------------------------------------------------- */

void netif_give_up(struct netif *l)
{
    l->borrowed = true;
    memcpy(l->role, "left", sizeof("left"));
}

bool netif_is_given_up(const struct netif *l)
{
    return l->borrowed && l->set == 0 && strcmp(l->role, "left") == 0;
}

bool netif_keeps_loans(const struct netif *w)
{
    return !netif_is_given_up(w) &&
           (!netif_is_of_port(w) || ifname_is_of(w->name, netmark_name(w->alias)));
}

void borrowed_missing(const struct borrowed *b, const struct netstate *desired,
    const struct netstate *actual, struct borrowed *ret_new)
{
    struct borrowed new = {0};
    for (size_t i = 0; i < desired->links.n; i++) {
        const struct netif *w = &desired->links.v[i];
        const struct netif *l = w->borrowed && netif_keeps_loans(w) ? netstate_link(actual, w->name)
                                                                    : NULL;
        for (enum netattr a = 0; l != NULL && !l->ours && a < NA_COUNT; a++) {
            if (!netif_has(w, a) || !netif_has(l, a) || !is_lent(a) || (w->kept >> a & 1) ||
                borrowed_find(b, w->name, a) != NULL)
                continue;
            struct loan loan = {.attr = a, .prior = l->attr[a]};
            memcpy(loan.link, w->name, sizeof(loan.link));
            borrowed_add(&new, &loan);
        }
    }
    settings_missing(b, desired, actual, &new);
    *ret_new = new;
}

/* Whether the bridge would have two uplinks if the link returned to it. */
static bool is_former_uplink(
    const struct netif *is, const struct netif *bridge, const struct netstate *actual)
{
    bool has_other = bridge->has_uplink;
    if (!adopt_may_be_uplink(is))
        return false;
    for (const struct netif *l = actual->links.v; l < VEC_END(&actual->links); l++)
        has_other |= l != is && adopt_may_be_uplink(l) &&
                     strcmp(netif_name(l, NA_MASTER), bridge->name) == 0;
    return has_other;
}

/* Whether it is in an adopted bridge whose object leaves the uplink to the network manager. */
static bool is_managers_uplink(const struct netif *is, const struct netstate *desired)
{
    const struct netif *bridge = netstate_link(desired, netif_name(is, NA_MASTER));
    return bridge != NULL && bridge->kind == LINK_BRIDGE && bridge->kept != 0 &&
           !bridge->has_uplink && adopt_may_be_uplink(is);
}

union netval loan_returns(
    const struct loan *l, const struct netstate *desired, const struct netstate *actual)
{
    static const union netval none;
    const struct netif *wanted = netstate_link(desired, l->link),
                       *is = netstate_link(actual, l->link);
    if (wanted != NULL && (wanted->kept >> l->attr & 1))
        return is->attr[l->attr];
    if (l->attr != NA_MTU && is_managers_uplink(is, desired))
        return is->attr[l->attr];
    const struct netif *master = l->attr == NA_MASTER ? netstate_link(desired, l->prior.s) : NULL;
    if (master == NULL || master->borrowed)
        return l->prior;
    return master->kind == LINK_BOND || is_former_uplink(is, master, actual) ? none : l->prior;
}

void borrowed_settled(const struct borrowed *b, const struct netstate *desired,
    const struct netstate *actual, struct borrowed *ret_over)
{
    struct borrowed over = {0};
    for (size_t i = 0; i < b->n; i++) {
        const struct loan *loan = &b->v[i];
        if (loan->attr >= NA_COUNT) {
            if (loan_is_setting(loan) ? setting_is_settled(loan, desired, actual)
                                      : old_forwarding_is_settled(actual, loan))
                borrowed_add(&over, loan);
            continue;
        }
        const struct netif *w = netstate_link(desired, loan->link);
        const struct netif *l = netstate_link(actual, loan->link);
        bool wanted = w != NULL && w->borrowed && netif_has(w, loan->attr) &&
                      !(w->kept >> loan->attr & 1);
        bool gone = l == NULL || l->ours || (w != NULL && !netif_keeps_loans(w)) ||
                    !netif_has(l, loan->attr) ||
                    (!wanted && loan->attr == NA_MASTER && loan->prior.s[0] != '\0' &&
                        netstate_link(actual, loan->prior.s) == NULL);
        union netval back = gone || wanted ? loan->prior : loan_returns(loan, desired, actual);
        if (gone || (!wanted && netattr_equal(loan->attr, &l->attr[loan->attr], &back)))
            borrowed_add(&over, loan);
    }
    *ret_over = over;
}

/* --- stored form ----------------------------------------------------------- */

/* In the order of LOAN_FORWARDING4 and the following. */
static const char *const sysctls[] = {"ipv4.forwarding", "ipv6.forwarding", "ipv6.accept_ra"};

static const char *attr_name(const struct loan *l)
{
    return l->attr < NA_COUNT ? netattrs[l->attr].name : sysctls[l->attr - LOAN_FORWARDING4];
}

void loan_key(const struct loan *l, char ret_key[LOAN_KEY])
{
    if (loan_is_setting(l))
        snprintf(ret_key, LOAN_KEY, "%s/%s/%u", l->link, setting_infos[setting_of(l).id].name,
            setting_of(l).index);
    else
        snprintf(ret_key, LOAN_KEY, "%s/%s", l->link, attr_name(l));
}

struct value *loan_to_value(const struct loan *l)
{
    if (loan_is_setting(l)) {
        const struct netsetting x = setting_of(l);
        return row_to_value(ROW_SETTING, &x);
    }
    struct value *v = value_map();
    value_set_text(v, "link", l->link);
    value_set_text(v, "attr", attr_name(l));
    if (l->attr < NA_COUNT)
        value_set(v, "prior", netval_to_value(l->attr, &l->prior));
    else
        value_set_int(v, "prior", (int64_t)l->prior.u);
    return v;
}

static int setting_loan_from_value(const struct value *v, struct loan *ret, struct err *e)
{
    struct netsetting x;
    int code = row_from_value(ROW_SETTING, v, &x, e);
    if (code != 0)
        return code;
    *ret = (struct loan){.attr = loan_attr_of(&x), .setting = x.value};
    memcpy(ret->link, x.link, sizeof(ret->link));
    return 0;
}

int loan_from_value(const struct value *v, struct loan *ret, struct err *e)
{
    if (value_get(v, "setting") != NULL)
        return setting_loan_from_value(v, ret, e);
    enum netattr known = NA_COUNT;
    struct loan l = {{0}};
    const char *link = value_get_text(v, "link"), *attr = value_get_text(v, "attr");
    if (link == NULL || link[0] == '\0' || strlen(link) > IFNAME_MAX || attr == NULL)
        return err_set(e, ERR_SYNTAX, what("a saved interface setting cannot be read"),
            why("it was written by another version of kard"), NULL);
    memcpy(l.link, link, strlen(link));
    for (unsigned i = 0; i < ARRAY_LEN(sysctls); i++) {
        if (strcmp(attr, sysctls[i]) != 0)
            continue;
        l.attr = LOAN_FORWARDING4 + i;
        l.prior.u = (uint64_t)value_get_int(v, "prior", 0);
        *ret = l;
        return 0;
    }
    int code = netattr_from_name(attr, &known, e);
    l.attr = known;
    if (code == 0)
        code = netval_from_value(l.attr, value_get(v, "prior"), &l.prior, e);
    if (code == 0)
        *ret = l;
    return code;
}
