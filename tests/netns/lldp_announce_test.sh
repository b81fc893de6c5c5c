#!/usr/bin/env bash
# kard's LLDP announcements, as Debian's lldpd and tshark see them. The namespace `leaf` is the switch.
#
#      eth1 ── swp1   plain            eth3, eth4 ── swp3, swp4   members of a bond
#      eth2 ── swp2   uplink of lan    vm1, ct1 ── guest1, guest2  a port of lan, and another program's
#
# test: netns 10s 55%
# needs: bond
# packages: lldpd
here=$(dirname "$0")
lldpd=$("$here/../../scripts/fetch-package" lldpd) || exit 1
. "$here/lib.sh"

leaf() { nsenter --net=/run/netns/leaf "$@"; }
cable() { # number
    ip link add "eth$1" address "02:00:00:00:00:0$1" type veth peer name "swp$1" netns leaf &&
        ip link set "eth$1" up && ip -n leaf link set "swp$1" up || exit 1
}
restart_with() { # kard.yaml
    [ -z "$kard_pid" ] || kard_stop
    mkdir -p "$KARD_ROOT/etc/kard" && echo "$1" >"$KARD_ROOT/etc/kard/kard.yaml"
    kard_start
}

ip netns add leaf
for i in 1 2 3 4; do cable $i; done
kard_start
karctl init --node n1 >/dev/null

if section "members of a bond" bond; then
    karctl bond create up0 --members eth3,eth4 --yes >/dev/null 2>&1
    # A bridge learns the source addresses of LLDP frames.
    ip -n leaf -batch - <<<$'link add br0 up type bridge\nlink set swp3 master br0\nlink set swp4 master br0'
    for i in 3 4; do
        until_none "member eth$i of a bond announces, not from the bond's address" \
            lacks "06:00:00:00:00:0$i dev swp$i" leaf bridge fdb show
    done
    karctl bond delete up0 --yes >/dev/null 2>&1
    ip -n leaf link delete br0
fi
[ -z "${KAR_HOST_LACKS_ONLY:-}" ] || lab_end # the rest needs no VM

ip link delete eth3 && ip link delete eth4
karctl switch create lan --uplink eth2 --yes >/dev/null 2>&1
karctl port create vm1 --switch lan --type veth >/dev/null
ip link set vm1-gst netns leaf name guest1 && ip link add ct1 up master lan type veth peer name guest2 netns leaf &&
    ip -n leaf link set guest1 up && ip -n leaf link set guest2 up || exit 1
kard_stop

# lldpd's user exists in this mount namespace only.
echo '_lldpd:x:999:999::/run/lldpd:/bin/false' | cat /etc/passwd - >"$LAB_DIR/passwd"
echo '_lldpd:x:999:' | cat /etc/group - >"$LAB_DIR/group"
mount --bind "$LAB_DIR/passwd" /etc/passwd && mount --bind "$LAB_DIR/group" /etc/group
libraries=$(echo "$lldpd"/usr/lib/*-linux-*)
run_lldpd=(env "LD_LIBRARY_PATH=$libraries" "$lldpd/usr/sbin/lldpd" -d -L "$lldpd/usr/sbin/lldpcli")
nsenter --net=/run/netns/leaf "${run_lldpd[@]}" -u /run/leaf.socket -I 'swp*,guest*' 2>"$LAB_DIR/lldpd.log" &
export HOME=$LAB_DIR # tshark looks for settings of its user
tap=$LAB_DIR/lldp.pcapng
nsenter --net=/run/netns/leaf tshark -q -i swp1 -f 'ether proto 0x88cc and ether src 02:00:00:00:00:01' -w "$tap" \
    >"$LAB_DIR/tshark.log" 2>&1 &
tap_pid=$!
until_none "tshark captures" test -s "$tap"

lldpd_sees() { # expected: prints what it sees instead
    LD_LIBRARY_PATH=$libraries "$lldpd/usr/sbin/lldpcli" -u /run/leaf.socket -f json0 show neighbors |
        gojq -r --arg expected "$1" '[.lldp[].interface[]? | "\(.name): \(.chassis[0].name[0].value) \(.port[0].id[0].value)"]
            | sort | join(", ") | select(. != $expected) | "it sees: \(.)"'
}
sender_is() { lacks "$1" karctl doctor; }
dissected() { # filter, fields
    local fields=("${@:2}")
    tshark -r "$tap" -Y "$1" -T fields -E 'separator=|' "${fields[@]/#/-e}" 2>/dev/null | sort -u
}

kard_start
until_none "lldpd sees a NIC and an uplink, and no guest's port" lldpd_sees "swp1: n1 eth1, swp2: n1 eth2"
karctl node rename n1 hv1 >/dev/null
until_none "it sees the node's new name" lldpd_sees "swp1: hv1 eth1, swp2: hv1 eth2"
kard_stop
until_none "shutdown frames remove them before their 120 s are over" lldpd_sees ""

until_none "tshark has the shutdown frame" lacks 'eth1|1,2,3,0' dissected 'lldp.time_to_live == 0' lldp.port.id lldp.tlv.type
kill "$tap_pid" && wait "$tap_pid"
check "tshark dissects an announcement" "$(dissected 'lldp.tlv.system.name == "hv1"' eth.dst lldp.chassis.id.mac \
    lldp.port.subtype lldp.port.id lldp.time_to_live lldp.tlv.system.desc lldp.tlv.type)" \
    "01:80:c2:00:00:0e|02:00:00:00:00:01|5|eth1|120|kar network agent|1,2,3,4,5,6,0"
check_none "and finds no fault" dissected '_ws.malformed || _ws.expert || frame.len < 60' frame.number

restart_with 'lldp_announce: false'
until_none "turned off" sender_is "this host sends no LLDP"
check_none "lldpd sees nothing" lldpd_sees ""

"${run_lldpd[@]}" -r 2>>"$LAB_DIR/lldpd.log" & # the host's own, which only receives here
until_none "the host's lldpd runs" test -S /run/lldpd.socket
restart_with ''
until_none "kard leaves announcing to it" sender_is "lldpd announces this host"
check_none "and sends nothing" lldpd_sees ""
restart_with 'lldp_announce: true'
until_none "unless it is told to" lldpd_sees "swp1: hv1 eth1, swp2: hv1 eth2"

[ "$lab_failed" = 0 ] || tail -n 20 "$LAB_DIR/lldpd.log" "$LAB_DIR/tshark.log"
kard_stop
check "kard ends as it should" $? 0
lab_end
