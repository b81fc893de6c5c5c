#!/usr/bin/env bash
# What `cmake --install` puts where: programs, settings that kard reads, and a unit that starts it.
#
# test: plain 5s 50%
# kernel: any
here=$(dirname "$0")
. "$here/lib.sh"

build=$(cd "$(dirname "$KARD")/.." && pwd)
installed() { # --prefix: below $LAB_DIR/host
    rm -rf "$LAB_DIR/host"
    DESTDIR=$LAB_DIR/host cmake --install "$build" --prefix "$1" >"$LAB_DIR/out" 2>&1 || cat "$LAB_DIR/out"
    (cd "$LAB_DIR/host" && find . -name 'kard*' -type f | sort | tr '\n' ' ')
}
exec_start() { sed -n 's/^ExecStart=//p' "$LAB_DIR/host/$1"; }

check_has "--prefix /usr: settings where kard reads them" "$(installed /usr)" "./etc/kard/kard.yaml"
check "--prefix /usr: a unit that starts it" "$(exec_start lib/systemd/system/kard.service)" /usr/sbin/kard
check "--prefix /usr: one for the root helper" "$(exec_start lib/systemd/system/kard-helper@.service)" -/usr/sbin/kard-helper
check "--prefix /usr: one for the fast switch" "$(exec_start lib/systemd/system/kard-vale.service)" /usr/sbin/kard-vale
check "--prefix /usr: one for DHCP and DNS" "$(exec_start lib/systemd/system/kard-guest.service)" /usr/sbin/kard-guest
check "--prefix /usr: its user" "$(grep -c '^u kard ' "$LAB_DIR/host/usr/lib/sysusers.d/kar.conf")" 1
check_has "--prefix /usr: alerts, dashboard and API descriptions" "$(cd "$LAB_DIR/host/usr/share/kar" && echo *)" "alerts.yaml api.json dashboard.json openapi.json schema.json"
check "--prefix /usr: it runs, and the settings are right" \
    "$("$LAB_DIR/host/usr/sbin/kard" --root "$LAB_DIR/host" --check-config)" "$LAB_DIR/host/etc/kard/kard.yaml is valid"
check_none "--prefix /usr: no link in the manual is dead" "$lab_source/tests/tidy/links.sh" "$LAB_DIR/host/usr/share/doc/kar"
check "--prefix /usr: the pages that released versions name" \
    "$(cd "$LAB_DIR/host/usr/share/doc/kar/docs" && grep -l '^# ' {alerts,ansible,concepts,containers,guests,isolation}.md | wc -l)" 6
hook=$LAB_DIR/host/etc/libvirt/hooks/qemu.d/kar
check "--prefix /usr: libvirt's hook" "$([ -x "$hook" ] && sed -n 's/^program=//p' "$hook")" /usr/sbin/kard-libvirt
check "--prefix /usr: and its program" "$("$LAB_DIR/host/usr/sbin/kard-libvirt" --version >/dev/null; echo $?)" 0
check_none "--prefix /usr: ifupdown2's hook" test -x "$LAB_DIR/host/etc/network/if-pre-up.d/kar"
check "--prefix /usr: the CNI plug-in" "$(readlink "$LAB_DIR/host/usr/lib/cni/kar")" /usr/sbin/kard-cni
check "--prefix /usr: and its program" "$("$LAB_DIR/host/usr/sbin/kard-cni" --version >/dev/null; echo $?)" 0
check "--prefix /usr: the netavark plug-in" "$(readlink "$LAB_DIR/host/usr/libexec/netavark/kar")" /usr/sbin/kard-netavark
check "--prefix /usr: and its unit" "$(exec_start lib/systemd/system/kard-netavark.service)" "/usr/sbin/kard-netavark collect"
check "--prefix /usr: the Ansible collection, with its documentation" \
    "$(LC_ALL=C.UTF-8 ANSIBLE_HOME=$LAB_DIR ANSIBLE_COLLECTIONS_PATH=$LAB_DIR/host/usr/share/ansible/collections \
        ansible-doc kar.net.{apply,info,status,init,join,join_token} 2>&1 </dev/null | grep -c 'The kar project')" 6
echo "log_level: warn" >"$LAB_DIR/host/etc/kard/kard.yaml"
DESTDIR=$LAB_DIR/host cmake --install "$build" --prefix /usr >/dev/null
check "installed again: an operator's settings stay" "$(cat "$LAB_DIR/host/etc/kard/kard.yaml")" "log_level: warn"
check_has "--prefix /usr/local: settings where kard reads them" "$(installed /usr/local)" "./etc/kard/kard.yaml"
check "--prefix /usr/local: a unit that starts it" \
    "$(exec_start usr/local/lib/systemd/system/kard.service)" /usr/local/sbin/kard
lab_end
