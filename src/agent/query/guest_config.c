/* guest_config.c: see query/guest_config.h. */
#include "agent/query/guest_config.h"

#include <ctype.h>
#include <string.h>

#include "agent/guests/vale.h"
#include "agent/host.h"
#include "base/ifupdown.h"
#include "base/libvirt.h"
#include "base/name.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/vale.h"
#include "intent/project/project.h"
#include "netcfg/host/adopt.h"
#include "schema/annotation.h"

enum { ETHERNET_MTU = 1500, MULTI_QUEUE_DEFAULT = 2 };

struct attachment {
    const struct object *o, *project; /* the project may be NULL */
    enum { BY_BRIDGE, BY_OUR_TAP, BY_GUESTS_TAP, BY_SOCKET } by;
    const char *socket;
    bool guest_listens, vhost_net;
    unsigned queues; /* pairs; 0: the hypervisor's default, one */
    unsigned mtu;
};

/* --- QEMU --- */

/* QEMU gives every guest the same MAC address unless it is told one, so a port without one
 * gets one that is made of its id.
 * The arguments of several ports can be concatenated: all ids differ, and the last -machine
 * memory-backend wins. QEMU never touches the other back ends, so they take no memory.
 * QEMU does not tell a vhost-user back end when the guest turns its receive offloads off, so the
 * guest must not be able to. */
static struct value *qemu_arguments(const struct attachment *x, const char *reconnect)
{
    const char *n = IFNAME_OF(x->o->name);
    const uint8_t *id = x->o->id.b;
    struct mac mac;
    struct buf b = BUF_INIT;
    if (!port_guest_mac(x->o, &mac))
        mac = (struct mac){{0x52, 0x54, id[0], id[1], id[2], id[3]}};
    if (x->by == BY_SOCKET)
        buf_printf(&b,
            "-m 1G -object memory-backend-memfd,id=mem-%s,size=1G,share=on "
            "-machine memory-backend=mem-%s "
            "-chardev socket,id=%s,path=%s,%s -netdev vhost-user,id=%s,chardev=%s",
            n, n, n, x->socket, x->guest_listens ? "server=on,wait=off" : reconnect, n, n);
    else
        buf_printf(&b, "-netdev tap,id=%s,ifname=%s,script=no,downscript=no%s", n, n,
            x->vhost_net ? ",vhost=on" : "");
    if (x->queues)
        buf_printf(&b, ",queues=%u", x->queues);
    buf_printf(&b, " -device virtio-net-pci,netdev=%s,mac=%s,host_mtu=%u%s%s", n,
        mac_format(&mac, (char[MAC_TEXT]){0}), x->mtu, x->queues ? ",mq=on" : "",
        x->by == BY_SOCKET ? ",ctrl_guest_offloads=off" : "");
    struct value *v = value_text(buf_cstr(&b));
    buf_done(&b);
    return v;
}

/* With vhost=on QEMU does not start unless it can open the device. It runs as the TAP's owner. */
static void choose_vhost_net(
    const struct agent *a, const struct netif *tap, struct attachment *x, struct value *to)
{
    static const char *const words[] = {
        [VHOST_NET_MISSING] = "missing", [VHOST_NET_DENIED] = "denied", [VHOST_NET_USABLE] = "on"};
    const struct host *h = a->opt.host;
    if (!h->vhost_net || !tap)
        return;
    enum vhost_net access = h->vhost_net(h->ctx, (uint32_t)netif_uint(tap, NA_TUN_OWNER));
    x->vhost_net = access == VHOST_NET_USABLE;
    value_set_text(to, "vhost_net", words[access]);
}

/* --- libvirt --- */

static void add_escaped(struct buf *b, const char *text)
{
    for (const char *p = text; *p; p++)
        if (strchr("&<>'\"", *p))
            buf_printf(b, "&#%d;", *p);
        else
            buf_add_byte(b, (uint8_t)*p);
}

/* One line: `before`, the escaped text and `after`. */
static void add_line(
    struct buf *b, const char *indent, const char *before, const char *text, const char *after)
{
    buf_printf(b, "%s%s", indent, before);
    add_escaped(b, text);
    buf_printf(b, "%s\n", after);
}

/* A line with the alias of the port's device, in which libvirt allows no dot. */
static void add_alias(
    struct buf *b, const char *indent, const char *before, const char *port, const char *after)
{
    buf_printf(b, "%s%sua-kar-", indent, before);
    for (const char *p = port; *p; p++)
        buf_add_str(b, isalnum((uint8_t)*p) || *p == '_' || *p == '-' ? (char[]){*p, 0} : "-dot-");
    buf_printf(b, "%s\n", after);
}

static void add_source(struct buf *b, const char *in, const struct attachment *x)
{
    switch (x->by) {
    case BY_BRIDGE:
        add_line(b, in, "  <source bridge='", IFNAME_OF(x->o->name), "'/>");
        break;
    case BY_OUR_TAP:
        add_line(b, in, "  <target dev='", IFNAME_OF(x->o->name), "' managed='no'/>");
        break;
    case BY_GUESTS_TAP:
        add_line(b, in, "  <target dev='", IFNAME_OF(x->o->name), "'/>");
        break;
    case BY_SOCKET:
        add_line(b, in, "  <source type='unix' path='", x->socket,
            x->guest_listens ? "' mode='server'/>" : "' mode='client'>");
        if (!x->guest_listens)
            buf_printf(b, "%s    <reconnect enabled='yes' timeout='1'/>\n%s  </source>\n", in, in);
        add_alias(b, in, "  <alias name='", x->o->name, "'/>");
        break;
    }
}

static void add_interface(struct buf *b, const char *in, const struct attachment *x)
{
    buf_printf(b, "%s<interface type='%s'>\n", in,
        x->by == BY_BRIDGE   ? "bridge"
        : x->by == BY_SOCKET ? "vhostuser"
                             : "ethernet");
    struct mac mac;
    if (x->by != BY_BRIDGE && port_guest_mac(x->o, &mac))
        add_line(b, in, "  <mac address='", mac_format(&mac, (char[MAC_TEXT]){0}), "'/>");
    add_source(b, in, x);
    buf_printf(b, "%s  <model type='virtio'/>\n", in);
    if (x->queues)
        buf_printf(b, "%s  <driver queues='%u'/>\n", in, x->queues);
    if (x->by != BY_SOCKET)
        buf_printf(b, "%s  <mtu size='%u'/>\n", in, x->mtu);
    buf_printf(b, "%s</interface>\n", in);
}

/* As after a flag of karctl, which is how the hook parses it. */
static void add_field_value(struct buf *b, const struct value *v)
{
    if (value_is(v, VALUE_TEXT))
        add_escaped(b, v->s);
    else if (!value_is(v, VALUE_LIST))
        value_to_json(v, 0, b);
    for (size_t i = 0; value_is(v, VALUE_LIST) && i < v->n; i++) {
        buf_add_str(b, i ? "," : "");
        add_field_value(b, v->v[i]);
    }
}

/* The hook's port gets these from its overlay's project, as they are when the domain starts. */
static bool is_inherited(const struct attachment *x, const char *field)
{
    const struct value *v = x->project ? value_get(x->project->spec, field) : NULL;
    return strcmp(field, "project") == 0 || (v && value_equal(v, value_get(x->o->spec, field)));
}

/* What the hook needs to create the port on any node. The domain is the owner, and the host side's
 * MAC address must differ between two nodes. */
static void add_metadata(struct buf *b, const struct attachment *x, const char *node)
{
    const struct object *port = x->o;
    buf_add_str(b, "<metadata>\n  <kar:ports xmlns:kar='" LIBVIRT_NAMESPACE "'>\n"
                   "    <kar:port name='");
    add_escaped(b, port->name);
    for (const struct field *f = schema_kinds[KIND_PORT].fields; f->name; f++) {
        if (!value_get(port->spec, f->name) || field_is_annotation(f) || is_inherited(x, f->name) ||
            strcmp(f->name, "owner") == 0 || strcmp(f->name, "mac") == 0)
            continue;
        buf_printf(b, "' %s='", f->name);
        add_field_value(b, object_value(port, f->name, node));
    }
    buf_add_str(b, "'/>\n  </kar:ports>\n</metadata>\n");
}

/* libvirt has no attribute for ctrl_guest_offloads. With <mtu> in a vhostuser interface it fails to
 * start the domain, because it sets the MTU on a host interface too (seen with 9.0). */
static void add_override(struct buf *b, const struct attachment *x)
{
    buf_add_str(b, "<qemu:override xmlns:qemu='http://libvirt.org/schemas/domain/qemu/1.0'>\n");
    add_alias(b, "", "  <qemu:device alias='", x->o->name, "'>");
    buf_printf(b,
        "    <qemu:frontend>\n"
        "      <qemu:property name='host_mtu' type='unsigned' value='%u'/>\n",
        x->mtu);
    buf_add_str(b, "      <qemu:property name='ctrl_guest_offloads' type='bool' value='false'/>\n"
                   "    </qemu:frontend>\n"
                   "  </qemu:device>\n"
                   "</qemu:override>\n");
}

static void set_libvirt(const struct attachment *x, const char *node, struct value *to)
{
    struct buf b = BUF_INIT;
    if (x->by != BY_BRIDGE)
        add_metadata(&b, x, node);
    if (x->by == BY_SOCKET)
        buf_add_str(&b, "<memoryBacking>\n"
                        "  <source type='memfd'/>\n"
                        "  <access mode='shared'/>\n"
                        "</memoryBacking>\n");
    buf_add_str(&b, "<devices>\n");
    add_interface(&b, "  ", x);
    buf_add_str(&b, "</devices>\n");
    if (x->by == BY_SOCKET)
        add_override(&b, x);
    value_set_text(to, "libvirt", buf_cstr(&b));
    buf_clear(&b);
    add_interface(&b, "", x);
    value_set_text(to, "libvirt_interface", buf_cstr(&b));
    buf_done(&b);
}

/* --- Proxmox VE --- */

/* An adopted bridge has its manager's stanza, and a second one would replace its ports. */
static void set_proxmox(const struct netif *bridge, unsigned mtu, struct value *to)
{
    struct buf b = BUF_INIT;
    if (!bridge->ours || netif_is_adopted(bridge))
        return;
    ifupdown_placeholder(bridge->name, netif_uint(bridge, NA_BR_VLAN_FILTERING) != 0, mtu, &b);
    value_set_text(to, "proxmox", buf_cstr(&b));
    buf_done(&b);
}

/* --- which objects --- */

static unsigned at_most(unsigned mtu, const struct netif *link)
{
    unsigned most = link ? (unsigned)netif_uint(link, NA_MTU) : 0;
    return most && (!mtu || most < mtu) ? most : mtu;
}

/* libvirt drops a target name that looks like one of its own. */
static bool libvirt_can_create(const char *name, const struct netif *link)
{
    return (!link || link->kind == LINK_TAP) && strncmp(name, "vnet", 4) != 0;
}

static bool describe_port(
    const struct agent *a, const struct live *l, const struct value *here, struct attachment *x)
{
    const struct object *o = x->o, *vale = vale_of_port(a->intent, o, a->node);
    const struct netif *link = netstate_link(&l->state, o->name);
    const char *bridge = link ? netif_name(link, NA_MASTER) : object_text(o, "switch", a->node);
    x->socket = value_get_text(here, "socket");
    x->guest_listens = object_is(o, "guest_server", a->node);
    x->queues = (unsigned)object_uint(o, "queues", a->node);
    if (!x->queues && object_bool(o, "multi_queue", a->node))
        x->queues = MULTI_QUEUE_DEFAULT;
    x->mtu = vale ? (unsigned)vale_mtu(a, vale) : 0;
    if (vale_port_is(o, "vhost-user")) {
        x->by = BY_SOCKET;
        return x->socket != NULL;
    }
    x->mtu = at_most(at_most(x->mtu, link), bridge ? netstate_link(&l->state, bridge) : NULL);
    unsigned own = (unsigned)object_uint(o, "mtu", a->node);
    x->mtu = own && (!x->mtu || own < x->mtu) ? own : x->mtu;
    x->by = vale_port_is(o, "tap") ? BY_OUR_TAP : BY_GUESTS_TAP;
    if (x->by == BY_OUR_TAP)
        return here != NULL;
    return vale_port_is(o, "existing") && libvirt_can_create(IFNAME_OF(o->name), link);
}

/* An overlay that is the uplink of a switch has no bridge of its own. */
static bool describe_switch(const struct live *l, const struct value *here, struct attachment *x)
{
    const struct netif *link = value_get(here, "ifname") ? netstate_link(&l->state, x->o->name)
                                                         : NULL;
    x->by = BY_BRIDGE;
    x->mtu = at_most(0, link);
    return link && link->kind == LINK_BRIDGE;
}

void guest_config_add(
    const struct agent *a, const struct live *l, const struct object *o, struct value *live)
{
    struct value *here = value_get(live, a->node);
    struct attachment x = {.o = o, .project = project_find(a->intent, object_project(o))};
    if ((!l->in_full && !vale_named_by(o)) || !intent_on_node(a->intent, o, a->node) ||
        !(o->kind == KIND_PORT ? describe_port(a, l, here, &x) : describe_switch(l, here, &x)))
        return;
    x.mtu = x.mtu ? x.mtu : ETHERNET_MTU;
    if (x.by == BY_OUR_TAP)
        choose_vhost_net(a, netstate_link(&l->state, o->name), &x, here);
    if (x.by == BY_SOCKET || x.by == BY_OUR_TAP) {
        /* No spelling suits every QEMU: reconnect-ms came in 9.2, and 10.2 dropped reconnect. */
        value_set(here, "qemu", qemu_arguments(&x, "reconnect=1"));
        value_set(here, "qemu_9_2", qemu_arguments(&x, "reconnect-ms=1000"));
    }
    if (l->in_full)
        set_libvirt(&x, a->node, here ? here : value_set(live, a->node, value_map()));
    if (l->in_full && x.by == BY_BRIDGE)
        set_proxmox(netstate_link(&l->state, o->name), x.mtu, here);
}
