#!/usr/bin/env bash
# Scripts and API programs written for a released version work unchanged: its commands, options, methods,
# parameters, exit codes, JSON members and metrics all still exist.
#
#     n1: kard and karctl of the release     n2: this kard, called by that karctl     n3: this version
#
# test: netns 30s 45% RELEASE=7df7290e
# test.0_4: netnslong 30s 45% RELEASE=d363fe49
# test.0_3: netnslong 30s 45% RELEASE=3d4af2d
# test.0_2: netnslong 30s 45% RELEASE=abe17c4
# kernel: any
here=$(dirname "$0")
. "$here/release.sh"
release_build "${RELEASE:=7df7290e}"
declare -A versions=([abe17c4]=0.2 [3d4af2d]=0.3 [d363fe49]=0.4 [7df7290e]=0.5)
. "$here/lib.sh"
. "$here/nodes.sh"
old_source=${release_kard%/out/*}/src

nodes_make 3
nodes_wire eth1
for i in 1 2 3; do ip link set "eth1-$i" nomaster; done # the three will have the same address
KARD=$release_kard node_start 1
node_start 2
node_start 3
for i in 1 2 3; do node_ready $i; done

# --- commands and options ---------------------------------------------------------------------------

# An option that help no longer shows must still be accepted.
lost_options() { # the words of a command
    local old new line child section=""
    old=$("$release_karctl" "$@" --help)
    new=$("$KARCTL" "$@" --help 2>&1) || echo "karctl $* is gone"
    echo "$*" >>"$LAB_DIR/commands"
    while IFS= read -r line; do
        [[ $line != [A-Z]*: ]] || section=$line
        if [[ $section == Commands: && $line =~ ^\ \ ([a-z-]+) ]]; then
            child=${BASH_REMATCH[1]}
            [ "$child" = help ] || lost_options "$@" "$child"
        elif [[ $section =~ ^(Options|Fields): && $line =~ ^\ +((-[a-zA-Z],\ )?(--[a-z0-9-]+)) ]]; then
            [[ $new == *"${BASH_REMATCH[1]} "* ]] ||
                [[ $("$KARCTL" "$@" "${BASH_REMATCH[3]}" --socket /dev/null 2>&1) != *"has no option"* ]] ||
                echo "karctl $* has lost ${BASH_REMATCH[3]}"
        fi
    done <<<"$old"
}
check_none "every command and option exists" lost_options
check "the commands were found" "$(($(wc -l <"$LAB_DIR/commands") > 100))" 1
check_has "an unknown option would be noticed" "$("$KARCTL" confirm --postpone 2>&1)" "has no option"

# --- methods and parameters -------------------------------------------------------------------------

# Each request has the unknown parameter "~", so none is executed. The error points to that one if the
# method takes the parameter before it.
probes() {
    local file method param
    for file in "$old_source"/api/api_*.c; do
        sed -n 's/^    \.name = "\([a-z_.]*\)",$/\1/p' "$file" | while read -r method; do
            for param in $(grep -oE '\{"[a-z_]+", VALUE_' "$file" | cut -d '"' -f 2 | sort -u) "~~"; do
                echo "{\"id\": \"$method $param\", \"method\": \"$method\", \"params\": {\"$param\": null, \"~\": 0}}"
            done
        done
    done
}
parameters() { # node
    socat -t 60 - "UNIX-CONNECT:$LAB_DIR/n$1/run/kard/kard.sock" <"$LAB_DIR/probes" |
        gojq -r 'select(.error.at // "" | startswith("/~")) | .id' | sort
}
probes >"$LAB_DIR/probes"
parameters 1 >"$LAB_DIR/parameters"
check "the parameters were found" "$(($(wc -l <"$LAB_DIR/parameters") > 150))" 1
check_none "every method and parameter exists" comm -23 "$LAB_DIR/parameters" <(parameters 2)

# Every kind, field and keyword, but for those that are marked as newer than the release.
settings() { # node
    socat -t 60 - "UNIX-CONNECT:$LAB_DIR/n$1/run/kard/kard.sock" <<<'{"id": 1, "method": "schema"}' |
        gojq -r --arg release "${versions[$RELEASE]}" 'def settings($above): select((.since // "") <= $release) |
            ($above + "." + .name) as $path | .choices_since as $since | $path,
            (.choices[]? | strings | select(($since[.] // "") <= $release) | $path + "=" + .),
            (.fields[]? | settings($path)); .result.kinds[] | settings("")' | sort
}
check_has "the settings were found" "$(settings 1)" .overlay.encapsulation=vxlan
check_none "exactly the settings that the release lacks are marked as newer" comm -3 <(settings 1) <(settings 2)

# --- results ----------------------------------------------------------------------------------------

# The exit code, and the path and type of each member. An error's optional sentences are left out.
shape() { # node, karctl's arguments
    local karctl=$release_karctl said
    [ "$1" != 3 ] || karctl=$KARCTL
    said=$(KARCTL=$karctl node "$@" -o json 2>&1 </dev/null)
    echo "exit code $?"
    gojq -r '(objects | .error.code // empty | "error " + .), (paths as $p | select($p[-1] | IN("why", "fix") | not) |
        ($p | map(if type == "number" then "[]" else . end) | join(".")) + " " + (getpath($p) | type))' <<<"$said" 2>&1
}
compare() { # karctl's arguments
    local i old
    old=$(shape 1 "$@" | sort -u)
    for i in 2 3; do comm -23 - <(shape $i "$@" | sort -u) <<<"$old" | sed "s/^/n$i lacks: /"; done
}

while read -ra words; do
    check_none "karctl ${words[*]}" compare "${words[@]}"
done <<'END'
status
init --node hv --cluster lab
switch create lan --uplink eth1 --dry-run
switch create lan --uplink eth1 --address 10.1.0.1/24 -m first
port create vm --switch lan --owner web
switch create other --uplink eth1
switch create lan
switch set lan --mtu 10
switch set nowhere --mtu 1400
switch delete lan
route create office --to 10.9.0.0/24 --via 10.1.0.1
switch set lan --ageing-s 100 --confirm 10m --yes
confirm --prolong 1m
confirm --put-back
confirm
conflicts settle switch nowhere
token create
END
while read -ra words; do
    until_none "karctl ${words[*]}" compare "${words[@]}"
done <<'END'
status
switch list
switch show lan
port show vm
nic list
node list
cluster show
history
export
drift
conflicts
doctor
token list
why vm
explain switch
version
END

metric_names() { node "$1" metrics | sed -n 's/^# TYPE //p' | sort; }
check_none "every metric exists, with its type" comm -23 <(metric_names 1) <(metric_names 2)
lab_end
