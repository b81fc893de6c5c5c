# faults.sh: the lab and the checks of faults_test.sh. Sourced after lib.sh, nodes.sh and guests.sh.
#
#     n1, n2, n3  eth0 ── management, 192.0.2.N
#                 eth1 ── fabric, 198.51.100.N ── router .254, with 203.0.113.1 behind it
#                         overlay red: guests r1, r2, r3 at 10.1.0.N
#                 eth2 ── switch lan: guests l1, l2 at 10.2.0.N ── desk 10.2.0.200
#
# The far end of eth1 of n2 is eth1-2, a port of the bridge eth1 in the test's own namespace.
#
# A file in faults/ is one lab. It calls `needs` if the kernel may lack something, then `faults_lab`
# (or builds its own lab), and has one `fault NAME KEY=VALUE…` for each row:
#
#     setup=    commands that add what only this row needs; `teardown=` removes it
#     packets=  "NAMESPACE ADDRESS [OPTIONS OF PING]": pass before, are lost during the fault, pass after
#     inject=   commands that cause the fault
#     at=       the number of the node at fault (2): its doctor is asked
#     from=     the number of the node whose status and why are asked (1)
#     why=      the arguments of why (the address of `packets`)
#     cause=    text that status, why and doctor must print
#     metric=   a regular expression for samples that must change, on any node
#     alert=    the alert that promtool must fire for the metrics of all nodes
#     offer=    text of the fix that status must print
#     action=   ids of the actions (a,b) that status must offer, and that `offer` or `fix` runs
#     fix=      commands that follow this advice; without it, `offer` is run on the node at fault
#     after=    the packets that pass after the fix, if they differ
#
# After each row every node must be healthy and no alert may fire, so the next row starts afresh.
# shellcheck shell=bash disable=SC2154 # faults_test.sh sets promtool

alert_rules=$lab_source/packaging/monitoring/alerts.yaml

needs() { # rows of tests/needs
    fault_needs=$*
    section "the faults of $FAULT_GROUP" "$@" || exit 77
}

# The short run in the VM has only the labs that need it.
faults_wanted() { [ -z "${KAR_HOST_LACKS_ONLY:-}" ] || [ -n "${fault_needs:-}" ] || exit 77; }

faults_lab() {
    local i
    faults_wanted
    nodes_make 3
    nodes_wire eth1
    nodes_wire eth2
    machine_make router eth1 198.51.100.254/24
    machine_make desk eth2 10.2.0.200/24
    ip -n router -batch - <<<$'link set lo up\naddress add 203.0.113.1/32 dev lo'
    nodes_join
    nodes_address eth1 198.51.100
    must 1 overlay create red --node all --underlay eth1 --vni 5001
    must 1 switch create lan --node all --uplink eth2
    for i in 1 2 3; do guest_make $i r$i red 10.1.0.$i/24; done
    for i in 1 2; do guest_make $i l$i lan 10.2.0.$i/24; done
}

firewall() { # namespace, hook, rule…
    on "$1" nft "table inet fault { chain $2 { type filter hook $2 priority 0; ${*:3}; }; }"
}
firewall_off() { on "$1" nft delete table inet fault; }

# --- packets -----------------------------------------------------------------------------------------

answered() { # namespace, address, options of ping; prints how many of ten
    local said
    said=$(on "$1" ping -q -c 10 -i 0.02 -W 1 "${@:3}" "$2" 2>&1)
    [[ $said =~ ([0-9]+)\ received ]] && echo "${BASH_REMATCH[1]}" || echo 0
}
not_passing() { [ "$(answered "$@")" = 10 ] || echo "pings from $1 to $2 are lost"; }
not_lost() { [ "$(answered "$@")" -le 7 ] || echo "pings from $1 to $2 pass"; }

# --- metrics and alerts ------------------------------------------------------------------------------

# The samples of all nodes, as Prometheus would label them.
scrape() {
    local i text
    for ((i = 1; i <= nodes_n; i++)); do
        text=$(node $i metrics 2>/dev/null) && text+=$'\nup 1' || text="up 0"
        sed -E "/^#/d; s/^([a-z_]+) /\\1{} /; s/\\{/{instance=\"n$i\",job=\"kar\",/; s/,\\} /} /" <<<"$text"
    done
}

samples() { found -E "$1" "$2" | sort; } # regular expression, file of scrape

unmoved() { # regular expression
    scrape >"$LAB_DIR/during"
    [ "$(samples "$1" "$LAB_DIR/during")" != "$(samples "$1" "$LAB_DIR/before")" ] || echo "no sample of $1 has changed"
}

# Complains unless the expression has these samples once the metrics have stood for 20 minutes.
alerts_differ() { # file of scrape, PromQL, samples in YAML
    {
        echo "{rule_files: ['$alert_rules'], tests: [{interval: 1m, input_series: ["
        grep -wFf <(grep -oE '\b(up|kar_[a-z_]+)\b' "$alert_rules") "$1" |
            sed -E "s/'/''/g; s/^(.*) ([^ ]+)$/{series: '\\1', values: \\2+0x20},/"
        echo "], promql_expr_test: [{expr: '$2', eval_time: 20m, exp_samples: [$3]}]}]}"
    } >"$LAB_DIR/alerts.yaml"
    "$promtool" test rules "$LAB_DIR/alerts.yaml" >"$LAB_DIR/promtool" 2>&1 || cat "$LAB_DIR/promtool"
}

not_firing() { # alert
    scrape >"$LAB_DIR/during"
    alerts_differ "$LAB_DIR/during" "group(ALERTS{alertstate=\"firing\",alertname=\"$1\"})" "{labels: '{}', value: 1}"
}

firing() {
    scrape >"$LAB_DIR/after"
    alerts_differ "$LAB_DIR/after" ALERTS ""
}

# --- rows --------------------------------------------------------------------------------------------

is_converged() { [[ $1 == *$'\n  "converged": true'* ]]; } # JSON of status

unhealthy() {
    local i said
    for ((i = 1; i <= nodes_n; i++)); do
        said=$(node $i status -o json 2>&1) && is_converged "$said" && continue
        echo "n$i: $(node $i status 2>&1)"
        return
    done
}

unsaid() { # text, node, karctl's arguments
    local said
    said=$(node "${@:2}" 2>&1)
    [[ $said == *"$1"* ]] || printf "no '%s' in:\n%s\n" "$1" "$said"
}
still_said() { [[ $(node "${@:2}" 2>&1) != *"$1"* ]] || echo "still '$1'"; }

# A row's first failure ends the lab: later checks would only wait for their deadlines.
# While you write a row, KAR_PATIENCE_S=SECONDS shortens them and continues after a failure.
expect() { # what, command for check_none
    local failed_before=$lab_failed
    wait_until none_or_traffic "${@:2}"
    none_report "$name: $1"
    [ "$lab_failed" != "$failed_before" ] && [ -z "${KAR_PATIENCE_S:-}" ] || return 0
    tail -n 8 "$LAB_DIR"/n*.log
    lab_end
}
none_or_traffic() { # command
    none "$@" && return
    # shellcheck disable=SC2086 # a list of words
    [ -z "${traffic:-}" ] || (answered $traffic >/dev/null)
    return 1
}

step() { # what, commands
    local out
    exec {out}>&1
    # shellcheck disable=SC2064 # a command of the step may exit, with its output redirected
    trap "cat \"\$LAB_DIR/step\" >&$out; rm -rf \"\$LAB_DIR\"" EXIT
    eval "$2" >"$LAB_DIR/step" 2>&1 </dev/null
    local code=$?
    trap 'rm -rf "$LAB_DIR"' EXIT
    exec {out}>&-
    [ $code != 0 ] || return 0
    check "$name: $1" "$(<"$LAB_DIR/step")" "exit code 0"
    lab_end
}

all_clear() { # namespace, address, options of ping
    expect "packets pass" not_passing "$@"
    expect "every node is healthy" unhealthy
}

# shellcheck disable=SC2086 # packets, after and why are lists of words
fault() { # name, KEY=VALUE…
    local name=$1 setup="" teardown="" packets inject at=2 from=1 why="" cause metric alert offer action="" fix="" after=""
    local "${@:2}"
    local began traffic="" address=${packets#* }
    [ -z "${FAULT_ROWS:-}" ] || [[ " $FAULT_ROWS " == *" $name "* ]] || return 0
    step "the setup" "$setup"
    all_clear $packets
    scrape >"$LAB_DIR/before"

    step "the fault" "$inject"
    began=$SECONDS
    expect "packets are lost" not_lost $packets
    expect "status names the cause" unsaid "$cause" "$from" status
    echo "row $name: shown after $((SECONDS - began)) s"
    traffic=$packets # a finding that rests on dropped packets expires without more of them
    expect "status offers the fix" unsaid "$offer" "$from" status
    for action in ${action//,/ }; do
        expect "status offers the action" unsaid "\"id\": \"$action\"" "$from" status -o json
    done
    is_converged "$(node "$from" status -o json)"
    check "$name: status is not converged" $? 1
    expect "why names the cause" unsaid "$cause" "$from" why ${why:-${address%% *}}
    expect "doctor names the cause" unsaid "$cause" "$at" doctor
    expect "the metric moves" unmoved "$metric"
    expect "the alert fires" not_firing "$alert"
    traffic=""

    step "the fix" "${fix:-as_typed $at ${offer@Q}}"
    all_clear ${after:-$packets}
    expect "no alert fires" firing
    expect "doctor has cleared" still_said "$cause" "$at" doctor
    step "the teardown" "$teardown"
}

# A command line as an operator would enter it on a node, who also answers yes.
as_typed() { # node, command line
    KARD_ROOT=$LAB_DIR/n$1 on "n$1" bash -ec 'karctl() { "$KARCTL" "$@" --yes; }; '"$2"
}

# For `fix`: runs the command of an action that status offers.
take_action() { # id, the address that it asks for
    local command
    command=$(node "$from" status -o json |
        gojq -r --arg id "$1" 'first(.. | objects | select(.id == $id and .command).command)')
    [ -n "$command" ] && as_typed "$from" "$(sed -E "s|ADDRESS(/LENGTH)?|${2:-}|" <<<"$command")"
}
