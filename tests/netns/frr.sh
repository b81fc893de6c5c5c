# frr.sh: Debian's FRR in namespaces. Source it before lib.sh, which leaves no network to fetch it.
# shellcheck shell=bash
frr_root=$("$(dirname "${BASH_SOURCE[0]}")/../../scripts/fetch-package" frr) || exit 1
frr_libraries=$(printf '%s:' "$frr_root"/usr/lib/*-linux-*{/frr,})
frr_libraries=${frr_libraries%:}
frr_pids=()
# shellcheck disable=SC2034
frr_bgpd=() # by node

frr_start() { # namespace, further options of zebra
    local daemon dir=/run/frr/$1 options
    if [ ! -e "$LAB_DIR/group" ]; then
        { found -v '^frrvty:' /etc/group && echo 'frrvty:x:0:root'; } >"$LAB_DIR/group"
        mount --bind "$LAB_DIR/group" /etc/group && mount -t tmpfs none /var/tmp || exit 1
        mount --bind "$frr_root/etc/pam.d" /etc/pam.d || exit 1 # vtysh needs the file of its package
    fi
    mkdir -p "$dir" && touch "$dir"/{vtysh,frr}.conf
    for daemon in mgmtd zebra bgpd; do
        [ -x "$frr_root/usr/lib/frr/$daemon" ] || continue # mgmtd is new in FRR 9
        options=()
        [ $daemon != zebra ] || options=("${@:2}")
        LD_LIBRARY_PATH=$frr_libraries nsenter --net="/run/netns/$1" -- "$frr_root/usr/lib/frr/$daemon" --user root --group root \
            --pathspace "$1" --vty_port 0 --config_file "$dir/frr.conf" "${options[@]}" >>"$LAB_DIR/frr.log" 2>&1 &
        frr_pids+=($!)
        wait_until test -S "$dir/$daemon.vty" || { cat "$LAB_DIR/frr.log" && exit 1; }
    done
}

# On a node of nodes.sh, with the root helper by which its kard reads FRR.
frr_start_on_node() { # number
    frr_start "n$1"
    frr_bgpd[$1]=$!
    ln -sfn "/run/frr/n$1" "$LAB_DIR/n$1/run/frr"
    KARD_ROOT=$LAB_DIR/n$1 helper_start
}

vtysh() { # namespace, arguments
    LD_LIBRARY_PATH=$frr_libraries "$frr_root/usr/bin/vtysh" --vty_socket "/run/frr/$1" --config_dir "/run/frr/$1" "${@:2}"
}

# Adds the configuration on the standard input. A line that FRR refuses ends the test.
frr_load() { # namespace
    cat >"/run/frr/$1/added.conf"
    vtysh "$1" -f "/run/frr/$1/added.conf" >"$LAB_DIR/out" 2>&1 || { echo "FAILED  FRR on $1" && cat "$LAB_DIR/out" && exit 1; }
}
