#!/usr/bin/env bash
# ifupdown2 leaves forwarding as it is where kar has borrowed it. After a reload, a bridge of Proxmox VE must
# have what it would have without kar.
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

hosts_make proxmox
lab boot && lab join || exit 1
lab exec n1 sed -i "s|^iface lo .*|&\n\tpost-up echo 0 >$setting; sleep 1|" /etc/network/interfaces
lab exec n1 /usr/bin/python3 /usr/sbin/ifup lo
lab exec n1 sed -i /post-up/d /etc/network/interfaces
quietly lab exec n1 karctl switch create guests --nat
until_is "kar borrows the setting" 86 forwarding
sleep 2
check "an earlier run of ifupdown2 does not turn it on for the host" "$(forwarding)" 86
lab reload n1 network
until_is "a reload turns it on for the host" 1 forwarding

reset_and_pause_kard() {
    reset
    sleep 1
    kill -STOP "$(<"$LAB_DIR/n1/pid")"
}
resume_kard() { kill -CONT "$(<"$LAB_DIR/n1/pid")"; }

reset_and_pause_kard
lab reload n1 network
resume_kard
until_is "so does one that ends while kard is busy" 1 forwarding

reset_and_pause_kard
lab reload n1 network
lab exec n1 sh -c "echo 0 >$setting"
resume_kard
until_is "kar borrows what has been turned off since" 86 forwarding
sleep 2
check "and that reload does not turn it on" "$(forwarding)" 86

for line in "ip-forward off" "post-up echo 0 >$setting"; do
    lab exec n1 sed -i "/ip-forward/d; s|^\tbridge-ports eth0|&\n\t$line|" /etc/network/interfaces
    reset
    lab exec n1 /usr/bin/python3 /usr/sbin/ifup lo
    sleep 2
    check "with '$line', the start of another interface does not" "$(forwarding)" 86
done
lab_end
