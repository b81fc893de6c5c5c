"""The oracle "render": an edit of only new fields needs no full render, for whatever reason.

The configuration itself can prevent a scope, as with two tenants that have the same addresses. A dry run that only
changes the objects' descriptions shows these reasons. Those excuses come from kar itself, so a share of a run's
edits must need none.
"""
import re
from collections import Counter
from typing import Any

from cluster import Cluster
from config import KINDS, Config, role
from layout import LEASE_FIELDS, NODES
from values import SWITCH_FIELDS

Json = dict[str, Any]

FIRST_RELEASE = (0, 4)
EXEMPT = (
    "project.encrypt",  # as with overlay.encrypt, the nodes' WireGuard interface and its peers change
    # The settings for guests without a port have no incremental path.
    *(f"overlay.{field}" for field in LEASE_FIELDS), *(f"switch.{field}" for field in SWITCH_FIELDS),
)
# The routers that follow can have the first or the last exit of a node, which installs or removes rules.
EXCUSES = {f"project.{field}": {"shared_state"} for field in ("exit", "exit_nodes")}
LOAD = "busy"  # an edit can race with a dump of the kernel, but few do
BUSY_SHARE_MAX = 1 / 4
INCREMENTAL_SHARE_MIN = 1 / 3
RIVAL = "tenants"  # the edit can give an object the address or port of another tenant's
OWN_OBJECT = "kind"  # a node updates its own object some seconds after its addresses have changed
# A full render is repeated if it depends on live state, or if the dump after it shows more of the host: the first exit
# by the host saves the forwarding setting of each link, also of those that were added since the last dump.
REPEATS = ("live_state", "host")


def is_new(field: Json) -> bool:
    release = tuple(map(int, (field.get("since") or "0.1").split(".")))
    return release >= FIRST_RELEASE or any(map(is_new, field.get("fields", ())))


def reason_of(line: str) -> str:
    return str(re.findall(r'reason="(\w+)"', line)[0])


def full_renders(lines: set[str]) -> set[str]:
    return {line for line in lines if 'path="full"' in line}


def series_of(line: str) -> str:
    """Its node and stage."""
    return line.partition("reason=")[0]


class Renders:
    def __init__(self, cluster: Cluster, fields: dict[str, Json]) -> None:
        self.cluster = cluster
        self.new_fields = {name for name, field in fields.items()
                           if (is_new(field) or name.startswith("project.")) and name not in EXEMPT}
        self.docs: list[Json] = []
        self.excused: set[str] = set()
        self.baseline: set[str] = set()
        self.nodes: list[Any] = []  # their objects at the baseline
        self.checked = self.incremental = 0
        self.reasons: Counter[str] = Counter()  # the number of edits that had each

    def forget(self) -> None:
        self.docs = []

    def before_apply(self, config: Config, docs: list[Json]) -> None:
        if all(self._edits_only_new_fields(config, doc) for doc in docs):
            self.docs = docs
            if any(doc["kind"] == "project" or "project" in doc["spec"] for doc in docs):  # others follow
                self.docs = [{"op": "set", "kind": kind, "name": config.name(item)}
                             for kind in KINDS for item in config.roles[kind]]
            self.excused = self._reasons_of_any_edit().union(*(
                EXCUSES.get(f"{doc['kind']}.{field}", ()) for doc in docs for field in doc["spec"]))
            self.nodes = self._node_objects()
            self.baseline = self.cluster.renders()

    def check(self, step: Any) -> None:
        if not self.docs:
            return
        self.checked += 1
        renders = self.cluster.renders() - self.baseline
        lines = full_renders(renders)
        self.incremental += bool(renders) and not lines
        self.reasons.update({reason_of(line) for line in lines})
        if any(reason_of(line) == RIVAL for line in lines):
            self.excused |= {RIVAL} & self._reasons_of_any_edit()
        if lines and self._node_objects() != self.nodes:
            self.excused.add(OWN_OBJECT)
        deferred = self.excused | {LOAD}  # to check_shares
        repeats = {series_of(line) for line in lines if reason_of(line) in deferred}
        for line in sorted(lines):
            if reason_of(line) not in deferred and not (reason_of(line) in REPEATS and series_of(line) in repeats):
                step.violation("render", "the change", "an incremental render", line)

    def check_shares(self, step: Any) -> None:
        """After the last step."""
        least, most = int(self.checked * INCREMENTAL_SHARE_MIN), max(1, int(self.checked * BUSY_SHARE_MAX))
        if self.incremental < least:
            step.violation("render", f"{self.checked} edits", f"at least {least} incremental ones", self.summary())
        if self.reasons[LOAD] > most:
            step.violation("render", f"{self.checked} edits", f"at most {most} on a busy node", self.summary())

    def summary(self) -> str:
        return ", ".join([f"{self.incremental} incremental", *(f"{n} {why}" for why, n in self.reasons.most_common())])

    def _node_objects(self) -> list[Any]:
        return [o["spec"] for o in self.cluster.call(NODES[0], "object.list", kind="node")["objects"]]

    def _edits_only_new_fields(self, config: Config, doc: Json) -> bool:
        return doc.get("op") == "set" and doc.keys() == {"op", "kind", "name", "spec"} and all(
            f"{doc['kind']}.{field}" in self.new_fields or value == config.get(role(doc["name"]), field)
            for field, value in doc["spec"].items())

    def _reasons_of_any_edit(self) -> set[str]:
        before = self.cluster.renders()
        self.cluster.call(NODES[0], "change.plan", yes=True,
                          docs=[{**doc, "spec": {"description": "a dry run"}} for doc in self.docs])
        return {reason_of(line) for line in full_renders(self.cluster.renders() - before) if 'stage="preview"' in line}
