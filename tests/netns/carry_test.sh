#!/usr/bin/env bash
# The host's own configuration follows its NICs into switches and bonds and back, whole.
#
#     nic11 … nicN, one configuration each (host_configurations.txt) ──── far11 … farN in "router"
#
# The oracle knows nothing of kar: all that ip prints of addresses, routes, rules, neighbours and
# nexthops, and all per-interface sysctls, must be as before but for the interfaces' names.
#
# test: netns 15s 30%
# needs: bond subtrees vlan
here=$(dirname "$0")
. "$here/lib.sh"

titles=() pings=() late=""

# Fills $titles and $pings, and writes the batches for the host and its router.
read_configurations() {
    local n=10 line title="" skipped=""
    while IFS= read -r line; do
        [[ $line != \#* ]] || continue
        if [ -z "$line" ]; then
            title="" skipped=""
        elif [ -z "$title" ]; then
            title=$line n=$((n + 1))
            titles[n]=$title
            add_nic $n
        elif [ -z "$skipped" ]; then
            line=${line//OTHER/other} line=${line//NIC/nic$n} line=${line//N/$n}
            case $line in
            needs*) section "$title" "${line#* }" || { skipped=1 && unset "titles[n]"; } ;;
            ping*) pings[n]=${line#* } ;;
            sysctl*) late+="${line#* }"$'\n' ;;
            *) echo "$line" >&4 ;;
            esac
        fi
    done <"$here/host_configurations.txt" 3>"$LAB_DIR/links" 4>"$LAB_DIR/host" 5>"$LAB_DIR/router"
}

add_nic() {
    echo "link add nic$1 up type veth peer name far$1 netns router" >&3
    printf '%s\n' "link set far$1 up" "address add 10.$1.0.1/16 dev far$1" "address add 10.$1.0.254/16 dev far$1" \
        "address add 172.16.$1.1/32 dev lo" "address add fd00:$1::1/128 dev lo" \
        "address add 2001:db8:$1::1/64 dev far$1 nodad" "address add 2001:db8:$1::fe/64 dev far$1 nodad" \
        "address add fe80::1/64 dev far$1 nodad" >&5
}

snapshot() { # the prefix of the interfaces that have the host's addresses now
    local n folders=()
    {
        ip -d -j address && ip -d -j route show table all && ip -d -j -4 rule && ip -d -j -6 rule &&
            ip -d -j neighbour show nud permanent && ip -d -j neighbour show proxy && ip -d -j nexthop
    } | gojq -rsf "$here/carry.jq" || echo "ip failed at $EPOCHREALTIME"
    for n in "${!titles[@]}"; do folders+=(/proc/sys/net/ipv[46]/{conf,neigh}/"$1$n"); done
    grep -rs --exclude=stable_secret --exclude=base_reachable_time --exclude=retrans_time . "${folders[@]}"
}

# A NIC keeps its link-local addresses while it is a port, and they do no harm there.
differences() { # prefix
    local port='"nic[0-9]*"'
    [ "$1" != nic ] || port=none
    diff <(sed -E "s/nic([0-9]+)/$1\\1/g" "$LAB_DIR/before" | sort) \
        <(snapshot "$1" | grep -v "$port.*\"fe80::[0-9]*:2\"" | sort) | grep '^[<>]'
    return 0
}

unanswered() {
    local n
    for n in "${!pings[@]}"; do
        ping -c 1 -w 10 "${pings[n]}" >/dev/null || echo "${titles[n]}: no answer from ${pings[n]}" &
    done | cat
}

expect_on() { # prefix, situation
    local n line found others
    wait_until none differences "$1"
    others=$none_said
    for n in "${!titles[@]}"; do
        found=""
        while IFS= read -r line; do
            [[ $line != *[a-z]${n}[\"/:v]* ]] || found+=$'\n'$line
        done <<<"$others"
        check "$2: ${titles[n]}" "as before$found" "as before"
    done
    check "$2: nothing at all differs" "${others:+some lines differ: ${others:0:300}}." .
    until_none "$2: packets pass" unanswered
}

apply() { # situation, a document in which N is each number
    local n
    for n in "${!titles[@]}"; do printf -- '---\n%s\n' "${2//N/$n}"; done |
        karctl apply --yes --force --timeout 5m -f - >"$LAB_DIR/said" 2>&1
    local code=$?
    check "$1: kar succeeds ($(grep -v ' active\|is interrupted$\|say --yes' "$LAB_DIR/said" | tail -n 12))" $code 0
}

delete() { # kind, prefix
    local n names=()
    for n in "${!titles[@]}"; do names+=("$2$n"); done
    karctl "$1" delete "${names[@]}" --yes --force --timeout 5m >"$LAB_DIR/said" 2>&1
    local code=$?
    check "deleting: kar succeeds ($(tail -n 5 "$LAB_DIR/said"))" $code 0
}

ip netns add router && ip -n router link set lo up || exit 1
read_configurations
ip link add other up type veth peer name other-far netns router || exit 1
ip -n router -batch - <<<$'link set other-far up\naddress add 10.250.0.1/24 dev other-far
address add 2001:db8:250::1/64 dev other-far nodad' || exit 1
ip -batch "$LAB_DIR/links" && ip -n router -batch "$LAB_DIR/router" || exit 1
ip address add 10.250.0.2/24 dev other && ip address add 2001:db8:250::2/64 dev other nodad || exit 1
while read -r path value; do [ -z "$path" ] || echo "$value" >"/proc/sys/net/$path" || exit 1; done <<<"$late"
grep '^address\|^link' "$LAB_DIR/host" | ip -batch - || exit 1
until_none "duplicate address detection is over" ip -6 address show tentative
grep -v '^address\|^link\|^rule.*:' "$LAB_DIR/host" | ip -batch - || exit 1
grep '^rule.*:' "$LAB_DIR/host" | ip -6 -batch - || exit 1
snapshot nic >"$LAB_DIR/before"
check "there are at least 25 configurations" $((${#titles[@]} >= 25)) 1
check "the oracle sees them" $(($(grep -c '^{.*"nic[0-9]' "$LAB_DIR/before") > 150)) 1
expect_on nic "before kar"

kard_start
karctl init --node n1 >/dev/null || exit 1

apply "switches" '{kind: switch, name: swN, spec: {uplink: nicN}}'
expect_on sw "on a switch"
if [ -z "${KAR_HOST_LACKS_ONLY:-}" ]; then
    kard_kill 2>/dev/null
    for n in "${!titles[@]}"; do echo "link delete sw$n"; done | ip -batch -
    kard_start
    expect_on sw "after the switches were deleted by hand"
fi
delete switch sw
expect_on nic "back from a switch"

if section "bonds" bond; then
    apply "bonds" '{kind: bond, name: lagN, spec: {members: [nicN], mode: active-backup}}'
    expect_on lag "on a bond"
    apply "another mode" '{kind: bond, name: lagN, spec: {members: [nicN], mode: balance-xor}}'
    expect_on lag "on a bond that was recreated"
    delete bond lag
    expect_on nic "back from a bond"
fi
lab_end
