# report.sh: what scripts/test prints: progress, a line for each part, and the summary. Sourced.
# shellcheck shell=bash

progress_pid="" command_pid=""
error_pattern='FAILED|VIOLATION|ERROR|error: |Sanitizer|✖'

progress_of() { # the log of ninja or ctest
    awk '/^\[[0-9]+\/[0-9]+\]/ { line = "building " $1 }
        /^ +Start +[0-9]+: / { running[$3] = 1; if (!line) line = "0 done" }
        /^ *[0-9]+\/[0-9]+ +Test +#/ { delete running[$4]; line = $1 " done"; failed += !/ Passed |\*Skipped / }
        END {
            for (name in running) if (n++ < 3) names = names " " name
            print (line ? line : "preparing") (failed ? ", " failed " failed" : "") (n ? "; running" names : "") \
                (n > 3 ? " and " n - 3 " more" : "")
        }' "$1"
}

with_progress() { # title, log, command…
    local code=0
    (
        exec {never}<> <(:)
        until read -rt 30 -u "$never" || ! kill -0 $$ 2>/dev/null; do
            printf '  %d:%02d %s: %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$1" "$(progress_of "$2")"
        done
    ) &
    progress_pid=$!
    # Bash defers its traps until a foreground command has ended, but a signal interrupts wait.
    (
        trap - INT QUIT # which background commands ignore by default
        "${@:3}"
    ) >"$2" 2>&1 </dev/null &
    command_pid=$!
    wait "$command_pid" || code=$?
    command_pid=""
    progress_stop
    return $code
}

# Parents first, so that they start no replacements.
terminate_tree() { # pid
    local child children
    children=$(pgrep -P "$1")
    kill "$1" 2>/dev/null
    for child in $children; do terminate_tree "$child"; done
}

# Also ends the command of with_progress, if that still runs.
progress_stop() {
    [ -z "$command_pid" ] || terminate_tree "$command_pid"
    [ -z "$progress_pid" ] || { kill "$progress_pid" && wait "$progress_pid"; } 2>/dev/null
    progress_pid=""
}

results_write() { # part, preset, the exit status of ctest
    mkdir -p "$log_dir/$1"
    {
        awk '{ print "declared\t" $1 "\t" $2; for (n = split($4, label, ","); n; n--) print "label\t" $1 "\t" label[n] }' \
            "$log_dir/$1.tests"
        awk -v DIR="$log_dir/$1" -v PRESET="$2" -v CODE="$3" -f scripts/lib/results.awk "$log_dir/$1.log"
    } >>"$log_dir/$1.results"
}

report_part() { # part, seconds of its tests, seconds of its build; false if it failed
    local summary code=0
    summary=$(awk -f scripts/lib/summary.awk tests/needs "$log_dir/$1.results") || code=1
    printf '%-12s %-36s %4d s, and %d s to build\n' "$1" "${summary##*$'\n'}" "$2" "$3"
    ! has_parts "$1" || [ $(($2 + $3)) -le 1800 ] || echo "  more than half an hour: raise the seconds that its tests declare"
    return $code
}

report_not_run() { [ $# = 1 ] || echo "not run $1: ${*:2:10}${12:+ and $(($# - 11)) more}"; } # why, parts…

report_failure() { # name, log, preset
    printf '\n--- FAILED %s (%s)\n' "$1" "$2"
    {
        head -n -40 "$2" | grep -a -m 8 -A 8 -E "$error_pattern" && echo "[…]"
        tail -n 40 "$2"
    } | cut -c 1-400
    [ -z "$3" ] || echo "to run it alone: ctest --test-dir build/$3 -V -R '^$1\$'"
}

# For readers who see only the end of the output.
report_first_error() { # name, log
    echo "$1:"
    grep -a -m 1 -A 3 -E "$error_pattern" "$2" | cut -c 1-200 | sed 's/^/  /'
}

report_end() { # false if anything failed
    local name state seconds log preset results=("$log_dir"/*.results) everything="" code=0 summary
    [ -e "${results[0]}" ] || stop 1 "no part fits into that time" "give a longer --time"
    printf '\nslowest tests:\n'
    grep -h '^test' "${results[@]}" | sort -t $'\t' -k 4,4nr | awk -F '\t' 'NR <= 20 { printf "%6.0f s  %s\n", $4, $2 }'
    awk -F '\t' '$1 == "declared" { declared[$2] = $3 }
        $1 == "test" && $4 > 20 && $4 > 2 * declared[$2] { printf "%s took %.0f s, and declares %d\n", $2, $4, declared[$2] }' "${results[@]}"
    while IFS=$'\t' read -r _ name state seconds log preset; do
        [ "$state" != failed ] || report_failure "$name" "$log" "$preset"
    done < <(grep -h '^test' "${results[@]}")
    printf '\n%d min %d s; logs in %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$log_dir"
    while IFS=$'\t' read -r _ name _ _ log _; do
        report_first_error "$name" "$log"
    done < <(awk -F '\t' '$1 == "test" && $3 == "failed" && n++ < 3' "${results[@]}")
    [ ${#failed_parts[@]} = 0 ] || echo "to repeat what failed: scripts/test ${quick:+--quick }${resumes:+--$mode }${failed_parts[*]}"
    [[ $mode != long ]] || everything=$complete
    summary=$(awk -v EVERYTHING="$everything" -v LIST="$log_dir/sections" -f scripts/lib/summary.awk tests/needs "${results[@]}") &&
        [ ${#failed_parts[@]} = 0 ] || code=1
    [[ $code != 0 || -z $resumes || -z $complete ]] || echo "--$mode has passed: commit $commit, product sources $product_hash"
    echo "$summary"
    return $code
}
