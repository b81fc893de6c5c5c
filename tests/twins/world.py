"""Two equal hosts, of which one runs kar, and the check that follows each step."""
import os
import re
import time
from pathlib import Path

import hypervisor
import system
from config import Facts, Key, Stack, declared, interfaces_file, lan_of
from host import Host, Kar, Manager
from hypervisor import Guest
from invariants import INTERFACE_KINDS, Asked, Comparison, Object
from observe import View, offers, reachability, topology

PATIENCE_S = int(os.environ.get("KAR_PATIENCE_S", 120))
QUIET_S = 1.2  # kard acts one second after a manager's last change


class World:
    def __init__(self, directory: Path, package: str, has_vlans: bool, mixed: bool, stacks: list[Stack]) -> None:
        self.has_vlans, self.mixed, self.stacks = has_vlans, mixed, stacks
        system.sysctl(None, {"ipv6/conf/default/disable_ipv6": 1})
        self.host, self.twin = self.hosts = [Host(directory / name, package, has_vlans) for name in ("host", "twin")]
        self.manager, self.kar = Manager(package), Kar(self.host)
        self.guests: list[Guest] = []
        self.guests_created = 0
        self.asked = Asked()
        self.file: Facts = {}
        self.replaced: dict[Key, set[str]] = {}  # the file's values that edits in kar have replaced
        self.boot_wait_s = 0
        self.can_resolve = False

    def write_file(self) -> None:
        before, self.file = self.file, declared(self.stacks)
        for host in self.hosts:
            (host.root / "etc/network/interfaces").write_text(interfaces_file(self.stacks))
        removed = {name for name, _ in before} - {name for name, _ in self.file}
        for key, replaced in self.replaced.items():
            if before.get(key) != self.file.get(key) or key[0] in removed:
                self.asked.edits.pop(key, None)
                self.asked.ambiguous.discard(key)
                if self.file.get(key, "") in replaced:
                    self.asked.ambiguous.add(key)
        self.asked.agreed = False

    def note_late_effects(self) -> None:
        """ifreload applies some edits only in part. The rest is a change by the manager at a later reload or boot."""
        before, now = self.last.twin.facts, topology(self.twin)
        for key, _ in before.items() ^ now.items():
            if re.fullmatch(r"(eth|bond|vmbr|lan)[\d.]+", key[0]) and key[1] != "mac":
                self.asked.agreed = False
                routes = [k for k in self.asked.edits if key[1] == "address" and k[0] == f"lan{lan_of(key[0])}"]
                for affected in (key, *routes):
                    if self.asked.edits.pop(affected, None):
                        self.asked.ambiguous.add(affected)

    def record_edit(self, key: Key, value: str) -> None:
        self.asked.edits[key] = value
        self.asked.edited.add((lan_of(key[0]), key[1]))
        self.asked.ambiguous.discard(key)
        self.replaced.setdefault(key, set()).add(self.file.get(key, ""))

    def boot(self, kard_first: bool) -> None:
        for host in self.hosts:
            host.power_on()
        if kard_first:
            self.kar.start(self.boot_wait_s)
        started = time.monotonic()
        self.manager.run("ifup", self.hosts)
        self.boot_wait_s = 3 + round(1.5 * (time.monotonic() - started))
        if not kard_first:
            self.kar.start(self.boot_wait_s)
        for host in self.hosts:
            for guest in self.guests:
                hypervisor.start(host, guest)

    def shut_down(self) -> None:
        self.kar.stop()
        for host in self.hosts:
            host.power_off()

    def objects(self) -> list[Object]:
        listed = sorted(self.kar.call("object.list", live=False)["objects"], key=lambda o: str(o["name"]))
        return [Object(o["kind"], o["name"], o.get("spec", {}), o["status"]["n1"]["state"],
                       o["status"]["n1"].get("reason", {}).get("detail", ""))
                for o in listed if o["kind"] not in ("cluster", "node", "firewall")]

    def view(self, host: Host) -> View:
        limited = [port.guest.serial for port in self.asked.ports.values() if port.stops == "flood"]
        flooders = [guest for guest in self.guests if guest.serial in limited and host is self.host]
        offered = offers(host) if self.mixed and host is self.host else set()
        return View(topology(host), reachability(host, self.guests, flooders), offered)

    def busy(self) -> list[str]:
        return [f"status: {o.kind} {o.name} is still {o.state}" for o in self.objects()
                if o.state in ("pending", "applying") or o.state == "waiting" and o.kind in INTERFACE_KINDS]

    def compare(self) -> list[str]:
        self.last = Comparison(self.view(self.host), self.view(self.twin), self.guests, self.asked, self.objects(),
                               self.kar.call("status")["converged"])
        return self.last.violations()

    def check(self) -> None:
        """Waits until kar is idle and every invariant holds. A loop must not exist at any time."""
        deadline, pause = time.monotonic() + PATIENCE_S + self.kar.boot_wait_s, QUIET_S
        while True:
            time.sleep(pause)
            violations = self.busy()
            if not violations:
                violations = self.compare() or self.busy()
                pause = min(pause * 1.3, 5)
            # ifupdown2 can create a loop without kar.
            loops = {path.target for path in self.host.wires.loops.copy() if not self.twin.wires.loops}
            violations[:0] = [f"loop: a frame from a LAN has left the host on {target}" for target in sorted(loops)]
            if not violations:
                break
            if loops or time.monotonic() > deadline:
                raise system.Stuck("\n".join(violations))
        for host in self.hosts:
            host.wires.loops.clear()
