# scenarios.sh: runs a few scenarios of a test at a time, because they mostly wait. Each is the test
# started again in namespaces of its own, with its name in $SCENARIO. Sourced after lib.sh.
# shellcheck shell=bash

# More labs than this starve each other: kard suspects a peer after a few seconds.
scenarios_at_once=${KAR_LABS:-4}

all_scenarios() { compgen -A function scenario_ | sed 's/^scenario_//'; }

run_together() { # names
    local name code
    # shellcheck disable=SC2016 # expanded by the inner shell
    printf '%s\n' "$@" | LAB_INSIDE="" xargs -r -n 1 -P "$scenarios_at_once" \
        sh -c 'SCENARIO=$2 bash "$0" >"$1/$2" 2>&1 </dev/null; echo $? >"$1/$2.code"' "$0" "$LAB_DIR"
    for name; do
        code=$(<"$LAB_DIR/$name.code")
        [ "$code" = 77 ] || check "$name" "$code" 0
        case $code in
        0 | 77) found -E '^(row|section|skipped) ' "$LAB_DIR/$name" ;;
        *) sed 's/^/    /' "$LAB_DIR/$name" ;;
        esac
    done
}
