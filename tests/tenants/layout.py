"""The machines of a run and their addresses. It extends the rig of tests/netns/tenant_lib.sh.

    far ─┬─ eth2 ─ n1, n2    the nodes' default route
         └─ eth3 ─ n1, n2    the exit switch `public`; far routes between the two
    bmc ─── eth0 ─ n1, n2    a neighbour on the management network
    old ─── natbr ─ n1       another program's guest, which the host masquerades

    router red    overlay web: ann on n1, bob on n2, and a TAP without a guest    overlay db: cat on n2
    router blue   overlay shop: xia on n1, yan on n2
    switch home   with a subnet of its own, and only at times

PORTLESS has the guests without a port, in that switch and in each overlay.
A dictionary with the keys 4 and 6 has one address for each IP family.
"""
NODES = ("n1", "n2")
ROUTERS = ("red", "blue")
PROJECTS = ("acme", "globex")  # without members, until they adopt a router
NEIGHBOUR = "careless"  # the project of neighbour.py
OVERLAYS = {"web": "red", "db": "red", "shop": "blue"}
GUESTS = {"ann": ("web", "n1"), "bob": ("web", "n2"), "cat": ("db", "n2"), "xia": ("shop", "n1"), "yan": ("shop", "n2")}
GUEST_SWITCH = "home"
PORTLESS = {"ned": (GUEST_SWITCH, "n2"), "nia": (GUEST_SWITCH, "n2"), "ole": (GUEST_SWITCH, "n1"),
            "zoe": ("web", "n2"), "uma": ("db", "n1"), "ivy": ("shop", "n1")}
SWITCH_GUESTS = tuple(guest for guest, (network, _) in PORTLESS.items() if network == GUEST_SWITCH)
GUEST_SUBNETS = "172.28.0.0/16"  # of that switch; far routes them to n2, which must not let it in
LEASE_FIELDS = ("dhcp_range", "lease_s", "leases_per_port", "static_leases")
FIREWALLS = ("fwa", "fwb", "fwc")
TAP = "spare"
EXIT_SWITCH = "public"

FAR = {4: "198.18.0.9", 6: "2001:db8:9::9"}
# Each guest also has these addresses on its loopback, as if they were behind it. Only `routes` lead there.
BEHIND = {guest: {4: f"172.20.{number}.1", 6: f"fd20:0:{number}::1"} for number, guest in enumerate(GUESTS, 1)}
ALL_BEHIND = {4: "172.20.0.0/16", 6: "fd20::/32"}
BALANCED = {4: "172.21.0.50", 6: "fd21::50"}  # of inside load balancers
NAME_SERVER = "203.0.113.254"  # the hosts', on far
BMC = "192.0.2.77"
OLD = "172.30.0.2"
UPLINK = {node: {4: f"203.0.113.{node[1]}", 6: f"2001:db8::{node[1]}"} for node in NODES}
MANAGEMENT = {node: f"192.0.2.{node[1]}" for node in NODES}
UNDERLAY = {node: f"198.51.100.{node[1]}" for node in NODES}
NODE_OF = {address: node for node in NODES for address in (*UPLINK[node].values(), MANAGEMENT[node], UNDERLAY[node])}
PREFIX_LENGTH = {4: 24, 6: 64}
GATEWAY_HOSTS = (253, 254)

# Each guest sends its own IP protocol. These have no ports, so a flow in the other direction would pass as a reply.
PROTOCOLS = dict(zip(GUESTS, (50, 89, 99, 112, 253)))
SERVICES = (2001, 2002)  # every machine listens on these TCP and UDP ports
FORWARDED = (8001, 8002, 2002)
FORWARDED_RANGES = ("1500-2001", "2001-2002", "2002-2003", "2002-4500")


def prefix_behind(guest, family):
    return BEHIND[guest][family][:-1] + ("0/24" if family == 4 else "/64")


def mac_of(guest):
    """Of a guest without a port."""
    return f"52:54:00:77:00:{list(PORTLESS).index(guest) + 1:02x}"


def public(family, host):
    """An address on the exit switch."""
    return f"100.64.0.{host}" if family == 4 else f"2001:db8:1::{host}"
