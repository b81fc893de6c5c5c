#!/usr/bin/python3
"""Many DHCP clients in one process.

    dhcp_guests.py boot INTERFACE...         each interface gets a lease
    dhcp_guests.py invent INTERFACE COUNT    so many MAC addresses behind one interface try it
    dhcp_guests.py forge INTERFACE COUNT     the same, but the frames have the interface's own address

Prints "MAC ADDRESS MILLISECONDS" for each lease. A client asks again every second, for PATIENCE_S
seconds (60). Its host name is its interface's.
"""
import contextlib
import os
import select
import socket
import struct
import sys
import time

DISCOVER, OFFER, REQUEST, ACK, NAK = 1, 2, 3, 5, 6
ETH_P_IP = 0x0800
BOOT_GAP_S = 0.01  # each broadcast takes a place in the backlog for every veth of its bridge


def checksum(header):
    total = sum(struct.unpack("!10H", header))
    total = (total & 0xFFFF) + (total >> 16)
    return struct.pack("!H", ~(total + (total >> 16)) & 0xFFFF)


def is_intact(frame):
    """Verifies the UDP checksum, like the clients that ignore what the kernel says about offloading."""
    length = frame[38:40]
    data = frame[26:34] + b"\0\x11" + length + frame[34:][: int.from_bytes(length, "big")]
    return frame[40:42] == b"\0\0" or int.from_bytes(data + bytes(len(data) % 2), "big") % 0xFFFF == 0


def options_of(message):
    found, at = {}, 240
    while at + 1 < len(message) and message[at] != 255:
        found[message[at]] = message[at + 2 : at + 2 + message[at + 1]]
        at += 2 + message[at + 1]
    return found


class Client:
    def __init__(self, link, mac, source=None):
        self.link, self.mac, self.source = link, mac, source or mac
        self.began = time.monotonic()

    def send(self, kind, more=b""):
        name = self.link.getsockname()[0].encode()
        message = struct.pack("!4B4s20x16s192x", 1, 1, 6, 0, self.mac[2:], self.mac) + b"\x63\x82\x53\x63"
        message += bytes([53, 1, kind, 12, len(name)]) + name + more + b"\xff"
        udp = struct.pack("!4H", 68, 67, 8 + len(message), 0) + message
        header = struct.pack("!BBHIBBH4s4s", 0x45, 0, 20 + len(udp), 0, 64, 17, 0, bytes(4), b"\xff" * 4)
        header = header[:10] + checksum(header) + header[12:]
        with contextlib.suppress(OSError):  # a full backlog drops it, like a network
            self.link.send(b"\xff" * 6 + self.source + struct.pack("!H", ETH_P_IP) + header + udp)

    def receive(self, message):
        """Returns whether the client has its lease."""
        options, address = options_of(message), message[16:20]
        if options[53][0] == OFFER:
            self.send(REQUEST, b"\x32\x04" + address + b"\x36\x04" + options[54])
        if options[53][0] == ACK:
            print(self.mac.hex(":"), socket.inet_ntoa(address), round(1000 * (time.monotonic() - self.began), 1))
        return options[53][0] == ACK


def open_link(name):
    link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ETH_P_IP))
    link.bind((name, ETH_P_IP))
    return link


def run(clients, gap_s=0):
    waiting = {c.mac: c for c in clients}
    links = {c.link.fileno(): c.link for c in clients}
    poll = select.epoll()
    for descriptor in links:
        poll.register(descriptor, select.EPOLLIN)
    end, ask_at = time.monotonic() + float(os.environ.get("PATIENCE_S", "60")), 0
    while waiting and time.monotonic() < end:
        if time.monotonic() >= ask_at:
            for client in waiting.values():
                client.send(DISCOVER)
                time.sleep(gap_s * (len(waiting) > 1))
            ask_at = time.monotonic() + 1
        for descriptor, _ in poll.poll(0.05):
            frame = links[descriptor].recv(2048)
            client = waiting.get(frame[70:76])
            is_reply = frame[23] == 17 and frame[34:38] == b"\0\x43\0\x44" and is_intact(frame)
            if is_reply and client and client.link is links[descriptor] and client.receive(frame[42:]):
                del waiting[client.mac]


def main(mode, *arguments):
    if mode == "boot":
        run([Client(link, link.getsockname()[4]) for link in map(open_link, arguments)], BOOT_GAP_S)
        return
    link = open_link(arguments[0])
    source = link.getsockname()[4] if mode == "forge" else None
    run([Client(link, b"\x06" + os.urandom(5), source) for _ in range(int(arguments[1]))])


main(*sys.argv[1:])
