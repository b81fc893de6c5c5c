#!/usr/bin/env bash
# readme_test.sh [PROFILE…]: the README's commands on two hosts with their firewalls on. After each one the
# operator runs the fixes that kar prints, once. The guests must then work, also after reloads and reboots.
#
# test: netns 70s 40%
# needs: br_netfilter
# packages: ifupdown2 bridge-utils ipset libvirt-daemon-system ufw systemd-resolved libsystemd-shared wireguard-go
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/hosts.sh"

if [ -z "${SCENARIO:-}" ]; then
    section "hosts with other programs" br_netfilter || lab_end_skipped
    [ $# != 0 ] || set -- proxmox libvirt
    for profile; do
        LAB_INSIDE="" SCENARIO=$profile bash "$0"
        check "$profile" $? 0
    done
    lab_end
fi

bridge=vmbr0
[ "$SCENARIO" = proxmox ] || bridge=br0

readme() { # the first words of a command
    sed -n "s/^sudo \(karctl $1[^#]*\)#.*/\1/p" "$lab_source/README.md" | sed "s/vmbr0/$bridge/" | grep .
}
# A node also reports the firewalls of the others.
fixes() { # node
    { lab exec "$1" karctl doctor -o json || true; } | gojq -r --arg own "^the firewall of ($1|this host) " \
        '[.checks[] | select(.result != "ok" and (.what | test($own))).fix] | unique[]'
}
has_fixes() { [ -n "$(fixes "$1")" ]; }
run_fixes() { # node
    wait_until has_fixes "$1"
    fixes "$1" | lab exec "$1" bash -e >/dev/null
    check "the fixes of $1 run" $? 0
    until_none "and suffice" fixes "$1"
}
converged() { lab exec "$1" karctl status >/dev/null || lab exec "$1" karctl status; }
reaches() { lab exec "$1" ping -q -c 1 -W 1 "$2" >/dev/null || echo "$1 does not reach $2"; }
has_bridges() { quietly lab exec "$1" ip link show red; }

guests_work() { # when
    for node in n1 n2; do wait_until has_bridges $node; done
    check_has "$1: a guest gets a lease" "$(lab plug n1 100 guests dhcp)" "gateway 10.20.0.1"
    until_none "$1: and names" lacks 203.0.113.80 lab exec ct100 drill @10.20.0.1 www.example.org
    until_none "$1: and the outside" reaches ct100 203.0.113.80
    lab plug n1 101 red 10.30.0.1/24 && lab plug n2 102 red 10.30.0.2/24
    until_none "$1: the overlay carries" reaches ct101 10.30.0.2
    for node in n1 n2; do until_none "$1: $node is converged" converged $node; done
}

hosts_make "$SCENARIO" "$SCENARIO"
lab boot || exit 1
lab exec n1 sh -c "$(readme init)" >/dev/null
check "init" $? 0
lab exec n1 sh -c "$(readme switch)" >"$LAB_DIR/out" 2>&1
check_has "the switch names the firewall" "$(<"$LAB_DIR/out")" "the firewall of n1 blocks switch guests"
run_fixes n1
run_fixes n2
token=$(lab exec n1 sh -c "$(readme token)" 2>&1 | grep -o 'KARD1-[^ ]*' | head -n 1)
lab exec n2 karctl join "$token" >/dev/null
check "join" $? 0
lab exec n1 sh -c "$(readme overlay)" >"$LAB_DIR/out" 2>&1
check_none "the overlay is not refused" found -A 4 '^error' "$LAB_DIR/out"
for node in n1 n2; do run_fixes $node; done
check_has "web" "$(lab exec n1 sh -c "$(readme web)" 2>&1)" http
guests_work "at first"

lab reload n1 && lab reload n2 || exit 1
guests_work "after reloads"
lab reboot n1 --kar-first && lab reboot n2 || exit 1
guests_work "after reboots"
lab_end
