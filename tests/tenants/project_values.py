"""Adds the values for projects, and for the adoption of routers, to those of option_values.py."""
from typing import Any

from layout import EXIT_SWITCH, GATEWAY_HOSTS, PREFIX_LENGTH, PROJECTS, ROUTERS, public
from option_values import OptionValues

Spec = dict[str, Any]
OF_EXIT = ("exit_nodes", "addresses", "gateway", "host_ports")


def outside_addresses(first: int) -> list[str]:
    """The routers' own addresses, and the floating ones."""
    return [f"{public(4, first)}/27", f"{public(4, 96)}/28", f"{public(6, 0)}/112"]


def with_length(gateways: list[str]) -> list[str]:
    return [f"{gateway}/{PREFIX_LENGTH[6 if ':' in gateway else 4]}" for gateway in gateways]


class ProjectValues(OptionValues):
    def settings_like(self, router: str) -> Spec:
        """With these, the router follows the project."""
        kind = self.config.exit(router)
        spec = {**dict.fromkeys(OF_EXIT), "exit": kind, "exit_nodes": self.config.get(router, "exit_nodes")}
        if kind == EXIT_SWITCH:
            spec.update(addresses=outside_addresses(0), gateway=with_length(self.config.get(router, "gateway", [])))
        elif kind == "host":
            spec["host_ports"] = ["1024-9999"]
        return spec

    def router_project(self) -> str | None:
        """The other tenant and the firewalls often come along, because they name each other."""
        current = self.get("project")
        project = None if current and self.chance(0.7) else self.rng.choice([p for p in PROJECTS if p != current])
        if self.chance(0.5):
            for item in (*ROUTERS, *self.config.roles["firewall"]):
                self.patches.setdefault(item, {})["project"] = project
        if project and not self.config.members(project):
            self.patches[project] = self.settings_like(self.item)
        return project

    def set_project_exit(self, kind: str) -> str:
        """The forwards of the routers that follow may not suit the new exit."""
        for router in self.config.members(self.item):
            if self.config.get(router, "forwards") and self.config.exit(router) == self.config.exit(self.item) != kind:
                self.patches.setdefault(router, {})["forwards"] = None
        self.patch.update(dict.fromkeys(OF_EXIT), exit=kind)
        if kind == EXIT_SWITCH or kind == "host" and self.chance(0.4):
            self.patch["exit_nodes"] = self.of_field(self.fields["project.exit_nodes"])
        if kind == EXIT_SWITCH:
            self.patch.update(addresses=self.project_addresses(), gateway=self.project_gateway())
        return kind

    def require_project_exit(self, *kinds: str) -> None:
        if self.get("exit") not in kinds:
            self.set_project_exit(self.rng.choice(kinds))

    def project_exit(self) -> str:
        return self.set_project_exit(self.rng.choice(("none", "host", "host", EXIT_SWITCH, EXIT_SWITCH)))

    def project_exit_nodes(self) -> Any:
        self.require_project_exit("host", EXIT_SWITCH)
        return self.of_field(self.fields["project.exit_nodes"])

    def project_addresses(self) -> list[str]:
        self.require_project_exit(EXIT_SWITCH)
        return outside_addresses(self.rng.choice((0, 32)))

    def project_gateway(self) -> list[str]:
        self.require_project_exit(EXIT_SWITCH)
        return with_length([public(family, self.rng.choice(GATEWAY_HOSTS)) for family in (4, 6)])

    def project_host_ports(self) -> list[str]:
        self.require_project_exit("host")
        return [f"1024-{self.rng.randint(8000, 9999)}"]

    def project_underlay(self) -> str:
        return "eth2" if self.get("underlay") == "eth1" else "eth1"

    def project_encrypt(self) -> bool:
        for overlay in self.config.roles["overlay"]:
            if self.config.get(overlay, "project") == self.config.name(self.item):
                self.prepare_encryption(overlay)
        for router in self.config.members(self.item):  # a peer outside the project would not follow
            if self.config.get(router, "peers"):
                self.patches.setdefault(router, {})["peers"] = None
        return not self.get("encrypt")

    def project_quota(self) -> dict[str, int]:
        return {self.rng.choice(("ports", "rules", "forwards", "routes")): self.rng.randrange(10)}

    def project_rate_mbit(self) -> int | None:
        return None if self.get("rate_mbit") else 1000
