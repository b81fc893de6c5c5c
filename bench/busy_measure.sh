# busy_measure.sh: measures steps for bench/busy, in the same way for kar and OVN. Sourced.
#
# The caller sets `system`, `cluster` and `ports`, and `pids`, the processes of each place (a node, or OVN's
# central services). A step is the functions STEP NUMBER and, if needed, STEP_before and STEP_after, which
# are not measured. Results go to standard output, for busy_report.awk:
#
#   figure SYSTEM CLUSTER PORTS ROW COLUMN VALUE
#   note TEXT
# shellcheck shell=bash

declare -A pids=() used=() idle=()
gap_s=0.3 # between two steps, so that they are not merged

progress() { printf '%5d s  %s\n' $((EPOCHSECONDS - BUSY_BEGAN)) "$*" >&2; }
die() { echo "bench/busy: $*" >&2 && exit 2; }
figure() { echo "figure $system $cluster $ports $*"; } # row, column, value
is_function() { declare -F "$1" >/dev/null; }

must() { # command; its output is shown only if it fails
    "$@" >"$scratch/output" 2>&1 || die "$* failed at $ports ports:"$'\n'"$(tail -n 12 "$scratch/output")"
}

# Sets `counters`: the clock and each place's processor time with threads and children, in microseconds.
counters_read() {
    local place pid file ns stat
    declare -gA counters=([clock]=${EPOCHREALTIME//[.,]/})
    for place in "${!pids[@]}"; do
        counters[$place]=0
        for pid in ${pids[$place]}; do
            read -ra stat <"/proc/$pid/stat" || die "a process of $place has exited"
            counters[$place]=$((counters[$place] + (stat[15] + stat[16]) * 10000))
            for file in /proc/"$pid"/task/*/schedstat; do
                read -r ns _ <"$file" && counters[$place]=$((counters[$place] + ns / 1000))
            done
        done
    done
    ! is_function more_counters || more_counters
}

# Runs a command, and sets `used` to the growth of the counters.
measured() {
    local key
    local -A before=()
    counters_read
    for key in "${!counters[@]}"; do before[$key]=${counters[$key]}; done
    "$@"
    counters_read
    for key in "${!counters[@]}"; do used[$key]=$((counters[$key] - before[$key])); done
}

# Until the load has been steady for two periods, or for two minutes.
calm_down() {
    local i place total last=-1000000
    for ((i = 0; i < 60; i++)); do
        measured sleep 2
        total=0
        for place in "${!pids[@]}"; do total=$((total + used[$place])); done
        ((total < used[clock] / 4 && 2 * total < 3 * last + 4000 && 2 * last < 3 * total + 4000)) && return
        last=$total
    done
    echo "note $system is not idle at $ports ports in $cluster, so its figures there are inexact"
}

# Prints the mean load, and sets `idle` to the median of its periods, per second. A periodic audit can
# multiply the mean; subtracted from a step that had none, it would make that step look free.
idle_measure() {
    local key i periods=$((BUSY_IDLE_S / 2))
    local -A sum=() rates=()
    for ((i = 0; i < periods; i++)); do
        measured sleep 2
        for key in "${!used[@]}"; do
            sum[$key]=$((${sum[$key]:-0} + used[$key]))
            rates[$key]+=$((used[$key] * 1000000 / used[clock]))$'\n'
        done
    done
    for key in "${!sum[@]}"; do
        idle[$key]=$(printf %s "${rates[$key]}" | sort -n | sed -n "$(((periods + 1) / 2))p")
        [ "$key" = clock ] || figure idle "$key" $((sum[$key] * 1000000 / sum[clock]))
    done
}

memory_measure() {
    local place pid kib
    for place in "${!pids[@]}"; do
        kib=0
        for pid in ${pids[$place]}; do kib=$((kib + $(awk '$1 == "VmRSS:" {print $2}' "/proc/$pid/status"))); done
        figure rss "$place" $kib
    done
}

series() { # step; sets elapsed
    local i began
    elapsed=0
    for ((i = 1; i <= times; i++)); do
        began=${EPOCHREALTIME//[.,]/}
        must "$1" $i
        elapsed=$((elapsed + ${EPOCHREALTIME//[.,]/} - began))
        sleep $gap_s
    done
    sleep "$BUSY_REST_S" # late work belongs to the step
}

step_measure() { # step
    local key times=$BUSY_TIMES # STEP_before may lower it
    if is_function "$1_before"; then
        must "$1_before"
        sleep "$BUSY_REST_S"
    fi
    ! is_function series_begins || series_begins
    measured series "$1"
    ! is_function series_ended || series_ended "$1"
    for key in "${!used[@]}"; do
        [ "$key" = clock ] || figure "$1" "$key" $(((used[$key] - idle[$key] * used[clock] / 1000000) / times))
    done
    figure "$1" elapsed $((elapsed / times))
    if is_function "$1_after"; then
        must "$1_after"
        sleep "$BUSY_REST_S"
    fi
}

steps_measure() { # steps…
    local round step
    calm_down
    memory_measure
    for ((round = 1; round <= BUSY_ROUNDS; round++)); do
        ((round == 1)) || calm_down
        idle_measure
        for step; do
            progress "$system, $ports ports in $cluster, round $round: $step"
            step_measure "$step"
        done
    done
}
