/* vale_netdev_test.c: netdev ports of the real kard-vale, with the BPF programs and without.
 *
 *     tap0 ── fast ── tap1        The test is the guest behind each TAP.
 *              │                  Guest N has the MAC address 02:00:00:00:00:0N.
 *             tap2
 *
 * test: netns,tsan 20s 30%
 * test.vm: kernel 30s 100%
 */
#include <arpa/inet.h>
#include <linux/if_tun.h>
#include <linux/virtio_net.h>
#include <net/if.h>
#include <poll.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../unit/section.h"
#include "base/mem.h"
#include "base/time.h"
#include "kernel_lab.h"
#include "netdev_rig.h"
#include "vale/bypass_linux.h"
#include "vale/netdev_linux.h"

enum { GUESTS = 3, ALL = 0xff, WAIT_MS = 60000 };

#define EVENTUALLY(condition)                                                     \
    for (time_ms until = clock_monotonic() + WAIT_MS; !(condition); usleep(5000)) \
    assert_true(clock_monotonic() < until)

struct packet {
    struct virtio_net_hdr offload;
    uint8_t data[16384];
    size_t bytes;
};

static const char *const names[GUESTS] = {"tap0", "tap1", "tap2"};
static struct rig rig;
static int taps[GUESTS];
static bool bpf;

static struct packet packet(uint8_t from, uint8_t to, size_t bytes)
{
    static unsigned serial;
    struct packet p = {.bytes = bytes};
    serial++;
    for (size_t i = 0; i < bytes; i++)
        p.data[i] = (uint8_t)(serial + i % 251);
    rig_header(p.data, from, to);
    return p;
}

static void put(unsigned guest, const struct packet *p)
{
    size_t n = sizeof(p->offload) + p->bytes;
    assert_int_equal(write(taps[guest], p, n), n);
}

static struct packet get(unsigned guest)
{
    struct packet p;
    assert_int_equal(poll(&(struct pollfd){taps[guest], POLLIN}, 1, WAIT_MS), 1);
    ssize_t n = read(taps[guest], &p, sizeof(p.offload) + sizeof(p.data));
    assert_true(n > 0);
    p.bytes = (size_t)n - sizeof(p.offload);
    return p;
}

static void expect(unsigned guest, const struct packet *sent)
{
    struct packet p = get(guest);
    assert_int_equal(p.bytes, sent->bytes);
    assert_memory_equal(p.data, sent->data, p.bytes);
    p.offload.hdr_len = sent->offload.hdr_len; /* only a hint */
    assert_memory_equal(&p.offload, &sent->offload, sizeof(p.offload));
}

static void pass(uint8_t from, uint8_t to, size_t bytes)
{
    struct packet p = packet(from, to, bytes);
    put(from, &p);
    expect(to, &p);
}

static void flood(unsigned guest, uint8_t from, uint8_t to)
{
    struct packet p = packet(from, to, 60);
    put(guest, &p);
    for (unsigned other = 0; other < GUESTS; other++)
        if (other != guest)
            expect(other, &p);
}

/* The switch learns every guest. Fails if a guest had a frame that nobody expected. */
static void all_broadcast(void)
{
    for (uint8_t guest = 0; guest < GUESTS; guest++)
        flood(guest, guest, ALL);
}

static struct value *call(const char *op, const char *name)
{
    struct value *request = value_map();
    value_set_text(request, "name", name);
    return rig_call(&rig, op, request);
}

static struct vale_port_status status(const char *name)
{
    struct value *answer = call("port.list", "fast"), *ports = value_get(answer, "ports");
    struct vale_port_status s = {0};
    for (size_t i = 0; i < ports->n && strcmp(s.config.name, name) != 0; i++)
        assert_int_equal(vale_status_from_value(ports->v[i], &s, NULL), 0);
    value_free(answer);
    assert_string_equal(s.config.name, name);
    return s;
}

static const struct vale_counters *counters(const char *name)
{
    return &rig.counters[status(name).slot];
}

static size_t macs_known(void)
{
    struct value *answer = call("macs", "fast");
    size_t n = value_get(answer, "macs")->n;
    value_free(answer);
    return n;
}

static void set_switch(const char *name, uint32_t ageing_s)
{
    struct vale_switch_config config = vale_switch_defaults(name);
    config.ageing_s = ageing_s;
    config.ring = VALE_RING_MIN;
    value_free(rig_call(&rig, "switch.set", vale_switch_to_value(&config)));
}

static void attach(const char *vale, const char *name)
{
    assert_int_equal(rig_attach(&rig, vale, name, bpf), bpf ? ERR_OK : ERR_DENIED);
}

static void freeze_service(void)
{
    kill(rig.pid, SIGSTOP);
    assert_int_equal(waitpid(rig.pid, NULL, WUNTRACED), rig.pid);
}

static int setup(void **state)
{
    (void)state;
    rig_init(&rig, true);
    set_switch("fast", VALE_AGEING_S_DEFAULT);
    for (unsigned guest = 0; guest < GUESTS; guest++) {
        taps[guest] = rig_tap(names[guest], IFF_VNET_HDR);
        if (guest < 2)
            sh("ip link set %s mtu 9000", names[guest]);
        attach("fast", names[guest]);
    }
    all_broadcast();
    return 0;
}

static int teardown(void **state)
{
    (void)state;
    for (unsigned guest = 0; guest < GUESTS; guest++)
        close(taps[guest]);
    return rig_done(&rig);
}

static void frames_arrive_whole_once_and_counted(void **state)
{
    (void)state;
    uint64_t frames = 0, bytes = 0;
    for (size_t n = 14; n <= 9014; n += n >= 1914 && n < 2114 ? 1 : 100) { /* a slot ends there */
        pass(0, 1, n);
        frames++;
        bytes += n;
    }
    const struct vale_counters *from = counters("tap0"), *to = counters("tap1");
    EVENTUALLY(from->rx_packets == frames + 1 && from->rx_bytes == bytes + 60);
    EVENTUALLY(to->tx_packets == frames + 2 && to->tx_bytes == bytes + 120);

    struct packet to_itself = packet(0, 0, 60), over_mtu = packet(0, 2, 1515);
    put(0, &to_itself);
    put(0, &over_mtu);
    pass(0, 2, 1514);
    EVENTUALLY(counters("tap2")->tx_dropped == 1);
    flood(0, 0, 77);
    all_broadcast();
}

static void only_the_kernel_forwards_while_the_worker_stands(void **state)
{
    (void)state;
    enum { TOO_MANY = 10 };
    attach("fast", "tap1"); /* a later port learns what the others know */
    flood(1, 1, ALL);
    freeze_service();
    struct packet p = packet(1, 0, 2100);
    for (unsigned i = 0; i < VALE_RING_MIN + TOO_MANY; i++) {
        put(1, &p);
        if (bpf)
            expect(0, &p);
    }
    assert_int_equal(poll(&(struct pollfd){taps[0], POLLIN}, 1, 0), 0);
    kill(rig.pid, SIGCONT);
    const struct vale_counters *c = counters("tap1");
    EVENTUALLY(bpf || c->rx_dropped >= TOO_MANY);
    for (uint64_t i = 0; !bpf && i + c->rx_dropped < VALE_RING_MIN + TOO_MANY; i++)
        expect(0, &p);
    all_broadcast();
}

/* Three TCP segments of 1,000 bytes in one frame, after a VLAN tag unless tpid is 0. */
static struct packet tso_packet(uint8_t to, uint16_t tpid, uint16_t tci)
{
    static const uint16_t ip_and_tcp[] = {ETH_P_IP, 0x4500, 3040, 0, 0x4000, 0x4006, 0x1b16, 0x0a00,
        1, 0x0a00, 2, 1000, 2000, 0, 1, 0, 1, 0x5010, 512, 0, 0};
    uint16_t type_at = tpid ? 16 : 12;
    struct packet p = packet(0, to, type_at + sizeof(ip_and_tcp) + 3000);
    memcpy(p.data + 12, (uint16_t[]){htons(tpid), htons(tci)}, 4);
    for (size_t i = 0; i < ARRAY_LEN(ip_and_tcp); i++)
        memcpy(p.data + type_at + 2 * i, &(uint16_t){htons(ip_and_tcp[i])}, 2);
    p.offload = (struct virtio_net_hdr){.flags = VIRTIO_NET_HDR_F_NEEDS_CSUM,
        .gso_type = VIRTIO_NET_HDR_GSO_TCPV4,
        .gso_size = 1000,
        .hdr_len = type_at + 42,
        .csum_start = type_at + 22,
        .csum_offset = 16};
    return p;
}

static void tags_and_offloads_pass_the_kernel(void **state)
{
    (void)state;
    static const uint16_t tags[][2] = {
        {0}, {ETH_P_8021Q, 0xa06e}, {ETH_P_8021Q, 0}, {ETH_P_8021AD, 7}};
    assert_int_equal(ioctl(taps[1], TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4), 0);
    for (size_t i = 0; i < ARRAY_LEN(tags); i++) {
        struct packet p = tso_packet(1, tags[i][0], tags[i][1]);
        put(0, &p);
        expect(1, &p);

        p.bytes = 200; /* the checksum alone, in a slot of the ring */
        p.offload.gso_size = p.offload.gso_type = 0;
        put(0, &p);
        expect(1, &p);

        p = tso_packet(2, tags[i][0], tags[i][1]); /* guest 2 takes no offloads */
        put(0, &p);
        for (size_t at = p.offload.hdr_len; at < p.bytes; at += 1000) {
            struct packet segment = get(2);
            assert_int_equal(segment.bytes, p.offload.hdr_len + 1000);
            assert_int_equal(segment.offload.flags, 0);
            assert_memory_equal(segment.data, p.data, 16);
            assert_memory_equal(segment.data + p.offload.hdr_len, p.data + at, 1000);
        }
    }
}

/* With `payload` bytes after one tag or two. */
static struct packet tagged_packet(uint8_t to, const uint16_t tpids[2], size_t payload)
{
    size_t tags = tpids[1] ? 8 : 4;
    struct packet p = packet(0, to, ETH_HLEN + tags + payload);
    memcpy(p.data + 12, (uint16_t[]){htons(tpids[0]), htons(0xa007), htons(tpids[1]), htons(9)}, 8);
    memcpy(p.data + 12 + tags, &(uint16_t){htons(RIG_ETHERTYPE)}, 2);
    return p;
}

static void full_size_tagged_frames_pass_the_kernel(void **state)
{
    (void)state;
    static const uint16_t tpids[][2] = {
        {ETH_P_8021Q}, {ETH_P_8021AD}, {ETH_P_8021AD, ETH_P_8021Q}, {ETH_P_8021Q, ETH_P_8021Q}};
    size_t n = bpf ? ARRAY_LEN(tpids) : 1;
    for (size_t i = 0; i < n; i++) {
        struct packet flooded = tagged_packet(ALL, tpids[i], ETH_DATA_LEN);
        struct packet known = tagged_packet(2, tpids[i], ETH_DATA_LEN);
        struct packet over_mtu = tagged_packet(2, tpids[i], ETH_DATA_LEN + 1);
        put(0, &over_mtu);
        put(0, &flooded); /* by the worker */
        expect(1, &flooded);
        expect(2, &flooded);
        put(0, &known);
        expect(2, &known);
    }
    EVENTUALLY(counters("tap2")->tx_dropped == n);
    if (!bpf)
        return;

    assert_int_equal(ioctl(taps[1], TUNSETOFFLOAD, TUN_F_CSUM), 0);
    assert_int_equal(ioctl(taps[2], TUNSETOFFLOAD, TUN_F_CSUM), 0);
    struct packet p = tso_packet(ALL, ETH_P_8021AD, 7);
    p.bytes = ETH_FRAME_LEN + 4;
    p.offload.gso_size = p.offload.gso_type = 0;
    put(0, &p);
    expect(1, &p);
    expect(2, &p); /* with the place of its checksum */

    freeze_service();
    p = tagged_packet(2, tpids[2], ETH_DATA_LEN);
    put(0, &p);
    expect(2, &p);
    kill(rig.pid, SIGCONT);
}

static void addresses_move_and_stay_on_their_switch(void **state)
{
    (void)state;
    flood(2, 1, ALL);
    struct packet p = packet(0, 1, 60);
    put(0, &p);
    expect(2, &p);
    pass(1, 0, 60); /* back, by a frame whose destination is known */
    pass(0, 1, 60);

    set_switch("other", VALE_AGEING_S_DEFAULT);
    attach("other", "tap1");
    struct packet foreign = packet(1, 0, 60);
    put(1, &foreign);
    put(0, &p);
    expect(2, &p);
    put(1, &foreign);
    attach("fast", "tap1");
    all_broadcast();
}

/* Guests 0 and 1 talk until guest 2 is forgotten. Whether none of that was flooded. */
static bool talkers_stay_known(void)
{
    unsigned flooded = 0;
    all_broadcast();
    EVENTUALLY((pass(0, 1, 60), pass(1, 0, 60), macs_known() == 2));
    struct packet to_forgotten = packet(0, 2, 100);
    put(0, &to_forgotten);
    expect(1, &to_forgotten);
    while (get(2).bytes != to_forgotten.bytes)
        flooded++;
    return flooded == 0;
}

static void only_silent_addresses_age(void **state)
{
    (void)state;
    set_switch("fast", 2);
    EVENTUALLY(talkers_stay_known()); /* on a stalled machine all are silent for a while */
}

static void interfaces_go_down_and_away(void **state)
{
    (void)state;
    sh("for t in tap0 tap1; do ip link set $t down && ip link set $t up; done");
    pass(0, 1, 5000);
    pass(0, 1, 6000);
    all_broadcast();
    sh("ip link del tap2");
    EVENTUALLY(status("tap2").state == VALE_DISABLED);
    pass(1, 0, 60);
}

/* A socket of one protocol gets its frames where IP and ARP get theirs, within the guest's write.
 */
static bool host_hears(unsigned guest)
{
    int stack = socket(AF_PACKET, SOCK_RAW, htons(RIG_ETHERTYPE));
    struct packet p = packet((uint8_t)guest, ALL, 60);
    put(guest, &p);
    bool heard = recv(stack, p.data, p.bytes, MSG_DONTWAIT) > 0;
    close(stack);
    return heard;
}

static void the_host_hears_nothing_until_detached(void **state)
{
    (void)state;
    uint32_t ifindex = if_nametoindex("tap0");
    assert_int_equal(vale_netdev_isolate(ifindex, NULL), 0); /* as a restarted kard may */
    pass(0, 1, 60);
    assert_string_equal(ask("0.promiscuity", "ip -d -j link show tap0"), "1");

    rig_stop(&rig, SIGKILL);
    assert_false(host_hears(0));
    rig_start(&rig);
    set_switch("fast", VALE_AGEING_S_DEFAULT);
    for (unsigned guest = 0; guest < GUESTS; guest++)
        attach("fast", names[guest]);
    all_broadcast();
    pass(0, 1, 60);
    assert_false(host_hears(0));

    value_free(call("port.delete", "tap0"));
    assert_true(vale_netdev_is_isolated(ifindex));
    assert_int_equal(vale_netdev_detach(ifindex, NULL), 0);
    assert_false(vale_netdev_is_isolated(ifindex));
    assert_true(host_hears(0));
    assert_string_equal(ask("1.kind", "tc -j qdisc show dev tap0"), "");
    EVENTUALLY(strcmp(ask("0.promiscuity", "ip -d -j link show tap0"), "0") == 0);
    assert_int_equal(vale_netdev_detach(ifindex, NULL), 0);
}

static void filters_of_others_stay(void **state)
{
    (void)state;
    struct err e;
    struct fds fds;
    uint32_t ifindex = if_nametoindex("tap0");
    sh("tc filter add dev tap0 egress prio 5 bpf bytecode '1,6 0 0 0'");
    assert_int_equal(vale_netdev_detach(ifindex, &e), 0);
    assert_true(host_hears(0));
    assert_string_equal(ask("0.pref", "tc -j filter show dev tap0 egress"), "5");
    sh("tc filter del dev tap0 egress prio 5 && tc qdisc del dev tap0 clsact");

    sh("tc qdisc add dev tap0 ingress"); /* as libvirt does */
    attach("fast", "tap0");
    assert_false(host_hears(0));
    assert_string_equal(ask("2.pref", "tc -j filter show dev tap0 ingress"), ""); /* one filter */
    assert_int_equal(vale_netdev_detach(ifindex, &e), 0);
    sh("tc filter add dev tap0 ingress prio 1 bpf bytecode '1,6 0 0 0'");
    assert_int_equal(vale_netdev_attach(ifindex, &fds, NULL, &e), -ERR_IN_USE);
    assert_non_null(strstr(e.fix.text, "tc filter show dev tap0"));

    assert_int_equal(vale_netdev_attach(999, &fds, NULL, &e), -ERR_NOT_FOUND);
    assert_int_equal(vale_netdev_isolate(999, &e), -ERR_NOT_FOUND);
    assert_int_equal(vale_netdev_detach(999, &e), 0);
}

static void send_tcp_between_namespaces(void)
{
    static uint32_t out[1 << 20], in[1 << 20];
    int client = rig_veth("veth0", 1), server = rig_veth("veth1", 2), fd[2];
    attach("fast", "veth0");
    attach("fast", "veth1");
    rig_tcp(client, server, 2, fd);
    for (uint32_t i = 0; i < ARRAY_LEN(out); i++)
        out[i] = i;
    for (size_t sent = 0, got = 0; got < sizeof(in);) {
        struct pollfd ready[] = {{fd[0], sent < sizeof(out) ? POLLOUT : 0}, {fd[1], POLLIN}};
        assert_true(poll(ready, 2, WAIT_MS) > 0);
        ssize_t n = send(fd[0], (char *)out + sent, sizeof(out) - sent, MSG_DONTWAIT);
        sent += n > 0 ? (size_t)n : 0;
        n = recv(fd[1], (char *)in + got, sizeof(in) - got, MSG_DONTWAIT);
        got += n > 0 ? (size_t)n : 0;
    }
    assert_true(memcmp(in, out, sizeof(in)) == 0);
    const struct vale_counters *c = counters("veth1");
    EVENTUALLY(c->tx_bytes > sizeof(in));
    assert_true(c->tx_bytes / c->tx_packets > ETH_FRAME_LEN);
    rig_shell("test $(ip -j -s link show veth1 | gojq '.[0].stats64.tx.bytes > %zu') = %s",
        sizeof(in), rig.direct && bpf ? "false" : "true");
    fds_close(&(struct fds){{fd[0], fd[1], client, server}, 4});
}

static void tcp_passes_between_namespaces_unsegmented(void **state)
{
    (void)state;
    send_tcp_between_namespaces();
}

static void the_kernel_skips_the_host_end_of_a_direct_veth(void **state)
{
    (void)state;
    rig.direct = true;
    send_tcp_between_namespaces();
}

int main(int argc, char **argv)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, teardown)
    const struct CMUnitTest tests[] = {
        TEST(frames_arrive_whole_once_and_counted),
        TEST(only_the_kernel_forwards_while_the_worker_stands),
        TEST(tags_and_offloads_pass_the_kernel),
        TEST(full_size_tagged_frames_pass_the_kernel),
        TEST(addresses_move_and_stay_on_their_switch),
        TEST(only_silent_addresses_age),
        TEST(interfaces_go_down_and_away),
        TEST(the_host_hears_nothing_until_detached),
        TEST(filters_of_others_stay),
        TEST(tcp_passes_between_namespaces_unsegmented),
        TEST(the_kernel_skips_the_host_end_of_a_direct_veth),
    };
    struct fds programs = {0};
    lab_begin(argv);
    if (argc > 1)
        cmocka_set_test_filter(argv[1]);
    else if (getenv("KAR_HOST_LACKS_ONLY")) /* in the slow VM, what differs between kernels */
        cmocka_set_test_filter("*the_kernel*");
    int failed = cmocka_run_group_tests_name("by the worker", tests, NULL, NULL);
    bpf = bypass_load(&programs, NULL) != -ERR_DENIED;
    fds_close(&programs);
    if (section_if("forwarding by BPF", "root", bpf))
        failed += cmocka_run_group_tests_name("by BPF", tests, NULL, NULL);
    return failed;
}
