/* tenant_world.h: world.h with the tenant acme, and addresses and objects by their text. */
#ifndef KAR_TESTS_TENANT_WORLD_H
#define KAR_TESTS_TENANT_WORLD_H

#include "world.h"

/* The router acme with the dual-stack overlay web, on all three nodes. */
static inline void tenant_open(struct world *w)
{
    world_open(w);
    world_do(w, "router acme nodes=n1,n2,n3\n"
                "overlay web nodes=n1,n2,n3 router=acme subnet=10.1.0.0/24,fd00:1::/64");
}

static inline const struct object *tenant_find(
    const struct world *w, enum kind kind, const char *name)
{
    const struct object *o = intent_find(w->in, kind, name, NULL, NULL);
    if (!o)
        fail_msg("there is no %s %s", schema_kinds[kind].name, name);
    return o;
}

static inline struct ip ip_from(const char *text)
{
    struct ip ip = {0};
    assert_int_equal(ip_parse(text, &ip), 0);
    return ip;
}

/* `expected` is "" for family 0. */
static inline void assert_ip(struct ip ip, const char *expected)
{
    char text[IP_TEXT];
    assert_string_equal(ip.family ? ip_format(&ip, text) : "", expected);
}

/* Also frees the buffer. */
static inline void assert_text(struct buf *b, const char *expected)
{
    assert_string_equal(buf_cstr(b), expected);
    buf_done(b);
}

#endif
