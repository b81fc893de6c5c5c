"""one_way.py SENDER,RECEIVER,ADDRESS…: sends datagrams between namespaces, and prints the ways on which any arrive."""
import ctypes
import select
import socket
import sys
import time

ROUNDS = 8


def socket_in(namespace, family):
    with open(f"/run/netns/{namespace}", "rb") as file:
        if ctypes.CDLL(None).setns(file.fileno(), 0) != 0:
            sys.exit(f"cannot enter {namespace}")
    return socket.socket(family, socket.SOCK_DGRAM)


def open_way(text):
    sender, receiver, address = text.split(",")
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    listener = socket_in(receiver, family)
    listener.bind(("", 0))
    name = f"{sender}-{receiver}/{6 if family == socket.AF_INET6 else 4}"
    return name, socket_in(sender, family), listener, (address, listener.getsockname()[1])


ways = [open_way(text) for text in sys.argv[1:]]
for _ in range(ROUNDS):
    for _, source, _, destination in ways:
        source.sendto(b"x", destination)
    time.sleep(0.1)
for way, _, target, _ in ways:
    if select.select([target], [], [], 0)[0]:
        print(way)
