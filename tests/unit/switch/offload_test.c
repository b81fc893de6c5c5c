/* offload_test.c: a and b negotiate checksums and TCP segmentation over IPv4; c has neither. */
#include <sys/eventfd.h>

#include "trio.h"

struct packet {
    unsigned version, protocol, tags;
    uint8_t gso_type;
    uint32_t ip, transport, payload;
};

static unsigned word(const uint8_t *p)
{
    return (unsigned)p[0] << 8 | p[1];
}

static unsigned sum(unsigned total, const uint8_t *p, uint32_t n)
{
    for (uint32_t i = 0; i < n; i++)
        total = (total + (i % 2 ? p[i] : p[i] * 256U)) % 0xffff;
    return total;
}

static unsigned pseudo(const struct packet *x, const uint8_t *p, uint32_t bytes)
{
    uint32_t addresses = x->version == 4 ? 8 : 32;
    return sum(x->protocol + bytes - x->transport, p + x->transport - addresses, addresses);
}

static struct virtio_net_hdr build(struct packet *x, uint32_t payload, uint16_t gso_size)
{
    uint16_t field = x->protocol == 6 ? 16 : 6;
    x->ip = 14 + 4 * x->tags;
    x->transport = x->ip + (x->version == 4 ? 20 : 40);
    x->payload = x->transport + (x->protocol == 6 ? 32 : 8);
    uint8_t *t = frame_fill(sent, x->payload + payload, 1, 0xff, 0) + x->transport;
    memcpy(sent + 12, "\x81\x00", 2);
    memcpy(sent + x->ip - 2, x->version == 4 ? "\x08\x00\x45" : "\x86\xdd\x60", 3);
    sent[x->ip + (x->version == 4 ? 9 : 6)] = (uint8_t)x->protocol;
    if (x->protocol == 6) /* the sequence number is -1; CWR, ACK, PSH, FIN */
        memcpy(t + 4, "\xff\xff\xff\xff\0\0\0\0\x80\x99", 10);
    unsigned partial = pseudo(x, sent, x->payload + payload);
    memcpy(t + field, (uint8_t[]){(uint8_t)(partial >> 8), (uint8_t)partial}, 2);
    return (struct virtio_net_hdr){VIRTIO_NET_HDR_F_NEEDS_CSUM, gso_size ? x->gso_type : 0, 0,
        gso_size, (uint16_t)x->transport, field};
}

static void expect_checked(struct driver *d, const struct packet *x, uint32_t from, uint32_t n)
{
    assert_int_equal(driver_receive(d, 0, got, NULL), x->payload + n);
    assert_memory_equal(got + x->payload, sent + x->payload + from, n);
    assert_int_equal(
        sum(pseudo(x, got, x->payload + n), got + x->transport, x->payload + n - x->transport), 0);
}

static void expect_segments(
    struct driver *d, const struct packet *x, uint32_t payload, uint32_t size)
{
    for (uint32_t at = 0; at < payload; at += size) {
        uint32_t n = payload - at < size ? payload - at : size, end = x->payload + n;
        const uint8_t *ip = got + x->ip, *t = got + x->transport;
        expect_checked(d, x, at, n);
        if (x->version == 4)
            assert_true(sum(0, ip, 20) == 0 && word(ip + 2) == end - x->ip &&
                        word(ip + 4) == word(sent + x->ip + 4) + at / size);
        else
            assert_int_equal(word(ip + 4), end - x->transport);
        if (x->protocol == 6)
            assert_true((word(t + 4) << 16 | word(t + 6)) == at - 1 &&
                        t[13] == (0x10 | (at ? 0 : 0x80) | (at + n < payload ? 0 : 9)));
        else
            assert_int_equal(word(t + 4), end - x->transport);
    }
}

static void expect_untouched(uint32_t bytes, const struct virtio_net_hdr *h)
{
    struct virtio_net_hdr passed;
    assert_int_equal(driver_receive(&b, 0, got, &passed), bytes);
    assert_memory_equal(got, sent, bytes);
    assert_memory_equal(&passed, h, sizeof(passed));
}

static void passed_on_or_done_for_the_receiver(void **state)
{
    struct packet packets[] = {
        {4, 6, 0, 1}, {4, 6, 1, 1}, {6, 6, 0, 4}, {4, 17, 0, 5}, {6, 17, 1, 5}};
    (void)state;
    trio_open((struct style){SPLIT, .offloads = true}, (struct style){PACKED, .offloads = true});
    for (struct packet *x = packets; x < packets + ARRAY_LEN(packets); x++)
        for (uint32_t payload = 1; payload < 65000; payload = payload * 3 + 1) {
            struct virtio_net_hdr h = build(x, payload, 0);
            driver_send(&a, 0, sent, x->payload + payload, &h);
            forward(&a);
            expect_untouched(x->payload + payload, &h);
            expect_checked(&c, x, 0, payload);
            h = build(x, payload, 1093);
            driver_send(&a, 0, sent, x->payload + payload, &h);
            forward(&a);
            expect_segments(&c, x, payload, 1093);
            if (x->gso_type == VIRTIO_NET_HDR_GSO_TCPV4)
                expect_untouched(x->payload + payload, &h);
            else
                expect_segments(&b, x, payload, 1093);
        }
    assert_int_equal(drain(&b) + drain(&c), 0);
    trio_close();
}

static void impossible_headers_reach_nobody(void **state)
{
    static const struct virtio_net_hdr lies[] = {{1, .csum_start = 2}, {1, .csum_start = 19999},
        {1, .csum_start = 34, .csum_offset = 65535}, {0, 1, .gso_size = 0}, {0, 1, .gso_size = 8},
        {0, 3, .gso_size = 1000}, {0, 0x80, .gso_size = 1000}};
    (void)state;
    trio_open((struct style){SPLIT, .offloads = true}, (struct style){SPLIT, .offloads = true});
    build(&(struct packet){4, 6}, 20000, 0);
    for (size_t i = 0; i < ARRAY_LEN(lies); i++) {
        driver_send(&a, 0, sent, 20000, &lies[i]);
        forward(&a);
        assert_int_equal(a.counters.rx_dropped, i + 1);
    }
    driver_send(&a, 0, sent, 100, &(struct virtio_net_hdr){VIRTIO_NET_HDR_F_DATA_VALID});
    forward(&a);
    expect_untouched(100, &(struct virtio_net_hdr){0});
    trio_close();
}

static void a_batch_is_signalled_once(void **state)
{
    struct virtio_net_hdr h = build(&(struct packet){4, 6}, 100, 0);
    eventfd_t signals = 0;
    (void)state;
    trio_open((struct style){SPLIT, .offloads = true}, (struct style){MEMIF});
    for (int i = 0; i < 10; i++)
        driver_send(&a, 0, sent, 166, &h);
    forward(&a);
    eventfd_read(b.calls[RX], &signals);
    assert_int_equal(drain(&b), 10);
    assert_int_equal(signals, 1);
    trio_close();
}

static void segmenting_in_vain_is_throttled_by_its_bytes(void **state)
{
    (void)state;
    trio_open((struct style){SPLIT, .offloads = true}, (struct style){MEMIF});
    introduce(&b);
    struct virtio_net_hdr h = build(&(struct packet){4, 6, 0, 1}, 60000, 1000);
    memcpy(sent, "\2\0\0\0\0\2", 6);
    for (int i = 0; i < 1000; i++, now += 20000) {
        driver_send(&a, 0, sent, 60066, &h);
        forward(&a);
    }
    assert_in_range(a.counters.rx_packets, 50, 100);
    trio_close();
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(passed_on_or_done_for_the_receiver),
        cmocka_unit_test(impossible_headers_reach_nobody),
        cmocka_unit_test(a_batch_is_signalled_once),
        cmocka_unit_test(segmenting_in_vain_is_throttled_by_its_bytes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
