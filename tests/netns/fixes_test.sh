#!/usr/bin/env bash
# What errors, warnings and states offer as a fix does what it says. Situations are made on three nodes; of
# each the fix is read, and every command in it is run, each from the same beginning: it is accepted, and
# then what was refused is done, or what was wrong is right.
#
#      n1, n2, n3: eth0 192.0.2.N kards;  eth1 198.51.100.N tunnels;  eth2, eth3 uplinks
#
# test: netns 35s 30%
# needs: vlan
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/nodes.sh"

# --- the commands in a text ----------------------------------------------------------------------

# A line each; what is joined by && stays one. Words in capitals stand for what the reader knows: `knows`
# has them as sed commands.
knows=""
offered() {
    sed 's/, /\n/g' <<<"$1" | grep -oE '(karctl|ip (link|address|route)) [^;()]*' |
        sed -E 's/( and| first| with its| where| to see) .*//; s/: .*//; s/[ .]+$//' | sed -E "$knows" | awk '!seen[$0]++'
}

# Runs an offered command on a node as somebody would who reads it there.
take_fix() { # number, command
    local part parts
    mapfile -t parts < <(sed 's/ && /\n/g' <<<"$2")
    for part in "${parts[@]}"; do
        # shellcheck disable=SC2086 # words of a command
        case $part in
        "karctl "*\ list* | "karctl "*\ show* | "karctl explain "* | "karctl doctor"* | "karctl status"* | "karctl conflicts"*)
            node "$1" ${part#karctl } >"$LAB_DIR/out" 2>&1 || return
            ;;
        karctl*) node "$1" ${part#karctl } --yes >"$LAB_DIR/out" 2>&1 || return ;;
        ip*) ip -n "n$1" ${part#ip } >"$LAB_DIR/out" 2>&1 || return ;;
        esac
    done
}
changes() { [[ $1 != "karctl explain"* && $1 != "karctl doctor"* && ! $1 =~ ^karctl\ [a-z]+\ (list|show) ]]; }

# --- the beginning -------------------------------------------------------------------------------

last_change() { node 1 history --limit 1 -o json | gojq -r '.[0].change'; }
# Everything since that change is taken back, the last first.
back_to() {
    local id
    nodes_settle 60
    for id in $(node 1 history --limit 50 -o json | gojq -r --arg to "$1" '[.[].change] | .[:index($to)][]'); do
        node 1 undo "$id" --yes --force --timeout 1m >"$LAB_DIR/out" 2>&1 ||
            grep -q 'nothing' "$LAB_DIR/out" || check "$id is taken back: $(<"$LAB_DIR/out")" 1 0
    done
    nodes_settle 60 || check "back at the beginning" "$nodes_lack" ""
}

# Other nodes publish their states a moment after they have settled.
not_active() { # node, kind, name
    local shown
    shown=$(node "$1" "$2" show "$3" -o json) || return
    gojq -c '[.status[].state] | unique | select(. != ["active"])' <<<"$shown"
}

# refused_then_done NODE ARGUMENTS…: not done; after each of the commands that it offers, it is.
tried=0 instead=0
refused_then_done() {
    local at=$1 said fix fixes begin code complaint
    shift
    said=$(node "$at" "$@" 2>&1)
    check "on n$at, $*: not done" "$(($? != 0))" 1
    fix=$(sed -nE 's/^ *(fix|run|or|see): //p' <<<"$said")
    complaint=$(grep -E '^(error|warning): ' <<<"$said" | grep -v 'not confirmed' | head -n 1)
    mapfile -t fixes < <(offered "$fix")
    check "on n$at, $*: something is offered ($fix)" "$((${#fixes[@]} > 0))" 1
    for fix in "${fixes[@]}"; do
        begin=$(last_change) # what took the one before back is not taken back itself
        tried=$((tried + 1))
        take_fix "$at" "$fix"
        code=$?
        check "$fix: accepted ($(<"$LAB_DIR/out"))" $code 0
        changes "$fix" || continue
        if [[ $fix == "karctl $1 create $3 "* ]]; then # the same in another form
            instead=$((instead + 1))
            nodes_settle 60
            until_none "$fix: it is there" not_active "$at" "$1" "$3"
            back_to "$begin"
            continue
        fi
        said=$(node "$at" "$@" --yes 2>&1)
        check "$fix: now it is done: $* ($said)" $? 0
        check_none "$fix: nobody says any more: $complaint" found -F -- "$complaint" <<<"$said"
        back_to "$begin"
    done
}

# wrong_then_right NODE KIND NAME WHERE: its state is not active there, and is after what is offered.
state_of() { node "$1" "$2" show "$3" -o json | gojq -r --arg n "$4" '.status[$n].state'; }
wrong_then_right() {
    local at=$1 fix fixes begin code
    nodes_settle 60
    fix=$(node "$at" "$2" show "$3" -o json | gojq -r --arg n "$4" '.status[$n].reason.fix // ""')
    # A deletion comes last: undo cannot bring back an object that would be rejected.
    mapfile -t fixes < <(offered "$fix" | grep -v ' delete '; offered "$fix" | grep ' delete ')
    check "$2 $3 on $4: something is offered ($fix)" "$((${#fixes[@]} > 0))" 1
    for fix in "${fixes[@]}"; do
        begin=$(last_change) # what took the one before back is not taken back itself
        tried=$((tried + 1))
        take_fix "$at" "$fix"
        code=$?
        check "$fix: accepted ($(<"$LAB_DIR/out"))" $code 0
        changes "$fix" || continue
        [[ $fix == *" delete "* ]] || until_is "$fix: $2 $3 is active" active state_of "$at" "$2" "$3" "$4"
        back_to "$begin"
    done
}

# --- what is refused -----------------------------------------------------------------------------

refusals() {
    local before
    node 1 apply --yes --timeout 2m -f - >"$LAB_DIR/out" 2>&1 <<'END'
{kind: switch, name: lan, nodes: [n2], spec: {uplink: eth2, address: 10.20.0.2/24}}
---
{kind: port, name: web, nodes: [n2], spec: {switch: lan, mac: "02:00:00:00:00:77"}}
---
{kind: overlay, name: blue, spec: {underlay: eth1, vni: 7001, endpoints: [{node: n1}, {node: n2}]}}
END
    code=$?
    check "the beginning ($(<"$LAB_DIR/out"))" $code 0
    nodes_settle 60

    refused_then_done 3 switch create LAN --node n2                                       # the name is taken
    refused_then_done 1 switch create third --node n2 --uplink eth2                       # its uplink
    refused_then_done 2 nic set eth3 --node n2 --address 10.20.0.2/24                     # its address
    refused_then_done 3 port create vm --node n2 --switch lan --mac 02:00:00:00:00:77     # its MAC
    ip -n n2 addr add 10.77.0.2/24 dev eth3
    refused_then_done 1 switch create vmbr0 --node n2 --uplink eth3 --stp                 # n2 is silent for 30 s
    ip -n n2 addr del 10.77.0.2/24 dev eth3
    refused_then_done 1 port create vm --node n2 --switch nowhere                         # no such switch
    refused_then_done 2 overlay create red --underlay eth1 --vni 7001 --node n1,n2,n3     # its VNI
    before=$instead
    refused_then_done 3 overlay create red --underlay eth1 --endpoint node=n1 --endpoint node=n2 # a second tenant
    check "he gets a network beside the first" $((instead - before)) 1
    refused_then_done 1 overlay set blue --vni 7002                                       # it is fixed
    knows=s/NAME/blue/ refused_then_done 1 switch delete lan                             # a VM hangs on it
    knows='s/ADDRESS.LENGTH/10.9.0.3\/24/' refused_then_done 1 overlay create red --endpoint node=n3 --endpoint address=10.9.0.9 --underlay eth2
    node 1 cluster set --switches-per-node-max 2 --yes >/dev/null
    nodes_settle 60
    refused_then_done 3 switch create one --node n2
    node 1 cluster set --switches-per-node-max 100 --yes >/dev/null
    ip -n n3 link add theirs type bridge
    ip -n n3 link set eth3 master theirs
    refused_then_done 3 switch create third --node n3 --uplink eth3                       # somebody else's
    ip -n n3 link del theirs
}

refusals_of_vlans() {
    node 1 apply --yes --timeout 2m -f - >"$LAB_DIR/out" 2>&1 <<'END'
{kind: vlan, name: storage, nodes: all, spec: {parent: {n1: eth1, n2: eth1, n3: eth1}, tag: 110, address: {n1: 10.0.110.1/24, n2: 10.0.110.2/24}}}
END
    code=$?
    check "a VLAN ($(<"$LAB_DIR/out"))" $code 0
    nodes_settle 60
    refused_then_done 3 vlan create other --node n2 --parent eth1 --tag 110               # its tag
    refused_then_done 1 vlan create other --node n2 --parent eth3 --tag 110               # on another parent
    refused_then_done 1 vlan create big --node n2 --parent eth3 --tag 9 --mtu 9000        # its parent has less
    refused_then_done 2 vlan set storage --parent n1=eth1 --parent n2=eth1 --parent n3=eth3
    node 1 overlay create green --endpoint node=n1,vlan=storage --endpoint node=n2,vlan=storage >/dev/null
    refused_then_done 2 overlay create red --endpoint node=n1,vlan=storage --endpoint node=n2,vlan=storage
    node 1 overlay delete green --yes >/dev/null
    knows='s/ADDRESS.LENGTH/10.0.110.3\/24/' refused_then_done 1 overlay create red --endpoint node=n1,vlan=storage --endpoint node=n3,vlan=storage
    node 1 vlan delete storage --yes >/dev/null 2>&1
}

# --- what is wrong -------------------------------------------------------------------------------

states() {
    # An upgrade gives a NIC another name.
    node 1 switch create up --node all --uplink eth3 --yes >/dev/null 2>&1
    nodes_settle 60
    node_kill 3
    ip -n n3 link set eth3 down
    ip -n n3 link set eth3 name ens19
    node_start 3
    node_ready 3
    until_is "its uplink is gone" degraded state_of 1 switch up n3
    knows=s/=INTERFACE/=ens19/ wrong_then_right 1 switch up n3
    check "by a role of n3 alone" "$(node 1 node show n3 -o json | gojq -c .spec.roles)" null
    node 1 switch delete up --yes >/dev/null

    # A switch goes from under its port.
    node 1 switch create short --node n2 >/dev/null
    node 1 port create guest --node n2 --switch short >/dev/null
    node 1 switch delete short --yes >/dev/null 2>&1
    wrong_then_right 2 port guest n2
}

nodes_make 3
nodes_wire eth1
nodes_wire eth2
nodes_wire eth3
nodes_join
nodes_settle 60 || exit 1
check_none "eth1 has an address on every node" nodes_address eth1 198.51.100
refusals
! section "refusals of VLANs" vlan || refusals_of_vlans
states
check "fixes were tried ($tried)" "$((tried > 12))" 1
check_none "no fault in a log" nodes_log_faults
nodes_stop
lab_end
