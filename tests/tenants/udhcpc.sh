#!/bin/sh
# Applies a guest's lease, and reports each event to guests.py. An address that stays keeps its connections.
# shellcheck disable=SC2154 # udhcpc sets the variables
[ "$1" != bound ] && [ "$1" != renew ] || echo "options $ntpsrv|$siaddr|$bootfile"
[ -n "$LEASE_FILE" ] || exit 0 # firmware configures nothing
read -r old_address old_rest <"$LEASE_FILE"
case $1 in
deconfig)
    [ -z "$old_address" ] || ip -4 address flush dev eth0
    echo >"$LEASE_FILE"
    ;;
bound | renew)
    [ "$old_address $old_rest" = "$ip/$mask $router $mtu" ] || ip -batch - <<END || exit
link set eth0 mtu $mtu
address replace $ip/$mask dev eth0
$([ "${old_address:-$ip/$mask}" = "$ip/$mask" ] || echo "address delete $old_address dev eth0")
route replace default via $router
END
    echo "$ip/$mask $router $mtu" >"$LEASE_FILE"
    ;;
esac
echo "event $1 $ip $mask $router $mtu $opt59"
