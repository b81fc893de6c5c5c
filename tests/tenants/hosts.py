"""The parts of layout.py that kar does not manage."""
from collections import namedtuple

import resolver
from config import family_of, inside
from layout import BMC, FAR, GATEWAY_HOSTS, GUEST_SUBNETS, GUESTS, NAME_SERVER, NODES, OLD, PORTLESS, UPLINK, public
from system import ip, run, sysctl

Variant = namedtuple("Variant", "rp_filter br_netfilter firewalls")
HOST_RULES = """flush ruleset
table ip own { chain out { type nat hook postrouting priority 100; ip saddr 172.30.0.0/24 oif eth2 masquerade; }; }"""


def variant_of(seed):
    """Any 12 consecutive seeds have every combination."""
    return Variant(rp_filter=seed % 3, br_netfilter=seed // 2 % 2, firewalls=seed % 2)


def build(variant):
    ip(None, *(f"netns add {machine}" for machine in ("bmc", "old", *GUESTS, *PORTLESS)),
       "link add eth3 up type bridge mcast_snooping 0",
       "link add eth0-bmc up master eth0 type veth peer name eth0 netns bmc",
       *(f"link add eth3-{m} up master eth3 type veth peer name eth3 netns {m}" for m in ("far", *NODES)))
    for machine in (None, *GUESTS, *NODES):
        enabled = variant.br_netfilter if machine in NODES else 0
        sysctl(machine, {f"bridge/bridge-nf-call-{tables}tables": enabled for tables in ("ip", "ip6", "arp")})
    for node in NODES:
        sysctl(node, {f"ipv4/conf/{link}/rp_filter": variant.rp_filter
                      for link in ("all", "default", "eth0", "eth1", "eth2", "eth3")})
        ip(node, "link set eth3 up")
    ip("bmc", "link set eth0 up", f"address add {BMC}/24 dev eth0")
    build_far()
    build_nat_bridge(variant)


def build_far():
    sysctl("far", {"ipv4/ip_forward": 1, "ipv6/conf/all/forwarding": 1, "ipv4/conf/all/arp_announce": 2})
    ip("far", "link set eth3 up", *(f"address add {address} dev lo" for address in FAR.values()),
       *(f"address add {public(4, host)}/24 dev eth3" for host in GATEWAY_HOSTS),
       *(f"address add {public(6, host)}/64 dev eth3 nodad" for host in GATEWAY_HOSTS),
       f"route add {GUEST_SUBNETS} via {UPLINK['n2'][4]}")
    for address in (NAME_SERVER, *FAR.values()):
        resolver.serve(address)


def build_nat_bridge(variant):
    """The guest is behind a second bridge, as under Proxmox VE. With br_netfilter, Linux cannot masquerade that."""
    ip("n1", "link add natbr up type bridge", "address add 172.30.0.1/24 dev natbr", "link add fwbr up type bridge",
       "link add fwln up master fwbr type veth peer name fwpr", "link set fwpr master natbr up",
       f"link add old0 up master {'natbr' if variant.br_netfilter else 'fwbr'} type veth peer name eth0 netns old")
    sysctl("n1", {"ipv4/ip_forward": 1, "ipv4/conf/fwbr/arp_ignore": 1})
    ip("old", "link set eth0 up", f"address add {OLD}/24 dev eth0", "route add default via 172.30.0.1")
    load_firewall("n1")


def load_firewall(node):
    """As nftables.service does."""
    run(node, ["nft", "-f", "-"], HOST_RULES)


def outside_routes(config):
    """Routers with NAT get routes too, which must not lead into them."""
    routed = [router for router in config.roles["router"] if not config.get(router, "nat", True)]
    taken = [subnet for router in routed for subnet in config.routed_subnets(router)]
    return {subnet: hop for router in config.roles["router"] for subnet in config.routed_subnets(router)
            if (router in routed or not any(inside(subnet.split("/")[0], other) for other in taken))
            and (hop := config.outside_address(router, family_of(subnet)))}


def update_outside_routes(before, after):
    old, new = outside_routes(before), outside_routes(after)
    if old != new:
        ip("far", *(f"route delete {subnet}" for subnet in old.keys() - new.keys()),
           *(f"route replace {subnet} via {hop}" for subnet, hop in new.items()))
