/* makers.c: what doctor says of other programs that manage interfaces: the bridges, VLANs and
 * bonds that they made, and what keeps each away from kar's. */
#include "agent/query/makers.h"

#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/host/root_helper.h"
#include "agent/state.h"
#include "base/mem.h"
#include "intent/ifname.h"
#include "intent/words.h"
#include "netcfg/host/adopt.h"
#include "netcfg/host/nic.h"
#include "schema/action.h"

void agent_host_files(const struct agent *a, struct host_files *ret)
{
    *ret = (struct host_files){0};
    if (a->opt.host->files)
        a->opt.host->files(a->opt.host->ctx, ret);
}

/* "bridge vmbr0 (Proxmox VE), vlan eno1.50 (ifupdown)". */
static void check_foreign(
    const struct agent *a, const struct host_files *f, const struct netstate *s, struct checks *l)
{
    struct words words = {0};
    for (size_t i = 0; i < s->links.n; i++) {
        const struct netif *link = &s->links.v[i];
        const char *type = nic_type(link);
        struct made made;
        if (link->ours || netmark_alias(link->alias) || !nic_is_listed(link) ||
            strcmp(type, "nic") == 0)
            continue;
        maker_find(f, link, &made);
        enum maker by = made.only_sets ? MAKER_UNKNOWN : made.by;
        words_add(&words, what("%s %s (%s)", type, link->name, maker_text(by)));
    }
    if (words.n)
        checks_add(l, "other-interfaces", CHECK_OK,
            what("created by other programs, and not managed by kar: %s", words_text(&words)),
            why("a port can be attached to such a bridge"),
            offer(fix("no action is needed"), action_nics(a->founded ? a->node : NULL)));
}

struct names {
    const char **v;
    size_t n, cap;
};

enum { NAMES_MAX = 24 }; /* in a line that somebody copies */

static void names_of_ours(const struct netstate *s, struct names *ret)
{
    for (size_t i = 0; i < s->links.n && ret->n < NAMES_MAX; i++)
        if (s->links.v[i].ours)
            VEC_PUSH(ret, s->links.v[i].name);
}

/* Whether the program runs: its state files are there. */
static bool runs(const struct host_files *f, enum maker m)
{
    const char *folder = m == MAKER_NETWORKD         ? "/run/systemd/netif/links/"
                         : m == MAKER_NETWORKMANAGER ? "/run/NetworkManager/devices/"
                                                     : "/run/network/ifstate";
    for (size_t i = 0; i < f->n; i++)
        if (strncmp(f->v[i].path, folder, strlen(folder)) == 0)
            return true;
    return false;
}

static void check_program(const struct host_files *f, const struct netstate *s, enum maker m,
    const struct names *ours, struct checks *l)
{
    const struct netif *first = NULL;
    struct made made, of_first = {0};
    struct buf keep_off = BUF_INIT;
    for (size_t i = 0; i < s->links.n && !first; i++) {
        if (!s->links.v[i].ours || netif_is_adopted(&s->links.v[i]))
            continue; /* what was adopted is made by another program at each start */
        maker_find(f, &s->links.v[i], &made);
        enum maker by = made.by == MAKER_NETPLAN   ? MAKER_NETWORKD
                        : made.by == MAKER_PROXMOX ? MAKER_IFUPDOWN
                                                   : made.by;
        if (by == m && made.where[0]) { /* a name alone, docker0, is no proof against ours */
            first = &s->links.v[i];
            of_first = made;
        }
    }
    maker_keep_off(m, ours->v, ours->n, &keep_off);
    if (first && of_first.starter[0])
        checks_add(l, "managers", CHECK_WARN,
            what("%s configures %s, which kar manages", maker_text(of_first.by), first->name),
            why("%s starts the bridge, so ifreload detaches its uplink, tunnel and guests",
                of_first.starter),
            fix("remove %s, and keep the stanza \"iface %s\"", of_first.starter, first->name));
    else if (first)
        checks_add(l, "managers", CHECK_WARN,
            what("%s configures %s, which kar manages", maker_text(of_first.by), first->name),
            why("the interface is listed in %s, and each program undoes the other's changes",
                of_first.where),
            fix("exclude kar's interfaces from that program: %s", buf_cstr(&keep_off)));
    else if (runs(f, m))
        checks_add(l, "managers", CHECK_OK,
            what("%s does not configure kar's interfaces; to exclude them explicitly: %s",
                maker_text(m), buf_cstr(&keep_off)),
            NULL, NULL);
    buf_done(&keep_off);
}

static void check_placeholders(
    const struct host_files *f, const struct netstate *s, struct checks *l)
{
    struct words idle = {0};
    struct made made;
    for (size_t i = 0; i < s->links.n; i++) {
        const struct netif *link = &s->links.v[i];
        if (!link->ours || link->kind != LINK_BRIDGE || !maker_has_placeholder(f, link->name))
            continue;
        maker_find(f, link, &made);
        if (made.by != MAKER_IFUPDOWN && made.by != MAKER_PROXMOX)
            words_add(&idle, link->name);
    }
    if (idle.n)
        checks_add(l, "managers", CHECK_OK,
            what("declared for Proxmox VE, and not started by ifupdown: %s", words_text(&idle)),
            NULL, NULL);
}

/* A NIC or an adopted interface that both kar and a network manager configure. */
static void check_shared(
    const struct agent *a, const struct host_files *f, const struct netstate *s, struct checks *l)
{
    const struct netstate *desired = converge_desired(a);
    struct words shared = {0};
    struct made made;
    for (size_t i = 0; desired && i < desired->links.n; i++) {
        const struct netif *want = &desired->links.v[i], *link = netstate_link(s, want->name);
        if (!link || !(netif_is_adopted(want) ||
                         (want->borrowed && (netif_name(want, NA_MASTER)[0] ||
                                                ifname_nic(a->intent, a->node, want->name)))))
            continue;
        maker_find(f, link, &made);
        if (made.by >= MAKER_IFUPDOWN && made.by <= MAKER_NETWORKMANAGER)
            words_add(&shared, what("%s (%s)", link->name, maker_text(made.by)));
    }
    if (!shared.n)
        return;
    checks_add(l, "shared-interfaces", CHECK_WARN,
        what("kar and another program both configure %s", words_text(&shared)),
        why("kar waits for that program at boot, and restarting that program interrupts traffic"),
        fix("take the interfaces over on %s, so that only kar configures them", a->node));
    err_detail(&l->v[l->n - 1].said, "not-taken-over");
}

static void check_taken(const struct agent *a, struct checks *l)
{
    const struct value *list = helper_taken(a);
    const struct netstate *desired = converge_desired(a);
    struct words all = {0}, orphans = {0};
    for (size_t i = 0; list && i < list->n; i++) {
        const char *name = value_is(list->v[i], VALUE_TEXT) ? list->v[i]->s : "?";
        words_add(&all, name);
        if (!desired || !netstate_link(desired, name))
            words_add(&orphans, name);
    }
    if (orphans.n) {
        checks_add(l, "take-over", CHECK_WARN,
            what("nothing configures %s at boot", words_text(&orphans)),
            why("these interfaces were taken over, and no object uses them"),
            fix("create objects for these interfaces, or release them to the host's network "
                "manager"));
        err_detail(&l->v[l->n - 1].said, "taken-over-unused");
    } else if (all.n) {
        checks_add(l, "take-over", CHECK_OK,
            what("taken over from the host's network manager: %s", words_text(&all)), NULL, NULL);
    }
}

void maker_checks(const struct agent *a, const struct netstate *s, struct checks *l)
{
    static const enum maker programs[] = {MAKER_IFUPDOWN, MAKER_NETWORKD, MAKER_NETWORKMANAGER};
    struct host_files f;
    struct names ours = {0};
    size_t before = l->n;
    agent_host_files(a, &f);
    names_of_ours(s, &ours);
    for (size_t i = 0; i < ARRAY_LEN(programs); i++)
        check_program(&f, s, programs[i], &ours, l);
    check_placeholders(&f, s, l);
    check_shared(a, &f, s, l);
    check_taken(a, l);
    if (l->n == before)
        checks_add(
            l, "managers", CHECK_OK, what("no other program manages kar's interfaces"), NULL, NULL);
    check_foreign(a, &f, s, l);
    free(ours.v);
    host_files_done(&f);
}
