#!/usr/bin/env bash
# What filter_owner_test.sh runs in its VM.
#
#     filter_owner_guest.sh DEB OLD-DEB
[ -d /run/kar-vm/host ] && [ -d /run/systemd/system ] || {
    echo "this changes the installed kard and the firewall; run tests/vm/filter_owner_test.sh"
    exit 1
}
set -u
. "$(dirname "$0")/../check.sh"
. "$(dirname "$0")/../netns/forger.sh"
deb=$1 old=$2

does() {
    local said
    said=$("$@" 2>&1) && said="" || said="failed: $said"
    check "$*" "${said:-done}" "done"
}
becomes() { # ownership, when
    until_is "$2: the tables are $1" "$1" ownership
    stays_closed "$2"
}
while_flushing() { # command…
    while nft flush ruleset; do sleep 0.5; done &
    does "$@"
    does kill $!
}

check "the installation has started the holder" "$(systemctl is-active kard-filter.service)" active
does dpkg -P kar
does dpkg -i "$old"
does karctl init --node n1
forger_start 0.005
does karctl firewall create only9 --in udp=9
does karctl port set victim --firewall only9 --yes --timeout 3m
forger_send 10.1.0.11 10 0.005
becomes unowned "version 0.3"
does dpkg -i "$deb"
becomes owned "the upgrade from 0.3"
check "the socket serves only kard" "$(stat -c '%a %U' /run/kard-filter.sock)" "600 kard"

does flush_often 100
does systemctl restart nftables
does systemctl reload nftables
becomes owned "100 flushes"
while_flushing systemctl stop kard
does flush_often 5
while_flushing systemctl kill --signal KILL kard-filter.service
while_flushing systemctl daemon-reexec
becomes owned "kard is stopped, and the holder is killed"
check "nothing has started kard" "$(systemctl is-active kard)" inactive
while_flushing systemctl start kard
before=$(systemctl show -P MainPID kard)
while_flushing dpkg -i "$deb"
becomes owned "an upgrade"
check "which has restarted kard" "$(systemctl show -P MainPID kard | grep -cvxE "0|$before")" 1

does systemctl restart kard-filter.socket
does systemctl restart kard
becomes owned "the socket is restarted"
chmod 600 /etc/nftables.conf
becomes unowned "kard cannot read the saved ruleset"
until_none "status says so" lacks /etc/nftables.conf karctl status
chmod 755 /etc/nftables.conf
becomes owned "it can again"

does dpkg -i "$old"
becomes unowned "the downgrade"
does karctl switch create older --timeout 3m
check_has "version 0.3 maintains the tables" "$(nft list set arp kar isolated)" older
does dpkg -i "$deb"
becomes owned "the second upgrade"

does systemctl stop 'kard*'
becomes unowned "the units are stopped"
nft flush ruleset
is_open "the control, a flush of unowned tables"
does systemctl start kard
until_is "kard restores them" owned ownership
arrived forbidden >/dev/null
check_none "no unit has failed" systemctl list-units --failed --no-legend 'kard*'

does dpkg -r kar
becomes unowned "the removal"
check "the holder is gone" "$(pidof kard-filter; echo $?)" 1
does dpkg -P kar
check "a purge deletes the tables" "$(ownership)" none
forger_stop
[ "$lab_failed" = 0 ] || journalctl -u kard -u 'kard-filter.*' -n 200 --no-pager
check_end
