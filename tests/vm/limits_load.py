"""The load of limits_guest.sh, and the connections of its bystanders. Usage: limits_load.py VERB ARGUMENT..."""
import itertools
import os
import resource
import socket
import struct
import sys
import time

BROADCAST = b"\xff" * 6


def serve(port, mode):
    """Keeps every connection open, or closes it at once."""
    server = socket.create_server(("::", int(port)), family=socket.AF_INET6, dualstack_ipv6=True, backlog=4096)
    held = []
    while True:
        held.append(server.accept()[0])
        if mode == "close":
            held.pop().close()


def connect(address, port, seconds):
    s = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET)
    s.settimeout(seconds)
    try:
        s.connect((address, int(port)))
    except OSError:
        return None
    return s


def hold(address, port, most):
    """Prints how many connections were opened until five had failed, and keeps them."""
    held, failures = [], 0
    while len(held) < int(most) and failures < 5:
        s = connect(address, port, 0.9 if held else 10)
        if s:
            s.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            held.append(s)
        failures += not s
    print(len(held), flush=True)
    time.sleep(3600)


def visit(port, rounds, *addresses):
    """Opens and closes connections, and prints the address of the first one that fails."""
    for address in addresses * int(rounds):
        s = connect(address, port, 5)
        if not s:
            print(address)
            return
        s.settimeout(30)
        s.recv(1)


def checksum(data):
    return struct.pack("!H", -int.from_bytes(data, "big") % 0xffff or 0xffff)


def udp4(source, target, ports, payload=b""):
    head = struct.pack("!BBHIBB", 0x45, 0, 28 + len(payload), 0, 64, 17)
    return (b"\x08\x00" + head + checksum(head + source + target) + source + target +
            struct.pack("!HHHH", *ports, 8 + len(payload), 0) + payload)


def icmp6(source, target, kind, body):
    head, size = bytes([kind, 0]), 4 + len(body)
    total = checksum(source + target + struct.pack("!II", size, 58) + head + body)
    return b"\x86\xdd" + struct.pack("!IHBB", 6 << 28, size, 58, 255) + source + target + head + total + body


def ip(text, plus=0):
    packed = socket.inet_pton(socket.AF_INET6 if ":" in text else socket.AF_INET, text)
    return (int.from_bytes(packed, "big") + plus).to_bytes(len(packed), "big")


def drain():
    """Waits until the only processor has handled the frames, as the writer of a TAP does."""
    while True:
        time.sleep(0.02)
        with open("/proc/net/softnet_stat") as f:
            if int(f.readline().split()[11], 16) < 50:
                return


def flood(gateway_mac, address, *kinds):
    """Sends raw frames, because the guest's own neighbour entries would be in the host's table."""
    s = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
    s.bind(("eth0", 0))
    s.setsockopt(socket.SOL_SOCKET, 32, 1 << 28)  # SO_SNDBUFFORCE: frames that wait in the host do not block
    mac, own, own6, gateway = s.getsockname()[4], ip(address), ip("fd00:1::99"), ip("10.1.0.1")
    routed = bytes.fromhex(gateway_mac.replace(":", "")) + mac
    discover = b"\1\1\6" + bytes(25) + mac + bytes(202) + b"\x63\x82\x53\x63\x35\1\1\xff"
    makers = {
        "scan4": lambda n: routed + udp4(own, ip("10.2.1.0", n), (9, 9)),
        "scan6": lambda n: routed + icmp6(own6, ip("fd00:2::1:0", n), 128, bytes(4)),
        "outside4": lambda n: routed + udp4(own, ip("198.19.1.0", n), (9, 9)),
        "outside6": lambda n: routed + icmp6(own6, ip("2001:db8::1:0", n), 128, bytes(4)),
        "arp": lambda n: routed + b"\x08\6\0\1\x08\0\6\4\0\1" + mac + ip("10.1.1.0", n) + bytes(6) + gateway,
        "nd": lambda n: routed + icmp6(ip("fd00:1::1:0", n), ip("fe80::1"), 135,
                                       bytes(4) + ip("fe80::1") + b"\1\1" + mac),
        "macs": lambda n: routed[:6] + b"\2\x66" + struct.pack("!I", n) + b"\x88\xb5" + bytes(46),
        "dhcp": lambda n: BROADCAST + mac + udp4(bytes(4), BROADCAST[:4], (68, 67), discover),
        "dns": lambda n: routed + udp4(own, gateway, (1024 + n % 8, 53),
                                       struct.pack("!6H", n, 256, 1, 0, 0, 0) + b"\1a\7example\0\0\1\0\1"),
    }
    frames = [makers[kind](n) for n in range(3500) for kind in kinds]
    os.nice(5)
    for i, frame in enumerate(itertools.cycle(frames)):
        s.send(frame)
        if i % 100 == 0:
            drain()
        if i == len(frames):
            print("sent", flush=True)


resource.setrlimit(resource.RLIMIT_NOFILE, (65536, 65536))
{"serve": serve, "hold": hold, "visit": visit, "flood": flood}[sys.argv[1]](*sys.argv[2:])
