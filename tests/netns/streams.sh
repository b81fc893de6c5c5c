# streams.sh: starts streams.py, and checks its flows. Sourced after lib.sh.
# shellcheck shell=bash
mkfifo "$LAB_DIR"/streams.{in,out}
/usr/bin/python3 -S "$lab_source/tests/netns/streams.py" <"$LAB_DIR/streams.in" >"$LAB_DIR/streams.out" &
exec {streams_in}>"$LAB_DIR/streams.in" {streams_out}<"$LAB_DIR/streams.out"
streams() {
    local answer
    echo "$*" >&"$streams_in" && read -r answer <&"$streams_out" && echo "$answer"
}
streams_open() { # one on each line of the standard input, with the arguments of `open`
    local line
    while read -r line; do check "${line%% *} opens" "$(streams open "$line")" yes; done
}
streams_survive() { check "$1: the connections go on" "$(streams broken)" none; }
