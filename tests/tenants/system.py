"""Network namespaces, which this process enters instead of starting a program in them; and waiting."""
import contextlib
import ctypes
import json
import os
import socket
import subprocess
import time

CLONE_NEWNET = 0x40000000
TIMEOUT_S = 180  # for the rig and the API; it only ends a run that has failed
LIBC = ctypes.CDLL(None, use_errno=True)
HOME = os.open("/proc/self/ns/net", os.O_RDONLY)
OPENED = {}  # descriptors by machine


class Stuck(Exception):
    """The run cannot continue."""


def wait_for(what, condition):
    deadline, pause = time.monotonic() + TIMEOUT_S, 0.1
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise Stuck(f"timed out waiting for {what}")
        time.sleep(pause)
        pause = min(pause * 1.5, 1)
    return result


def descriptor(machine):
    if machine and machine not in OPENED:
        OPENED[machine] = os.open(f"/run/netns/{machine}", os.O_RDONLY)
    return OPENED[machine] if machine else HOME


def forget_namespaces():
    """Before a namespace is replaced by one of the same name."""
    while OPENED:
        os.close(OPENED.popitem()[1])


def setns(machine):
    if LIBC.setns(descriptor(machine), CLONE_NEWNET):
        raise OSError(ctypes.get_errno(), f"cannot enter {machine}")


@contextlib.contextmanager
def entered(machine):
    """None is the test's own namespace, which has the cables."""
    setns(machine)
    try:
        yield
    finally:
        setns(None)


def open_socket(machine, family, kind, protocol=0):
    with entered(machine):
        return socket.socket(family, kind | socket.SOCK_NONBLOCK, protocol)


def run(machine, argv, text):
    with entered(machine):
        subprocess.run(argv, input=text + "\n", text=True, check=True)


def ip(machine, *commands):
    run(machine, ["ip", "-batch", "-"], "\n".join(commands))


def sysctl(machine, settings):
    with entered(machine):
        for name, value in settings.items():
            with open(f"/proc/sys/net/{name}", "wb", buffering=0) as file:
                file.write(str(value).encode())


def link_index(machine, name):
    with entered(machine), contextlib.suppress(OSError):
        return socket.if_nametoindex(name)
    return None


def peer_of(machine, name):
    """The name of a veth's peer, if both are there. `name` may be an alternative name."""
    with entered(machine):
        shown = subprocess.run(["ip", "-j", "link", "show", name], capture_output=True, check=False)
    return json.loads(shown.stdout)[0].get("link") if shown.returncode == 0 else None
