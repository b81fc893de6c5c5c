#!/usr/bin/env bash
# kard-vale is restarted and replaced under its guests. QEMU does not reconnect here, unless it is the
# server, and kard is stopped, so only a take-over keeps the ports working.
#
#     QEMU ── eth0: client ──┐        ┌── a (veth) 10.0.0.1, 10.0.1.1
#          ── eth1: server ──┴─ fast ─┴── b (veth) 10.0.0.3
#
# test: guests 40s 100%
here=$(dirname "$(readlink -f "$0")")
[ -n "${LAB_INSIDE:-}" ] || "$here/../../lab/vm" fetch >/dev/null || exit 1 # while there is a network
. "$here/../netns/lib.sh"
. "$here/../netns/vale.sh"
. "$here/guests.sh"
dir=$KARD_ROOT/run/kard-vale log=$LAB_DIR/kard-vale.log

answers() { ip netns exec a timeout 90 sh -c "until ping -c 1 -W 1 $1; do :; done" >/dev/null 2>&1; }
all_answer() { # when
    for address in 10.0.0.2 10.0.1.2 10.0.0.3; do
        check "$1: $address answers" "$(answers $address; echo $?)" 0
    done
}
filter() { tc filter show dev a ingress; } # with the id of its BPF program
received() { ask .live.n1.stats.rx_packets port show b; }

guests_prepare
vale_start
kard_start
does init --node n1
does vale create fast
for name in a b; do
    does port create $name --vale fast --type veth
    ip netns add $name
    ip link set $name-gst netns $name up
done
ip -n a address add 10.0.0.1/24 dev a-gst
ip -n a address add 10.0.1.1/24 dev a-gst
ip -n b address add 10.0.0.3/24 dev b-gst
does port create client --vale fast --type vhost-user
does port create server --vale fast --type vhost-user --guest-server
nic=virtio-net-pci,romfile=,vectors=0
guest_start vm -chardev "socket,id=c0,path=$dir/ports/client.sock" -netdev vhost-user,id=n0,chardev=c0,queues=2 \
    -device $nic,netdev=n0,mac=02:00:00:00:00:01,mq=on \
    -chardev "socket,id=c1,path=$(ask .live.n1.socket port show server),server=on,wait=off" \
    -netdev vhost-user,id=n1,chardev=c1 -device $nic,netdev=n1,mac=02:00:00:00:00:02
guest_answer vm
guest vm 'echo 1 >/proc/sys/net/ipv4/conf/all/arp_ignore;
    for n in 0 1; do ip address add 10.0.$n.2/24 dev eth$n; ip link set eth$n up; done'
all_answer "at first"
ip netns exec a ping -q -f -c 1000 10.0.0.3 >/dev/null
until_is "frames are counted" true ask '.live.n1.stats.rx_packets >= 1000' port show b
attached=$(filter) counted=$(received)

kard_stop
ip netns exec a ping -q -i 0.02 10.0.0.2 >/dev/null &
kill $vale_pid
wait $vale_pid
vale_start
all_answer restarted
old=$vale_pid
"$KARD-vale" --dir "$dir" --replace >>"$log" 2>&1 &
vale_pid=$!
wait $old
check "the replaced process exits with 0" $? 0
all_answer replaced
kill $vale_pid
wait $vale_pid
vale_start
all_answer "restarted after that"
until_is "each process reports its take-over" 3 grep -c "took over 4 ports" "$log"
check "each port connected once" "$(grep -c 'is connected' "$log")" 4

kard_start
until_is "kard finds the guest" '["connected"]' ask '[.[].live.n1.connection] | unique | tojson' port list
check "and leaves the interfaces attached" "$(filter)" "$attached"
check "the counters go on" $(($(received) >= counted)) 1
if section_if "the kernel still forwards between interfaces" root grep -q ' 4294967295$' /proc/self/uid_map; then
    check_has "kard has loaded its BPF program" "$attached" vale_forward
    kill -STOP $vale_pid
    check "the kernel still forwards between interfaces" "$(answers 10.0.0.3; echo $?)" 0
    kill -CONT $vale_pid
fi

vale_kill
vale_start sh -c 'LISTEN_PID=$$ LISTEN_FDS=1 LISTEN_FDNAMES=handover exec "$@" 3</dev/null' sh
check_has "a take-over that fails is reported" "$(cat "$log")" "the take-over failed, so guests have to reconnect"
check "kard-vale connects to the server again" "$(answers 10.0.1.2; echo $?)" 0
check "and kard attaches the interfaces" "$(answers 10.0.0.3; echo $?)" 0
check "the client is cut off, as it would have been before" "$(ask .live.n1.connection port show client)" waiting
lab_end
