/* tuning.c: see tuning.h. */
#include "netcfg/device/tuning.h"

#include <stdio.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/host/forwarding.h"
#include "schema/action.h"

struct tuner {
    const struct object *o;
    const char *node, *field;
    const struct netstate *actual;
    const struct netif *l;
    struct netstate *out;
    struct errs *lacks;
};

static const struct netsetting *find(const struct tuner *t, enum setting_id id, unsigned index)
{
    return setting_find(t->actual, t->l->name, id, index);
}

static void want(struct tuner *t, const struct netsetting *have, struct setting_value value)
{
    struct netsetting x = {.owner = t->o->id, .id = have->id, .index = have->index, .value = value};
    memcpy(x.link, have->link, sizeof(x.link));
    VEC_PUSH(&t->out->settings, x);
}

static struct setting_value number(uint64_t u)
{
    return (struct setting_value){{(uint32_t)u}};
}

static void lack(struct tuner *t, enum err_code code, const char *why_, const char *advice)
{
    struct err *e = errs_add(t->lacks);
    err_set(e, code, what("%s cannot be set on %s of %s", t->field, t->l->name, t->node), why_,
        offer(fix("%s", advice), action_nic(t->l->name, t->node)));
    err_at(e, "/spec/%s", t->field);
}

static void unsupported(struct tuner *t, const char *why_)
{
    lack(t, ERR_FIELD_CONFLICT, why_, what("unset %s, or set it only for other nodes", t->field));
}

static bool fits(struct tuner *t, const struct netsetting *have, uint64_t u)
{
    if (have->max == 0 || u <= have->max)
        return true;
    lack(t, ERR_FIELD_RANGE, why("the device supports at most %u", have->max),
        "choose a lower number");
    return false;
}

static bool is_on(const struct value *v)
{
    return value_is(v, VALUE_TEXT) && strcmp(v->s, "on") == 0;
}

/* --- offloads --------------------------------------------------------------------------------- */

/* The kernel accepts an offload without its prerequisite, and leaves it off. */
static bool has_prerequisites(struct tuner *t)
{
    static const struct {
        const char *field, *needs;
    } rows[] = {{"tso", "scatter_gather"}, {"tso", "tx_checksum"}, {"gso", "scatter_gather"}};
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        const struct value *asked = object_value(t->o, rows[i].needs, t->node);
        if (strcmp(rows[i].field, t->field) != 0 ||
            (asked ? is_on(asked) : offload_of(t->actual, t->l->name, rows[i].needs).on))
            continue;
        lack(t, ERR_FIELD_CONFLICT, why("%s requires %s, which is off", t->field, rows[i].needs),
            what("turn %s on as well", rows[i].needs));
        return false;
    }
    return true;
}

/* LRO merges packets beyond repair, so the kernel turns it off where they may be forwarded. */
static bool may_forward(const struct tuner *t)
{
    const struct netif *l = t->l;
    bool may = forwarding_find(t->actual, FORWARDING_HOST, 4, "") != NULL ||
               forwarding_find(t->actual, FORWARDING_HOST, 6, "") != NULL;
    for (int depth = 0; l != NULL && depth <= 4; depth++) {
        may |= l->kind == LINK_BRIDGE || forwarding_find(t->actual, FORWARDING_LINK, 4, l->name);
        l = netstate_link(t->actual, netif_name(l, NA_MASTER));
    }
    return may;
}

static void tune_offload(struct tuner *t, bool on)
{
    struct offload o = offload_of(t->actual, t->l->name, t->field);
    if (on && !o.exists) {
        unsupported(t, "the device lacks this offload");
    } else if (!on && o.stuck) {
        unsupported(t, "the driver keeps this offload on");
    } else if (on && strcmp(t->field, "lro") == 0 && may_forward(t)) {
        lack(t, ERR_FIELD_CONFLICT,
            "LRO corrupts forwarded packets, and the interface is in a bridge or the host routes",
            "use gro instead");
    } else if (!on || has_prerequisites(t)) {
        for (enum setting_id id = 0; id < SETTING_IDS; id++) {
            const struct netsetting *have = find(t, id, 0);
            if (have != NULL && !have->fixed && strcmp(setting_infos[id].field, t->field) == 0)
                want(t, have, number(on));
        }
    }
}

/* --- numbers ---------------------------------------------------------------------------------- */

static void tune_number(struct tuner *t, enum setting_id id, const struct value *v)
{
    const struct netsetting *have = find(t, id, 0);
    uint64_t u = value_is(v, VALUE_INT) ? (uint64_t)v->i : is_on(v);
    if (have == NULL)
        unsupported(t, id == SET_VF_COUNT ? "the device lacks SR-IOV, or its firmware disables it"
                                          : "the driver lacks this setting");
    else if (fits(t, have, u))
        want(t, have, number(u));
}

/* Combined channels where the device has them, and otherwise both directions. */
static void tune_channels(struct tuner *t, const struct value *v)
{
    const struct netsetting *online = find(t, SET_ONLINE_CPUS, 0), *both = find(t, SET_CHANNELS, 0);
    const struct netsetting *rows[] = {
        both ? both : find(t, SET_RX_CHANNELS, 0), both ? NULL : find(t, SET_TX_CHANNELS, 0)};
    if (rows[0] == NULL && rows[1] == NULL)
        unsupported(t, "the driver has a fixed number of queues");
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        uint64_t n = online != NULL ? cpus_count(&online->value) : 1;
        if (rows[i] == NULL)
            continue;
        if (value_is(v, VALUE_INT))
            n = (uint64_t)v->i;
        else if (n > rows[i]->max)
            n = rows[i]->max;
        if (!fits(t, rows[i], n))
            return;
        want(t, rows[i], number(n));
    }
}

static void tune_flow_hash(struct tuner *t, bool on)
{
    const struct netsetting *rows[] = {find(t, SET_UDP4_HASH, 0), find(t, SET_UDP6_HASH, 0)};
    if (rows[0] == NULL && rows[1] == NULL)
        unsupported(t, "the driver reports no receive hash for UDP");
    for (size_t i = 0; i < ARRAY_LEN(rows); i++)
        if (rows[i] != NULL)
            want(t, rows[i], number(on));
}

/* --- CPUs ------------------------------------------------------------------------------------- */

static bool cpus_of(struct tuner *t, const struct value *list, struct setting_value *ret)
{
    static const struct setting_value none;
    const struct netsetting *row = find(t, SET_ONLINE_CPUS, 0), *local = find(t, SET_LOCAL_CPUS, 0);
    const struct setting_value *online = row != NULL ? &row->value : &none;
    char text[SETTING_TEXT];
    bool valid = true;
    for (size_t i = 0; i < list->n; i++) {
        const char *word = list->v[i]->s;
        bool near = strcmp(word, "local") == 0;
        if (near || strcmp(word, "all") == 0)
            for (size_t k = 0; k < ARRAY_LEN(ret->w); k++)
                ret->w[k] |= online->w[k] & (near && local != NULL ? local->value.w[k] : ~0U);
        else if (strcmp(word, "off") != 0)
            valid &= cpus_add_range(ret, word);
    }
    for (size_t k = 0; k < ARRAY_LEN(ret->w); k++)
        valid &= (ret->w[k] & ~online->w[k]) == 0;
    if (!valid)
        lack(t, ERR_FIELD_RANGE,
            why("the host's online CPUs are %s", setting_format(SET_ONLINE_CPUS, online, text)),
            "choose among these CPUs");
    return valid;
}

/* Queue number `i` of `n` gets one CPU in turn. `each`: so that every CPU has a queue. */
static struct setting_value share_of(
    const struct setting_value *cpus, unsigned i, unsigned n, bool each)
{
    struct setting_value share = {{0}};
    unsigned count = cpus_count(cpus), rank = 0;
    for (unsigned cpu = 0; count > 0 && cpu < SETTING_CPUS_MAX; cpu++) {
        if (!cpus_has(cpus, cpu))
            continue;
        if (each && count > n ? rank % n == i : rank == i % count)
            cpus_add(&share, cpu);
        rank++;
    }
    return share;
}

static void tune_steering(struct tuner *t, enum setting_id id, const struct value *list)
{
    struct setting_value cpus = {{0}};
    unsigned n = 0, rank = 0;
    ROWS_OF_LINK(t->actual->settings, i, t->l->name)
    {
        n += t->actual->settings.v[i].id == id;
    }
    if (n == 0 && (id != SET_IRQ || netif_uint(t->l, NA_UP) != 0))
        unsupported(t, id == SET_IRQ   ? "the device has no interrupts of its own"
                       : id == SET_XPS ? "/sys shows no XPS setting; it needs several queues"
                                       : "/sys shows no RPS setting for the device");
    if (n == 0 || !cpus_of(t, list, &cpus))
        return;
    ROWS_OF_LINK(t->actual->settings, i, t->l->name)
    {
        const struct netsetting *have = &t->actual->settings.v[i];
        if (have->id == id)
            want(t, have, id == SET_RPS ? cpus : share_of(&cpus, rank++, n, id == SET_XPS));
    }
}

/* --- virtual functions ------------------------------------------------------------------------ */

static void tune_vf(struct tuner *t, const struct value *vf, unsigned index)
{
    for (enum setting_id id = SET_VF_MAC; id <= SET_VF_TRUST; id++) {
        const struct value *v = value_get(vf, setting_infos[id].name);
        const struct netsetting *have = find(t, id, index);
        struct setting_value value = number(value_is(v, VALUE_INT) ? (uint64_t)v->i : is_on(v));
        struct mac mac;
        if (id == SET_VF_MAC && value_is(v, VALUE_TEXT) && mac_parse(v->s, &mac) == 0)
            memcpy(value.w, &mac, sizeof(mac));
        if (v != NULL && have == NULL)
            unsupported(t, why("the driver lacks the setting %s", setting_infos[id].name));
        else if (v != NULL)
            want(t, have, value);
    }
}

static void tune_vfs(struct tuner *t, const struct value *list)
{
    const struct netsetting *have = find(t, SET_VF_COUNT, 0);
    const struct value *asked = object_value(t->o, "sriov_vfs", t->node);
    if (have == NULL) {
        unsupported(t, "the device lacks SR-IOV, or its firmware disables it");
        return;
    }
    int64_t count = asked != NULL ? asked->i : have->value.w[0];
    for (size_t i = 0; i < list->n; i++) {
        int64_t index = value_get_int(list->v[i], "index", -1);
        if (index < 0 || index >= count)
            lack(t, ERR_FIELD_RANGE,
                why("there is no VF %lld among the device's %lld, which are numbered from 0",
                    (long long)index, (long long)count),
                "raise sriov_vfs, or choose another index");
        else if (index < have->value.w[0])
            tune_vf(t, list->v[i], (unsigned)index);
    }
}

/* --- all fields ------------------------------------------------------------------------------- */

static void tune(struct tuner *t, enum setting_id id, const struct value *v)
{
    switch (setting_infos[id].class) {
    case SC_FEATURE:
        tune_offload(t, is_on(v));
        break;
    case SC_CHANNELS:
        tune_channels(t, v);
        break;
    case SC_FLOW_HASH:
        tune_flow_hash(t, is_on(v));
        break;
    case SC_STEERING:
        tune_steering(t, id, v);
        break;
    case SC_VF:
        tune_vfs(t, v);
        break;
    default:
        tune_number(t, id, v);
        break;
    }
}

void tuning_render(const struct object *o, const char *node, const struct netstate *actual,
    const struct netif *l, struct netstate *ret, struct errs *ret_lacks)
{
    struct tuner t = {o, node, "", actual, l, ret, ret_lacks};
    for (enum setting_id id = 0; id < SETTING_IDS && setting_infos[id].class != SC_FACT; id++) {
        if (strcmp(setting_infos[id].field, t.field) == 0)
            continue;
        t.field = setting_infos[id].field;
        const struct value *v = object_value(o, t.field, node);
        if (v != NULL)
            tune(&t, id, v);
    }
}
