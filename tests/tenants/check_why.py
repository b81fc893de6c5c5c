"""The oracle "truth": the verdict of `karctl why` against what has happened to the packet."""
import time

from cluster import Refused
from config import family_of
from layout import BEHIND, FAR, GUESTS, NODES
from model import LOST_OUTSIDE

SAMPLE = 4  # paths of each class in a step; a trace costs as much as ten probes


def ask(cluster, node, config, path):
    family = family_of(path.address)
    source = FAR[family] if path.sender == "far" else config.name(path.sender)
    if path.behind:
        source += f"@{BEHIND[path.sender][family]}"
    name, number = ("protocol", path.protocol) if isinstance(path.protocol, int) else (path.protocol, path.port)
    service = name + ("6" if family == 6 else "") + (f"/{number}" if number else "")
    try:
        trace = cluster.call(node, "trace", **{"from": source, "to": path.address, "port": service})
    except Refused as refusal:
        if refusal.code != "usage" or path.sender != "far":
            raise
        return "unknown", str(refusal)  # both tenants have that address
    broken = trace["steps"][trace["broken"]] if "broken" in trace else {}
    return trace["verdict"], broken.get("reason", {}).get("what") or broken.get("unchecked", "")


def true_verdicts(model, path, arrives):
    """`unknown` is true only for a packet that leaves its tenant."""
    config = model.config
    router = config.router(path.sender)
    internal = path.sender in GUESTS and (config.owner(router, path.address) or config.next_hop(router, path.address))
    return ["passes" if arrives else "dropped"] + ([] if internal else ["unknown"])


def check_why(step, cluster, arrivals, reported):
    """Samples the paths that contradict the model, those that the step has changed, and the others."""
    wrong, changed, others = [], [], []
    for path, arrives in arrivals.items():
        fate = step.after.fate(path)
        if path.sender in (*GUESTS, "far") and fate != LOST_OUTSIDE and fate.receiver not in NODES:
            if path not in reported and not fate.optional:
                is_wrong = arrives != bool(fate.receiver)
                (wrong if is_wrong else changed if fate != step.before.fate(path) else others).append(path)
    deadline = time.monotonic() + step.patience
    for group in (wrong, changed, others):
        for path in step.rng.sample(group, min(SAMPLE, len(group))):
            node, expected = step.rng.choice(NODES), true_verdicts(step.after, path, arrivals[path])
            while (answer := ask(cluster, node, step.after.config, path))[0] not in expected:
                if time.monotonic() > deadline:
                    step.violation("truth", f"why {path} on {node}", expected[0], ": ".join(filter(None, answer)))
                    reported.update(wrong, [path])
                    break
                time.sleep(0.5)
