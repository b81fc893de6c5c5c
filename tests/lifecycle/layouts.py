"""The networks with which hosts start, and how each network manager is told about them."""
import dataclasses
import json

HOST, HOST6, SECOND = "192.0.2.40", "2001:db8::40", "198.51.100.40"


@dataclasses.dataclass
class Interface:
    name: str
    port: str = ""  # makes it a bridge
    dhcp: bool = False
    addresses: tuple = ()
    gateway: str = ""
    gateway6: str = ""
    routes: tuple = ()  # as in netplan
    rules: tuple = ()  # likewise


STATIC = {"addresses": (HOST + "/24",), "gateway": "192.0.2.1"}

# The first interface is the management interface.
LAYOUTS = {
    "nic": [Interface("eth0", **STATIC)],
    "bridges": [
        Interface("vmbr0", port="eth0", **STATIC),
        Interface("vmbr1", port="eth1", addresses=("10.66.0.40/24",)),
    ],
    "policy": [
        Interface("eth0", **STATIC, routes=({"to": "10.77.0.0/16", "type": "blackhole"},)),
        Interface("eth1", addresses=(SECOND + "/24",),
                  routes=({"to": "0.0.0.0/0", "via": "198.51.100.1", "table": 7},),
                  rules=({"from": SECOND, "table": 7, "priority": 700},)),
    ],
    "dhcp": [Interface("eth0", dhcp=True)],
    "dual-stack": [
        Interface("vmbr0", port="eth0", addresses=(HOST + "/24", "192.0.2.30/24", HOST6 + "/64"),
                  gateway="192.0.2.1", gateway6="2001:db8::1",
                  routes=({"to": "10.78.0.0/16", "via": "192.0.2.2", "metric": 50},)),
    ],
}


def route_commands(interface):
    for route in interface.routes:
        options = "".join(f" {key} {route[key]}" for key in ("via", "table", "metric") if key in route)
        yield f"ip route add {route.get('type', 'unicast')} {route['to']}{options}"
    for rule in interface.rules:
        yield "ip rule add " + " ".join(f"{key} {value}" for key, value in rule.items())


def ip_commands(interface):
    """Does what ifup does with the interface's stanza."""
    name = interface.name
    if interface.port:
        yield f"ip link add {name} address $(cat /sys/class/net/{interface.port}/address) type bridge"
        yield f"ip link set {interface.port} up master {name}"
    yield f"ip link set {name} up"
    if interface.dhcp:
        yield f"ip address replace {HOST}/24 dev {name} valid_lft 3600 preferred_lft 3600"
        yield f"ip route add default via 192.0.2.1 dev {name} proto dhcp metric 100"
    yield from (f"ip address add {address} dev {name}" for address in interface.addresses)
    yield from (f"ip route add default via {via} dev {name}" for via in (interface.gateway, interface.gateway6) if via)
    yield from route_commands(interface)


def interfaces_file(layout):
    lines = ["auto lo", "iface lo inet loopback"]
    for interface in layout:
        lines += [f"auto {interface.name}", f"iface {interface.name} inet {'dhcp' if interface.dhcp else 'static'}"]
        lines += [f"    address {address}" for address in interface.addresses]
        lines += [f"    gateway {via}" for via in (interface.gateway, interface.gateway6) if via]
        if interface.port:
            lines += [f"    bridge-ports {interface.port}", "    bridge-stp off", "    bridge-fd 0"]
        # After a release, ifup runs again and finds the routes and rules present.
        lines += [f"    post-up {command} || true" for command in route_commands(interface)]
    return "\n".join(lines) + "\n"


def netplan_file(layout):
    network = {"version": 2, "ethernets": {}, "bridges": {}}
    for interface in layout:
        defaults = [{"to": "default", "via": via} for via in (interface.gateway, interface.gateway6) if via]
        settings = {"dhcp4": interface.dhcp, "addresses": interface.addresses,
                    "routes": defaults + list(interface.routes), "routing-policy": interface.rules}
        if interface.port:
            network["ethernets"][interface.port] = {}
            settings.update(interfaces=[interface.port], parameters={"stp": False})
        network["bridges" if interface.port else "ethernets"][interface.name] = settings
    return json.dumps({"network": network})
