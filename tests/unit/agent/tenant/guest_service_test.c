/* guest_service_test.c: what n1 of a cluster sends to kard-guest, whose real table receives it. */
#include <errno.h>

#include "../../guest/guest_world.h"
#include "agent/cluster/members.h"
#include "agent/state.h"
#include "agent/tenant/guest_service_wire.h"
#include "agent_cluster.h"
#include "service/control_unix.h"

static struct {
    struct table table, saved;
    size_t saved_lines;
    bool disk_is_full;
    struct guest_servers host_servers;
    bool stopped, hangs, port_is_taken, is_older, upstream_is_dead, connected, used, polled;
    unsigned connections, ports_sent;
    uint32_t sockets_link; /* that the only segment's sockets are bound to */
} service;

static const struct segment *segment(void)
{
    void *s = NULL;
    map_each(&service.table.segments, &(size_t){0}, NULL, NULL, &s);
    return s;
}

static bool was_used(void *ctx)
{
    (void)ctx;
    return service.used;
}

static int connect_to(void *ctx)
{
    (void)ctx;
    if (service.stopped)
        return -ECONNREFUSED;
    service.connections++;
    service.connected = service.used = true;
    return 0;
}

static void disconnect(void *ctx, bool unused)
{
    (void)ctx;
    service.connected = service.polled = false;
    service.used &= !unused;
}

static int send_to(void *ctx, const struct value *message)
{
    const struct value *ports = value_get(message, "ports");
    (void)ctx;
    if (service.hangs || !service.connected)
        return service.hangs ? -EAGAIN : -EPIPE;
    struct buf text = BUF_INIT;
    value_to_json(message, 0, &text);
    assert_true(text.n < CONTROL_MESSAGE_MAX);
    buf_done(&text);
    service.ports_sent += ports ? (unsigned)ports->n : 0;
    service.polled |= !table_apply(&service.table, message);
    return 0;
}

static int send_sockets(
    void *ctx, const struct guest_segment *s, unsigned held, const char *name, struct err *e)
{
    (void)ctx, (void)held;
    if (service.port_is_taken)
        err_set(e, ERR_IN_USE, what("cannot serve %s", name), why("the port is taken"), NULL);
    else
        service.sockets_link = s->link;
    return 0;
}

static int receive(void *ctx, struct value **ret)
{
    (void)ctx;
    if (!service.connected || !service.polled)
        return service.connected ? 0 : -EPIPE;
    service.polled = false;
    *ret = value_map();
    value_set_int(*ret, "protocol", GUEST_PROTOCOL);
    if (!service.is_older)
        value_set_int(*ret, "revision", GUEST_REVISION);
    struct value *needs = value_set(*ret, "needs", value_list());
    value_add(needs, value_int(7));
    if (segment() && segment()->is.link != service.sockets_link)
        value_add(needs, value_text(ID_TEXT(&segment()->is.id)));
    if (service.upstream_is_dead)
        value_add(value_set(*ret, "dead_upstreams", value_list()),
            value_text(ID_TEXT(&segment()->is.router)));
    return 1;
}

static struct resolv_conf host_resolver(void *ctx)
{
    (void)ctx;
    return (struct resolv_conf){service.host_servers, {1, 3, true}};
}

static int save(void *ctx, const struct buf *lines, bool appends, struct err *e)
{
    struct value *message;
    (void)ctx;
    if (!appends || service.disk_is_full) {
        table_done(&service.saved);
        table_init(&service.saved, 1);
        service.saved_lines = 0;
    }
    if (lines && service.disk_is_full)
        return err_set(e, ERR_IO, "cannot save", "the disk is full", NULL);
    for (size_t at = 0, n; lines && at < lines->n; at += n + 1, service.saved_lines++) {
        const char *line = (const char *)lines->p + at;
        n = (size_t)((const char *)memchr(line, '\n', lines->n - at) - line);
        assert_int_equal(value_from_json(line, n, &message, e), 0);
        assert_true(table_apply(&service.saved, message));
        value_free(message);
    }
    return 0;
}

static const struct guest_service_wire wire = {
    NULL, was_used, connect_to, disconnect, send_to, send_sockets, receive, host_resolver, save};

static void apply(unsigned node, const char *docs)
{
    does(node, "change.apply", what("{'yes':true,'docs':[%s]}", docs));
    pass(200);
}

static void restart_kard(void)
{
    if (c.node[0].t.agent)
        test_agent_stop(&c.node[0].t);
    node_start(&c.node[0]);
    pass(2000);
}

static int open_tenant(void **state)
{
    memset(&service, 0, sizeof(service));
    table_init(&service.table, 1);
    open_cluster(state);
    c.node[0].t.guest_service = c.node[0].t.agent->opt.guest_service = &wire;
    apply(0, "{'kind':'nic','name':'eth1','nodes':'all','spec':{'address':"
             "{'n1':'198.51.100.1/24','n2':'198.51.100.2/24','n3':'198.51.100.3/24'}}}");
    assert_int_equal(service.connections, 0);
    apply(0, "{'kind':'router','name':'red','nodes':'all','spec':{'exit':'host'}},"
             "{'kind':'overlay','name':'web','nodes':'all','spec':{'underlay':'eth1',"
             "'router':'red','subnet':'10.1.0.0/24'}}");
    apply(0, "{'kind':'port','name':'a','spec':{'switch':'web','address':'10.1.0.11'}}");
    pass(2000);
    return 0;
}

static int close_tenant(void **state)
{
    table_done(&service.table);
    int r = close_all(state);
    table_done(&service.saved);
    return r;
}

static void expect_port(const char *name, const char *address)
{
    char text[IP_TEXT];
    const struct port *p = table_by_name(&service.table, segment(), name);
    assert_string_equal(p ? ip_format(&p->is.address4, text) : "none", address);
}

static void expect_router(const char *state, const char *says)
{
    struct buf b = BUF_INIT;
    const struct value *v = at(
        does(0, "object.show", "{'kind':'router','name':'red'}"), "status/n1");
    value_to_json(v, 0, &b);
    if (strcmp(text_at(v, "state"), state) != 0 || !strstr(buf_cstr(&b), says))
        fail_msg("expected %s with \"%s\": %s", state, says, buf_cstr(&b));
    buf_done(&b);
}

static void expect_servers(const struct guest_servers *l, const char *expected)
{
    struct buf b = BUF_INIT;
    char text[IP_TEXT];
    for (size_t i = 0; i < l->n; i++)
        buf_printf(&b, "%s%s", i ? " " : "", ip_format(&l->v[i], text));
    assert_string_equal(buf_cstr(&b), expected);
    buf_done(&b);
}

static void a_change_sends_only_its_port(void **state)
{
    (void)state;
    service.ports_sent = 0;
    apply(1, "{'kind':'port','name':'b','spec':{'switch':'web','address':'10.1.0.12'}}");
    expect_port("b", "10.1.0.12");
    apply(1, "{'op':'set','kind':'port','name':'b','spec':{'address':'10.1.0.13'}}");
    expect_port("b", "10.1.0.13");
    apply(1, "{'op':'delete','kind':'port','name':'b'}");
    expect_port("b", "none");
    apply(0, "{'kind':'switch','name':'lan'},{'kind':'port','name':'c','spec':{'switch':'lan'}}");
    expect_port("a", "10.1.0.11");
    assert_int_equal(service.ports_sent, 3);
    assert_int_equal(service.table.ports.n, 1);
}

static void guests_of_a_project_have_short_names(void **state)
{
    (void)state;
    apply(0, "{'op':'set','kind':'router','name':'red','to':'acme.main'},"
             "{'kind':'project','name':'acme','spec':{'underlay':'eth1'}}");
    apply(0, "{'kind':'port','name':'acme.www','spec':{'switch':'web','address':'10.1.0.12'}}");
    expect_port("acme.www", "10.1.0.12");
    apply(1, "{'op':'set','kind':'router','name':'acme.main','spec':{'project':'acme'}}");
    assert_string_equal(segment()->is.router_name, "main");
    expect_port("www", "10.1.0.12");
    expect_port("acme.www", "none");
    expect_port("a", "10.1.0.11");
    apply(1, "{'op':'set','kind':'router','name':'acme.main','spec':{'project':null}}");
    assert_string_equal(segment()->is.router_name, "acme.main");
    expect_port("www", "none");
}

static void either_side_may_restart(void **state)
{
    (void)state;
    expect_router("active", "");
    world_port(&service.table, 1, 1, "stale", "10.1.0.99", NULL);
    restart_kard();
    assert_int_equal(service.table.ports.n, 1);
    expect_port("a", "10.1.0.11");
    table_done(&service.table);
    table_init(&service.table, 1);
    service.sockets_link = 0;
    service.connected = false;
    service.stopped = true;
    pass(2000);
    expect_router("degraded", "systemctl start kard-guest.socket");
    service.stopped = false;
    service.port_is_taken = true;
    pass(2000);
    expect_router("degraded", "the port is taken");
    service.port_is_taken = false;
    pass(6000);
    expect_router("active", "");
    expect_port("a", "10.1.0.11");
    assert_int_equal(
        service.sockets_link, netstate_link(kernel_fake_state(c.node[0].t.kernel), "web")->index);
}

static void a_service_that_hangs_is_reported_and_catches_up(void **state)
{
    (void)state;
    service.hangs = true;
    apply(0, "{'kind':'port','name':'b','spec':{'switch':'web','address':'10.1.0.12'}}");
    pass(21000);
    expect_router("degraded", "has not answered");
    service.hangs = false;
    pass(2000);
    expect_router("active", "");
    expect_port("b", "10.1.0.12");
}

static void the_last_overlay_ends_the_service(void **state)
{
    (void)state;
    service.hangs = true; /* so kard stops before it has sent the deletion */
    apply(0,
        "{'op':'delete','kind':'port','name':'a'},{'op':'delete','kind':'overlay','name':'web'}");
    assert_non_null(segment());
    test_agent_stop(&c.node[0].t);
    service.hangs = false;
    restart_kard();
    assert_int_equal(service.table.segments.n + service.table.ports.n, 0);
    assert_int_equal(service.saved_lines, 0);
    assert_false(service.connected || service.used);
    service.connections = 0;
    restart_kard();
    assert_int_equal(service.connections, 0);
}

static void upstream_servers_are_outside_the_cluster(void **state)
{
    static const char *const refused[] = {"198.51.100.1", "198.51.100.2", "198.51.100.53"};
    (void)state;
    service.host_servers = (struct guest_servers){
        {world_ip("127.0.0.1"), world_ip("198.51.100.1"), world_ip("169.254.0.53"),
            world_ip("10.1.0.1"), world_ip("192.0.2.53")},
        5};
    pass(6000);
    expect_servers(&segment()->is.upstream, "10.1.0.1 192.0.2.53"); /* the host's own 10.1.0.1 */
    assert_memory_equal(
        &segment()->is.retry, (&(struct guest_retry){1, 3, true}), sizeof(struct guest_retry));
    apply(
        0, "{'op':'set','kind':'router','name':'red','spec':{'dns':['10.1.0.11','203.0.113.53']}}");
    expect_servers(&segment()->is.announced, "10.1.0.11");
    expect_servers(&segment()->is.upstream, "203.0.113.53");
    assert_false(segment()->is.retry.rotate);
    for (size_t i = 0; i < ARRAY_LEN(refused); i++) {
        apply(0, what("{'op':'set','kind':'router','name':'red','spec':{'dns':'%s'}}", refused[i]));
        expect_servers(&segment()->is.upstream, "");
        expect_router("degraded", what("are not relayed to %s", refused[i]));
    }
    apply(0, "{'op':'set','kind':'router','name':'red','spec':{'dns':null,'exit':'none'}}");
    expect_servers(&segment()->is.upstream, "");
    expect_router("active", "");
}

static void dead_upstream_servers_degrade_the_router(void **state)
{
    (void)state;
    service.host_servers = (struct guest_servers){{world_ip("192.0.2.53")}, 1};
    service.upstream_is_dead = true;
    pass(6000);
    expect_router("degraded", "none of the host's name servers replies");
    service.upstream_is_dead = false;
    pass(6000);
    expect_router("active", "");
}

static void an_address_of_another_router_is_not_the_hosts(void **state)
{
    (void)state;
    service.host_servers = (struct guest_servers){{world_ip("192.0.2.53")}, 1};
    apply(0, "{'kind':'router','name':'blue','spec':{'forwards':[{'address':'192.0.2.53','udp':53,'"
             "targets':['10.2.0.11']}]}},"
             "{'kind':'overlay','name':'other','spec':{'underlay':'eth1','router':'blue','subnet':'"
             "10.2.0.0/24'}}");
    pass(6000);
    apply(0, "{'kind':'router','name':'green','spec':{}}");
    expect_servers(&segment()->is.upstream, "192.0.2.53");
}

static bool doctor_says(const char *text)
{
    struct buf b = BUF_INIT;
    value_to_json(does(0, "doctor", "{}"), 0, &b);
    bool says = strstr(buf_cstr(&b), text) != NULL;
    buf_done(&b);
    return says;
}

static void the_saved_table_is_current_or_absent(void **state)
{
    const size_t before = service.saved_lines;
    (void)state;
    service.connected = false;
    service.stopped = true;
    apply(1, "{'kind':'port','name':'b','spec':{'switch':'web','address':'10.1.0.12'}}");
    apply(0, "{'op':'delete','kind':'port','name':'a'}");
    assert_non_null(table_by_name(&service.saved, segment(), "b"));
    assert_null(table_by_name(&service.saved, segment(), "a"));
    assert_int_equal(service.saved_lines, before + 2);
    service.stopped = false;
    service.disk_is_full = true;
    apply(1, "{'kind':'port','name':'c','spec':{'switch':'web','address':'10.1.0.13'}}");
    assert_true(doctor_says("the disk is full"));
    service.disk_is_full = false;
    pass(6000);
    assert_false(doctor_says("the disk is full"));
    test_agent_stop(&c.node[0].t);
    assert_int_equal(service.saved.segments.n + service.saved.ports.n, 3);
    restart_kard();
}

static void an_older_node_cannot_confirm_addresses(void **state)
{
    (void)state;
    apply(0, "{'op':'set','kind':'overlay','name':'web','spec':{'subnet':['10.1.0.0/24','fd00:1::/"
             "64']}}");
    for (int older = 1; older >= 0; older--) {
        for (int i = 0; i < 60; i++) {
            members_named(c.node[0].t.agent->members, "n2")->level = older ? LEVEL_0_3 : LEVEL_0_4;
            pass(100);
        }
        assert_int_equal(
            table_by_name(&service.table, segment(), "a")->is.address6.family, older ? 6 : 0);
    }
}

#define SET(kind, name, spec) "{'op':'set','kind':'" kind "','name':'" name "','spec':{" spec "}}"

static void dhcp_options_follow_their_fields(void **state)
{
    const struct table *tables[] = {&service.table, &service.saved};
    (void)state;
    service.is_older = true;
    pass(6000);
    assert_false(doctor_says("older than kard"));
    apply(1, SET("overlay", "web",
                 "'ntp':['10.1.0.5','192.0.2.1'],'boot_server':'10.1.0.5',"
                 "'boot_file':'boot\\\\x \\'}','boot_file_uefi':'u','boot_file_http':'http://h',"
                 "'boot_file_ipxe':'i'"));
    apply(1, SET("port", "a", "'boot_file_ipxe':'http://own'"));
    for (size_t i = 0; i < ARRAY_LEN(tables); i++) {
        const struct segment *s = table_segment(tables[i], &segment()->is.id);
        const struct guest_boot all = {world_ip("10.1.0.5"), {"boot\\x \"}", "u", "http://h", "i"}};
        const struct guest_boot own = {.files[GUEST_BOOT_IPXE] = "http://own"};
        expect_servers(&s->is.ntp, "10.1.0.5 192.0.2.1");
        assert_memory_equal(&s->is.boot, &all, sizeof(all));
        assert_memory_equal(table_by_name(tables[i], s, "a")->boot, &own, sizeof(own));
    }
    assert_true(doctor_says("older than kard"));
    service.is_older = false;
    pass(6000);
    assert_false(doctor_says("older than kard"));
    apply(1, SET("port", "a", "'boot_file_ipxe':null"));
    assert_null(table_by_name(&service.table, segment(), "a")->boot);
}

static void many_long_boot_files_fit_into_messages(void **state)
{
    enum { PORTS = 70 };
    struct buf docs = BUF_INIT, file = BUF_INIT;
    (void)state;
    buf_add_str(&file, "http://");
    for (int i = 7; i < GUEST_BOOT_FILE_BYTES - 1; i++)
        buf_add_str(&file, "\\\\");
    const char *f = buf_cstr(&file);
    for (int i = 0; i < PORTS; i++)
        buf_printf(&docs,
            "%s{'kind':'port','name':'p%d','spec':{'switch':'web','boot_file':'%s',"
            "'boot_file_uefi':'%s','boot_file_http':'%s','boot_file_ipxe':'%s'}}",
            i ? "," : "{'docs':[", i, f, f, f, f);
    buf_add_str(&docs, "]}");
    does(0, "change.apply", buf_cstr(&docs));
    pass(2000);
    restart_kard();
    assert_int_equal(service.table.ports.n, 1 + PORTS);
    buf_done(&docs);
    buf_done(&file);
}

/* why NULL: no warning of TFTP. */
static void expect_tftp_warning(const char *docs, const char *why_)
{
    struct buf b = BUF_INIT;
    value_to_json(does(0, "change.apply", what("{'yes':true,'docs':[%s]}", docs)), 0, &b);
    const char *warning = strstr(buf_cstr(&b), "network boot by TFTP may fail");
    if (why_ ? !warning || !strstr(warning, why_) : warning != NULL)
        fail_msg("%s: %s", docs, warning ? warning : "no warning");
    buf_done(&b);
    pass(200);
}

static void obstacles_to_tftp_are_announced_once(void **state)
{
    static const struct {
        const char *docs, *why;
    } steps[] = {
        {SET("overlay", "web", "'boot_server':'192.0.2.69','boot_file':'http://h/a'")},
        {SET("overlay", "web", "'boot_file':'a'"), "NAT"},
        {SET("overlay", "web", "'boot_file':'b'")},
        {SET("router", "red", "'exit':'none'"), "has no exit"},
        {"{'kind':'port','name':'tftp','spec':{'switch':'web','address':'10.1.0.5'}},"
         "{'kind':'firewall','name':'client'},{'kind':'firewall','name':'server'}," SET(
             "overlay", "web", "'boot_server':'10.1.0.5'")},
        {SET("port", "tftp", "'firewall':'server'"), "UDP port 69 from"},
        {SET("firewall", "server", "'in':[{'udp':69}],'out':[{'udp':69}]"), "of its firewalls"},
        {SET("firewall", "server", "'out':[{'to':'web'}]")},
        {SET("port", "a", "'firewall':'client'"), "all UDP ports from the boot server"},
        {"{'kind':'port','name':'b','spec':{'switch':'web','firewall':'client'}}", "for b"},
        {SET("firewall", "client", "'in':[{'udp':'any','from':'server'}]")},
        {"{'kind':'port','name':'c','spec':{'switch':'web','firewall':'client'}}"},
        {SET("firewall", "client", "'out':[{'tcp':80}]"), "UDP port 69 to"},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(steps); i++)
        expect_tftp_warning(steps[i].docs, steps[i].why);
}

#define TENANT(f) cmocka_unit_test_setup_teardown(f, open_tenant, close_tenant)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TENANT(a_change_sends_only_its_port),
        TENANT(the_saved_table_is_current_or_absent),
        TENANT(an_older_node_cannot_confirm_addresses),
        TENANT(dhcp_options_follow_their_fields),
        TENANT(many_long_boot_files_fit_into_messages),
        TENANT(obstacles_to_tftp_are_announced_once),
        TENANT(guests_of_a_project_have_short_names),
        TENANT(either_side_may_restart),
        TENANT(a_service_that_hangs_is_reported_and_catches_up),
        TENANT(the_last_overlay_ends_the_service),
        TENANT(upstream_servers_are_outside_the_cluster),
        TENANT(dead_upstream_servers_degrade_the_router),
        TENANT(an_address_of_another_router_is_not_the_hosts),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
