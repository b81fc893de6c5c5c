/* same_switches.c: two switches that act as one (MC-LAG) show one LACP address to all hosts. Who
 * has bonds there with other settings than the rest has most likely forgotten one. */
#include "agent/query/same_switches.h"

#include <string.h>

#include "agent/health/lacp_ends.h"
#include "base/mem.h"
#include "intent/words.h"
#include "schema/action.h"
#include "schema/command_line.h"

static void setting_add(const struct value *v, struct buf *ret)
{
    if (v)
        command_value(v, ret);
    else
        buf_printf(ret, "unset");
}

enum { TAGS = 4096 };

/* "mtu is 1500 here and 9000 there" */
static void compare_settings(const struct object *o, const char *node, const struct object *far,
    const char *far_node, uint64_t mtu, struct words *ret)
{
    const struct value live_mtu = {.type = VALUE_INT, .i = (int64_t)mtu};
    static const char *const fields[] = {"lacp_rate", "hash_policy", "mtu"};
    for (size_t i = 0; i < ARRAY_LEN(fields); i++) {
        const struct value *x = object_value(o, fields[i], node);
        const struct value *y = object_value(far, fields[i], far_node);
        struct buf text = BUF_INIT;
        bool is_mtu = strcmp(fields[i], "mtu") == 0;
        if (is_mtu)
            x = &live_mtu;
        /* What auto means there is for the other node to compare. */
        if ((is_mtu && !value_is(y, VALUE_INT)) || (x && y ? value_equal(x, y) : x == y))
            continue;
        buf_printf(&text, "%s is ", fields[i]);
        setting_add(x, &text);
        buf_printf(&text, " on %s and ", node);
        setting_add(y, &text);
        buf_printf(&text, " on %s", far_node);
        words_add(ret, buf_cstr(&text));
        buf_done(&text);
    }
}

/* The tags of the VLANs that stand on a bond. */
static void tags_of(
    const struct agent *a, const struct object *bond, const char *node, bool ret[static TAGS])
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(a->intent, node, KIND_VLAN, &i));) {
        const char *parent = object_text(o, "parent", node);
        if (parent && ifname_same(parent, bond->name))
            ret[object_uint(o, "tag", node)] = true;
    }
}

static void compare_vlans(const struct agent *a, const struct object *o, const struct object *far,
    const char *far_node, struct words *ret)
{
    bool here[TAGS] = {0}, there[TAGS] = {0};
    tags_of(a, o, a->node, here);
    tags_of(a, far, far_node, there);
    for (size_t tag = 0; tag < TAGS; tag++)
        if (here[tag] != there[tag])
            words_add(ret, what("VLAN %zu is on %s only", tag, here[tag] ? a->node : far_node));
}

static void compare(
    const struct agent *a, const struct netstate *s, const struct lacp_end *end, struct checks *ret)
{
    const struct object *o = intent_get(a->intent, &end->bond);
    const struct netif *live = o ? netstate_link(s, o->name) : NULL;
    struct lacp_other other;
    for (size_t i = 0; live && lacp_others_each(a, &i, &other);) {
        const struct object *far = intent_get(a->intent, &other.end.bond);
        struct words differs = {0};
        if (!far || far->kind != o->kind ||
            memcmp(&other.end.partner, &end->partner, sizeof(end->partner)) != 0)
            continue;
        compare_settings(o, a->node, far, other.node, netif_uint(live, NA_MTU), &differs);
        compare_vlans(a, o, far, other.node, &differs);
        if (!differs.n)
            continue;
        checks_add(ret, TITLE_OF(o), CHECK_WARN,
            what("%s on %s and %s on %s connect to the same switches but have different settings",
                TITLE_OF(o), a->node, TITLE_OF(far), other.node),
            why("%s", words_text(&differs)),
            offer(fix("unless the difference is intended, give both bonds the same settings"),
                action_show(o), action_show(far)));
        return; /* the others most likely agree with this one */
    }
}

void same_switches_checks(const struct agent *a, const struct netstate *s, struct checks *ret)
{
    const struct lacp_ends *l = lacp_ends_here(a);
    for (size_t i = 0; i < l->n; i++)
        if (mac_is_unicast(&l->v[i].partner))
            compare(a, s, &l->v[i], ret);
}
