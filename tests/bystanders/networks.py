"""kar's networks on the host, each with one guest, and what that guest must and must not reach."""
import json
import re

import system
from host import configure
from lab import SLOWNESS, SOURCE
from packets import LARGE, Probe, resolves

OTHER_NODE = "10.10.0.2"


class Network:
    """`create`, `edit` and `delete` return a shell command. `edit` also returns the attributes that it changes."""

    def __init__(self, host, number):
        self.host, self.lab, self.rng = host, host.lab, host.rng
        self.number, self.name, self.guest = number, f"net{number}", f"ct{number}"
        self.addresses, self.name_server = [], None
        self.has_ipv6 = self.rng.random() < 0.6
        self.has_exit, self.forward = True, False

    def plug(self):
        self.lab("plug", "n1", self.number, self.name)
        self.addresses = []

    def lease(self):
        """What is missing from the guest's configuration, or None."""
        if not self.addresses:
            output = self.lab.attempt(self.guest, f"busybox udhcpc -i eth0 -f -q -n -t 2 -T {SLOWNESS} -O mtu"
                                                  f" -s {SOURCE}/lab/lib/lab_lease.sh")[1]
            if not (lease := re.search(r"address (\S+)/.* name server ([\d.]+)", output)):
                return "no lease"
            self.addresses, self.name_server = [lease[1]], lease[2]
        if self.has_ipv6 and len(self.addresses) == 1:
            links = json.loads(self.lab.shell(self.guest, "ip -j -6 address show dev eth0 scope global -tentative"))
            self.addresses += [a["local"] for link in links for a in link["addr_info"] if a][:1]
            if len(self.addresses) == 1:
                return "no IPv6 address"
        return None

    def has_names(self):
        return not self.has_exit or resolves(self.guest, self.name_server, SLOWNESS)

    def reaches(self, machine):
        """True, False, or None where the host's own routing decides."""
        return self.has_exit if machine == "outside" else None

    def is_open_to(self, machine):
        return machine == "n1"

    def expectations(self):
        """Whether each probe must be answered, must not arrive, or (None) may do either."""
        result = {}
        for machine, addresses in {**self.host.machines, "n2": [OTHER_NODE]}.items():
            for address in (a for a in addresses[:2] if self.has_ipv6 or ":" not in a):
                result[Probe(self.guest, address, "udp", 7000)] = self.reaches(machine)
                size = LARGE if machine == "outside" else 1
                result[Probe(self.guest, address, "tcp", 22, size)] = self.reaches(machine)
        for machine in self.host.machines:
            for address in self.addresses:
                result[Probe(machine, address, "udp", 7000)] = None if self.is_open_to(machine) else False
        return result


class NatSwitch(Network):
    reaches_nodes = reaches_storage = False

    def create(self):
        subnet = self.rng.choice(["10.20.0.0/24", "10.21.5.0/24", "172.30.0.0/24", f"10.22.{self.number}.0/24",
                                  f"10.23.{self.number}.0/24", "auto", "auto"])
        if subnet == "auto":
            self.has_ipv6 = True
        elif self.has_ipv6:
            subnet += f",fd00:22:{self.number}::/64"
        script = f"karctl switch create {self.name} --nat --subnet {subnet} --yes"
        if self.host.guests_can_filter and self.rng.random() < 0.4:
            path = f"/nodes/n1/lxc/{self.number}/firewall"
            self.lab.shell("n1", f"pvesh set {path}/options --enable 1\npvesh create {path}/rules --enable 1"
                                 " --action ACCEPT --type in --proto tcp --dport 22")
        return script

    def edit(self):
        choices = [(f"set {self.name} --lease-s {self.rng.randrange(600, 900)}", {})]
        if "bridge_conntrack" in self.host.features:
            choices.append((f"set {self.name} --isolate={self.rng.choice(['true', 'false'])}", {}))
        if not (self.forward or self.reaches_nodes or self.reaches_storage):
            choices.append((f"set {self.name} --nat={str(not self.has_exit).lower()}", {"has_exit": not self.has_exit}))
        if self.has_exit:
            verb = "remove" if self.forward else "add"
            choices += [
                (f"set {self.name} --reach-nodes={str(not self.reaches_nodes).lower()}",
                 {"reaches_nodes": not self.reaches_nodes}),
                (f"set {self.name} " + ("--unset nat_interfaces" if self.reaches_storage else "--nat-interfaces eth1"),
                 {"reaches_storage": not self.reaches_storage}),
                (f"{verb}-forward {self.name} --forward tcp=9{self.number},to={self.addresses[0]}:22",
                 {"forward": not self.forward})]
        command, attributes = self.rng.choice(choices)
        return f"karctl switch {command} --yes", attributes

    def delete(self):
        return f"karctl switch delete {self.name} --yes --force"

    def reaches(self, machine):
        if machine in ("n1", "ct101"):  # its firewall may refuse
            return None if self.has_exit or machine == "n1" else False
        return self.has_exit and {"outside": True, "lan": True, "n2": self.reaches_nodes,
                                  "storage": self.reaches_storage}.get(machine, False)

    def expectations(self):
        admits_only_storage = self.forward and "own-forward-chain" in self.host.traits
        return {**super().expectations(),
                Probe("lan", "10.10.0.1", "tcp", 9000 + self.number): None if admits_only_storage else self.forward,
                Probe("storage", "10.40.0.1", "tcp", 9000 + self.number): self.forward}


class Overlay(Network):
    """Over the uplink bridge, to a guest of n2."""

    def create(self):
        self.has_ipv6 = False
        return f"karctl overlay create {self.name} --node all --underlay {self.host.uplink} --yes"

    def edit(self):
        return f"karctl overlay set {self.name} --mtu {self.rng.choice([1300, 1350])} --yes", {}

    def delete(self):
        return f"karctl overlay delete {self.name} --yes --force"

    def plug(self):
        super().plug()
        self.addresses = [f"10.24.{self.number}.1"]
        configure(self.guest, self.addresses, [])
        system.ip("n2", f"address replace 10.24.{self.number}.2/24 dev {self.name}")

    def has_names(self):
        return True

    def expectations(self):
        return {Probe("n2", self.addresses[0], "tcp", 22): True, Probe("n2", self.addresses[0], "udp", 7000): True}


class Router(Network):
    """With `exit: host`, and an overlay that gives addresses to guests without a port."""

    def create(self):
        subnet = f"10.25.{self.number}.0/24" + f",fd00:25:{self.number}::/64" * self.has_ipv6
        return f"karctl router create r{self.number} --node n1 --exit host --yes || true\n" \
               f"karctl overlay create {self.name} --node n1 --underlay {self.host.uplink} --router r{self.number}" \
               f" --subnet {subnet} --dhcp-range 10.25.{self.number}.10-10.25.{self.number}.99/24 --yes"

    def edit(self):
        return f"karctl router set r{self.number} --exit {'none' if self.has_exit else 'host'} --yes", \
               {"has_exit": not self.has_exit}

    def delete(self):
        return f"karctl overlay delete {self.name} --yes --force\nkarctl router delete r{self.number} --yes --force"

    def reaches(self, machine):
        return self.has_exit and machine == "outside"

    def is_open_to(self, machine):
        return False
