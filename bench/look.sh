#!/usr/bin/env bash
# bench/look.sh: among 5,000 links, the time to read 50 of them and to dump the cache, beside a listing of
# all links by the kernel. Exits with 1 if a ratio is above 0.2. Needs root.
set -eu -o pipefail
cd "$(dirname "$0")/.."
KAR_TESTS=ON scripts/build release netns_kernel_look_test >&2
build/release/tests/netns/netns_kernel_look_test among_thousands | grep -oE '[0-9.]+ ms' | awk '
    { ms[NR] = $1 }
    END {
        if (NR != 3) exit 2
        printf "listing %s ms; ratio of 50 links %.3f, of a dump %.3f; target 0.2\n", ms[3], ms[1] / ms[3], ms[2] / ms[3]
        exit ms[1] > 0.2 * ms[3] || ms[2] > 0.2 * ms[3]
    }'
