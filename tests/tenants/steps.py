"""What the operator does. A step returns false, or raises Refused, if it has changed nothing."""
import json
import random

import hosts
from check_renders import Renders
from cluster import Refused, shell
from config import KINDS, role
from guest_values import GuestValues
from layout import (FIREWALLS, GUEST_SWITCH, GUESTS, NEIGHBOUR, NODES, OVERLAYS, PROJECTS, PROTOCOLS, ROUTERS, TAP,
                    prefix_behind)
from neighbour import NO_REFUSALS, Neighbour
from system import Stuck
from values import ANNOTATIONS, TAP_FIELDS, mutable_fields

ATTEMPTS = 25
INVALID_SHARE = 0.5  # of the edits that first try an invalid value, if their field has one
SWEEP_PERIOD, SWEEP_STRIDE = 3, 11  # every third step takes the schema's next field; the next seed continues there
WEIGHTS = {
    "router.forwards": 5, "router.exit": 2, "router.exit_nodes": 1, "router.nat": 1, "overlay.subnet": 3,
    "router.host_networks": 1, "overlay.router": 0.5, "port.switch": 0.5,
    "router.peers": 3, "router.peer_prefixes": 1, "router.announce": 1, "router.project": 3,
    "project.exit": 1, "project.exit_nodes": 0.5,
    "port.address": 2, "firewall.in": 5, "firewall.out": 2, "port.firewall": 3, "overlay.firewall": 1,
    "overlay.dhcp_range": 2, "overlay.static_leases": 2, "overlay.lease_s": 1, "overlay.leases_per_port": 1,
    "switch.forwards": 3, "switch.subnet": 1, "switch.nat": 1, "switch.nat_interfaces": 1, "switch.isolate": 1,
    "switch.reach_nodes": 1,
    "switch.firewall": 2, "toggle_switch": 2,
    "delete": 2, "reuse": 2, "rename": 3, "rename_node": 0.5, "migrate": 2, "move": 1, "undo": 2,
    "toggle_firewalls": 1, "restart_agent": 2, "restart_service": 1, "stop_agent": 1, "reload_host_firewall": 1,
}
ONLY_FOR_THE_OPERATOR = ("denied", "limit")


class Operator:
    def __init__(self, seed, cluster, guests):
        self.seed, self.cluster, self.guests = seed, cluster, guests
        kinds = cluster.call(NODES[0], "schema")["kinds"]
        self.fields = mutable_fields(kind for kind in kinds if kind["name"] in (*KINDS, "project", "switch"))
        self.weights = {name: weight for name, weight in WEIGHTS.items() if "." not in name or name in self.fields}
        self.edited, self.refused_invalid, self.history = set(), set(), []
        self.renders = Renders(cluster, self.fields)
        self.neighbour = Neighbour(seed, cluster)
        self.stopped = self.next_step = None
        self.rng = self.config = self.number = self.description = self.migrated = self.refusal = None

    def take_step(self, number, config, wanted=None):
        """`wanted` is a method of this class, a field, or a step of cases.py. Returns whether that was possible."""
        self.number, self.config, self.migrated = number, config, None
        if isinstance(wanted, tuple):
            self.rng = random.Random(f"{self.seed} {number}")
            self.renders.forget()
            return getattr(self, wanted[0])(*wanted[1:])
        if not wanted:
            wanted, self.next_step = self.next_step, None
        if not wanted and number % SWEEP_PERIOD == 0:
            settings = [name for name in self.fields if name.split(".")[1] not in ANNOTATIONS]
            sweep = random.Random(0).sample(settings, len(settings))
            wanted = sweep[(self.seed * SWEEP_STRIDE + number // SWEEP_PERIOD) % len(sweep)]
        for attempt in range(2 * ATTEMPTS):
            self.rng = random.Random(f"{self.seed} {number} {attempt}")
            self.renders.forget()
            [name] = [wanted] if wanted and attempt < ATTEMPTS else self.rng.choices(*zip(*self.weights.items()))
            try:
                if self.edit(name) if name in self.fields else getattr(self, name)():
                    return attempt < ATTEMPTS
            except Refused as refusal:
                if refusal.code in NO_REFUSALS or NEIGHBOUR in str(refusal):
                    raise
                if name == wanted:
                    self.refusal = refusal
        raise Stuck("every change is refused")

    def change(self, method, **params):
        change = self.cluster.change(self.rng.choice(NODES), method, **params)["change"]
        if change:
            self.history.append((self.number, change))
        return change

    def apply(self, docs, **params):
        self.description = json.dumps(docs).replace('"', "")
        if not docs:
            return False
        self.renders.before_apply(self.config, docs)
        projects = {self.config.get(role(doc["name"]), "project") for doc in docs}
        if len(projects) == 1 and None not in projects and not params and self.rng.random() < 0.7:
            try:
                return self.apply_in(projects.pop(), docs)
            except Refused as refusal:
                if refusal.code not in ONLY_FOR_THE_OPERATOR:
                    raise
        return self.change("change.apply", docs=docs, **params)

    def apply_in(self, project, docs):
        """The oracles need the kernel operations, which only the operator's plan has."""
        docs = [{**doc, "to": f"{project}.{doc['to']}"} if "to" in doc else doc for doc in docs]
        plan = self.cluster.call(NODES[0], "change.plan", docs=docs, yes=True)
        change = self.change("change.apply", project=project,
                             docs=json.loads(json.dumps(docs).replace(f'"{project}.', '"')))
        self.cluster.plans[:] = [plan]
        self.description = f"in {project}: {json.dumps(docs)}".replace('"', "")
        return change

    def force(self, docs):
        return self.apply(docs, force=True)

    def doc(self, op, item, **members):
        return {"op": op, "kind": self.config.objects[item]["kind"], "name": self.config.name(item), **members}

    def values(self, item):
        return GuestValues(self.rng, self.config, self.fields, item)

    def running_guest(self):
        return self.rng.choice([name for name, guest in self.guests.items() if guest.client] or [None])

    def other_node(self, port):
        return next(node for node in NODES if node != self.config.node(port))

    # --- the first steps ---

    def create_tenants(self):
        numbers = {"web": 1, "db": 2, "shop": self.rng.choice((1, 1, 3))}
        docs = [{"kind": "router", "name": router, "nodes": "all"} for router in ROUTERS]
        for overlay, router in OVERLAYS.items():
            subnets = [f"10.{numbers[overlay]}.1.0/24", f"fd00:{numbers[overlay]}::/64"]
            docs.append({"kind": "overlay", "name": overlay, "nodes": "all",
                         "spec": {"underlay": "eth1", "router": router, "subnet": subnets}})
        for guest, (overlay, node) in GUESTS.items():
            chosen = {"address": f"10.{numbers[overlay]}.1.11", "guest_mac": "52:54:00:00:00:11"}
            docs.append({"kind": "port", "name": guest, "nodes": [node],
                         "spec": {"switch": overlay, "type": "veth", **(chosen if node == NODES[0] else {})}})
            if guest == "bob" and "port.routes" in self.fields:
                docs[-1]["spec"]["routes"] = [prefix_behind(guest, family) for family in (4, 6)]
        self.apply([*docs, {"kind": "port", "name": TAP, "nodes": [NODES[0]], "spec": {"switch": "web"}}])
        self.description = f"create the tenants, shop with 10.{numbers['shop']}.1.0/24"
        return self.history.pop()

    def open_exits(self):
        specs = {router: self.values(router).edit("router.exit")[router] for router in ROUTERS}
        docs = [self.doc("set", router, spec=spec) for router, spec in specs.items()]
        return all(spec["exit"] != "none" for spec in specs.values()) and self.apply(docs)

    def serve_portless(self):
        """One overlay gets a range, and the switch is created with a forward."""
        overlay = self.rng.choice(self.config.roles["overlay"])
        docs = [self.doc("set", overlay, spec=self.values(overlay).edit("overlay.dhcp_range")[overlay])]
        return self.create_switch("switch.forwards", docs) and self.note_edit("overlay.dhcp_range", "switch.forwards")

    # --- changes of the configuration ---

    def create_switch(self, name=None, docs=()):
        values = self.values(GUEST_SWITCH)
        doc = values.new_switch()
        if name:
            values.edit(name)
        doc["spec"] = {field: value for field, value in doc["spec"].items() if value is not None}
        return (not name or name.split(".")[1] in doc["spec"]) and self.apply([doc, *docs])

    def toggle_switch(self):
        return self.force([self.doc("delete", GUEST_SWITCH)]) if GUEST_SWITCH in self.config else self.create_switch()

    def refuse(self, doc):
        """The next oracles show that the refusal has changed nothing."""
        self.description = f"invalid: {json.dumps(doc)}".replace('"', "")
        try:
            self.change("change.apply", docs=[doc])
        except Refused as refusal:
            if refusal.code not in NO_REFUSALS:
                return True
            raise Stuck(f"an invalid value is not refused, but fails: {refusal}") from refusal
        raise Stuck("an invalid value is accepted")

    def edit(self, name):
        kind, field = name.split(".")
        if kind == "switch" and GUEST_SWITCH not in self.config:
            return self.create_switch(name) and self.note_edit(name)
        items = [item for item in self.config.roles[kind] if (item == TAP) == (name in TAP_FIELDS)]
        if kind == "project":
            items = [project for project in items if self.config.members(project)] or items
        if not items:
            return False
        item = self.rng.choice(items)
        patches = self.values(item).edit(name)
        if self.rng.random() < INVALID_SHARE and (spec := self.values(item).invalid(name)):
            self.refuse(self.doc("set", item, spec=spec))
            self.refused_invalid.add(name)
        if patches[item][field] == self.config.get(item, field, self.fields[name].get("default")):
            return False
        if not self.apply([self.doc("set", target, spec=spec) for target, spec in patches.items()]):
            return False
        if name == "overlay.router" and not patches[item][field]:
            self.next_step = "undo_last"
        return self.note_edit(name)

    def note_edit(self, *names):
        self.edited.update(names)
        return True

    def toggle_firewalls(self):
        config = self.config
        users = [item for item in config.roles["port"] + config.roles["overlay"] if item != TAP]
        if config.roles["firewall"]:
            return self.apply([self.doc("set", user, spec={"firewall": None})
                               for user in (*users, GUEST_SWITCH) if config.get(user, "firewall")]
                              + [self.doc("delete", firewall) for firewall in config.roles["firewall"]])
        docs = []
        for firewall, user in zip(FIREWALLS, self.rng.sample(users, len(FIREWALLS))):
            rules = [self.values(firewall).type_struct(self.fields["firewall.in"]) for _ in range(2)]
            docs += [{"kind": "firewall", "name": firewall, "spec": {"in": rules}},
                     self.doc("set", user, spec={"firewall": firewall})]
        return self.apply(docs)

    def allow_protocols(self):
        """One firewall guards all guests, and allows each one's IP protocol."""
        config = self.config
        users = [item for item in config.roles["port"] + config.roles["overlay"] if item != TAP]
        rules = {"in": [{"protocol": list(PROTOCOLS.values())}], "out": None}
        return self.apply([self.doc("set", FIREWALLS[0], spec=rules), *(
            self.doc("set", user, spec={"firewall": config.name(FIREWALLS[0]) if user in GUESTS else None})
            for user in users)])

    def except_guests(self):
        """After allow_protocols: one guest loses its open flows, and another one's address gets no packets."""
        sender, receiver = ([address for family in (4, 6) if (address := self.config.address(guest, family))]
                            for guest in self.rng.sample(list(GUESTS), 2))
        rules = {"in": [{"protocol": list(PROTOCOLS.values()), "except": sender}], "out": [{"except": receiver}]}
        return self.apply([self.doc("set", FIREWALLS[0], spec=rules)])

    def adopt_all(self):
        project, owners = PROJECTS[0], (*ROUTERS, *self.config.roles["firewall"])
        return self.apply([self.doc("set", project, spec=self.values(project).settings_like(ROUTERS[0])),
                           *(self.doc("set", item, spec={"project": project}) for item in owners),
                           *(self.doc("set", item, spec={"firewall": None}) for item in self.config.roles["switch"])])

    def rename_in_project(self):
        item = self.rng.choice([item for project in PROJECTS for item in self.config.members(project)])
        return self.apply_in(self.config.get(item, "project"), [self.doc("set", item, to=f"{item}-{self.number}")])

    def delete(self):
        """A port, an overlay or a tenant. The next step restores it."""
        config = self.config
        item = self.rng.choice(config.roles[self.rng.choice(("port", "port", "overlay", "router"))])
        overlays = config.overlays(item)
        ports = [port for port in config.roles["port"] if config.overlay(port) in (item, *overlays)]
        self.force([self.doc("delete", doomed) for doomed in (*ports, *overlays, item)])
        self.next_step = "undo_last"
        return True

    def reuse(self):
        """A guest's address passes to its neighbour, or to a new port of its name."""
        config, guest = self.config, self.running_guest()
        if not guest:
            return False
        heir = self.rng.choice([port for port in GUESTS if config.overlay(port) == config.overlay(guest)])
        address, spec = {"address": config.address(guest, 4)}, {"switch": config.get(guest, "switch"), "type": "veth"}
        docs = [self.doc("delete", guest), self.doc("create", guest, spec=spec,
                                                    nodes=[config.name(self.rng.choice(NODES))])]
        if heir == guest:
            spec.update(address)
        else:
            docs.append(self.doc("set", heir, spec=address))
        return self.force(docs)

    def rename(self):
        item = self.rng.choice(self.config.roles[self.rng.choice((*KINDS, "switch"))] or [None])
        tail = "-with-a-long-name" if self.number % 2 else ""
        return item and self.apply([self.doc("set", item, to=f"{item}-{self.number}{tail}")])

    def rename_node(self):
        name = self.config.name(self.rng.choice(NODES))
        self.description = f"rename the node {name}"
        return self.cluster.call(NODES[0], "node.rename", name=name, to=f"{role(name)}-{self.number}")

    def move(self):
        guest = self.running_guest()
        return guest and self.apply([self.doc("set", guest, nodes=[self.config.name(self.other_node(guest))])])

    def migrate(self, guest=None):
        guest = guest or self.running_guest()
        if not guest:
            return False
        node = self.other_node(guest)
        self.description = f"migrate {guest} to {node}"
        params = {"name": self.config.name(guest), "to": self.config.name(node)}
        warnings = self.cluster.change(node, "port.move", wait=False, **params)["warnings"]
        self.cluster.plans.append({"docs": [params], "nodes": [],  # a move reports no plan
                                   "warnings": [w for w in warnings if w.get("detail") == "advisory"]})
        self.guests[guest].migrate(self.config, node)
        self.migrated = guest
        try:
            return self.cluster.change(node, "port.move", **params)
        except Refused as refusal:
            raise Stuck(f"the move cannot be completed: {refusal}") from refusal

    def undo(self, depth=3):
        if not self.history:
            return False
        entry = number, change = self.rng.choice(self.history[-depth:])
        self.description = f"undo step {number}"
        if not self.change("change.undo", change=change):
            return False
        self.history.pop()
        self.history.remove(entry)
        return True

    def undo_last(self):
        return self.undo(depth=1)

    def let_neighbour_act(self):
        self.description = "the neighbour"
        self.description = self.neighbour.act(self.rng, self.config)
        self.cluster.plans.clear()
        return True

    # --- events on a host ---

    def on_a_node(self, description, node=None):
        node = node or self.rng.choice(NODES)
        self.description = f"{description} on {node}"
        return node

    def restart_agent(self, node=None, how=None):
        how = how or self.rng.choice(("stop", "kill"))
        node = self.on_a_node(f"{how} and start kard", node)
        shell(f"agent_{how}", node)
        self.cluster.start_agent(node)
        return True

    def restart_service(self):
        shell("service_restart", self.on_a_node("restart kard-guest"))
        return True

    def stop_agent(self, node=None):
        self.stopped, self.next_step = self.on_a_node("stop kard and restart kard-guest", node), "start_agent"
        shell("agent_stop", self.stopped)
        shell("service_restart", self.stopped)
        return True

    def start_agent(self):
        self.description = f"start kard on {self.stopped}"
        self.cluster.start_agent(self.stopped)
        self.stopped = None
        return True

    def reload_host_firewall(self, node=None):
        hosts.load_firewall(self.on_a_node("flush the ruleset and load the host's own", node))
        return True
