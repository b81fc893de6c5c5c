# open_flows.sh: starts open_flows.py, and checks its flows. Sourced after lib.sh.
# shellcheck shell=bash
mkfifo "$LAB_DIR"/flows.{in,out}
/usr/bin/python3 -S "$lab_source/tests/netns/open_flows.py" <"$LAB_DIR/flows.in" >"$LAB_DIR/flows.out" &
exec {flows_in}>"$LAB_DIR/flows.in" {flows_out}<"$LAB_DIR/flows.out"
flows() {
    local answer
    echo "$*" >&"$flows_in" && read -r answer <&"$flows_out" && echo "$answer"
}
opens() { check "$1 opens" "$(flows open "$@")" yes; } # flow, protocol, client, server, address, port
both_ways() { echo "$(flows send "$1" "$3" "$2" "$4") $(flows send "$1" "$2" "$3" "$4")"; }
goes_on() { check "$1" "$(both_ways "${@:2}" "$patience")" "yes yes"; } # what, flow, client, server
has_ended() { check "$1" "$(both_ways "${@:2}" 1)" "no no"; }
