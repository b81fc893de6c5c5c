#!/usr/bin/env bash
# Name servers with Debian's systemd-resolved, resolvconf and openresolv. In this mount namespace /etc and
# /run are those of kard's root directory, so none of them sees this machine's.
#
#     eth1 192.0.2.2 ---- 192.0.2.53 and .54 (far), which resolve host.test to 10.0.0.53 and 10.0.0.54
#
# test: netns 20s 15%
# packages: systemd-resolved libsystemd-shared resolvconf openresolv
here=$(dirname "$0")
. "$here/lib.sh"
cache=${KAR_CACHE:-${XDG_CACHE_HOME:-${HOME:-/tmp}/.cache}/kar}
export PATH=$PATH:/usr/sbin

for package in systemd-resolved libsystemd-shared resolvconf openresolv; do
    [ -d "$cache/$package/usr" ] || { check "scripts/fetch-package $package was run" no yes && lab_end; }
done
unpacked() { find "$cache/$1" -type f -path "*/$2" | head -n 1; } # below /usr or not, by release
libraries=$(dirname "$(unpacked libsystemd-shared 'libsystemd-shared-*.so')")

mkdir -p "$KARD_ROOT"/{etc,usr/bin} /run/{dbus,systemd} && cp -a /etc/alternatives "$KARD_ROOT/etc/"
printf 'root:x:0:0::/:/bin/sh\nsystemd-resolve:x:193:193::/:/bin/false\n' >"$KARD_ROOT/etc/passwd"
printf 'root:x:0:\nsystemd-resolve:x:193:\n' >"$KARD_ROOT/etc/group"
echo 0123456789abcdef0123456789abcdef >"$KARD_ROOT/etc/machine-id"
mount --bind "$KARD_ROOT/etc" /etc && ln -s /run /sys "$KARD_ROOT/" || exit 1

install_program() { # name, path
    printf '#!/bin/sh\nLD_LIBRARY_PATH=%q exec %q "$@"\n' "$libraries" "$2" >"$KARD_ROOT/usr/bin/$1"
    chmod +x "$KARD_ROOT/usr/bin/$1"
}
resolvectl() { "$KARD_ROOT/usr/bin/resolvectl" "$@"; }
# Stands in for systemd: whatever it is asked, it starts systemd-resolved again.
cat >"$KARD_ROOT/usr/bin/systemctl" <<SH
#!/bin/sh
[ ! -s /run/resolved.pid ] || kill "\$(cat /run/resolved.pid)"
flock /run/resolved.lock true
flock -F /run/resolved.lock "$KARD_ROOT/usr/bin/systemd-resolved" >>"$LAB_DIR/resolved.log" 2>&1 &
echo \$! >/run/resolved.pid
SH
chmod +x "$KARD_ROOT/usr/bin/systemctl"
resolved_start() {
    "$KARD_ROOT/usr/bin/systemctl"
    until_none "systemd-resolved starts" lacks Global resolvectl dns
    [ "$lab_failed" = 0 ] || { cat "$LAB_DIR/resolved.log" && lab_end; }
}
resolved_stop() { kill "$(</run/resolved.pid)" && flock /run/resolved.lock rm -r /run/resolved.pid /run/systemd/resolve; }
resolves_to() { until_none "$1" lacks "$2" resolvectl query --cache=no --type=A "${3:-host.test}"; }
servers_differ() { [ "$(resolvectl dns "$1" | cut -d: -f2-)" = "$2" ] || resolvectl dns; }

lab_nics eth1
ip netns add far && ip link set eth1-far netns far up && ip address add 192.0.2.2/24 dev eth1 || exit 1
for n in 53 54; do
    ip -n far address add 192.0.2.$n/24 dev eth1-far
    ip netns exec far dnsmasq --no-daemon --user=root --conf-file=/dev/null --no-resolv --no-hosts --bind-dynamic \
        --listen-address=192.0.2.$n --host-record=host.test,10.0.0.$n >/dev/null 2>&1 &
done

cat >"$LAB_DIR/bus.conf" <<'XML'
<busconfig><listen>unix:path=/run/dbus/system_bus_socket</listen><policy context="default">
<allow user="*"/><allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy></busconfig>
XML
dbus-daemon --config-file="$LAB_DIR/bus.conf" --fork || exit 1
install_program resolvectl "$(unpacked systemd-resolved bin/resolvectl)"
install_program systemd-resolved "$(unpacked systemd-resolved systemd/systemd-resolved)"
ln -s ../run/systemd/resolve/stub-resolv.conf /etc/resolv.conf
resolved_start
resolvectl dns eth1 192.0.2.53 && resolvectl domain eth1 test
resolves_to "the host resolves names without kar" 10.0.0.53

helper_start
kard_start
karctl init --node n1 >/dev/null || exit 1
check_has "the plan says that they follow" "$(karctl switch create lan --uplink eth1 --dry-run 2>&1)" \
    "Copy the name servers of eth1 to lan"
karctl switch create lan --uplink eth1 --yes >/dev/null 2>&1
resolves_to "and when its NIC is an uplink" "10.0.0.53"
check_has "with the search domain" "$(resolvectl domain lan)" ": test"

resolvectl dns eth1 192.0.2.54
resolves_to "a later change of the NIC follows" 10.0.0.54
resolvectl revert eth1
sleep 3
check_none "they stay when the NIC's manager forgets them" servers_differ lan " 192.0.2.54"
resolvectl dns eth1 192.0.2.54

karctl switch set lan --dns 192.0.2.53 --yes >/dev/null 2>&1
resolves_to "the field replaces them" 10.0.0.53
resolved_stop
resolved_start
resolves_to "it is set again after a restart that lost all settings" 10.0.0.53
resolvectl dns eth1 192.0.2.54
karctl switch set lan --unset dns --yes >/dev/null 2>&1
resolves_to "without the field they follow again" 10.0.0.54

karctl switch set lan --unset uplink --yes >/dev/null 2>&1
until_none "the switch loses them with its uplink" servers_differ lan ""
resolves_to "and the NIC resolves again" 10.0.0.54
resolved_stop
rm /etc/resolv.conf

file_differs() { [ "$(grep -v '^#' /etc/resolv.conf | sort | xargs)" = "$1" ] || cat /etc/resolv.conf; }
with_resolvconf() { # package
    echo 'nameserver 192.0.2.1' | "$KARD_ROOT/usr/bin/resolvconf" -a eth1.inet
    karctl switch set lan --dns 192.0.2.53 --dns-search test >/dev/null
    until_none "$1 gets them" file_differs "nameserver 192.0.2.1 nameserver 192.0.2.53 search test"
    until_none "doctor names $1" lacks "name servers are set in resolvconf" karctl doctor
    karctl switch set lan --unset dns --unset dns_search >/dev/null
    until_none "and $1 loses them" file_differs "nameserver 192.0.2.1"
    rm -r /etc/resolv* /run/resolvconf
}

# Both have the paths of their own files built in.
relocate() { # package
    find "$cache/$1" -type f \( -path '*/sbin/*' -o -path '*/lib/resolvconf/*' -o -path '*/libexec/*' \) -exec cp -t "$2" {} +
    cp -a "$cache/$1/etc/." /etc/
    sed -i -E "s#(/usr)?/lib(exec)?/resolvconf#$2#g" "$2"/* /etc/resolvconf/update.d/* 2>/dev/null
    install_program resolvconf "$2/resolvconf"
}
mkdir -p "$LAB_DIR"/{debian,open} /run/resolvconf/interface
relocate resolvconf "$LAB_DIR/debian"
ln -s ../run/resolvconf/resolv.conf /etc/resolv.conf && touch /run/resolvconf/enable-updates
with_resolvconf resolvconf
relocate openresolv "$LAB_DIR/open"
mv "$LAB_DIR/open/resolvconf" "$LAB_DIR/" && install_program resolvconf "$LAB_DIR/resolvconf"
with_resolvconf openresolv
lab_end
