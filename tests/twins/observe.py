"""A host's topology, read from its kernel, and its reachability, measured with packets. Nothing here asks kar."""
import contextlib
import json
import socket
import time
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass

import system
from config import HOST_NUMBERS, LANS, TAGS, Facts, Key, route_key, words
from host import Host
from hypervisor import Guest
from wires import BROADCAST, PROBER, Path, arp, datagram, discover, payload

IP_MTU_DISCOVER, IP_PMTUDISC_DO = 10, 2
UNKNOWN_MAC = b"\x02\x00\x00\x00\x02\x00"  # flooded like a broadcast, but not limited
FLOOD_PPS, FLOOD_FRAMES = 5, 60
DHCP_LINKS = ("gs-", "gp-")
OFFER_S = 0.7
SIZES = ("small", "large")


@dataclass
class View:
    facts: Facts
    paths: set[Path]
    offers: set[str]


def topology(host: Host) -> Facts:
    """Routes count by their effect: kar may add a copy with another metric."""
    links, routes = map(json.loads, host.batch("ip -d -j", "address", "route").splitlines())
    ports = json.loads(host.batch("bridge -j", "vlan")) if host.has_vlans else []
    vlans = {port["ifname"]: port["vlans"] for port in ports}
    settings = {link["ifname"]: link.get("linkinfo", {}).get("info_data", {}) for link in links}
    facts: dict[Key, set[object]] = defaultdict(set)
    for link in links:
        name, master = link["ifname"], link.get("master", "")
        if link["link_type"] != "ether" or name.startswith(DHCP_LINKS):
            continue
        facts[name, "state"].add("up" if "UP" in link["flags"] else "down")
        facts[name, "mtu"].add(link["mtu"])
        facts[name, "address"] = {f"{a['local']}/{a['prefixlen']}" for a in link["addr_info"] if a["scope"] == "global"}
        if facts[name, "address"]:
            facts[name, "mac"].add(link["address"])
        for key in settings[name].keys() & {"stp_state", "vlan_filtering", "ageing_time", "mode", "miimon", "id"}:
            facts[name, key].add(settings[name][key])
        if "mcast_querier" in settings[name]:
            facts[name, "multicast_querier"].add(settings[name]["mcast_querier"])
        owner, prefix = name, ""
        if master.startswith("bond"):
            facts[master, "members"].add(name)
        elif master and name.startswith(("eth", "bond")):
            facts[master, "uplink"].add(name)
            owner, prefix = master, "uplink_"
        elif master:
            facts[name, "bridge"].add(master)
        if settings.get(master or name, {}).get("vlan_filtering"):
            for entry in vlans.get(name, []):
                for flag in entry.get("flags", ["vlans"]):
                    key = prefix + flag.split()[-1].lower()
                    facts[owner, "native_vlan" if key == "uplink_pvid" else key].add(entry["vlan"])
    for route in routes:
        if route["dst"] == "default":
            facts[route["dev"], "gateway"].add(route["gateway"])
        elif route["protocol"] != "kernel":
            facts[route_key(route["dst"])].add(route.get("gateway", route["dev"]))
    return {key: words(values) for key, values in facts.items() if values}


def send_from_lans(host: Host, tags: list[int]) -> None:
    for cable in host.wires.cables():
        for tag in tags:
            subnet = f"10.{cable.lan}.{tag}"
            for size in SIZES:
                cable.send(BROADCAST, datagram(f"{subnet}.{PROBER}", payload(size, cable.label(tag))), tag)
            for n in HOST_NUMBERS:
                cable.send(BROADCAST, arp(1, cable.mac + socket.inet_aton(f"{subnet}.{PROBER}"),
                                          bytes(6) + socket.inet_aton(f"{subnet}.{n}")), tag)
        host.wires.drain()


def send_from_host(host: Host, tags: list[int]) -> None:
    with system.open_socket(host.namespace, socket.AF_INET, socket.SOCK_DGRAM) as sender:
        sender.setsockopt(socket.IPPROTO_IP, IP_MTU_DISCOVER, IP_PMTUDISC_DO)
        for target in ["10.99.0.1"] + [f"10.{lan}.{subnet}.1" for lan in LANS for subnet in (*tags, 77)]:
            for size in SIZES:
                with contextlib.suppress(OSError):  # no route, or too large
                    sender.sendto(payload(size, f"host>{target}"), (target, 9))
            host.wires.drain()


def offers(host: Host) -> set[str]:
    """The guests and LANs to which a DHCP server answers."""
    with host.wires.lock:
        host.wires.offers.clear()
        for end in host.wires.ends.values():
            end.send(BROADCAST, discover(end.mac))
    time.sleep(OFFER_S)
    return host.wires.offers.copy()


def reachability(host: Host, guests: Iterable[Guest], flooders: list[Guest]) -> set[Path]:
    """A flood has a path if most of its frames arrive."""
    tags = [0, *TAGS] if host.has_vlans else [0]
    with host.wires.recording() as arrived:
        for guest in guests:
            for kind in (*SIZES, "spoofed"):
                address = "10.50.1.1" if kind == "spoofed" else guest.address
                host.guests[guest.id].send(UNKNOWN_MAC, datagram(address, payload(kind, guest.name)))
        for guest in flooders:
            frame = datagram(guest.address, payload("flood", guest.name))
            for _ in range(FLOOD_FRAMES):
                host.guests[guest.id].send(BROADCAST, frame)
            host.wires.drain()
        send_from_lans(host, tags)
        send_from_host(host, tags)
    return {path for path, count in arrived.items() if path.kind != "flood" or count > FLOOD_FRAMES * 0.9}
