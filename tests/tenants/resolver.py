"""The name server of the outside, which the hosts use too."""
import socket
import struct
import threading

from system import open_socket

NAME, ADDRESS = "www.example.com", "198.18.0.80"
ANSWER = struct.pack("!3HIH", 0xc00c, 1, 1, 0, 4) + socket.inet_aton(ADDRESS)


def serve(address: str) -> None:
    """Answers every question for an A record with ADDRESS, until the process ends."""
    end = open_socket("far", socket.AF_INET6 if ":" in address else socket.AF_INET, socket.SOCK_DGRAM)
    end.setblocking(True)
    end.setsockopt(socket.SOL_IP, 15, 1)  # IP_FREEBIND: an IPv6 address may be tentative
    end.bind((address, 53))

    def answer() -> None:
        while True:
            query, client = end.recvfrom(512)
            question = query[12:query.index(0, 12) + 5]
            end.sendto(query[:2] + struct.pack("!5H", 0x8180, 1, 1, 0, 0) + question + ANSWER, client)

    threading.Thread(target=answer, daemon=True).start()
