#!/usr/bin/env bash
# coverage.sh "MODULE…" TEST…: these unit tests of the preset coverage reach 90 % of each module's lines.
source=$(cd "$(dirname "$0")/.." && pwd)
. "$source/tests/check.sh"
cd "$KAR_BUILD" || exit 1

find . -name '*.gcda' -delete
printf 'tests/%s\n' "${@:2}" | xargs -n 1 -P "$(nproc)" sh -c '"$0" >"$0.log" 2>&1 || ! tail -n 20 "$0.log"'
check "the unit tests pass" $? 0
for module in $1; do
    gcovr -j "$(nproc)" -r "$source" --object-directory . -f "$source/src/$module/" --fail-under-line 90 \
        --txt "coverage-$module.txt" .
    check "90 % of src/$module ($KAR_BUILD/coverage-$module.txt)" $? 0
    sed -n "s|^TOTAL|src/$module|p" "coverage-$module.txt"
done
check_end
