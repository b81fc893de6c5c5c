#!/usr/bin/env bash
# first_lease.sh: the time from a new guest's first DHCPDISCOVER to its ACK, beside dnsmasq.
#
#     kar        a switch with NAT on n1; it probes the address by ARP
#     dnsmasq    configured as by libvirt, on n2; it probes the address by ping
#     no-ping    the same with --no-ping, on n3
#
# The servers take turns, with one guest at a time. kar stores each lease, in TMPDIR, before it offers it. dnsmasq
# pings at most six addresses in 30 s, so the first guests of a burst and the later ones have their own rows.
# It exits with 1 if a median of kar is above that of dnsmasq, and with 2 if a guest gets no lease.
#
#   KARD=build/release/src/kard KARCTL=build/release/cli/karctl bench/first_lease.sh
. "$(dirname "$0")/../tests/netns/lease_lib.sh"
guests=15 first=5 # one more guest comes before them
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

median() { sed -n "$2p" "$LAB_DIR/$1.ms" | sort -n | awk '{ ms[NR] = $1 } END { print ms[int((NR + 1) / 2)] }'; }
row() { echo "$1 $(for server in "${servers[@]}"; do median "$server" "$2"; done | xargs)"; } # title, lines

{ row "1-$first" "1,$first" && row "$((first + 1))-$guests" "$((first + 1)),$guests"; } | awk '
    BEGIN {
        print "medians in ms; the target is kar / dnsmasq <= 1"
        printf "%-7s %7s %8s %8s %14s %14s\n", "guests", "kar", "dnsmasq", "no-ping", "kar / dnsmasq", "kar / no-ping"
    }
    {
        missed += $2 > $3
        printf "%-7s %7.1f %8.1f %8.1f %14.3f %14.1f  %s\n", $1, $2, $3, $4, $2 / $3, $2 / $4, ($2 > $3 ? "MISSED" : "met")
    }
    END { exit missed > 0 }'
