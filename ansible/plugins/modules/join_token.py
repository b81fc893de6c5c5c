"""kar.net.join_token: creates or revokes a join token."""

from __future__ import annotations

from ..module_utils.karctl import Karctl, options

DOCUMENTATION = """
module: join_token
short_description: Create or revoke a join token of a kar cluster
description: Each run creates another token. The result has its secret, so give the task C(no_log).
author: The kar project
options:
  expires:
    description: How long the token is valid, such as C(10m). The default is a day.
    type: str
  uses:
    description: How many nodes can join with the token.
    type: int
    default: 1
  revoke:
    description: Revoke the token with this ID instead, unless it is used up, expired or revoked.
    type: str
extends_documentation_fragment:
  - kar.net.connection
"""

EXAMPLES = """
- name: Create a token for a rack
  kar.net.join_token:
    uses: 40
  register: rack
  no_log: true
"""

RETURN = """
token:
  description: The token for C(kar.net.join).
  type: str
  returned: if one was created
id:
  description: Its ID, which is no secret.
  type: str
  returned: if one was created
"""


def main() -> None:
    karctl = Karctl({"expires": {"type": "str"}, "uses": {"type": "int", "default": 1}, "revoke": {"type": "str"}})
    params = karctl.params
    if params["revoke"] is not None:
        tokens = karctl.run(["token", "list"])
        valid = any(each["id"] == params["revoke"] and each["state"] == "open" for each in tokens)
        if valid and not karctl.check_mode:
            karctl.run(["token", "revoke", params["revoke"]])
        karctl.exit(valid)
    if karctl.check_mode:
        karctl.exit(True)
    result = karctl.run(["token", "create", *options({"expires": params["expires"], "uses": str(params["uses"])})])
    karctl.exit(True, token=result["token"], id=result["id"])


if __name__ == "__main__":
    main()
