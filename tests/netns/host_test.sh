#!/usr/bin/env bash
# One kard and what the host really does to it: notifications are lost, children inherit, a DHCP
# client has the rights that it is given.
#
#      eth1 ---- eth1-far        a foreign interface; in the end a DHCP server is behind it
#      lan (switch) --- tap7 (port)
#
# test: netns 10s 25%
here=$(dirname "$0")
. "$here/lib.sh"
patience=20 # no timer may wake the agent meanwhile; nor does a wait ask karctl, which would

lab_nics eth1
master() { ip -j link show dev "$1" | gojq -r '.[0].master'; }

export KAR_POINT=$LAB_DIR/point
kard_start
karctl init --node n1 >/dev/null || exit 1
printf 'kind: switch\nname: lan\nspec: {}\n---\nkind: port\nname: tap7\nspec: {switch: lan}\n' |
    karctl apply -f - >/dev/null 2>&1
check "the port is on its switch" "$(master tap7)" lan

# --- what children of kard inherit ------------------------------------------------------------------
kept=0 inherited=""
for fd in "/proc/$kard_pid/fdinfo/"*; do
    n=${fd##*/}
    [ ! -e "/proc/$$/fd/$n" ] || continue # this shell's, which kard was given
    flags=$(awk '$1 == "flags:" { print $2 }' "$fd" 2>/dev/null)
    [ -n "$flags" ] || continue # closed since the listing
    if ((flags & 02000000)); then kept=$((kept + 1)); else inherited+=" $(readlink "/proc/$kard_pid/fd/$n")"; fi
done
check "kard has descriptors" $((kept > 5)) 1
check "no child gets one of them" "$inherited" ""

# --- more notifications than the socket holds ------------------------------------------------------
# libuv stops a poll handle on POLLERR, which is how the kernel says that some are lost.
sleep 4 # so that no timer is due, which would have it look before libuv does
polled() { cat "/proc/$kard_pid/fdinfo/"* 2>/dev/null | awk '$1 == "tfd:" { print $2 }' | sort -n | paste -sd' '; }
polled_before=$(polled)
kill -STOP "$kard_pid"
for i in $(seq 1 8000); do echo "link set eth1 mtu $((1400 + i % 2))"; done >"$LAB_DIR/many"
ip -batch "$LAB_DIR/many"
ip link del tap7
kill -CONT "$kard_pid"
until_is "what happened while notifications were lost is repaired" lan master tap7
# The timer that samples counters would find the next change too, only late.
until_is "the socket is polled again" "${polled_before:-something}" polled
ip link del tap7
until_is "what happens afterwards is heard" lan master tap7

# --- a plan that is cut off, and another program's route ---------------------------------------------
# kard dies when eth1 has its only IPv4 address from it. Somebody routes through that before kard is back
# and undoes what was begun: with the last address the kernel would take the route.
echo plan-applied >"$KAR_POINT"
karctl nic set eth1 --address 10.8.0.1/24 --yes >/dev/null 2>&1
kard_kill 2>/dev/null
rm "$KAR_POINT"
ip route add 10.99.0.0/16 via 10.8.0.254 dev eth1
theirs=$(ip route show 10.99.0.0/16)
kard_start
until_is "the address is there" 10.8.0.1 sh -c "ip -j -4 addr show dev eth1 | gojq -r '.[0].addr_info[0].local'"
until_none "no drift is left" kard_settled
check "the route of another program is as it was" "$(ip route show 10.99.0.0/16)" "$theirs"
check_has "the plan was cut off (the presets dev and asan)" "$(<"$LAB_DIR/kard.log")" 'plan-applied: dies here'
karctl nic delete eth1 --yes >/dev/null 2>&1

# --- a DHCP client with the rights of the package's unit --------------------------------------------
# As kard starts one: its own binary, which becomes udhcpc and is its script. This shell is process 1,
# as kard is in a container. A renewal is sent from port 68.
rights=$(sed -n 's/^AmbientCapabilities=//p' "$lab_source/packaging/kard.service" |
    sed 's/CAP_/+/g; s/ /,/g' | tr '[:upper:]' '[:lower:]')
user=(setpriv --reuid 65534 --regid 65534 --clear-groups --no-new-privs --inh-caps "$rights" --ambient-caps "$rights")
if section_if "a DHCP client with the rights of the unit" root "${user[@]}" true; then
    ip netns add dhcp && ip link set eth1-far netns dhcp && ip -n dhcp link set eth1-far up &&
        ip -n dhcp addr add 10.7.0.254/24 dev eth1-far
    touch "$LAB_DIR/leases"
    printf 'start 10.7.0.50\nend 10.7.0.50\ninterface eth1-far\nlease_file %s/leases\npidfile %s/udhcpd.pid\noption router 10.7.0.254\n' \
        "$LAB_DIR" "$LAB_DIR" >"$LAB_DIR/udhcpd.conf" # no option subnet
    ip netns exec dhcp udhcpd -f "$LAB_DIR/udhcpd.conf" >/dev/null 2>&1 &
    chmod 755 "$LAB_DIR"
    KARD_DHCP=client KARD_DHCP_PARENT=$$ "${user[@]}" \
        bash -c 'exec -a udhcpc "$KARD" -f -i eth1 -s "$KARD" -t 4 -T 1 -A 1' 9>"$LAB_DIR/said" >/dev/null 2>"$LAB_DIR/udhcpc.log" &
    client=$!
    until_is "it can open raw sockets and port 68, and nothing else" 0000000000002400 \
        sh -c "awk '\$1 == \"CapEff:\" { print \$2 }' /proc/$client/status"
    until_is "the client gets a lease" "bound 10.7.0.50 - 10.7.0.254 864000" grep bound "$LAB_DIR/said"
    ip addr add 10.7.0.50/24 dev eth1
    kill -USR1 $client # renew now, not in some days
    until_is "and renews it ($(tail -n 1 "$LAB_DIR/udhcpc.log"))" "renew 10.7.0.50 - 10.7.0.254 864000" grep renew "$LAB_DIR/said"
    kill $client
fi
lab_end
