# restarts.sh: restarts the agents of a cluster with nodes of version 0.3, and lists the faults that they
# log. Sourced after release.sh and nodes.sh.
#
# After 3 s without a keepalive, 0.3 reports a blocked port as soon as it hears the agent's gossip, also
# when that agent is 0.3 itself. Keepalives are 2 s apart, so a restart of a second can cause this.
# shellcheck shell=bash disable=SC2154 # variables of release.sh and nodes.sh

: >"$LAB_DIR/slow-restarts" # the log of an old node, the restarted node, from, until

log_time() { date -u -d "$1" +%FT%T.%3NZ; }

node_restart() { # number, kard
    local began i
    began=$(log_time now)
    ! node_lives "$1" || { kill "${node_pid[$1]}" && wait "${node_pid[$1]}"; }
    KARD=$2 node_start "$1" && node_ready "$1"
    [[ $began < $(log_time '1 second ago') ]] || return 0
    for i in "${!node_pid[@]}"; do
        [ "/proc/${node_pid[$i]}/exe" -ef "$release_kard" ] || continue
        echo "$LAB_DIR/n$i.log n$1 $began $(log_time '3 seconds')" >>"$LAB_DIR/slow-restarts"
    done
}

# All but those reports of 0.3.
logged_faults() {
    awk 'FILENAME == ARGV[1] { file[FNR] = $1; node[FNR] = $2; from[FNR] = $3; until[FNR] = $4; next }
        / is (degraded|no-connectivity)/ {
            for (i in file)
                if (FILENAME == file[i] && $1 >= from[i] && $1 <= until[i] &&
                    $0 ~ ": " node[i] " [^ ]*: no tunnel packets arrive") next
            print FILENAME ":" $0
        }' "$LAB_DIR/slow-restarts" "$LAB_DIR"/n[0-9].log
}
