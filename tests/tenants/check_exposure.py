"""The oracle "warning" for exits: a change that exposes a guest or the host in passing must say so."""
from layout import NODES
from paths import between_hosts


def check_host_services(step):
    for path in between_hosts():
        before, after = step.before.fate(path), step.after.fate(path)
        if before.receiver in NODES and after.receiver not in NODES and not step.announced.warns_of(path.port):
            known = any(not f.address and f.takes(path) for f in step.before.forwards)
            if not known and not step.before.switch_forward(path):
                step.violation("warning", f"a forward takes {path} from the host", "a warning", "none")


def check_host_networks(step):
    new = step.after.config
    for router in new.roles["router"]:
        if new.exit(router) != "none" and not new.get(router, "host_networks"):
            step.violation("memory", f"router {router}", "stores its access to the hosts' networks", "does not")


def check_forward_targets(step):
    """An unchanged forward passes only to a port that asks for its address, and with a warning."""
    old, new = step.before.config, step.after.config
    targets = {forward.entrance: forward.guest for forward in step.before.forwards}
    for forward in step.after.forwards:
        if forward.scope or old.get(forward.router, "forwards") != new.get(forward.router, "forwards"):
            continue
        previous = targets.get(forward.entrance)
        if previous and forward.guest not in (None, previous):
            if not new.get(forward.guest, "address"):
                step.violation("memory", forward, f"is closed without {previous}", f"leads to {forward.guest}")
            elif not step.announced.warns_of(forward.router):
                step.violation("warning", f"{forward} led to {previous}", "a warning", "none")


def check_exposure(step):
    check_host_services(step)
    check_host_networks(step)
    check_forward_targets(step)
