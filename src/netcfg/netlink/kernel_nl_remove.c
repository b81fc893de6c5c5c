/* kernel_nl_remove.c: links that go together.
 *
 * The kernel waits for all processors several times for each link that it is told to delete, 20 to
 * 40 ms; told to delete a group, it waits as often for all links of it. So links that go are put
 * into a group that no other link has, and that is deleted.
 *
 * Only what carries the mark that the operation names is put there. Whatever goes wrong, each link
 * that is still there is deleted by itself, which also says why one stays. A crash in between
 * leaves links with a group number of this kind: the next start takes it off them. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/crypto.h"
#include "base/mem.h"
#include "base/point.h"
#include "netcfg/netlink/kernel_nl.h"

enum {
    GROUP_LINKS_MIN = 4,     /* fewer are deleted as fast one by one */
    GROUP_KIND = 0x6b610000, /* "ka": all our groups begin with it, so that we know them again */
    GROUP_TRIES = 3,
};

/* The kernel deletes a group in the order of creation. A master would release its members first,
 * and they would be up in the host's own stack until the end. So each tier is a group. */
enum tier { TIER_MEMBERS, TIER_BRIDGES, TIER_VRFS, TIERS };

static enum tier tier_of(const struct netif *l)
{
    return l->kind == LINK_VRF ? TIER_VRFS : l->kind == LINK_BRIDGE ? TIER_BRIDGES : TIER_MEMBERS;
}

bool removal_group_is_ours(uint32_t group)
{
    return (group & ~0xffffU) == GROUP_KIND;
}

uint32_t removal_group_new(void)
{
    uint16_t any;
    crypto_random(&any, sizeof(any));
    return GROUP_KIND | any;
}

void removal_look(void *ctx, struct nlmsghdr *h)
{
    struct links_going *r = ctx;
    struct link_row row;
    if (h->nlmsg_type != RTM_NEWLINK || !link_decode(h, &row))
        return;
    uint32_t group = link_group_decode(h);
    r->taken |= group == r->group;
    for (size_t i = 0; i < r->n; i++)
        if (r->v[i].index == row.link.index) {
            r->v[i].ours = row.link.ours && link_same_mark(&row.link, r->ops[i].link);
            r->v[i].group = group;
        }
}

/* A group that no link has, and which links may be put into it. false: there is none. */
static bool group_choose(struct kernel_nl *k, struct links_going *r)
{
    for (int i = 0; i < GROUP_TRIES; i++) {
        r->group = k->removal_group;
        r->taken = false;
        k->removal_group = removal_group_new();
        if (dump_ask(k, link_dump_message(false), removal_look, r, NULL) == 0 && !r->taken)
            return true;
    }
    return false;
}

static int group_set(struct kernel_nl *k, uint32_t index, uint32_t group, bool *ret_done,
    struct kop_result *ignored, struct err *e)
{
    int r = request_add(k, link_group_message(index, group), 0, NULL, ignored, e);
    if (r == 0 && ret_done != NULL)
        request_note(k, ret_done);
    return r;
}

/* Puts them there. */
static int group_fill(struct kernel_nl *k, struct links_going *r, enum tier tier, struct err *e)
{
    struct kop_result ignored = {0};
    int failed = 0;
    for (size_t i = 0; i < r->n && failed == 0; i++)
        if (r->v[i].index != 0 && r->v[i].ours && tier_of(r->ops[i].link) == tier)
            failed = group_set(k, r->v[i].index, r->group, &r->v[i].grouped, &ignored, e);
    return failed != 0 ? failed : request_flush(k, e);
}

static int group_delete(struct kernel_nl *k, struct links_going *r, struct err *e)
{
    struct kop_result result = {0}, ignored = {0};
    struct nl_msg *m = message_link(RTM_DELLINK, 0, 0);
    nla_put_u32(m, IFLA_GROUP, r->group);
    int failed = request_add(k, m, 0, NULL, &result, e);
    if (failed == 0)
        failed = request_flush(k, e);
    for (size_t i = 0; i < r->n && failed == 0 && result.code != 0; i++)
        if (r->v[i].grouped) /* what cannot be deleted keeps what it had */
            failed = group_set(k, r->v[i].index, r->v[i].group, NULL, &ignored, e);
    return failed != 0 ? failed : request_flush(k, e);
}

static int delete_together(
    struct kernel_nl *k, struct links_going *r, enum tier tier, struct err *e)
{
    if (!group_choose(k, r))
        return 0;
    int failed = group_fill(k, r, tier, e);
    POINT("links-grouped");
    return failed != 0 ? failed : group_delete(k, r, e);
}

int links_delete(
    struct kernel_nl *k, const struct kop *ops, size_t n, struct kop_result *results, struct err *e)
{
    static const int gone[REQUEST_TOLERATED] = {ENODEV, ENOENT, ESRCH};
    struct links_going r = {.ops = ops, .v = mem_alloc(n * sizeof(*r.v)), .n = n};
    struct netstate had = {0}; /* with the members of bonds */
    size_t there = 0, bonds = 0, in_tier[TIERS] = {0};
    for (size_t i = 0; i < n; i++) {
        r.v[i].index = link_index(ops[i].link->name);
        there += r.v[i].index != 0;
        in_tier[tier_of(ops[i].link)] += r.v[i].index != 0;
        bonds += ops[i].link->kind == LINK_BOND;
    }
    int failed = bonds > 0 ? fallen_state_read(k, &had, e) : 0;
    for (enum tier t = 0; t < TIERS && failed == 0 && there >= GROUP_LINKS_MIN; t++) {
        if (in_tier[t] > 0)
            failed = delete_together(k, &r, t, e);
        there -= in_tier[t];
    }
    for (size_t i = 0; i < n && failed == 0 && bonds == 1;
         i++) /* its members are down for a moment */
        if (ops[i].link->kind == LINK_BOND)
            failed = request_room(k, n + bond_members_requests(&had, ops[i].link->name), e);
    for (size_t i = 0; i < n && failed == 0; i++)
        if (r.v[i].index != 0 && link_index(ops[i].link->name) == r.v[i].index)
            failed = request_add(
                k, message_link(RTM_DELLINK, 0, r.v[i].index), i, gone, results, e);
    for (size_t i = 0; i < n && failed == 0 && bonds > 0; i++)
        if (r.v[i].index != 0 && ops[i].link->kind == LINK_BOND)
            failed = bond_members_stay_up(k, &had, ops[i].link->name, i, results, e);
    netstate_done(&had);
    free(r.v);
    return failed;
}
