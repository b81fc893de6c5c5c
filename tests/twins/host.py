"""A host made of namespaces, its ifupdown2 and its kard. A boot replaces the namespaces and keeps /etc and /var."""
import itertools
import json
import os
import shutil
import socket
import subprocess
import sys
import uuid
from pathlib import Path
from typing import Any

import system
from config import JUMBO, LANS, nics_of, stub_of
from manager import ADDONS
from wires import PROBER, ROUTER, End, Wires, veth_end

SERIAL = itertools.count()


class Host:
    def __init__(self, root: Path, package: str, has_vlans: bool) -> None:
        self.root, self.has_vlans = root, has_vlans
        self.wires = Wires()
        self.guests: dict[int, End] = {}
        self.namespace = ""
        shutil.copytree(f"{package}/etc/network", root / "etc/network")
        for folder in ("pve/qemu-server", "pve/lxc", "kard"):
            (root / "etc" / folder).mkdir(parents=True)
        for name in ("passwd", "group"):
            shutil.copy(f"/etc/{name}", root / "etc")
        settings, addons = (root / "etc/network/ifupdown2" / name for name in ("ifupdown2.conf", "addons.conf"))
        settings.write_text(settings.read_text().replace("/var/tmp/network", "/run/network")
                            .replace("aware_bridge_support=0", "aware_bridge_support=1")
                            .replace("template_enable=1", "template_enable=0"))
        used = tuple(f",{name}\n" for name in ADDONS if has_vlans or name != "bond")
        addons.write_text("".join(line for line in addons.read_text().splitlines(True) if line.endswith(used)))

    def power_on(self) -> None:
        root = self.root
        (root / "run/network").mkdir(parents=True)
        (root / "run/boot_id").write_text(f"{uuid.uuid4()}\n")
        (root / "fstab").write_text(f"""twin /sys sysfs defaults\ntwin /var/log tmpfs defaults
            {root}/run/boot_id /proc/sys/kernel/random/boot_id none bind
            {root}/run /run none bind\ntwin /run/network tmpfs defaults\n{root}/etc /etc none bind\n""")
        self.init = subprocess.Popen(["unshare", "--net", "--mount", "sh", "-c",
                                      f"mount -n -a -T {root}/fstab && echo && read line"],
                                     stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        assert self.init.stdout and self.init.stdout.readline(), "the host did not start"
        self.namespace = f"host{next(SERIAL)}"
        os.makedirs("/run/netns", exist_ok=True)
        os.symlink(f"/proc/{self.init.pid}/ns/net", f"/run/netns/{self.namespace}")
        system.sysctl(self.namespace, {"ipv4/conf/all/arp_ignore": 1,  # a spare NIC must not answer for the bridge
                                       "ipv4/conf/default/promote_secondaries": 1})  # as systemd sets it
        cables = [(f"{self.namespace}{nic}", nic, lan) for lan in LANS for nic in nics_of(lan)]
        stubs = [(f"{self.namespace}{stub_of(lan)}", stub_of(lan), lan) for lan in LANS]
        system.ip(None, *(f"link add {far} up mtu {JUMBO} type veth peer name {nic} mtu 1500 "
                          f"address 02:00:00:00:00:{nic[3:]} netns {self.init.pid}" for far, nic, _ in cables + stubs))
        for far, _, lan in cables:
            self.wires.add(veth_end(f"lan{lan}", ROUTER + bytes([PROBER]), far, lan))

    def power_off(self) -> None:
        for end in list(self.wires.ends.values()):
            self.wires.remove(end)
        self.guests.clear()
        system.forget_namespaces()
        os.unlink(f"/run/netns/{self.namespace}")
        self.init.communicate()
        shutil.rmtree(self.root / "run")

    def batch(self, program: str, *commands: str) -> str:
        with system.entered(self.namespace):
            return subprocess.run([*program.split(), "-batch", "-"], input="\n".join(commands) + "\n", text=True,
                                  stdout=subprocess.PIPE, check=True).stdout

    def sysfs(self, path: str) -> Path:
        return Path(f"/proc/{self.init.pid}/root/sys/class/net/{path}")


class Manager:
    def __init__(self, package: str) -> None:
        self.server = subprocess.Popen([sys.executable, Path(__file__).with_name("manager.py"), package],
                                       stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.wait()

    def wait(self) -> None:
        assert self.server.stdout and self.server.stdout.readline(), "ifupdown2 cannot run"

    def run(self, verb: str, hosts: list[Host]) -> None:
        print(verb, *(host.init.pid for host in hosts), file=self.server.stdin, flush=True)
        self.wait()


class Kar:
    def __init__(self, host: Host) -> None:
        self.host = host
        self.environment = os.environ | {"KARD_ROOT": str(host.root)}
        self.log = host.root / "kard.log"

    def start(self, boot_wait_s: int) -> None:
        self.boot_wait_s = boot_wait_s
        (self.host.root / "etc/kard/kard.yaml").write_text(f"node: n1\nweb_listen: none\nboot_wait_s: {boot_wait_s}\n")
        program = Path(os.environ["KARD"]).with_name("kard-guest")
        with self.log.open("a") as log:
            self.guest_service = subprocess.Popen(
                ["nsenter", f"--target={self.host.init.pid}", "--net", program, "--socket",
                 self.host.root / "run/kard-guest.sock"], stdout=log, stderr=log)
            self.kard = subprocess.Popen(["nsenter", f"--target={self.host.init.pid}", "--net", "--mount",
                                          os.environ["KARD"]], env=self.environment, stdout=log, stderr=log)
        client = socket.socket(socket.AF_UNIX)
        system.wait_for("kard", lambda: client.connect_ex(f"{self.host.root}/run/kard/kard.sock") == 0
                        or self.kard.poll() is not None)
        client.settimeout(system.TIMEOUT_S)
        self.api = client.makefile("rw")

    def stop(self) -> None:
        self.kard.terminate()
        self.guest_service.terminate()
        self.guest_service.wait()
        if self.kard.wait(system.TIMEOUT_S):
            raise system.Stuck(f"kard exited with status {self.kard.returncode}")

    def call(self, method: str, **params: object) -> Any:
        print(json.dumps({"id": 1, "method": method, "params": params}), file=self.api, flush=True)
        response = json.loads(self.api.readline() or '{"error": "kard has exited"}')
        if "error" in response:
            raise system.Stuck(f"{method}: {response['error']}")
        return response["result"]

    def karctl(self, arguments: str, text: str = "") -> subprocess.CompletedProcess[str]:
        with system.entered(self.host.namespace):
            done = subprocess.run([os.environ["KARCTL"], *arguments.split()], env=self.environment, input=text,
                                  text=True, capture_output=True, check=False)
        print(f"    karctl {arguments}: {done.returncode}")
        if done.returncode or os.environ.get("LAB_VERBOSE"):
            print("".join("        " + line for line in (done.stdout + done.stderr).splitlines(True)), end="")
        return done

    def must(self, arguments: str, text: str = "") -> str:
        done = self.karctl(arguments, text)
        if done.returncode:
            raise system.Stuck(f"karctl {arguments} failed")
        return done.stdout
