# Cables, NICs, whole hosts and their agents.
# shellcheck shell=bash disable=SC2016 # the commands of a row are expanded when they run
faults_lab

fault uplink_cable packets="l1 10.2.0.2" why=l2 \
    inject="ip link set eth2-2 down" cause="eth2 has no link" \
    metric='^kar_link_down.*"eth2"' alert=KarLinkDown \
    offer="check its cable" fix="ip link set eth2-2 up"

fault underlay_cable packets="r1 10.1.0.2" why=r2 \
    inject="ip link set eth1-2 down" cause="eth1 has no link" \
    metric='^kar_link_down.*"eth1"' alert=KarLinkDown \
    offer="check its cable" fix="ip link set eth1-2 up"

fault nic_unplugged packets="l1 10.2.0.2" why=l2 setup="ip netns add shelf" \
    inject="ip -n n2 link set eth2 netns shelf" cause="the uplink eth2 of switch lan is not there" \
    metric='^kar_object_not_active.*"lan"' alert=KarObjectImpaired \
    offer="plug it in" fix="ip -n shelf link set eth2 netns n2"

power() { for wire in eth0 eth1 eth2; do ip link set "$wire-2" "$1"; done; }
fault host_dead packets="r1 10.1.0.2" why=r2 at=1 \
    inject="node_kill 2 && power down" cause="n2" \
    metric='^kar_gossip_peer_reached.*peer="n2"' alert=KarNodeUnreachable \
    offer="n2" fix="power up && node_start 2 && node_ready 2"

fault agent_dead_and_drift packets="l1 10.2.0.2" why=l2 at=1 \
    inject="node_kill 2 && ip -n n2 link set lan down" cause="n2" \
    metric='^up' alert=KarAgentDown \
    offer="n2" fix="node_start 2 && node_ready 2"

fault paused_and_drift packets="l1 10.2.0.2" why=l2 \
    inject="must 2 node pause n2 && ip -n n2 link set lan down" cause="paused until" \
    metric='^kar_drift_standing' alert=KarObjectWaiting \
    offer="karctl node resume n2"
