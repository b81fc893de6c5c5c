#!/usr/bin/python3
"""Flows between namespaces in which only one end sends, so that the other cannot repair a lost
translation. Answers each line of its input with one line.

    serve NAMESPACE PORT
    open NAME tcp|udp up|down|idle CLIENT ADDRESS PORT [SOURCE-PORT]    `down`: only the server sends
    broken      the flows that were reset, or deliver nothing new; an idle one is used once
    pause       the longest silence of a UDP flow since the last `pause`, in ms, and its name
"""
import contextlib
import ctypes
import socket
import sys
import threading
import time
from collections.abc import Callable

PATIENCE_S = 30
INTERVAL_S = {socket.SOCK_STREAM: 0.5, socket.SOCK_DGRAM: 0.2}
KINDS = {"tcp": socket.SOCK_STREAM, "udp": socket.SOCK_DGRAM}
libc = ctypes.CDLL(None)
heard: dict[str, float] = {}
pauses: dict[str, float] = {}
idle: dict[str, socket.socket] = {}
expected: set[str] = set()


def socket_in(namespace: str, kind: socket.SocketKind, port: str) -> socket.socket:
    with open("/run/netns/" + namespace) as handle:
        if libc.setns(handle.fileno(), 0) != 0:
            raise OSError("cannot enter " + namespace)
    s = socket.socket(socket.AF_INET6, kind)
    s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    s.bind(("::", int(port)))
    return s


def background(function: Callable[..., None], *arguments: object) -> None:
    def run() -> None:
        with contextlib.suppress(OSError):
            function(*arguments)

    threading.Thread(target=run, daemon=True).start()


def note(name: str, s: socket.socket) -> None:
    now = time.monotonic()
    if s.type == socket.SOCK_DGRAM:
        pauses[name] = max(pauses.get(name, 0), now - heard.get(name, now))
    heard[name] = now


def keep_sending(s: socket.socket, name: str, peer: tuple | None = None) -> None:
    """A UDP flow outlasts an ICMP error."""
    line = f"data {name}\n".encode()
    while True:
        if peer:
            with contextlib.suppress(OSError):
                s.sendto(line, peer)
        else:
            s.sendall(line)
        time.sleep(INTERVAL_S[s.type])


def receive(s: socket.socket) -> None:
    while True:
        data, peer = s.recvfrom(65536)
        if not data:
            return
        for line in data.decode().splitlines():
            verb, _, name = line.partition(" ")
            if verb == "down":
                background(keep_sending, s, name, peer if s.type == socket.SOCK_DGRAM else None)
            elif verb == "idle":
                s.sendall(f"data {name}\n".encode())
            else:
                note(name, s)


def serve(namespace: str, port: str) -> str:
    def accept() -> None:
        while True:
            background(receive, tcp.accept()[0])

    tcp, udp = (socket_in(namespace, kind, port) for kind in KINDS.values())
    tcp.listen(16)
    background(accept)
    background(receive, udp)
    return "yes"


def silent(names: set[str]) -> list[str]:
    since = time.monotonic()
    for name in names & idle.keys():
        with contextlib.suppress(OSError):
            idle[name].sendall(f"idle {name}\n".encode())
    while (left := [n for n in names if heard.get(n, 0) < since]) and time.monotonic() < since + PATIENCE_S:
        time.sleep(0.05)
    return sorted(left)


def open_flow(name: str, protocol: str, mode: str, client: str, address: str, port: str, source: str = "0") -> str:
    peer = (address if ":" in address else "::ffff:" + address, int(port))
    s = socket_in(client, KINDS[protocol], source)
    if protocol == "tcp":
        s.connect(peer)
    background(receive, s)
    if mode == "up":
        background(keep_sending, s, name, peer if protocol == "udp" else None)
    elif mode == "down":
        s.sendto(f"down {name}\n".encode(), peer)
    else:
        idle[name] = s
    expected.add(name)
    return "no" if silent({name}) else "yes"


def pause() -> str:
    longest = max((seconds, name) for name, seconds in list(pauses.items()))
    pauses.clear()
    return f"{longest[0] * 1000:.0f} {longest[1]}"


VERBS: dict[str, Callable[..., str]] = {
    "serve": serve, "open": open_flow, "broken": lambda: " ".join(silent(expected)) or "none", "pause": pause,
}
for command in sys.stdin:
    verb, *words = command.split()
    try:
        print(VERBS[verb](*words), flush=True)
    except OSError as error:
        print(error, flush=True)
