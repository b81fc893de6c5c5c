"""Guests that a hypervisor attaches without a port object, and the oracle "lease" for them.

A guest is attached while its network leases addresses on its node. It asks for its lease after every step.
"""
import ipaddress
import os
import subprocess
import time
from typing import NamedTuple

from config import Config, listed
from flows import resolve
from layout import GUEST_SWITCH, PORTLESS, mac_of
from system import entered, ip, sysctl

SCRIPT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "udhcpc_once.sh")
DEFAULT_LEASE_S = 3600
SILENT_TRIES = 3


class Lease(NamedTuple):
    address: str
    length: str
    gateway: str
    seconds: str


def is_in_range(address: str, text: str) -> bool:
    first, last = map(ipaddress.ip_address, text.split("/")[0].split("-"))
    return first <= ipaddress.ip_address(address) <= last


class PortlessGuest:
    def __init__(self, name: str) -> None:
        self.name, (self.network, self.node) = name, PORTLESS[name]
        self.cable, self.bridge_id = f"{name}-cable", None
        self.lease: Lease | None = None
        sysctl(name, {"ipv6/conf/default/disable_ipv6": 1, "ipv4/icmp_echo_ignore_all": 1})
        ip(self.node, f"link add {self.cable} type veth peer name eth0 address {mac_of(name)} netns {name}")
        ip(name, "link set lo up", "link set eth0 up")

    def attach(self, config: Config) -> None:
        """Also after kar has recreated the bridge."""
        ip(self.node, f"link set {self.cable} master {config.name(self.network)} up")
        self.bridge_id = config.id(self.network)

    def detach(self) -> None:
        ip(self.node, f"link set {self.cable} nomaster down")
        self.bridge_id = None
        self.use(None)

    def ask(self, tries: int) -> Lease | None:
        with entered(self.name):
            client = subprocess.run(["busybox", "udhcpc", "-fqn", "-T", "1", "-t", str(tries), "-s", SCRIPT],
                                    capture_output=True, text=True, check=False)
        return Lease(*client.stdout.split()) if client.returncode == 0 else None

    def use(self, lease: Lease | None) -> None:
        """Guests of a network without a gateway use the host anyway, which must not forward their packets."""
        if (lease and lease[:2]) != (self.lease and self.lease[:2]):
            commands = ["address flush dev eth0"]
            if lease:
                prefix = ipaddress.ip_interface(f"{lease.address}/{lease.length}")
                gateway = prefix.network[1] if lease.gateway == "-" else lease.gateway
                commands += [f"address add {prefix} dev eth0", f"route add default via {gateway}"]
            ip(self.name, *commands)
        self.lease = lease


def static_address(config: Config, guest: PortlessGuest) -> str | None:
    return next((entry["address"] for entry in listed(config.get(guest.network, "static_leases"))
                 if entry["mac"] == mac_of(guest.name)), None)


def taken_addresses(config: Config, guest: PortlessGuest) -> set[str]:
    ports = [port for port in config.roles["port"] if config.overlay(port) == guest.network]
    return {*(address for port in ports for address in (config.address(port, 4), *listed(config.get(port, "shared")))),
            *(entry["address"] for entry in listed(config.get(guest.network, "static_leases"))),
            *(address for other, address in config.leases.items()
              if other != guest.name and PORTLESS[other][0] == guest.network)}


def unmet_expectation(step, guest: PortlessGuest, lease: Lease | None) -> str | None:
    config, network = step.after.config, guest.network
    subnet, static = ipaddress.ip_network(config.subnets(network)[4]), static_address(config, guest)
    gateway = config.gateway(network) if network != GUEST_SWITCH or config.get(network, "nat") else "-"
    if not lease or (lease.length, lease.gateway) != (str(subnet.prefixlen), gateway):
        return f"a lease of {subnet} with the gateway {gateway}"
    if static:
        return static if lease.address != static else None
    addresses = config.get(network, "dhcp_range", f"{subnet[2]}-{subnet[-2]}")
    taken, seconds = taken_addresses(config, guest), config.get(network, "lease_s", DEFAULT_LEASE_S)
    if not is_in_range(lease.address, addresses) or lease.address in taken:
        return f"an address of {addresses} that no port or other guest has"
    old = guest.lease and not static_address(step.before.config, guest) and guest.lease.address
    if old and old != lease.address and is_in_range(old, addresses) and old not in taken:
        return f"to keep {old}"
    return f"a lease of {seconds} s" if int(lease.seconds) != seconds else None


def check_lease(step, guest: PortlessGuest) -> None:
    """kard-guest gets its table after the kernel has changed, so its first answer may be an old one."""
    deadline = time.monotonic() + step.patience
    while expected := unmet_expectation(step, guest, lease := guest.ask(step.patience)):
        if time.monotonic() > deadline:
            step.violation("lease", f"{guest.name}, without a port", expected, lease)
            break
        time.sleep(0.5)
    guest.use(lease)


def check_name(step, guest: PortlessGuest) -> None:
    """The answer shows that the guest can use its address."""
    config, deadline = step.after.config, time.monotonic() + step.patience
    port = next((port for port in step.after.guests if config.overlay(port) == guest.network), None)
    if not port or not guest.lease:
        return
    question = f"{config.short_name(port)}.{config.short_name(config.router(port))}.internal"
    while (actual := resolve(guest.name, guest.lease.gateway, question)) != config.address(port, 4):
        if time.monotonic() > deadline:
            step.violation("name", f"{guest.name} asks for {question}", config.address(port, 4), actual)
            break
        time.sleep(0.2)


class Portless:
    def __init__(self) -> None:
        self.guests = [PortlessGuest(name) for name in PORTLESS]
        self.leases_checked = 0

    def check(self, step) -> set[str]:
        """Enters the addresses into the step's configuration. Returns the guests whose address has changed."""
        config, before = step.after.config, dict(step.before.config.leases)
        for guest in self.guests:
            is_served = config.leases_on(guest.network, guest.node)
            if guest.bridge_id and guest.bridge_id != config.id(guest.network):
                guest.detach()
            if is_served:
                guest.attach(config)
                check_lease(step, guest)
                check_name(step, guest)
                self.leases_checked += 1
            elif guest.bridge_id:
                self._check_silence(step, guest)
                guest.detach()
            if guest.lease:
                config.leases[guest.name] = guest.lease.address
        return {name for name in PORTLESS if before.get(name) != config.leases.get(name)}

    @staticmethod
    def _check_silence(step, guest: PortlessGuest) -> None:
        deadline = time.monotonic() + step.patience
        while lease := guest.ask(SILENT_TRIES):
            if time.monotonic() > deadline:
                step.violation("lease", f"{guest.name}, in a network without a range", "none", lease)
                break
