# lab_host.sh PROFILE VERB WORDS…: stands in for the installer and for systemd on a node with a profile.
#
#   install NUMBER ADDRESS/LENGTH GATEWAY   writes the node's configuration
#   boot                                    starts the services that /etc/lab/services lists, in that order
#   reload [SERVICE…]                       reloads these, or all of them
#   admit                                   opens the firewall for the cluster's port
#   plug INTERFACE BRIDGE                   attaches a guest as the hypervisor does
#
# A profile.sh sets `packages` and `services`, and defines install, admit, plug, and for each service
# SERVICE_start and SERVICE_reload.
# shellcheck shell=bash
set -eu
export PATH=/usr/sbin:/usr/bin
profile=$1 verb=$2
shift 2

# Starts a daemon, and waits until the shell command succeeds.
daemon() { # shell command, program and arguments
    local until=$((SECONDS + 120))
    setsid "${@:2}" </dev/null >>/var/log/syslog 2>&1 &
    until eval "$1" >/dev/null 2>&1; do
        [[ -d /proc/$! && $SECONDS -lt $until ]] || { tail /var/log/syslog >&2 && return 1; }
        sleep 0.05
    done
}

# The lab's keys are no secret: each follows from the number of its host, which is 0 for the outside.
vpn_key() { printf '%016d%016d' "$1" 0 | base64; }
export WG_QUICK_USERSPACE_IMPLEMENTATION=/usr/bin/wireguard # where the kernel has no WireGuard
[ -x $WG_QUICK_USERSPACE_IMPLEMENTATION ] || WG_QUICK_USERSPACE_IMPLEMENTATION+=-go

vpn_start() { wg-quick up wg0 </dev/null >>/var/log/syslog 2>&1; }
vpn_reload() { wg-quick down wg0 >>/var/log/syslog 2>&1 && vpn_start; }

# The operator's own commands. They must be repeatable.
local_start() { [ ! -e /etc/rc.local ] || sh -e /etc/rc.local; }
local_reload() { local_start; }

# shellcheck source=/dev/null
. "${BASH_SOURCE[0]%/*}/../profiles/$profile/profile.sh"

case $verb in
install)
    rm -f /etc/rc.local /etc/resolv.conf
    mkdir -p /etc/lab /etc/wireguard
    echo "$services" >/etc/lab/services
    install "$@"
    ;;
boot)
    read -ra enabled </etc/lab/services
    for service in "${enabled[@]}"; do "${service}_start"; done
    ;;
reload)
    read -ra enabled </etc/lab/services
    [ $# -gt 0 ] || set -- "${enabled[@]}"
    for service; do
        [[ " ${enabled[*]} " == *" $service "* ]] || { echo "the services of this node are: ${enabled[*]}" >&2 && exit 1; }
        "${service}_reload"
    done
    ;;
admit | plug) "$verb" "$@" ;;
esac
