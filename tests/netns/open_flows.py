#!/usr/bin/python3
"""Holds both ends of flows between namespaces. Answers each line of its input with one line.

    open FLOW tcp|udp CLIENT SERVER ADDRESS PORT    the client connects, and the server answers
    listen FLOW SERVER PORT                         one more end of a UDP flow
    send FLOW FROM TO SECONDS                       "yes" if new data arrives in that time
    keep FLOW CLIENT SERVER                         from now on, data goes back and forth without a pause
    kept FLOW                                       "yes" if that has never failed, and more arrives

For load balancers, whose clients cannot tell which server they will get:

    serve SERVER ADDRESS PORT                       answers TCP and UDP as "SERVER/CLIENT-ADDRESS"
    stop SERVER                                     closes the sockets of its last `serve`; connections stay
    spread tcp|udp CLIENT ADDRESS PORT COUNT        the different answers to so many flows; "none" ends them
    pin FLOW tcp|udp CLIENT SERVER ADDRESS PORT     opens flows until one reaches this server
    who FLOW SECONDS [BYTES]                        the server that echoes this flow's data, or "none"
    push FLOW SERVER                                the server of a UDP flow sends to its client unasked
    await FLOW                                      how a silent TCP flow ends: "reset", "closed" or "timeout"
    failover CLIENT SERVER ADDRESS PORT             stops a server; the seconds until no connection is refused
"""
import contextlib
import ctypes
import itertools
import select
import socket
import sys
import threading
import time
from collections.abc import Callable

PATIENCE_S = 60
ANSWER_S = 4
IP_FREEBIND = 15
KINDS = {"tcp": socket.SOCK_STREAM, "udp": socket.SOCK_DGRAM}
libc = ctypes.CDLL(None)
serial = itertools.count()
ends = {}
peers = {}
keepers = {}
servers: dict[str, socket.socket] = {}
controls: dict[str, list[socket.socket]] = {}
pinned: dict[str, socket.socket] = {}


def socket_in(namespace, kind, port=0, address="::"):
    with open("/run/netns/" + namespace) as handle:
        if libc.setns(handle.fileno(), 0) != 0:
            raise OSError("cannot enter " + namespace)
    s = socket.socket(socket.AF_INET6, kind)
    s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    s.setsockopt(socket.IPPROTO_IP, IP_FREEBIND, 1)  # a new IPv6 address is tentative until its link is up
    s.settimeout(PATIENCE_S)
    s.bind((address, int(port)))
    return s


def send(flow, source, target, seconds):
    sender, receiver = ends[flow, source], ends[flow, target]
    word = b"<%d>" % next(serial)
    deadline = time.monotonic() + float(seconds)
    while time.monotonic() < deadline:
        if sender.type == socket.SOCK_DGRAM:
            sender.sendto(word, peers[sender])
        else:
            sender.sendall(word)
        while select.select([receiver], [], [], 0.5)[0]:
            data, origin = receiver.recvfrom(65536)
            if not data:
                return "no"
            if word in data and peers.setdefault(receiver, origin) == origin:
                return "yes"
    return "no"


def listen(flow, server, port, address="::"):
    ends[flow, server] = socket_in(server, socket.SOCK_DGRAM, port, address)
    return "yes"


def open_flow(flow, protocol, client, server, address, port):
    target = (mapped(address), int(port), 0, 0)
    if protocol == "udp":
        listen(flow, server, port, address if ":" in address else "::")  # it has several IPv6 addresses
        listen(flow, client, 0)
        peers[ends[flow, client]] = target
    else:
        with socket_in(server, socket.SOCK_STREAM, port) as listener:
            listener.listen()
            ends[flow, client] = socket_in(client, socket.SOCK_STREAM)
            ends[flow, client].connect(target)
            ends[flow, server] = listener.accept()[0]
    if send(flow, client, server, PATIENCE_S) == "no":
        return "no"
    return send(flow, server, client, PATIENCE_S)


def keep(flow, client, server):
    def exchange():
        while send(flow, client, server, PATIENCE_S) == send(flow, server, client, PATIENCE_S) == "yes":
            round_done.set()
            time.sleep(0.1)

    round_done = threading.Event()
    keepers[flow] = threading.Thread(target=exchange, daemon=True), round_done
    keepers[flow][0].start()
    return kept(flow)


def kept(flow):
    thread, round_done = keepers[flow]
    round_done.clear()
    return "yes" if thread.is_alive() and round_done.wait(PATIENCE_S) else "no"


def mapped(address: str) -> str:
    return address if ":" in address else "::ffff:" + address


def serve(server: str, address: str, port: str) -> str:
    def greeting(peer: tuple) -> bytes:
        return f"{server}/{peer[0].removeprefix('::ffff:')} ".encode()

    def echo(s: socket.socket, peer: tuple) -> None:
        with s, contextlib.suppress(OSError):
            for line in s.makefile("rb"):
                s.sendall(greeting(peer) + line)

    def run() -> None:
        while stopper not in (ready := select.select([tcp, udp, stopper], [], [])[0]):
            if tcp in ready:
                threading.Thread(target=echo, args=tcp.accept(), daemon=True).start()
            else:
                data, peer = udp.recvfrom(65536)
                udp.sendto(greeting(peer) + data, peer)
        for s in (tcp, udp, stopper):
            s.close()

    tcp, udp = (socket_in(server, kind, port, mapped(address)) for kind in KINDS.values())
    tcp.listen(128)
    servers[server] = udp
    stopper, control = socket.socketpair()
    controls.setdefault(server, []).append(control)
    threading.Thread(target=run, daemon=True).start()
    return "yes"


def stop(server: str) -> str:
    with controls[server].pop() as control:
        control.shutdown(socket.SHUT_WR)
        control.recv(1)
    return "yes"


def ask(s: socket.socket, seconds: float, size: int = 0) -> str:
    word = b"<%d>" % next(serial) + b"x" * size + b"\n"
    received = b""
    s.settimeout(seconds)
    with contextlib.suppress(OSError):
        s.sendall(word)
        while not received.endswith(word) and (data := s.recv(65536)):
            received += data
    return received.splitlines()[-1].split()[0].decode() if received.endswith(word) else "none"


def call(protocol: str, client: str, address: str, port: str) -> tuple[socket.socket, str]:
    s = socket_in(client, KINDS[protocol])
    s.settimeout(ANSWER_S)
    return s, "none" if s.connect_ex((mapped(address), int(port))) else ask(s, ANSWER_S)


def spread(protocol: str, client: str, address: str, port: str, count: str) -> str:
    answers: set[str] = set()
    for _ in range(int(count)):
        s, answer = call(protocol, client, address, port)
        s.close()
        answers.add(answer)
        if answer == "none":
            break
    return " ".join(sorted(answers))


def pin(flow: str, protocol: str, client: str, server: str, address: str, port: str) -> str:
    deadline = time.monotonic() + PATIENCE_S
    while time.monotonic() < deadline:
        pinned[flow], answer = call(protocol, client, address, port)
        if answer.startswith(server + "/"):
            peers[pinned[flow]] = (mapped(answer.split("/")[1]), pinned[flow].getsockname()[1])
            return "yes"
    return "no"


def who(flow: str, seconds: str, size: str = "0") -> str:
    return ask(pinned[flow], float(seconds), int(size)).split("/")[0]


def push(flow: str, server: str) -> str:
    servers[server].sendto(b"unasked\n", peers[pinned[flow]])
    return "yes"


def await_end(flow: str) -> str:
    pinned[flow].settimeout(PATIENCE_S / 2)
    try:
        return "data" if pinned[flow].recv(1) else "closed"
    except ConnectionResetError:
        return "reset"
    except TimeoutError:
        return "timeout"


def failover(client: str, server: str, address: str, port: str) -> str:
    stop(server)
    began = refused = time.monotonic()
    in_a_row = 0
    while in_a_row < 30 and refused < began + 5 * PATIENCE_S:
        with socket_in(client, socket.SOCK_STREAM) as s:
            in_a_row += 1
            if s.connect_ex((mapped(address), int(port))):
                refused, in_a_row = time.monotonic(), 0
        time.sleep(0.02)
    return f"{refused - began:.2f}"


VERBS: dict[str, Callable[..., str]] = {
    "open": open_flow, "listen": listen, "send": send, "keep": keep, "kept": kept,
    "serve": serve, "stop": stop, "spread": spread, "pin": pin, "who": who, "push": push,
    "await": await_end, "failover": failover,
}
for line in sys.stdin:
    verb, *arguments = line.split()
    try:
        print(VERBS[verb](*arguments), flush=True)
    except (ConnectionError, TimeoutError):
        print("no", flush=True)
