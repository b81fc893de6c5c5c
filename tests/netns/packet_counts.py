"""packet_counts.py PATH…: the base chains and set lookups that one exchange costs, on all hosts together.

A PATH is NAME,CLIENT,SERVER,ADDRESS, with two network namespaces. For each, it prints "NAME TCP UDP", where a
protocol's figure is CHAINS/LOOKUPS for a request and its answer in an open flow.

One thread owns both sockets, so a packet crosses all hosts within its system call. Kernel probes count for the
whole machine, and other traffic only adds to them, so the least of several exchanges is exact.
"""
import ctypes
import os
import socket
import sys

TRACING = "/sys/kernel/tracing"
FUNCTIONS = ("nft_do_chain", "nft_lookup_eval")
PORT = 5201
EXCHANGES = 30
libc = ctypes.CDLL(None)


def write(name, text):
    fd = os.open(f"{TRACING}/{name}", os.O_WRONLY | os.O_APPEND)
    os.write(fd, text.encode())
    os.close(fd)


def calls():
    with open(f"{TRACING}/kprobe_profile") as lines:
        hits = {line.split()[0]: int(line.split()[1]) for line in lines}
    return [hits[function] for function in FUNCTIONS]


def socket_in(namespace, family, kind):
    with open("/run/netns/" + namespace) as handle:
        if libc.setns(handle.fileno(), 0) != 0:
            raise OSError("cannot enter " + namespace)
    s = socket.socket(family, kind)
    s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    s.settimeout(60)
    return s


def connect(kind, client, server, address):
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    far, near = socket_in(server, family, kind), socket_in(client, family, kind)
    far.bind(("", PORT))
    if kind == socket.SOCK_DGRAM:
        near.connect((address, PORT))
        near.send(b"x")
        far.connect(far.recvfrom(1)[1])
        return near, far
    with far:
        far.listen()
        near.connect((address, PORT))
        return near, far.accept()[0]


def exchange(near, far):
    before = calls()
    for sender, receiver in (near, far), (far, near):
        sender.send(b"18 bytes of a text")
        receiver.recv(18)
    return [after - earlier for after, earlier in zip(calls(), before)]


def cost(kind, *ends):
    near, far = connect(kind, *ends)
    with near, far:
        samples = [exchange(near, far) for _ in range(EXCHANGES)]
    return "/".join(str(min(column)) for column in zip(*samples))


for function in FUNCTIONS:
    write("kprobe_events", f"p:kar/{function} {function}\n")
try:
    write("events/kar/enable", "1")
    for path in sys.argv[1:]:
        name, *ends = path.split(",")
        print(name, cost(socket.SOCK_STREAM, *ends), cost(socket.SOCK_DGRAM, *ends))
finally:
    write("events/kar/enable", "0")
    for function in FUNCTIONS:
        write("kprobe_events", f"-:kar/{function}\n")
