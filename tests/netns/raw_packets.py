"""Sends packets of any IP protocol between namespaces, and prints the lines whose packet fares otherwise.

    SENDER ADDRESS PROTOCOL RECEIVER passes|dropped

The lines of the standard input run in order, so each finds the tracked connections of those before it. PROTOCOL is a
number; 51/89 is OSPF inside AH.
"""
import contextlib
import os
import select
import socket
import struct
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "..", "tenants"))
from system import link_index, open_socket  # noqa: E402

GRE, AH, SCTP = 47, 51, 132
ATTEMPTS = {"passes": 40, "dropped": 2}
WAIT_S = 0.2


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def packet(protocol: int, inner: int, token: bytes) -> bytes:
    """Conntrack reads the headers of GRE and SCTP, and skips AH in IPv6."""
    if protocol == GRE:
        return struct.pack("!HH", 0, 0x88B5) + token
    if protocol == AH:
        return struct.pack("!BBHII", inner, 1, 0, 256, 1) + token
    if protocol == SCTP:  # an INIT with a padding parameter
        head = struct.pack("!HHI", 32768 + time.monotonic_ns() % 30000, 5000, 0)
        chunk = struct.pack("!BBHIIHHIHH", 1, 0, 24 + len(token), 1, 65535, 1, 1, 1, 0x8005, 4 + len(token)) + token
        return head + struct.pack("<I", crc32c(head + bytes(4) + chunk)) + chunk
    return token


def join(end: socket.socket, group: str, index: int) -> None:
    if end.family == socket.AF_INET:
        request = socket.inet_aton(group) + struct.pack("4xi", index)
        end.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, request)
    else:
        request = socket.inet_pton(end.family, group) + struct.pack("i", index)
        end.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_JOIN_GROUP, request)


def arrives(sender: str, address: str, protocols: str, receiver: str, attempts: int) -> bool:
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    numbers, token = [int(number) for number in protocols.split("/")], os.urandom(16)
    with (open_socket(sender, family, socket.SOCK_RAW, numbers[0]) as source,
          open_socket(receiver, family, socket.SOCK_RAW, numbers[0]) as sink):
        source.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"eth0")
        if address.startswith(("224.", "ff")):
            join(sink, address, link_index(receiver, "eth0"))
        for _ in range(attempts):
            source.sendto(packet(numbers[0], numbers[-1], token), (address, 0))
            while select.select([sink], [], [], WAIT_S)[0]:
                with contextlib.suppress(BlockingIOError):
                    if sink.recv(2048).endswith(token):
                        return True
    return False


def main() -> None:
    for line in sys.stdin:
        sender, address, protocols, receiver, fate = line.split()
        if arrives(sender, address, protocols, receiver, ATTEMPTS[fate]) != (fate == "passes"):
            print("not true:", *line.split())


if __name__ == "__main__":
    main()
