# scenarios.sh: runs the scenarios of a test at the same time, because they mostly wait. Each is the test
# started again in namespaces of its own, with its name in $SCENARIO. Sourced after lib.sh.
# shellcheck shell=bash

all_scenarios() { compgen -A function scenario_ | sed 's/^scenario_//'; }

run_together() { # names
    local name names=("$@") pids=() i code
    for name; do
        LAB_INSIDE="" SCENARIO=$name bash "$0" >"$LAB_DIR/$name" 2>&1 </dev/null &
        pids+=($!)
        sleep 0.3
    done
    for i in "${!names[@]}"; do
        wait "${pids[i]}"
        code=$?
        check "${names[i]}" $code 0
        [ $code = 0 ] || sed 's/^/    /' "$LAB_DIR/${names[i]}"
    done
}
