#!/usr/bin/env bash
# bench/failover.sh [ROUNDS]: the time for which a load balancer sends connections to a stopped target, on
# an idle node and while another project changes the largest firewall of its default quota. Prints the
# means and their ratios. Needs VRFs and bridge conntrack; without them, run it in tests/vm/in_vm.sh.
here=$(dirname "$0")
export KARD=${KARD:-$here/../build/release/src/kard} KARCTL=${KARCTL:-$here/../build/release/cli/karctl}
. "$here/../tests/netns/exit_lib.sh"
. "$here/../tests/netns/open_flows.sh"
rounds=${1:-10}

exit_cluster 1
must 1 project create shop --underlay eth1
tenant_apply <<END
{kind: router, name: red, nodes: all, spec: {forwards: [{address: 10.1.0.50, tcp: 80, targets: [b, e]}]}}
{kind: overlay, name: web, nodes: all, spec: {underlay: eth1, router: red, subnet: 10.1.0.0/24}}
$(for guest in a:11 b:12 e:14; do echo "{kind: port, name: ${guest%:*}, nodes: [n1], spec: {type: veth, switch: web, address: 10.1.0.${guest#*:}}}"; done)
END
for guest in a:11 b:12 e:14; do tenant_guest 1 "${guest%:*}" "10.1.0.${guest#*:}/24"; done
flows serve e 10.1.0.14 80 >/dev/null
must 1 --project shop router create main
must 1 --project shop firewall create allow --in tcp=22
must 1 --project shop overlay create web --router main --firewall allow

firewall() { # prefixes, the last of eight ports
    local i from=""
    for ((i = 0; i < $1; i++)); do from+="100.$((64 + i / 100)).$((i % 100 * 2)).0/24,"; done
    echo "{kind: firewall, name: allow, spec: {in: [{tcp: [22, 25, 80, 443, 587, 993, 5432, $2]${from:+, from: [${from%,}]}}]}}"
}
change() { firewall "$@" | node 1 --project shop apply --timeout 10m -f - >"$LAB_DIR/change" 2>&1 || { cat "$LAB_DIR/change" && exit 1; }; }

# The failures are spread evenly over the row's duration: that of its change, or of a health check's interval.
declare -A duration_us=([idle]=1000000) changes=([add]="1024 8443" [edit]="1024 8444" [remove]="0 8443")
run_change() { [ "$1" = idle ] || change "${changes[$1]% *}" "${changes[$1]#* }"; } # row
measure() {                                                                         # row, round
    local changer wait_us=$((duration_us[$1] * (2 * $2 + 1) / (2 * rounds)))
    flows serve b 10.1.0.12 80 >/dev/null
    flows pin probe tcp a b 10.1.0.50 80 >/dev/null
    run_change "$1" &
    changer=$!
    sleep "$(printf %d.%06d $((wait_us / 1000000)) $((wait_us % 1000000)))"
    echo "$1 $(flows failover a b 10.1.0.50 80) ${duration_us[$1]}" >>"$LAB_DIR/times"
    wait $changer || exit 1
}

for row in add edit remove; do
    began=${EPOCHREALTIME/[.,]/}
    run_change $row
    duration_us[$row]=$((${EPOCHREALTIME/[.,]/} - began))
done
for ((round = 0; round < rounds; round++)); do
    for row in idle add edit remove; do measure $row $round; done
done
node 1 metrics | grep '^kar_component_'
awk -v n="$rounds" '{ sum[$1] += $2; whole[$1] = $3 / 1e6 } END {
    split("idle add edit remove", rows)
    for (i = 1; i <= 4; i++) {
        ratio = sum[rows[i]] / sum["idle"]
        worst = ratio > worst ? ratio : worst
        printf "%-6s  failover %.2f s  ratio %.2f  spread over %.1f s\n", rows[i], sum[rows[i]] / n, ratio, whole[rows[i]]
    }
    printf "worst ratio %.2f (target 1.5)\n", worst
    exit worst > 1.5
}' "$LAB_DIR/times"
