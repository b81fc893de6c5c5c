#!/usr/bin/env python3
"""Holds both ends of flows between namespaces. Answers each line of its input with one line.

    open FLOW tcp|udp CLIENT SERVER ADDRESS PORT    the client connects, and the server answers
    listen FLOW SERVER PORT                         one more end of a UDP flow
    send FLOW FROM TO SECONDS                       "yes" if new data arrives in that time
    keep FLOW CLIENT SERVER                         from now on, data goes back and forth without a pause
    kept FLOW                                       "yes" if that has never failed, and more arrives
"""
import ctypes
import itertools
import select
import socket
import sys
import threading
import time

PATIENCE_S = 60
libc = ctypes.CDLL(None)
serial = itertools.count()
ends = {}
peers = {}
keepers = {}


def socket_in(namespace, kind, port=0, address="::"):
    with open("/run/netns/" + namespace) as handle:
        if libc.setns(handle.fileno(), 0) != 0:
            raise OSError("cannot enter " + namespace)
    s = socket.socket(socket.AF_INET6, kind)
    s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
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
    target = (address if ":" in address else "::ffff:" + address, int(port), 0, 0)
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


VERBS = {"open": open_flow, "listen": listen, "send": send, "keep": keep, "kept": kept}
for line in sys.stdin:
    verb, *arguments = line.split()
    try:
        print(VERBS[verb](*arguments), flush=True)
    except (ConnectionError, TimeoutError):
        print("no", flush=True)
