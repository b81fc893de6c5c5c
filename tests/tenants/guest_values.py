"""Adds the values for guests without a port to those of project_values.py: leases, and the switch with a subnet."""
import ipaddress
from typing import Any

from config import inside, listed
from layout import (FORWARDED, GUEST_SUBNETS, GUEST_SWITCH, GUESTS, LEASE_FIELDS, NODES, PORTLESS, SERVICES,
                    SWITCH_GUESTS, mac_of)
from project_values import ProjectValues

Spec = dict[str, Any]

# The first one is refused if a port has one of its addresses; the second one has a single address for each node.
RANGES = ((2, 60), (15, 16), (15, 49), (100, 199), (52, 254))
STATIC_HOSTS = (190, 210, 220)  # and the next ones


class GuestValues(ProjectValues):
    def edit(self, name: str) -> dict[str, Spec]:
        super().edit(name)
        for item, patch in self.patches.items():
            if not self._keeps_subnet(item, patch):
                fields = (*LEASE_FIELDS, "forwards") if item == GUEST_SWITCH else LEASE_FIELDS
                patch.update({field: None for field in fields if self.config.get(item, field)})
        return self.patches

    def _keeps_subnet(self, item: str, patch: Spec) -> bool:
        old = self.config.subnets(item).get(4)
        if not old or "subnet" not in patch:
            return bool(patch.get("router", True))
        return any(subnet != "auto" and inside(old.split("/")[0], subnet) for subnet in listed(patch["subnet"]))

    def subnet(self) -> ipaddress.IPv4Network:
        """An overlay without one gets values that are refused."""
        written = [subnet for subnet in listed(self.patch.get("subnet")) if "." in subnet]
        return ipaddress.IPv4Network(next(iter(written), self.config.subnets(self.item).get(4, "10.0.0.0/24")))

    def range_of(self, first: int, last: int) -> str:
        subnet = self.subnet()
        return f"{subnet[first]}-{subnet[last]}/{subnet.prefixlen}"

    # --- leases ---

    def require_range(self) -> None:
        if self.item != GUEST_SWITCH and not self.get("dhcp_range"):
            self.patch["dhcp_range"] = self.range_of(*self.rng.choice(RANGES))

    def overlay_dhcp_range(self) -> str | None:
        if self.get("dhcp_range") and self.chance(0.3):
            self.patch.update(dict.fromkeys(LEASE_FIELDS))
            return None
        return self.range_of(*self.rng.choice(RANGES))

    def switch_dhcp_range(self) -> str | None:
        return None if self.get("dhcp_range") and self.chance(0.3) else self.range_of(*self.rng.choice(RANGES[2:]))

    def overlay_lease_s(self) -> int | None:
        """No lease expires during a run."""
        self.require_range()
        return self.rng.choice((None, 1800, 86400, 2592000))

    def overlay_leases_per_port(self) -> int | None:
        self.require_range()
        return self.rng.choice((None, 1, 2, 8192))

    def static_lease(self, guest: str) -> Spec:
        host = self.rng.choice(STATIC_HOSTS) + list(PORTLESS).index(guest)
        return {"mac": mac_of(guest), "address": str(self.subnet()[host]), "name": guest}

    def overlay_static_leases(self) -> list[Spec]:
        """A forward needs the name of its target. One entry is for a guest that never appears."""
        self.require_range()
        named = {forward["to"].split(":")[0] for forward in listed(self.get("forwards"))}
        guests = [guest for guest, (network, _) in PORTLESS.items()
                  if network == self.item and (guest in named or self.chance(0.6))]
        absent = {"mac": self.type_mac(None), "address": str(self.subnet()[self.rng.choice((17, 100))])}
        return [*map(self.static_lease, guests), *([absent] if self.chance(0.5) else [])]

    switch_lease_s, switch_leases_per_port = overlay_lease_s, overlay_leases_per_port
    switch_static_leases = overlay_static_leases

    # --- the switch ---

    def new_switch(self) -> Spec:
        """Further edits of this object add to the document."""
        self.patch.update(subnet=self.own_subnets(), nat=self.chance(0.8))
        nodes = self.rng.choice(("all", "all", *([self.config.name(node)] for node in NODES)))
        return {"op": "create", "kind": "switch", "name": GUEST_SWITCH, "nodes": nodes, "spec": self.patch}

    def own_subnets(self) -> list[str]:
        number = self.rng.randrange(1, 200)
        subnets = [GUEST_SUBNETS.replace(".0.0/16", f".{number}.0/24"), f"fd28:{number}::/64"]
        return subnets[:self.rng.choice((1, 2, 2))]

    def switch_subnet(self) -> list[str] | str:
        return "auto" if self.chance(0.2) else self.own_subnets()

    def switch_nat(self) -> bool:
        if self.get("nat"):
            self.patch.update(forwards=None, nat_interfaces=None, reach_nodes=None)
        return not self.get("nat")

    def switch_nat_interfaces(self) -> list[str] | None:
        self.patch["nat"] = True
        return None if self.get("nat_interfaces") else ["eth0"]

    def switch_reach_nodes(self) -> bool:
        self.patch["nat"] = True
        return not self.get("reach_nodes")

    def switch_forwards(self) -> list[Spec]:
        self.patch["nat"] = True
        return self.edited_list("forwards", self.switch_forward)

    def switch_forward(self) -> Spec:
        """Its port may be one that a router has, or a service of the host."""
        guest, leases = self.rng.choice(SWITCH_GUESTS), listed(self.get("static_leases"))
        if not (lease := next((entry for entry in leases if entry.get("name") == guest), None)):
            lease = self.static_lease(guest)
            self.patch["static_leases"] = [*leases, lease]
        protocol, target = self.rng.choice(("tcp", "udp")), self.rng.choice((guest, guest, lease["address"]))
        if self.chance(0.2):
            return {protocol: "2002-2003", "to": target}
        return {protocol: self.rng.choice(FORWARDED), "to": f"{target}:{self.rng.choice(SERVICES)}"}

    # --- values that must be refused ---

    def invalid(self, name: str) -> Spec | None:
        """A patch of an existing object in which only this field is wrong; None: there is none for the field."""
        kind, field = name.split(".")
        subnet, base = self.subnet(), {"dhcp_range": self.range_of(100, 199)}
        lease = {"mac": "52:54:00:99:00:01", "address": str(subnet[230])}
        gateway = self.get("assigned_gateway") or str(subnet[1])
        ports = [address for port in GUESTS if self.config.overlay(port) == self.item
                 for address in listed(self.config.get(port, "address")) if "." in address]
        values: dict[str, list[Any]] = {
            "dhcp_range": [self.range_of(199, 100), "192.168.77.10-192.168.77.20/24", "fd00:1::10-fd00:1::20/64",
                           "10.0.0.2-10.0.200.2/8", *(f"{a}-{subnet[199]}/{subnet.prefixlen}" for a in ports)],
            "lease_s": [0, 19, 2592001, "long"],
            "leases_per_port": [0, 8193],
            "static_leases": [[lease, {**lease, "address": str(subnet[231])}], [{"mac": lease["mac"]}],
                              [lease, {**lease, "mac": "52:54:00:99:00:02"}], [{**lease, "name": "under_score"}],
                              *([{**lease, "address": a}] for a in (gateway, "192.168.77.10", *ports))],
        }
        if kind == "switch" and field not in values:
            target = str(subnet[230])
            base, values = {"nat": True} if field == "forwards" else {}, {
                "subnet": [["192.0.2.0/24"], ["172.28.1.0/24", "172.28.2.0/24"]],
                "firewall": [["missing"]],
                "forwards": [[{"tcp": 8747, "to": target}], [{"tcp": 8003, "to": "nobody"}],
                             [{"udp": 8003, "to": gateway}], [{"tcp": 8003, "to": "192.168.77.10"}],
                             [{"tcp": 8003, "to": target}, {"tcp": "8003-8004", "to": target}]],
            }
        return {**base, field: self.rng.choice(values[field])} if field in values else None
