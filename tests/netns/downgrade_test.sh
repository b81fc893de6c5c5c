#!/usr/bin/env bash
# Version 0.4 ignores the fields of later versions. While one is in use, a downgrade of the package
# keeps kard.service from starting, and the other nodes report an older kard that runs anyway.
#
# test: netnslong 5s 30%
here=$(dirname "$0")
. "$here/release.sh"
release_build d363fe49
. "$here/lib.sh"
. "$here/nodes.sh"
. "$here/guests.sh"

restart() { # with $KARD
    kill -TERM "${node_pid[2]}" && wait "${node_pid[2]}"
    node_start 2
    node_ready 2
    nodes_settle 120
}
has_nat() { on vm ping -c 1 -w 1 192.0.2.100 >/dev/null 2>&1 && echo yes || echo no; }
verdict() { node 1 status -o json | gojq -r '[.converged, .causes[].key] | join(" ")'; }

# Packages that have only the maintainer scripts, for a dpkg whose root is n2's directory.
package() { # version, source tree
    local dir=$LAB_DIR/kar-$1 script
    install -d -m 755 "$dir/DEBIAN"
    printf 'Package: kar\nVersion: %s\nArchitecture: all\nMaintainer: test\nDescription: test\n' "$1" \
        >"$dir/DEBIAN/control"
    for script in prerm postinst; do install -m 755 "$2/packaging/debian/kar.$script" "$dir/DEBIAN/$script"; done
    dpkg-deb --root-owner-group -b "$dir" "$dir.deb" >/dev/null
}
installs() { # version; prints whether systemd would start kard afterwards
    PATH=$(dirname "$KARD"):$PATH dpkg --root "$LAB_DIR/n2" --log /dev/null \
        --force-script-chrootless,not-root,bad-path -i "$LAB_DIR/kar-$1.deb" >"$LAB_DIR/dpkg.out" 2>&1 ||
        cat "$LAB_DIR/dpkg.out"
    [ -e "$LAB_DIR/n2/run/systemd/system/kard.service.d/downgrade.conf" ] && echo held || echo starts
}

nodes_make 2
nodes_join
guest_service_start "$LAB_DIR/n2" nsenter --net=/run/netns/n2 --
must 1 switch create lan --node n2 --subnet 10.1.0.0/24 --nat --nat-interfaces eth0 --dhcp-dns 192.0.2.100 --yes
machine_make outside eth0 192.0.2.100/24
guest_make 2 vm lan 10.1.0.9/24
ip -n vm route add default via 10.1.0.1
nodes_settle 120
until_is "the guest has NAT" yes has_nat

package 0.5.0+2 "$lab_source"
package 0.5.0+1 "$lab_source"
package 0.4.0+1 "$lab_source/build/d363fe49"
mkdir -p "$LAB_DIR/n2/var/lib/dpkg" "$LAB_DIR/n2/run/systemd/system"
check "the package is installed" "$(installs 0.5.0+2)" starts
check "an earlier build of the release may run" "$(installs 0.5.0+1)" starts
check "an earlier release may not" "$(installs 0.4.0+1)" held
check_has "the warning names the setting" "$(cat "$LAB_DIR/dpkg.out")" "switch n2/lan uses the field subnet"
check "an upgrade ends the hold" "$(installs 0.5.0+1)" starts

KARD=$release_kard restart
until_is "the old kard removes NAT" no has_nat
until_is "the other node reports that" "false node/n2/version" verdict
check_has "and names the setting" "$(node 1 status 2>&1)" "switch n2/lan uses the field subnet"
restart
until_is "an upgrade ends the fault" true verdict
until_is "and restores NAT" yes has_nat

must 1 switch set lan --unset subnet --unset nat --unset nat_interfaces --unset dhcp_dns --yes
nodes_settle 120
check "without those fields the earlier release may run" "$(installs 0.4.0+1)" starts
check "there is no warning" "$(grep -c '^kar' "$LAB_DIR/dpkg.out")" 0
KARD=$release_kard restart
until_is "and no fault" true verdict

nodes_stop
installs 0.5.0+1 >/dev/null
echo damaged >"$LAB_DIR/n2/var/lib/kard/kard.mdb"
check "a damaged database holds nothing" "$(installs 0.4.0+1)" starts
check_has "but causes a warning" "$(cat "$LAB_DIR/dpkg.out")" "cannot tell whether"
lab_end
