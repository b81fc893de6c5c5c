/* firewall_linux.c: measures what the host's firewall does to bridged packets.
 *
 * Happy path: the counters exist only while br_netfilter is on, so other hosts pay nothing. They do
 * not wait for a firewall, or they would miss its first drops. Chains are listed again only after a
 * notification. Failure modes: counters that cannot be installed are tried again when the rules
 * next change. */
#include <errno.h>
#include <stdlib.h>

#include "netcfg/foreign/read.h"
#include "netcfg/nftables/nft.h"

static int list_chains(struct firewall_counters *c, struct nft_socket *s)
{
    struct forward_listing l = {0};
    if (c->listed && c->generation == nft_socket_generation(s))
        return 0;
    int r = nft_socket_list_chains(s, bridged_take_chain, &l);
    if (r == 0)
        *c = (struct firewall_counters){l, nft_socket_generation(s), .listed = true};
    return r;
}

static void install(struct firewall_counters *c)
{
    struct buf script = BUF_INIT;
    struct kop_result result;
    if (c->chains.ours == BRIDGED_SETS || c->refused)
        return;
    buf_add_str(&script, bridged_script);
    nft_run(&script, false, &result);
    buf_done(&script);
    c->refused = result.code != 0;
    c->chains.ours = c->refused ? c->chains.ours : BRIDGED_SETS;
}

void firewall_counters_remove(struct firewall_counters *c, struct nft_socket *s)
{
    if (c->chains.ours > 0 && nft_socket_delete_inet_table(s, BRIDGED_TABLE) == 0)
        c->chains.ours = 0;
}

/* In this order, a packet that is on its way between the two counters does not look dropped. */
static int read_counts(struct nft_socket *s, struct bridge_firewall *ret)
{
    int r = 0;
    for (size_t i = 0; r == 0 && i < BRIDGED_SETS; i++)
        r = nft_socket_list_set(
            s, BRIDGED_TABLE, bridged_sets[i], bridged_take_counts, &ret->counts);
    return r;
}

int firewall_measure(struct firewall_counters *c, struct nft_socket *s, bool count,
    struct bridge_firewall *ret, struct err *e)
{
    *ret = (struct bridge_firewall){
        .filters = {bridge_netfilter_is_on(4), bridge_netfilter_is_on(6)}};
    bool filters = ret->filters[0] || ret->filters[1];
    int r = s != NULL && (filters || count || !c->listed) ? list_chains(c, s) : 0;
    ret->generation = c->generation;
    if (s != NULL && r == 0 && count && filters)
        install(c);
    else if (s != NULL && r == 0)
        firewall_counters_remove(c, s);
    ret->counting = c->chains.ours == BRIDGED_SETS;
    if (r == 0 && ret->counting)
        r = read_counts(s, ret);
    if (r == 0)
        return 0;
    free(ret->counts.v);
    return err_set(e, r == EAGAIN ? ERR_BUSY : ERR_KERNEL,
        what("cannot read the counters of bridged packets"), why("%s", nft_socket_strerror(s, r)),
        NULL);
}
