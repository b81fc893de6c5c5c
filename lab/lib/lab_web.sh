# lab_web.sh: lets a browser on this machine reach the page of a lab's node. A forwarder
# (vmlink/forward.c) leads from a free port of 127.0.0.1 into the node, and ends with the lab.
# LAB/web-NODE-PORT has its process, then its port. Sourced by lab/lab.
# shellcheck shell=bash

# web_forward NODE PORT: prints the port of this machine that leads there.
web_forward() (
    local record=$lab_dir/web-$1-$2 vm_lab=$lab_home
    exec 9>"$record.lock" && flock 9
    if ! process_lives "$record"; then
        . "$lab_home/lib/vm_cache.sh"
        vmlink_make
        lab_entering "$1"
        {
            (process_self && exec setsid "$vm_vmlink" forward "${lab_enter[@]}" "$vm_vmlink" connect "$2") \
                </dev/null 2>>"$lab_dir/log" 9>&- &
        } | head -n 2 >"$record"
    fi
    sed -n 2p "$record" | grep . || die "cannot forward a port to $1" "look at $lab_dir/log"
)

cmd_web() {
    local node=${rest[0]} answer port link='"url": *"(https?)://[^/]*:([0-9]+)(/[^"]*)"'
    rest=("$node" karctl web -o json "${rest[@]:1}")
    answer=$(cmd_exec </dev/null) || exit
    [[ $answer =~ $link ]] || die "karctl web on $node printed no link" "lab/lab exec$lab_option $node karctl web"
    port=$(web_forward "$node" "${BASH_REMATCH[2]}") || exit
    echo "${BASH_REMATCH[1]}://127.0.0.1:$port${BASH_REMATCH[3]}"
}
