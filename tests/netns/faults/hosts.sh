# Cables, NICs, whole hosts and their agents.
# shellcheck shell=bash disable=SC2016 # the commands of a row are expanded when they run
faults_lab

fault uplink_cable packets="l1 10.2.0.2" why=l2 \
    inject="ip link set eth2-2 down" cause="eth2 has no link" \
    metric='^kar_link_down.*"eth2"' alert=KarLinkDown \
    offer="check the cable and switch port" fix="ip link set eth2-2 up"

fault underlay_cable packets="r1 10.1.0.2" why=r2 \
    inject="ip link set eth1-2 down" cause="eth1 has no link" \
    metric='^kar_link_down.*"eth1"' alert=KarLinkDown \
    offer="check the cable and switch port" fix="ip link set eth1-2 up"

fault nic_unplugged packets="l1 10.2.0.2" why=l2 setup="ip netns add shelf" \
    inject="ip -n n2 link set eth2 netns shelf" cause="the uplink eth2 of switch lan is missing" \
    metric='^kar_object_not_active.*"lan"' alert=KarObjectImpaired \
    offer="install the interface" fix="ip -n shelf link set eth2 netns n2"

power() { for wire in eth0 eth1 eth2; do ip link set "$wire-2" "$1"; done; }
fault host_dead packets="r1 10.1.0.2" why=r2 at=1 \
    inject="node_kill 2 && power down" cause="n2 is unreachable" \
    metric='^kar_gossip_peer_reached.*peer="n2"' alert=KarNodeUnreachable \
    offer="systemctl status kard" fix="power up && node_start 2 && node_ready 2"

fault agent_dead_and_drift packets="l1 10.2.0.2" why=l2 at=1 \
    inject="node_kill 2 && ip -n n2 link set lan down" cause="n2 is unreachable" \
    metric='^up' alert=KarAgentDown \
    offer="systemctl status kard" fix="node_start 2 && node_ready 2"

fault paused_and_drift packets="l1 10.2.0.2" why=l2 \
    inject="must 2 node pause n2 && ip -n n2 link set lan down" cause="paused until" \
    metric='^kar_drift_standing' alert=KarObjectWaiting \
    action=resume-paused-node offer="karctl node resume n2"

# Two operators edit one switch on the two sides of a split. The later edit wins.
edit_apart() {
    ip link set eth0-2 nomaster
    node 1 switch set lan --ageing-s 100 --yes --force --no-wait --timeout 2m &&
        node 2 switch set lan --unset uplink --yes --force --no-wait --timeout 2m && ip link set eth0-2 master eth0
}
take_first_edit() {
    as_typed 2 "karctl conflicts resolve switch lan --take $(node 2 conflicts -o json | gojq -r '.conflicts[0].losers[0].change')"
}
fault conflicting_edits packets="l1 10.2.0.2" why=l2 \
    inject=edit_apart cause="switch lan has concurrent edits" \
    metric=^kar_conflicts alert=KarConflictOpen \
    offer="karctl conflicts resolve switch lan" fix=take_first_edit
