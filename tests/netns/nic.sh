# nic.sh: what the tests of NIC tuning share. Sourced after lib.sh.
# shellcheck shell=bash

does() { # karctl's words
    local out
    out=$(karctl "$@" --yes --timeout 5m 2>&1) && out=""
    check "karctl $*" "$?$out" 0
}
refused() { # reason, karctl's words
    local out
    out=$(karctl "${@:2}" --yes 2>&1)
    check "karctl ${*:2} is refused" $? 3
    check_has "because $1" "$out" "$1"
}

offload() { ethtool --json -k "$1" | gojq -r --arg name "$2" 'if .[0][$name].active then "on" else "off" end'; }
# Debian 12's ethtool has no JSON for channels, rings or coalescing.
current() { # ethtool's option, interface, label
    ethtool "$1" "$2" | sed -n "/^Current/,\$s/^$3:[[:space:]]*//p"
}
masks() { # interface, rps or xps: of each queue, without leading zeros
    sed 's/^[0,]*\(.\)/\1/' "/sys/class/net/$1"/queues/*/"$2"_cpus | paste -sd ' '
}
# Everything that kar may change.
settings() {
    local option
    for option in -k -l -g -c; do ethtool $option "$1" 2>/dev/null; done
    masks "$1" rps
    masks "$1" xps 2>/dev/null || true # unreadable with one queue
}

# kard as its unit runs it: /sys and /proc/irq are read-only. The helper gets the writable /sys.
sandboxed_start() {
    # shellcheck disable=SC2153
    local kard=$KARD
    ln -s /sys "$KARD_ROOT/sys" || exit 1
    KARD=unshare kard_start --mount sh -ec 'mount -o remount,bind,ro /sys
        mount --bind -o ro /proc/irq /proc/irq
        exec "$0"' "$kard"
}
