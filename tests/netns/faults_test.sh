#!/usr/bin/env bash
# Breaks a real lab in every way that faults/ lists. faults.sh explains a row and its checks.
#
#     faults_test.sh [GROUP [ROW…]]     # without a group: all of them, side by side
here=$(dirname "$0")
promtool=$("$here/../../scripts/fetch-package" prometheus)/usr/bin/promtool || exit 1
. "$here/lib.sh"

if [ $# -gt 0 ]; then
    . "$here/nodes.sh"
    . "$here/guests.sh"
    . "$here/faults.sh"
    FAULT_GROUP=$1 FAULT_ROWS=${*:2}
    # shellcheck disable=SC1090
    . "$here/faults/$1.sh"
    check_none "no log has a fault" nodes_log_faults
    lab_end
fi

declare -A pids=()
for file in "$here"/faults/*.sh; do
    group=$(basename "$file" .sh)
    LAB_INSIDE="" bash "$0" "$group" >"$LAB_DIR/$group" 2>&1 </dev/null &
    pids[$group]=$!
done
for group in "${!pids[@]}"; do
    wait "${pids[$group]}"
    code=$?
    [ $code = 77 ] || check "$group" $code 0
    if [ $code = 0 ] || [ $code = 77 ]; then found -E '^(row|skipped) ' "$LAB_DIR/$group"; else sed 's/^/    /' "$LAB_DIR/$group"; fi
done
[ $((lab_passed + lab_failed)) -gt 0 ] || exit 77
lab_end
