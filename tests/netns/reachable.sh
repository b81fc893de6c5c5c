# reachable.sh: who speaks to the host while its NIC moves into something: sourced after lib.sh. Wants a
# namespace far that reaches it at 192.0.2.3, and answers at 192.0.2.1.
# shellcheck shell=bash

# A session such as a login: every 50 ms a line goes to the host and must come back. It ends with its
# first error, or when its file goes.
session='use IO::Socket::INET; $| = 1; my $n = 0;
    my $s = IO::Socket::INET->new(PeerAddr => $ARGV[0], PeerPort => 7, Timeout => 10) or die "no connection: $!";
    while (-e $ARGV[1]) { $n++; print $s "$n\n"; my $back = <$s>; die "ended after $n" if !defined $back || $back != $n;
        select undef, undef, undef, 0.05; } print "alive\n"'
echo_server='use IO::Socket::INET; my $l = IO::Socket::INET->new(LocalPort => 7, Listen => 9, ReuseAddr => 1) or die $!;
    $SIG{CHLD} = "IGNORE"; while (my $s = $l->accept) { next if fork; $s->autoflush(1); while (<$s>) { print $s $_ } exit }'
perl -e "$echo_server" &
session_begin() { # address
    touch "$LAB_DIR/session"
    ip netns exec far perl -e "$session" "$1" "$LAB_DIR/session" >"$LAB_DIR/session.log" 2>&1 &
    session_pid=$!
    sleep 0.3
}
session_lives() { # what
    check_none "$1: the session from before lives" kill -0 $session_pid
    rm -f "$LAB_DIR/session"
    wait $session_pid
    check "$1: every line came back" "$(<"$LAB_DIR/session.log")" alive
}
# Ten pings a second; fewer in the VM, whose emulated processor may stand still for that long.
pings_a_second=10
[ -z "${KAR_HOST_LACKS_ONLY:-}" ] || pings_a_second=4
ping_for() { # tenths of a second
    exec ip netns exec far ping -i "0.$((100 / pings_a_second))" -c $((($1 * pings_a_second + 9) / 10)) \
        -W 2 192.0.2.3 >"$LAB_DIR/ping" 2>&1
}
# Pings while the command runs and what it began is done: at most one is lost.
unnoticed() { # what, command…
    local what=$1 lost
    shift
    ping_for 20 &
    local ping=$!
    sleep 0.2
    "$@" >"$LAB_DIR/out" 2>&1
    check "$what: done ($(tail -n 1 "$LAB_DIR/out"))" $? 0
    wait $ping
    lost=$(sed -n 's/^\([0-9]*\) packets transmitted, \([0-9]*\) received.*/\1 \2/p' "$LAB_DIR/ping")
    check "$what: at most one ping is lost ($lost)" "$((${lost% *} - ${lost#* } <= 1))" 1
}
where() { # address: the interfaces that have it
    ip -br addr show to "$1" | sed 's/[ @].*//' | paste -sd' '
}
route_to() { ip -j route show "$1" | gojq -r 'map("\(.dev) \(.metric // 0) \(.prefsrc // "")") | join(", ")' | sed 's/ $//'; }

# The kill rounds: a command is begun and kard killed within 60 ms; pings go on.
killed_during() { # round, command…
    local round=$1 ping change lost
    shift
    ping_for 12 &
    ping=$!
    "$@" >/dev/null 2>&1 &
    change=$!
    sleep "0.$(printf %06d $((RANDOM * 32768 % 60000)))"
    kard_kill
    wait $change
    wait $ping
    lost=$(sed -n 's/^\([0-9]*\) packets transmitted, \([0-9]*\) received.*/\1 \2/p' "$LAB_DIR/ping")
    check "round $round: killed, at most one ping is lost ($lost)" "$((${lost% *} - ${lost#* } <= 1))" 1
    kard_start
    for _ in $(seq 1 400); do kard_settled && break; sleep 0.02; done
}

# As ifupdown has it: a server in far that grants 192.0.2.50, and a client of the host's own on eth1, which
# has the lease when this returns.
lease_of_the_host() { # interface of far
    printf '%s\n' 'start 192.0.2.50' 'end 192.0.2.50' "interface $1" "lease_file $LAB_DIR/leases" \
        "pidfile $LAB_DIR/udhcpd.pid" 'option subnet 255.255.255.0' 'option router 192.0.2.1' \
        'option lease 12' 'min_lease 10' >"$LAB_DIR/udhcpd.conf"
    touch "$LAB_DIR/leases"
    ip netns exec far udhcpd -f "$LAB_DIR/udhcpd.conf" >/dev/null 2>&1 &
    cat >"$LAB_DIR/dhcp-script" <<'S'
#!/bin/sh
case $1 in bound | renew)
    ip addr replace "$ip/24" dev "$interface" valid_lft "$lease" preferred_lft "$lease"
    ip route replace default via "$router" dev "$interface" 2>/dev/null ;;
esac
S
    chmod +x "$LAB_DIR/dhcp-script"
    export LAB_DIR
    udhcpc -f -i eth1 -s "$LAB_DIR/dhcp-script" >/dev/null 2>&1 &
    for _ in $(seq 1 200); do [ -n "$(where 192.0.2.50)" ] && break; sleep 0.05; done
}
