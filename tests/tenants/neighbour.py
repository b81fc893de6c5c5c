"""A careless tenant with a project's API token, and the oracle "neighbour".

It draws values up to its quotas, and takes its addresses and names from everything else in the lab. Its objects are
hidden from the model, so the other oracles expect that nothing changes when it acts.
"""
import http.client
import ipaddress
import json
import random
import re
from typing import Any

import layout
from cluster import CHANGE, Cluster, Refused
from config import KINDS, Config
from layout import EXIT_SWITCH, NEIGHBOUR, NODES, public
from system import TIMEOUT_S, Stuck, entered

Json = dict[str, Any]

CHANGES, ATTEMPTS = 4, 40  # of one step
ACTIONS = ("create", "create", "edit", "edit", "rename", "delete")
HOST_PORTS = range(20000, 20100)
# Emulation makes ports slow; the other quotas are the defaults.
PROJECT = {"underlay": "eth1", "quota": {"ports": 24, "overlays": 6}, "changes_per_minute": 100000}
EXITS = ({"exit": "host", "host_ports": [f"{HOST_PORTS[0]}-{HOST_PORTS[-1]}"]},
         {"exit": EXIT_SWITCH, "exit_nodes": list(NODES), "addresses": [f"{public(4, 200)}/29"],
          "gateway": [f"{public(4, 254)}/24"]})
INTERFACES = ("lo", "eth0", "eth1", "eth2", "eth3", "natbr", "fwbr", "old0")
NO_REFUSALS = ("internal", "kernel", "timeout", "io")
IP_TEXT = re.compile(r"(?<![\w:.])(?:\d+\.\d+\.\d+\.\d+|[0-9a-f]{4}:[0-9a-f:]*:[0-9a-f:]*)")
MAC_TEXT = re.compile(r"\b(?:[0-9a-f]{2}:){5}[0-9a-f]{2}\b")


class Draw:
    """The documents of one change."""

    def __init__(self, rng: random.Random, schema: dict[str, list[Json]], lab: list[Json], own: list[Json]) -> None:
        self.rng, self.schema, self.own = rng, schema, own
        text = json.dumps(lab) + repr({name: value for name, value in vars(layout).items() if name.isupper()})
        self.addresses, self.macs = sorted(set(IP_TEXT.findall(text))), sorted(set(MAC_TEXT.findall(text)))
        self.names = sorted({*INTERFACES, *(item["name"] for item in lab)})
        [self.exit] = (item["spec"]["exit"] for item in own if item["kind"] == "project")
        self.nodes = [item["name"] for item in lab if item["kind"] == "node"]

    def own_names(self, *kinds: str) -> list[str]:
        return [item["name"] for item in self.own if item["kind"] in kinds]

    def size(self, most: int) -> int:
        return self.rng.randint(1, self.rng.choice((2, 2, min(8, most), most)))

    def address(self, family: int = 0) -> str:
        return self.rng.choice([a for a in self.addresses if family in (0, ipaddress.ip_address(a).version)])

    def network(self, family: int = 0, lengths: tuple[int, ...] = (8, 16, 24, 24, 30, 32)) -> str:
        address = self.address(family)
        return str(ipaddress.ip_network((address, 64 if ":" in address else self.rng.choice(lengths)), strict=False))

    def port(self) -> int:
        return self.rng.choice((22, 53, 67, 4789, 8747, *layout.SERVICES, *layout.FORWARDED))

    def name(self, *kinds: str) -> str:
        """Mostly of an object of its own."""
        own = self.own_names(*kinds)
        return self.rng.choice(own if own and self.rng.random() < 0.9 else self.names)

    def forward(self) -> Json:
        service = {self.rng.choice(("tcp", "udp")): self.port()}
        kind = self.rng.choice(("balancer", "balancer", "balancer", self.exit))
        if kind == "balancer":
            address = self.address()
            target = self.rng.choice((self.name("port"), self.address(ipaddress.ip_address(address).version)))
            return {"address": address, **service, "scope": "inside", "targets": [target]}
        if kind == "host":
            return {self.rng.choice(("tcp", "udp")): self.rng.choice(HOST_PORTS), "to": self.name("port")}
        return {"address": public(4, self.rng.randrange(200, 208)), "to": self.name("port")}

    def rule(self, side: str) -> Json:
        peers = sorted({self.network() for _ in range(self.size(8))})
        return {self.rng.choice(("tcp", "udp")): [self.port()], side: peers}

    def value(self, field: Json) -> Any:
        """Of any field that the project may set."""
        rng, name = self.rng, field["name"]
        if name == "forwards":
            entries = [self.forward() for _ in range(rng.randint(1, 120))]
            return list({entry.get("address"): entry for entry in entries}.values())
        if name in ("in", "out"):
            return [self.rule("from" if name == "in" else "to") for _ in range(self.size(100))]
        draw = {
            "bool": lambda: rng.random() < 0.5,
            "integer": lambda: rng.choice((field.get("min", 0), field.get("max", 1))),
            "enum": lambda: rng.choice(field["choices"]),
            "mac": lambda: rng.choice(self.macs),
            "ip": self.address,
            "prefix": lambda: f"{self.address(4)}/24",
            "network": self.network,
            "subnet": lambda: rng.choice(("auto", self.network(4, (8, 16, 24, 24)), self.network(6))),
            "ref": lambda: rng.choice([self.name(*field.get("refers", ())), *field.get("choices", ())]),
            "struct": lambda: {member["name"]: self.value(member) for member in field["fields"]},
        }.get(field["type"], lambda: rng.choice(self.names))
        if field.get("map"):
            return {"env": draw()}
        values = [draw() for _ in range(1 if field["type"] == "subnet" else self.size(4))]
        return values if field.get("list") else values[0]

    def create(self, kind: str) -> Json:
        spec: Json = {}
        if kind == "overlay":
            spec = {"router": self.name("router"), "subnet": [self.network(4, (16, 24, 24)), self.network(6)]}
        elif kind == "port":
            spec = {"switch": self.name("overlay"), "type": self.rng.choice(("tap", "veth"))}
        doc = {"op": "create", "kind": kind, "name": self.rng.choice(self.names).replace(".", "-"), "spec": spec}
        return {**doc, "nodes": [self.rng.choice(self.nodes)]} if kind == "port" else doc

    def documents(self, action: str) -> list[Json]:
        rng = self.rng
        missing = [kind for kind in KINDS if not self.own_names(kind)]
        if missing or action == "create":
            kind = missing[0] if missing else rng.choice(KINDS)
            return list({doc["name"]: doc for doc in (self.create(kind) for _ in range(self.size(8)))}.values())
        routers = {item["spec"]["router"] for item in self.own if item["kind"] == "overlay"}
        item = rng.choice([item for item in self.own if item["kind"] in KINDS and (
            action != "forward" or item["kind"] == "router" and item["name"] in routers)])
        doc = {"op": "delete" if action == "delete" else "set", "kind": item["kind"], "name": item["name"]}
        if action == "rename":
            doc["to"] = rng.choice(self.names).replace(".", "-")
        elif action != "delete":
            field = rng.choice([f for f in self.schema[item["kind"]] if action == "edit" or f["name"] == "forwards"])
            doc["spec"] = {field["name"]: self.value(field)}
        return [doc]


def drop_refused_forwards(doc: Json, refusal: Refused) -> bool:
    """Returns whether that has removed some, and left others."""
    refused = {int(found[1]) for at in refusal.places if (found := re.match(r"/docs/0/spec/forwards/(\d+)", at))}
    if not refused or "forwards" not in doc.get("spec", {}):  # a port's rename edits forwards too
        return False
    doc["spec"]["forwards"] = [entry for i, entry in enumerate(doc["spec"]["forwards"]) if i not in refused]
    return bool(doc["spec"]["forwards"])


class Neighbour:
    def __init__(self, seed: int, cluster: Cluster) -> None:
        self.seed, self.cluster, self.token = seed, cluster, ""
        self.schema: dict[str, list[Json]] = {}
        self.accepted = self.refused = 0

    def _move_in(self, config: Config) -> None:
        spec = {**PROJECT, **random.Random(self.seed).choice(EXITS)}
        if "exit_nodes" in spec:
            spec["exit_nodes"] = [config.name(node) for node in NODES]
        self.cluster.change(NODES[0], "change.apply", docs=[{"kind": "project", "name": NEIGHBOUR, "spec": spec}])
        created = self.cluster.call(NODES[0], "api_token.create", name="ci", project=NEIGHBOUR, role="write")
        self.token = created["token"]
        self.cluster.settle()
        self.schema = {kind["name"]: [field for field in kind["fields"] if not field.get("read_only")]
                       for kind in self._call(NODES[0], "schema")["kinds"]}

    def _call(self, node: str, method: str, /, **params: Any) -> Any:
        connection = http.client.HTTPConnection("127.0.0.1", 8748, timeout=2 * TIMEOUT_S)
        with entered(node):
            connection.connect()
        try:
            connection.request("POST", "/api", json.dumps({"id": 1, "method": method, "params": params}),
                               {"Authorization": f"Bearer {self.token}", "Content-Type": "application/json"})
            reply = json.loads(connection.getresponse().read().splitlines()[-1])
        finally:
            connection.close()
        if "error" in reply:
            raise Refused(reply["error"])
        return reply["result"]

    def act(self, rng: random.Random, config: Config) -> str:
        """Makes some changes, and returns their description."""
        if not self.token:
            self._move_in(config)
        lab = [item for item in self.cluster.call(NODES[0], "object.list")["objects"] if NEIGHBOUR not in item["name"]]
        done: list[list[Json]] = []
        own = None
        for _ in range(ATTEMPTS):
            if own is None:
                own = self._call(NODES[0], "object.list")["objects"]
            docs = Draw(rng, self.schema, lab, own).documents(rng.choice(ACTIONS) if done else "forward")
            if self._apply(rng.choice(NODES), docs):
                done.append(docs)
                own = None
            if len(done) == CHANGES:
                break
        return f"the neighbour: {json.dumps(done)}".replace('"', "")

    def _apply(self, node: str, docs: list[Json]) -> bool:
        try:
            result = self._call(node, "change.apply", docs=docs, yes=True, timeout_ms=CHANGE["timeout_ms"])
        except Refused as refusal:
            if refusal.code in NO_REFUSALS:
                raise Stuck(f"{refusal}, for the neighbour's {json.dumps(docs)}") from refusal
            self.refused += 1
            return drop_refused_forwards(docs[0], refusal) and self._apply(node, docs)
        if result["timed_out"]:
            raise Stuck(f"the neighbour's change timed out: {json.dumps(docs)}: {result['nodes']}")
        self.accepted += 1
        return bool(result["change"])


def check_bystanders(step: Any, cluster: Cluster) -> None:
    """After the neighbour's step all other objects have the state that they had, and can be edited."""
    old, new = step.before.config, step.after.config
    for name, item in new.objects.items():
        for node, status in item["status"].items():
            if status["state"] != "active" and old.objects[name]["status"].get(node, {}).get("state") == "active":
                step.violation("neighbour", f"{name} on {node}", "active", status)
    docs = [{"op": "set", "kind": kind, "name": new.name(item), "spec": {"description": "a dry run"}}
            for kind in KINDS for item in new.roles[kind]]
    try:
        cluster.call(NODES[0], "change.plan", docs=docs, yes=True)
    except Refused as refusal:
        step.violation("neighbour", "an edit of the other tenants", "accepted", refusal)
