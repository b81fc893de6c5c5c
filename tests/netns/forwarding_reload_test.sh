#!/usr/bin/env bash
# ifupdown2 leaves forwarding as it is where kar has borrowed it. After a reload, a bridge of Proxmox VE must
# have what it would have without kar.
#
# test: netns 45s 40%
# needs: br_netfilter
# packages: ifupdown2 bridge-utils ipset wireguard-go
here=$(dirname "$0")
. "$here/lib.sh"
. "$here/hosts.sh"

section "hosts with other programs" br_netfilter || lab_end_skipped
setting=/proc/sys/net/ipv4/conf/vmbr0/forwarding
forwarding() { lab exec n1 cat $setting; }
turn_off() { lab exec n1 sh -c "echo 0 >$setting"; }
reset() {
    turn_off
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

pause_kard() { sleep 1 && kill -STOP "$(<"$LAB_DIR/n1/pid")"; }
resume_kard() { kill -CONT "$(<"$LAB_DIR/n1/pid")"; }

reset
pause_kard
lab reload n1 network
resume_kard
until_is "so does one that ends while kard is busy" 1 forwarding

reset
pause_kard
lab reload n1 network
turn_off
resume_kard
until_is "kar borrows what has been turned off since" 86 forwarding
sleep 2
check "and that reload does not turn it on" "$(forwarding)" 86

lab reload n1 network
until_is "the next one does" 1 forwarding
restart_kard_around() { # command
    lab kill n1 && "$@" && lab start n1 || exit 1
}
reset
restart_kard_around true
sleep 2
check "a restart of kard does not" "$(forwarding)" 86
restart_kard_around lab reload n1 network
until_is "a reload while kard is stopped does" 1 forwarding

# ifupdown2 takes its lock before it reads the setting.
slow_reload() {
    lab exec n1 /usr/bin/python3 -c 'import fcntl, runpy, sys, time
flock = fcntl.flock
fcntl.flock = lambda *a: (flock(*a), print("locked", flush=True), time.sleep(2))
sys.path.insert(0, "/usr/share/ifupdown2")
sys.argv = ["/usr/sbin/ifreload", "-a"]
runpy.run_path(sys.argv[0], run_name="__main__")'
}
pause_kard
turn_off
slow_reload >"$LAB_DIR/reload" &
wait_until grep -q locked "$LAB_DIR/reload"
resume_kard
wait $!
check "a slow reload succeeds" $? 0
until_is "so does one that has begun when kard sees the reset" 1 forwarding

for line in "ip-forward off" "post-up echo 0 >$setting"; do
    lab exec n1 sed -i "/ip-forward/d; s|^\tbridge-ports eth0|&\n\t$line|" /etc/network/interfaces
    reset
    lab exec n1 /usr/bin/python3 /usr/sbin/ifup lo
    sleep 2
    check "with '$line', the start of another interface does not" "$(forwarding)" 86
done
lab_end
