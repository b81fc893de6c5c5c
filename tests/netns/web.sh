# web.sh: curl as the browser of the kard of lib.sh. Sourced after that.
# shellcheck shell=bash
site=http://127.0.0.1:8748 cookie="" csrf="" trust=()
as_json=(-H 'Content-Type: application/json')

web_restart() { # lines of kard.yaml
    if [ -n "$kard_pid" ]; then
        kard_stop
        check "kard stops in order" $? 0
    fi
    mkdir -p "$KARD_ROOT/etc/kard"
    printf '%s\n' "$@" >"$KARD_ROOT/etc/kard/kard.yaml"
    kard_start
}

web_get() { curl -q -sS --noproxy '*' -m 120 "${trust[@]}" "$site$1" "${@:2}"; } # path, options of curl
web_status() { web_get "$@" -o /dev/null -w '%{http_code}'; }

web_call() { # method, params
    web_get /api -b "$cookie" -H "X-CSRF-Token: $csrf" "${as_json[@]}" -d "{\"id\":1,\"method\":\"$1\",\"params\":${2:-null}}"
}

# Sets cookie and csrf; the whole response is in $signed_in.
web_sign_in() { # link
    signed_in=$(web_get /session -i "${as_json[@]}" -d "{\"ticket\":\"${1#*=}\"}")
    cookie=$(sed -n 's/^Set-Cookie: \([^;]*\).*/\1/p' <<<"$signed_in")
    csrf=$(sed -n 's/.*"csrf":"\([^"]*\)".*/\1/p' <<<"$signed_in")
}

web_link() { karctl web "$@" -o json | gojq -r .url; }

# Runs a command amid slow clients (http_crowd.c); their figures are in $crowd.
# shellcheck disable=SC2034
web_crowd() { # count, command…
    local to from
    ulimit -n hard
    rm -f "$LAB_DIR/crowd" && mkfifo "$LAB_DIR/crowd"
    exec {from}< <("${KARD%/src/kard}/tests/netns/http_crowd" "$KARD_ROOT/run/kard/kard.sock" "${site%%:*}" "$1" <"$LAB_DIR/crowd")
    exec {to}>"$LAB_DIR/crowd"
    read -r -u "$from" _
    "${@:2}"
    exec {to}>&-
    read -r -u "$from" crowd
    exec {from}<&-
}
