# Programs that kar needs, or that compete with it.
# shellcheck shell=bash disable=SC2016 # the commands of a row are expanded when they run
faults_lab

rival() { while :; do ip -n n2 link set eth2 nomaster && sleep 0.1; done; }
fault contested packets="l1 10.2.0.2" why=l2 \
    inject='rival & rival_pid=$!' cause="contested" \
    metric='^kar_drift_repairs_total' alert=KarObjectImpaired \
    offer="stop what else manages the interface" fix='kill $rival_pid'

fault name_taken packets="l1 10.2.0.2" why=l2 \
    inject="node_kill 2 && ip -n n2 link delete lan && ip -n n2 link add lan type veth peer name lan-peer && node_start 2 && node_ready 2" \
    cause="the name lan is taken on n2" metric='^kar_object_not_active.*"lan"' alert=KarObjectDown \
    offer="remove or rename it" fix="ip -n n2 link delete lan"

vale_runs() { KARD_ROOT=$LAB_DIR/n2 vale_start nsenter --net=/run/netns/n2 --; }
fault vale_service_dead packets="v1 10.3.0.2" why=v2 \
    setup='vale_runs && must 2 vale create fast && for i in 1 2; do guest_make 2 v$i --vale=fast 10.3.0.$i/24; done' \
    inject=vale_kill cause="kard-vale does not answer" \
    metric='^kar_object_not_active.*"fast"' alert=KarObjectDown \
    offer="start kard-vale" fix=vale_runs
