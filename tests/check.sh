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
# calls this in a subshell, so the name travels to check_end through a pipe.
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

# Repeats the command until it succeeds; false after $patience seconds. The limit only ends a test that has
# failed, and asserts no speed. Where a timer of kard could hide the fault, shorten it: `patience=5 until_is …`.
patience=${KAR_PATIENCE_S:-120}
wait_until() { # command…
    local wait_end=$((SECONDS + patience)) wait_ms=20 wait_pause
    # A test that has failed does not wait minutes for each consequence.
    ((lab_failed == 0 || patience < 20)) || wait_end=$((SECONDS + 20))
    until "$@"; do
        [ $SECONDS -lt $wait_end ] || return 1
        printf -v wait_pause '0.%03d' $wait_ms
        sleep "$wait_pause"
        wait_ms=$((wait_ms < 300 ? wait_ms * 3 / 2 : wait_ms))
    done
}

quietly() { "$@" >/dev/null 2>&1; }

# check_none as soon as it passes.
until_none() { # what, command…
    wait_until none "${@:2}"
    none_report "$1" # not a second call: the state may have changed again
}

# Whether the command prints exactly this. To count as printing nothing, it must also succeed.
prints() { # expected, command…
    none "${@:2}" || [ -n "$none_said" ] || none_said="nothing, and exit code $none_code"
    [ "$none_said" = "$1" ]
}

# For check_none and until_none: complains unless the command prints exactly this.
differs() { prints "$@" || echo "'$none_said' instead of '$1'"; } # expected, command…

# check as soon as it passes.
until_is() { # what, expected, command…
    wait_until prints "${@:2}"
    check "$1" "$none_said" "$2"
}

# grep for check_none: that no line matches is no failure, a file that cannot be read is.
found() { grep "$@" || [ $? = 1 ]; }

# For check_none and until_none: complains unless the command prints the text.
lacks() { # text, command…
    [[ $("${@:2}" 2>&1) == *"$1"* ]] || echo "no '$1'"
}

# A part of a test that cannot run everywhere. scripts/test reads these lines, and fails if a skipped
# section runs in no other suite. The needs are rows of tests/needs.
section_if() { # what, needs, a command that succeeds if they are met
    "${@:3}" 2>/dev/null || { skip "$1" "$2" && return 1; }
    printf 'section %s\n' "$1"
}

skip() { # what, needs
    lab_skipped=$((lab_skipped + 1))
    printf 'skipped %s: needs %s\n' "$1" "$2"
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
