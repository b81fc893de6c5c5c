/* guest_world.h: a table of two tenants with the same subnet, for unit tests and fuzzers.
 *
 *     red   segment 1: 10.1.0.1/24, fd00:1::1/64   a .11, b .12     upstream: the host's; NTP, boot
 * files segment 2: 10.2.0.1/24                 db .11 blue  segment 3: 10.1.0.1/24 x .11 no
 * upstream */
#ifndef KAR_TESTS_GUEST_WORLD_H
#define KAR_TESTS_GUEST_WORLD_H

#include <stdio.h>

#include "guest/core/table.h"

static inline object_id world_id(uint32_t number)
{
    object_id id = {0};
    memcpy(id.b, &number, sizeof(number));
    return id;
}

static inline struct ip world_ip(const char *text)
{
    struct ip ip = {0};
    if (text)
        ip_parse(text, &ip);
    return ip;
}

static inline void world_send(struct table *t, const char *op, struct value *message)
{
    value_set_text(message, "op", op);
    table_apply(t, message);
    value_free(message);
}

static inline void world_send_port(struct table *t, struct value *port)
{
    struct value *message = value_map();
    value_add(value_set(message, "ports", value_list()), port);
    world_send(t, "ports", message);
}

/* Its MAC address is 02:00:00:00:00:number. */
static inline void world_port(struct table *t, uint32_t number, uint32_t segment, const char *name,
    const char *address4, const char *address6)
{
    struct guest_port p = {world_id(number), world_id(segment),
        .mac = {{2, 0, 0, 0, 0, (uint8_t)number}}, world_ip(address4), world_ip(address6)};
    snprintf(p.name, sizeof(p.name), "%s", name);
    world_send_port(t, guest_port_to_value(&p));
}

/* A lease in segment 1. */
static inline void world_lease(
    struct table *t, uint8_t number, const char *name, const char *address, uint32_t named_at)
{
    struct guest_port p = {world_id(number), world_id(1), 600, named_at,
        .mac = {{2, 0, 0, 0, 0, number}}, world_ip(address)};
    snprintf(p.name, sizeof(p.name), "%s", name);
    world_send_port(t, guest_port_to_value(&p));
}

static inline struct segment *world_segment(const struct table *t, uint32_t number)
{
    const object_id id = world_id(number);
    return table_segment(t, &id);
}

static inline void world_init(struct table *t)
{
    const struct guest_segment segments[] = {
        {world_id(1), world_id(1), 1, 1450, "Red", {world_ip("10.1.0.1"), 24},
            {world_ip("fd00:1::1"), 64}, .upstream = {{world_ip("192.0.2.53")}, 1},
            .upstream_is_hosts = true, .ntp = {{world_ip("10.1.0.5"), world_ip("192.0.2.123")}, 2},
            .boot = {world_ip("10.1.0.5"),
                {"bios.0", "uefi.efi", "http://h/a.efi", "http://h/script"}}},
        {world_id(2), world_id(1), 2, 1450, "Red", {world_ip("10.2.0.1"), 24}},
        {world_id(3), world_id(2), 3, 1450, "blue", {world_ip("10.1.0.1"), 24}},
    };
    table_init(t, 1);
    for (size_t i = 0; i < sizeof(segments) / sizeof(*segments); i++)
        world_send(t, "segment", guest_segment_to_value(&segments[i]));
    world_port(t, 0x11, 1, "a", "10.1.0.11", "fd00:1::ff:fe00:11");
    world_port(t, 0x12, 1, "b", "10.1.0.12", NULL);
    world_port(t, 0x21, 2, "db", "10.2.0.11", NULL);
    world_port(t, 0x31, 3, "x", "10.1.0.11", NULL);
}

#endif
