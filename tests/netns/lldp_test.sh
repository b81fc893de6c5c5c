#!/usr/bin/env bash
# Neighbors by LLDP: hand-made frames on every sort of port, then Debian's lldpd.
#
#      eth1 ── eth1-far   plain, later lldpd        eth3, eth4 ── …-far   members of a bond
#      eth2 ── eth2-far   uplink of a switch        mv0 on eth5           filters multicast as a card does
#
# test: netns 5s 25%
# needs: bond macvlan
# packages: lldpd
here=$(dirname "$0")
lldpd=$("$here/../../scripts/fetch-package" lldpd) || exit 1
. "$here/lib.sh"
patience=30 # shorter than the time to live, after which a neighbor is forgotten anyway

send() { # interface, port (one character), time to live (a byte), further TLVs
    printf '%b' '\x01\x80\xc2\x00\x00\x0e\x02\x00\x00\x00\x00\x01\x88\xcc' \
        '\x02\x07\x04\x02\x00\x00\x00\x00\x01' "\\x04\\x02\\x07$2" "\\x06\\x02\\x00$3" "${4:-}" >"$LAB_DIR/frame"
    socat -u "$LAB_DIR/frame" "INTERFACE:$1-far"
}
neighbors_differ() { # nic, filter over its neighbors, expected JSON: prints what is there instead
    karctl nic show "$1" -o json | gojq -c ".neighbors // [] | $2 | select(. != $3)"
}
hears() { send "$1" "$2" '\xff' && neighbors_differ "${3:-$1}" 'map(.port)' "[\"$2\"]"; }

lab_nics eth1 eth2 eth3 eth4
kard_start
until_none "before there is a cluster" hears eth1 1
karctl init --node n1 >/dev/null
karctl switch create lan --uplink eth2 --yes >/dev/null 2>&1
until_none "on a port of a bridge" hears eth2 2
if section "members of a bond" bond; then
    karctl bond create up0 --members eth3,eth4 --yes >/dev/null 2>&1
    until_none "on one member of a bond" hears eth3 3
    until_none "and on the other: one is the backup" hears eth4 4
fi
[ -z "${KAR_HOST_LACKS_ONLY:-}" ] || lab_end # the rest needs no VM
lab_nics eth5
until_none "on an interface that came later" hears eth5 5
if section "the multicast group" macvlan; then
    ip link add mv0 up link eth5 type macvlan
    joined() { [[ $(ip maddr show dev mv0) == *01:80:c2:00:00:0e* ]]; }
    until_none "the multicast group is joined" joined
fi

send eth1 x '\xff' '\x0a\x20cut short'
send eth1 1 '\xff' '\x0a\x0e<b>"\x1b[2J\xe2\x80\xae\xff\n=\xfe\x06\x00\x80\xc2\x01\x00\x6e'
until_none "hostile text stays text, a broken frame is dropped" \
    neighbors_differ eth1 'map([.system, .vlan])' '[["<b>\"?[2J?? =", 110]]'
send eth1 1 '\x01'
until_none "the time to live runs out" neighbors_differ eth1 length 0
for port in a b c d e f g h i; do send eth2 $port '\xff'; done
until_none "the table is bounded" neighbors_differ eth2 '[length, any(.port == "i")]' '[8, true]'
ip link set eth2-far down
until_none "a pulled cable has no neighbor" neighbors_differ eth2 length 0
# kard pauses after a frame, so the second one is still queued when the link goes down.
for _ in 1 2 3; do
    ip link set eth2-far up
    until_none "the cable is plugged in again" hears eth2 2
    sleep 0.2
    send eth2 y '\xff' && send eth2 z '\xff' && ip link set eth2-far down
    sleep 0.5
    patience=5 until_none "a frame from before the cable was pulled is forgotten" neighbors_differ eth2 length 0
done

# Its user exists in this mount namespace only.
echo '_lldpd:x:999:999::/run/lldpd:/bin/false' | cat /etc/passwd - >"$LAB_DIR/passwd"
echo '_lldpd:x:999:' | cat /etc/group - >"$LAB_DIR/group"
mount --bind "$LAB_DIR/passwd" /etc/passwd && mount --bind "$LAB_DIR/group" /etc/group
ip netns add leaf && ip link set eth1-far netns leaf && ip -n leaf link set eth1-far name swp7 up
printf 'configure %s\n' 'system hostname leaf-1' 'lldp portidsubtype ifname' 'lldp tx-interval 1' \
    'lldp tx-hold 100' >"$LAB_DIR/lldpd.conf"
LD_LIBRARY_PATH=$(echo "$lldpd"/usr/lib/*-linux-*) nsenter --net=/run/netns/leaf "$lldpd/usr/sbin/lldpd" -d \
    -L "$lldpd/usr/sbin/lldpcli" -O "$LAB_DIR/lldpd.conf" -S 'a switch' -m 192.0.2.7 2>"$LAB_DIR/lldpd.log" &
lldpd_pid=$!
until_none "lldpd is heard" neighbors_differ eth1 'map([.system, .port, .description, .address, .ttl_s])' \
    '[["leaf-1", "swp7", "a switch", "192.0.2.7", 100]]'
check_has "nic list" "$(karctl nic list)" "leaf-1 port swp7"
check_has "nic show" "$(karctl nic show eth1)" "192.0.2.7"
kill "$lldpd_pid"
until_none "it says that it goes" neighbors_differ eth1 length 0
[ "$lab_failed" = 0 ] || cat "$LAB_DIR/lldpd.log"

kard_stop
check "kard ends as it should" $? 0
lab_end
