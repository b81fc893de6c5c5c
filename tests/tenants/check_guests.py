"""Running guests follow a change by DHCP and DNS, and the plan warns of what they cannot follow at once."""
import time

import resolver
from check_options import check_options
from config import inside
from flows import resolve

REBIND_MAX_S = 2 * 3600
DHCP_RETRIES_S = 20  # udhcpc gives up a renewal after this time


def boot_or_power_off(step, guests):
    """The hypervisor's part. Returns the guests that have lost their connections."""
    old, new, restarted = step.before.config, step.after.config, set()
    for name, guest in guests.items():
        if name not in step.after.guests:
            guest.power_off()
        elif not guest.client or guest.mac != new.mac(name) or old.overlay(name) != new.overlay(name):
            guest.boot(new)
        elif not guest.is_plugged():
            if not step.announced.interrupts(old, name):
                step.violation("bystander", name, "keeps its interface", "has lost it")
            guest.boot(new)
        else:
            continue
        restarted.add(name)
    return restarted


def check_leases(step, guests):
    """Renews the leases that the step may concern, and one more. Returns the guests that have lost their address."""
    config, reset = step.after.config, set()
    extra = step.rng.choice(list(guests))
    overlays = {config.overlay(item) or item for item in step.announced.edited}
    leases = {name: guests[name].lease for name in step.after.guests
              if name == extra or not guests[name].lease or config.overlay(name) in overlays}
    for name, lease in leases.items():
        if lease:
            guests[name].skip_an_hour()
    deadline = time.monotonic() + step.patience + DHCP_RETRIES_S
    for name, old in leases.items():
        output = guests[name].await_lease(deadline)
        new = guests[name].lease
        expected = f"{config.address(name, 4)}/{config.subnets(config.overlay(name))[4].split('/')[1]}"
        actual = f"{new.address}/{new.length}" if new else "none"
        if actual != expected:
            step.violation("lease", name, expected, actual)
        elif old:
            check_renewal(step, guests[name], old, output)
        if new:
            check_options(step, name, output)
        if "event deconfig" in output:
            reset.add(name)
    return reset


def check_renewal(step, guest, old, output):
    """After a signal udhcpc rebinds and gives up within seconds. Otherwise that takes as long as the lease says."""
    config, name, new = step.after.config, guest.name, guest.lease
    renumbered = (old.address, old.gateway) != (new.address, new.gateway)
    rebinds_soon = old.rebind and int(old.rebind, 16) <= REBIND_MAX_S
    ignored_nak = guest.was_sent_nak() and old.gateway != new.gateway  # udhcpc accepts one only from its old server
    expired = "lease lost" in output and not ignored_nak
    if expired or "broadcasting renew" in output and renumbered and not rebinds_soon:
        step.violation("lease", f"the renewal of {name} from {old}", "a reply", output.splitlines())
    elif "event nak" in output and old == new:
        step.violation("lease", f"the renewal of {name} from {old.address}", "ACK", "NAK")
    warned = step.announced.warns_of(name, f"busybox {guest.client.pid}")  # kar names a guest after its process
    if (renumbered or int(new.mtu) < int(old.mtu)) and not warned:
        step.violation("warning", f"{name} goes from {old} to {new}", "a warning that names it", "none")
    if old.gateway != new.gateway and inside(old.gateway, config.subnets(config.overlay(name))[4]):
        step.violation("lease", f"the gateway of {name}", old.gateway, new.gateway)


def check_names(step, guests):
    """Each guest asks its gateway for a port of its own tenant, or of the other one."""
    config, deadline = step.after.config, time.monotonic() + step.patience
    for name in step.after.guests:
        port = step.rng.choice([g for g in step.after.guests if g in step.announced.edited] or step.after.guests)
        if not guests[name].lease:
            continue
        question = f"{config.short_name(port)}.{config.short_name(config.router(name))}.internal"
        expected = config.address(port, 4) if config.router(port) == config.router(name) else "no address"
        while (actual := resolve(name, guests[name].lease.gateway, question)) != expected:
            if time.monotonic() > deadline:
                step.violation("name", f"{name} asks for {question}", expected, actual)
                break
            time.sleep(0.2)


def check_outside_names(step, guests):
    """A router relays the other names if it has an exit or name servers."""
    config, deadline = step.after.config, time.monotonic() + step.patience
    for name in step.after.guests:
        router = config.router(name)
        if not guests[name].lease or config.exit(router) == "none" and not config.get(router, "dns"):
            continue
        while (actual := resolve(name, guests[name].lease.gateway, resolver.NAME)) != resolver.ADDRESS:
            if time.monotonic() > deadline:
                step.violation("name", f"{name} asks for {resolver.NAME}", resolver.ADDRESS, actual)
                break
            time.sleep(0.2)
