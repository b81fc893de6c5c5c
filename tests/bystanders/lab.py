"""The lab of tests/netns/hosts.sh."""
import json
import os
import subprocess
from pathlib import Path

import system

SOURCE = Path(__file__).resolve().parents[2]
SLOWNESS = 6 if "KAR_MAY_TRACE" in os.environ else 1  # in the emulated VM


class Lab:
    def __init__(self, folder):
        self.folder = folder

    def __call__(self, *words):
        """A verb of lab/lab."""
        system.forget_namespaces()
        done = subprocess.run(["bash", SOURCE / "lab/lib/lab_inside.sh", self.folder, *map(str, words)],
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        if done.returncode:
            raise system.Stuck(f"lab {' '.join(map(str, words))}: {done.stdout}{done.stderr}")

    def start(self, place, *argv):
        keepers = dict(line.split()[:2] for line in Path(self.folder, "places").read_text().splitlines())
        path = f"{Path(os.environ['KARCTL']).parent}:{os.environ['PATH']}"
        return subprocess.Popen(["nsenter", "--target", keepers[place], "--mount", "--net", "--uts", "--", *argv],
                                env={**os.environ, "KARD_ROOT": f"{self.folder}/{place}", "PATH": path}, text=True,
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def attempt(self, place, script):
        process = self.start(place, "bash", "-ec", script)
        output = process.communicate()[0]
        return process.returncode, output

    def shell(self, place, script):
        code, output = self.attempt(place, script)
        if code:
            raise system.Stuck(f"{script}: {output}")
        return output

    def append(self, path, lines):
        self.shell("n1", f"cat >>{path} <<'END'\n" + "\n".join(lines) + "\nEND")

    def ask(self, *words):
        """The exit status and the result of karctl on n1."""
        done = subprocess.run([os.environ["KARCTL"], "--socket", f"{self.folder}/n1/run/kard/kard.sock", *words,
                               "-o", "json"], capture_output=True, text=True, check=False)
        return done.returncode, json.loads(done.stdout or "{}")
