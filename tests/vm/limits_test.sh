#!/usr/bin/env bash
# No guest uses up the host's tables (limits_guest.sh). The test has a VM of its own, whose tables have the
# kernel's default sizes: 8,192 connections and 1,024 neighbours.
#
# test: vm 70s 100% flood
# test.all: kernel 300s 100%
. "$(dirname "$0")/lib.sh"

vm_up --mem 1G --cpus 1
vm env KAR_LIMITS_VM=1 "LAB_VERBOSE=${LAB_VERBOSE:-}" "$lab_source/tests/vm/limits_guest.sh" "$@"
