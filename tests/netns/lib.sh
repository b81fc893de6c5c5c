# lib.sh: what the real-kernel scripts share. Source it first: it puts the whole script into network,
# mount and process namespaces of its own, so that nothing it starts outlives it and nothing of the
# host's network is in reach.
#
#     here=$(dirname "$0"); . "$here/lib.sh"
#     lab_nics eth1 eth2        # foreign interfaces: one end of a veth each, the other end is up
#     kard_start
#     karctl init
#     check "a switch is there" "$(ip -j link show dev lan | gojq -r '.[0].ifname')" lan
#     lab_end                   # prints "N passed, N failed, N skipped" and exits
#
# Needs: KARD and KARCTL (paths of the binaries; ctest sets them, else the dev build is taken). KAR_KARCTL
# takes the place of the latter, except in tests of karctl itself: an instrumented one takes long to start,
# and longer still if it looks for leaks at its end. With NFT_OF=13, nft is that of Debian 13.

# shellcheck shell=bash
set -u
export LC_ALL=C NO_COLOR=1
lab_source=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
. "$lab_source/tests/check.sh"
. "$lab_source/tests/netns/kernel.sh"
KARD=${KARD:-$lab_source/build/dev/src/kard}
KARCTL=${KAR_KARCTL:-${KARCTL:-$lab_source/build/dev/cli/karctl}}
export KARD KARCTL

if [ -z "${LAB_INSIDE:-}" ]; then
    [ -z "${NFT_OF:-}" ] || nft_program=$("$lab_source/tests/netns/nft_of.sh" "$NFT_OF") || exit 1
    export nft_program
    map=""
    if [ "$(id -u)" != 0 ]; then
        map="--map-root-user --map-auto"
        # shellcheck disable=SC2086
        quietly unshare $map --net true || { skip "the whole test" namespaces && exit 77; }
    fi
    # shellcheck disable=SC2086
    LAB_INSIDE=1 exec unshare $map --net --mount --pid --fork --kill-child --mount-proc -- \
        bash "$0" "$@"
fi
mount -t sysfs none /sys 2>/dev/null # this namespace's interfaces
mount -t tmpfs none /run             # ip netns keeps its names here
ip link set lo up
[ -z "${nft_program:-}" ] || mount --bind "$nft_program" /usr/sbin/nft || exit 1

LAB_DIR=$(mktemp -d "${TMPDIR:-/tmp}/kar-lab.XXXXXX")
export KARD_ROOT=$LAB_DIR/root
mkdir -p "$KARD_ROOT"
kard_pid="" vale_pid=""

# The logs go with the lab, so a test that fails shows their last lines.
lab_remove() {
    [[ $? = @(0|77) ]] || tail -v -n 8 "$LAB_DIR"/{kard,n?}.log 2>/dev/null
    rm -rf "$LAB_DIR"
}
trap lab_remove EXIT

karctl() { "$KARCTL" "$@"; }

lab_nics() {
    for nic in "$@"; do
        ip link add "$nic" type veth peer name "$nic-far" && ip link set "$nic" up &&
            ip link set "$nic-far" up || exit 1
    done
}

kard_start() { # further arguments go to kard
    # The VM has one emulated processor: the test's scripts are not to hold kard up in the
    # middle of moving an address.
    ${KAR_HOST_LACKS_ONLY:+nice -n -15} "$KARD" "$@" >>"$LAB_DIR/kard.log" 2>&1 &
    kard_pid=$!
    for _ in $(seq 1 3000); do # the kernel lock that all namespaces share may be held for seconds
        karctl status >/dev/null 2>&1
        [ $? = 4 ] || return 0 # it answers: what, does not matter. A socket may be a killed one's
        kill -0 "$kard_pid" 2>/dev/null || break
        sleep 0.02
    done
    echo "kard did not start:"
    cat "$LAB_DIR/kard.log"
    exit 1
}

kard_kill() { # as a crash does
    kill -KILL "$kard_pid"
    wait "$kard_pid" 2>/dev/null
    kard_pid=""
}

kard_stop() {
    kill -TERM "$kard_pid"
    wait "$kard_pid"
    local r=$?
    kard_pid=""
    [ $r = 0 ] || grep -A 60 -m 1 'Sanitizer' "$LAB_DIR/kard.log" >&2
    return $r
}

# The kard-vale beside $KARD, where kard looks for it. As under its unit, it has a descriptor store:
# after SIGTERM the next one takes over its guests, as with systemctl restart.
fd_store=${KARD%/*}/../tests/netns/fd_store
# shellcheck disable=SC2120
vale_start() { # a command that runs it, if any
    local dir=$KARD_ROOT/run/kard-vale until=$((SECONDS + 60)) started
    mkdir -p "$dir" && touch "$LAB_DIR/kard-vale.log"
    started=$(grep -c ' serves ' "$LAB_DIR/kard-vale.log")
    if [ ! -x "$fd_store" ]; then # a build without tests has none
        fd_store=$LAB_DIR/fd_store
        cc -D_GNU_SOURCE -I "$lab_source/src" -o "$fd_store" "$lab_source"/{tests/netns/fd_store.c,src/service/fds_unix.c} || exit 1
    fi
    "$fd_store" "$dir.store" "$@" "$KARD-vale" --dir "$dir" >>"$LAB_DIR/kard-vale.log" 2>&1 &
    vale_pid=$!
    until [ "$(grep -c ' serves ' "$LAB_DIR/kard-vale.log")" -gt "$started" ]; do
        if ! kill -0 "$vale_pid" 2>/dev/null || [ $SECONDS -ge $until ]; then
            echo "kard-vale did not start:"
            cat "$LAB_DIR/kard-vale.log"
            exit 1
        fi
        sleep 0.02
    done
}

# The kard-guest beside $KARD, where the kard of that root looks for it. kard connects once it listens.
# shellcheck disable=SC2120
guest_service_start() { # root ($KARD_ROOT), a command that runs it
    local root=${1:-$KARD_ROOT}
    mkdir -p "$root/run"
    "${@:2}" "$KARD-guest" --socket "$root/run/kard-guest.sock" >>"$LAB_DIR/kard-guest.log" 2>&1 &
    # shellcheck disable=SC2034
    guest_service_pid=$!
}

# The kard-filter beside $KARD. With it the nftables tables are owned, as under the packaged units, and a
# test cannot damage them. For a reboot, kill it together with kard.
# shellcheck disable=SC2120
filter_holder_start() { # root ($KARD_ROOT), a command that runs it
    local socket=${1:-$KARD_ROOT}/run/kard-filter.sock
    mkdir -p "${socket%/*}" && rm -f "$socket"
    "${@:2}" "$KARD-filter" --socket "$socket" &
    filter_holder_pid=$!
    until [ -S "$socket" ]; do kill -0 $filter_holder_pid && sleep 0.02 || exit 1; done
}

helper_start() { # the kard-helper beside $KARD, confined to its root directory; socat stands in for systemd
    local socket=$KARD_ROOT/run/kard-helper.sock
    mkdir -p "$KARD_ROOT/run" && rm -f "$socket"
    socat "UNIX-LISTEN:$socket,fork" "EXEC:$KARD-helper --root $KARD_ROOT,nofork" 2>>"$LAB_DIR/kard-helper.log" &
    until [ -S "$socket" ]; do kill -0 $! && sleep 0.02 || exit 1; done
}

vale_kill() { # as a crash does
    kill -KILL "$vale_pid"
    wait "$vale_pid" 2>/dev/null
    vale_pid=""
}

# The interface of this name. Nothing where there is none: found in the list of all, so that ip's failure
# is one.
ifname_of() { # name, options of ip
    local name=$1
    shift
    ip "$@" -j link | gojq -r --arg name "$name" '.[] | select(.ifname == $name).ifname'
}

# Waits until running pings have each logged so many more replies.
await_replies() { # what, count, the files with their output
    local file
    local -A wanted
    for file in "${@:3}"; do wanted[$file]=$(($2 + $(reply_count "$file") + 0)); done
    for file in "${@:3}"; do until_none "$1 (${file##*/})" has_replies "$file" "${wanted[$file]}"; done
}
reply_count() { grep -sc 'bytes from' "$1"; }
has_replies() { [[ $(reply_count "$1") -ge $2 ]]; } # file, count

# What the kernel has, in a form that two moments can be compared in: ids, counters, timers, the
# kernel's own link-local addresses, and the carrier, which it notices some time later, left out.
# One gojq for all: an emulated machine takes 0.4 s to start it. Two that failed are not the same.
kernel_snapshot() {
    local command list lists=""
    for command in "ip -d -j link" "ip -j addr" "ip -j route show table all" "bridge -j fdb" "bridge -j vlan"; do
        list=$($command) || { echo "$command failed at $EPOCHREALTIME" && return 1; }
        lists+=${list:-[]}$'\n'
    done
    gojq -s '
        (.[0] | map(del(.ifindex, .link_index, .stats, .stats64, .gso_max_size, .num_tx_queues, .operstate)
            | .flags -= ["LOWER_UP", "NO-CARRIER"]
            | if .linkinfo.info_data then .linkinfo.info_data |= del(.topology_change, .root_id, .bridge_id,
                .root_port, .root_path_cost) else . end
            | walk(if type == "object" then with_entries(select(.key | endswith("_timer") | not)) else . end)
            ) | sort_by(.ifname)),
        (.[1] | map({ifname, addr_info: [.addr_info[] | select(.scope != "link")
            | {local, prefixlen, scope}] | sort_by(.local)}) | sort_by(.ifname)),
        (.[2] | map(select(.type != "multicast" and (.dst | test("^(fe80|ff00)") | not)))
            | map(.flags -= ["linkdown", "dead"]) | sort_by(.dst, .dev, .gateway)),
        (.[3] | map(select(.state == "permanent" and (.mac | test("^(33:33|01:00|01:80:c2)") | not)))
            | sort_by(.ifname, .mac, .dst)),
        (.[4] | sort_by(.ifname))' <<<"$lists"
}

# Whether the agent has nothing left to do; what it has, in $standing.
kard_settled() {
    standing=$(karctl drift -o json)
    standing=${standing//[[:space:]]/}
    [[ $standing == '{"standing":[],'* ]]
}

lab_end() {
    [ -z "$kard_pid" ] || kard_stop
    check_end
    exit
}

# Ends a test whose main section was skipped. It can still fail, but does not count as passed.
lab_end_skipped() {
    [ -z "$kard_pid" ] || kard_stop
    check_end
    exit $((lab_failed ? 1 : 77))
}
