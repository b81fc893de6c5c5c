# check.sh: what every test in shell counts with. Sourced; knows nothing of kernels or VMs.
# shellcheck shell=bash
lab_passed=0 lab_failed=0 lab_skipped=0

# As the program, without starting one: tests wait thousands of times, and processes are what they cost.
exec {sleep_fd}<> <(:)
sleep() { # seconds
    read -rt "$1" -u "$sleep_fd"
    return 0
}

# A missing tool fails the test, also where its error is discarded or an empty result is expected. Bash
# calls this in a subshell, so the name travels to check_end through a pipe. A test that can do without
# a tool asks `command -v` and prints a skip.
exec {missing_fd}<> <(:)
command_not_found_handle() {
    echo "$1: command not found" >&2
    # A full pipe would block, and one name is enough to fail.
    read -rt 0 -u "$missing_fd" || echo "$1" >&"$missing_fd"
    return 127
}

check() { # what, actual, expected
    if [ "$2" = "$3" ]; then
        lab_passed=$((lab_passed + 1))
        [ -z "${LAB_VERBOSE:-}" ] || printf 'ok      %s\n' "$1"
    else
        lab_failed=$((lab_failed + 1))
        printf 'FAILED  %s\n  expected: %s\n  actual:   %s\n' "$1" "$3" "$2"
    fi
}

check_has() { # what, text, part
    case "$2" in
    *"$3"*)
        lab_passed=$((lab_passed + 1))
        [ -z "${LAB_VERBOSE:-}" ] || printf 'ok      %s\n' "$1"
        ;;
    *)
        lab_failed=$((lab_failed + 1))
        printf 'FAILED  %s\n  expected to contain: %s\n  actual: %s\n' "$1" "$3" "$2"
        ;;
    esac
}

# none COMMAND…: whether it printed nothing and did not fail, nor any part of a pipe in it. A command that
# fails must not pass as one that found nothing: what is expected to be empty is asked for by this, not by
# `check "…" "$(…)" ""`. Afterwards $none_code and $none_said tell what it did.
none() {
    none_said=$(
        set -o pipefail
        "$@" 2>&1
    )
    none_code=$?
    [ $none_code = 0 ] && [ -z "$none_said" ]
}

check_none() { # what, command…
    none "${@:2}"
    none_report "$1"
}

none_report() { # what; of the last call of none
    local what=$1
    if [ "$none_code" = 0 ] && [ -z "$none_said" ]; then
        lab_passed=$((lab_passed + 1))
        [ -z "${LAB_VERBOSE:-}" ] || printf 'ok      %s\n' "$what"
    else
        lab_failed=$((lab_failed + 1))
        printf 'FAILED  %s\n  expected: nothing, and exit code 0\n  exit code: %s\n  actual: %s\n' \
            "$what" "$none_code" "$(head -n 20 <<<"$none_said")"
    fi
}

# The same as soon as it is so, or when the time is over.
until_none() { # seconds, what, command…
    local until=$((SECONDS + $1)) what=$2
    shift 2
    until none "$@" || [ $SECONDS -ge $until ]; do sleep 0.1; done
    none_report "$what" # not a second call: the state may have changed again
}

# grep for check_none: that no line matches is no failure, a file that cannot be read is.
found() { grep "$@" || [ $? = 1 ]; }

# For check_none and until_none: complains unless the command prints the text.
lacks() { # text, command…
    [[ $("${@:2}" 2>&1) == *"$1"* ]] || echo "no '$1'"
}

skip() { # what, why
    lab_skipped=$((lab_skipped + 1))
    printf 'skipped %s: %s\n' "$1" "$2"
}

# The closing line; false unless something passed and nothing failed.
check_end() {
    local missing
    while read -rt 0 -u "$missing_fd" && read -r -u "$missing_fd" missing; do
        check "$missing is installed (fix: scripts/install-deps)" no yes
    done
    echo "$lab_passed passed, $lab_failed failed, $lab_skipped skipped"
    [ "$lab_failed" = 0 ] && [ "$lab_passed" -gt 0 ]
}
