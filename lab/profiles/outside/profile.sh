# The host behind the site's router: www.example.org, its name server, and the far end of the nodes' VPN.
# shellcheck shell=bash disable=SC2034
packages=wireguard-go
services="network names vpn"

install() { # number of nodes
    local i
    {
        printf '%s\n' '[Interface]' "PrivateKey = $(vpn_key 0)" 'ListenPort = 51820' \
            'Address = 172.30.0.254/24, fd00:30::fe/64'
        for ((i = 1; i <= $1; i++)); do
            printf '%s\n' '[Peer]' "PublicKey = $(vpn_key $i | wg pubkey)" "AllowedIPs = 172.30.0.$i, fd00:30::$i"
        done
    } >/etc/wireguard/wg0.conf
}

network_start() {
    ip -batch - <<'END'
link set lo up
link set eth0 up
address add 203.0.113.80/24 dev eth0
address add 203.0.113.53/24 dev eth0
address add 2001:db8::80/64 dev eth0 nodad
route add default via 203.0.113.1
route add default via 2001:db8::1
END
}

names_start() {
    dnsmasq --conf-file=/dev/null --no-resolv --no-hosts --user=root --group=root --pid-file= --bind-interfaces \
        --listen-address=203.0.113.53 --host-record=www.example.org,203.0.113.80,2001:db8::80
}
