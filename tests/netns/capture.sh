# capture.sh: records packets on a wire of the lab, for tshark to dissect. Sourced after guests.sh.
# shellcheck shell=bash

capture_start() { # interface, capture filter
    local until=$((SECONDS + 120))
    capture_file=$LAB_DIR/capture.pcapng
    dumpcap -q -i "$1" -f "$2 or udp port 9" -w "$capture_file" >"$LAB_DIR/capture.log" 2>&1 &
    capture_pid=$!
    until [ -s "$capture_file" ]; do
        if ! kill -0 $capture_pid 2>/dev/null || [ $SECONDS -ge $until ]; then
            echo "dumpcap did not start; fix: scripts/install-deps test"
            cat "$LAB_DIR/capture.log"
            exit 1
        fi
        sleep 0.1
    done
}

# Ends once a marker that is sent over the wire is in the file, and so all before it.
capture_stop() { # namespace, an address behind the wire
    local until=$((SECONDS + 120))
    until grep -aq capture-ends-here "$capture_file" || [ $SECONDS -ge $until ]; do
        on "$1" bash -c "echo capture-ends-here >/dev/udp/$2/9" 2>/dev/null
        sleep 0.3
    done
    kill -TERM "$capture_pid"
    wait "$capture_pid"
}

# A line per packet; a field that occurs twice is printed as outer,inner. All UDP is taken for the
# tunnel's protocol: the source port is a hash, and tshark would read one of 137 as NetBIOS.
dissected() { # vxlan or geneve, display filter, fields…
    local f fields=()
    for f in "${@:3}"; do fields+=(-e "$f"); done
    HOME=$LAB_DIR tshark -n -r "$capture_file" -d "udp.port==1-65535,$1" -Y "($2) && !(udp.dstport == 9)" \
        -T fields -E separator=/s "${fields[@]}" 2>>"$LAB_DIR/capture.log"
}
