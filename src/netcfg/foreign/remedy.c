/* remedy.c: see foreign/remedy.h.
 *
 * An accept ends only its own base chain, so each one needs a rule. Docker and libvirt have no
 * setting for such a rule, so their remedy also makes them repeat it at each start. */
#include "netcfg/foreign/remedy.h"

#include <netinet/in.h>

#include <linux/netfilter.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "base/mem.h"
#include "intent/kinds/hypervisor.h"
#include "netcfg/foreign/opening.h"

#define MORE " # then run doctor for more"
#define GUEST_ZONE "kar"
#define DOCKER_UNIT "/etc/systemd/system/docker.service.d"
#define LIBVIRT_HOOKS "/etc/libvirt/hooks/network.d"
#define TEXT(...) what(__VA_ARGS__)
#define OPTION(name, value) ((value)[0] ? TEXT("%s%s", name, value) : "")

enum { REMEDY_BYTES_MAX = ERR_FIX_MAX - 56 }; /* leaves room for a few words around it */

enum { DNS_PORT = 53, DHCP_SERVER_PORT = 67 };

enum manager { BY_HAND, BY_FIREWALLD, BY_UFW, BY_PROXMOX, BY_DOCKER, BY_LIBVIRT };

struct proxmox_rule { /* takes a list of destinations of one IP family */
    struct err_text command, destinations;
    uint8_t family;
};

struct script {
    struct buf commands; /* each is followed by " && " */
    struct {
        struct proxmox_rule *v;
        size_t n, cap;
    } proxmox;
    struct buf docker, libvirt; /* commands as shell words, to repeat when the program starts */
    struct buf trusted;         /* the options that put interfaces into firewalld's zone */
    struct buf guests;          /* the options for the zone of switches whose gateway is the host */
    struct buf files;           /* where the operator must save the rules; each ends in a comma */
    bool creates_zone;
    bool reloads_firewalld, reloads_ufw, is_cut;
};

/* --- whose rule it is ------------------------------------------------------------------------- */

static bool begins(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

static bool is_iptables(const struct foreign_chain *base)
{
    const struct foreign_table *t = base->table;
    return (t->family == NFPROTO_IPV4 || t->family == NFPROTO_IPV6) &&
           NAME_IS(t->name, "filter", "mangle", "raw", "nat", "security") &&
           NAME_IS(base->name, "PREROUTING", "INPUT", "FORWARD", "OUTPUT", "POSTROUTING");
}

static bool has_chain(const struct foreign_table *t, const char *name)
{
    void *p;
    for (size_t i = 0; map_each(&t->chains, &i, NULL, NULL, &p);)
        if (strcmp(((const struct foreign_chain *)p)->name, name) == 0)
            return true;
    return false;
}

/* The program whose rules run before the policy of a chain of iptables. */
static enum manager manager_of_policy(const struct foreign_hook *h)
{
    const struct foreign_table *t = h->chain->table;
    if (has_chain(t, "ufw-user-input") || has_chain(t, "ufw6-user-input"))
        return BY_UFW;
    return h->number == NF_INET_FORWARD && has_chain(t, "DOCKER-USER") ? BY_DOCKER : BY_HAND;
}

/* Several programs may share a table of iptables, so there the chain with the drop decides. */
static enum manager manager_of(const struct objection *o)
{
    static const struct {
        const char *table, *chain; /* the beginnings of their names; NULL: it has none */
        enum manager manager;
    } names[] = {{"firewalld", NULL, BY_FIREWALLD}, {NULL, "ufw", BY_UFW},
        {"proxmox-firewall", "PVEFW-", BY_PROXMOX}, {NULL, "GROUP-", BY_PROXMOX},
        {NULL, "tap", BY_PROXMOX}, {NULL, "veth", BY_PROXMOX},
        {"docker-bridges", "DOCKER", BY_DOCKER}, {"libvirt_network", "LIBVIRT_", BY_LIBVIRT}};
    const struct foreign_table *t = o->chain->table;
    bool shares_table = is_iptables(o->hook->chain);
    for (size_t i = 0; i < ARRAY_LEN(names); i++) {
        const char *prefix = shares_table ? names[i].chain : names[i].table;
        if (prefix != NULL && begins(shares_table ? o->chain->name : t->name, prefix))
            return names[i].manager;
    }
    if (shares_table && (has_chain(t, "INPUT_ZONES") || has_chain(t, "PREROUTING_ZONES")))
        return BY_FIREWALLD;
    return shares_table && o->rule == 0 ? manager_of_policy(o->hook) : BY_HAND;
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

/* --- nft and iptables ------------------------------------------------------------------------- */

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

static void add_once(struct buf *b, const char *text)
{
    if (strstr(buf_cstr(b), text) == NULL)
        buf_add_str(b, text);
}

static void add_command(struct script *s, const char *command)
{
    add_once(&s->commands, TEXT("%s && ", command));
}

static bool is_for_nodes(const struct crossing *c)
{
    return c->is_tunnel || c->is_authenticated || c->is_hosts_own;
}

/* Where only the policy drops, the new rule comes last, and so bypasses no other. */
static bool is_appended(const struct objection *o)
{
    return o->rule == 0 && o->reaches_end;
}

/* NULL: the chain cannot be changed or named. */
static const char *nft_command(
    const struct objection *o, const struct opening *x, struct err_text *ret)
{
    const struct foreign_chain *base = o->hook->chain;
    const char *ip = o->crossing.family == 6 ? "ip6" : "ip";
    err_text_format(ret, "nft %s rule %s %s %s '%s%s%s%s%saccept'",
        is_appended(o) ? "add" : "insert", family_of(base->table), base->table->name, base->name,
        x->in[0] ? TEXT("iifname \"%s\" ", x->in) : "",
        x->out[0] ? TEXT("oifname \"%s\" ", x->out) : "",
        x->src[0] ? TEXT("%s saddr %s ", ip, x->src) : "",
        x->dst[0] ? TEXT("%s daddr %s ", ip, x->dst) : "",
        x->port       ? TEXT("%s %s %u ", PROTOCOL_OF(x), PORT_WORD(x), x->port)
        : x->protocol ? TEXT("meta l4proto %s ", PROTOCOL_OF(x))
                      : "");
    for (char *p = ret->s; (p = strchr(p, '+')) != NULL;)
        *p = '*';
    return base->table->is_owned || strchr(ret->s, '?') != NULL ? NULL : ret->s;
}

static const char *iptables_rule(const struct opening *x, struct err_text *ret)
{
    return err_text_format(ret, "%s%s%s%s%s -j ACCEPT", OPTION(" -i ", x->in),
        OPTION(" -o ", x->out), OPTION(" -s ", x->src), OPTION(" -d ", x->dst),
        x->port       ? TEXT(" -p %s --%s %u", PROTOCOL_OF(x), PORT_WORD(x), x->port)
        : x->protocol ? TEXT(" -p %s", PROTOCOL_OF(x))
                      : "");
}

/* Docker keeps the chain DOCKER-USER for the operator's rules, and runs it first. NULL: the rule
 * would come before libvirt's filters of guests (nwfilter). */
static const char *iptables_command(
    const struct objection *o, const struct opening *x, enum manager m, struct err_text *ret)
{
    const struct foreign_chain *base = o->hook->chain;
    const struct foreign_table *t = base->table;
    const bool is_dockers = m == BY_DOCKER && o->hook->number == NF_INET_FORWARD;
    if (!is_appended(o) && !is_for_nodes(&o->crossing) && has_chain(t, "libvirt-in"))
        return NULL;
    return err_text_format(ret, "%stables-%s%s %s%s", family_of(t), t->is_legacy ? "legacy" : "nft",
        strcmp(t->name, "filter") != 0 ? TEXT(" -t %s", t->name) : "",
        is_appended(o) ? TEXT("-A %s", base->name)
                       : TEXT("-I %s", is_dockers ? "DOCKER-USER" : base->name),
        iptables_rule(x, &(struct err_text){{0}}));
}

static void add_word_once(struct buf *b, const char *text)
{
    struct buf word = BUF_INIT;
    buf_add_str(&word, " '");
    for (; *text != '\0'; text++)
        buf_add_str(&word, *text == '\'' ? "'\\''" : (char[]){*text, '\0'});
    buf_add_byte(&word, '\'');
    add_once(b, buf_cstr(&word));
    buf_done(&word);
}

static void open_chain(
    struct script *s, const struct objection *o, const struct opening *x, enum manager m)
{
    const struct foreign_chain *base = o->hook->chain;
    struct err_text text;
    const char *command = is_iptables(base) ? iptables_command(o, x, m, &text)
                                            : nft_command(o, x, &text);
    if (command == NULL)
        return;
    if (m == BY_DOCKER || m == BY_LIBVIRT) {
        add_word_once(m == BY_DOCKER ? &s->docker : &s->libvirt, command);
        return;
    }
    add_command(s, command);
    /* A rule for a table that another program creates later would fail all of nftables.conf. */
    add_once(&s->files, is_iptables(base) ? TEXT(" /etc/iptables/rules.v%u,", o->crossing.family)
                                          : TEXT(" the definition of table %s %s,",
                                                family_of(base->table), base->table->name));
}

/* --- Proxmox VE ------------------------------------------------------------------------------- */

/* `owner` is the path of a guest below the node, or empty. */
static void add_proxmox_rule(
    struct script *s, const char *owner, const char *type, const struct opening *x, uint8_t family)
{
    struct proxmox_rule rule = {.family = x->dst[0] ? family : 0};
    err_text_format(&rule.command,
        "pvesh create /nodes/$(hostname -s)%s/firewall/rules --enable 1 --action ACCEPT --type "
        "%s%s%s%s%s",
        owner, type, OPTION(" --iface ", x->in[0] ? x->in : x->out), OPTION(" --source ", x->src),
        x->protocol ? TEXT(" --proto %s", PROTOCOL_OF(x)) : "",
        x->port ? TEXT(" --%s %u", PORT_WORD(x), x->port) : "");
    for (struct proxmox_rule *r = s->proxmox.v; r < VEC_END(&s->proxmox); r++) {
        const char *list = r->destinations.s;
        if (r->family != rule.family || strcmp(r->command.s, rule.command.s) != 0)
            continue;
        if (strstr(TEXT(",%s,", list), TEXT(",%s,", x->dst)) != NULL)
            return;
        if (strlen(list) + strlen(x->dst) + sizeof(",,,") < sizeof(r->destinations.s)) {
            err_text_format(&r->destinations, "%s,%s", TEXT("%s", list), x->dst);
            return;
        }
    }
    err_text_format(&rule.destinations, "%s", x->dst);
    VEC_PUSH(&s->proxmox, rule);
}

static bool is_proxmox_guest(const char *port)
{
    return port != NULL && !begins(port, "fw") && proxmox_nic_parse(port, NULL);
}

/* A guest's own firewall gets a rule for this one connection. */
static void open_proxmox_guest(struct script *s, const struct objection *o)
{
    const struct crossing *c = &o->crossing;
    bool arrives = o->hook->number != NF_INET_PRE_ROUTING && is_proxmox_guest(c->out.port);
    const char *port = arrives ? c->out.port : c->in.port;
    const struct ip *far = arrives ? &c->src.ip : &c->dst.ip;
    struct opening x = {.protocol = c->protocol, .port = c->dst.port};
    if (!is_proxmox_guest(port) || c->state != TRACKED_NEW)
        return;
    if (far->family != 0)
        ip_format(far, arrives ? x.src : x.dst);
    add_proxmox_rule(s,
        TEXT("/%s/%lu", begins(port, "tap") ? "qemu" : "lxc",
            strtoul(port + strcspn(port, "0123456789"), NULL, 10)),
        arrives ? "in" : "out", &x, c->family);
}

/* Both firewalls of Proxmox VE generate all their chains from the rules that pvesh stores. Those
 * name no interface for forwarded packets, and none with a hyphen or a wildcard. */
static void open_proxmox(struct script *s, const struct objection *o)
{
    unsigned hook = o->hook->number;
    bool is_forward = hook == NF_INET_FORWARD;
    struct opening x;
    if (o->chain->table->family == NFPROTO_BRIDGE ? !is_forward
                                                  : is_forward && is_iptables(o->hook->chain)) {
        open_proxmox_guest(s, o);
        return;
    }
    if (o->chain->table->family == NFPROTO_BRIDGE || !opening_of(o, &x) ||
        (!is_forward && hook != NF_INET_LOCAL_IN && hook != NF_INET_LOCAL_OUT))
        return;
    const char *link = x.in[0] ? x.in : x.out;
    bool can_name = !is_forward && strlen(link) >= 2 && strpbrk(link, "-+.") == NULL;
    if (!link[0] || can_name || opening_by_address(o, &x))
        add_proxmox_rule(s, "",
            is_forward                 ? "forward"
            : hook == NF_INET_LOCAL_IN ? "in"
                                       : "out",
            &x, o->crossing.family);
}

/* --- ufw -------------------------------------------------------------------------------------- */

static bool is_ufw_keyword(const char *name)
{
    return NAME_IS(name, "app", "comment", "from", "in", "log", "log-all", "on", "out", "port",
        "proto", "to", "delete", "rule", "route");
}

/* ufw drops packets for a gateway as not local, before the rules of its command line apply. Its
 * parser also misreads some names of interfaces, and lacks most protocols. */
static void open_ufw(struct script *s, const struct objection *o, const struct opening *x)
{
    const char *six = o->crossing.family == 6 ? "6" : "";
    const char *hook = o->hook->number == NF_INET_FORWARD    ? "forward"
                       : o->hook->number == NF_INET_LOCAL_IN ? "input"
                                                             : "output";
    struct err_text rule;
    if (strcmp(o->chain->name, "ufw-not-local") == 0 || is_ufw_keyword(x->in) ||
        is_ufw_keyword(x->out) || (x->protocol != 0 && x->port == 0 && !o->crossing.is_tunnel)) {
        add_command(s,
            TEXT("sed -i '/^# End required lines/a -A ufw%s-before-%s%s' /etc/ufw/before%s.rules",
                six, hook, iptables_rule(x, &rule), six));
        s->reloads_ufw = true;
        return;
    }
    const bool is_route = !is_for_nodes(&o->crossing) && o->hook->number == NF_INET_FORWARD;
    const char *ufw = is_route ? "ufw route" : "ufw";
    if (is_for_nodes(&o->crossing))
        err_text_format(&rule, "allow%s%s to %s%s proto %s",
            o->hook->number == NF_INET_LOCAL_OUT ? " out" : OPTION(" in on ", x->in),
            OPTION(" from ", x->src), x->dst[0] ? x->dst : "any",
            x->port ? TEXT(" port %u", x->port) : "", PROTOCOL_OF(x));
    else
        err_text_format(&rule, "allow%s%s%s", OPTION(" in on ", x->in), OPTION(" out on ", x->out),
            x->port ? TEXT(" %s %s port %u proto %s", x->is_source_port ? "from" : "to",
                          x->dst[0] ? x->dst : "any", x->port, PROTOCOL_OF(x))
                    : "");
    add_command(s, TEXT("%s %s", ufw, rule.s));
    /* To overtake the operator's rules. ufw does not prepend a rule that it has at any position,
     * even with another action, which only adding it replaces. */
    if (strstr(o->chain->name, "-user-") != NULL) {
        add_command(s, TEXT("%s delete %s", ufw, rule.s));
        add_command(s, TEXT("%s prepend %s", ufw, rule.s));
    }
}

/* --- firewalld -------------------------------------------------------------------------------- */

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
    bool is_included = o->hook->number == NF_INET_FORWARD || x->protocol == 0 ||
                       x->protocol == IPPROTO_ICMP || x->protocol == IPPROTO_ICMPV6 ||
                       x->port == DNS_PORT ||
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
    } else if (x == NULL || !is_in_zone || (!is_for_nodes(c) && !x->in[0])) {
        return;
    } else if (c->in.is_gateway) {
        open_guest_zone(s, o, x);
    } else if (c->is_authenticated) {
        change_zone_of(s, o->in, TEXT("--add-port=%u/%s", x->port, PROTOCOL_OF(x)));
    } else if (is_for_nodes(c)) {
        change_zone_of(s, o->in,
            TEXT("--add-rich-rule='rule family=ipv%u%s%s %s accept'", c->family,
                OPTION(" source address=", x->src), OPTION(" destination address=", x->dst),
                x->port ? TEXT("port port=%u protocol=%s", x->port, PROTOCOL_OF(x))
                        : TEXT("protocol value=%s", PROTOCOL_OF(x))));
    } else if (c->in.is_tenants) {
        add_once(&s->trusted, TEXT("--change-interface=%s ", x->in));
    } else {
        change_zone_of(s, x->in, TEXT("--add-interface=%s", x->in));
        change_zone_of(s, x->in, "--add-forward");
    }
    s->reloads_firewalld = true;
}

/* --- the script ------------------------------------------------------------------------------- */

static void open_for(struct script *s, const struct objection *o)
{
    enum manager m = manager_of(o);
    struct opening x;
    bool can_open = opening_of(o, &x);
    if (o->hook->is_nat && !o->is_certain) /* a rule would break the other program's forward */
        return;
    if (m == BY_PROXMOX) {
        open_proxmox(s, o);
        /* In iptables its rules for the host only return, so the policy still applies. */
        if (!is_iptables(o->hook->chain) || !o->hook->drops || o->hook->number == NF_INET_FORWARD)
            return;
        m = manager_of_policy(o->hook);
    }
    /* In iptables, a rule could come before those of Proxmox VE, and bypass the guests' own. */
    if (o->crossing.is_in_firewall_bridge && (m != BY_HAND || is_iptables(o->hook->chain)))
        return;
    if (m == BY_FIREWALLD)
        open_firewalld(s, o, can_open ? &x : NULL);
    else if (can_open && m == BY_UFW)
        open_ufw(s, o, &x);
    else if (can_open)
        open_chain(s, o, &x, m);
}

/* Runs each command now, and appends it to a file in the form of a printf format. */
static void write_startup(
    struct buf *b, struct buf *commands, const char *folder, const char *file, const char *format)
{
    buf_printf(b,
        "mkdir -p %s && for r in%s; do sh -c \"$r\" && printf '%s' \"$r\" >>%s/%s; done && ",
        folder, buf_cstr(commands), format, folder, file);
}

/* Leaves `ret` unchanged if the script is empty or too long. */
static void write_script(struct script *s, struct fix *ret)
{
    struct buf b = BUF_INIT;
    for (const struct proxmox_rule *r = s->proxmox.v; r < VEC_END(&s->proxmox); r++)
        buf_printf(&b, "%s%s%s && ", r->command.s, r->destinations.s[0] ? " --dest " : "",
            r->destinations.s);
    buf_add_str(&b, buf_cstr(&s->commands));
    if (s->docker.n > 0)
        write_startup(
            &b, &s->docker, DOCKER_UNIT, "kar-rules.conf", "[Service]\\nExecStartPost=-%s\\n");
    if (s->libvirt.n > 0) { /* a hook that fails keeps the network from starting */
        write_startup(
            &b, &s->libvirt, LIBVIRT_HOOKS, "kar", "#!/bin/sh\\n[ $2 != started ] || %s || :\\n");
        buf_add_str(&b, "chmod +x " LIBVIRT_HOOKS "/kar && ");
    }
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
    if (s->files.n > 0)
        buf_printf(&b, " # to outlast a reboot, also write each rule into%.*s", (int)s->files.n - 1,
            buf_cstr(&s->files));
    s->is_cut = b.n >= REMEDY_BYTES_MAX;
    if (b.n > 0 && !s->is_cut)
        fix_format(ret, "%s", buf_cstr(&b));
    buf_done(&b);
}

static void script_done(struct script *s)
{
    struct buf *const all[] = {
        &s->commands, &s->docker, &s->libvirt, &s->trusted, &s->guests, &s->files};
    for (size_t i = 0; i < ARRAY_LEN(all); i++)
        buf_done(all[i]);
    free(s->proxmox.v);
}

bool objections_remedy(const struct objections *l, struct fix *ret)
{
    const struct objection *worst = objections_worst(l);
    struct script s = {0};
    *ret = (struct fix){.advice_n = 0};
    for (size_t i = 0; i < l->n && !s.is_cut; i++) {
        if (l->v[i].is_certain != worst->is_certain)
            continue;
        open_for(&s, &l->v[i]);
        write_script(&s, ret);
    }
    script_done(&s);
    if (ret->text[0] != '\0' && s.is_cut)
        *ret = *fix("%s" MORE, ret->text);
    if (ret->text[0] != '\0')
        return true;
    if (worst != NULL && worst->hook->is_nat && !worst->is_certain)
        fix_format(ret, "try the connection, which another program may forward");
    else
        fix_format(ret, "accept these packets in the configuration of the host's firewall%s",
            worst != NULL && worst->crossing.is_in_firewall_bridge
                ? ": those that the bridges fwbr* forward, after the rules of Proxmox VE"
                : "");
    return false;
}
