#!/usr/bin/env bash
# Breaks a real lab in every way that faults/ lists. faults.sh explains a row and its checks.
#
#     faults_test.sh [GROUP [ROW…]]     # without a group: all of them
#
# test: netns 40s 25% tunnels
# test.all: netnslong 230s 60%
# needs: bond br_netfilter vlan
# packages: prometheus
here=$(dirname "$0")
promtool=$("$here/../../scripts/fetch-package" prometheus)/usr/bin/promtool || exit 1
. "$here/lib.sh"

[ -z "${SCENARIO:-}" ] || set -- "$SCENARIO"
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

. "$here/scenarios.sh"
mapfile -t groups < <(basename -s .sh "$here"/faults/*.sh)
run_together "${groups[@]}"
lab_end
