#!/bin/sh
# Reports the lease of a guest without a port to portless.py, which applies it.
# shellcheck disable=SC2154 # udhcpc sets the variables
[ "$1" != bound ] || echo "$ip $mask ${router:--} $lease"
