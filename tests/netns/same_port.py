"""same_port.py CLIENT SOURCE PORT PAIR…: opens two flows from one address and port, to the servers of open_flows.py.

A PAIR is ADDRESS,PORT,ADDRESS,PORT. It is opened by TCP and UDP, in both orders, each time from the next source port.
Prints one line for each pair: the different results, which are the two flows' answers in the order of the pair.
"""
import contextlib
import ctypes
import itertools
import socket
import sys

ANSWER_S = 6


def connect(kind: int, source: tuple[str, int], target: tuple[str, int]) -> socket.socket:
    s = socket.socket(socket.AF_INET6 if ":" in source[0] else socket.AF_INET, kind)
    s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    s.settimeout(ANSWER_S)
    s.bind(source)
    s.connect_ex(target)
    return s


def ask(s: socket.socket) -> str:
    with contextlib.suppress(OSError, ValueError):
        word = b"<%d>" % s.fileno()
        s.sendall(word + b"\n")
        answer, echo = s.recv(999).split()
        return answer.decode() if echo == word else "mixed"
    return "none"


def attempt(kind: int, source: tuple[str, int], targets: list[tuple[str, int]], order: tuple[int, int]) -> str:
    flows, answers = {}, {}
    for i in order:
        flows[i] = connect(kind, source, targets[i])
        answers[i] = ask(flows[i])
    for i in order:
        if answers[i] != "none" and ask(flows[i]) != answers[i]:
            answers[i] = "ended"
    for s in flows.values():
        s.close()
    return f"{answers[0]} {answers[1]}"


def main(client: str, source: str, first_port: str, *pairs: str) -> None:
    with open("/run/netns/" + client) as handle:
        if ctypes.CDLL(None).setns(handle.fileno(), 0) != 0:
            raise OSError("cannot enter " + client)
    ports = itertools.count(int(first_port))
    for pair in pairs:
        words = pair.split(",")
        targets = [(words[0], int(words[1])), (words[2], int(words[3]))]
        print(", ".join(sorted({attempt(kind, (source, next(ports)), targets, order)
                                for kind in (socket.SOCK_STREAM, socket.SOCK_DGRAM) for order in ((0, 1), (1, 0))})))


main(*sys.argv[1:])
