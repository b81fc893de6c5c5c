"""The configuration as the API lists it. Objects are found by their role, which a rename keeps."""
import functools
import ipaddress

from layout import GUEST_SWITCH, NEIGHBOUR, PORTLESS, SWITCH_GUESTS

KINDS = ("router", "overlay", "firewall", "port")


def role(name):
    """`web-7` is the overlay `web` after a rename in step 7, and `acme.web-7` after one in a project."""
    return name and name.split(".")[-1].split("-")[0]


def listed(value):
    return value if isinstance(value, list) else [] if value is None else [value]


def family_of(address):
    return 6 if ":" in address else 4


def by_family(addresses):
    return {family_of(address): address for address in listed(addresses)}


def is_address(text):
    return text[0].isdigit() or ":" in text


@functools.cache
def inside(address, prefix):
    return ipaddress.ip_address(address) in ipaddress.ip_network(prefix, strict=False)


class Config:
    def __init__(self, objects):
        self.objects = {role(o["name"]): o for o in objects
                        if o["kind"] in (*KINDS, "project", "node") and o["name"].split(".")[0] != NEIGHBOUR
                        or (o["kind"], role(o["name"])) == ("switch", GUEST_SWITCH)}
        self.roles = {kind: sorted(r for r, o in self.objects.items() if o["kind"] == kind)
                      for kind in (*KINDS, "project", "switch")}
        self.leases = {}  # the address of each guest without a port; portless.py enters them

    def __contains__(self, item):
        return item in self.objects

    def id(self, item):
        return self.objects[item]["id"] if item in self.objects else None

    def name(self, item):
        return self.objects[item]["name"]

    def short_name(self, item):
        return self.name(item).removeprefix(f"{self.get(item, 'project')}.")

    def members(self, project):
        return [item for item in self.objects if self.get(item, "project") == project]

    def get(self, item, field, default=None):
        return self.objects[item]["spec"].get(field, default) if item in self.objects else default

    def overlay(self, port):
        return role(self.get(port, "switch"))

    def router(self, port):
        return role(self.get(self.overlay(port), "router"))

    def ports(self, router):
        return [port for port in self.roles["port"] if self.router(port) == router]

    def node(self, port):
        return role(listed(self.objects[port]["nodes"])[0])

    def mac(self, port):
        return self.objects[port]["guest"]["mac"]

    def address(self, port, family):
        return self.objects.get(port, {}).get("guest", {}).get(f"ipv{family}")

    def owner(self, router, address):
        return next((port for port in self.ports(router) if self.address(port, family_of(address)) == address), None)

    def routes(self, router):
        return {prefix: port for port in self.ports(router) for prefix in listed(self.get(port, "routes"))}

    def next_hop(self, router, address):
        """The port with the longest route to the address."""
        routes = self.routes(router)
        matches = [prefix for prefix in routes if inside(address, prefix)]
        return routes[max(matches, key=lambda prefix: int(prefix.split("/")[1]))] if matches else None

    def subnets(self, overlay):
        chosen = [subnet for subnet in listed(self.get(overlay, "subnet")) if subnet != "auto"]
        return by_family(listed(self.get(overlay, "assigned_subnet")) + chosen)

    def gateway(self, network):
        """The IPv4 one, which a subnet keeps when it grows."""
        return self.get(network, "assigned_gateway") or str(ipaddress.ip_network(self.subnets(network)[4])[1])

    def overlays(self, router):
        return [overlay for overlay in self.roles["overlay"] if role(self.get(overlay, "router")) == router]

    def routed_subnets(self, router):
        subnets = [subnet for overlay in self.overlays(router) for subnet in self.subnets(overlay).values()]
        return subnets + list(self.routes(router))

    def accepts(self, router, peer, address):
        prefixes = [prefix for entry in listed(self.get(router, "peer_prefixes")) if entry["peer"] == self.name(peer)
                    for prefix in entry["prefixes"]]
        return not prefixes or any(inside(address, prefix) for prefix in prefixes)

    def peer_with(self, router, address):
        """The peer that agrees, and has the address in a subnet, as far as the router accepts that."""
        def lists(one, other):
            return self.name(other) in listed(self.get(one, "peers"))

        return next((peer for peer in self.roles["router"] if lists(router, peer) and lists(peer, router)
                     and self.accepts(router, peer, address) for overlay in self.overlays(peer)
                     if any(inside(address, subnet) for subnet in self.subnets(overlay).values())), None)

    def is_on(self, item, node):
        nodes = self.objects[item]["nodes"] if item in self.objects else []
        return nodes == "all" or node in map(role, listed(nodes))

    def leases_on(self, network, node):
        has_range = network == GUEST_SWITCH or self.get(network, "dhcp_range")
        return bool(has_range and self.is_on(network, node))

    def switch_guest_at(self, node, address):
        return next((g for g in SWITCH_GUESTS if PORTLESS[g][1] == node and self.leases.get(g) == address), None)

    def firewalls(self, port):
        if port in SWITCH_GUESTS:
            return [role(name) for name in listed(self.get(GUEST_SWITCH, "firewall"))]
        return [role(name) for item in (port, self.overlay(port)) for name in listed(self.get(item, "firewall"))]

    def exit(self, router):
        return self.get(router, "exit", "none")

    def exit_node(self, router):
        return role(self.objects[router].get("exit_node"))

    def outside_address(self, router, family):
        return by_family(self.get(router, "address")).get(family, "").split("/")[0]
