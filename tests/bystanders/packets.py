"""Sends real packets between machines, and reports who received them from which address."""
import contextlib
import itertools
import selectors
import socket
import struct
import time
from collections import defaultdict
from typing import NamedTuple

import system

PORTS = {"tcp": (22, 7000), "udp": (7000,)}  # every machine serves these
KINDS = {"tcp": socket.SOCK_STREAM, "udp": socket.SOCK_DGRAM}
REQUEST = struct.Struct("!II")  # the probe's number, and the size of the answer
LARGE = 100_000


class Probe(NamedTuple):
    sender: str
    address: str
    protocol: str
    port: int
    answer_size: int = 1

    def __str__(self):
        return f"{self.sender} -> {self.address} {self.protocol}/{self.port}"


class Arrival(NamedTuple):
    receiver: str
    source: str
    is_answered: bool

    def __str__(self):
        return f"reaches {self.receiver} from {self.source}" + ("" if self.is_answered else ", without an answer")


def family_of(address):
    return socket.AF_INET6 if ":" in address else socket.AF_INET


class Wire:
    """No source port is used twice within minutes, so no probe meets an older tracked connection."""

    def __init__(self):
        self.selector = selectors.DefaultSelector()
        self.servers = defaultdict(list)
        self.numbers = itertools.count()
        self.sent, self.arrivals = {}, {}
        self.clients = []

    def serve(self, machine, addresses):
        self.forget(machine)
        for address, protocol in itertools.product(addresses, PORTS):
            for port in PORTS[protocol]:
                server = system.open_socket(machine, family_of(address), KINDS[protocol])
                server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                server.setsockopt(socket.IPPROTO_IP, 15, 1)  # IP_FREEBIND: the address may be tentative
                server.bind((address, port))
                if protocol == "tcp":
                    server.listen()
                self.watch(server, self.accept if protocol == "tcp" else self.echo, machine)
                self.servers[machine].append(server)

    def forget(self, machine):
        self.close(self.servers.pop(machine, []))

    def watch(self, sock, handler, argument, events=selectors.EVENT_READ):
        self.selector.register(sock, events, (handler, argument))

    def close(self, sockets):
        for sock in sockets:
            with contextlib.suppress(KeyError):
                self.selector.unregister(sock)
            if sock.type == socket.SOCK_STREAM:
                sock.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            sock.close()

    def note(self, request, machine, source):
        number, size = REQUEST.unpack(request)
        if number in self.sent:
            self.arrivals.setdefault(self.sent[number], Arrival(machine, source[0], False))
        return bytes(size)

    def echo(self, server, machine):
        request, source = server.recvfrom(REQUEST.size)
        server.sendto(self.note(request, machine, source), source)

    def accept(self, server, machine):
        connection, source = server.accept()
        connection.setblocking(False)
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 2 * LARGE)
        self.clients.append(connection)
        self.watch(connection, self.answer, (machine, source))

    def answer(self, connection, peer):
        self.selector.unregister(connection)
        if request := connection.recv(REQUEST.size):
            connection.send(self.note(request, *peer))

    def request(self, client, number):
        self.selector.unregister(client)
        probe = self.sent[number]
        client.send(REQUEST.pack(number, probe.answer_size))
        self.watch(client, self.receive, [probe, probe.answer_size])

    def receive(self, client, awaited):
        self.selector.unregister(client)
        data = client.recv(LARGE)
        awaited[1] -= len(data)
        if awaited[1] == 0:
            self.arrivals[awaited[0]] = self.arrivals[awaited[0]]._replace(is_answered=True)
        elif data:
            self.watch(client, self.receive, awaited)

    def send(self, probe):
        number = next(self.numbers)
        self.sent[number] = probe
        client = system.open_socket(probe.sender, family_of(probe.address), KINDS[probe.protocol])
        self.clients.append(client)
        with contextlib.suppress(OSError):  # no route
            client.bind(("", 10_000 + number % 40_000))
            client.connect_ex((probe.address, probe.port))
            self.watch(client, self.request, number, selectors.EVENT_WRITE)

    def measure(self, probes, seconds, is_complete=lambda arrivals: False):
        """The arrivals by probe. Ends early once they are complete and the wire is quiet."""
        self.sent, self.arrivals = {}, {}
        for probe in probes:
            self.send(probe)
        deadline = time.monotonic() + seconds
        while (events := self.selector.select(0.05)) or not (is_complete(self.arrivals) or time.monotonic() > deadline):
            for key, _ in events:
                with contextlib.suppress(OSError):  # refused or reset
                    key.data[0](key.fileobj, key.data[1])
        self.close(self.clients)
        self.clients = []
        return self.arrivals


def resolves(machine, server, seconds):
    """Whether the name server has the address of www.example.org."""
    query = struct.pack("!6H", 1, 0x100, 1, 0, 0, 0) + b"\3www\7example\3org\0\0\1\0\1"
    with system.open_socket(machine, family_of(server), socket.SOCK_DGRAM) as client, contextlib.suppress(OSError):
        client.settimeout(seconds)
        client.sendto(query, (server, 53))
        return socket.inet_aton("203.0.113.80") in client.recv(512)
    return False
