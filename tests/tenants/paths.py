"""Chooses the paths to probe. Two machines keep their ports throughout a run, so that their flows grow old."""
import functools
import random

from config import family_of, listed
from layout import (BEHIND, BMC, FAR, GUEST_SWITCH, MANAGEMENT, NODES, PROTOCOLS, SERVICES, SWITCH_GUESTS, UNDERLAY,
                    UPLINK)
from model import UNGUARDED, Path


@functools.cache
def services(seed, *ends):
    """A TCP and a UDP port, in random order."""
    rng = random.Random(repr((seed, ends)))
    return rng.sample([(protocol, rng.choice(SERVICES)) for protocol in ("tcp", "udp")], 2)


def between_hosts():
    for protocol in ("tcp", "udp"):
        yield Path("old", FAR[4], protocol, SERVICES[0])
        for node, family in zip(NODES, (4, 6)):
            yield Path("far", UPLINK[node][4], protocol, SERVICES[1])
            yield Path(node, FAR[family], protocol, SERVICES[0])


def of_guest(seed, model, guest, family):
    config = model.config
    for other in model.guests:
        address, chosen = config.address(other, family), services(seed, guest, other, family)
        if config.router(other) == config.router(guest) or address and config.peer_with(config.router(guest), address):
            yield from (Path(guest, address, *service) for service in chosen)
            yield Path(guest, address, PROTOCOLS[guest], None)
            if chosen[0][0] == "tcp":
                yield Path(guest, address, "ping", None)
        elif chosen[0][0] == "udp":
            yield Path(guest, address, *chosen[0])
    yield from (Path(guest, FAR[family], *service) for service in services(seed, guest, "far", family))
    yield Path("far", config.address(guest, family), *services(seed, "far", guest, family)[0])
    for address in (BMC, MANAGEMENT["n1"], UNDERLAY["n2"]) if family == 4 else (UPLINK["n2"][6],):
        yield Path(guest, address, *services(seed, guest, address)[0])


def behind_guest(seed, model, guest, family):
    """To and from the address behind the guest, if any route of its router covers that."""
    config, address = model.config, BEHIND[guest][family]
    if not config.next_hop(config.router(guest), address):
        return
    for other in (*(g for g in model.guests if g != guest and config.router(g) == config.router(guest)), "far"):
        inward, outward = services(seed, other, address)
        yield Path(other, address, *inward)
        yield Path(guest, model.source(other, family), *outward, behind=True)


def to_forward(seed, model, forward):
    for address in [forward.address] if forward.address else [UPLINK[node][forward.family] for node in NODES]:
        for sender in ("far", *model.guests):
            if not forward.protocol:
                chosen = services(seed, sender, address)
                yield from (Path(sender, address, *service) for service in chosen[:2 if sender == "far" else 1])
                continue
            for port in [forward.port] if isinstance(forward.port, int) else SERVICES:  # also those beside a range
                if sender == "far" or forward.scope or services(seed, sender, address, port)[0][0] == "tcp":
                    yield Path(sender, address, forward.protocol, port)


def of_switch(seed, model):
    """Its guests, among themselves, with the outside and with one guest of each tenant; and its forwards."""
    config = model.config
    guests = [guest for guest in SWITCH_GUESTS if guest in config.leases]
    tenants = list({config.router(guest): guest for guest in model.guests}.values())
    for guest in guests:
        for address in (FAR[4], BMC, *(config.leases[other] for other in guests)):
            yield from (Path(guest, address, *service) for service in services(seed, guest, address))
        for other in ("far", *tenants):
            yield Path(other, config.leases[guest], *services(seed, other, guest)[0])
        for other in tenants:
            yield Path(guest, config.address(other, 4), *services(seed, guest, other)[0])
    for entry in listed(config.get(GUEST_SWITCH, "forwards")):
        for protocol in (protocol for protocol in ("tcp", "udp") if protocol in entry):
            for port in [entry[protocol]] if isinstance(entry[protocol], int) else SERVICES:
                yield from (Path("far", UPLINK[node][4], protocol, port) for node in NODES)


def of_model(seed, model):
    paths = [*between_hosts(), *of_switch(seed, model)]
    for guest in model.guests:
        for family in (4, 6):
            paths += of_guest(seed, model, guest, family)
            paths += behind_guest(seed, model, guest, family)
    for forward in model.forwards:
        paths += to_forward(seed, model, forward)
    return [path for path in paths if path.address]


def is_testable(model, path, deprecated):
    """Guests keep a deprecated IPv6 address for two hours (RFC 4862, 5.5.3), and do not route packets for it."""
    config, fate = model.config, model.fate(path)
    if fate == UNGUARDED or config.next_hop(config.router(path.sender), path.address) == path.sender:
        return False
    if not fate.receiver and any(address == path.address and guest not in SWITCH_GUESTS
                                 for guest, address in config.leases.items()):
        return False  # it may arrive at a guest that has no servers
    if deprecated & {(config.overlay(path.sender), path.address), (config.overlay(fate.receiver), fate.source)}:
        return False
    return model.source(path.sender, family_of(path.address)) not in (None, path.address)


class Paths:
    def __init__(self, seed):
        self.seed, self.previous, self.slaac = seed, [], set()

    def choose(self, model):
        """The paths of the previous step are probed once more."""
        config, current = model.config, of_model(self.seed, model)
        slaac = {(config.overlay(guest), config.address(guest, 6)) for guest in model.guests}
        self.slaac |= slaac
        paths, self.previous = dict.fromkeys(current + self.previous), current
        return [path for path in paths if is_testable(model, path, deprecated=self.slaac - slaac)]
