# modes.sh: the ways in which kar gets an interface that another manager configures.
# shellcheck shell=bash
modes=(followed adopted taken)

# The bridge over NIC number N in the manager's own configuration; nothing if it configures the NIC.
mode_bridge() { # mode, N
    case $1$2 in adopted* | taken[02]) echo "br$2" ;; esac
}

# Whether the manager has bond0 between NIC number N and its bridge.
mode_has_bond() { [ "$1$2" = taken0 ]; } # mode, N

# The interface that has the addresses of NIC number N once kar has it.
mode_interface() { # mode, N
    case $1 in
    followed) echo "sw$2" ;;
    adopted) echo "br$2" ;;
    taken) if [ "$2" = 1 ]; then echo eth1; else echo "br$2"; fi ;;
    esac
}

mode_apply() { # mode, N…
    local n
    [ "$1" != taken ] || { take_over && return; } || return
    for n in "${@:2}"; do
        case $1 in
        followed) vm karctl switch create "sw$n" --uplink "eth$n" --yes ;;
        adopted) vm karctl adopt switch "br$n" --yes ;;
        esac || return
    done
}
