#!/usr/bin/env bash
# An adopted bridge under Debian's ifupdown2, on the network of rollback.sh: edits that cut the host off,
# and objects that version 0.4 has stored. twins_test.sh has random edits by both programs.
#
# test: netns 50s 20%
# test.0_4: netnslong 20s 20% RELEASE=d363fe49 objects_of_0_4 union_of_0_4
# packages: ifupdown2
# shellcheck disable=SC2317 # scenarios are called by name
here=$(dirname "$0")
ifupdown2=$("$here/../../scripts/fetch-package" ifupdown2) || exit 1
. "$here/release.sh"
[ -z "${RELEASE:-}" ] || release_build "$RELEASE"
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/rollback.sh"
. "$here/ifupdown2.sh"

reload() { # port, address, further lines…
    printf '%s\n' 'auto vmbr0' 'iface vmbr0 inet static' " bridge-ports $1" " address $2/24" ' gateway 192.0.2.254' \
        ' bridge-stp off' "${@:3}" >/etc/network/interfaces
    check_none "ifreload" found '^error' <<<"$(ifupdown2 ifreload -a)"
}

vmbr0() {
    ip -n n1 -j address | gojq -r '[(.[] | select(.master == "vmbr0") | .ifname),
        (.[] | select(.ifname == "vmbr0") | .addr_info[] | select(.family == "inet") | .local)] | join(" ")'
}

imported_host() {
    network 1
    ifupdown2_install
    ip -n n1 address flush dev eth0
    reload eth0 192.0.2.1
    node_start 1 && node_ready 1
    node 1 init --node n1 >/dev/null
    node 1 import 2>/dev/null | node 1 apply -f - >/dev/null
    check "the host is imported" $? 0
}

scenario_wrong_uplink() {
    imported_host
    rolls_back far 192.0.2.1 switch set vmbr0 --uplink eth1
    check "the bridge has only its old uplink" "$(vmbr0)" "eth0 192.0.2.1"
}

scenario_wrong_subnet() {
    imported_host
    local routes
    routes=$(ip -n n1 route)
    rolls_back far 192.0.2.1 switch set vmbr0 --address 10.66.0.1/24 --gateway 10.66.0.254
    check "the manager's routes are restored as they were" "$(ip -n n1 route)" "$routes"
}

# The cable has moved to eth1, and the operator has followed it in the file.
scenario_kars_version_cuts_the_host_off() {
    imported_host
    ip -n n1 -batch - <<<$'link set eth0 down nomaster\nlink set eth1 down\nlink set eth0 name old
link set eth1 name eth0\nlink set old name eth1'
    reload eth1 192.0.2.1
    until_none "the difference is reported" status_lacks 1 "uplink is eth1 on the host and eth0 in kar"
    rolls_back far 192.0.2.1 drift resolve --take kar
    sleep 3
    check "it is not tried again" "$(vmbr0)" "eth1 192.0.2.1"
    node 1 drift resolve --take host --yes >"$LAB_DIR/said" 2>&1
    check "the host's version can still be taken" $? 0
    until_none "which converges" status_lacks 1 converged
}

# An edit in kar has cut the host off, and the operator reloads the manager's file.
scenario_rescued_by_reload() {
    imported_host
    node 1 switch set vmbr0 --uplink eth1 --address 10.66.0.1/24 --gateway 10.66.0.254 --yes --force >/dev/null 2>&1
    reload eth0 192.0.2.1
    is_held_back
    sleep 3
    reload eth0 192.0.2.1
    sleep 3
    check "the edit is not tried again" "$(vmbr0) $(metric rollbacks_total)" "eth0 192.0.2.1 1"
}

# kar applies its edit again only when ifreload has finished, however long its steps take.
scenario_slow_reload() {
    imported_host
    stays far 192.0.2.7 switch set vmbr0 --address 192.0.2.7/24
    reload eth0 192.0.2.1 " post-up sleep 4 && ip -o -4 address show dev vmbr0 >$LAB_DIR/addresses"
    check_has "the reload's last step finds the manager's address" "$(cat "$LAB_DIR/addresses")" 192.0.2.1/24
    until_is "the edit is applied afterwards" "eth0 192.0.2.7" vmbr0
    until_none "which converges" status_lacks 1 converged
}

scenario_listen_address() {
    imported_host
    printf '%s\n' "node: n1" "listen: 192.0.2.1" >/etc/kard/kard.yaml
    restart
    check_has "replacing it is warned of" "$(node 1 switch set vmbr0 --address 192.0.2.7/24 --dry-run 2>&1)" \
        "n1 listens on 192.0.2.1, which this change removes"
}

address_updates() { grep -c "addresses of node n1 updated" "$LAB_DIR/n1.log"; }
updates_exceed() { [ "$(address_updates)" -gt "$1" ]; }
no_update_follows() { ! patience=13 wait_until updates_exceed "$(address_updates)"; } # longer than their least interval

scenario_duplicate_address() {
    imported_host
    node 1 token create >/dev/null 2>&1 # a node that expects no peer publishes nothing
    ip -n n1 -batch - <<<$'link set eth1 up\naddress add 192.0.2.1/24 dev eth1\nroute prepend default via 192.0.2.254 dev eth1'
    restart
    patience=13 until_none "the node object settles" no_update_follows
}

scenario_objects_of_0_4() {
    KARD=$release_kard KARCTL=$release_karctl imported_host
    restart
    until_is "the spare default route of 0.4 is removed" 1 sh -c 'ip -n n1 route show default | wc -l'
    stays far 192.0.2.7 switch set vmbr0 --address 192.0.2.7/24
    reload eth0 192.0.2.1
    until_is "an edit in kar replaces the address, also after a reload" "eth0 192.0.2.7" vmbr0
    reload eth0 192.0.2.9
    until_none "an edit of the file is reported" status_lacks 1 "192.0.2.9/24 on the host"
    check "and counted" "$(metric host_differences)" 1
    until_none "and works" unreached far 192.0.2.9
}

scenario_union_of_0_4() {
    KARD=$release_kard KARCTL=$release_karctl imported_host
    node 1 switch set vmbr0 --uplink eth1 --yes >/dev/null 2>&1
    check "0.4 leaves both uplinks in the bridge" "$(vmbr0)" "eth0 eth1 192.0.2.1"
    restart
    until_none "that is reported" status_lacks 1 "uplink is eth0, eth1 on the host and eth1 in kar"
    check "and not changed" "$(vmbr0)" "eth0 eth1 192.0.2.1"
    node 1 drift resolve --take host --yes >"$LAB_DIR/said" 2>&1
    until_is "until a version is taken" "eth0 192.0.2.1" vmbr0
    until_none "which converges" status_lacks 1 converged
}

[ $# != 0 ] || mapfile -t scenarios < <(all_scenarios | grep -v '_of_0_4$')
scenarios_run "$@" "${scenarios[@]}"
