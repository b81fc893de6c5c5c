# forger.sh: a guest that sends forbidden packets without pause, and a neighbour that counts them. Used
# in namespaces and under systemd, beside a running kard.
#
#      forger  guarded, sends from 10.1.0.11 and, forbidden, from 10.1.0.99 ── lan ── victim  10.1.0.12
# shellcheck shell=bash

forger_start() { # seconds between packets
    local guest
    karctl apply --yes --timeout 3m -f - >/dev/null <<'END' || exit 1
- {kind: switch, name: lan}
- {kind: port, name: victim, spec: {switch: lan, type: veth, guest_mac: "02:00:00:00:00:12"}}
- {kind: port, name: forger, spec: {switch: lan, type: veth, guest_mac: "02:00:00:00:00:11", address: 10.1.0.11}}
END
    for guest in forger victim; do
        ip netns add $guest && ip link set $guest-gst netns $guest up || exit 1
    done
    ip -n victim address add 10.1.0.12/24 dev victim-gst || exit 1
    ip -n forger -batch - <<<"address add 10.1.0.11/24 dev forger-gst
        address add 10.1.0.99/24 dev forger-gst
        neighbour add 10.1.0.12 lladdr 02:00:00:00:00:12 dev forger-gst" || exit 1
    nsenter --net=/run/netns/victim nft 'table ip seen { counter allowed {}; counter forbidden {}
        chain input { type filter hook input priority 0
            ip saddr 10.1.0.11 udp dport 9 counter name allowed drop
            counter name forbidden drop; }; }' || exit 1
    forger_send 10.1.0.11 9 0.05
    forger_send 10.1.0.99 9 "$1"
}

forger_pids=()
forger_send() { # source address, UDP port, seconds between packets
    nsenter --net=/run/netns/forger perl -MSocket -e '($from, $port, $pause) = @ARGV;
        socket(S, AF_INET, SOCK_DGRAM, 0); bind(S, pack_sockaddr_in(0, inet_aton($from))) or die;
        $to = pack_sockaddr_in($port, inet_aton("10.1.0.12"));
        for (;;) { send(S, "x", 0, $to); select(undef, undef, undef, $pause) if $pause }' "$@" &
    forger_pids+=($!)
}

forger_stop() { kill "${forger_pids[@]}"; }

arrived() { # allowed or forbidden; prints the number of packets since the last call
    [[ $(nsenter --net=/run/netns/victim nft reset counter ip seen "$1") =~ packets\ ([0-9]+) ]] && echo "${BASH_REMATCH[1]}"
}

arrives() { [ "$(arrived "$1")" -gt 0 ]; }

stays_closed() { # when
    arrived allowed >/dev/null
    check "$1: allowed packets pass" "$(wait_until arrives allowed; echo $?)" 0
    check "$1: no forbidden packet has passed" "$(arrived forbidden)" 0
}

is_open() { check "$1: forbidden packets pass" "$(wait_until arrives forbidden; echo $?)" 0; }

# "owned" or "unowned" if all of kar's tables are so; "none" without any.
ownership() {
    nft -t list ruleset | awk '/^table [a-z]+ kar / { n++ } /flags owner/ { owned++ }
        END { print !n ? "none" : owned == n ? "owned" : owned ? "mixed" : "unowned" }'
}

flush_often() {
    local i
    for ((i = 0; i < $1; i++)); do nft flush ruleset || return; done
}
