# A host of Proxmox VE: ifupdown2 with vmbr0, a simple SDN zone with SNAT on vnet0, and the datacenter
# firewall at its defaults. pvesh and pve-firewall are imitations, written after their sources.
# shellcheck shell=bash disable=SC2034
packages="ifupdown2 bridge-utils ipset"
services="sysctl network firewall local"

install() { # number, address/length, gateway
    local program
    rm -rf /etc/network/interfaces.d /etc/pve
    mkdir -p /etc/network/interfaces.d /etc/pve/{local,firewall} /etc/iproute2/rt_tables.d /etc/network/if-pre-up.d
    cp "${BASH_SOURCE[0]%/*}/../../../packaging/ifupdown2-hook" /etc/network/if-pre-up.d/kar
    for program in ip{,6}tables{,-restore,-save}; do
        ln -sf "/usr/sbin/${program/tables/tables-legacy}" "/etc/alternatives/$program"
    done
    sed -i 's|^state_dir=.*|state_dir=/run/network/|' /etc/network/ifupdown2/ifupdown2.conf
    echo 'nameserver 203.0.113.53' >/etc/resolv.conf
    echo "$2" >/etc/pve/local/network
    # Proxmox VE's build of ifupdown2 leaves guests attached without the condone lines.
    cat >/etc/network/interfaces <<END
auto lo
iface lo inet loopback

iface eth0 inet manual

auto vmbr0
iface vmbr0 inet static
	address $2
	gateway $3
	bridge-ports eth0
	bridge-stp off
	bridge-fd 0
	bridge-ports-condone-regex ^(tap|veth|fwpr)

iface vmbr0 inet6 static
	address fd00:10::$1/64
	gateway fd00:10::fe

source /etc/network/interfaces.d/*
END
    cat >/etc/network/interfaces.d/sdn <<END
auto vnet0
iface vnet0
	address 10.90.$1.1/24
	post-up iptables -t nat -A POSTROUTING -s 10.90.$1.0/24 -o vmbr0 -j SNAT --to-source ${2%/*}
	post-up iptables -t raw -I PREROUTING -i fwbr+ -j CT --zone 1
	bridge_ports none
	bridge_stp off
	bridge_fd 0
	bridge-ports-condone-regex ^(tap|veth|fwpr)
	ip-forward on
END
}

sysctl_start() {
    [ -d /proc/sys/net/bridge ] || modprobe br_netfilter
    sysctl -qw net.bridge.bridge-nf-call-{ip,ip6,arp}tables=0 net.ipv4.conf.all.rp_filter=2
}
sysctl_reload() { sysctl -qw net.ipv4.conf.all.rp_filter=2; }

network_start() { /usr/bin/python3 /usr/sbin/ifup -a; }
network_reload() { /usr/bin/python3 /usr/sbin/ifreload -a; }

firewall_start() { pve-firewall; }
firewall_reload() { pve-firewall; }

admit() {
    local protocol
    for protocol in udp tcp; do
        pvesh create "/nodes/$HOSTNAME/firewall/rules" --enable 1 --action ACCEPT --type in --proto $protocol --dport 8747
    done
}

# With the NIC's option Firewall, as the GUI sets it. Only the firewall with iptables needs a bridge.
plug() { # vethIDiN or tapIDiN, bridge
    local nic=${1#"${1%%[0-9]*}"} mtu mac
    read -r mtu <"/sys/class/net/$2/mtu"
    if [ -e /etc/pve/local/nftables ]; then
        ip link set "$1" up mtu "$mtu" master "$2"
        return
    fi
    [ ! -e "/sys/class/net/fwbr$nic" ] || ip -batch - <<<"link delete fwln$nic"$'\n'"link delete fwbr$nic"
    ip link add "fwbr$nic" type bridge
    # Proxmox VE's build of ifupdown2 keeps a bridge's address. Debian's would follow a port with a lower one.
    read -r mac <"/sys/class/net/$1/address"
    ip link add "fwln$nic" mtu "$mtu" type veth peer name "fwpr${nic/i/p}" mtu "$mtu" address "fe:ff${mac#??:??}"
    sysctl -qw net.ipv6.conf.{"$1","fwbr$nic","fwln$nic","fwpr${nic/i/p}"}.disable_ipv6=1
    ip -batch - <<END
link set fwbr$nic up
link set fwln$nic up master fwbr$nic
link set fwpr${nic/i/p} up master $2
link set $1 up mtu $mtu master fwbr$nic
END
}
