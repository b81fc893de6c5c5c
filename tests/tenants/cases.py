"""Fixed lists of steps. A seed's steps change with every new field of the schema, so a regression needs one of these.

A step is a method of steps.Operator with its arguments. To add a case, reduce the steps that a failing seed has
printed, and see that they fail without the fix.
"""
from typing import Any, NamedTuple

from hosts import Variant
from layout import ALL_BEHIND, EXIT_SWITCH, FAR, GUEST_SWITCH, PROTOCOLS, TAP, mac_of, prefix_behind, public
from project_values import outside_addresses, with_length

Doc = dict[str, Any]
Step = tuple[Any, ...]


class Case(NamedTuple):
    variant: Variant
    steps: list[Step]
    seed: int = 1  # chooses the ports that are probed


def apply(*docs: Doc) -> Step:
    return "apply", list(docs)


def force(*docs: Doc) -> Step:
    return "force", list(docs)


def edit(kind: str, name: str, **spec: Any) -> Doc:
    return {"op": "set", "kind": kind, "name": name, "spec": spec}


def apply_in(project: str, *docs: Doc) -> Step:
    return "apply_in", project, list(docs)


def delete(kind: str, name: str) -> Doc:
    return {"op": "delete", "kind": kind, "name": name}


def overlay(name: str, router: str, number: int) -> Doc:
    return {"kind": "overlay", "name": name, "nodes": "all",
            "spec": {"underlay": "eth1", "router": router, "subnet": [f"10.{number}.1.0/24", f"fd00:{number}::/64"]}}


def port(name: str, node: str, switch: str, address: str) -> Doc:
    return {"op": "create", "kind": "port", "name": name, "nodes": [node], "spec": {
        "switch": switch, "type": "veth", "address": address, "guest_mac": f"52:54:00:00:00:{address[-2:]}"}}


def firewall(name: str, *rules: Doc) -> Doc:
    return {"kind": "firewall", "name": name, "spec": {"in": list(rules)}}


def static_lease(guest: str, address: str) -> Doc:
    return {"mac": mac_of(guest), "address": address, "name": guest}


def exit_by_switch(router: str, host: int, node: str, *forwards: Doc) -> Doc:
    return edit("router", router, exit=EXIT_SWITCH, exit_nodes=[node], host_networks="allow", forwards=list(forwards),
                address=[f"{public(4, host)}/24", f"{public(6, host)}/64"], gateway=[public(4, 254), public(6, 254)])


# The two tenants have the same subnet.
TENANTS = apply(
    *({"kind": "router", "name": router, "nodes": "all"} for router in ("red", "blue")),
    overlay("web", "red", 1), overlay("db", "red", 2), overlay("shop", "blue", 1),
    port("ann", "n1", "web", "10.1.1.11"), port("bob", "n2", "web", "10.1.1.12"), port("cat", "n2", "db", "10.2.1.13"),
    port("xia", "n1", "shop", "10.1.1.14"), port("yan", "n2", "shop", "10.1.1.12"),
    {"kind": "port", "name": TAP, "nodes": ["n1"], "spec": {"switch": "web"}})
BRIDGED = Variant(rp_filter=1, br_netfilter=1, firewalls=0)
FLOATING = {"address": public(4, 101), "to": "bob"}

CASES = {
    # Each feature under the others, and each kind of event.
    "tour": Case(Variant(rp_filter=1, br_netfilter=0, firewalls=1), [
        TENANTS,
        apply(exit_by_switch("red", 10, "n1", FLOATING, {"udp": "1500-2002", "to": "ann"}),
              edit("router", "blue", exit="host", host_networks="block", forwards=[{"tcp": 8001, "to": "yan:2001"}])),
        apply(firewall("fwa", {"tcp": [2001], "udp": "any"}), edit("port", "ann", firewall="fwa"),
              firewall("fwb", {"from": ["fwa", FAR[4]]}), edit("overlay", "db", firewall="fwb")),
        apply(edit("port", "bob", routes=[prefix_behind("bob", 4), prefix_behind("bob", 6)])),
        apply(edit("firewall", "fwa", **{"in": [
            {"udp": "any", "protocol": list(PROTOCOLS.values()), "except": [ALL_BEHIND[4], "10.2.1.13"]}]})),
        apply(edit("router", "red", forwards=[FLOATING, {"udp": "2002-4500", "tcp": "2001-2002", "to": "ann"}])),
        apply(edit("overlay", "web", ntp=["192.0.2.200"], boot_server="192.0.2.201", boot_file="undionly.kpxe")),
        ("migrate", "bob"),
        apply({"op": "set", "kind": "port", "name": "ann", "to": "ann-with-a-long-name"}),
        ("restart_agent", "n1", "kill"),
        apply(edit("overlay", "web", subnet=["10.1.0.0/23", "fd00:7::/64"])),
        force(delete("port", "bob")),
        ("undo_last",),
        ("stop_agent", "n2"),
        ("start_agent",),
        ("reload_host_firewall", "n1"),
    ]),
    # Adoption, the tenant's own changes, settings that members follow, and release.
    "projects": Case(Variant(rp_filter=1, br_netfilter=0, firewalls=1), [
        TENANTS,
        apply(exit_by_switch("red", 10, "n1", {"udp": 8001, "to": "ann:2001"}),
              edit("router", "blue", exit="host", host_networks="allow", forwards=[{"tcp": 8001, "to": "yan:2001"}])),
        apply(firewall("fwa", {"tcp": [2001], "udp": "any"}), edit("port", "ann", firewall="fwa")),
        apply(edit("project", "acme", exit=EXIT_SWITCH, exit_nodes=["n1"], addresses=outside_addresses(0),
                   gateway=with_length([public(4, 254), public(6, 254)])),
              edit("project", "globex", exit="host", host_ports="8000-8009")),
        apply(edit("router", "blue", project="globex")),
        apply(edit("router", "red", project="acme")),
        apply_in("globex", edit("router", "blue", forwards=[{"udp": 8002, "to": "xia:2002"}])),
        apply_in("acme", {"op": "set", "kind": "router", "name": "red", "to": "red-7"}),
        apply_in("acme", edit("firewall", "fwa", **{"in": [{"udp": "any", "from": ["db", FAR[4]]}]})),
        apply(edit("project", "acme", gateway=with_length([public(4, 253), public(6, 253)]), connections_max=9000)),
        apply(edit("project", "acme", exit_nodes=["n2"])),
        ("migrate", "ann"),
        apply(edit("project", "acme", exit="host", gateway=None)),
        apply(edit("router", "acme.red-7", project=None)),
        ("undo_last",),
        apply(edit("router", "blue", project=None, host_networks="allow")),
    ]),
    # Guests without a port. The switch is the first to need forwarding on n2, and later has the tenants' subnet.
    "portless": Case(BRIDGED, [
        apply({"op": "create", "kind": "switch", "name": GUEST_SWITCH, "nodes": "all", "spec": {
            "subnet": ["172.28.1.0/24", "fd28:1::/64"], "nat": True, "nat_interfaces": ["eth0"]}}),
        TENANTS,
        apply(exit_by_switch("red", 10, "n1", FLOATING),
              edit("router", "blue", exit="host", host_networks="allow", forwards=[{"udp": 8001, "to": "yan:2001"}]),
              edit("port", TAP, address="10.1.1.13"),
              edit("overlay", "web", dhcp_range="10.1.1.15-10.1.1.49/24", lease_s=1800, leases_per_port=1),
              edit("overlay", "shop", dhcp_range="10.1.1.15-10.1.1.16/24")),
        ("refuse", edit("overlay", "web", static_leases=[static_lease("zoe", "10.1.1.12")])),
        apply(edit("overlay", "web", static_leases=[static_lease("zoe", "10.1.1.200")]),
              edit("overlay", "shop", dhcp_range="10.1.1.100-10.1.1.199/24"),
              edit("switch", GUEST_SWITCH, nat_interfaces=None, static_leases=[static_lease("nia", "172.28.1.200")],
                   forwards=[{"tcp": 8001, "to": "nia:2001"}, {"udp": "2002-2003", "to": "nia"}])),
        apply(firewall("fwa", {"tcp": [2001], "udp": "any", "from": [FAR[4]]}),
              edit("switch", GUEST_SWITCH, firewall="fwa", dhcp_range="172.28.1.2-172.28.1.254/24", lease_s=86400)),
        apply(edit("firewall", "fwa", **{"in": [{"udp": [2001]}], "out": [{"udp": "any"}]})),
        apply(edit("switch", GUEST_SWITCH, firewall=None, isolate=True, leases_per_port=2,
                   forwards=[{"udp": 8002, "to": "172.28.1.200:2001"}]),
              edit("overlay", "shop", dhcp_range=None)),
        ("restart_agent", "n2", "kill"),
        apply(edit("switch", GUEST_SWITCH, subnet=["10.1.1.0/24"], dhcp_range="10.1.1.60-10.1.1.99/24", isolate=False,
                   static_leases=None, forwards=None)),
        apply({"op": "set", "kind": "switch", "name": GUEST_SWITCH, "to": "home-with-a-long-name"}),
        apply(edit("switch", "home-with-a-long-name", nat=False)),
        force(delete("switch", "home-with-a-long-name")),
    ]),
    # With br_netfilter, the gateway answered a packet to a forward with an IPv6 redirect.
    "redirect": Case(BRIDGED, [
        TENANTS,
        apply(exit_by_switch("red", 10, "n1", {"address": public(6, 101), "to": "ann"},
                             {"address": public(6, 102), "to": "bob"}, {"address": public(6, 103), "to": "cat"}),
              edit("router", "blue", exit="host", host_networks="allow",
                   forwards=[{"tcp": 8001, "to": "xia:2001", "family": "ipv6"},
                             {"udp": 8002, "to": "yan:2002", "family": "ipv6"}])),
    ]),
    # A bridged connection to a forward has no source NAT, which it needs once its client has migrated.
    "hairpin": Case(BRIDGED, [
        TENANTS,
        apply(firewall("fwa", {"udp": "any"}), edit("port", "cat", firewall="fwa"),
              exit_by_switch("red", 10, "n1", *({"udp": 8001 + i, "to": "bob:2001"} for i in range(4)))),
        ("migrate", "ann"),
    ]),
    # The target's node has tracked such a connection as a direct one, and then becomes the exit node.
    "takeover": Case(BRIDGED, [
        TENANTS,
        apply(exit_by_switch("red", 10, "n2", *({"udp": 8001 + i, "to": "ann:2001"} for i in range(4)))),
        ("migrate", "bob"),
        apply(edit("router", "red", exit_nodes=["n1"])),
    ]),
    # A port that was replaced in one change passed its connections on, past the sender's firewall.
    "reuse": Case(Variant(rp_filter=2, br_netfilter=1, firewalls=1), [
        TENANTS,
        apply(firewall("fwa", {"udp": "any"}), {"kind": "firewall", "name": "fwb", "spec": {
            "in": [{"udp": "any"}], "out": [{"to": "fwa"}]}},
            *(edit("port", guest, firewall="fwa") for guest in ("bob", "xia")),
            *(edit("port", guest, firewall="fwb") for guest in ("ann", "cat", "yan"))),
        force(delete("port", "bob"), port("bob", "n2", "web", "10.1.1.12")),
    ]),
    # The tuning of TAPs and tunnels, without a full render.
    "tuning": Case(Variant(rp_filter=1, br_netfilter=0, firewalls=0), [
        TENANTS,
        apply(edit("port", TAP, multi_queue=True)),
        apply(edit("port", TAP, queues=4, queue_length=4000, qdisc="noqueue")),
        apply(edit("overlay", "web", udp_checksum="off")),
    ]),
}
