#!/usr/bin/env bash
# `karctl why` against real packets, where other programs filter or translate them: the firewalls of
# Proxmox VE's guests in both of their forms, a port that Docker publishes, and a tc filter.
#
#     a ── red ── n1 ═══ n2 ── red ── fwbr101i0 ── ct101
#     g ── guests (NAT) ── n1 ── vmbr1 ── fwbr102i0 ── ct102
#                            └── docker0 ── container
#     h ── lan ── n1 ── eth3 ═ eth3 ── n2 ── lan ── ct103
#
# test: netns 35s 25%
# needs: br_netfilter
. "$(dirname "$0")/lease_lib.sh"
. "$(dirname "$0")/trace_lib.sh"

section "the filters of other programs" br_netfilter || lab_end_skipped

# As Proxmox VE attaches a container: directly, or through a bridge for its firewall.
container() { # node, ID, bridge, address, `fwbr` or nothing
    local i=$2i0 plugs="link set veth$2i0 master $3"
    [ -z "${5:-}" ] || plugs="link add fwbr$i up type bridge
        link add fwln$i up mtu 1450 master fwbr$i type veth peer name fwpr$2p0 mtu 1450
        link set fwpr$2p0 up master $3
        link set veth$i master fwbr$i"
    ip netns add "ct$2" &&
        ip -n "n$1" -batch - <<<"link add veth$i up mtu 1450 type veth peer name eth0 mtu 1450 address 02:00:00:00:0${2:0:1}:${2:1} netns ct$2
            $plugs" &&
        ip -n "ct$2" -batch - <<<"link set eth0 up
            address add $4/24 dev eth0" || exit 1
    for port in 80 81; do serve "ct$2" $port; done
}

# The container accepts only port 80, and may send only with its own MAC address.
iptables_firewall() { # node, ID
    local i=veth$2i0
    on "n$1" sysctl -qw net.bridge.bridge-nf-call-iptables=1
    on "n$1" iptables-legacy-restore <<END
*filter
-N PVEFW-FORWARD
-N $i-IN
-N $i-OUT
-A FORWARD -j PVEFW-FORWARD
-A PVEFW-FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A PVEFW-FORWARD -m physdev --physdev-is-bridged --physdev-in fwln+ --physdev-out $i -j $i-IN
-A PVEFW-FORWARD -m physdev --physdev-is-bridged --physdev-out fwln+ --physdev-in $i -j $i-OUT
-A $i-IN -p tcp --dport 80 -j ACCEPT
-A $i-IN -j DROP
-A $i-OUT -m mac ! --mac-source 02:00:00:00:0${2:0:1}:${2:1} -j DROP
-A $i-OUT -p tcp --dport 81 -j DROP
COMMIT
END
}

tenant_wires 2
for i in 1 2; do on n$i sysctl -qw net.bridge.bridge-nf-call-ip{,6}tables=0; done
ip -n n1 link add eth3 up type veth peer name eth3 netns n2 && ip -n n2 link set eth3 up
tenant_join
ip -n n1 -batch - <<'END'
link add vmbr1 up type bridge
address add 10.30.0.1/24 dev vmbr1
link add docker0 up type bridge
address add 172.17.0.1/16 dev docker0
END
tenant_apply <<'END'
{kind: overlay, name: red, nodes: all, spec: {underlay: eth1}}
{kind: switch, name: lan, nodes: all, spec: {uplink: eth3}}
{kind: switch, name: guests, nodes: [n1], spec: {subnet: 10.20.0.0/24, nat: true, nat_interfaces: [vmbr1]}}
END
plug 1 a red && ip -n a address add 10.1.0.1/24 dev eth0
plug 1 h lan && ip -n h address add 10.3.0.1/24 dev eth0
plug 1 g guests && lease g >/dev/null
plug 1 container docker0 && ip -n container -batch - <<<$'address add 172.17.0.2/16 dev eth0\nroute add default via 172.17.0.1'
for server in a container; do serve $server 80; done
serve a 81
container 2 101 red 10.1.0.2 fwbr
container 1 102 vmbr1 10.30.0.2 fwbr
container 2 103 lan 10.3.0.3

iptables_firewall 2 101
agree <<'END'
10.1.0.1 10.1.0.2 80 | a 10.1.0.2,80     | passes  | tunnel red
10.1.0.1 10.1.0.2 81 | a 10.1.0.2,81     | dropped | tunnel red on n2*veth101i0-IN*/lxc/101/firewall/rules*--type in --source 10.1.0.1 --proto tcp --dport 81
10.1.0.2 10.1.0.1 80 | ct101 10.1.0.1,80 | passes  | tunnel red
10.1.0.2 10.1.0.1 81 | ct101 10.1.0.1,81 | dropped | tunnel red on n2*veth101i0-OUT*--type out
END

# A port has the name of the guest's interface, and not that of the one in the switch.
must 1 port create veth101i0 --node n2 --switch red --type existing --address 10.1.0.2 --guest-mac 02:00:00:00:01:01
agree <<'END'
10.1.0.1 veth101i0 80 | a 10.1.0.2,80 | passes  | port veth101i0
10.1.0.1 veth101i0 81 | a 10.1.0.2,81 | dropped | *veth101i0-IN
END

on n2 nft 'table bridge proxmox-firewall-guests { chain guest-103-in { meta protocol arp accept; tcp dport 81 drop; }
    chain vm-in { type filter hook postrouting priority 0; oifname vmap { veth103i0 : jump guest-103-in }; }; }'
agree <<'END'
n1/lan/10.3.0.1 10.3.0.3 80 | h 10.3.0.3,80 | passes  | guest 10.3.0.3
n1/lan/10.3.0.1 10.3.0.3 81 | h 10.3.0.3,81 | dropped | *guest-103-in*/lxc/103/firewall/rules
END

# A guest of another program's bridge is located only once the host has talked to it.
iptables_firewall 1 102
traces 1 "not certain*veth102i0-IN" g 10.30.0.2 81
agree <<'END'
g 10.30.0.2 80 | g 10.30.0.2,80 | passes  | outside 10.30.0.2
g 10.30.0.2 81 | g 10.30.0.2,81 | dropped | *veth102i0-IN
END

on n1 iptables-legacy-restore <<'END'
*nat
-A PREROUTING -m addrtype --dst-type LOCAL ! -i docker0 -p tcp --dport 8080 -j DNAT --to-destination 172.17.0.2:80
COMMIT
END
on n1 sysctl -qw net.ipv4.conf.docker0.forwarding=1
on n1 iptables-legacy -A INPUT -i guests -p tcp -m multiport --dports 8080,8081 -j DROP
for address in 203.0.113.1 10.20.0.1; do
    traces 1 "not certain" g $address 8080
    agree <<<"g $address 8081 | g $address,8081 | dropped | switch guests"
done
check_has "a port that Docker publishes is open" "$(ask g 203.0.113.1 8080)" container

on n2 sh -c 'tc qdisc add dev veth103i0 clsact && tc filter add dev veth103i0 egress protocol ip bpf da bytecode "1,6 0 0 2"'
check_none "a tc filter drops the packet" answering h 10.3.0.3,80
traces 1 "not certain*another program filters veth103i0 on n2" n1/lan/10.3.0.1 10.3.0.3 80
lab_end
