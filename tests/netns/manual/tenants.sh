# How manual_test.sh treats the examples of the pages about tenants.
# shellcheck shell=bash disable=SC2016,SC2034,SC2154

describe_tenants() {
    local name=${page#docs/tasks/}
    name=${name%.md}
    case $name in
    tenants | projects | project-token) needs=vrf setup=tenants_underlay ;;
    routers | dhcp-dns | exits | peering | load-balancers | bgp | firewalls | guest-limits) needs=vrf setup=tenants_first ;;
    isolation) ;;
    *) return 1 ;;
    esac

    case $name:$command in
    'tenants:karctl vlan create'*) setup=guest_services ;;
    'tenants:karctl why'*) setup='must port delete vm1 n2/pg --yes && tenants_first' ;; # with running guests
    'routers:ping'*) setup='command="${command% *} $(tenants_address vm1) -c 1 -w 120"' ;;

    'exits:karctl switch create'*) setup+=' && tenants_gateway' ;;
    'exits:karctl node drain'*) expect=1 command+=' --timeout 5m' ;; # its guest stays
    'exits:karctl node undrain'*) setup='node 1 router show acme | grep "active exit node  *n2"' ;;

    'bgp:karctl router set acme --nat=false --announce')
        setup+=' && tenants_gateway && must switch create public --node n1,n2 --uplink eth2 --timeout 5m &&
            must router set acme --exit public --exit-nodes n1,n2 --address 203.0.113.100/24 --gateway 203.0.113.254 --timeout 5m'
        ;;
    'bgp:karctl nic set'*) command=${command/swp1/eth3} ;;
    bgp:ip\ *) tested_by=tests/netns/bgp_recipes_test.sh ;;

    'projects:karctl router set legacy --project'*) setup='must router create legacy' ;;
    project-token:export\ *) tested_by=tests/netns/remote_test.sh ;;
    'project-token:karctl project show'*)
        setup+=' && must project create acme --vlan fabric --exit host --host-ports 20000-20099 --quota routers=1,ports=200'
        ;;&
    project-token:*) command="karctl --project acme ${command#karctl }" ;; # has the rights of a token

    'isolation:karctl doctor')
        setup='must overlay create legacy --underlay eth3 --endpoint node=n1,address=198.51.100.1 \
            --endpoint node=n2,address=198.51.100.2 --timeout 5m' expect='[01]'
        ;;
    'isolation:nft list table inet filter') setup='on n1 "nft add table inet filter"' ;;
    isolation:nft*'bridge kar'*) tested_by=tests/netns/bridge_tracking_test.sh ;;
    isolation:systemctl*) tested_by=tests/vm/package_check.sh ;;

    *) [[ $command == @(karctl|ip|nft)\ * ]] ;;
    esac
}

tenants_underlay() {
    ! node 1 vlan show fabric || return 0
    guest_services && must vlan create fabric --node all --parent eth1 --tag 100 --address-pool 10.0.100.0/24 --timeout 5m
}

tenants_first() { # what tenants.md builds, without its forward
    [ ! -e /run/netns/pg ] || return 0
    tenants_underlay && must apply --yes --timeout 5m -f - <<'END' && tenants_guests
- {kind: router, name: acme, nodes: all, spec: {exit: host}}
- {kind: overlay, name: web, nodes: all, spec: {vlan: fabric, router: acme, subnet: [10.1.0.0/24, "fd00:1::/64"]}}
- {kind: overlay, name: db, nodes: all, spec: {vlan: fabric, router: acme, subnet: 10.1.2.0/24}}
- {kind: firewall, name: postgres, spec: {in: [{tcp: 5432, from: web}]}}
- {kind: port, name: vm1, nodes: n1, spec: {switch: web, type: veth}}
- {kind: port, name: pg, nodes: n2, spec: {switch: db, type: veth, firewall: postgres}}
END
}

tenants_guests() { tenants_guest n1 vm1 && tenants_guest n2 pg && nodes_settle "$patience"; }
tenants_guest() { # node, port
    ip netns add "$2" && wait_until ip -n "$1" link set "$2-gst" netns "$2" up &&
        ip -n "$2" address add "$(tenants_address "$1/$2")/24" dev "$2-gst"
}
tenants_address() { node 1 port show "$1" | awk '/^  assigned address/ { print $3 }'; }
tenants_gateway() { ip address replace 203.0.113.254/24 dev eth2; }
