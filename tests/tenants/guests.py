"""Guests with udhcpc and the kernel's SLAAC, and what their hypervisor does.

A guest's eth0 is a bridge over the peer of its port, so that its addresses and connections survive a migration.
"""
import contextlib
import os
import select
import signal
import socket
import subprocess
import time
from collections import namedtuple

from layout import BEHIND
from system import entered, ip, link_index, open_socket, peer_of, sysctl, wait_for

Lease = namedtuple("Lease", "address length gateway mtu rebind", defaults=(None,))
SCRIPT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "udhcpc.sh")
ROUTER_SOLICITATION = bytes([133, 0, 0, 0, 0, 0, 0, 0])
ETH_P_IP = 0x800
DHCP_NAK = bytes.fromhex("63825363 350106")  # the magic cookie and the first option
RARP_REQUEST = bytes.fromhex("8035 0001 0800 06 04 0003")


class Guest:
    def __init__(self, name, directory):
        self.name, self.lease_file = name, f"{directory}/{name}.lease"
        self.client = self.lease = self.mac = self.capture = None
        self.cables = 0
        sysctl(name, {"ipv6/conf/default/accept_dad": 0, "ipv6/conf/default/router_solicitation_delay": 0,
                      "ipv4/conf/all/arp_announce": 1,
                      "ipv4/conf/all/promote_secondaries": 1, "ipv4/ping_group_range": "0 0"})
        ip(name, "link set lo up", "link add eth0 type bridge mcast_snooping 0",
           *(f"address add {address} dev lo" for address in BEHIND[name].values()))
        sysctl(name, {"ipv6/conf/default/disable_ipv6": 1})

    @property
    def cable(self):
        return f"cable{self.cables}"

    @property
    def mac_bytes(self):
        return bytes.fromhex(self.mac.replace(":", ""))

    def is_plugged(self):
        return link_index(self.name, self.cable) is not None

    def _take_peer(self, config, node):
        name = config.name(self.name)
        peer = config.get(self.name, "peer") or wait_for(f"the peer of {name} on {node}", lambda: peer_of(node, name))
        wait_for(f"the interface {peer} on {node}", lambda: link_index(node, peer))
        self.cables += 1
        ip(node, f"link set {peer} netns {self.name} name {self.cable}")

    def power_off(self):
        if self.client:
            self.client.kill()
            self.client.communicate()
            ip(self.name, "link set eth0 down", "address flush dev eth0")
        self.client = self.lease = None

    def boot(self, config):
        self.power_off()
        if not self.is_plugged():
            self._take_peer(config, config.node(self.name))
        self.mac = config.mac(self.name)
        ip(self.name, f"link set {self.cable} master eth0 up", f"link set eth0 address {self.mac} up")
        with open(self.lease_file, "w"), entered(self.name):
            self.client = subprocess.Popen(
                ["busybox", "udhcpc", "-f", "-T", "3", "-A", "1", "-O", "mtu", "-O", "59", "-O", "bootfile",
                 "-s", SCRIPT],
                env={**os.environ, "LEASE_FILE": self.lease_file}, bufsize=0,
                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        # udhcpc misses a reply that arrives before it has closed the socket of its renewal, and then waits 3 s.
        with contextlib.suppress(PermissionError):
            os.sched_setscheduler(self.client.pid, os.SCHED_FIFO | os.SCHED_RESET_ON_FORK, os.sched_param(1))

    def migrate(self, config, node):
        """It announces itself by RARP, as QEMU does."""
        old = self.cable
        self._take_peer(config, node)
        ip(self.name, f"link set {self.cable} up", f"link set {old} nomaster down",
           f"link set {self.cable} master eth0")
        mac = self.mac_bytes
        with open_socket(self.name, socket.AF_PACKET, socket.SOCK_RAW) as raw:
            raw.sendto((b"\xff" * 6 + mac + RARP_REQUEST + (mac + bytes(4)) * 2).ljust(60, b"\0"), (self.cable, 0))

    def skip_an_hour(self):
        """Within that time the guest renews its lease and gets a router advertisement."""
        self.capture = open_socket(self.name, socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ETH_P_IP))
        self.client.send_signal(signal.SIGUSR1)
        with open_socket(self.name, socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6) as raw:
            raw.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_MULTICAST_HOPS, 255)
            with contextlib.suppress(OSError):  # the probes report a guest that cannot send
                raw.sendto(ROUTER_SOLICITATION, ("ff02::2", 0, 0, link_index(self.name, "eth0")))

    def was_sent_nak(self):
        """Since its last renewal began."""
        with self.capture, contextlib.suppress(BlockingIOError):
            while packet := self.capture.recv(1500):
                if DHCP_NAK in packet and self.mac_bytes in packet:
                    return True
        return False

    def await_lease(self, deadline):
        """Returns the output of udhcpc until then. The lease is None after the deadline."""
        output, self.lease = "", None
        while not self.lease and select.select([self.client.stdout], [], [], max(0, deadline - time.monotonic()))[0]:
            text = self.client.stdout.read(4096).decode()
            if not text:
                break
            output += text
            for words in map(str.split, text.splitlines()):
                if words[:2] in (["event", "bound"], ["event", "renew"]):
                    self.lease = Lease(*words[2:])
        return output
