#!/usr/bin/env bash
# firewall_test.sh with more random firewalls, other ones in each run, and with a thousand rules.
first=$((RANDOM * 100))
FIREWALL_SEEDS=${FIREWALL_SEEDS:-$(seq "$first" $((first + 11)))} FIREWALL_RULES=1000 \
    exec "$(dirname "$0")/firewall_test.sh"
