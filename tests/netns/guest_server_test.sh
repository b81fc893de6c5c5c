#!/usr/bin/env bash
# kard-guest with real clients, on plain bridges. guest_service_test.sh has it with kard and VRFs.
#
#     a, b, stranger ── red  10.1.0.1/24, fd00:1::1/64 ─┐
#                                                       ├─ kard-guest ── far  203.0.113.53: dnsmasq
#                  x ── blue 10.1.0.1/24               ─┘                     203.0.113.54: a forger
#                                                                             203.0.113.57: unreliable
#
# test: netns 30s 20%
here=$(cd "$(dirname "$0")" && pwd)
. "$here/lib.sh"
. "$here/guests.sh"

id_of() { printf '%032x' "$1"; }
control() { "${KARD%/*}/../tests/netns/guest_control" "$KARD_ROOT" "$@"; }
segment() { # bridge, number, further members
    printf '{"op":"segment","id":"%s","router":"%s","router_name":"%s","link":%d,"mtu":1400,"gateway4":"10.1.0.1/24"%s}\n' \
        "$(id_of "$2")" "$(id_of "$2")" "$1" "$(<"/sys/class/net/$1/ifindex")" "${3:+,$3}"
}
red() { segment red 1 "\"gateway6\":\"fd00:1::1/64\",${1:-\"upstream\":[\"203.0.113.53\"]}"; }
port() { # name, number, segment's number, IPv4 address, IPv6 address
    printf '{"op":"ports","ports":[{"id":"%s","segment":"%s","name":"%s","mac":"02:00:00:00:00:%s","address4":"%s"%s}]}\n' \
        "$(id_of "$2")" "$(id_of "$3")" "$1" "$2" "$4" "${5:+,\"address6\":\"$5\"}"
}
table() {
    red
    segment blue 2
    port a 11 1 10.1.0.11 fd00:1::ff:fe00:11
    port b 12 1 10.1.0.12 fd00:1::ff:fe00:12
    port a 21 2 10.1.0.21
    echo '{"op":"commit"}'
}
bridge_make() { # name
    ip -batch - <<<"link add $1 up address 02:00:00:00:01:01 type bridge mcast_snooping 0
        address add 10.1.0.1/24 dev $1
        address add fd00:1::1/64 dev $1 nodad metric $((${#1} * 100))
        address add fe80::1/64 dev $1 nodad" || exit 1
}
guest() { # name, bridge, number
    ip -batch - <<<"netns add $1
        link add $1-port up master $2 type veth peer name eth0 address 02:00:00:00:00:$3 netns $1" &&
        on "$1" sh -c 'echo 0 >/proc/sys/net/ipv6/conf/eth0/accept_dad; ip link set eth0 up' || exit 1
}
cat >"$LAB_DIR/script" <<'END'
#!/bin/sh
[ "$1" != bound ] || ip address replace "$ip/$mask" dev eth0
[ "$1" = deconfig ] || echo "$1 $ip/$mask $router $dns $domain $search $hostname $mtu $lease $((0x${opt58:-0})) $((0x${opt59:-0}))"
END
chmod +x "$LAB_DIR/script"
lease() { on "$1" busybox udhcpc -i eth0 -fqn -t 60 -T 2 -O mtu -O search -s "$LAB_DIR/script" "${@:2}" 2>/dev/null; }
# The response code and the records' data.
dns() { # guest, arguments of drill
    on "$1" drill -c /dev/null "@${server:-10.1.0.1}" "${@:2}" 2>&1 | awk '
        /rcode:/ { sub(/.*rcode: /, ""); sub(/,.*/, ""); printf "%s", $0 }
        /^;; flags:.* tc / { printf " truncated" }
        /^[^;].*\tIN\t/ { printf " %s", $5 }'
}

for interface in all default; do echo 0 >/proc/sys/net/ipv4/conf/$interface/rp_filter; done
ip -batch - <<<"netns add far
    link add out up type veth peer name eth0 netns far
    address add 203.0.113.1/24 dev out" || exit 1
printf '%s\n' "link set eth0 up" "address add 203.0.113."{53..58}"/24 dev eth0" | ip -n far -batch - || exit 1
on far nft -f - <<<'table ip t { chain c { type filter hook input priority 0; ip daddr 203.0.113.56 drop; }; }' || exit 1
long=$(printf '%0250d' 0)
on far dnsmasq -d -C /dev/null -z -a 203.0.113.53 --no-resolv --no-hosts --log-queries \
    --address=/example.org/192.0.2.9 --host-record=host.local,printer,x.corp.internal,192.168.0.7 \
    --txt-record="long.example.org,$long,$long,$long,$long,$long,$long" >"$LAB_DIR/dnsmasq.log" 2>&1 &
on far /usr/bin/python3 "$here/guest_dns.py" forger 203.0.113.54 203.0.113.55 >"$LAB_DIR/forger.log" &
on far /usr/bin/python3 "$here/guest_dns.py" unreliable 203.0.113.57 &
bridge_make red
bridge_make blue
guest a red 11
guest x blue 21
guest stranger red 99
guest_service_start
table | control >/dev/null

# --- the process ---
status() { grep -E "^($1):" "/proc/$guest_service_pid/status" | tr -d '\t' | xargs; }
check "it has no capability, and a seccomp filter" "$(status 'CapPrm|NoNewPrivs|Seccomp')" \
    "CapPrm:0000000000000000 NoNewPrivs:1 Seccomp:2"

# --- DHCP ---
check "a lease" "$(lease a)" "bound 10.1.0.11/24 10.1.0.1 10.1.0.1 red.internal red.internal a 1400 86400 3600 3660"
check_has "another tenant with the same subnet" "$(lease x)" "bound 10.1.0.21/24 10.1.0.1 10.1.0.1 blue.internal"
check_has "asking for a neighbour's address gets its own" "$(lease a -r 10.1.0.12)" "bound 10.1.0.11/24"
check "a guest without a port gets none" "$(lease stranger -t 2 -T 1)" "leasefail /        0 0"
nsenter --net=/run/netns/x -- busybox udhcpc -i eth0 -f -T 2 -s "$LAB_DIR/script" >"$LAB_DIR/x.log" 2>&1 &
client=$!
until_none "a client that stays" lacks "bound 10.1.0.21" cat "$LAB_DIR/x.log"
kill -USR1 $client
until_none "renews" lacks "renew 10.1.0.21" cat "$LAB_DIR/x.log"
port a 21 2 10.1.0.22 | control >/dev/null
kill -USR1 $client
until_none "and is refused the port's former address" lacks "received DHCP NAK" cat "$LAB_DIR/x.log"
until_none "then it gets the new one" lacks "bound 10.1.0.22" cat "$LAB_DIR/x.log"
kill $client
port a 11 1 10.1.0.31 | control >/dev/null
check "a client that receives only at its former address is refused too" \
    "$(on a /usr/bin/python3 "$here/guest_dns.py" renew 10.1.0.11 10.1.0.1 020000000011)" NAK
port a 11 1 10.1.0.11 fd00:1::ff:fe00:11 | control >/dev/null

printf '%s\n' '#!/bin/sh' '[ "$1" != bound ] || echo "$ntpsrv|$siaddr $tftp|$boot_file $bootfile"' >"$LAB_DIR/options"
chmod +x "$LAB_DIR/options"
options() { lease a -s "$LAB_DIR/options" "$@"; }
red '"ntp":["10.1.0.5","10.1.0.6"],"boot":{"server":"10.1.0.7","file":"bios.0","uefi":"uefi.efi"}' | control >/dev/null
check "NTP servers" "$(options)" "10.1.0.5 10.1.0.6| | "
check "and a boot file for firmware" "$(options -B -C -V PXEClient -x 93:0007)" "10.1.0.5 10.1.0.6|10.1.0.7 10.1.0.7|uefi.efi uefi.efi"
red | control >/dev/null

# --- router advertisements ---
until_none "SLAAC by an unsolicited advertisement" lacks "fd00:1::ff:fe00:11/64" ip -n a address
check_has "with a default route" "$(ip -n a -6 route show default)" "via fe80::1 dev eth0 proto ra"
check "and the MTU" "$(on a cat /proc/sys/net/ipv6/conf/eth0/mtu)" 1400
nft -f - <<<'table ip6 t { chain c { type filter hook output priority 0; ip6 daddr ff02::1 drop; }; }' || exit 1
guest b red 12
until_none "SLAAC by a solicited one" lacks "fd00:1::ff:fe00:12/64" ip -n b address
nft delete table ip6 t
lease b >/dev/null

# --- own names ---
check "A" "$(dns a b.red.internal)" "NOERROR 10.1.0.12"
check "AAAA, in any case" "$(dns a B.Red.Internal AAAA)" "NOERROR fd00:1::ff:fe00:12"
check "over TCP" "$(dns a -t b.red.internal)" "NOERROR 10.1.0.12"
check "over IPv6" "$(server=fd00:1::1 dns b a.red.internal)" "NOERROR 10.1.0.11"
check "over TCP and IPv6" "$(server=fd00:1::1 dns b -t a.red.internal)" "NOERROR 10.1.0.11"
check "PTR" "$(dns a -x 10.1.0.12) $(dns a -x fd00:1::ff:fe00:12)" "NOERROR b.red.internal. NOERROR b.red.internal."
check "another type" "$(dns a b.red.internal MX)" NOERROR
check "each tenant has its own names" "$(dns x a.blue.internal) $(dns x -x 10.1.0.22)" "NOERROR 10.1.0.22 NOERROR a.blue.internal."
check "and not the other's" "$(dns x a.red.internal) $(dns x -x 10.1.0.11) $(dns a a.blue.internal)" "NXDOMAIN NXDOMAIN NXDOMAIN"
mkdir "$LAB_DIR/etc" && printf 'nameserver 10.1.0.1\nsearch red.internal\n' >"$LAB_DIR/etc/resolv.conf"
check_has "the C library resolves a short name" \
    "$(on a unshare -m sh -c 'mount --bind "$0" /etc && getent -A -s dns ahostsv4 b' "$LAB_DIR/etc")" \
    "10.1.0.12       STREAM b.red.internal"

# --- other names ---
until_none "are relayed" lacks "NOERROR 192.0.2.9" dns a example.org
check "over TCP" "$(dns a -t example.org)" "NOERROR 192.0.2.9"
check "a long answer is truncated over UDP" "$(dns a -b 4096 -u long.example.org TXT | cut -c1-17)" "NOERROR truncated"
check "and whole over TCP" "$(dns a -t long.example.org TXT)" "NOERROR \"$long\""
check "pipelined queries" "$(on b /usr/bin/python3 "$here/guest_dns.py" pipeline 10.1.0.1 example.org a.red.internal example.org)" \
    "192.0.2.9 10.1.0.11 192.0.2.9"
check_none "they leave no source port in use" ss -Htn state time-wait dst 203.0.113.53
check "not without upstream servers" "$(dns x example.org)" REFUSED
check "the upstream server knows local names" "$(server=203.0.113.53 && drill -c /dev/null -Q @$server host.local)" 192.168.0.7
for name in host.local printer x.corp.internal "-x 192.168.0.7"; do
    # shellcheck disable=SC2086
    check "but $name is hidden" "$(dns a $name)" NXDOMAIN
done
check "and so is its version" "$(dns a version.bind TXT CH)" REFUSED
red '"upstream":["203.0.113.53"],"upstream_is_hosts":false' | control >/dev/null
check_has "a router's own server is asked for private addresses" "$(dns a -x 192.168.0.7)" "NOERROR host.local."
check "and for the site's names" "$(dns a host.local) $(dns a x.corp.internal)" "NOERROR 192.168.0.7 NOERROR 192.168.0.7"

red '"upstream":["203.0.113.57","203.0.113.53"]' | control >/dev/null
until_is "the first server answers" "NOERROR 192.0.2.57" dns a example.org
check "also slowly" "$(dns a slow.example.org)" "NOERROR 192.0.2.57"
red '"upstream":["203.0.113.57","203.0.113.53"],"timeout_s":1' | control >/dev/null
for fate in lost servfail refused; do
    check "$fate: the second is asked, and then the first again" "$(dns a $fate.example.org) $(dns a example.org)" \
        "NOERROR 192.0.2.9 NOERROR 192.0.2.57"
done
red '"upstream":["203.0.113.57"],"timeout_s":2' | control >/dev/null
check "a late reply counts during the next attempt" "$(dns a slow.example.org)" "NOERROR 192.0.2.57"

red '"upstream":["203.0.113.56","203.0.113.55","203.0.113.53"],"timeout_s":1' | control >/dev/null
until_none "a silent server is followed by the next" lacks "NOERROR 192.0.2.9" dns a example.org
dead() { control </dev/null | gojq -r '.dead_upstreams | join(" ")'; }
red '"upstream":["203.0.113.55","203.0.113.58"],"timeout_s":1' | control >/dev/null
segment blue 2 '"upstream":["203.0.113.57"],"timeout_s":1' | control >/dev/null
check "a guest can make a query fail" "$(dns x servfail.example.org)" SERVFAIL
check "when all fail" "$(dns a -t example.org)" SERVFAIL
until_is "only the servers that ignore a probe are reported" "$(id_of 1)" dead
on far /usr/bin/python3 "$here/guest_dns.py" unreliable 203.0.113.58 &
until_is "until one replies, without a query of a guest" "" dead
red '"upstream":["203.0.113.54"]' | control >/dev/null
until_none "the forger answers" lacks NOERROR dns a example.org
check "its forged replies are ignored" "$(for _ in 1 2 3 4; do dns a example.org && echo; done | sort -u)" "NOERROR 192.0.2.77"
check "ports and ids vary" "$(awk '{ ports += !p[$1]++; ids += !i[$2]++ } END { print (ports > 2 && ids > 2) }' "$LAB_DIR/forger.log")" 1

red '"announced":["10.1.0.12"]' | control >/dev/null
check_has "a tenant's own server is announced" "$(lease a)" "10.1.0.11/24 10.1.0.1 10.1.0.12 red.internal"

# --- limits ---
check "a port has eight connections" "$(on b /usr/bin/python3 "$here/guest_dns.py" hold 10.1.0.1 12)" 8
read -r answered seconds < <(on a /usr/bin/python3 "$here/guest_dns.py" flood 10.1.0.1 3000)
check "a flood is limited: $answered in $seconds s" "$((answered > 0 && answered <= 400 + 200 * seconds))" 1
check "its neighbour is served" "$(dns b a.red.internal)" "NOERROR 10.1.0.11"
{ red '"upstream":["203.0.113.56"]' && segment blue 2 '"upstream":["203.0.113.53"]'; } | control >/dev/null
nsenter --net=/run/netns/a -- /usr/bin/python3 "$here/guest_dns.py" greedy 10.1.0.1 &
greedy=$!
relays() { ss -Hun dst 203.0.113.56 | wc -l; }
until_is "a guest that floods everything has 64 queries outstanding" 64 relays
check "the other tenant's queries are relayed" \
    "$(for transport in -u -t -u -t -u -t; do dns x $transport example.org && echo; done | sort -u)" "NOERROR 192.0.2.9"
check_has "and its first request gets a lease" "$(lease x -t 1 -T 20)" "bound 10.1.0.22"
kill $greedy

# --- kard-guest restarts ---
restart() {
    kill -KILL "$guest_service_pid"
    wait "$guest_service_pid" 2>/dev/null
    guest_service_start
    control </dev/null >/dev/null
}
{ table && printf '{"op":"po'; } | control save
restart
check "it serves the saved table" "$(dns b example.org) $(server=fd00:1::1 dns b -t a.red.internal)" "NOERROR 192.0.2.9 NOERROR 10.1.0.11"
check_has "with leases" "$(lease b)" "bound 10.1.0.12"
check "and has dropped its capabilities" "$(status 'CapPrm|Seccomp')" "CapPrm:0000000000000000 Seccomp:2"
sed -i "1s/$(</proc/sys/kernel/random/boot_id)/$(</proc/sys/kernel/random/uuid)/" "$KARD_ROOT/run/kard-guest/table"
restart
check_none "but not that of another boot" ss -Hlntuw
table | on far "${KARD%/*}/../tests/netns/guest_control" "$KARD_ROOT" save
restart
check_none "or of another network namespace" ss -Hlntuw
table | control >/dev/null

# --- kard restarts, and the kernel changes ---
check "a full table keeps the sockets" "$(table | control | gojq -c .needs)" "[]"
check "and the names" "$(dns b b.red.internal)" "NOERROR 10.1.0.12"
table | grep -v '"name":"b"' | control >/dev/null
check "a port that it lacks is deleted" "$(dns b b.red.internal)" NXDOMAIN
ip link delete blue
bridge_make blue
ip link set x-port master blue
check "a recreated bridge needs new sockets" "$(table | control | gojq -r '.needs[]')" "$(id_of 2)"
check_has "and is served" "$(lease x)" "bound 10.1.0.21/24"
echo '{"op":"commit"}' | control >/dev/null
until_none "a deleted segment withdraws its default route" ip -n a -6 route show default
check_none "and closes its sockets" ss -Hlntuw
socat -u UDP4-RECV:67 /dev/null &
until_none "another DHCP server runs" lacks :67 ss -Hlnu
check_has "is named as the obstacle" "$(red | control 2>&1)" "cannot serve DHCP on red: another program listens on UDP port 67"
check "which keeps only that socket from opening" "$(ss -Hlntu 'sport = :53' | wc -l)" 4

kill "$guest_service_pid"
wait "$guest_service_pid"
check "it stops cleanly" "$? $(grep -v ' listens on ' "$LAB_DIR/kard-guest.log")" "0 "
lab_end
