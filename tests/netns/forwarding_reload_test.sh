#!/usr/bin/env bash
# ifupdown2 leaves forwarding as it is where kar has borrowed it. With kar's hook, an interface must get what it would
# have without kar.
#
# test: netns 30s 40%
# needs: br_netfilter
# packages: ifupdown2 bridge-utils ipset wireguard-go
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/hosts.sh"

section "hosts with other programs" br_netfilter || lab_end_skipped
setting=/proc/sys/net/ipv4/conf/vmbr0/forwarding
forwarding() { lab exec n1 cat $setting; }
reset() {
    lab exec n1 sh -c "echo 0 >$setting"
    until_is "kar borrows the setting after a reset" 86 forwarding
}
ifupdown2() { lab exec n1 /usr/bin/python3 "/usr/sbin/$1" "${@:2}"; }

hosts_make proxmox
lab boot && lab join || exit 1
quietly lab exec n1 karctl switch create guests --nat
reset
for run in "ifreload -a -n" "ifreload -a -s" "ifreload -a -X vmbr0" "ifup lo" "ifup vnet0"; do
    # shellcheck disable=SC2086
    quietly ifupdown2 $run
done
sleep 2
check "runs that do not configure the bridge leave it restricted" "$(forwarding)" 86
ifupdown2 ifreload -a
check "a reload turns it on for the host" "$(forwarding)" 1

reset
lab kill n1
ifupdown2 ifreload -a
lab start n1
quietly lab exec n1 karctl switch delete guests --yes
check "also while kard is stopped, and beyond the switch" "$(forwarding)" 1

quietly lab exec n1 karctl switch create guests --nat
for line in "ip-forward off" "post-up echo 0 >$setting"; do
    lab exec n1 sed -i "/ip-forward off/d; s|^\tbridge-ports eth0|&\n\t$line|" /etc/network/interfaces
    reset
    ifupdown2 ifreload -a
    sleep 2
    check "with '$line' it does not" "$(forwarding)" 86
done

setting=/proc/sys/net/ipv4/conf/eth1/forwarding
lab exec n1 tee -a /etc/network/interfaces >/dev/null <<<'iface eth1 inet static
    address 10.99.0.1/24
    post-up ip route replace default via 10.99.0.2 metric 9'
ifupdown2 ifup eth1
reset
ifupdown2 ifup eth1
until_is "another interface does not forward by default" 86 forwarding
lab exec n1 tee -a /etc/network/interfaces >/dev/null <<<'    ip-forward on'
ifupdown2 ifup eth1
check "but with 'ip-forward on'" "$(forwarding)" 1
lab_end
