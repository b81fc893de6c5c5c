# vale.sh: what the tests of fast switches share. Sourced after lib.sh.
# shellcheck shell=bash

# The far end of a veth port becomes eth0 of a namespace with the port's name.
guest() { # port, last byte of its addresses
    ip netns add "$1" &&
        ip link set "$1-gst" netns "$1" name eth0 address "02:00:00:00:00:0$2" &&
        printf 'addr add 10.9.0.%s/24 dev eth0\nlink set eth0 up\n' "$2" | ip -n "$1" -batch - || exit 1
}

reaches() { # guest, address, seconds; prints yes or no
    patience=${3:-$patience} wait_until quietly nsenter --net="/run/netns/$1" ping -q -c 1 -W 0.5 "$2" &&
        echo yes || echo no
}

ask() { # program of gojq, arguments of karctl
    local program=$1
    shift
    karctl "$@" -o json | gojq -rc "$program"
}

state_of() { ask '.status[].state' "$1" show "$2"; }

does() { # arguments of karctl; what it said in $out
    out=$(karctl "$@" 2>&1 </dev/null)
    check "karctl $* ($out)" $? 0
}
