# A host of libvirt: the bridge br0, systemd-resolved, ufw with SSH allowed, Docker's rules, libvirt's
# default network with its dnsmasq, and a VPN with its own routing table.
# shellcheck shell=bash disable=SC2034
packages="libvirt-daemon-system ufw systemd-resolved libsystemd-shared wireguard-go"
services="resolved ufw network local docker libvirt vpn"

install() { # number, address/length, gateway
    cat >/etc/lab/network <<END
link add br0 up type bridge forward_delay 0
link set eth0 up master br0
address add $2 dev br0
address add fd00:10::$1/64 dev br0 nodad
route add default via $3
route add default via fd00:10::fe
END
    printf '%s\n' '[Resolve]' DNS=203.0.113.53 LLMNR=no MulticastDNS=no >/etc/systemd/resolved.conf
    ln -s ../run/systemd/resolve/stub-resolv.conf /etc/resolv.conf
    grep -q ^systemd-resolve: /etc/passwd || echo systemd-resolve:x:193:193::/:/bin/false >>/etc/passwd
    grep -q ^systemd-resolve: /etc/group || echo systemd-resolve:x:193: >>/etc/group
    echo "$1" | md5sum | cut -c-32 >/etc/machine-id

    cp /usr/share/ufw/{iptables/*.rules,ufw.conf} /etc/ufw
    ufw allow 22/tcp >/dev/null
    sed -i s/^ENABLED=.*/ENABLED=yes/ /etc/ufw/ufw.conf

    mkdir -p /etc/libvirt/qemu/networks/autostart /var/lib/drivers
    ln -s /usr/lib/*/libvirt/connection-driver/libvirt_driver_network.so /var/lib/drivers
    printf '%s\n' 'auth_unix_'{rw,ro}' = "none"' >/etc/libvirt/libvirtd.conf
    ln -sf ../default.xml /etc/libvirt/qemu/networks/autostart
    cat >/etc/libvirt/qemu/networks/default.xml <<END
<network>
  <name>default</name> <forward/> <bridge name="virbr0" stp="off"/>
  <ip address="192.168.122.1" prefix="24"><dhcp><range start="192.168.122.2" end="192.168.122.254"/></dhcp></ip>
</network>
END
    cat >/etc/wireguard/wg0.conf <<END
[Interface]
PrivateKey = $(vpn_key "$1")
Address = 172.30.0.$1/32, fd00:30::$1/128
Table = 200
PostUp = ip -4 rule add lookup 200; ip -6 rule add lookup 200
PreDown = ip -4 rule delete lookup 200; ip -6 rule delete lookup 200
[Peer]
PublicKey = $(vpn_key 0 | wg pubkey)
Endpoint = 203.0.113.80:51820
AllowedIPs = 172.30.0.0/16, fd00:30::/32
END
}

resolved_start() {
    mkdir -p /run/systemd
    daemon 'test -S /run/systemd/resolve/io.systemd.Resolve' /usr/lib/systemd/systemd-resolved
}
resolved_reload() { stop_daemon systemd-resolve && rm -r /run/systemd/resolve && resolved_start; }

ufw_start() { /usr/lib/ufw/ufw-init start quiet; }
ufw_reload() { ufw reload >/dev/null; }

network_start() { ip link set lo up && ip -batch /etc/lab/network; }
network_reload() { :; }

docker_start() { docker-network; }
docker_reload() { docker-network; }

# Only its network driver is loaded.
libvirt_start() {
    LIBVIRT_DRIVER_DIR=/var/lib/drivers daemon 'virsh -c network:///system net-list --name | grep -x default' libvirtd
}
libvirt_reload() { stop_daemon libvirtd && libvirt_start; }

stop_daemon() { # name; only the one of this node
    local pid
    pid=$(pgrep --ns $$ --nslist net -x "$1") && kill "$pid" && tail -s 0.05 --pid "$pid" -f /dev/null
}

admit() { ufw allow 8747 >/dev/null; }

plug() { ip link set "$1" up mtu "$(<"/sys/class/net/$2/mtu")" master "$2"; } # interface, bridge
