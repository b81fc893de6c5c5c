"""The host's /etc/network/interfaces, and random edits of it.

LAN n is cabled to the NICs that nics_of(n) names. Its VLAN v has the subnet 10.n.v.0/24, with routers at .1 and .2;
VLAN 0 is untagged. A Stack is the host's configuration for one LAN.
"""
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from random import Random
from typing import TypeVar

LANS = range(2)
TAGS = (10, 20, 30)
NATIVE = 5
HOST_NUMBERS = range(11, 16)
JUMBO = 9000
T = TypeVar("T")
Key = tuple[str, str]  # an interface and a field, named as in kar's objects
Facts = dict[Key, str]
OPTIONS = {"uplink": "bridge-ports", "members": "bond-slaves", "uplink_vlans": "bridge-vids",
           "native_vlan": "bridge-pvid", "multicast_querier": "bridge-mcquerier"}


def nics_of(lan: int) -> list[str]:
    return [f"eth{lan}{n}" for n in range(3)]


def stub_of(lan: int) -> str:
    """A NIC whose cable leads to no LAN, so that a second uplink makes no loop."""
    return f"eth{lan}8"


def lan_of(interface: str) -> int:
    """Every name in the file has its LAN as the first digit."""
    return int(next(c for c in interface if c.isdigit()))


def route_key(destination: str) -> Key:
    return f"lan{destination.split('.')[1]}", f"route to {destination.removesuffix('/32')}"


def words(values: Iterable[object]) -> str:
    return " ".join(sorted(map(str, values)))


def other(rng: Random, choices: Iterable[T], *excluded: T) -> T:
    return rng.choice([choice for choice in choices if choice not in excluded])


@dataclass
class Stack:
    lan: int
    nics: list[str]  # two are a bond, or a routed mesh
    bridge: str
    hosts: list[int]  # the last byte of each address
    gateway: int = 0
    route: int = 0  # the next hop of a static route
    mtu: int = 0
    mesh: bool = False
    vids: list[int] = field(default_factory=list)  # with any, the bridge is VLAN-aware
    native: bool = False
    querier: bool = False
    second: bool = False  # the bridge also has the NIC of stub_of
    vlans: set[int] = field(default_factory=set)  # the host's own VLAN interfaces

    def stanzas(self) -> dict[str, dict[str, str]]:
        """As in a file of Proxmox VE, a NIC without settings has no `auto` stanza."""
        subnet = f"10.{self.lan}.0"
        if self.mesh:
            return {nic: {"address": f"{subnet}.11/24", "up": f"ip route replace {subnet}.{n} dev {nic}"}
                    for n, nic in enumerate(self.nics, 1)}
        mtu = {"mtu": str(self.mtu)} if self.mtu else {}
        result = {nic: dict(mtu) for nic in self.nics}
        top = self.nics[0]
        if len(self.nics) > 1:
            top = f"bond{self.lan}"
            result[top] = {"members": words(self.nics), "bond-mode": "active-backup", "bond-miimon": "100", **mtu}
        if self.bridge:
            # Proxmox VE's build of ifupdown2 leaves guests attached without that option.
            result[self.bridge] = {"uplink": top, "bridge-stp": "off", "bridge-fd": "0",
                                   "bridge-ports-condone-regex": "^(tap|veth|fwpr)", **mtu}
            result[self.bridge]["multicast_querier"] = str(int(self.querier))
            if self.second:
                result[self.bridge]["uplink"] = words([top, stub_of(self.lan)])
                result |= {stub_of(self.lan): dict(mtu), self.bridge: result.pop(self.bridge)}
            top = self.bridge
        for tag in sorted(self.vlans):
            result[f"{top}.{tag}"] = {"address": f"10.{self.lan}.{tag}.11/24"}
        if self.bridge and self.vids:
            result[top] |= {"bridge-vlan-aware": "yes", "uplink_vlans": words(self.vids)}
            if self.native:
                result[top]["native_vlan"] = str(NATIVE)
                top += f".{NATIVE}"
                result[top] = {}
            # ifupdown2 does this itself, but not if its cache of the new bridge lags behind the kernel.
            for tag in [*self.vlans, *[NATIVE] * self.native]:
                result[f"{self.bridge}.{tag}"]["post-up"] = f"bridge vlan add dev {self.bridge} vid {tag} self"
        if self.hosts:
            result[top]["address"] = " ".join(f"{subnet}.{n}/24" for n in self.hosts)
            if self.gateway:
                result[top]["gateway"] = f"{subnet}.{self.gateway}"
            if self.route:
                result[top]["up"] = f"ip route replace 10.{self.lan}.77.0/24 via {subnet}.{self.route}"
        return {name: options for name, options in result.items() if options}


def declared(stacks: list[Stack]) -> Facts:
    facts = {}
    for stack in stacks:
        for name, options in stack.stanzas().items():
            facts |= {(name, key): words(value.split()) for key, value in options.items() if key != "up"}
            if "up" in options:
                *_, destination, _, next_hop = options["up"].split()
                facts[route_key(destination)] = next_hop
    return facts


def interfaces_file(stacks: list[Stack]) -> str:
    lines = ["auto lo", "iface lo inet loopback"]
    for stack in stacks:
        stanzas = stack.stanzas()
        lines += [f"iface {nic} inet manual" for nic in (*nics_of(stack.lan), stub_of(stack.lan))
                  if nic not in stanzas]
        for name, options in stanzas.items():
            lines += [f"auto {name}", f"iface {name} inet {'static' if 'address' in options else 'manual'}"]
            lines += [f"\t{OPTIONS.get(key, key)} {part}" for key, value in options.items()
                      for part in (value.split() if key == "address" else [value])]
    return "\n".join(lines) + "\n"


def nic(stack: Stack, rng: Random) -> None:
    stack.nics[rng.randrange(len(stack.nics))] = other(rng, nics_of(stack.lan), *stack.nics)


def address(stack: Stack, rng: Random) -> None:
    new = [other(rng, HOST_NUMBERS, *stack.hosts)]
    stack.hosts = rng.choice([new, new, stack.hosts[:1] + new, stack.hosts[1:] or (new if stack.gateway else [])])


def gateway(stack: Stack, rng: Random) -> None:
    if stack.lan == 0:
        stack.gateway = other(rng, (0, 1, 1, 2, 2), stack.gateway)


def route(stack: Stack, rng: Random) -> None:
    stack.route = other(rng, (0, 1, 2), stack.route)


def mtu(stack: Stack, rng: Random) -> None:
    stack.mtu = other(rng, (0, 1500, JUMBO, JUMBO), stack.mtu)


def bridge(stack: Stack, rng: Random) -> None:
    stack.bridge = other(rng, ("", f"vmbr{stack.lan}", f"vmbr{stack.lan}9"), stack.bridge)


def mesh(stack: Stack, rng: Random) -> None:
    if stack.lan != 0:
        stack.mesh = not stack.mesh
        stack.nics = rng.sample(nics_of(stack.lan), 1 + stack.mesh)
        stack.bridge = "" if stack.mesh else f"vmbr{stack.lan}"


def bond(stack: Stack, rng: Random) -> None:
    if not stack.mesh:
        stack.nics = stack.nics[1:] or stack.nics + [other(rng, nics_of(stack.lan), *stack.nics)]


def vids(stack: Stack, rng: Random) -> None:
    stack.vids = rng.sample(TAGS, rng.choice((0, 1, 2, 2, 3)))


def native(stack: Stack, rng: Random) -> None:
    stack.native = not stack.native


def querier(stack: Stack, rng: Random) -> None:
    stack.querier = not stack.querier


def second(stack: Stack, rng: Random) -> None:
    stack.second = not stack.second


def vlan(stack: Stack, rng: Random) -> None:
    stack.vlans ^= {rng.choice(TAGS[:2])}


Edit = Callable[[Stack, Random], None]
# Each edit has its weight as a step, and its probability in the first file.
BASIC_EDITS: dict[Edit, tuple[float, float]] = {
    nic: (3, 0.5), address: (3, 0.4), gateway: (2, 0.2), route: (1, 0.3), mtu: (2, 0.3), bridge: (2, 0.1),
    mesh: (0.5, 0.15), querier: (1, 0.3), second: (2, 0.3)}
BOND_AND_VLAN_EDITS: dict[Edit, tuple[float, float]] = {
    bond: (3, 0.5), vids: (4, 0.9), native: (2, 0.4), vlan: (3, 0.4)}
