/* doctor.c: the method `doctor`: checks the agent and the kernel, and suggests fixes.
 *
 * The components and host_linux.c add their checks to the same list. */
#include <stdio.h>
#include <string.h>

#include "agent/cluster/change_log.h"
#include "agent/cluster/clock.h"
#include "agent/cluster/maintenance.h"
#include "agent/cluster/member_actions.h"
#include "agent/cluster/members.h"
#include "agent/cluster/quorum.h"
#include "agent/cluster/self.h"
#include "agent/cluster/share.h"
#include "agent/cluster/stream.h"
#include "agent/converge/address.h"
#include "agent/converge/converge.h"
#include "agent/converge/management.h"
#include "agent/draft/checks/subnets.h"
#include "agent/draft/mtu.h"
#include "agent/health/switch_load.h"
#include "agent/query/cabling_check.h"
#include "agent/query/causes.h"
#include "agent/query/conntrack_checks.h"
#include "agent/query/makers.h"
#include "agent/query/objects.h"
#include "agent/query/same_switches.h"
#include "agent/query/switch_count.h"
#include "agent/query/tuning.h"
#include "agent/status/object_state.h"
#include "api/method.h"
#include "intent/words.h"
#include "netcfg/host/adopt.h"
#include "netcfg/host/management.h"
#include "netcfg/host/nic.h"
#include "netcfg/kernel/kernel_feature.h"
#include "schema/action.h"
#include "schema/command_line.h"

enum { FULL_PERCENT = 90 };

/* --- kernel ----------------------------------------------------------------------------------- */

/* Whether an object on this node is blocked for lack of the feature. */
static bool is_missed(const struct agent *a, const struct value *status, const char *feature)
{
    const struct value *rows = value_get(status, "not_active");
    for (size_t i = 0; i < rows->n; i++) {
        struct err e;
        err_from_value(value_get(rows->v[i], "reason"), &e);
        if (e.code == ERR_KERNEL_LACKS && strncmp(e.detail, feature, ERR_DETAIL_MAX - 1) == 0 &&
            strcmp(value_get_text(rows->v[i], "node"), a->node) == 0)
            return true;
    }
    return false;
}

static void check_kernel(struct agent *a, const struct value *status, struct checks *l)
{
    const struct kernel_features *f = a->kernel->ops->features(a->kernel);
    for (int i = 0; i < KF_COUNT; i++) {
        if (i == KF_NFTABLES)
            continue; /* blocks no object; overlay/protection.c checks it */
        const char *text = kernel_feature_text((enum kernel_feature)i);
        char name[CHECK_NAME_MAX + 1];
        if (snprintf(name, sizeof(name), "kernel: %s", text) > CHECK_NAME_MAX)
            name[strcspn(name, "(") - 1] = '\0'; /* without the list of modules */
        if (f->has[i])
            checks_add(l, name, CHECK_OK, what("supported by Linux %s", f->release), NULL, NULL);
        else if (kernel_feature_is_probed_late((enum kernel_feature)i) &&
                 !is_missed(a, status, text))
            checks_add(l, name, CHECK_OK, "checked when an object requires it", NULL, NULL);
        else if (i != KF_ALTNAME && !is_missed(a, status, text)) /* every link has an altname */
            checks_add(l, name, CHECK_OK,
                what("not supported by Linux %s, and not required by any object on this node",
                    f->release),
                NULL, NULL);
        else
            checks_add(l, name, CHECK_WARN, what("not supported by Linux %s", f->release),
                why("objects that require this kernel feature are blocked"),
                fix("%s", kernel_feature_advice((enum kernel_feature)i)));
    }
}

/* --- nics ------------------------------------------------------------------------------------- */

static void check_nics(struct agent *a, const struct netstate *s, struct checks *l)
{
    size_t n = 0, active = 0;
    for (size_t i = 0; i < s->links.n; i++) {
        struct nic nic;
        if (!nic_is(&s->links.v[i]) || strcmp(nic_type(&s->links.v[i]), "nic") != 0)
            continue; /* such as gre0, which comes with its module */
        nic_read(a->kernel, s, &s->links.v[i], &nic);
        n++;
        active += nic.active;
        if (nic.active && nic.duplex == NIC_DUPLEX_HALF)
            checks_add(l, "duplex", CHECK_WARN, what("%s runs at half duplex", nic.name),
                why("autonegotiation has probably failed, and packets are lost under load"),
                fix("check the cable, and turn autonegotiation on for %s and its switch port",
                    nic.name));
    }
    if (n < 2)
        checks_add(l, "nics", CHECK_WARN,
            what("this host has %zu network interface%s", n, n == 1 ? "" : "s"),
            why("management and guest traffic share an interface"),
            fix("use one NIC for management, one for guest traffic, and a third for redundancy"));
    else
        checks_add(l, "nics", CHECK_OK,
            what("this host has %zu network interfaces, %zu active", n, active), NULL, NULL);
}

static struct value *set_management(const struct agent *a)
{
    return action_field(action_document("set-management", "set", KIND_NODE, a->node, NULL),
        "management", action_input("INTERFACE"));
}

static void check_management(struct agent *a, const struct netstate *s, struct checks *l)
{
    const char *name = management_current(a, s);
    if (!a->founded)
        return;
    if (!name) {
        checks_add(l, "management", CHECK_WARN, what("no management interface is known"),
            why("this host has no default route, so kar cannot tell which interface to protect"),
            offer(fix("set the management interface of %s", a->node), set_management(a),
                action_nics(a->node)));
        return;
    }
    const struct netif *link = management_link(s, name);
    const char *ifname = link ? link->name : name;
    if (!link)
        checks_add(l, "management", CHECK_FAIL,
            what("the management interface %s does not exist", ifname), NULL,
            offer(fix("set the management interface of %s", a->node), set_management(a),
                action_nics(a->node)));
    else if (!link->carrier)
        checks_add(l, "management", CHECK_FAIL,
            what("the management interface %s has no link", ifname), NULL,
            offer(fix("check the cable of %s and the switch port", ifname),
                action_nic(name, a->node)));
    else
        checks_add(l, "management", CHECK_OK, what("%s is the management interface", ifname),
            strcmp(ifname, name) ? why("the host's address has moved there from %s", name) : NULL,
            NULL);
}

/* Neither the host's own, nor part of a stack, nor with an address or a guest. */
static bool is_unused(const struct netstate *s, const struct netif *link)
{
    if (strcmp(link->role, ADOPT_ROLE) == 0 || netif_name(link, NA_MASTER)[0])
        return false;
    for (size_t i = 0; i < s->links.n; i++)
        if (strcmp(netif_name(&s->links.v[i], NA_MASTER), link->name) == 0 ||
            strcmp(netif_name(&s->links.v[i], NA_PARENT), link->name) == 0)
            return false;
    ROWS_OF_LINK(s->addrs, i, link->name)
    {
        if (!ip_is_link_local(&s->addrs.v[i].prefix.ip))
            return false;
    }
    return true;
}

/* Links with another cluster's ownership tag (converge/disown.c). Adds no check if none exist. */
static void check_others(const struct netstate *s, struct checks *l)
{
    size_t n = 0;
    const struct netif *first = NULL;
    for (size_t i = 0; i < s->links.n; i++) {
        const struct netif *link = &s->links.v[i];
        if (link->ours || !netmark_alias(link->alias))
            continue;
        first = first ? first : link;
        n++;
    }
    if (n)
        checks_add(l, "other-cluster", CHECK_WARN,
            what("%zu interface%s on this host %s created by another cluster", n, n == 1 ? "" : "s",
                n == 1 ? "was" : "were"),
            why("kar does not touch such interfaces, for example %s (%s)", first->name,
                first->alias),
            is_unused(s, first) ? fix("restore kard's previous database, or delete the unused "
                                      "interface: ip link delete %s",
                                      SHELL_WORD(first->name))
                                : fix("restore kard's previous database; otherwise %s keeps "
                                      "running, unmanaged, until the next reboot",
                                      first->name));
}

/* --- the agent itself ------------------------------------------------------------------------- */

/* A node that reports our removal without proof is faulty, or its version sends no proof. */
static void check_denials(struct agent *a, struct checks *l)
{
    struct value *by = denied_by(a);
    struct words names = {0};
    for (size_t i = 0; by && i < by->n; i++)
        words_add(&names, by->v[i]->s);
    if (by)
        checks_add(l, "cluster: removed", CHECK_WARN,
            what("%s reports that this node was removed from the cluster", words_text(&names)),
            why("no ledger entry confirms the removal, so this node continues to operate"),
            fix("check the node list on another node; if this node is missing there, stop its "
                "overlay guests, leave the cluster and join again"));
    value_free(by);
}

/* check_causes reports the unreachable members. */
static void check_members(struct agent *a, struct checks *l)
{
    size_t all = 0, away = 0;
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (m->is.removed || ID_EQ(&m->is.id, &a->identity.self))
            continue;
        all++;
        away += !member_is_reached(m) || !m->fact;
    }
    struct err e;
    if (agent_listen_check(a, &e) < 0)
        checks_add_err(l, "cluster: listen", CHECK_FAIL, &e);
    agent_stream_check(a, l);
    agent_share_checks(a, l);
    quorum_checks(a, l);
    if (all && !away)
        checks_add(l, "cluster: members", CHECK_OK,
            what("all other nodes are reachable (%zu)", all), NULL, NULL);
    if (a->founded && a->opt.network && !a->gossip)
        checks_add(l, "cluster: start", CHECK_FAIL,
            what("this node cannot communicate with other nodes yet"),
            why("the start counter could not be written to the database"),
            fix("free up space on the database's disk: df -h"));
    if (a->removed)
        checks_add(l, "cluster: removed", CHECK_FAIL,
            what("this node was removed from its cluster"),
            why("the host's network is left unchanged and is no longer managed"),
            offer(
                fix("stop its overlay guests, leave the cluster, then join again with a new token"),
                member_action_leave()));
    if (a->join.first_boot.code)
        checks_add_err(l, "cluster: join", CHECK_WARN, &a->join.first_boot);
    check_denials(a, l);
}

static void check_store(struct agent *a, struct checks *l)
{
    struct store_stats s = {0};
    a->store->ops->stats(a->store, &s);
    unsigned long long kib = (unsigned long long)(s.bytes >> 10);
    unsigned long long max = (unsigned long long)(s.bytes_max >> 10);
    uint64_t most;
    const char *name = agent_share_most(a, &most);
    if (s.bytes_max && s.bytes >= s.bytes_max / 100 * FULL_PERCENT)
        checks_add(l, "store", CHECK_FAIL,
            what("the database is almost full: %llu of %llu KiB", kib, max),
            why("changes are rejected when the database is full; %s is the largest writer, with "
                "%llu KiB",
                name, (unsigned long long)(most >> 10)),
            offer(fix("export the configuration as a backup; if the changes of %s are unwanted, "
                      "remove that node and the nodes that it admitted",
                      name),
                action_call(NULL, "history.list", NULL, NULL)));
    else if (s.failed)
        checks_add(l, "store", CHECK_WARN,
            what("%llu database writes have failed since kard started",
                (unsigned long long)s.failed),
            why("each failure was reported to its caller; the failed writes were not stored"),
            fix("look for the cause in the log: journalctl -u kard"));
    else
        checks_add(l, "store", CHECK_OK,
            what("the database has %zu changes in %llu KiB", a->history->n, kib), NULL, NULL);
}

/* Waiting objects become active automatically; blocked or failed ones do not. */
static void check_objects(struct agent *a, struct checks *l)
{
    size_t bad = 0, waiting = 0, all = 0;
    char first[OBJECT_TITLE] = "";
    struct object_status s;
    const struct object *o;
    struct err e;
    for (size_t i = 0; (o = intent_each_on(a->intent, a->node, -1, &i));) {
        if (schema_kinds[o->kind].is_managed)
            continue;
        all++;
        object_status(a, o, &s);
        waiting += s.state == OBJ_WAITING || !object_state_is_settled(s.state);
        if (s.state == OBJ_ACTIVE || s.state == OBJ_WAITING || !object_state_is_settled(s.state))
            continue;
        if (bad++ == 0)
            object_title(o, first);
    }
    if (agent_founded(a, &e) < 0)
        checks_add_err(l, "objects", CHECK_WARN, &e);
    else if (bad)
        checks_add(l, "objects", CHECK_FAIL,
            what("%zu of %zu objects are not active on this node", bad, all),
            why("for example %s", first),
            offer(fix("see the status for the reason of each"),
                action_call(NULL, "status", NULL, NULL)));
    else
        checks_add(l, "objects", CHECK_OK,
            what("%zu of %zu objects are active on this node, %zu waiting", all - waiting, all,
                waiting),
            NULL, NULL);
}

/* --- causes ----------------------------------------------------------------------------------- */

/* `row` is a cause, or the same object on this node. */
static void check_cause(
    struct agent *a, const struct value *row, const char *name, struct checks *l)
{
    const char *id = value_get_text(row, "id"), *node = value_get_text(row, "node");
    const struct value *nodes = value_get(row, "nodes");
    const struct object *o = NULL;
    struct err_text title;
    object_id binary;
    struct err e;
    if (!value_get(row, "reason"))
        return; /* it is being applied */
    if (id && hex_decode(id, binary.b, sizeof(binary.b)) == 0)
        o = intent_get(a->intent, &binary);
    err_from_value(value_get(row, "reason"), &e);
    if (o && !node && nodes->n && !nodes_is_local(&o->nodes))
        err_text_format(&title, "%s on %s", TITLE_OF(o), nodes->v[0]->s);
    else if (o)
        err_text_format(&title, "%s", TITLE_OF(o));
    else
        err_text_format(&title, "%s %s", value_get_text(row, "kind"), value_get_text(row, "name"));
    const char *state = value_get_text(row, "state"); /* these reasons describe the symptom */
    bool is_plain = name || strcmp(state, object_state_text(OBJ_DEGRADED)) == 0 ||
                    strcmp(state, object_state_text(OBJ_NO_CONNECTIVITY)) == 0;
    if (!is_plain)
        err_prefix(&e, "%s", state);
    checks_add_err(l, name ? name : title.s, CHECK_WARN, &e);
}

/* The causes of this node's objects, wherever they are, and those that concern every node. */
static void check_causes(struct agent *a, const struct value *status, struct checks *l)
{
    const struct value *causes = value_get(status, "causes"),
                       *rows = value_get(status, "not_active");
    const struct value *shown[CAUSES_MAX] = {0};
    for (size_t i = 0; i < rows->n; i++) {
        const struct value *row = rows->v[i];
        int64_t k = value_get_int(row, "cause", -1);
        if (k < 0 || strcmp(value_get_text(row, "node"), a->node) != 0)
            continue;
        if (cause_lists_node(causes->v[k], a->node) &&
            value_equal(value_get(row, "name"), value_get(causes->v[k], "name")))
            shown[k] = row;
        else if (!shown[k])
            shown[k] = causes->v[k];
    }
    for (size_t k = 0; k < causes->n; k++) {
        const struct value *cause = causes->v[k];
        if (value_get(cause, "fault"))
            continue; /* status/node_report.c has a check for it */
        if (!value_get(cause, "id"))
            check_cause(a, cause, "cluster: members", l);
        else if (shown[k] || value_get(cause, "nodes")->n == 0)
            check_cause(a, shown[k] ? shown[k] : cause, NULL, l);
    }
}

static const char *result_text(enum check_result r)
{
    return r == CHECK_OK ? "ok" : r == CHECK_WARN ? "warn" : "fail";
}

int agent_doctor(void *ctx, struct value **ret, struct err *e)
{
    struct agent *a = ctx;
    const struct netstate *s;
    struct checks l = {0};
    int r = converge_actual(a, &s, e);
    if (r < 0)
        return r;
    struct value *status = status_of(a, true);
    FOR_COMPONENTS (a, c, doctor)
        c->doctor(a, &l);
    maintenance_checks(a, &l);
    check_objects(a, &l);
    check_causes(a, status, &l);
    check_kernel(a, status, &l);
    value_free(status);
    check_nics(a, s, &l);
    tuning_checks(a, s, &l);
    check_management(a, s, &l);
    cabling_checks(a, &l);
    check_others(s, &l);
    switch_count_checks(a, s, &l);
    mtu_doctor(a, s, &l);
    subnets_doctor(a, s, &l);
    conntrack_checks(a, &l);
    same_switches_checks(a, s, &l);
    clock_checks(a, &l);
    check_store(a, &l);
    check_members(a, &l);
    if (a->opt.network && a->opt.network->doctor)
        a->opt.network->doctor(a->opt.network->ctx, &l);
    maker_checks(a, s, &l);
    a->opt.host->doctor(a->opt.host->ctx, &l);
    struct netstate counted = {0};
    if (converge_dump_stats(a, &counted, NULL) == 0)
        switch_load_checks(a, &counted, &l);
    netstate_done(&counted);
    struct value *list = value_list();
    for (size_t i = 0; i < l.n; i++) {
        struct value *v = err_to_value(&l.v[i].said);
        value_set(v, "code", NULL);
        value_set_text(v, "name", l.v[i].name);
        value_set_text(v, "result", result_text(l.v[i].result));
        value_add(list, v);
    }
    checks_done(&l);
    *ret = value_map();
    value_set(*ret, "checks", list);
    return 0;
}
