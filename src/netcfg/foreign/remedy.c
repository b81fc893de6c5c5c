/* remedy.c: see foreign/remedy.h.
 *
 * An accept ends only its own base chain, so each one needs a rule. A command opens a whole
 * interface only if it is a tenant's, where kar's own rules protect the host. Where the host is
 * the gateway of a switch, it opens forwarding, and only single services of the host. */
#include "netcfg/foreign/remedy.h"

#include <netinet/in.h>

#include <linux/netfilter.h>
#include <stdio.h>
#include <string.h>

#include "base/buf.h"
#include "base/mem.h"

#define ALSO_SAVE " # add the same to the saved rules"
#define NOT_SAVED " # repeat at each boot: host.fw cannot express this"
#define MORE " # then run doctor for more"
#define GUEST_ZONE "kar"
#define TEXT(...) what(__VA_ARGS__)

enum { REMEDY_BYTES_MAX = ERR_TEXT_MAX - 56 }; /* leaves room for a few words around it */

enum { DNS_PORT = 53, DHCP_SERVER_PORT = 67 };

enum manager { BY_NFT, BY_IPTABLES, BY_FIREWALLD, BY_UFW, BY_PROXMOX };

struct opening {                              /* the packets to accept */
    char in[IFNAME_BYTES], out[IFNAME_BYTES]; /* "": any; a final '+' is a wildcard */
    uint8_t protocol;                         /* 0: any */
    uint16_t port;                            /* 0: any */
    bool is_source_port;
};

struct script {
    struct buf commands; /* each is followed by " && " */
    struct buf trusted;  /* the options that put interfaces into firewalld's zone */
    struct buf guests;   /* the options for the zone of switches whose gateway is the host */
    bool creates_zone;
    bool reloads_firewalld, reloads_ufw, is_volatile, has_proxmox, is_cut;
};

static enum manager manager_of(const struct foreign_hook *h)
{
    const struct foreign_table *t = h->chain->table;
    void *p;
    if (strcmp(t->name, "firewalld") == 0)
        return BY_FIREWALLD;
    if ((t->family != NFPROTO_IPV4 && t->family != NFPROTO_IPV6) ||
        !NAME_IS(t->name, "filter", "mangle", "raw", "nat", "security") ||
        !NAME_IS(h->chain->name, "PREROUTING", "INPUT", "FORWARD", "OUTPUT", "POSTROUTING"))
        return BY_NFT;
    for (size_t i = 0; map_each(&t->chains, &i, NULL, NULL, &p);) {
        const struct foreign_chain *c = p;
        if (NAME_IS(c->name, "ufw-user-input", "ufw6-user-input"))
            return BY_UFW;
        if (strcmp(c->name, "PVEFW-INPUT") == 0)
            return BY_PROXMOX;
        if (NAME_IS(c->name, "INPUT_ZONES", "PREROUTING_ZONES"))
            return BY_FIREWALLD;
    }
    return BY_IPTABLES;
}

static const char *family_of(const struct foreign_table *t)
{
    static const char *const names[] = {[NFPROTO_INET] = "inet",
        [NFPROTO_IPV4] = "ip",
        [NFPROTO_IPV6] = "ip6",
        [NFPROTO_BRIDGE] = "bridge",
        [NFPROTO_NETDEV] = "netdev"};
    return t->family < ARRAY_LEN(names) && names[t->family] != NULL ? names[t->family] : "?";
}

const char *objection_cause(const struct objection *o, struct err_text *ret)
{
    const struct foreign_table *t = o->chain->table;
    return err_text_format(ret, "%s of chain %s in table %s %s%s %s",
        o->rule != 0 ? TEXT("rule %zu", o->rule) : "the policy", o->chain->name, family_of(t),
        t->name, t->is_legacy ? " of iptables-legacy" : "",
        o->is_certain ? "drops the packets, and kar cannot override that"
                      : "may drop or divert the packets, depending on a match or an address that "
                        "kar cannot evaluate");
}

/* --- what to accept --------------------------------------------------------------------------- */

/* The interfaces of exits have generated names, so one pattern covers those of all routers. */
static bool take_name(const char *name, char ret[IFNAME_BYTES])
{
    if (name == NULL || !ifname_valid(name))
        return false;
    bool is_exit = strlen(name) == strlen("xh-01234567") &&
                   NAME_IS(TEXT("%.3s", name), "xh-", "xr-", "xt-");
    snprintf(ret, IFNAME_BYTES, is_exit ? "%.3s+" : "%s", name);
    return true;
}

/* A rule for the source port of a guest's replies would open every port of the host to it. */
static bool service_opening_of(const struct objection *o, struct opening *ret)
{
    const struct crossing *c = &o->crossing;
    bool has_ports = c->protocol == IPPROTO_TCP || c->protocol == IPPROTO_UDP;
    ret->protocol = c->protocol;
    ret->is_source_port = has_ports && c->dst.port == 0;
    ret->port = !has_ports ? 0 : ret->is_source_port ? c->src.port : c->dst.port;
    if (c->type == CROSS_FROM_HOST)
        return take_name(o->out, ret->out);
    return !ret->is_source_port && take_name(o->in, ret->in);
}

static bool opening_of(const struct objection *o, struct opening *ret)
{
    const struct crossing *c = &o->crossing;
    *ret = (struct opening){0};
    if (c->is_tunnel) {
        *ret = (struct opening){.protocol = c->protocol, .port = c->dst.port};
        return true;
    }
    if (c->type == CROSS_BRIDGED && o->hook->number == NF_INET_FORWARD)
        return take_name(o->in, ret->in) && take_name(o->out, ret->out);
    if (c->in.is_gateway && (c->type == CROSS_TO_HOST || c->type == CROSS_FROM_HOST))
        return service_opening_of(o, ret);
    return ((c->in.is_tenants || c->in.is_gateway) && o->hook->number != NF_INET_POST_ROUTING &&
               take_name(o->in, ret->in)) ||
           ((c->out.is_tenants || c->out.is_gateway) && take_name(o->out, ret->out));
}

/* Other names need /etc/protocols. */
static const char *protocol_text(const struct opening *x, struct err_text *ret)
{
    return x->protocol == IPPROTO_TCP   ? "tcp"
           : x->protocol == IPPROTO_UDP ? "udp"
           : x->protocol == IPPROTO_GRE ? "gre"
                                        : err_text_format(ret, "%u", x->protocol);
}
#define PROTOCOL_OF(x) protocol_text(x, &(struct err_text){{0}})
#define PORT_WORD(x) ((x)->is_source_port ? "sport" : "dport")

/* --- the programs ----------------------------------------------------------------------------- */

static void add_once(struct buf *b, const char *text)
{
    if (strstr(buf_cstr(b), text) == NULL)
        buf_add_str(b, text);
}

static void add_command(struct script *s, const char *command)
{
    add_once(&s->commands, TEXT("%s && ", command));
}

static void open_nft(struct script *s, const struct foreign_chain *base, const struct opening *x)
{
    struct err_text line;
    err_text_format(&line, "nft insert rule %s %s %s '%s%s%saccept'", family_of(base->table),
        base->table->name, base->name, x->in[0] ? TEXT("iifname \"%s\" ", x->in) : "",
        x->out[0] ? TEXT("oifname \"%s\" ", x->out) : "",
        x->port       ? TEXT("%s %s %u ", PROTOCOL_OF(x), PORT_WORD(x), x->port)
        : x->protocol ? TEXT("meta l4proto %s ", PROTOCOL_OF(x))
                      : "");
    for (char *p = line.s; (p = strchr(p, '+')) != NULL;)
        *p = '*';
    if (base->table->is_owned || strchr(line.s, '?') != NULL)
        return;
    add_command(s, line.s);
    s->is_volatile = true;
}

static const char *iptables_rule(const struct opening *x, struct err_text *ret)
{
    return err_text_format(ret, "%s%s%s-j ACCEPT", x->in[0] ? TEXT("-i %s ", x->in) : "",
        x->out[0] ? TEXT("-o %s ", x->out) : "",
        x->port       ? TEXT("-p %s --%s %u ", PROTOCOL_OF(x), PORT_WORD(x), x->port)
        : x->protocol ? TEXT("-p %s ", PROTOCOL_OF(x))
                      : "");
}

static void open_iptables(
    struct script *s, const struct foreign_chain *base, const struct opening *x)
{
    const struct foreign_table *t = base->table;
    struct err_text rule;
    add_command(s, TEXT("%stables-%s%s -I %s %s", family_of(t), t->is_legacy ? "legacy" : "nft",
                       strcmp(t->name, "filter") != 0 ? TEXT(" -t %s", t->name) : "", base->name,
                       iptables_rule(x, &rule)));
    s->is_volatile = true;
}

/* pve-firewall generates its chains from host.fw, and saves no others. That file has rules only for
 * the host's own packets, and restricts the names of interfaces. */
static void open_proxmox(struct script *s, const struct objection *o, const struct opening *x)
{
    bool is_input = o->hook->number == NF_INET_LOCAL_IN;
    const char *link = is_input ? x->in : x->out;
    if ((!is_input && o->hook->number != NF_INET_LOCAL_OUT) ||
        (!o->crossing.is_tunnel && (strlen(link) < 2 || strpbrk(link, "-+.") != NULL))) {
        open_iptables(s, o->hook->chain, x);
        s->has_proxmox = true;
        return;
    }
    add_command(s, TEXT("pvesh create /nodes/$(hostname -s)/firewall/rules --enable 1 --action "
                        "ACCEPT --type %s%s%s%s",
                       is_input ? "in" : "out", link[0] ? TEXT(" --iface %s", link) : "",
                       x->protocol ? TEXT(" --proto %s", PROTOCOL_OF(x)) : "",
                       x->port ? TEXT(" --%s %u", PORT_WORD(x), x->port) : ""));
}

static bool is_ufw_keyword(const char *name)
{
    return NAME_IS(name, "app", "comment", "from", "in", "log", "log-all", "on", "out", "port",
        "proto", "to", "delete", "rule", "route");
}

/* ufw drops packets for a gateway as not local, before the rules of its command line apply. Its
 * parser also misreads some names of interfaces, and lacks most protocols. */
static void open_ufw(struct script *s, const struct objection *o, const struct opening *x)
{
    const char *verb = strstr(o->chain->name, "-user-") != NULL ? "prepend allow" : "allow";
    const char *six = o->crossing.family == 6 ? "6" : "";
    const char *hook = o->hook->number == NF_INET_FORWARD ? "forward"
                       : x->in[0]                         ? "input"
                                                          : "output";
    struct err_text rule;
    if (strcmp(o->chain->name, "ufw-not-local") == 0 || is_ufw_keyword(x->in) ||
        is_ufw_keyword(x->out) || (x->protocol != 0 && x->port == 0 && !o->crossing.is_tunnel)) {
        add_command(s,
            TEXT("sed -i '/^# End required lines/a -A ufw%s-before-%s %s' /etc/ufw/before%s.rules",
                six, hook, iptables_rule(x, &rule), six));
        s->reloads_ufw = true;
    } else if (o->crossing.is_tunnel) {
        add_command(s, TEXT("ufw %s %s%s", verb, o->hook->number == NF_INET_LOCAL_OUT ? "out " : "",
                           x->port ? TEXT("%u/udp", x->port) : "proto gre to any"));
    } else {
        add_command(s, TEXT("ufw %s%s%s%s%s", o->hook->number == NF_INET_FORWARD ? "route " : "",
                           verb, x->in[0] ? TEXT(" in on %s", x->in) : "",
                           x->out[0] ? TEXT(" out on %s", x->out) : "",
                           x->port ? TEXT(" %s any port %u proto %s",
                                         x->is_source_port ? "from" : "to", x->port, PROTOCOL_OF(x))
                                   : ""));
    }
}

/* An interface without a zone gives an empty name, which selects the default zone. */
static void change_zone_of(struct script *s, const char *link, const char *option)
{
    const char *zone = link != NULL && ifname_valid(link)
                           ? TEXT("--zone=$(firewall-cmd --get-zone-of-interface=%s) ", link)
                           : "";
    add_command(s, TEXT("firewall-cmd --permanent %s%s", zone, option));
}

/* Like libvirt's zone: its target accepts what the host forwards, and its last rule refuses what is
 * for the host. The services of a shared zone would be open to the outside, too. */
static void open_guest_zone(struct script *s, const struct objection *o, const struct opening *x)
{
    bool is_included = x->protocol == 0 || x->protocol == IPPROTO_ICMP ||
                       x->protocol == IPPROTO_ICMPV6 || x->port == DNS_PORT ||
                       (x->port == DHCP_SERVER_PORT && x->protocol == IPPROTO_UDP);
    if (is_included || strstr(o->chain->name, "IN_" GUEST_ZONE "_") == NULL) {
        s->creates_zone = true;
        add_once(&s->guests, " 'add-rich-rule=rule priority=32767 reject' set-target=ACCEPT"
                             " add-service=dhcp add-service=dns add-protocol=icmp"
                             " add-protocol=ipv6-icmp");
        add_once(&s->guests, TEXT(" change-interface=%s", x->in));
    }
    if (!is_included)
        add_once(&s->guests, x->port ? TEXT(" add-port=%u/%s", x->port, PROTOCOL_OF(x))
                                     : TEXT(" add-protocol=%s", PROTOCOL_OF(x)));
}

/* `x` may be NULL. A zone forwards between its own interfaces, which suffices for a switch that the
 * host may be on. */
static void open_firewalld(struct script *s, const struct objection *o, const struct opening *x)
{
    const struct crossing *c = &o->crossing;
    bool is_in_zone = o->hook->number == NF_INET_LOCAL_IN || o->hook->number == NF_INET_FORWARD;
    if (o->hook->number == NF_INET_PRE_ROUTING && c->family == 6 &&
        c->has_reverse_path != TRUTH_YES) {
        add_command(
            s, "sed -i 's/^IPv6_rpfilter=.*/IPv6_rpfilter=no/' /etc/firewalld/firewalld.conf");
    } else if (x == NULL || !is_in_zone || (!c->is_tunnel && !x->in[0])) {
        return;
    } else if (c->in.is_gateway) {
        open_guest_zone(s, o, x);
    } else if (c->is_tunnel) {
        change_zone_of(
            s, o->in, x->port ? TEXT("--add-port=%u/udp", x->port) : "--add-protocol=gre");
    } else if (c->in.is_tenants) {
        add_once(&s->trusted, TEXT("--change-interface=%s ", x->in));
    } else {
        change_zone_of(s, x->in, TEXT("--add-interface=%s", x->in));
        change_zone_of(s, x->in, "--add-forward");
    }
    s->reloads_firewalld = true;
}

static void open_for(struct script *s, const struct objection *o)
{
    enum manager m = manager_of(o->hook);
    struct opening x;
    bool can_open = opening_of(o, &x);
    if (m == BY_FIREWALLD)
        open_firewalld(s, o, can_open ? &x : NULL);
    else if (can_open && m == BY_UFW && (o->rule == 0 || strncmp(o->chain->name, "ufw", 3) == 0))
        open_ufw(s, o, &x);
    else if (can_open && m == BY_PROXMOX && strncmp(o->chain->name, "PVEFW-", 6) == 0)
        open_proxmox(s, o, &x);
    else if (can_open && m != BY_NFT)
        open_iptables(s, o->hook->chain, &x);
    else if (can_open)
        open_nft(s, o->hook->chain, &x);
}

/* Leaves `ret` unchanged if the script is empty or too long. */
static void write_script(struct script *s, struct err_text *ret)
{
    struct buf b = BUF_INIT;
    buf_add_str(&b, buf_cstr(&s->commands));
    if (s->trusted.n > 0)
        buf_printf(&b, "firewall-cmd --permanent --zone=trusted %s&& ", buf_cstr(&s->trusted));
    if (s->creates_zone) /* another switch may have created it */
        buf_add_str(&b, "firewall-cmd --permanent --new-zone=" GUEST_ZONE "; ");
    if (s->guests.n > 0) /* firewall-cmd applies only one sort of option in each call */
        buf_printf(&b,
            "for o in%s; do firewall-cmd --permanent --zone=" GUEST_ZONE
            " \"--$o\" || break; done && ",
            buf_cstr(&s->guests));
    if (s->reloads_firewalld)
        buf_add_str(&b, "firewall-cmd --reload && ");
    if (s->reloads_ufw)
        buf_add_str(&b, "ufw reload && ");
    b.n -= b.n > 0 ? strlen(" && ") : 0;
    if (s->is_volatile)
        buf_add_str(&b, s->has_proxmox ? NOT_SAVED : ALSO_SAVE);
    s->is_cut = b.n >= REMEDY_BYTES_MAX;
    if (b.n > 0 && !s->is_cut)
        err_text_format(ret, "%s", buf_cstr(&b));
    buf_done(&b);
}

bool objections_remedy(const struct objections *l, struct err_text *ret)
{
    const struct objection *worst = objections_worst(l);
    struct script s = {0};
    ret->s[0] = '\0';
    for (size_t i = 0; i < l->n && !s.is_cut; i++) {
        if (l->v[i].is_certain != worst->is_certain)
            continue;
        open_for(&s, &l->v[i]);
        write_script(&s, ret);
    }
    buf_done(&s.commands);
    buf_done(&s.trusted);
    buf_done(&s.guests);
    if (ret->s[0] != '\0' && s.is_cut)
        err_text_format(ret, "%s" MORE, TEXT("%s", ret->s));
    if (ret->s[0] != '\0')
        return true;
    err_text_format(ret, "accept these packets in the configuration of the host's firewall");
    return false;
}
