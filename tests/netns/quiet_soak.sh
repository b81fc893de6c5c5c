#!/usr/bin/env bash
# The lab of faults_test.sh, unbroken, must raise nothing while the CPUs are overloaded and every cable
# loses 1 % of its frames.
#
#     quiet_soak.sh [SECONDS]     # 600
#
# test: soak 660s 200%
# packages: prometheus
here=$(dirname "$0")
promtool=$("$here/../../scripts/fetch-package" prometheus)/usr/bin/promtool || exit 1
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/guests.sh"
. "$here/faults.sh"
name=soak

faults_lab
must 1 nic set eth1 --node n2 --gateway 198.51.100.254
must 1 route create far --node n1 --to 203.0.113.0/24 --via 198.51.100.254
all_clear r1 10.1.0.2
for i in 1 2 3; do : >"$LAB_DIR/n$i.log"; done

nft 'table bridge loss { chain c { type filter hook forward priority 0; numgen random mod 100 0 counter drop; }; }' ||
    exit 1
for ((i = 0; i < 2 * $(nproc); i++)); do while :; do :; done & done
on r1 ping -q -i 0.05 -w "${1:-600}" 10.1.0.2 >"$LAB_DIR/ping" &
ping_pid=$!

while kill -0 $ping_pid 2>/dev/null; do
    check_none "status after $SECONDS s" unhealthy
    scrape >"$LAB_DIR/during"
    check_none "metrics after $SECONDS s" samples '^kar_(object_not_active|link_down|(gossip_peer|gateway)_reached.* 0$)' "$LAB_DIR/during"
    sleep 2
done
grep "packet loss" "$LAB_DIR/ping"
check_none "frames were lost" found " 0% packet loss" "$LAB_DIR/ping"
check_none "no alert fires" firing
check_none "no node has logged a warning" found -iE '\b(warning|error)\b' "$LAB_DIR"/n?.log
lab_end
