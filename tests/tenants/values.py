"""Draws values for the fields of the method `schema`.

A field needs no code here unless its values depend on the layout: a method KIND_FIELD then replaces the values of
its type. A field of an unknown type ends the run.
"""
import ipaddress

from config import by_family, family_of, listed, role
from layout import (ALL_BEHIND, BALANCED, EXIT_SWITCH, FAR, FIREWALLS, FORWARDED, FORWARDED_RANGES, GATEWAY_HOSTS,
                    GUESTS, LEASE_FIELDS, NODES, PREFIX_LENGTH, PROTOCOLS, ROUTERS, SERVICES, TAP, prefix_behind,
                    public)
from system import Stuck

EXCLUDED = {
    "the underlay is fixed at creation": ("overlay.vlan", "overlay.underlay"),
    "a routed overlay has its router's nodes and no other endpoints": ("overlay.endpoints", "overlay.static"),
    "only for fast switches, which have no routers or firewalls": ("port.vale", "port.direct", "port.guest_server"),
    "they follow the router's": ("overlay.project", "port.project", "firewall.project"),
    "the rig has no VLAN; like project.underlay, it applies only to new overlays": ("project.vlan",),
    "the switch of an overlay has no VLANs": ("port.vlan", "port.trunk"),
}
# The other fields of switches concern neither routers nor guests without a port.
SWITCH_FIELDS = ("subnet", "nat", "nat_interfaces", "reach_nodes", "forwards", "isolate", "firewall", *LEASE_FIELDS)
TAP_FIELDS = ("port.user", "port.multi_queue", "port.queues", "port.queue_length", "port.qdisc")
ANNOTATIONS = ("description", "labels")
DEPENDENT_MEMBERS = ("protocol", "except")  # of a rule; their values depend on the layout and on its peers
FORWARD_MEMBERS = ("address", "tcp", "udp", "to", "family", "targets", "scope", "check", "check_port", "check_path",
                   "draining")
CHOICES = {
    "router.dns": (FAR[4], FAR[6]),
    "overlay.group": ("239.1.1.1", "239.1.1.2"),
    "overlay.mtu": (1300, 1340),
    "port.mtu": (1300, 1340),
    "port.user": ("1", "2"),
    "port.rate_mbit": (100, 1000),
    "port.queue_length": (1000, 4000),
    "port.qdisc": ("noqueue", "pfifo_fast"),  # every kernel has these
}


def mutable_fields(kinds):
    excluded = {name for names in EXCLUDED.values() for name in names}
    fields = {f"{kind['name']}.{field['name']}": field for kind in kinds for field in kind["fields"]
              if kind["name"] != "switch" or field["name"] in SWITCH_FIELDS}
    return {name: field for name, field in fields.items()
            if not (field.get("immutable") or field.get("read_only") or name in excluded)}


def has_range(forward):
    return any(isinstance(forward.get(protocol), str) for protocol in ("tcp", "udp"))


class Values:
    """Values for one object. `patches` collects them with the edits that they require, by role."""

    def __init__(self, rng, config, fields, item):
        self.rng, self.config, self.fields, self.item = rng, config, fields, item
        self.patch = {}
        self.patches = {item: self.patch}

    def edit(self, name):
        field = self.fields[name]
        if special := getattr(self, name.replace(".", "_"), None):
            value = special()
        elif self.get(field["name"]) is not None and self.chance(0.3):
            value = None
        else:
            value = self.rng.choice(CHOICES[name]) if name in CHOICES else self.of_field(field)
        self.patch[field["name"]] = None if value == [] else value
        if name == "overlay.router" and not value:
            self.keep_routes(self.item, ())
        return self.patches

    def get(self, field):
        return self.patch.get(field, self.config.get(self.item, field))

    def chance(self, probability):
        return self.rng.random() < probability

    def has_member(self, name, member):
        return any(field["name"] == member for field in self.fields[name]["fields"])

    def names(self, kinds):
        return [self.config.name(item) for kind in kinds for item in self.config.roles.get(kind, ())]

    def of_field(self, field):
        draw = getattr(self, "type_" + field["type"], None)
        if not draw:
            raise Stuck(f"values.py has no values for the field {field['name']} of type {field['type']}")
        if field.get("map"):
            return {self.rng.choice(("env", "tier")): draw(field)}
        if not field.get("list"):
            return draw(field)
        if field["type"] == "struct":
            return self.edited_list(field["name"], lambda: draw(field))
        return [value for value in dict.fromkeys(draw(field) for _ in range(self.rng.randint(1, 2))) if value]

    def edited_list(self, field, draw):
        """Most entries stay, so that their flows are bystanders."""
        entries = list(listed(self.get(field)))
        if entries and self.chance(0.6):
            entries.pop(self.rng.randrange(len(entries)))
            if self.chance(0.6):
                return entries
        entries.insert(self.rng.randint(0, len(entries)), draw())
        return entries

    # --- by type ---

    def type_bool(self, field):
        return self.chance(0.5)

    def type_integer(self, field):
        """Never below the default: it may be a limit, which the test's traffic must not reach."""
        lowest = field.get("default") or field["max"] // 2
        return self.rng.randint(lowest, min(4 * lowest, field["max"]))

    def type_enum(self, field):
        return self.rng.choice(field["choices"])

    def type_text(self, field):
        return f"{self.item}-x{self.rng.randrange(100)}"

    type_ifname = type_text

    def type_mac(self, field):
        return "52:54:00:" + self.rng.randbytes(3).hex(":")

    def type_range(self, field):
        return f"{self.rng.randrange(field['max'] // 2, field['max'])}-{field['max']}"

    def type_node(self, field):
        return self.config.name(self.rng.choice(NODES))

    def type_ref(self, field):
        return self.rng.choice(self.names(field["refers"]) + field.get("choices", []) or [None])

    def type_ports(self, field):
        return self.rng.choice([*([port] for port in SERVICES), ["2000-2002"], ["2002-8001"], "any"])

    def type_peer(self, field):
        family = self.rng.choice((4, 6))
        guest = self.config.address(self.rng.choice(list(GUESTS)), family) or FAR[family]
        return self.rng.choice([self.type_ref(field), self.type_ref(field), guest, FAR[family],
                                self.rng.choice(("10.0.0.0/8", "fd00::/8", "100.64.0.0/24", "2001:db8::/32"))])

    def type_struct(self, field, skipped=()):
        members = [m for m in field["fields"]
                   if m["name"] not in (*skipped, "comment", *DEPENDENT_MEMBERS)
                   and (m.get("required") or self.chance(0.6))]
        entry = {member["name"]: value for member in members if (value := self.of_field(member))}
        if any(m["name"] in DEPENDENT_MEMBERS for m in field["fields"]):
            entry.update(self.protocols_and_exceptions(entry))
        if len(entry) % 2 and any(m["name"] == "comment" for m in field["fields"]):
            entry["comment"] = f"for {self.item}, by the test"
        return entry

    def protocols_and_exceptions(self, rule):
        rng, members = self.rng, {}
        if rng.random() < 0.5:
            members["protocol"] = rng.sample(list(PROTOCOLS.values()), rng.randint(1, 4))
        peers = {role(peer) for side in ("from", "to") for peer in listed(rule.get(side))}
        if rng.random() < 0.5 and peers.isdisjoint(FIREWALLS):
            guests = {self.config.address(guest, family) for guest in GUESTS for family in (4, 6)} - {None}
            members["except"] = rng.sample([*sorted(guests), *FAR.values(), "10.2.0.0/15", "fd00:2::/31"], 3)
        return members

    # --- routers ---

    def set_exit(self, kind):
        self.patch.update(dict.fromkeys(("exit_nodes", "address", "gateway", "nat", "forwards")), exit=kind)
        if self.get("announce"):
            self.patch["announce"] = None
        if kind == EXIT_SWITCH or kind == "host" and self.chance(0.4):
            self.patch["exit_nodes"] = self.of_field(self.fields["router.exit_nodes"])
        if kind == EXIT_SWITCH:
            self.patch.update(address=self.router_address(), gateway=self.router_gateway())
        if kind != "none":
            self.patch["forwards"] = [self.forward(), self.forward()]
        if "router.host_networks" in self.fields:
            self.patch["host_networks"] = None if kind == "none" else self.rng.choice((None, "allow", "block"))
        return kind

    def require_exit(self, *kinds):
        if self.get("exit") not in kinds:
            self.set_exit(self.rng.choice(kinds))

    def router_exit(self):
        return self.set_exit(self.rng.choice(("none", "host", "host", EXIT_SWITCH, EXIT_SWITCH)))

    def router_address(self):
        self.require_exit(EXIT_SWITCH)
        host = 10 * (1 + ROUTERS.index(self.item)) + self.rng.randrange(3)
        return [f"{public(family, host)}/{length}" for family, length in PREFIX_LENGTH.items()]

    def router_gateway(self):
        self.require_exit(EXIT_SWITCH)
        return [public(family, self.rng.choice(GATEWAY_HOSTS)) for family in (4, 6)]

    def router_nat(self):
        self.require_exit(EXIT_SWITCH)
        return self.get("nat") is False

    def router_announce(self):
        self.require_exit(EXIT_SWITCH)
        return None if self.config.get(self.item, "announce") else True

    def router_peers(self):
        """The other router mostly agrees. Equal subnets prevent that, so this router's are renumbered."""
        config = self.config
        other = next((router for router in config.roles["router"] if router != self.item), None)
        if not other or self.get("peers"):
            return None
        if self.chance(0.8):
            self.patches[other] = {"peers": [config.name(self.item)]}
        for overlay in config.overlays(self.item):
            if set(config.subnets(overlay).values()) & set(config.routed_subnets(other)):
                self.patches[overlay] = {"subnet": ["10.9.1.0/24", "fd00:9::/64"]}
                for port in config.ports(self.item):
                    self.release_addresses(port)
        return [config.name(other)]

    def router_peer_prefixes(self):
        """Whole subnets of the peer, or the address of one of its guests."""
        config = self.config
        if not self.get("peers"):
            self.patch["peers"] = self.router_peers()
        if not self.get("peers") or self.get("peer_prefixes") and self.chance(0.3):
            return None
        [peer] = listed(self.get("peers"))
        prefixes = [*config.routed_subnets(role(peer)), "10.0.0.0/8", "fd00::/8",
                    *(f"{address}/32" for port in config.ports(role(peer)) if (address := config.address(port, 4)))]
        return [{"peer": peer, "prefixes": self.rng.sample(prefixes, 2)}]

    def router_forwards(self):
        """Beside the edit, the router gets a port range, or its range may get other bounds."""
        self.require_exit("host", EXIT_SWITCH)
        entries = self.edited_forwards()
        if not any(m["name"] == "tcp" and m["type"] == "range" for m in self.fields["router.forwards"]["fields"]):
            return entries
        bounds = self.rng.choice(FORWARDED_RANGES)
        if not any(map(has_range, entries)):
            return [*entries, self.with_target({self.rng.choice(("tcp", "udp")): bounds}, self.rng.choice((4, 4, 6)))]
        return [{**entry, **dict.fromkeys(entry.keys() & {"tcp", "udp"}, bounds)}
                if has_range(entry) and self.chance(0.5) else entry for entry in entries]

    def edited_forwards(self):
        entries = list(listed(self.get("forwards")))
        if not entries or self.chance(0.5):
            return self.edited_list("forwards", self.forward)
        moved = self.rng.randrange(len(entries))
        targets = entries[moved].get("targets", ())
        if len(targets) > 1 and self.has_member("router.forwards", "draining") and self.chance(0.6):
            entry = entries[moved] = dict(entries[moved])
            if not entry.pop("draining", None):
                entry["draining"] = self.rng.sample(targets, len(targets) - 1)
            return entries
        outside = {key: value for key, value in entries[moved].items() if key in ("address", "tcp", "udp")}
        entries[moved] = self.with_target(outside, next(iter(by_family(outside.get("address"))), 4))
        return entries

    def forward(self):
        family, entry = self.rng.choice((4, 4, 6)), {}
        if self.get("exit") == EXIT_SWITCH and self.chance(0.7):
            entry["address"] = public(family, self.rng.randint(101, 104))
        if is_inside := self.has_member("router.forwards", "targets") and self.chance(0.25):
            entry["address"] = BALANCED[family]
        if not entry or is_inside or self.chance(0.3):
            entry[self.rng.choice(("tcp", "udp"))] = self.rng.choice(FORWARDED)
        return self.with_target(entry, family)

    def with_targets(self, entry, family):
        """The guests speak no HTTP, so with that check no target is up."""
        guests = [port for port in self.config.ports(self.item) if port != TAP] or list(GUESTS)
        targets = [f"{self.config.name(guest)}:{self.rng.choice(SERVICES)}"
                   for guest in self.rng.sample(guests, self.rng.randint(1, len(guests))) if guest in self.config]
        check = self.rng.choice(({}, {"check_port": SERVICES[0]}, {"check_path": "/health"},
                                 *({"check": name} for name in ("tcp", "udp", "ping", "none"))))
        if self.chance(0.5):
            entry["scope"] = "inside" if entry.get("address") in BALANCED.values() else "outside"
        further = self.type_struct(self.fields["router.forwards"], skipped=FORWARD_MEMBERS)
        return {**entry, **check, **further, "family": f"ipv{family}", "targets": targets}

    def with_target(self, entry, family):
        if self.has_member("router.forwards", "targets") and entry.keys() & {"tcp", "udp"} and not has_range(entry):
            if entry.get("address") in BALANCED.values() or self.chance(0.4):
                return self.with_targets(entry, family)
        guest = self.rng.choice([port for port in self.config.ports(self.item) if port != TAP] or [None])
        target = self.config.address(guest, family) or FAR[family]
        if guest and self.has_member("router.forwards", "family") and self.chance(0.5):
            target = self.config.name(guest)
            if family == 6 and "address" not in entry:
                entry["family"] = "ipv6"
        if entry.keys() & {"tcp", "udp"} and not has_range(entry):
            target = (f"[{target}]" if ":" in target else target) + f":{self.rng.choice(SERVICES)}"
        further = self.type_struct(self.fields["router.forwards"], skipped=(*FORWARD_MEMBERS, "affinity"))
        return {**entry, **further, "to": target}

    # --- overlays and ports ---

    def overlay_subnet(self):
        subnets, number = self.config.subnets(self.item), self.rng.randrange(10, 200)
        how = self.rng.choice(("larger", "larger", "other", "other", "ipv6", "auto")) if 4 in subnets else "other"
        if how == "larger":
            subnets[4] = str(ipaddress.ip_network(subnets[4]).supernet())
        elif how == "ipv6":
            if not subnets.pop(6, None) or self.chance(0.7):
                subnets[6] = f"fd00:{number}::/64"
        else:
            subnets[4] = f"10.{number}.1.0/24"
            for port in self.config.roles["port"]:
                if self.config.overlay(port) == self.item:
                    self.release_addresses(port)
        self.keep_routes(self.item, subnets)
        return "auto" if how == "auto" else list(subnets.values())

    def overlay_encrypt(self):
        value = not self.get("encrypt")
        has_peers = self.config.get(role(self.get("router")), "peers")
        for overlay in self.config.roles["overlay"]:
            if self.config.get(overlay, "router") == self.get("router") or has_peers:
                self.patches.setdefault(overlay, {})["encrypt"] = value
                self.prepare_encryption(overlay)
        return value

    def prepare_encryption(self, overlay):
        if self.config.get(overlay, "group"):  # WireGuard carries no multicast
            self.patches.setdefault(overlay, {})["group"] = None
        if self.config.get(overlay, "udp_checksum") == "off":  # its tunnels use IPv6
            self.patches.setdefault(overlay, {})["udp_checksum"] = None

    def release_addresses(self, port):
        for field in ("address", "shared"):
            if self.config.get(port, field):
                self.patches.setdefault(port, {})[field] = None

    def host_in(self, overlay, first, last):
        subnet = self.config.subnets(overlay).get(4)
        return subnet and str(ipaddress.ip_network(subnet)[self.rng.randint(first, last)])

    def port_switch(self):
        self.release_addresses(self.item)
        return self.rng.choice(self.names(["overlay"]))

    def port_address(self):
        return None if self.chance(0.2) else self.host_in(self.config.overlay(self.item), 11, 14)

    def port_shared(self):
        return None if self.chance(0.2) else self.host_in(self.config.overlay(self.item), 50, 51)

    def port_routes(self):
        """Mostly the guest's own prefix. Another guest's takes that out of a shorter one."""
        if self.get("routes") and self.chance(0.3):
            return None
        families = [f for f in self.config.subnets(self.config.overlay(self.item)) if self.chance(0.8)]
        owner = self.rng.choice((self.item, self.item, self.item, None, self.rng.choice(list(GUESTS))))
        return [prefix_behind(owner, family) if owner else ALL_BEHIND[family] for family in families]

    def keep_routes(self, overlay, families):
        for port in self.config.roles["port"]:
            routes = listed(self.config.get(port, "routes"))
            kept = [prefix for prefix in routes if family_of(prefix) in families]
            if self.config.overlay(port) == overlay and kept != routes:
                self.patches.setdefault(port, {})["routes"] = kept or None

    def port_queues(self):
        if self.get("queues") and self.chance(0.3):
            return None
        self.patch["multi_queue"] = True
        return self.rng.randint(2, 4)

    def port_mirror(self):
        return None if self.get("mirror") or TAP not in self.config else self.config.name(TAP)
