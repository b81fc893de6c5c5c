"""The oracles "bystander" and "memory": old and new flows against the model."""
import time

from config import family_of
from flows import Flow
from layout import NODES, SWITCH_GUESTS
from model import ANY_SOURCE, DROPPED, NOT_ALLOWED_IN, NOT_ALLOWED_OUT, Fate
from paths import Paths

RETRY_S = 0.5
QUIET_S = 0.1  # the kernel forwards a packet while it is sent; only encryption and shaping defer it


def observed(flow):
    if flow.arrival:
        return str(Fate(*flow.arrival)) + ("" if flow.answered else ", but gets no reply")
    return "is answered" if flow.answered else "does not arrive" + (f" ({flow.error})" if flow.error else "")


def conforms(flow, fate):
    if fate.choices:
        return any(conforms(flow, choice) for choice in fate.choices)
    if not flow.arrival and not flow.answered:
        return not fate.receiver or fate.optional
    if not flow.arrival:  # a ping
        return bool(fate.receiver)
    receiver, port, source = flow.arrival
    return (flow.answered or fate.optional) and (receiver, port) == fate[:2] and fate.source in (source, ANY_SOURCE)


class Probe:
    """An expectation of an old flow, or of a new one for each attempt."""

    def __init__(self, path, fate, flow=None, server_sends=False):
        self.path, self.fate, self.flow, self.is_old = path, fate, flow, bool(flow)
        self.server_sends = server_sends
        self.key = (path, fate, self.is_old)

    def send(self, network):
        if not self.is_old:
            if self.flow:
                self.flow.close()
            self.flow = Flow(network, self.path)
        elif self.server_sends and not self.fate.receiver:
            self.flow.send_from_server()  # which must not open the connection again
        self.flow.probe()


class Flows:
    def __init__(self, seed, network):
        self.paths, self.network = Paths(seed), network
        self.open = {}  # path: its oldest flow that has behaved as expected
        self.reported = set()

    def streams(self):
        return [flow for path, flow in self.open.items() if path.protocol == "udp"]

    def check(self, step, restarted):
        """Returns for each path whether a new flow arrives."""
        current = self.paths.choose(step.after)
        old = [Probe(path, fate, self.open.pop(path), self._server_stays(step, path)) for path in current
               if path in self.open and (fate := self._fate_of_old(step, path, restarted))]
        new = [Probe(path, step.after.fate(path)) for path in current]
        # Once the allowed packets arrive, the network works, and the absence of the others is evidence.
        failed = self._await(step, [p for p in old + new if p.fate.receiver])
        failed += self._await(step, [p for p in old + new if not p.fate.receiver])
        self._report(step, failed)
        self._keep_oldest([*old, *new], failed)
        return {probe.path: bool(probe.flow.arrival or probe.flow.answered) for probe in new}

    @staticmethod
    def _server_stays(step, path):
        """Behind another router its packets are a new outbound connection, which can get the forward's address."""
        server = step.before.fate(path).receiver
        return step.before.config.router(server) == step.after.config.router(server)

    @staticmethod
    def _fate_of_old(step, path, restarted):
        """None if the flow may either end or continue."""
        before, after = step.before.fate_of_old(path), step.after.fate_of_old(path)
        sources = {model.source(path.sender, family_of(path.address)) for model in (step.before, step.after)}
        if path.sender in restarted or len(sources) > 1:
            return None
        if path.protocol != "tcp":
            return after
        if before.choices or after.choices:
            ends = (path.sender, *(choice.receiver for choice in before.choices))
            replaced = any(end in restarted or step.before.config.id(end) != step.after.config.id(end) for end in ends)
            return after if before == after and not replaced else None
        if before.receiver in restarted or before.receiver in NODES and before != after:
            return None
        if before[:2] != after[:2]:
            return DROPPED
        if any(step.before.config.id(end) != step.after.config.id(end) for end in (path.sender, before.receiver)):
            return None  # a deleted port's connections are forgotten, even if a new port keeps its interface
        return after if before == after else None

    def _await(self, step, probes):
        """Repeats the probes that differ from the model, and returns those that still do in the end."""
        deadline = time.monotonic() + step.patience
        while True:
            self.network.align_ports()
            for probe in probes:
                probe.send(self.network)
            awaited = [probe.flow for probe in probes if probe.fate.receiver and not probe.fate.optional]
            self.network.pump(RETRY_S, lambda: all(flow.answered for flow in awaited))
            if len(awaited) < len(probes):
                self.network.pump(QUIET_S)
            probes = [probe for probe in probes if not conforms(probe.flow, probe.fate)]
            if time.monotonic() > deadline or all(probe.key in self.reported for probe in probes):
                return probes
            self.network.pump(RETRY_S, lambda: all(conforms(probe.flow, probe.fate) for probe in probes))
            probes = [probe for probe in probes if not conforms(probe.flow, probe.fate)]

    def _report(self, step, failed):
        for probe in failed:
            if probe.key not in self.reported:
                unchanged = probe.is_old and probe.fate.receiver and probe.fate == step.before.fate(probe.path)
                subject = f"{'old' if probe.is_old else 'new'} flow {probe.path}"
                step.violation("bystander" if unchanged else "memory", subject, probe.fate, observed(probe.flow))
        self.reported = {probe.key for probe in failed}

    def _keep_oldest(self, probes, failed):
        """A UDP flow also stays open while it is dropped: it must arrive as soon as that is allowed."""
        for flow in self.open.values():
            flow.close()
        self.open = {}
        for probe in probes:
            usable = probe.flow.answered if probe.path.protocol == "tcp" else probe.flow.connected
            if usable and probe not in failed and probe.path not in self.open:
                self.open[probe.path] = probe.flow
            else:
                probe.flow.close()


def check_streams(step, flows, restarted):
    """While the step ran, no bystander has lost a datagram, and no forbidden one has arrived."""
    for flow in flows:
        before, after = step.before.fate_of_old(flow.path), step.after.fate_of_old(flow.path)
        ends = (flow.path.sender, before.receiver, *(choice.receiver for choice in before.choices))
        if {before, after} == {NOT_ALLOWED_IN, NOT_ALLOWED_OUT}:
            continue  # two nodes do not apply a change at the same moment
        config = step.before.config
        routers = [router for router in config.roles["router"]
                   if router == config.router(flow.path.sender) or not config.get(router, "nat", True)]
        if before != after and any(config.owner(router, flow.path.address) in restarted for router in routers):
            continue  # until then it has its old address, behind its new firewall
        if flow.path.sender in restarted.intersection(SWITCH_GUESTS):
            continue  # until then it and its neighbours have their old subnet
        if not before.receiver and not after.receiver:
            if step.before.forwards_briefly(flow.path, step.after):
                continue
            oracle, expected = "memory", 0
        elif before != after or before.optional:
            continue
        elif any(end in restarted or step.announced.interrupts(step.before.config, end) for end in ends):
            continue
        else:
            oracle, expected = "bystander", flow.streamed
        if flow.stream_arrivals < expected or flow.stream_arrivals and not expected:
            step.violation(oracle, f"{flow.streamed} datagrams during the step, {flow.path}",
                           f"{expected} arrive", f"{flow.stream_arrivals}, the last at {flow.stream_arrival}")
