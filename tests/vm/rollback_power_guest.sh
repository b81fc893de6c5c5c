#!/usr/bin/env bash
# rollback_power_guest.sh cut|boot: the inside of rollback_power_test.sh, run in the VM.
#
#      wire0 ── desk 192.0.2.200          wire1 ── nobody
set -u
export LC_ALL=C NO_COLOR=1 KARD_ROOT=/disk/kard

. "$(dirname "$0")/../check.sh"

give_up() { cat /run/kard.log; exit 1; }
answers() { "$KARCTL" status || [ $? != 4 ]; }
reached() { ip netns exec desk ping -qc2 -W1 192.0.2.1; }
cut_off() { ! reached; }
state() { "$KARCTL" status -o json | gojq -r '.not_active[0].state'; }

ip -batch - <<<'netns add desk
link add wire0 up type veth peer name eth0 netns desk
link add wire1 up type veth peer name nobody
link set nobody up'
ip -n desk -batch - <<<'addr add 192.0.2.200/24 dev eth0
link set eth0 up'
mkdir -p "$KARD_ROOT"
setsid "$KARD" >/run/kard.log 2>&1 </dev/null &
wait_until quietly answers || give_up

if [ "$1" = boot ]; then
    wait_until quietly reached || give_up
    echo "reached, $(state)"
    exit
fi
"$KARCTL" init --node n1 >/dev/null
"$KARCTL" bond create bond0 --members wire0 --address 192.0.2.1/24 --gateway 192.0.2.200 --yes >/dev/null 2>&1
wait_until quietly reached || give_up
# A bond's check lasts 45 s, long enough for a slow machine to lose its power in it.
"$KARCTL" bond set bond0 --members wire1 --yes --no-wait >/dev/null 2>&1
wait_until quietly cut_off || give_up
echo "reached, cut off, $(state)"
