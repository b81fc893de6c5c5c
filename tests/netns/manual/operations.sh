# How manual_test.sh treats the examples of the pages about operations, and commands that any page may have.
# shellcheck shell=bash disable=SC2016,SC2034,SC2154

two_ports() {
    must overlay create blue --node all --underlay eth3 --timeout 5m &&
        must port create web1 --switch blue --type veth --timeout 5m &&
        must port create db1 --node n2 --switch blue --type veth --timeout 5m
}
serve_https() {
    echo 'web_listen: 192.0.2.1' >>"$LAB_DIR/n1/etc/kard/kard.yaml"
    node_kill 1 && node_start 1 && node_ready 1 && wait_until node 1 https anchor
}

describe_operations() {
    describe_operations_pages || describe_general
}

describe_operations_pages() {
    [[ $page == docs/tasks/@(troubleshooting|tracing|monitoring|alerts|web|remote|proxy|sign-in|automation|ansible|opentofu).md ]] || return 1
    [[ $page != docs/tasks/remote.md ]] || { tested_by=tests/netns/remote_test.sh && return; }
    case $command in
    'karctl status') setup=healthy ;;
    'karctl why db1') setup=two_ports expect=1 ;; # no guest runs
    'karctl top port'*) setup=two_ports ;;
    'karctl https anchor'*) setup=serve_https ;;
    'karctl alert test') setup=alert_hook ;;
    install\ *alert-secret) command=${command/-o kard/-o root} command=${command/\/etc\/kard\/} ;;
    opentofu/install) tested_by=tests/opentofu/tools.sh ;;
    *) return 1 ;;
    esac
}

describe_general() {
    case $command in
    packaging/build-deb* | scripts/*) tested_by=scripts/clean-build-check ;;
    systemctl* | install\ *) tested_by=tests/vm/package_check.sh ;;
    ssh\ *) command="ssh -G ${command#ssh } | grep '^localforward 8748 '" ;; # does not connect
    curl\ *) tested_by=tests/netns/api_token_test.sh ;;
    ansible-*) tested_by=tests/netns/ansible_test.sh ;;
    'karctl capture'*) tested_by=tests/netns/capture_test.sh command=${command% | wireshark *} ;;
    'karctl doctor') expect='[01]' ;;
    *) return 1 ;;
    esac
}
