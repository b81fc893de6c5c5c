# trace_lib.sh: compares the verdicts of `karctl why FROM TO [PORT]` with real packets. Source it in
# place of tenant_lib.sh, or after a library that includes it.
# shellcheck shell=bash
declare -F tenant_wires >/dev/null || . "$(dirname "${BASH_SOURCE[0]}")/tenant_lib.sh"

# For soon: prints the output unless it has the exit code and matches the pattern. Leaves it in a file.
trace_differs() { # exit code, pattern, arguments of why…
    local code
    node "${asker:-1}" why "${@:3}" >"$LAB_DIR/trace" 2>&1
    code=$?
    # shellcheck disable=SC2053
    [[ $code = "$1" && $(<"$LAB_DIR/trace") == *$2* ]] || echo "exit $code: $(<"$LAB_DIR/trace")"
}
traces() { until_none "why ${*:3}: $2" trace_differs "$@"; }

arrives() { # namespace, ADDRESS or ADDRESS,PORT
    if [[ $2 == *,* ]]; then
        [ -z "$(ask "$1" "${2%,*}" "${2#*,}")" ] || echo yes
    else
        pings "$1" "$2"
    fi
}

# Each line of the standard input is: arguments of why | namespace and target of the real packet |
# passes or dropped | a pattern in the output. The packets that must not arrive are sent last, all at
# once, when the others have shown that the network works.
agree() {
    local question packet verdict pattern dropped=() pids=()
    # shellcheck disable=SC2086
    while IFS='|' read -r -u 3 question packet verdict pattern; do
        if [ $verdict = passes ]; then
            check "the packet $packet arrives" "$(arrives $packet)" yes
            traces 0 "${pattern# }*the packet passes" $question
        else
            traces 1 "the packet is dropped at ${pattern# }" $question
            dropped+=("$packet")
        fi
    done 3<&0 </dev/null
    : >"$LAB_DIR/answers"
    for packet in "${dropped[@]}"; do
        # shellcheck disable=SC2086
        answering $packet >>"$LAB_DIR/answers" &
        pids+=($!)
    done
    [ ${#pids[@]} = 0 ] || wait "${pids[@]}"
    check_none "no packet arrives that why drops" cat "$LAB_DIR/answers"
}

# Runs the command that why offers. The packet must then pass, in the trace and in the network.
fix_opens() { # namespace, target, arguments of why…
    local command
    traces 1 "the packet is dropped*run: karctl" "${@:3}"
    command=$(<"$LAB_DIR/trace")
    command=${command#*run: } command=${command%%$'\n'*}
    eval "${command//karctl /node 1 } --yes --timeout 3m" >"$LAB_DIR/out" 2>&1 || cat "$LAB_DIR/out"
    check "after $command, the packet arrives" "$(arrives "$1" "$2")" yes
    traces 0 "the packet passes" "${@:3}"
}
