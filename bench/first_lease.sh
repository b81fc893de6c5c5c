#!/usr/bin/env bash
# first_lease.sh [GUESTS]: the time from a new guest's first DHCPDISCOVER to its ACK, beside dnsmasq.
#
#     kar        a switch with NAT on n1; it probes the address by ARP
#     dnsmasq    configured as by libvirt, on n2; it probes the address by ping
#     no-ping    the same with --no-ping, on n3
#
# The servers take turns, with one guest at a time (15 each). kar stores each lease, in TMPDIR, before it offers it.
# It exits with 1 if kar's median is above that of dnsmasq, and with 2 if a guest gets no lease.
#
#   KARD=build/release/src/kard KARCTL=build/release/cli/karctl bench/first_lease.sh
. "$(dirname "$0")/../tests/netns/lease_lib.sh"
guests=${1:-15}
servers=(kar dnsmasq no-ping)

fail() { echo "bench/first_lease.sh: $*" >&2 && exit 2; }

# libvirt stores the leases with a script instead of a file, after the ACK.
dnsmasq_start() { # node, further options
    ip -n "n$1" -batch - <<<$'link add guests up type bridge\naddress add 10.20.0.1/24 dev guests' || exit 2
    nsenter --net="/run/netns/n$1" -- dnsmasq --no-daemon --conf-file=/dev/null --strict-order --except-interface=lo \
        --bind-dynamic --interface=guests --dhcp-range=10.20.0.2,10.20.0.254,255.255.255.0 --dhcp-no-override \
        --dhcp-authoritative --dhcp-lease-max=253 --leasefile-ro --dhcp-script=/bin/true "${@:2}" 2>"$LAB_DIR/n$1.log" &
}

boot() { # server, number of the guest; prints milliseconds
    local ms
    read -r _ _ ms < <(dhcp_guests "$1" boot "$1$2") || fail "a guest of $1 gets no lease"
    echo "$ms"
}

if ! [[ $guests =~ ^[1-9][0-9]*$ ]] || [ "$guests" -gt 200 ]; then fail "GUESTS is a number from 1 to 200"; fi
tenant_wires 3
nodes_n=1
tenant_guest_service 1
nodes_join
must 1 switch create guests --subnet 10.20.0.0/24 --nat
dnsmasq_start 2
dnsmasq_start 3 --no-ping
for i in 0 1 2; do
    crowd $((i + 1)) guests "${servers[i]}" $((guests + 1))
    boot "${servers[i]}" $((guests + 1)) >/dev/null # waits for the server
done
for ((i = 1; i <= guests; i++)); do
    for server in "${servers[@]}"; do boot "$server" $i >>"$LAB_DIR/$server.ms"; done
done

for server in "${servers[@]}"; do
    sort -n "$LAB_DIR/$server.ms" | awk -v server="$server" '{ ms[NR] = $1 } END { print server, ms[int((NR + 1) / 2)], ms[NR] }'
done | awk '
    BEGIN { printf "%-8s %10s %11s %14s\n", "", "median, ms", "longest, ms", "kar / this one" }
    { median[$1] = $2; printf "%-8s %10.1f %11.1f %14.3f\n", $1, $2, $3, median["kar"] / $2 }
    END {
        missed = median["kar"] > median["dnsmasq"]
        print "target, no longer than dnsmasq:", missed ? "MISSED" : "met"
        exit missed
    }'
