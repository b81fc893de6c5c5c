#!/usr/bin/env bash
# API tokens with curl over HTTPS on two nodes. n2 begins as a released version, and is upgraded after
# the first tokens were created and revoked.
#
# test: netns 20s 30% RELEASE=7df7290e
# test.0_4: netnslong 20s 30% RELEASE=d363fe49
# test.0_2: netnslong 20s 30% RELEASE=abe17c4
# kernel: any
here=$(dirname "$0")
. "$here/release.sh"
release_build "${RELEASE:=7df7290e}"
. "$here/lib.sh"
. "$here/nodes.sh"

get() { # node, path, options of curl
    curl -q -sS --noproxy '*' -m 120 --cacert "$(find "$LAB_DIR/n$1" -name web-cert.pem)" "https://192.0.2.$1:8748$2" "${@:3}"
}
bearer() { get "$1" "$3" -H "Authorization: Bearer $2" "${@:4}"; } # node, token, path, options
status() { "$@" -o /dev/null -w '%{http_code}'; }
call() { # node, token, method, params
    bearer "$1" "$2" /api -H 'Content-Type: application/json' -d "{\"id\":1,\"method\":\"$3\",\"params\":${4:-null}}"
}
outcome() { "$@" | gojq -r 'if .error then .error.detail // .error.code else "ok" end'; }
restart() { # node
    node_kill "$1"
    node_start "$1"
    node_ready "$1"
}

nodes_make 2
ip addr add 192.0.2.100/24 dev eth0
for i in 1 2; do echo "web_listen: 192.0.2.$i" >>"$LAB_DIR/n$i/etc/kard/kard.yaml"; done
node_start 1
KARD=$release_kard node_start 2
node_ready 1
node_ready 2
node 1 init --node n1 >/dev/null
node 2 join "$(node 1 token create -o name)" >/dev/null 2>&1 </dev/null
nodes_managed
nodes_settle 120

# --- beside a node of the previous version ---
reader=$(node 1 api-token create prometheus 2>"$LAB_DIR/said")
[ "$RELEASE" != abe17c4 ] || check_has "the old node is named" "$(<"$LAB_DIR/said")" "does not work on n2"
writer=$(node 1 api-token create ci --role write --expires 90d -o json | gojq -r .token)
leaked=$(node 1 api-token create leaked --role write 2>/dev/null)
node 1 export >"$LAB_DIR/export.yaml"
revocation=$(node 1 api-token revoke leaked -m "found in a log" -o json | gojq -r .change)
until_none "the old node stores the changes" lacks "revoke API token leaked" node 2 history
check "and shows no object for them" "$(node 2 history show "$revocation" -o json | gojq '.docs | length')" 0
node 2 undo "$revocation" --force --yes >/dev/null 2>&1
node 2 cluster set --history-days 30 >/dev/null 2>&1
check "it goes on changing the cluster" $? 0
nodes_settle 120
node 1 apply --yes -f "$LAB_DIR/export.yaml" >/dev/null 2>&1
check "an export of before the revocation applies" $? 0
nodes_settle 120
check "both are in sync" "$nodes_lack" ""
restart 2
until_none "after its upgrade it accepts a token" lacks ok outcome call 2 "$writer" status
for i in 1 2; do
    check "the revoked one has not come back on n$i" "$(outcome call $i "$leaked" status)" token-revoked
done
check "the list" "$(node 2 api-token list -o json | gojq -r '[.[] | "\(.name):\(.role):\(.state)"] | join(" ")')" \
    "ci:write:active leaked:write:revoked prometheus:read:active"

# --- roles, metrics, history ---
check "metrics need a token" "$(status get 2 /metrics)" 401
metrics=$(bearer 2 "$reader" /metrics)
check_has "a read token scrapes" "$metrics" 'kar_api_tokens{state="active"} 2'
check_has "the expiry is a metric" "$metrics" 'kar_api_token_expiry_timestamp_seconds{name="ci"'
lan='{"docs":[{"kind":"switch","name":"lan","nodes":"n2"}],"author":"somebody"}'
check "a read token changes nothing" "$(outcome call 2 "$reader" change.apply "$lan")" denied
check "and creates no token" "$(outcome call 2 "$reader" api_token.create '{"name":"x"}')" denied
check "no token creates a link" "$(outcome call 2 "$writer" web.link)" denied
check "a write token creates a switch" "$(outcome call 2 "$writer" change.apply "$lan") $(ifname_of lan -n n2)" "ok lan"
check "the history names it" "$(node 2 history --name lan -o json | gojq -r '.[0].author')" token:ci
check "another site cannot use it" "$(status bearer 2 "$writer" /metrics -H 'Origin: https://example.org')" 403

# --- wrong tokens ---
for ((i = 0; i < 100; i++)); do
    answer=$(bearer 1 "karapi_$i" /metrics -i)
    [[ $answer == "HTTP/1.1 401"* ]] || break
done
check_has "wrong tokens are throttled" "$answer" "HTTP/1.1 429"
check_has "with the time to wait" "$answer" "Retry-After: "
check_has "a valid token from that address still works" "$(bearer 1 "$reader" /metrics)" \
    'kar_http_token_failures_total{reason="throttled"} 1'

# --- a revocation ends sessions and streams on the other node ---
get 2 /session -c "$LAB_DIR/cookies" -H 'Content-Type: application/json' -d "{\"token\":\"$writer\"}" >"$LAB_DIR/session"
check "the token signs in" "$(gojq -r '"\(.user) \(.role)"' "$LAB_DIR/session")" "token:ci write"
restart 2
check "the session survives a restart" "$(status get 2 /metrics -b "$LAB_DIR/cookies")" 200
{ get 2 /events -N -m 600 -b "$LAB_DIR/cookies" && echo closed; } >"$LAB_DIR/session-stream" &
{ bearer 2 "$writer" /events -N -m 600 && echo closed; } >"$LAB_DIR/bearer-stream" &
for of in session bearer; do until_none "the $of stream opens" lacks watching cat "$LAB_DIR/$of-stream"; done
check_none "and both stay open" found -x closed "$LAB_DIR"/*-stream
node 1 api-token revoke ci >/dev/null 2>&1
for of in session bearer; do until_none "the $of stream ends" lacks closed cat "$LAB_DIR/$of-stream"; done
check "the session says why it ended" "$(outcome get 2 /events -b "$LAB_DIR/cookies")" token-revoked
check "other tokens still work" "$(outcome call 2 "$reader" status)" ok

for i in 1 2; do node $i history -o json && node $i export && node $i api-token list -o json; done >"$LAB_DIR/shown"
nodes_stop
check_none "no secret is stored, logged or shown" \
    found -rlaF -D skip -e "${reader#*_}" -e "${writer#*_}" -e "${leaked#*_}" "$LAB_DIR"
check_none "no faults in the logs" nodes_log_faults
lab_end
