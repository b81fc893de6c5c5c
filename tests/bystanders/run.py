"""run.py LAB_DIR FEATURES SEED[:STEPS] [--keep-going] [--without-kar]: see tests/netns/bystanders_test.sh.

After every step:
  bystanders   each of their probes ends as it did before kar, also while one of kar's commands runs
  guests       kar's guests have a lease, names and what they may reach, or status fails and its fix works
  isolation    they reach nothing else, and nobody reaches them
  fixes        one round is enough, and it outlasts reloads and reboots
  refusal      kar refuses only subnets that the host uses
  why          no verdict contradicts the packet
"""
import random
import re
import sys
import time
from collections import defaultdict

import system
from host import Host
from lab import SLOWNESS, SOURCE, Lab
from networks import OTHER_NODE, NatSwitch, Overlay, Router
from packets import Wire

WAIT_S = SLOWNESS  # for a packet that may be dropped
PATIENCE_S = 20 * SLOWNESS  # it only ends a step that has failed
KAR_STEPS = ["create", "create", "edit", "edit", "edit", "edit", "delete", "restart"]
HOST_STEPS = ["reload", "reset_and_reload", "reboot", "reboot_kar_first"]
COMMAND = re.compile(r"(?:^|: )((?:ufw|pvesh|nft add|nft insert|ip6?tables-\w+|mkdir|sed) .*)")


class Run:
    def __init__(self, folder, features, seed):
        self.lab, self.rng, self.wire = Lab(folder), random.Random(seed), Wire()
        self.host = Host(self.lab, self.rng, ("proxmox", "libvirt")[seed % 2], features)
        self.networks, self.numbers = [], iter(range(201, 255))
        self.baseline, self.violations, self.is_fixable = {}, 0, False

    def violation(self, oracle, text):
        self.violations += 1
        print(f"  VIOLATION {oracle}: {text}")

    # --- the bystanders ---

    def start_bystanders(self):
        self.host.start_guests()
        for machine, addresses in {**self.host.machines, "n2": [OTHER_NODE]}.items():
            self.wire.serve(machine, addresses)

    def record_baseline(self):
        time.sleep(2)  # duplicate address detection
        earlier = None
        while earlier != self.baseline:
            earlier, self.baseline = self.baseline, self.wire.measure(self.host.probes(), 1.5 * WAIT_S)
        print(f"{len(self.baseline)} of {len(self.host.probes())} probes arrive")

    def check_bystanders(self, may_recover=False):
        """After its own reload or reboot, the host may need a moment."""
        deadline = time.monotonic() + PATIENCE_S * may_recover
        while True:
            now = self.wire.measure(self.host.probes(), (1.5 if may_recover else 5) * WAIT_S,
                                    lambda arrivals: self.baseline.items() <= arrivals.items())
            if now == self.baseline:
                return
            if now.keys() - self.baseline.keys() or time.monotonic() > deadline:
                break
        changed = [probe for probe in self.host.probes() if now.get(probe) != self.baseline.get(probe)]
        self.violation("bystanders", f"{len(changed)} probes have changed" + "".join(
            f"\n    {probe}: {now.get(probe, 'is lost')}; before: {self.baseline.get(probe, 'was lost')}"
            for probe in changed[:6]))
        self.baseline = now

    def command(self, script):
        """Runs it on n1 while the bystanders talk. False if kar has refused it."""
        print("  " + script.replace("\n", "\n  "))
        process = self.lab.start("n1", "bash", "-c", script)
        while process.poll() is None:
            self.check_bystanders()
        output = process.communicate()[0]
        if is_refused := process.returncode and not re.search(r"degraded|failed|pending|applying", output):
            print("    " + output.strip().split("\n")[0])
            if not re.search(r"error: .*subnet", output):
                self.violation("refusal", output)
        return not is_refused

    # --- kar's guests ---

    def contradiction(self, probe, arrival):
        addresses = {**self.host.machines, **{network.guest: network.addresses for network in self.networks}}
        source = next((a for a in addresses.get(probe.sender, []) if (":" in a) == (":" in probe.address)), None)
        if source is None:
            return None
        trace = self.lab.ask("why", source, probe.address, f"{probe.protocol}/{probe.port}")[1]
        if trace.get("verdict") == ("dropped" if arrival else "passes"):
            return f"{probe} {arrival or 'is lost'}, but the verdict is {trace['verdict']}: " + "; ".join(
                step["reason"]["why"] for step in trace["steps"] if "why" in step.get("reason", {}))
        return None

    def check_why(self, probes, arrivals):
        for probe in random.Random(len(arrivals)).sample(probes, min(len(probes), 24 // SLOWNESS + 4)):
            deadline, arrival = time.monotonic() + PATIENCE_S / 4, arrivals.get(probe)
            while (text := self.contradiction(probe, arrival)) and time.monotonic() < deadline:
                arrival = self.wire.measure([probe], WAIT_S).get(probe)
            if text:
                self.violation("why", text)
                return

    def guest_faults(self, network):
        """What the guest lacks."""
        if lack := network.lease():
            return [f"{network.guest} has {lack}"]
        self.wire.serve(network.guest, network.addresses)
        expected = network.expectations()

        def lost(arrivals):
            return [p for p, must in expected.items() if must and not (p in arrivals and arrivals[p].is_answered)]
        arrivals = self.wire.measure(expected, 1.5 * WAIT_S, lambda arrivals: not lost(arrivals))
        if opened := [p for p, must in expected.items() if must is False and p in arrivals]:
            self.violation("isolation", "; ".join(f"{p} {arrivals[p]}" for p in opened[:4]))
        self.check_why([probe for probe in expected if probe.sender != "n1"], arrivals)
        return [f"{p} {arrivals.get(p, 'is lost')}" for p in lost(arrivals)] + (
            [] if network.has_names() else [f"{network.guest} resolves no name"])

    def run_fix(self, status, tried):
        """`tried` has the commands that were run for each object."""
        for cause in status.get("causes", []):
            found = COMMAND.search(cause["reason"].get("fix", ""))
            commands, earlier = set(re.split(" && | #", found[1]) if found else []), tried[cause["name"]]
            rules = {rule for command in commands for rule in re.split("for r in '|' '|'; do ", command)}
            if rules <= earlier:  # kard may have seen half of the last fix
                continue
            print(f"  {cause['reason']['what']}\n  fix: {found[1]}")
            if earlier or not self.is_fixable:
                self.violation("fixes", "a second round is needed" if earlier else "an earlier fix has not lasted")
            earlier |= rules
            self.lab.shell("n1", found[1])
            if "# to outlast a reboot" in found[1]:
                self.lab.append("/etc/rc.local", [command for command in commands if command.startswith("nft ")])
            return True
        return False

    def check_guests(self):
        tried, deadline, violations = defaultdict(set), time.monotonic() + PATIENCE_S, self.violations
        while True:
            faults = [fault for network in self.networks for fault in self.guest_faults(network)]
            code, status = self.lab.ask("status")
            if not faults and code == 0:
                return
            is_due = self.is_fixable or time.monotonic() > deadline  # a report may be older than a reload
            if code == 1 and is_due and self.run_fix(status, tried):
                deadline = time.monotonic() + PATIENCE_S
            elif time.monotonic() > deadline or self.violations > violations:
                break
            time.sleep(0.3)
        reasons = [cause["reason"] for cause in status.get("causes", [])] + status.get("node_faults", [])
        self.violation("guests", f"status exits with {code}" + "".join(f"\n    {x}" for x in faults[:6] + reasons))

    # --- the steps ---

    def create(self):
        kinds = [NatSwitch] * 4 + [Overlay] + [Router] * 3 * ("vrf" in self.host.features)
        for _ in range(3):
            network = self.rng.choice(kinds)(self.host, next(self.numbers))
            if self.command(network.create()):
                self.networks.append(network)
                network.plug()
                return

    def edit(self):
        if candidates := [network for network in self.networks if network.addresses]:
            network = self.rng.choice(candidates)
            script, attributes = network.edit()
            if self.command(script):
                vars(network).update(attributes)
                network.plug()

    def delete(self, everything=False):
        for network in self.rng.sample(self.networks, len(self.networks) if everything else len(self.networks[:1])):
            self.command(network.delete())
            self.networks.remove(network)

    def delete_all(self):
        self.delete(everything=True)

    def restart(self):
        self.lab("kill", "n1")
        self.check_bystanders()
        self.lab("start", "n1")

    def reload(self):
        services = self.rng.sample(self.host.services, len(self.host.services) // 2 + 1)
        print("  " + " ".join(services))
        self.lab("reload", "n1", *services, "local")

    def reset_and_reload(self):
        """A script has turned forwarding off everywhere. Docker's next start would then change its rules."""
        if "docker" not in self.host.services and "libvirt" not in self.host.services:
            self.lab.shell("n1", "sysctl -qw net.ipv4.ip_forward=1 net.ipv4.ip_forward=0")
            time.sleep(WAIT_S)
        self.lab("reload", "n1")

    def reboot(self, *options):
        for machine in list(self.wire.servers):
            self.wire.forget(machine)
        self.lab("reboot", "n1", *options)
        self.start_bystanders()
        for network in self.networks:
            system.wait_for(network.name, lambda name=network.name: system.link_index("n1", name))
            network.plug()

    def reboot_kar_first(self):
        self.reboot("--kar-first")

    def stop(self, name):
        match = f"--ns $$ --nslist net --exact '{name}'"
        self.lab.shell("n1", f"pkill {match}; while pgrep {match}; do :; done")

    def purge(self):
        self.command("karctl leave --yes --force")
        self.networks = []
        self.stop("kard")  # in the order of the units, or the tables would end with kard-filter
        self.lab.shell("n1", '"$KARD" --disown-filter')
        self.stop("kard-.*")
        self.check_bystanders()
        self.command(f"sh {SOURCE}/packaging/debian/kar.postrm purge")

    def plan(self, count, with_kar):
        steps = KAR_STEPS * with_kar + HOST_STEPS
        self.rng.shuffle(steps)
        return ["create", *steps[:count], *["delete_all"] * self.rng.randrange(2), "purge"] if with_kar else steps

    def run(self, count, options):
        self.host.install()
        print(f"{self.host.profile}: {' '.join(self.host.traits)}")
        self.lab("boot")
        self.host.prepare_other_node()
        self.start_bystanders()
        self.record_baseline()
        if with_kar := "--without-kar" not in options:
            self.lab("join")
        for number, step in enumerate(self.plan(count, with_kar), 1):
            print(f"step {number}: {step}")
            self.is_fixable = step in ("create", "edit")
            getattr(self, step)()
            self.check_bystanders(may_recover=step in HOST_STEPS)
            if self.networks:
                self.check_guests()
                self.check_bystanders()
            if self.violations and "--keep-going" not in options:
                return


def main(folder, features, scenario, *options):
    seed, _, count = scenario.partition(":")
    run = Run(folder, features.split(), int(seed))
    print(f"seed {seed}")
    try:
        run.run(int(count) if count else None, options)
    except system.Stuck as stuck:
        run.violation("stuck", stuck)
    return 1 if run.violations else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
