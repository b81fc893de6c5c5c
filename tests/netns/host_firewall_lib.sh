# host_firewall_lib.sh: runs Debian's firewalld and ufw in the namespace n1. Source it before lib.sh,
# which leaves no network to fetch them.
# shellcheck shell=bash
firewall_layers=""
for package in firewalld python3-firewall python3-nftables python3-dbus python3-gi gir1.2-glib-2.0 \
    libgirepository-1.0-1 ufw; do
    firewall_cache=$("$(dirname "${BASH_SOURCE[0]}")/../../scripts/fetch-package" $package) || exit 1
    firewall_layers+=$firewall_cache/usr:
done
firewall_cache=${firewall_cache%/*}

# The packages appear in /usr and /etc of this test only, so commands run exactly as kar prints them.
firewalls_unpack() {
    local top=/run/firewalls
    [ ! -d $top ] || return 0
    mkdir -p $top/{usr,etc}{,.work} $top/etc/{ufw,default} $top/usr/lib /run/dbus &&
        cp -r "$firewall_cache"/{firewalld,ufw}/etc $top &&
        cp "$firewall_cache"/ufw/usr/share/ufw/{iptables/*.rules,ufw.conf} $top/etc/ufw || exit 1
    [ ! -d "$firewall_cache/ufw/lib" ] || cp -r "$firewall_cache/ufw/lib/ufw" $top/usr/lib || exit 1
    mount -t overlay none -o "lowerdir=$firewall_layers/usr,upperdir=$top/usr,workdir=$top/usr.work" /usr &&
        mount -t overlay none -o "lowerdir=/etc,upperdir=$top/etc,workdir=$top/etc.work" /etc || exit 1
}

# Under emulation, reloading hundreds of unused definitions outlasts the timeout of D-Bus.
firewalld_trim() (
    mkdir /run/firewalls/definitions && cd /usr/lib/firewalld &&
        cp -r --parents zones/{block,drop,public,trusted}.xml services/{ssh,dhcpv6-client,dhcp,dns}.xml policies icmptypes \
            /run/firewalls/definitions &&
        mount --bind /run/firewalls/definitions /usr/lib/firewalld
)

# Both admit the agents' own protocol on the management interface.
firewalld_start() {
    firewalls_unpack
    firewalld_trim
    export DBUS_SYSTEM_BUS_ADDRESS=unix:path=/run/dbus/system_bus_socket
    dbus-daemon --session --address="$DBUS_SYSTEM_BUS_ADDRESS" --fork || exit 1
    mkdir -p /etc/firewalld/zones
    echo '<zone target="ACCEPT"><interface name="eth0"/></zone>' >/etc/firewalld/zones/management.xml
    echo '<zone><interface name="eth1"/></zone>' >/etc/firewalld/zones/underlay.xml
    nsenter --net=/run/netns/n1 firewalld --nofork --nopid --log-target console >"$LAB_DIR/firewalld.log" 2>&1 &
    firewalld_pid=$!
    wait_until firewalld_is_up || { cat "$LAB_DIR/firewalld.log" && exit 1; }
}
firewalld_is_up() {
    sleep 2
    quietly on n1 nft list chain inet firewalld filter_IN_public && quietly on n1 firewall-cmd --state
}
firewalld_reload() { on n1 firewall-cmd -q --reload; }
firewalld_stop() { kill "$firewalld_pid" && wait "$firewalld_pid"; }

ufw_start() {
    firewalls_unpack
    on n1 sh -c 'ufw allow in on eth0 && ufw --force enable' >/dev/null || exit 1
}
ufw_reload() { on n1 ufw reload >/dev/null; }
ufw_stop() { on n1 nft 'delete table ip filter; delete table ip6 filter'; }

# The fix for these rules writes to /etc.
docker_rules() { # variant of iptables
    firewalls_unpack
    on n1 "iptables-$1-restore" <<'END'
*filter
:FORWARD DROP [0:0]
-N DOCKER-USER
-A FORWARD -j DOCKER-USER
-A FORWARD -o docker0 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A FORWARD -i docker0 -j ACCEPT
COMMIT
*nat
-N DOCKER
-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER
-A POSTROUTING -s 172.17.0.0/16 ! -o docker0 -j MASQUERADE
-A DOCKER ! -i docker0 -p tcp --dport 80 -j DNAT --to-destination 172.17.0.2
-A DOCKER ! -i docker0 -p tcp --dport 81 -j DNAT --to-destination 172.17.0.2
COMMIT
END
}

# After a reboot: Docker's rules are new, and systemd runs the commands of its drop-in files.
docker_reboots() { # variant of iptables
    docker_rules "$1"
    sed -n 's/^ExecStartPost=-//p' /etc/systemd/system/docker.service.d/*.conf | on n1 sh -e
}

# --- kar's fixes ---

doctor_report() { node 1 doctor -o json || [ $? = 1 ]; } # 1: a check has failed

# The fixes of doctor for the findings that match a pattern. Both fail without a report.
fixes_in() { gojq -nr --arg p "$1" 'input | .checks[] | select(.result != "ok" and (.what | test($p))).fix'; } # pattern
fixes() { doctor_report | fixes_in "$1"; }                                                                  # pattern

# While firewalld reloads, a temporary table drops everything.
read_fix() { # pattern
    local report
    report=$(doctor_report) && fix=$(fixes_in "$1" <<<"$report") && fix=${fix%%$'\n'*} &&
        [[ $report != *firewalld_policy_drop* ]]
}
offers() { wait_until read_fix "$1" && [ -n "$fix" ]; } # pattern

# One round must be enough.
run_fixes() { # pattern, the program that they must use
    local fix
    wait_until offers "$1"
    check_has "doctor has a fix for '$1'" "$fix" "$2"
    on n1 sh -c "$fix" >/dev/null
    check "$fix" $? 0
    until_none "'$1' is fixed" fixes "$1"
}
