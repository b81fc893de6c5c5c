"""A random host n1, and the machines whose traffic is none of kar's business.

    outside ── router ─┬─ n2
              lan ─────┼─ n1: uplink bridge ── ct101
                       │      vnet0 or virbr0 ── ct102
          storage ── eth1     private bridge ── ct103
                              docker0 ── ct104

lan and storage use n1 as their router, so they notice whatever it forwards.
"""
import os
from typing import NamedTuple

import system
from packets import Probe

CLOSE = "\tpost-up echo 0 >/proc/sys/net/ipv4/conf/$IFACE/forwarding"  # ifupdown2 turns it on for a bridge


class Guest(NamedTuple):
    bridge: str
    addresses: tuple
    gateways: tuple


class Host:
    def __init__(self, lab, rng, profile, features):
        self.lab, self.rng, self.profile, self.features = lab, rng, profile, features
        self.is_proxmox = profile == "proxmox"
        self.uplink = "vmbr0" if self.is_proxmox else "br0"
        self.traits, self.services = [], []
        self.commands = ["ip address replace 10.40.0.1/24 dev eth1", "ip address replace fd00:40::1/64 dev eth1 nodad"]
        self.guests = {101: Guest(self.uplink, ("10.10.0.101", "fd00:10::101"), ("10.10.0.254", "fd00:10::fe"))}
        self.machines = {"n1": ["10.10.0.1", "fd00:10::1", "10.40.0.1"], "outside": ["203.0.113.80", "2001:db8::80"],
                         "lan": ["10.10.0.50", "fd00:10::50"], "storage": ["10.40.0.50", "fd00:40::50"]}
        self.guests_can_filter = self.is_proxmox

    def has(self, trait, chance):
        if self.rng.random() < chance:
            self.traits.append(trait)
        return trait in self.traits

    def one_of(self, trait, *choices):
        choice = self.rng.choice(choices)
        self.traits.append(f"{trait}={choice}")
        return choice

    def install(self):
        self.add_neighbour("lan", "management", "10.10.0.1", "fd00:10::1")
        self.add_neighbour("storage", "storage", "10.40.0.1", "fd00:40::1")
        forwarding = self.one_of("ipv4", "default", "default", "interfaces", "host")
        (self.draw_proxmox if self.is_proxmox else self.draw_libvirt)(forwarding)
        self.draw_forwarding(forwarding)
        self.draw_routes()
        self.draw_firewall()
        self.lab.shell("n1", f"echo {' '.join(self.services)} >/etc/lab/services")
        self.lab.append("/etc/rc.local", self.commands)
        self.machines.update({f"ct{number}": list(guest.addresses) for number, guest in self.guests.items()})

    def add_neighbour(self, name, segment, *gateways):
        system.ip(None, f"netns add {name}", f"link add {name}0 up master {segment} type veth peer eth0 netns {name}")
        system.sysctl(name, {f"ipv{family}/conf/{link}/accept_redirects": 0 for family in (4, 6)
                             for link in ("all", "eth0")})
        configure(name, self.machines[name], gateways)

    def draw_proxmox(self, forwarding):
        self.services = ["sysctl", "network", "local"]
        firewall = self.one_of("firewall", "iptables", "iptables", "nftables", "off")
        if firewall != "off":
            self.services.insert(2, "firewall")
        if firewall == "nftables":
            self.lab.shell("n1", "pvesh set /nodes/n1/firewall/options --nftables 1")
            self.guests_can_filter = "bridge_conntrack" in self.features
        self.guests[102] = Guest("vnet0", ("10.90.1.2",), ("10.90.1.1",))
        if forwarding != "host" and self.has("uplink-does-not-forward", 0.25):
            self.lab.shell("n1", rf"sed -i 's|^\tbridge-ports eth0|&\n{CLOSE}|' /etc/network/interfaces")
        if self.has("private-bridge", 0.8):
            closed = [CLOSE] if forwarding == "default" and self.has("closed", 0.6) else []
            self.lab.append("/etc/network/interfaces.d/private", [
                "auto vmbr1", "iface vmbr1", "\taddress 10.50.0.1/24", "\taddress fd00:50::1/64", "\tbridge-ports none",
                "\tbridge-fd 0", "\tbridge-ports-condone-regex ^(tap|veth|fwpr)", *closed])
            self.guests[103] = Guest("vmbr1", ("10.50.0.2", "fd00:50::2"), ("10.50.0.1", "fd00:50::1"))
        if self.has("name-server", 0.3):
            self.commands.append("[ -e /run/names.pid ] || dnsmasq -C /dev/null -u root -g root -x /run/names.pid")
        for number in self.guests:
            if self.guests_can_filter and self.has(f"firewall-{number}", 0.3):
                self.lab.shell("n1", f"pvesh set /nodes/n1/lxc/{number}/firewall/options --enable 1\n"
                               f"pvesh create /nodes/n1/lxc/{number}/firewall/rules --enable 1 --action ACCEPT"
                               " --type in --proto tcp --dport 22")

    def draw_libvirt(self, _):
        self.services = ["resolved", *["ufw"] * self.has("ufw", 0.6), "network", "local"]
        if "ufw" not in self.services:
            self.lab.shell("n1", "sed -i s/^ENABLED=.*/ENABLED=no/ /etc/ufw/ufw.conf")
        if self.has("docker", 0.5):
            self.services.append("docker")
            self.guests[104] = Guest("docker0", ("172.17.0.2",), ("172.17.0.1",))
        if self.has("default-network", 0.6):
            self.services.append("libvirt")
            self.guests[102] = Guest("virbr0", ("192.168.122.2",), ("192.168.122.1",))
        vpn = self.one_of("vpn", "none", "split", "split", "full")
        if vpn != "none":
            self.services.append("vpn")
            self.machines["outside"] += ["172.30.0.254", "fd00:30::fe"]
        if vpn == "full":
            self.lab.shell("n1", r"sed -i -E '/^(Table|PostUp|PreDown)/d; s|^(AllowedIPs =).*|\1 0.0.0.0/0, ::/0|'"
                                 " /etc/wireguard/wg0.conf")
        if self.has("private-bridge", 0.8):
            self.lab.append("/etc/lab/network", ["link add br1 up type bridge", "address add 10.50.0.1/24 dev br1",
                                                 "address add fd00:50::1/64 dev br1 nodad"])
            self.guests[103] = Guest("br1", ("10.50.0.2", "fd00:50::2"), ("10.50.0.1", "fd00:50::1"))

    def draw_forwarding(self, ipv4):
        links = ["eth1", self.uplink, *([self.guests[103].bridge] if 103 in self.guests else [])]
        ipv6 = self.one_of("ipv6", "default", "default", "interfaces", "host")
        for family, how, name in ((4, ipv4, "forwarding"), (6, ipv6, "force_forwarding")):
            chosen = self.rng.sample(links, 2)
            if how == "host":
                self.commands.append(f"echo 1 >/proc/sys/net/ipv{family}/conf/all/forwarding")
            elif how == "interfaces" and os.path.exists(f"/proc/sys/net/ipv{family}/conf/all/{name}"):
                self.commands += [f"echo 1 >/proc/sys/net/ipv{family}/conf/{link}/{name}" for link in chosen]

    def draw_routes(self):
        if self.has("branch", 0.5):
            prefix, address = self.rng.choice([("10.20.0.0/24", "10.20.0.7"), ("10.21.0.0/16", "10.21.5.7")])
            table = self.one_of("table", "main", "100")
            self.commands.append(f"ip route replace {prefix} via 10.10.0.50 table {table}")
            if table != "main":
                self.commands.append("ip rule add pref 900 lookup 100 2>/dev/null || true")
            system.ip("lan", f"address add {address}/32 dev lo")
            self.machines["lan"].append(address)
        if self.has("small-mtu", 0.3):  # and the router's messages about it are lost
            self.commands += [f"ip link set {link} mtu 1400" for link in ("eth0", self.uplink)]
            system.ip(None, "link set management mtu 1400")
            system.run(None, ["nft", "-f", "-"], "table inet site { chain out { type filter hook output priority 0;"
                       " icmp type destination-unreachable drop; icmpv6 type packet-too-big drop; }; }")

    def draw_firewall(self):
        chains = []
        # In a firewall bridge, the rule would cut its own guest off, except while bridges track connections.
        if self.has("own-nat", 0.3):
            chains.append("chain nat { type nat hook postrouting priority 100;"
                          ' ip saddr 10.50.0.0/24 oifname != "fwbr*" masquerade; }')
        if self.has("own-marks", 0.3):  # the connection's mark decides, so it must stay as it is
            chains.append("chain marks { type filter hook prerouting priority -150; iifname eth1 ct state new"
                          " ct mark set 0xffffffff; iifname eth1 meta l4proto { tcp, udp } ct direction original"
                          " ct mark != 0xffffffff drop; }")
        if self.has("own-forward-chain", 0.3):  # it admits the overlays' addresses, which kar does not know
            chains.append("chain forward { type filter hook forward priority 0; policy drop;"
                          " ct state established,related accept; meta l4proto ipv6-icmp accept;"
                          " ip saddr { 10.40.0.0/24, 10.90.1.0/24, 10.10.0.101, 10.24.0.0/16 } accept; }")
        if chains:
            table = "table inet own"
            self.commands.append(f"nft '{table}; delete {table}; {table} {{ {'; '.join(chains)}; }}'")

    def prepare_other_node(self):
        """An overlay's underlay has the same name everywhere."""
        system.ip("n2", f"link add {self.uplink} up type bridge", "address flush dev eth0",
                  f"link set eth0 master {self.uplink} mtu {1400 if 'small-mtu' in self.traits else 1500}",
                  f"address add 10.10.0.2/24 dev {self.uplink}")

    def start_guests(self):
        for number, guest in self.guests.items():
            self.lab("plug", "n1", number, guest.bridge)
            configure(f"ct{number}", guest.addresses, guest.gateways)

    def probes(self):
        published = [Probe(sender, "10.10.0.1", "tcp", 8080) for sender in self.machines if 104 in self.guests]
        return published + [Probe(sender, address, protocol, port) for sender in self.machines
                            for receiver, addresses in self.machines.items() if receiver != sender
                            for address in addresses for protocol, port in (("tcp", 22), ("udp", 7000))]


def configure(machine, addresses, gateways):
    system.ip(machine, "link set lo up", "link set eth0 up",
              *(f"address add dev eth0 {a}/" + ("64 nodad" if ":" in a else "24") for a in addresses),
              *(f"route add default via {gateway}" for gateway in gateways))
