"""What a configuration allows, according to the manual.

Its sources are routers.md, exits.md, peering.md, load-balancers.md, firewalls.md and guest-networks.md in
docs/tasks, and docs/reference/limits.md.

It shares nothing with kard. A field that is not read here must not change who reaches whom.
"""
import functools
from collections import namedtuple

from config import family_of, inside, is_address, listed, role
from layout import (BALANCED, BEHIND, BMC, EXIT_SWITCH, FAR, GUEST_SWITCH, GUESTS, MANAGEMENT, NODE_OF, OLD, PORTLESS,
                    SERVICES, SWITCH_GUESTS, UPLINK)

ANY_SOURCE = "an unspecified address"


class Forward(namedtuple("Forward", "router family address protocol port guest guest_port scope", defaults=(None,))):
    """Without an address it is a port of the host, and without a protocol a floating address.

    `port` may be a range, "FIRST-LAST".
    A load balancer has one of these for each target, with the scope "inside" or "outside".
    """

    def takes(self, path):
        return self.protocol == path.protocol and has_port(self.port, path.port)

    @property
    def entrance(self):
        return self.router, self.family, self.address, self.protocol, self.port


class Path(namedtuple("Path", "sender address protocol port behind", defaults=(False,))):
    """behind: the guest sends from the address behind it."""

    def __str__(self):
        sender = f"behind {self.sender}" if self.behind else self.sender
        return f"{sender} -> {self.address} {self.protocol}" + (f"/{self.port}" if self.port else "")


class Fate(namedtuple("Fate", "receiver port source via optional choices", defaults=(None, None, None, (), False, ()))):
    """Where a packet arrives, and from which address.

    via: the state that a connection depends on. It may end when that changes.
    optional: the manual does not determine whether the packet arrives.
    choices: the fates among which a load balancer chooses, if they differ.
    """

    def __str__(self):
        return f"reaches {self.receiver}:{self.port} from {self.source}" if self.receiver else "does not arrive"


DROPPED = Fate()
NOT_ALLOWED_OUT = Fate(via=("the sender's firewall",))
NOT_ALLOWED_IN = Fate(via=("the receiver's firewall",))
UNGUARDED = Fate("anyone", optional=True)  # from a source to which no reply is routed
LOST_OUTSIDE = Fate(via=("a network that kar does not know",))


def any_of(fates):
    choices = tuple(dict.fromkeys(fates))
    arriving = [fate for fate in choices if fate.receiver]
    if len(choices) < 2 or not arriving:
        return choices[0] if choices else DROPPED
    return arriving[0]._replace(choices=choices, optional=any(f.optional or not f.receiver for f in choices))


def split_target(target):
    """The host and the port of a forward's `to`."""
    if target.startswith("[") or target.count(":") == 1:
        host, port = target.rsplit(":", 1)
        return host.strip("[]"), int(port)
    return target, None


def has_port(ranges, port):
    bounds = [str(entry).split("-") for entry in listed(ranges)]
    return any(b == ["any"] or int(b[0]) <= port <= int(b[-1]) for b in bounds)


def allows_service(rule, protocol, port):
    if not any(rule.get(member) for member in ("tcp", "udp", "icmp", "protocol")):
        return True
    if isinstance(protocol, int):
        return protocol in listed(rule.get("protocol"))
    return rule.get("icmp") if protocol == "ping" else has_port(rule.get(protocol), port)


class Model:
    def __init__(self, config, is_for_old_flows=False):
        self.config, self.is_for_old_flows = config, is_for_old_flows
        self.guests = [guest for guest in GUESTS if config.router(guest)]
        self.forwards = [forward for router in config.roles["router"]
                         for entry in listed(config.get(router, "forwards")) for forward in self._read(router, entry)]
        self._fates = {}

    def fate(self, path):
        if path not in self._fates:
            self._fates[path] = self._follow(path)
        return self._fates[path]

    def fate_of_old(self, path):
        """An open flow may also stay with a draining target."""
        new, old = self.fate(path), self._for_old_flows.fate(path)
        return new if old == new else any_of([*(new.choices or [new]), *(old.choices or [old])])

    @functools.cached_property
    def _for_old_flows(self):
        return Model(self.config, is_for_old_flows=True)

    def source(self, sender, family):
        """The address that a machine sends from, if it has one."""
        if sender in GUESTS:
            return self.config.address(sender, family) if sender in self.guests else None
        if sender in SWITCH_GUESTS:
            return self.config.leases.get(sender) if family == 4 else None
        return {"far": FAR, "old": {4: OLD}, **UPLINK}[sender].get(family)

    def forward_node(self, forward):
        return self.config.exit_node(forward.router) or forward.guest and self.config.node(forward.guest)

    def forwards_briefly(self, path, after):
        """Whether a host may take the path to a forward's guest while the nodes change to the model `after`."""
        node = NODE_OF.get(path.address)
        # Without a guest a forward is on all hosts, and another node may have the guest's port at that moment.
        if any(f._replace(guest=None) in other.forwards
               for one, other in ((self, after), (after, self)) for f in one._host_forwards(path)):
            return True
        # A router's first exit nodes keep the exits that they have until the election, and get all forwards.
        return any(node in listed(after.config.get(f.router, "exit_nodes"))
                   and not self.config.get(f.router, "exit_nodes") for f in after._host_forwards(path))

    def _host_forwards(self, path):
        """Those that would deliver the path if they were on its host."""
        return [f for f in self.forwards if path.address in NODE_OF and f.guest and not f.address and f.takes(path)
                and self._deliver(path, f.guest, f.guest_port or path.port, ANY_SOURCE, ()).receiver]

    def _read(self, router, entry):
        if "to" in entry:
            yield from self._read_target(router, entry, entry["to"])
        scope = entry.get("scope", "inside" if entry.get("address") in BALANCED.values() else "outside")
        for target in entry.get("targets", ()):
            if target in entry.get("draining", ()) and not self.is_for_old_flows:
                continue
            yield from (forward._replace(scope=scope) for forward in self._read_target(router, entry, target))

    def _read_target(self, router, entry, target):
        host, guest_port = split_target(target)
        if is_address(host):
            family, guest = family_of(host), self.config.owner(router, host)
        else:
            family = 6 if entry.get("family") == "ipv6" else family_of(entry.get("address", ""))
            guest = next((port for port in self.config.ports(router)
                          if self.config.name(port) == host and self.config.address(port, family)), None)
        address = entry.get("address") or self.config.outside_address(router, family)
        for protocol in [p for p in ("tcp", "udp") if p in entry] or [None]:
            yield Forward(router, family, address, protocol, entry.get(protocol), guest, guest_port)

    def _follow(self, path):
        config, family = self.config, family_of(path.address)
        source = self.source(path.sender, family)
        if path.sender in SWITCH_GUESTS:
            return self._from_switch(path, source) if source else DROPPED
        if path.sender not in GUESTS:
            return self._outside(path, UPLINK["n1"][4] if path.sender == "old" else source, ())
        if not source:
            return DROPPED
        if path.behind:
            source = BEHIND[path.sender][family]
            if config.next_hop(config.router(path.sender), source) != path.sender:
                return DROPPED if config.get(path.sender, "guard", True) else UNGUARDED
        if not self._admits(path.sender, "out", path.address, path.protocol, path.port):
            return NOT_ALLOWED_OUT
        router = config.router(path.sender)
        if targets := [f for f in self.forwards
                       if f.scope and (f.router, f.address) == (router, path.address) and f.takes(path)]:
            return any_of(self._balance(path, target, source) for target in targets if target.guest)
        if self._routes(router, path.address):
            return self._route(path, router, source, ())
        if peer := config.peer_with(router, path.address):
            is_accepted = not path.behind and config.accepts(peer, router, source)
            return self._route(path, peer, source, ()) if is_accepted else DROPPED
        node = config.exit_node(router) or config.node(path.sender)
        if config.exit(router) == "host":
            return self._leave_by_host(path, router, node, (router, source, node))
        if config.exit(router) == EXIT_SWITCH:
            return self._leave_by_switch(path, router, source, (router, source, node))
        return DROPPED

    def switch_forward(self, path):
        """The entry of the switch's forwards that takes the path on its host."""
        if path.address not in NODE_OF or family_of(path.address) == 6:
            return None
        return next((entry for entry in listed(self.config.get(GUEST_SWITCH, "forwards"))
                     if self.config.is_on(GUEST_SWITCH, NODE_OF[path.address])
                     and has_port(entry.get(path.protocol), path.port)), None)

    def _enter_switch(self, path, entry, source, via):
        config, (host, port) = self.config, split_target(entry["to"])
        names = {lease.get("name"): lease["address"] for lease in listed(config.get(GUEST_SWITCH, "static_leases"))}
        guest = config.switch_guest_at(NODE_OF[path.address], names.get(host, host))
        return self._deliver_in_switch(path, guest, port or path.port, source, via)

    def _deliver_in_switch(self, path, guest, port, source, via):
        if not guest or port not in SERVICES:
            return LOST_OUTSIDE
        admitted = self._admits(guest, "in", source, path.protocol, port)
        via = (*via, self.config.id(GUEST_SWITCH), self.config.leases[guest])
        return NOT_ALLOWED_IN if admitted is False else Fate(guest, port, source, via, optional=admitted is None)

    def _from_switch(self, path, source):
        config, node = self.config, PORTLESS[path.sender][1]
        via = (config.id(GUEST_SWITCH), source)
        if path.address in (*FAR.values(), BMC) or inside(path.address, config.subnets(GUEST_SWITCH)[4]):
            if not self._admits(path.sender, "out", path.address, path.protocol, path.port):
                return NOT_ALLOWED_OUT
            return self._leave_switch(path, node, source, via)
        # The manual does not say whether a rule that names an overlay or a firewall matches a tenant's address here.
        fate = self._leave_switch(path, node, source, via)
        return fate._replace(optional=True) if fate.receiver and config.firewalls(path.sender) else fate

    def _leave_switch(self, path, node, source, via):
        config = self.config
        if inside(path.address, config.subnets(GUEST_SWITCH)[4]):
            guest = not config.get(GUEST_SWITCH, "isolate") and config.switch_guest_at(node, path.address)
            return self._deliver_in_switch(path, guest, path.port, source, via)
        if not config.get(GUEST_SWITCH, "nat"):
            return DROPPED
        if NODE_OF.get(path.address, node) != node and not config.get(GUEST_SWITCH, "reach_nodes"):
            return DROPPED
        if path.address == BMC:
            is_open = "eth0" in listed(config.get(GUEST_SWITCH, "nat_interfaces"))
            return Fate("bmc", path.port, MANAGEMENT[node], via) if is_open else DROPPED
        return self._outside(path, UPLINK[node][4], via)

    def _balance(self, path, target, source):
        port = target.guest_port or path.port
        fate = self._deliver(path, target.guest, port,
                             ANY_SOURCE if target.guest == path.sender and path.behind else source, ())
        if target.guest == path.sender and not path.behind:
            # It sees the load balancer's address, and its rules may name that or the guest itself.
            fate = (fate._replace(source=path.address) if fate.receiver
                    else self._deliver(path, target.guest, port, path.address, ()))
        return fate._replace(via=(*fate.via, self.config.node(path.sender))) if fate.receiver else fate

    def _routes(self, router, address):
        return any(inside(address, subnet) for subnet in self.config.routed_subnets(router))

    def _route(self, path, router, source, via):
        guest = self.config.next_hop(router, path.address)
        if guest and BEHIND[guest][family_of(path.address)] != path.address:
            return LOST_OUTSIDE
        return self._deliver(path, guest or self.config.owner(router, path.address), path.port, source, via)

    def _leave_by_host(self, path, router, node, via):
        if NODE_OF.get(path.address) == node and (entry := self.switch_forward(path)):
            return self._enter_switch(path, entry, ANY_SOURCE, via)._replace(optional=True)
        if path.address in NODE_OF:
            forward = NODE_OF[path.address] == node and self._forward_for(path)
            return self._hairpin(path, forward, via) if forward else DROPPED
        if path.address == BMC:
            blocked = self.config.get(router, "host_networks") == "block"
            return DROPPED if blocked else Fate("bmc", path.port, MANAGEMENT[node], via)
        return self._outside(path, UPLINK[node][family_of(path.address)], via)

    def _leave_by_switch(self, path, router, source, via):
        config, family = self.config, family_of(path.address)
        forward = self._forward_for(path)
        if path.address in NODE_OF or not config.outside_address(router, family):
            return DROPPED
        if forward and forward.router == router:
            return self._hairpin(path, forward, via)
        floating = [f.address for f in self.forwards if (f.guest, f.family, f.protocol) == (path.sender, family, None)]
        if floating and not path.behind:
            source = floating[0] if len(floating) == 1 else ANY_SOURCE
        elif config.get(router, "nat", True):
            source = config.outside_address(router, family)
        return self._outside(path, source, via)

    def _outside(self, path, source, via):
        config = self.config
        if path.address in FAR.values():
            return Fate("far", path.port, source, via)
        if entry := self.switch_forward(path):
            return self._enter_switch(path, entry, source, via)
        forward = self._forward_for(path)
        if path.address in NODE_OF and path.port in SERVICES and not (forward and forward.guest):
            vacant = any(not f.guest and f.takes(path) for f in self.forwards)
            return Fate(NODE_OF[path.address], path.port, source, via, optional=vacant)
        if forward:
            return self._enter(path, forward, source, via)
        for router in config.roles["router"]:
            if not config.get(router, "nat", True) and (
                    config.owner(router, path.address) or config.next_hop(router, path.address)):
                return self._route(path, router, source, (*via, config.exit_node(router)))
        return LOST_OUTSIDE

    def _forward_for(self, path):
        for forward in sorted(self.forwards, key=lambda f: (not f.protocol, not f.guest)):
            if forward.scope == "inside" or forward.protocol and not forward.takes(path):
                continue
            if self.config.exit(forward.router) != "host":
                if forward.address == path.address:
                    return forward
            elif forward.family == family_of(path.address):
                if path.address in NODE_OF and NODE_OF[path.address] == self.forward_node(forward):
                    return forward
        return None

    def _hairpin(self, path, forward, via):
        nodes = [self.config.node(guest) for guest in (path.sender, forward.guest) if guest]
        outside = self.config.outside_address(forward.router, forward.family)
        return self._enter(path, forward, ANY_SOURCE, (*via, *nodes, outside))

    def _enter(self, path, forward, source, via):
        via = (*via, self.forward_node(forward))
        targets = [f for f in self.forwards if f.guest and f.entrance == forward.entrance
                   and self.forward_node(f) == self.forward_node(forward)] if forward.scope else [forward]
        return any_of(self._deliver(path, f.guest, f.guest_port or path.port, source, via) for f in targets)

    def _deliver(self, path, guest, port, source, via):
        if guest not in self.guests or port not in (*SERVICES, None):
            return LOST_OUTSIDE if guest else DROPPED
        ambiguous = via and source != ANY_SOURCE and (self._routes(self.config.router(guest), source)
                                                      or self.config.peer_with(self.config.router(guest), source))
        via = (*via, self.config.router(guest), self.config.address(guest, family_of(path.address)))
        # A tenant without NAT can send from an address that the receiving tenant has too.
        admitted = None if ambiguous else self._admits(guest, "in", source, path.protocol, port)
        return NOT_ALLOWED_IN if admitted is False else Fate(guest, port, source, via, optional=admitted is None)

    def _admits(self, guest, direction, peer, protocol, port):
        """True or False; None if that depends on an unspecified source address."""
        firewalls = self.config.firewalls(guest)
        rules = [rule for firewall in firewalls for rule in listed(self.config.get(firewall, direction))]
        if not (firewalls if direction == "in" else rules):
            return True
        peers = [(name, listed(rule.get("except"))) for rule in rules if allows_service(rule, protocol, port)
                 for name in listed(rule.get("from" if direction == "in" else "to", "any")) if name != "none"]
        if ("any", []) in peers or not peers:
            return bool(peers)
        if peer == ANY_SOURCE:
            return None
        return any(name == "any" or self._matches(self.config.router(guest), name, peer)
                   for name, exceptions in peers if not any(inside(peer, prefix) for prefix in exceptions))

    def _matches(self, router, name, peer):
        config = self.config
        if is_address(name):
            return inside(peer, name)
        if role(name) in config.overlays(router):
            return any(inside(peer, subnet) for subnet in config.subnets(role(name)).values())
        return role(name) in config.firewalls(config.owner(router, peer))
