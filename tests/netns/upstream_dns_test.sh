#!/usr/bin/env bash
# Dead upstream name servers degrade a network, but fail no change and break no path. With a router
# only where the kernel has VRFs.
#
#     www ── lan (NAT) ─┬─ n1 ── far, which serves no DNS
#     a, b ── web ── red┘
#
# test: netns 12s 15%
# needs: vrf
# shellcheck disable=SC2317 # functions are called through until_is
. "$(dirname "$0")/lease_lib.sh"

exits() { node 1 "$@" >"$LAB_DIR/out" 2>&1 && echo 0 || echo "$? $(<"$LAB_DIR/out")"; }
state_of() { node 1 "$1" show "$2" -o json | gojq -r .status.n1.state; }

tenant_wires 1
echo "options timeout:1" >>"$LAB_DIR/n1/etc/resolv.conf"
tenant_join

must 1 switch create lan --subnet 10.9.0.0/24 --nat
plug 1 www lan && lease www >/dev/null
resolve www 10.9.0.1 example.org >/dev/null
until_is "the switch is degraded" degraded state_of switch lan
check_has "the status fails" "$(exits status)" "cannot resolve outside names"
check "an edit succeeds" "$(exits switch add-forward lan --forward tcp=81,to=10.9.0.9:80 --yes)" 0
check_has "and shows the fault" "$(<"$LAB_DIR/out")" "cannot resolve outside names"
check "the path to a guest works" "$(exits why www)" 0
check_has "the switch itself has the fault" "$(exits why lan)" "cannot resolve outside names"

if section "a router" vrf; then
    tenant_apply <<<'{kind: router, name: red, spec: {exit: host, host_networks: allow}}
{kind: overlay, name: web, spec: {underlay: eth1, router: red, subnet: 10.1.0.0/24}}
{kind: port, name: a, spec: {switch: web, type: veth, address: 10.1.0.11}}'
    tenant_guest 1 a 10.1.0.11/24
    ask_outside() { resolve a 10.1.0.1 example.org >/dev/null; state_of router red; }
    until_is "the router is degraded" degraded ask_outside
    check "an edit of it succeeds" "$(exits router add-forward red --forward tcp=82,to=10.1.0.11:80 --yes)" 0
    check "so does a new port" "$(exits port create b --switch web)" 0
    check "the path to its guest works" "$(exits why a)" 0
    check "also from there to the outside" "$(exits why a 203.0.113.254)" 0
fi
lab_end
