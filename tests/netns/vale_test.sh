#!/usr/bin/env bash
# Fast switches as an operator uses them, with the real kard and kard-vale. Parents: vale_vlan_test.sh.
#
#      guest a ── a (veth) ──┐         ┌── vm1 (vhost-user), app (memif)
#      guest b ── b (veth) ──┴─ fast ──┴── t0 (tap), vnet0 (a hypervisor's TAP)
#
# test: netns,tsan 10s 45%
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/vale.sh"
. "$here/try.sh"
sockets=$KARD_ROOT/run/kard-vale/ports

kard_start
does init --node n1

# --- without the service ---
try vale create fast
check "no service: not a success" "$code $(state_of vale fast)" "1 blocked"
check_has "no service: the fix" "$(karctl vale show fast)" "systemctl restart kard-vale"
check "no service: doctor" "$(ask '.. | objects | select(.name == "vale").result' doctor)" fail
check "no service: drift" "$(ask '.standing[].name' drift)" fast
vale_start
until_is "with the service it is active" active state_of vale fast
check "without ports it is unused" "$(ask '.[].live.n1.label' vale list)" Unused

# --- ports ---
does port create vm1 --vale fast --type vhost-user --dry-run
check_has "the plan has the back end's step" "$out" "Attach vm1 to fast switch fast"
check_none "a plan makes nothing" ls "$sockets"
does port create vm1 --vale fast --type vhost-user --owner web1
does port create app --vale fast --type memif
check "their sockets are there" "$(cd "$sockets" && echo *)" "app.sock vm1.sock"
check_has "show has QEMU's arguments" "$(karctl port show vm1)" "-chardev socket,id=vm1,path=$sockets/vm1.sock"
does port create t0 --vale fast --type tap
does port create vnet0 --vale fast --type existing
check "a hypervisor's TAP is waited for" "$(state_of port vnet0)" waiting
ip tuntap add vnet0 mode tap
until_is "and attached when it comes" active state_of port vnet0
does port create a --vale fast --type veth
does port create b --vale fast --type veth --direct
direct_ports() { gojq -r '[.. | objects | select(.direct).name] | join(" ")' "$KARD_ROOT/var/lib/kard/vale.json"; }
check_none "a veth is not direct while its far end is on the host" direct_ports
guest a 1
guest b 2
until_is "it is once a guest has that end" b direct_ports
ip -n b link set eth0 netns $$ name b-gst && ip netns del b
until_is "and no longer when the end comes back" "" direct_ports
guest b 2
until_is "or leaves again" b direct_ports
check "guests reach each other" "$(reaches a 10.9.0.2)" yes
check "with ports and no parent it is isolated" "$(ask '.[].live.n1.label' vale list)" Isolated

check_has "why finds a guest that is not there" "$(karctl why web1 2>&1)" "port vm1 has no guest"
does why a
check_has "and the way of one that is" "$out" "vale fast"

# --- guests on sockets ---
"${KARD%/*}/karvale-ping" "$sockets/app.sock" --answer >/dev/null 2>&1 &
program=$!
until_is "a memif guest is seen" "connected $program" ask '.live.n1 | "\(.connection) \(.pid)"' port show app
kill $program
perl -MIO::Socket::UNIX -e '$s = IO::Socket::UNIX->new(shift) or die; print $s "x" x 64; <$s>' "$sockets/vm1.sock"
until_is "a guest that breaks the protocol" degraded state_of port vm1
check_has "is told with the fix" "$(karctl port show vm1)" "restart the guest"

does vale create my-vale.2
does port create web-1.eth0 --vale my-vale.2 --type memif
"${KARD%/*}/karvale-ping" "$sockets/web-1.eth0.sock" --answer >/dev/null 2>&1 &
program=$!
until_is "names with - and ." "valemy-vale.2:web-1.eth0 connected" ask '.live.n1 | "\(.vale_name) \(.connection)"' port show web-1.eth0
kill $program
does port delete web-1.eth0 --yes
does vale delete my-vale.2

# --- totals, counters, rates, addresses ---
check "totals" "$(ask '.totals | [.vales, .active, .ports, .taps]' vale stats)" "[1,1,6,2]"
nsenter --net=/run/netns/a ping -q -i 0.02 -s 1000 10.9.0.2 >/dev/null &
pinger=$!
until_is "counters and rates follow the traffic" true ask '.ports[] | select(.name == "a")
    | .stats.rx_packets > 10 and .stats.tx_bytes > 10000 and .rates.rx_packets > 0 and .rates.rx_packets < 200' vale stats fast
kill $pinger
check "addresses" "$(ask '[.macs[] | select(.mac | startswith("02:00:00:00")) | .port + .mac[14:]] | sort' vale macs fast)" '["a:01","b:02"]'
check "at most as many as asked for" "$(ask '[(.macs | length), .total >= 2]' vale macs --limit 1)" "[1,true]"

# --- mistakes ---
mistake "a NIC as parent" 3 "a NIC would lose its address" vale set fast --vlan eth1 --yes
mistake "a name that VALE(4) does not allow" 3 "valeSWITCH:PORT" vale create elevenchars --backend netmap
mistake "a port named as an interface" 3 "the name eth1 is taken" port create eth1 --vale fast --type memif
mistake "a processor that is not there" 3 "there is no CPU 1023" vale set fast --cpu 1023
mistake "a vale with guests" 3 "VM web1" vale delete fast
mistake "a rename under guests" 3 "port n1/a is interrupted" vale rename fast lane
gojq -n '[range(64) | {kind: "vale", name: "v\(.)", nodes: "n1"}]' >"$LAB_DIR/vales.json"
mistake "a 65th vale" 3 "too many fast switches" apply -f "$LAB_DIR/vales.json"
gojq -n '[range(254) | {kind: "port", name: "m\(.)", nodes: "n1", spec: {vale: "fast", type: "memif"}}]' >"$LAB_DIR/ports.json"
mistake "a 255th port" 3 "too many ports" apply -f "$LAB_DIR/ports.json"
mistake "counters of no vale" 5 "there is no vale slow" vale stats slow
[ -e /dev/netmap ] || mistake "netmap without its module" 1 "this kernel lacks netmap" vale create nm --backend netmap

# --- settings reach the service, which keeps them in its directory ---
settings() { gojq -c '.switches[] | [.cpu, .batch, .ring, .spin_us, .ageing_s, .flood_pps]' "$sockets/../state.json"; }
cpu=$(sed -n 's/^Cpus_allowed_list:\s*\([0-9]*\).*/\1/p' /proc/self/status)
change=$(ask .change vale set fast --cpu "$cpu" --batch 32 --ring 256 --spin-us 50 --ageing-s 60 --flood-pps 999)
until_is "settings" "[$cpu,32,256,50,60,999]" settings
does undo "$change"
until_is "undone" "[null,64,1024,100,300,20000]" settings
mistake "a list with a processor that is not there" 3 "there is no CPU 1023" vale set fast --cpu "$cpu,1023"
last_cpu=$(sed -n 's/^Cpus_allowed_list:.*[^0-9]//p' /proc/self/status)
if [ "$cpu" != "$last_cpu" ]; then # the rest of this test has two workers
    workers() { grep -lx vale-worker /proc/"$vale_pid"/task/*/comm | wc -l; }
    does vale set fast --cpu "$cpu,$last_cpu"
    until_is "a worker for each CPU" 2 workers
    check "the list is kept" "$(ask '.spec.cpu | tojson' vale show fast)" "[$cpu,$last_cpu]"
    check "guests of two workers reach each other" "$(reaches a 10.9.0.2)" yes
fi

# --- restarts and drift ---
counted=$(ask '.live.n1.stats.rx_packets' port show a)
kard_kill
check "guests do not need kard" "$(reaches a 10.9.0.2)" yes
kard_start
until_is "kard is back" active state_of port a
check "and has not attached the port again" "$(ask ".live.n1.stats.rx_packets >= $counted" port show a)" true
vale_kill
until_is "a dead service is told" blocked state_of port a
does port delete app
kard_kill
vale_start
kard_start
until_is "what was deleted meanwhile goes" vm1.sock ls "$sockets"
until_is "the rest is restored" active state_of port b
vale_kill
vale_start
until_is "a restart of the service is repaired" true ask 'any(.repaired[]; .name == "b")' drift
check "and guests reach each other again" "$(reaches a 10.9.0.2)" yes
ip link delete t0
until_is "a deleted TAP is attached again" 1 sh -c 'tc filter show dev t0 ingress | grep -c -m 1 filter'
kill -STOP "$vale_pid"
check "a service that hangs is named" "$(ask '.silent[].reason.code' vale macs)" timeout
kill -CONT "$vale_pid"

does node pause
does port create late --vale fast --type memif
check "a paused node makes nothing" "$(state_of port late) $(ls "$sockets")" "waiting vm1.sock"
does node resume
until_is "until it is resumed" active state_of port late

# --- moving and removing ---
does vale rename fast lane --yes
check "ports follow a rename" "$(ask .live.n1.vale_name port show a) $(reaches a 10.9.0.2)" "valelane:a yes"
does switch create lan
does port set a --unset vale --switch lan --yes
check "a detached port is cut off" "$(reaches a 10.9.0.2 0)" no
does port set b --unset vale --unset direct --switch lan --yes
check "and works on a bridge" "$(reaches a 10.9.0.2)" yes
does port delete vnet0
check_none "the hypervisor has its TAP back" tc filter show dev vnet0 ingress
does vale create spare1
does vale create spare2
does vale destroy-unused
check "only unused ones are destroyed" "$(karctl vale list -o name)" lane
check "and then none" "$(karctl vale destroy-unused)" "no vale is unused"
change=$(ask .change vale delete lane --yes)
check "the ports of a deleted vale" "$(state_of port vm1) $(state_of port t0) $(ls "$sockets")" "blocked blocked "
does undo "$change" --yes
check "are back after undo" "$(state_of port vm1) $(state_of port t0)" "active active"
kard_stop
check "kard ends well" $? 0

# --- from another node ---
. "$lab_source/tests/netns/nodes.sh"
nodes_make 2
echo "vale_dir: ${sockets%/*}" >>"$LAB_DIR/n2/etc/kard/kard.yaml"
nodes_join
karctl() { node 1 "$@"; }
does vale create far --node n2
does vale create idle --node n2
does port create app --node n2 --vale far --type memif
until_is "totals of another node" "[2,2,1,0]" ask '.totals | [.vales, .active, .ports, .rates.rx_packets]' vale stats
check "its addresses" "$(ask . vale macs)" '{"macs":[],"total":0}'
check "its socket" "$(ask .live.n2.socket port show app)" "$sockets/app.sock"
check "another cluster's ports are left alone" "$(cd "$sockets" && echo *)" "app.sock late.sock vm1.sock"
nodes_stop
check_none "no fault in a log" nodes_log_faults
lab_end
