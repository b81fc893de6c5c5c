/* nat.c: see probe/nat.h. */
#include "agent/probe/nat.h"

#include <string.h>

#include "agent/cluster/members.h"
#include "agent/converge/converge.h"
#include "agent/network.h"
#include "agent/peers/call.h"
#include "agent/state.h"
#include "intent/kinds/encryption.h"
#include "intent/kinds/public_address.h"
#include "netcfg/state/vrf.h"
#include "schema/action.h"

/* --- evidence --------------------------------------------------------------------------------- */

/* Family 0: it has not been heard. */
static struct ip source_of(const struct agent *a, const node_id *node)
{
    struct member_life life;
    bool heard = a->gossip && gossip_member(a->gossip, node, &life) && life.heard != TIME_NEVER;
    return heard ? life.at.ip : (struct ip){0};
}

/* An address that is only configured to be advertised does not count. */
static bool listens_at(const struct agent *a, const struct ip *ip)
{
    const struct network *net = a->opt.network;
    struct network_address all[NETWORK_ADDRESSES_MAX];
    size_t n = net ? net->addresses(net->ctx, converge_last_actual(a), all) : 0;
    while (n > 0 && !(all[n - 1].ifname[0] && ip_cmp(&all[n - 1].at.ip, ip) == 0))
        n--;
    return n > 0;
}

static bool is_translated(const struct agent *a, const struct ip *ip)
{
    return ip->family && !ip_is_loopback(ip) && !netstate_host_addr(converge_last_actual(a), ip) &&
           !listens_at(a, ip);
}

struct agent_task *nat_ask(struct agent *a, const char *node, const struct agent_sink *sink)
{
    const struct cluster_member *m = members_named(a->members, node);
    struct ip source = m ? source_of(a, &m->is.id) : (struct ip){0};
    char text[IP_TEXT];
    if (!source.family || !agent_may_ask(a, m) || m->level < LEVEL_0_5)
        return NULL;
    struct value *params = value_map();
    value_set_text(params, "source", ip_format(&source, text));
    struct agent_task *task = agent_ask(a, ID_TEXT(&m->is.id), "node.observe", params, sink);
    value_free(params);
    return task;
}

struct value *agent_node_observe(void *ctx, const node_id *from, const struct ip *address)
{
    const struct agent *a = ctx;
    struct ip source = source_of(a, from);
    struct value *v = value_map();
    char text[IP_TEXT];
    if (source.family)
        value_set_text(v, "source", ip_format(&source, text));
    if (is_translated(a, address))
        value_set_text(v, "translated", ip_format(address, text));
    return v;
}

static struct ip ip_in(const struct value *map, const char *key)
{
    const char *text = value_get_text(map, key);
    struct ip ip;
    return text && ip_parse(text, &ip) == 0 ? ip : (struct ip){0};
}

struct nat_evidence nat_read(const struct agent *a, const struct value *result)
{
    struct ip own = ip_in(result, "source");
    return (struct nat_evidence){
        is_translated(a, &own) ? own : (struct ip){0}, ip_in(result, "translated")};
}

/* --- explanations ----------------------------------------------------------------------------- */

struct side {
    const struct object *node;
    struct ip address; /* its public one; family 0: it has none */
    uint16_t port;
};

/* Ordered by name, so that both nodes report the same cause. false: a node is unknown. */
static bool sides_of(const struct intent *in, const char *own, const char *far,
    const struct nat_evidence *addresses, struct side ret[2])
{
    bool swaps = strcmp(own, far) > 0;
    ret[swaps] = (struct side){intent_node(in, own), addresses->own};
    ret[!swaps] = (struct side){intent_node(in, far), addresses->far};
    for (size_t i = 0; i < 2; i++) {
        if (!ret[i].node)
            return false;
        ret[i].port = public_port_free(in, ret[i].node, &ret[i].address);
    }
    return true;
}

static bool is_unstated(const struct side *s)
{
    struct ip stated = node_public_address(s->node, s->address.family);
    return s->address.family && ip_cmp(&stated, &s->address) != 0;
}

static void add_forwards(const struct side sides[2], struct buf *ret)
{
    char text[IP_TEXT];
    for (const struct side *s = sides; s < sides + 2; s++)
        if (s->address.family)
            buf_printf(ret, "%s %u of %s to port %d of %s", ret->n ? ", and port" : "UDP port",
                s->port, ip_format(&s->address, text), WIREGUARD_PORT, s->node->name);
}

static void add_sources(const struct side sides[2], struct buf *ret)
{
    char text[IP_TEXT];
    for (const struct side *s = sides; s < sides + 2; s++)
        if (s->address.family)
            buf_printf(ret, ret->n ? ", and those of %s from %s" : "packets of %s arrive from %s",
                s->node->name, ip_format(&s->address, text));
}

static struct value *state_address(const struct side *s)
{
    char text[IP_TEXT];
    if (!is_unstated(s))
        return NULL;
    struct value *action = action_set(
        "cross-nat", s->node, PUBLIC_ADDRESS_FIELD, value_text(ip_format(&s->address, text)));
    return s->port == node_public_port(s->node)
               ? action
               : action_field(action, PUBLIC_PORT_FIELD, value_int(s->port));
}

struct nat_overlay nat_overlay_of(const struct object *overlay)
{
    return (struct nat_overlay){
        overlay->id, overlay_is_encrypted(overlay), !encryption_obstacle(overlay)};
}

static struct value *encrypt(const struct agent *a, const struct nat_overlay *overlay)
{
    const struct object *o = intent_get(intent_in_effect(a), &overlay->id);
    return o && !overlay->is_encrypted && overlay->can_encrypt
               ? action_set("cross-nat", o, "encrypt", value_bool(true))
               : NULL;
}

bool nat_explain(const struct agent *a, const struct nat_overlay *overlay, const char *node,
    const struct nat_evidence *seen, const char *whom, enum err_code code, struct err *ret)
{
    struct side sides[2];
    struct buf sources = BUF_INIT, forwards = BUF_INIT;
    /* Two nodes behind one router may talk through its hairpin NAT, but their tunnel does not. */
    if (!(seen->own.family || seen->far.family) || ip_cmp(&seen->own, &seen->far) == 0 ||
        !sides_of(intent_in_effect(a), a->node, node, seen, sides) ||
        nodes_share_site(sides[0].node, sides[1].node, 0))
        return false;
    bool unstated = is_unstated(&sides[0]) || is_unstated(&sides[1]);
    bool is_clear = !overlay->is_encrypted;
    if (!unstated && !is_clear)
        return false;
    add_sources(sides, &sources);
    add_forwards(sides, &forwards);
    err_set(ret, code, what("%s: NAT between the nodes", whom),
        why("%s; a tunnel crosses NAT only if it is encrypted and the nodes have these as their "
            "public addresses",
            buf_cstr(&sources)),
        offer(
            fix("forward %s%s%s", buf_cstr(&forwards), unstated ? "; set the public addresses" : "",
                !is_clear               ? ""
                : !overlay->can_encrypt ? "; use an encrypted overlay instead"
                                        : "; encrypt the overlay"),
            action_then(action_then(state_address(&sides[0]), state_address(&sides[1])),
                encrypt(a, overlay))));
    buf_done(&sources);
    buf_done(&forwards);
    return true;
}

void nat_explain_silence(
    const struct agent *a, const char *node, uint8_t family, const char *whom, struct err *ret)
{
    const struct intent *in = intent_in_effect(a);
    const struct nat_evidence stated = {node_public_address(intent_node(in, a->node), family),
        node_public_address(intent_node(in, node), family)};
    struct side sides[2];
    struct buf forwards = BUF_INIT;
    if (sides_of(in, a->node, node, &stated, sides))
        add_forwards(sides, &forwards);
    err_set(ret, ERR_UNREACHABLE, what("%s: no answer through NAT", whom),
        why("no WireGuard packets pass between the sites; a new tunnel may only be waiting for "
            "WireGuard's next attempt, made every 5 s"),
        offer(fix("forward %s, and allow port %d in the firewalls of both hosts",
                  buf_cstr(&forwards), WIREGUARD_PORT),
            action_list(KIND_NODE, NULL)));
    buf_done(&forwards);
}
