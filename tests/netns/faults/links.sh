# Links below guests, and the guests' own ports.
# shellcheck shell=bash disable=SC2016 # the commands of a row are expanded when they run
faults_lab

# Complains unless n1 lists exactly these objects of n2 with the reason.
# shellcheck disable=SC2317
victims_differ() { # reason, names
    local listed
    listed=$(node 1 status -o json | gojq -r --arg what "$1" \
        '[.not_active[] | select(.node == "n2" and .reason.what == $what) | .name] | sort | join(" ")')
    [ "$listed" = "$2" ] || echo "listed: $listed"
}

# A tunnel over a switch over the NIC: both have a carrier of their own.
stack_cut() {
    ip link set eth2-2 down
    expect "everything above the NIC names it" victims_differ "eth2 has no link on n2" "deep far l2 lan top"
    node 1 port create late --node n2 --switch top --type tap -o json >"$LAB_DIR/out" &&
        grep -q '"no-connectivity"' "$LAB_DIR/out" && must 1 port delete late
}
fault stack_cut packets="l1 10.2.0.2" why=l2 \
    setup='must 1 switch set lan --address n1=10.2.0.101/24 --address n2=10.2.0.102/24 &&
        must 1 overlay create top --node n1,n2 --underlay lan && must 1 port create deep --node n2 --switch top --type tap &&
        must 1 route create far --node n2 --to 203.0.113.0/24 --via 10.2.0.200' \
    inject=stack_cut cause="eth2 has no link on n2" \
    metric='^kar_object_not_active.*"deep"' alert=KarObjectDown \
    offer="check the cable and switch port" fix="ip link set eth2-2 up" teardown="must 1 route delete far"

# --- guests ------------------------------------------------------------------------------------------
name=guests
must 2 port create vm1 --switch lan --type tap
guest_of() { node 2 port show "$1" -o json | gojq -r '"\(.status.n2.state) \(.live.n2.connected)"'; }
check "a VM that is off is no fault" "$(guest_of vm1)" "active false"
check_has "the list shows it" "$(node 2 port list | tr -s ' ')" " disconnected active"
check "a running guest" "$(guest_of l2)" "active true"
guest_make 2 brief lan 10.2.0.9/24
check "a container runs" "$(reaches brief 10.2.0.1)" yes
ip netns delete brief
expect "a container that ends takes its veth along, and is no fault" lacks "active false" guest_of brief

vm_start() {
    nsenter --net=/run/netns/n2 -- qemu-system-x86_64 -machine none -nodefaults -display none \
        -netdev tap,id=n,ifname=vm1,script=no,downscript=no 2>/dev/null &
    vm=$!
    expect "a VM has its TAP" lacks "active true" guest_of vm1
}
vm_start
ip -n n2 link delete vm1
expect "its TAP is recreated" lacks "no-connectivity false" guest_of vm1
kill $vm && wait $vm
vm_start
kill $vm && wait $vm
expect "a VM that stops is no fault" lacks "active false" guest_of vm1

plug_again() {
    ip -n n2 link set l2-gst netns l2 &&
        ip -n l2 -batch - <<<$'link set l2-gst name eth0 up\naddress add 10.2.0.2/24 dev eth0' &&
        ip -n l1 neighbour flush all
}
nic_taken() {
    ip -n n2 link delete l2
    expect "before a restart" unsaid "has lost its NIC" 2 status
    node_kill 2 && node_start 2 && node_ready 2
    expect "after a restart" unsaid "has lost its NIC" 2 status
}
fault guest_lost_nic packets="l1 10.2.0.2" why=l2 inject=nic_taken cause="the guest of l2 has lost its NIC" \
    metric='^kar_object_not_active.*"l2"' alert=KarObjectDown \
    offer="attach the NIC to the guest again" fix=plug_again

fault lost_port_deleted packets="l1 10.2.0.8" why=spare setup="guest_make 2 spare lan 10.2.0.8/24" \
    inject="ip -n n2 link delete spare" cause="the guest of spare has lost its NIC" \
    metric='^kar_object_not_active.*"spare"' alert=KarObjectDown offer="delete the port if it is not needed" \
    action=delete-lost-port fix="take_action delete-lost-port" after="l1 10.2.0.2"

# The guest s2 bridges a second NIC, through which only multicast leaves: STP blocks its first one.
ring_make() {
    must 2 switch create ring --stp && must 2 port create twin --switch ring --type veth &&
        ip -n n2 link set ring type bridge forward_delay 200 hello_time 100 max_age 600 || return
    guest_make 2 s1 ring 10.4.0.1/24
    guest_make 2 s2 ring
    ip -n n2 link set twin-gst netns s2 && ip -n s2 -batch - <<END
link add hub up type bridge
link set eth0 master hub
link set twin-gst master hub
link set twin-gst type bridge_slave learning off flood off
address add 10.4.0.2/24 dev hub
END
}
fault stp_blocks packets="s1 10.4.0.2" why=s2 setup=ring_make \
    inject="ip -n s2 link set twin-gst up" cause="STP blocks s2 in switch ring on n2" \
    metric='^kar_object_not_active.*"s2"' alert=KarObjectDown \
    offer="remove the second path" fix="ip -n s2 link set twin-gst down"
