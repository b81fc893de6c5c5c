"""Real packets. This process has both ends of every flow, so it also sees a packet that gets no reply."""
import contextlib
import errno
import itertools
import select
import socket
import struct
import threading
import time

from config import family_of
from layout import BEHIND, FAR, GUESTS, PROTOCOLS, SERVICES
from system import open_socket

MESSAGE = struct.Struct("!II")  # the number of the flow, and that of its probe
ONE_WAY = 0  # in place of a probe's number: it is counted, and gets no reply
RESET_ON_CLOSE = struct.pack("ii", 1, 0)
FAMILIES = {4: socket.AF_INET, 6: socket.AF_INET6}
ICMP = {4: (socket.IPPROTO_ICMP, b"\x08" + bytes(7)), 6: (socket.IPPROTO_ICMPV6, b"\x80" + bytes(7))}
IP_PKTINFO = 8
PACKET_INFO = {socket.AF_INET: (socket.IPPROTO_IP, IP_PKTINFO),
               socket.AF_INET6: (socket.IPPROTO_IPV6, socket.IPV6_RECVPKTINFO)}
SOURCE_PORTS = range(32768, 65000)  # ephemeral ones, by which a node recognizes the client after a migration
STREAM_BURST, STREAM_PAUSE_S = 6, 0.1


class Flow:
    """One socket. `arrival` and `answered` are the result of its latest probe."""

    def __init__(self, network, path):
        self.network, self.path, self.number = network, path, next(network.numbers)
        self.probes = self.streamed = self.stream_arrivals = 0
        self.arrival = self.stream_arrival = self.server_end = self.error = None
        self.answered = self.connected = False
        family = family_of(path.address)
        protocol, self.header = ICMP[family] if path.protocol == "ping" else (0, b"")
        kind = socket.SOCK_STREAM if path.protocol == "tcp" else socket.SOCK_DGRAM
        if isinstance(path.protocol, int):
            kind, protocol = socket.SOCK_RAW, path.protocol
        self.socket = open_socket(path.sender, FAMILIES[family], kind, protocol)
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET_ON_CLOSE)
        network.flows[self.number] = self
        sources = FAR if path.sender == "far" else BEHIND[path.sender] if path.behind else {}
        network.bind(self.socket, path.sender, sources.get(family, ""))

    def probe(self):
        self.probes += 1
        self.arrival, self.answered = None, False
        if self.connected:
            self._send(self.probes)
            return
        try:
            self.socket.connect((self.path.address, self.path.port or 0))
        except BlockingIOError:
            self.network.watch(self.socket, self._on_connect, select.EPOLLOUT)
        except OSError as error:
            self.error = error.strerror
        else:
            self._on_connect()

    def stream(self):
        self.streamed += 1
        self._send(ONE_WAY)

    def send_from_server(self):
        if self.server_end:
            with contextlib.suppress(OSError):
                self.server_end.send(MESSAGE.pack(self.number, ONE_WAY))

    def close(self):
        del self.network.flows[self.number]
        for end in filter(None, (self.socket, self.server_end)):
            self.network.ignore(end)
            end.close()

    def _on_connect(self):
        self.connected = True
        self.network.watch(self.socket, self._on_reply)
        self._send(self.probes)

    def _send(self, probe):
        try:
            self.socket.send(self.header + MESSAGE.pack(self.number, probe))
        except OSError as error:
            self.error = self.error or error.strerror

    def _on_reply(self):
        try:
            data = self.socket.recv(4096)
        except OSError as error:
            data, self.error = b"", error.strerror
        self.answered |= data.endswith(MESSAGE.pack(self.number, self.probes))
        if not data and self.path.protocol == "tcp":
            self.network.ignore(self.socket)


class Network:
    """The echo servers of all machines, and the event loop of their flows."""

    def __init__(self, machines):
        self.epoll, self.handlers, self.flows = select.epoll(), {}, {}
        self.numbers = itertools.count(1)
        self.ports_used = dict.fromkeys(machines, 0)
        for machine in machines:
            for port in SERVICES:
                self._serve(machine, port)
        for guest, sender in itertools.permutations(GUESTS, 2):
            for family in FAMILIES.values():
                self._serve_protocol(guest, family, PROTOCOLS[sender])

    def watch(self, end, handler, events=select.EPOLLIN):
        (self.epoll.modify if end.fileno() in self.handlers else self.epoll.register)(end, events)
        self.handlers[end.fileno()] = handler

    def ignore(self, end):
        if self.handlers.pop(end.fileno(), None):
            self.epoll.unregister(end)

    def bind(self, end, machine, address):
        """Ports ascend, so that a new flow never continues a tracked connection, even one of another machine."""
        while True:
            self.ports_used[machine] += 1
            try:
                return end.bind((address, SOURCE_PORTS[self.ports_used[machine] % len(SOURCE_PORTS)]))
            except OSError as error:
                if error.errno != errno.EADDRINUSE:
                    raise

    def align_ports(self):
        """Makes guests with equal addresses use equal ports."""
        self.ports_used = dict.fromkeys(self.ports_used, max(self.ports_used.values()))

    def pump(self, quiet_s, done=lambda: False):
        """Handles packets until `done`, or until none has arrived for that long."""
        while events := self.epoll.poll(0 if done() else quiet_s):
            for fd, _ in events:
                self.handlers[fd]()

    @contextlib.contextmanager
    def streaming(self, flows):
        """The UDP flows keep sending meanwhile. A reply could open a flow in the other direction, so there is none."""
        def send():
            turns = itertools.cycle(flows)
            while not stop.is_set():
                for flow in itertools.islice(turns, STREAM_BURST):
                    flow.stream()
                self.pump(0)
                time.sleep(STREAM_PAUSE_S)

        for flow in flows:
            flow.streamed = flow.stream_arrivals = 0
            flow.stream_arrival = None
        stop, thread = threading.Event(), threading.Thread(target=send)
        thread.start()
        try:
            yield
        finally:
            stop.set()
            thread.join()

    def _serve(self, machine, port):
        tcp, udp = (open_socket(machine, socket.AF_INET6, kind) for kind in (socket.SOCK_STREAM, socket.SOCK_DGRAM))
        tcp.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET_ON_CLOSE)
        udp.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_RECVPKTINFO, 1)
        for end in (tcp, udp):
            end.bind(("::", port))
        tcp.listen()
        self.watch(tcp, lambda: self._on_connection(tcp, machine, port))
        self.watch(udp, lambda: self._on_datagram(udp, machine, port))

    def _serve_protocol(self, machine, family, protocol):
        end = open_socket(machine, family, socket.SOCK_RAW, protocol)
        end.setsockopt(*PACKET_INFO[family], 1)
        self.watch(end, lambda: self._on_packet(end, machine))

    def _on_packet(self, end, machine):
        """An IPv4 packet comes with its header. The reply has the address that was asked."""
        data, [(level, kind, info)], _, peer = end.recvmsg(128, 64)
        info = bytes(4) + 2 * info[8:] if end.family == socket.AF_INET else info[:16] + bytes(4)
        if self._record(data[-MESSAGE.size:], machine, None, peer):
            with contextlib.suppress(OSError):
                end.sendmsg([data[-MESSAGE.size:]], [(level, kind, info)], 0, peer)

    def _on_connection(self, listener, machine, port):
        end, peer = listener.accept()
        self.watch(end, lambda: self._on_segment(end, machine, port, peer))

    def _on_segment(self, end, machine, port, peer):
        with contextlib.suppress(OSError):
            if data := end.recv(4096)[-MESSAGE.size:]:
                if flow := self._record(data, machine, port, peer):
                    flow.server_end = end
                    end.send(data)
                return
        self.ignore(end)

    def _on_datagram(self, end, machine, port):
        data, [(level, kind, info)], _, peer = end.recvmsg(MESSAGE.size, 64)
        if self._record(data, machine, port, peer):
            with contextlib.suppress(OSError):  # from the address that was asked, by any interface
                end.sendmsg([data], [(level, kind, info[:16] + bytes(4))], 0, peer)

    def _record(self, data, machine, port, peer):
        """Returns the flow if it awaits a reply."""
        if len(data) < MESSAGE.size:  # a health check
            return None
        number, probe = MESSAGE.unpack(data)
        flow = self.flows.get(number)
        if flow and probe == ONE_WAY:
            flow.stream_arrivals += 1
            flow.stream_arrival = f"{machine}:{port} from {peer[0]}"
        elif flow and probe == flow.probes:
            flow.arrival = (machine, port, peer[0].removeprefix("::ffff:"))
            return flow
        return None


def resolve(guest, server, name):
    """The IPv4 address of a name, or why there is none."""
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    query = struct.pack("!6H", 1, 0x100, 1, 0, 0, 0) + labels + struct.pack("!BHH", 0, 1, 1)
    with open_socket(guest, socket.AF_INET, socket.SOCK_DGRAM) as end:
        end.settimeout(1)
        try:
            end.sendto(query, (server, 53))
            reply = end.recv(512)
        except OSError:
            return "no reply"
    return socket.inet_ntoa(reply[-4:]) if reply[7] else "no address"
