/* bond_options.c: defaults and modes are those of bond_options.c in Linux 6.1 and 6.12. */
#include "netcfg/state/bond_options.h"

#include <linux/if_bonding.h>
#include <linux/if_link.h>
#include <string.h>

#include "base/mem.h"
#include "schema/value.h"

enum { KAR_IFLA_BOND_COUPLED_CONTROL = 32, HEAD_BYTES = 2, FAIL_OVER_MAC_ACTIVE = 1 };

enum modes {
    ANY = 0xff,
    LACP = 1 << BOND_MODE_8023AD,
    BALANCING = 1 << BOND_MODE_TLB | 1 << BOND_MODE_ALB,
    WITH_ARP = ANY & ~(LACP | BALANCING),
    WITH_PRIMARY = 1 << BOND_MODE_ACTIVEBACKUP | BALANCING,
};

static const struct known {
    const char *name;
    uint8_t number;
    uint32_t otherwise;
    unsigned modes;
} known[] = {
    {"use_carrier", IFLA_BOND_USE_CARRIER, 1, ANY},
    {"arp_ip_target", IFLA_BOND_ARP_IP_TARGET, 0, WITH_ARP}, /* more than ARP_TARGETS_MAX */
    {"arp_all_targets", IFLA_BOND_ARP_ALL_TARGETS, 0, ANY},
    {"primary_reselect", IFLA_BOND_PRIMARY_RESELECT, 0, ANY},
    {"fail_over_mac", IFLA_BOND_FAIL_OVER_MAC, 0, ANY},
    {"resend_igmp", IFLA_BOND_RESEND_IGMP, 1, ANY},
    {"num_grat_arp", IFLA_BOND_NUM_PEER_NOTIF, 1, ANY},
    {"all_slaves_active", IFLA_BOND_ALL_SLAVES_ACTIVE, 0, ANY},
    {"lp_interval", IFLA_BOND_LP_INTERVAL, 1, ANY},
    {"packets_per_slave", IFLA_BOND_PACKETS_PER_SLAVE, 1, 1 << BOND_MODE_ROUNDROBIN},
    {"ad_select", IFLA_BOND_AD_SELECT, 0, ANY},
    {"ad_actor_sys_prio", IFLA_BOND_AD_ACTOR_SYS_PRIO, 65535, LACP},
    {"ad_user_port_key", IFLA_BOND_AD_USER_PORT_KEY, 0, LACP},
    {"ad_actor_system", IFLA_BOND_AD_ACTOR_SYSTEM, 0, LACP},
    {"tlb_dynamic_lb", IFLA_BOND_TLB_DYNAMIC_LB, 1, BALANCING},
    {"peer_notify_delay", IFLA_BOND_PEER_NOTIF_DELAY, 0, ANY},
    {"arp_missed_max", IFLA_BOND_MISSED_MAX, 2, WITH_ARP},
    {"ns_ip6_target", IFLA_BOND_NS_IP6_TARGET, 0, WITH_ARP},
    {"coupled_control", KAR_IFLA_BOND_COUPLED_CONTROL, 1, LACP},
};

static const struct known *known_as(unsigned number)
{
    for (size_t i = 0; i < ARRAY_LEN(known); i++)
        if (known[i].number == number)
            return &known[i];
    return NULL;
}

void bond_options_add(struct bond_options *o, unsigned number, const void *payload, size_t bytes)
{
    const struct known *k = known_as(number);
    uint64_t u = 0;
    if (k == NULL || bytes == 0 || bytes + HEAD_BYTES > sizeof(o->bytes) - o->n)
        return;
    memcpy(&u, payload, bytes < sizeof(u) ? bytes : sizeof(u));
    if (bytes <= sizeof(u) && u == k->otherwise)
        return;
    o->bytes[o->n] = k->number;
    o->bytes[o->n + 1] = (uint8_t)bytes;
    memcpy(&o->bytes[o->n + HEAD_BYTES], payload, bytes);
    o->n = (uint8_t)(o->n + HEAD_BYTES + bytes);
}

bool bond_options_each(const struct bond_options *o, size_t *cursor, struct bond_option *ret)
{
    size_t at = *cursor;
    const struct known *k = at + HEAD_BYTES < o->n ? known_as(o->bytes[at]) : NULL;
    if (k == NULL || at + HEAD_BYTES + o->bytes[at + 1] > o->n)
        return false;
    *ret = (struct bond_option){k->name, k->number, &o->bytes[at + HEAD_BYTES], o->bytes[at + 1]};
    *cursor = at + HEAD_BYTES + ret->bytes;
    return true;
}

/* An operation that does not name the mode was planned for it. */
static bool mode_is(const struct netif *bond, unsigned modes)
{
    uint64_t mode = netif_uint(bond, NA_BOND_MODE);
    return !netif_has(bond, NA_BOND_MODE) || (mode <= BOND_MODE_ALB && (modes >> mode & 1));
}

bool bond_accepts_option(const struct netif *bond, const struct bond_option *option)
{
    if (option->number == IFLA_BOND_PEER_NOTIF_DELAY)
        return netif_uint(bond, NA_BOND_MIIMON) != 0;
    if (option->number == IFLA_BOND_ARP_IP_TARGET && netif_has(bond, NA_BOND_ARP_TARGETS))
        return false;
    return mode_is(bond, known_as(option->number)->modes);
}

uint64_t bond_accepted_attrs(const struct netif *bond)
{
    const uint64_t arp = 1ULL << NA_BOND_ARP_INTERVAL | 1ULL << NA_BOND_ARP_VALIDATE;
    uint64_t bits = bond->set;
    if (!mode_is(bond, LACP))
        bits &= ~(1ULL << NA_BOND_LACP_ACTIVE | 1ULL << NA_BOND_LACP_RATE);
    if (!mode_is(bond, WITH_PRIMARY))
        bits &= ~(1ULL << NA_BOND_PRIMARY);
    if (!mode_is(bond, WITH_ARP))
        bits &= ~(arp | 1ULL << NA_BOND_ARP_TARGETS);
    if (netif_uint(bond, NA_BOND_MIIMON) != 0)
        bits &= ~arp; /* the kernel turns the ARP monitor off */
    else if (netif_has(bond, NA_BOND_MIIMON))
        bits &= ~(1ULL << NA_BOND_UPDELAY | 1ULL << NA_BOND_DOWNDELAY);
    return bits;
}

bool bond_follows_active_mac(const struct netif *bond)
{
    struct bond_option option;
    for (size_t at = 0; bond_options_each(&bond->bond_options, &at, &option);)
        if (option.number == IFLA_BOND_FAIL_OVER_MAC)
            return option.payload[0] == FAIL_OVER_MAC_ACTIVE &&
                   mode_is(bond, 1 << BOND_MODE_ACTIVEBACKUP);
    return false;
}

struct value *bond_options_to_value(const struct bond_options *o)
{
    char text[2 * sizeof(o->bytes) + 1];
    if (o->n == 0)
        return NULL;
    hex_encode(o->bytes, o->n, text);
    return value_text(text);
}

bool bond_options_from_value(const struct value *v, struct bond_options *ret)
{
    *ret = (struct bond_options){0};
    if (v == NULL)
        return true;
    if (!value_is(v, VALUE_TEXT) || v->s_n > 2 * sizeof(ret->bytes) ||
        hex_decode(v->s, ret->bytes, v->s_n / 2) != 0)
        return false;
    ret->n = (uint8_t)(v->s_n / 2);
    return true;
}
