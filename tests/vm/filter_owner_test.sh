#!/usr/bin/env bash
# Under the packaged units, a guest that sends forbidden packets without pause gets none through during
# flushes, a stop of kard, an upgrade and the removal. Then the same with version 0.3, up and down.
#
# test: system 600s 100%
. "$(dirname "$0")/../netns/release.sh"
release_build 3d4af2d
. "$(dirname "$0")/lib.sh"
. "$lab_source/tests/vm/package.sh"

host=/run/kar-vm/host release=${release_kard%/out/*}
flock "$release/lock" cmake --build "$release/out" -j 2 >>"$release/log" || exit 1
# The rules of 0.3 take these files from the source tree.
mkdir -p "$vm_work/old/kar" && cp "$release"/{README,CHANGELOG}.md "$vm_work/old/kar" || exit 1
old=$(lab_source=$release package_from_build "$release/out" "$vm_work/old") || exit 1
deb=$(package_from_build "$KAR_BUILD" "$vm_work/deb") || exit 1
package_boot "$deb" iputils-ping
vm env LAB_VERBOSE="${LAB_VERBOSE:-}" "$host$lab_source/tests/vm/filter_owner_guest.sh" "$host$deb" "$host$old"
check "the filter fails closed" $? 0
vm_end
