#!/bin/sh
# udhcpc's script for `lab/lab guest … dhcp`: configures the lease and prints it. The guest shares this
# machine's /etc/resolv.conf, which is left alone.
# shellcheck disable=SC2154 # udhcpc sets the variables
[ "$1" = bound ] || exit 0
ip -batch - <<END
link set dev $interface mtu ${mtu:-1500}
address replace $ip/$mask dev $interface
${router:+route replace default via $router}
END
echo "address $ip/$mask, gateway ${router:-none}, name server ${dns:-none}, MTU ${mtu:-1500}"
