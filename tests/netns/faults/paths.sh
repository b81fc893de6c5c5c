# Paths that carry some packets only. These take longest to measure.
# shellcheck shell=bash disable=SC2016 # the commands of a row are expanded when they run
faults_lab

fault packet_loss packets="r1 10.1.0.2" why=r2 \
    inject="firewall n2 input udp dport 4789 numgen random mod 2 0 drop" cause="packet loss of about" \
    metric=^kar_tunnel_loss_percent alert=KarObjectImpaired \
    offer="for errors and congestion" fix="firewall_off n2"

fault mtu_differs packets="r1 10.1.0.2 -M do -s 1422" why=r2 \
    inject="node 1 nic set eth1 --node n2 --mtu 1400 --yes --force --no-wait" cause="MTU mismatch: 1350 on this node, 1450" \
    metric='^kar_object_not_active.*"red"' alert=KarObjectImpaired \
    action=match-overlay-mtu offer="karctl overlay set red --mtu 1350" after="r1 10.1.0.2 -M do -s 1322" \
    teardown="must 1 nic set eth1 --node n2 --mtu 1500 && must 1 overlay set red --unset mtu"

fault mtu_raised packets="r1 10.1.0.2 -M do -s 1422" why=r2 \
    inject="node 1 nic set eth1 --node n2 --mtu 1400 --yes --force --no-wait" cause="MTU mismatch: 1350 on this node, 1450" \
    metric='^kar_object_not_active.*"red"' alert=KarObjectImpaired \
    action=raise-endpoint-mtu offer="on n2 to 1500" fix="take_action raise-endpoint-mtu"

# A veth passes 4 bytes more than its MTU, for a VLAN tag.
fault path_mtu packets="r1 10.1.0.2 -M do -s 1422" why=r2 \
    inject="ip link set eth1-2 mtu 1300" cause="is 1304, and the tunnel needs 1500" \
    metric=^kar_tunnel_path_mtu_bytes alert=KarObjectImpaired \
    action=fit-path-mtu offer="karctl overlay set red --mtu 1254" after="r1 10.1.0.2 -M do -s 1226"
