"""kar.net.info: reads objects."""

from __future__ import annotations

import re

from ..module_utils.karctl import Karctl, options

DOCUMENTATION = """
module: info
short_description: Read objects of a kar cluster
description: Returns the objects of one kind, with their states. An object that does not exist is no error.
author: The kar project
options:
  kind:
    description:
      - The kind, such as C(overlay), C(port) or C(node).
      - C(nic) returns the interfaces of one node, as C(karctl nic list) does. It and C(cluster) ignore I(current).
    type: str
    required: true
  name:
    description: Only objects of this name. Several nodes may each have one.
    type: str
  node:
    description: Only objects that are configured on this node.
    type: str
  where:
    description: Only objects whose fields have or contain these values, written as in karctl's options.
    type: dict
  selector:
    description: Only objects whose labels match, such as C(env=prod,tier!=db).
    type: str
  project:
    description: Act within this project, with its names and rights. A project's API token needs no such option.
    type: str
  current:
    description: First get all acknowledged changes, and fail if the node is cut off from the cluster.
    type: bool
    default: true
extends_documentation_fragment:
  - kar.net.connection
  - kar.net.connection.remote
"""

EXAMPLES = """
- name: Read the ports of an overlay
  kar.net.info:
    kind: port
    where: {switch: web}
  register: ports

- name: Show their guests' addresses
  ansible.builtin.debug:
    msg: "{{ ports.objects | map(attribute='guest.ipv4') }}"
"""

RETURN = """
objects:
  description: The objects, as C(karctl KIND list -o json) prints them.
  type: list
  elements: dict
  returned: success
"""


def main() -> None:
    karctl = Karctl(
        {
            "kind": {"type": "str", "required": True},
            "name": {"type": "str"},
            "node": {"type": "str"},
            "where": {"type": "dict"},
            "selector": {"type": "str"},
            "project": {"type": "str"},
            "current": {"type": "bool", "default": True},
        },
        remote=True,
    )
    kind, name = karctl.params["kind"], karctl.params["name"]
    if not re.fullmatch("[a-z]+", kind):
        karctl.fail(f"there is no kind {kind}; karctl explain lists the kinds")
    given = {key: karctl.params[key] for key in ("node", "selector")}
    arguments = options({**given, "current": karctl.params["current"] and kind != "nic"})
    for field, value in (karctl.params["where"] or {}).items():
        arguments.append(f"--where={field}={str(value).lower() if isinstance(value, bool) else value}")
    objects = [karctl.run([kind, "show"])] if kind == "cluster" else karctl.run([kind, "list", *arguments])
    karctl.exit(False, objects=[each for each in objects if name in (None, each.get("name"))])


if __name__ == "__main__":
    main()
