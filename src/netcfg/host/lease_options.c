/* lease_options.c: the DHCP options of a lease, from text and back. The server is not trusted. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/domain.h"
#include "base/mem.h"
#include "netcfg/host/lease.h"

/* Not 0/8, loopback, multicast or reserved. */
static bool parse_unicast(const char *text, struct ip *ret)
{
    return ip_parse(text, ret) == 0 && ret->family == 4 && ret->b[0] != 0 && ret->b[0] != 127 &&
           ret->b[0] < 224;
}

static void parse_name_servers(char *list, struct lease *l)
{
    struct lease_options *o = &l->options;
    struct ip ip;
    for (const char *item; (item = strsep(&list, ",")) != NULL;)
        if (o->name_servers_n < LEASE_NAME_SERVERS_MAX && parse_unicast(item, &ip))
            o->name_servers[o->name_servers_n++] = ip;
}

static void parse_domains(char *list, struct lease *l)
{
    struct lease_options *o = &l->options;
    for (char *item; (item = strsep(&list, ",")) != NULL;) {
        size_t n = strlen(item);
        if (n > 0 && item[n - 1] == '.')
            item[n - 1] = '\0';
        bool is_new = domain_valid(item) && item[0] != '~'; /* no routing domains from a server */
        for (size_t i = 0; i < o->domains_n; i++)
            is_new &= strcmp(o->domains[i], item) != 0;
        if (is_new && o->domains_n < LEASE_DOMAINS_MAX)
            snprintf(o->domains[o->domains_n++], LEASE_DOMAIN_BYTES, "%s", item);
    }
}

/* A smaller MTU would remove IPv6 from the interface; many home routers send 576 by mistake. */
static void parse_mtu(char *text, struct lease *l)
{
    char *end;
    unsigned long mtu = strtoul(text, &end, 10);
    if (*end == '\0' && mtu >= IPV6_MTU_MIN && mtu <= UINT16_MAX)
        l->options.mtu = (uint16_t)mtu;
}

/* A default route here replaces the router of option 3 (RFC 3442). Without one that router is kept,
 * against the RFC: a host that loses its default route may be out of reach. */
static void parse_routes(char *list, struct lease *l)
{
    struct lease_options *o = &l->options;
    bool has_default = false;
    for (const char *dst, *via; (dst = strsep(&list, ",")) && (via = strsep(&list, ","));) {
        struct lease_route route = {0};
        if (prefix_parse(dst, &route.dst) != 0 || route.dst.ip.family != 4 ||
            (strcmp(via, "0.0.0.0") != 0 && !parse_unicast(via, &route.via)))
            continue;
        route.dst = prefix_network(&route.dst);
        if (route.dst.len > 0 || route.via.family == 0) {
            if (o->routes_n < LEASE_ROUTES_MAX)
                o->routes[o->routes_n++] = route;
        } else if (!has_default) {
            l->gateway = route.via;
            has_default = true;
        }
    }
}

bool lease_options_parse(const char *words, struct lease *l)
{
    static const struct {
        const char *key;
        void (*parse)(char *value, struct lease *l);
    } options[] = {
        {"dns", parse_name_servers},
        {"search", parse_domains},
        {"mtu", parse_mtu},
        {"routes", parse_routes},
    };
    char *copy = mem_strdup(words), *rest = copy;
    bool known = true;
    for (char *value; known && (value = strsep(&rest, " ")) != NULL;) {
        const char *key = strsep(&value, "=");
        size_t i = 0;
        while (i < ARRAY_LEN(options) && strcmp(options[i].key, key) != 0)
            i++;
        if (i < ARRAY_LEN(options) && value != NULL)
            options[i].parse(value, l);
        else
            known = key[0] == '\0' && value == NULL;
    }
    free(copy);
    return known;
}

void lease_options_format(const struct lease *l, struct buf *ret)
{
    const struct lease_options *o = &l->options;
    char ip[IP_TEXT], dst[PREFIX_TEXT];
    if (o->mtu != 0)
        buf_printf(ret, " mtu=%u", o->mtu);
    for (size_t i = 0; i < o->name_servers_n; i++)
        buf_printf(ret, "%s%s", i ? "," : " dns=", ip_format(&o->name_servers[i], ip));
    for (size_t i = 0; i < o->domains_n; i++)
        buf_printf(ret, "%s%s", i ? "," : " search=", o->domains[i]);
    for (size_t i = 0; i < o->routes_n; i++)
        buf_printf(ret, "%s%s,%s", i ? "," : " routes=", prefix_format(&o->routes[i].dst, dst),
            o->routes[i].via.family != 0 ? ip_format(&o->routes[i].via, ip) : "0.0.0.0");
}
