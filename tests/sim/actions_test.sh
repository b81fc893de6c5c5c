#!/usr/bin/env bash
# Runs the rows of actions.h, and demands a row for every action that writes: here, or in the table of
# faults, sites_test.sh, nat_why_test.sh or routed_subnets_test.sh if the complaint needs real packets.
#
#     actions_test.sh PATH-OF-actions_run
here=$(dirname "$0")
out=$("$1")
code=$?
grep -vE '^(row|offered) ' <<<"$out"

in_source() {
    find "$here/../../src" -name '*.c' -exec cat {} + | tr -d ' \n' |
        grep -oE 'action_(set|set_on|set_nodes|create|delete|document|call)\("[a-z0-9-]+"' | cut -d '"' -f 2
}
with_a_row() {
    sed -n 's/^row //p' <<<"$out"
    grep -ohE '\baction=[a-z0-9,-]+' "$here"/../netns/{faults/*,sites_test,nat_why_test,routed_subnets_test}.sh | cut -d = -f 2 | tr , '\n'
}
missing=$(comm -23 <({ in_source && sed -n 's/^offered //p' <<<"$out"; } | sort -u) <(with_a_row | sort -u))
for id in $missing; do
    echo "FAILED  no row runs the action $id"
    code=1
done
exit $code
