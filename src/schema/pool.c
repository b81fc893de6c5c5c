/* pool.c: see schema/pool.h. */
#include "schema/pool.h"

#include <stdio.h>
#include <string.h>

#include "base/err.h"
#include "base/id.h"
#include "base/ip_step.h"

struct address_pool address_pool_of(const struct prefix *subnet)
{
    struct address_pool p = {.subnet = prefix_network(subnet)};
    unsigned bits = ip_bits(&subnet->ip);
    p.first = p.last = p.subnet.ip;
    for (unsigned i = subnet->len; i < bits; i++)
        p.last.b[i / 8] |= (uint8_t)(0x80U >> i % 8);
    if (subnet->len + 2U > bits) /* RFC 3021, RFC 6164: no address is reserved */
        return p;
    ip_step(&p.first, true);
    if (subnet->ip.family == 4)
        ip_step(&p.last, false);
    return p;
}

static const char *network_fault(const struct prefix *p)
{
    struct prefix net = prefix_network(p);
    if (prefix_cmp(&net, p) != 0)
        return "a subnet has no host bits set";
    if (p->len < SUBNET4_LEN_MIN || hex_is_zero(p->ip.b, sizeof(p->ip.b)) ||
        ip_is_multicast(&p->ip) || ip_is_loopback(&p->ip) || ip_is_link_local(&p->ip) ||
        ip_is_mapped(&p->ip))
        return "the subnet must be a unicast network of at most /8, and not loopback or link-local";
    return NULL;
}

const char *subnet_fault(const struct prefix *p)
{
    if (p->ip.family == 6 && p->len != SUBNET6_LEN)
        return "an IPv6 subnet is a /64";
    if (p->ip.family == 4 && p->len > SUBNET4_LEN_MAX)
        return "an IPv4 subnet has room for at least two hosts (/30)";
    return network_fault(p);
}

int address_pool_parse(const char *text, struct address_pool *ret, const char **ret_why)
{
    const char *dash = strchr(text, '-');
    char first_text[IP_TEXT];
    struct prefix end;
    struct ip first;
    if (prefix_parse(dash ? dash + 1 : text, &end) < 0 || (dash && dash - text >= IP_TEXT))
        return -ERR_SYNTAX;
    struct address_pool p = address_pool_of(&end);
    const char *fault = network_fault(dash ? &p.subnet : &end);
    if (dash) {
        snprintf(first_text, sizeof(first_text), "%.*s", (int)(dash - text), text);
        if (ip_parse(first_text, &first) < 0)
            return -ERR_SYNTAX;
        if (!address_pool_has(&p, &first) || !address_pool_has(&p, &end.ip) ||
            ip_cmp(&first, &end.ip) > 0)
            fault = "a range runs upwards between two host addresses of one subnet";
        p.first = first;
        p.last = end.ip;
    }
    if (ret_why)
        *ret_why = fault;
    if (fault)
        return -ERR_FIELD_RANGE;
    *ret = p;
    return 0;
}

char *address_pool_format(const struct address_pool *p, char ret_text[POOL_TEXT])
{
    struct address_pool whole = address_pool_of(&p->subnet);
    char first[IP_TEXT], last[PREFIX_TEXT];
    if (ip_cmp(&whole.first, &p->first) == 0 && ip_cmp(&whole.last, &p->last) == 0)
        return prefix_format(&p->subnet, ret_text);
    snprintf(ret_text, POOL_TEXT, "%s-%s", ip_format(&p->first, first),
        prefix_format(&(struct prefix){p->last, p->subnet.len}, last));
    return ret_text;
}

bool address_pool_has(const struct address_pool *p, const struct ip *ip)
{
    return ip->family == p->first.family && ip_cmp(&p->first, ip) <= 0 && ip_cmp(ip, &p->last) <= 0;
}

bool address_pool_next(const struct address_pool *p, struct ip *ip)
{
    if (ip_cmp(ip, &p->last) >= 0)
        return false;
    ip_step(ip, true);
    return true;
}

uint32_t address_pool_size(const struct address_pool *p)
{
    int64_t span = 0;
    for (size_t i = 0; i < ip_bits(&p->first) / 8 && span < UINT32_MAX; i++)
        span = span * 256 + p->last.b[i] - p->first.b[i];
    return span < UINT32_MAX ? (uint32_t)span + 1 : UINT32_MAX;
}

bool prefixes_overlap(const struct prefix *a, const struct prefix *b)
{
    return prefix_contains(a, &b->ip) || prefix_contains(b, &a->ip);
}
