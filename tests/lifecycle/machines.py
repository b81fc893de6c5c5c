"""The machines of a run. The process's own network namespace is the outside world.

    outside   lan0 192.0.2.1, .2, 2001:db8::1 ── eth0 of the host; the peers 192.0.2.3 and .4
              lan1 198.51.100.1               ── eth1
              lan2 203.0.113.1                ── eth2
              10.99.0.1, 2001:db8:f::1: a client behind these gateways
"""
import os
import subprocess
import uuid

import layouts

LANS = ("192.0.2.1/24 192.0.2.2/24 2001:db8::1/64", "198.51.100.1/24", "203.0.113.1/24")
KARD, KARCTL = os.environ["KARD"], os.environ["KARCTL"]
DIES_WITH_US = ["setpriv", "--pdeathsig", "KILL"]


def run(argv):
    return subprocess.run(argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, check=False)


def outside(script):
    subprocess.run(["sh", "-ec", script], check=True)


def make_outside():
    """Like a provider, it drops packets that arrive over the wrong link."""
    outside("""ip link set lo up; ip address add 10.99.0.1/32 dev lo; ip address add 2001:db8:f::1/128 dev lo
        sysctl -qw net.ipv4.conf.all.rp_filter=1 net.ipv4.conf.default.rp_filter=1 net.ipv4.conf.all.arp_ignore=1
        sysctl -qw net.ipv6.conf.default.accept_dad=0""")
    for n, addresses in enumerate(LANS):
        outside(f"""ip link add lan{n} up address 02:00:00:00:01:0{n} type bridge
            for address in {addresses}; do ip address add $address dev lan{n}; done""")


def serve_dhcp(mac):
    subprocess.Popen(DIES_WITH_US + [
        "dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--port=0", "--no-ping", "--leasefile-ro",
        "--dhcp-authoritative", "--dhcp-ignore-clid", "--dhcp-range=192.0.2.0,static",
        f"--dhcp-host={mac},{layouts.HOST}"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


class Namespace:
    """A machine made of namespaces. A boot replaces all of them, and keeps /etc and /var."""

    def __init__(self, directory, number, layout):
        self.root, self.number, self.layout = f"{directory}/machine{number}", number, layout
        self.init = self.pid = None
        outside(f"""mkdir -p {self.root}/etc/network {self.root}/var/lib/kard-helper {self.root}/run
            cp -a /etc/alternatives /etc/passwd /etc/group {self.root}/etc""")
        with open(f"{self.root}/etc/network/interfaces", "w") as file:
            file.write(layouts.interfaces_file(layout))
        self.boot()

    def sh(self, script):
        return run(["nsenter", "--target", self.pid, "--net", "--mount", "--pid", "env", f"KARD_ROOT={self.root}",
                    f"PATH={os.path.dirname(KARCTL)}:{os.path.dirname(KARD)}:{os.environ['PATH']}", "sh", "-c", script])

    def boot(self):
        script = f"""mount -t sysfs none /sys; mount -t tmpfs none /run; mount -t tmpfs none {self.root}/run
            echo {uuid.uuid4()} >/run/boot_id; mount --bind /run/boot_id /proc/sys/kernel/random/boot_id
            mount --bind {self.root}/var/lib /var/lib; mount --bind {self.root}/etc /etc; ip link set lo up
            echo up; while :; do sleep 3600 & wait; done"""
        self.init = subprocess.Popen(
            DIES_WITH_US + ["unshare", "--net", "--pid", "--kill-child", "--mount-proc", "sh", "-ec", script],
            stdout=subprocess.PIPE)
        self.init.stdout.readline()
        self.pid = run(["pgrep", "-P", str(self.init.pid)]).stdout.strip()
        for n in range(len(LANS)):
            outside(f"ip link add m{self.number}-{n} up master lan{n} type veth "
                    f"peer name eth{n} address 02:00:00:00:1{self.number}:0{n} netns {self.pid}")
        self.run_manager()
        self.sh(f"""socket=$KARD_ROOT/run/kard-helper.sock
            socat UNIX-LISTEN:$socket,fork "EXEC:{KARD}-helper --root $KARD_ROOT,nofork" >>$KARD_ROOT/log 2>&1 &
            until [ -S $socket ]; do sleep 0.02; done""")
        self.start_kard()

    def run_manager(self):
        with open(f"{self.root}/etc/network/interfaces") as file:
            enabled = [line.split()[1] for line in file if line.startswith("iface ")]
        self.sh("\n".join(c for i in self.layout if i.name in enabled for c in layouts.ip_commands(i)))

    def start_kard(self, options=""):
        self.sh(f"""kard {options} >>$KARD_ROOT/log 2>&1 & echo $! >/run/kard.pid
            while karctl status; [ $? = 4 ] && kill -0 $!; do sleep 0.05; done""")

    def stop_kard(self):
        self.sh("read pid </run/kard.pid; kill $pid; while kill -0 $pid; do sleep 0.05; done")

    def reboot(self):
        self.stop_kard()
        outside("; ".join(f"ip link delete m{self.number}-{n}" for n in range(len(LANS))))
        self.init.kill()
        self.init.wait()
        self.boot()

    def log(self):
        return self.sh("cat $KARD_ROOT/log").stdout


class VirtualMachine:
    """Debian under systemd, with the package and a real network manager."""

    def __init__(self, image, deb, manager, layout):
        self.tool = os.path.dirname(os.path.abspath(__file__)) + "/../../lab/vm"
        for n in range(len(LANS)):
            outside(f"ip tuntap add tap{n} mode tap; ip link set tap{n} up master lan{n}")
        self.vm("up", "--root", image, "--nics", "3", "--taps", "tap", "--cpus", "1", "--mem", "512M")
        self.sh("systemctl is-system-running --wait")
        if manager == "netplan":
            self.sh(f"umask 077; echo '{layouts.netplan_file(layout)}' >/etc/netplan/10-host.yaml")
        else:
            self.sh(f"echo '{layouts.interfaces_file(layout)}' >/etc/network/interfaces")
        self.sh(f"dpkg -i /run/kar-vm/host{deb}").check_returncode()

    def vm(self, verb, *words):
        return run([self.tool, verb, "--id", os.environ["KAR_VM_ID"], *words])

    def sh(self, script):
        return self.vm("exec", "--", "sh", "-c", "unset KARD KARD_ROOT; " + script)

    def run_manager(self):
        """kard-helper has the real one run."""

    def start_kard(self):
        self.sh("systemctl start kard")

    def stop_kard(self):
        self.sh("systemctl stop kard")

    def reboot(self):
        self.sh("sync")
        self.vm("reboot").check_returncode()
        self.sh("timeout 300 systemctl is-system-running --wait")

    def log(self):
        return self.sh("journalctl -q -b -u 'kar*' -u networking -u systemd-networkd").stdout
