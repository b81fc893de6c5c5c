"""Runs karctl for a module, and turns its JSON into results, warnings and failures."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Any, NoReturn

from ansible.module_utils.basic import AnsibleModule

if TYPE_CHECKING:
    Json = dict[str, Any]

REMOTE_OPTIONS: Json = {
    "server": {"type": "list", "elements": "str"},
    "token": {"type": "str", "no_log": True},
    "token_file": {"type": "path", "no_log": False},
    "ca_file": {"type": "path"},
}


def sentence(error: Json) -> str:
    """An error, a warning or the reason of a state, on one line."""
    labels = {"where": "at", "why": "why", "fix": "fix"}
    parts = [f"{label}: {error[key]}" for key, label in labels.items() if error.get(key)]
    return "; ".join([error.get("what", "unknown error"), *parts])


def options(values: Json) -> list[str]:
    """karctl's options for those values that are set. The = keeps a value from being read as an option."""
    return [f"--{name}" if value is True else f"--{name}={value}" for name, value in values.items() if value]


def decode(text: str) -> Any:
    try:
        return json.loads(text)
    except ValueError:
        return None


def error_of(stderr: str) -> Json:
    """Warnings in plain text may precede the JSON."""
    start = ("\n" + stderr).find("\n{")
    answer = decode(stderr[start:]) if start >= 0 else None
    if isinstance(answer, dict) and isinstance(answer.get("error"), dict):
        return dict(answer["error"])
    return {"code": "internal", "what": stderr.strip() or "karctl printed no result"}


class Karctl:
    """A module's arguments, and its connection to kard."""

    def __init__(self, spec: Json, remote: bool = False, exclusive: list[list[str]] | None = None, **rules: Any):
        self.module = AnsibleModule(
            argument_spec={**spec, "socket": {"type": "path"}, **(REMOTE_OPTIONS if remote else {})},
            mutually_exclusive=(exclusive or []) + ([["socket", "server"], ["token", "token_file"]] if remote else []),
            supports_check_mode=True,
            **rules,
        )
        self.params: Json = self.module.params
        self.check_mode: bool = self.module.check_mode
        self.path: str | None = self.module.get_bin_path("karctl")
        self.line_name = "line"  # what a line of karctl's input is to the user
        self._connection = options({"socket": self.params["socket"], "project": self.params.get("project")})
        self._environment: dict[str, str] = {}
        if remote:
            self._connection += options({
                "server": ",".join(self.params["server"] or []),
                "token-file": self.params["token_file"],
                "ca-file": self.params["ca_file"],
            })
            if self.params["token"]:
                self._environment = {"KAR_TOKEN": self.params["token"], "KAR_TOKEN_FILE": ""}

    def attempt(self, arguments: list[str], stdin: str = "") -> tuple[Any, Json | None]:
        """The result or the error. A result counts whatever the exit status is, as that of a degraded cluster."""
        if not self.path:
            self.fail("karctl is not installed on the host that runs this task")
        _, stdout, stderr = self.module.run_command(
            [self.path, *self._connection, "--output=json", *arguments],
            data=stdin or None,
            environ_update=self._environment,
            expand_user_and_vars=False,
        )
        result = decode(stdout)
        if result is None:
            return None, error_of(stderr)
        for line in stderr.splitlines():
            if line.startswith("warning: "):
                self.warn(line.partition(" ")[2])
        return result, None

    def run(self, arguments: list[str], stdin: str = "") -> Any:
        """The result. An error ends the module."""
        result, error = self.attempt(arguments, stdin)
        if error:
            self.refuse(error)
        return result

    def warn(self, text: str) -> None:
        self.module.warn(text)

    def warn_of(self, result: Json) -> None:
        """Passes on the warnings and risks of a change or its plan."""
        for warning in result.get("warnings", []):
            self.warn(sentence(warning))
        for risk in result.get("risks", []):
            self.warn(f"risk: {risk['text']}")

    def refuse(self, error: Json) -> NoReturn:
        lines = [sentence(each) for each in error.get("errors", [error]) + error.get("warnings", [])]
        if error.get("code") == "confirm-needed":
            lines.append("to accept this, set accept_warnings: true")
        message = "\n".join(dict.fromkeys(lines))
        self.fail(message.replace("at: standard input:", f"at: {self.line_name} "), error=error)

    def fail(self, message: str, **result: Any) -> NoReturn:
        self.module.fail_json(msg=message, **result)
        raise AssertionError("fail_json exits")

    def exit(self, changed: bool, **result: Any) -> NoReturn:
        self.module.exit_json(changed=changed, **result)
        raise AssertionError("exit_json exits")
