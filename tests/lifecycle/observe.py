"""What the outside world and the kernel say about a host. Nothing here asks kar."""
import json
import os
import time

from machines import run

PATIENCE_S = int(os.environ.get("KAR_PATIENCE_S", 90))


class Violation(Exception):
    pass


def eventually(complaint):
    """Waits until complaint() returns nothing."""
    end = time.monotonic() + PATIENCE_S
    while text := complaint():
        if time.monotonic() > end:
            raise Violation(text)
        time.sleep(0.3)


def answers(address, source):
    return run(["ping", "-c", "1", "-W", "1", "-I", source, address]).returncode == 0


def unreached(addresses):
    """Each is pinged from its own subnet and from behind the gateway."""
    for address in addresses:
        gateway = address.rsplit(".", 1)[0] + ".1"
        sources = ("2001:db8::1", "2001:db8:f::1") if ":" in address else (gateway, "10.99.0.1")
        for source in sources:
            if not answers(address, source):
                return f"{source} does not reach {address}"
    return None


def link_lines(link):
    name, info = link["ifname"], link.get("linkinfo", {})
    addresses = [a for a in link["addr_info"] if a["scope"] == "global"]
    port, bridge = info.get("info_slave_data", {}), info.get("info_data", {})
    yield (f"{name}: up {'UP' in link['flags']} master {link.get('master')} mtu {link['mtu']}"
           + (f" mac {link['address']}" if addresses else "")
           + "".join(f" {k} {bridge[k]}" for k in ("stp_state", "ageing_time", "mcast_snooping") if k in bridge)
           + "".join(f" {k} {port[k]}" for k in ("isolated", "hairpin", "guard", "learning", "priority") if k in port))
    yield from (f"{name}: address {a['local']}/{a['prefixlen']} dynamic {a.get('dynamic', False)}" for a in addresses)


def route_line(route, with_protocol):
    keys = ["type", "dst", "gateway", "dev", "table", "metric", "prefsrc"] + ["protocol"] * with_protocol
    return "route " + " ".join(f"{key} {route[key]}" for key in keys if key in route)


def dump(host, with_protocols):
    """Addresses, routes and rules are in the kernel's order. Where two programs configure the same
    route, its protocol is that of the faster one."""
    commands = ["ip -d -j address", "bridge -j fdb"] + [
        f"ip -{family} -j {command}" for command in ("route show table all", "rule") for family in (4, 6)]
    links, fdb, routes4, routes6, rules4, rules6 = map(json.loads, host.sh("\n".join(commands)).stdout.splitlines())
    lines = [line for link in sorted(links, key=lambda link: link["ifname"]) for line in link_lines(link)]
    lines += sorted(f"fdb {e['mac']} {e['ifname']}" for e in fdb if e.get("state") == "static" and "vlan" not in e)
    lines += [route_line(route, with_protocols) for route in routes4 + routes6
              if route.get("table") != "local" and route["dst"] != "fe80::/64"]
    for family, rules in ((4, rules4), (6, rules6)):
        texts = [f"IPv{family} rule " +
                 " ".join(f"{k} {v}" for k, v in rule.items() if with_protocols or k != "protocol")
                 for rule in rules]
        lines += dict.fromkeys(texts)
    return lines
