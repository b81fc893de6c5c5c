# Programs that kar needs, or that compete with it.
# shellcheck shell=bash disable=SC2016 # the commands of a row are expanded when they run
faults_lab

rival() { while :; do ip -n n2 link set eth2 nomaster && sleep 0.1; done; }
fault contested packets="l1 10.2.0.2" why=l2 \
    inject='rival & rival_pid=$!' cause="contested" \
    metric='^kar_drift_repairs_total' alert=KarObjectImpaired \
    offer="stop the other program that manages the interface" fix='kill $rival_pid'

fault name_taken packets="l1 10.2.0.2" why=l2 \
    inject="node_kill 2 && ip -n n2 link delete lan && ip -n n2 link add lan type veth peer name lan-peer && node_start 2 && node_ready 2" \
    cause="the name lan is taken on n2" metric='^kar_object_not_active.*"lan"' alert=KarObjectDown \
    offer="delete or rename the existing interface" fix="ip -n n2 link delete lan"

vni_taken() {
    node_kill 2
    ip -n n2 link delete "$(ip -n n2 -j link show type vxlan | gojq -r '.[0].ifname')" &&
        ip -n n2 link add theirs up type vxlan id 5001 dstport 4789 && node_start 2 && node_ready 2
}
fault vni_taken packets="r1 10.1.0.2" why=5001 \
    inject=vni_taken cause="VNI 5001 is taken by theirs" metric='^kar_object_not_active.*"red"' alert=KarObjectDown \
    offer="ip link delete theirs"

dhcp_server() {
    PATH=$PATH:/usr/sbin on desk dnsmasq -d -C /dev/null --port=0 --interface=eth0 --no-ping \
        --dhcp-leasefile="$LAB_DIR/leases" --dhcp-range=10.2.0.50,10.2.0.60,1h >"$LAB_DIR/dnsmasq.log" 2>&1 &
}
fault no_dhcp_server packets="n2 10.2.0.200" why=10.2.0.2 \
    setup="must 1 switch set lan --address n2=10.2.0.102/24" \
    inject="node 1 switch set lan --unset address --dhcp --yes --force --no-wait" cause="has no DHCP lease" \
    metric='^kar_object_not_active.*"lan"' alert=KarObjectImpaired \
    offer="check the DHCP server" fix=dhcp_server

vale_runs() { KARD_ROOT=$LAB_DIR/n2 vale_start nsenter --net=/run/netns/n2 --; }
fault vale_service_dead packets="v1 10.3.0.2" why=v2 \
    setup='vale_runs && must 2 vale create fast && for i in 1 2; do guest_make 2 v$i --vale=fast 10.3.0.$i/24; done' \
    inject=vale_kill cause="kard-vale does not answer" \
    metric='^kar_object_not_active.*"fast"' alert=KarObjectDown \
    offer="start kard-vale" fix=vale_runs
