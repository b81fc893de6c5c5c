"""The far ends of a host's cables and of its guests' interfaces, which this process reads and writes.

A thread answers for the routers of each LAN. No frame is forwarded from one cable to another, so a bridge loop causes
no storm: it shows as a frame that enters the host on one cable and leaves it on another.
"""
import contextlib
import os
import select
import socket
import struct
import threading
import time
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple

BROADCAST = b"\xff" * 6
ROUTER = b"\x02\x00\x00\x00\x01"  # followed by the last byte of its address
IPV4, ARP, DOT1Q = b"\x08\x00", b"\x08\x06", b"\x81\x00"
ETH_P_ALL, SOL_PACKET, PACKET_AUXDATA, PACKET_IGNORE_OUTGOING = 3, 263, 8, 23
PROBER = 250  # the last byte of the address from which a LAN probes
MARK = b"twins|"
BEACON_S = 0.1


class Path(NamedTuple):
    kind: str
    source: str
    target: str
    detail: str = ""


def checksum(data: bytes) -> bytes:
    return (-int.from_bytes(data + bytes(len(data) % 2), "big") % 0xFFFF).to_bytes(2, "big")


def payload(kind: str, source: str) -> bytes:
    return (MARK + f"{kind}|{source}|".encode()).ljust(8000 if kind == "large" else 0)


def datagram(address: str, data: bytes, to: str = "10.99.0.9", ports: tuple[int, int] = (9, 9)) -> bytes:
    """An Ethernet type and a UDP packet, by default to an address that nobody has."""
    head = struct.pack("!BBHIBB", 0x45, 0, 28 + len(data), 0, 1, socket.IPPROTO_UDP)
    ends = socket.inet_aton(address) + socket.inet_aton(to)
    return IPV4 + head + checksum(head + ends) + ends + struct.pack("!4H", *ports, 8 + len(data), 0) + data


def discover(mac: bytes) -> bytes:
    head = (b"\1\1\6\0" + mac[2:] + b"\0\0\x80\0" + bytes(16) + mac).ljust(236, b"\0")
    message = head + b"\x63\x82\x53\x63\x35\1\1\xff"
    return datagram("0.0.0.0", message, "255.255.255.255", (68, 67))


def arp(operation: int, sender: bytes, target: bytes) -> bytes:
    return ARP + struct.pack("!H2sBBH", 1, IPV4, 6, 4, operation) + sender + target


@dataclass
class End:
    name: str
    mac: bytes
    fd: int
    link: socket.socket | None = None  # a TAP has none
    lan: int | None = None

    def send(self, destination: bytes, body: bytes, tag: int = 0, source: bytes = b"") -> None:
        with contextlib.suppress(OSError):  # the link is down, or its MTU is too small
            os.write(self.fd, destination + (source or self.mac) + (DOT1Q + tag.to_bytes(2, "big")) * (tag > 0) + body)

    def receive(self) -> tuple[bytes, int]:
        """The start of a frame without its VLAN tag, and that tag."""
        if self.link:
            frame, control, _, _ = self.link.recvmsg(2048, 64)
            return frame, struct.unpack_from("H", control[0][2], 16)[0] & 0xFFF
        frame = os.read(self.fd, 2048)
        if frame[12:14] == DOT1Q:
            return frame[:12] + frame[16:], int.from_bytes(frame[14:16], "big") & 0xFFF
        return frame, 0

    def label(self, tag: int) -> str:
        return f"{self.name}.{tag}" if tag else self.name


def veth_end(name: str, mac: bytes, interface: str, lan: int | None = None) -> End:
    link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW | socket.SOCK_NONBLOCK)
    for option in (PACKET_AUXDATA, PACKET_IGNORE_OUTGOING):
        link.setsockopt(SOL_PACKET, option, 1)
    link.bind((interface, ETH_P_ALL))
    return End(name, mac, link.fileno(), link, lan)


class Wires:
    def __init__(self) -> None:
        self.ends: dict[int, End] = {}
        self.loops: set[Path] = set()  # at any time, also during a step
        self.arrived: Counter[Path] = Counter()
        self.offers: set[str] = set()  # the ends that got a DHCP reply to their own request
        self.lock = threading.Lock()
        self.poller = select.epoll()
        threading.Thread(target=self.serve, daemon=True).start()

    def add(self, end: End) -> End:
        with self.lock:
            self.ends[end.fd] = end
            self.poller.register(end.fd, select.EPOLLIN)
        return end

    def remove(self, end: End) -> None:
        with self.lock:
            self.poller.unregister(end.fd)
            del self.ends[end.fd]
        if end.link:
            end.link.close()
        else:
            os.close(end.fd)

    def cables(self) -> list[End]:
        return [end for end in self.ends.values() if end.lan is not None]

    def serve(self) -> None:
        beacon, due = datagram("10.99.0.8", payload("beacon", "lan")), 0.0
        while True:
            self.poller.poll(BEACON_S)
            with self.lock:
                if time.monotonic() > due:
                    started = time.thread_time()
                    for cable in self.cables():
                        cable.send(BROADCAST, beacon)
                    self.drain()
                    due = time.monotonic() + max(BEACON_S, 200 * (time.thread_time() - started))  # slower in the VM
                self.drain()
            time.sleep(0.01)  # a TAP that is down is always ready

    def drain(self) -> None:
        more = True
        while more:
            more = False
            for fd, _ in self.poller.poll(0):
                with contextlib.suppress(OSError):
                    self.handle(self.ends[fd], *self.ends[fd].receive())
                    more = True

    def handle(self, end: End, frame: bytes, tag: int) -> None:
        if frame.startswith(MARK, 42):
            kind, source = (part.decode() for part in frame[42:].split(b"|")[1:3])
            detail = f"from {socket.inet_ntoa(frame[26:30])} via .{frame[5]}" if source.startswith("host") else ""
            if end.lan is not None and source.startswith("lan"):
                self.loops.add(Path(kind, source, end.label(tag)))
            elif kind != "beacon" and (end.lan is not None or not detail):
                self.arrived[Path(kind, source, end.label(tag), detail)] += 1
        elif frame[12:14] == IPV4 and frame[34:38] == b"\0\x43\0\x44":
            if end.lan is not None or frame[70:76] == end.mac:
                self.offers.add(end.name)
        elif end.lan is None:
            return
        elif frame[12:14] == ARP and frame[38:41] == bytes((10, end.lan, tag & 0xFF)):
            if frame[21] == 1 and frame[41] in (1, 2, PROBER):
                mac = ROUTER + frame[41:42]
                end.send(frame[6:12], arp(2, mac + frame[38:42], frame[22:32]), tag, mac)
            elif frame[21] == 2:
                self.arrived[Path("arp", end.label(tag), "host", socket.inet_ntoa(frame[28:32]))] += 1
        elif frame.startswith(ROUTER) and frame[12:14] == IPV4 and frame[23] == socket.IPPROTO_ICMP and frame[34] == 8:
            reply = frame[12:26] + frame[30:34] + frame[26:30] + bytes(2) + checksum(frame[38:]) + frame[38:]
            end.send(frame[6:12], reply, tag, frame[:6])

    @contextlib.contextmanager
    def recording(self) -> Iterator[Counter[Path]]:
        """Counts the probes that arrive, of those that the block sends."""
        with self.lock:
            self.drain()
            self.arrived = Counter()
            yield self.arrived
            for _ in range(2):  # the kernel may have deferred an ARP request, and then the packet
                time.sleep(0.01)
                self.drain()
            self.arrived = Counter()
