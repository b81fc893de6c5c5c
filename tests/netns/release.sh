#!/usr/bin/env bash
# release.sh: the programs of a released version, built from git, once, into build/. Sourced before
# lib.sh; a checkout without that commit skips the test.
#
#     release_build 0b09f67   # sets release_kard and release_karctl
#     release.sh 0b09f67      # only builds
#
# The build prepares each commit that a test names in such a line, or a variant as RELEASE=COMMIT.

release_build() { # commit
    local source dir
    source=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
    dir=$source/build/$1
    # shellcheck disable=SC2034
    release_kard=$dir/out/src/kard release_karctl=$dir/out/cli/karctl
    [ ! -e "$dir/complete" ] || return 0
    if ! git -C "$source" cat-file -e "$1^{commit}" 2>/dev/null; then
        echo "skipped the upgrade: needs git_history"
        exit 77
    fi
    mkdir -p "$dir"
    (
        flock 9
        [ ! -e "$dir/complete" ] || exit 0
        # These versions ask pkg-config for msgpack, which Debian 13 calls msgpack-c.
        if ! pkg-config --exists msgpack; then
            printf 'Name: msgpack\nDescription: msgpack-c\nVersion: 0\nLibs: -lmsgpack-c\n' >"$dir/msgpack.pc"
            export PKG_CONFIG_PATH=$dir
        fi
        # They also need this flag of cmake/kar_flags.cmake.
        export CFLAGS=-fzero-init-padding-bits=all
        cc "$CFLAGS" -E - </dev/null || CFLAGS=""
        git -C "$source" archive "$1" | tar -x -C "$dir" &&
            cmake -S "$dir" -B "$dir/out" -G Ninja -DCMAKE_BUILD_TYPE=None -DKAR_TESTS=OFF -DKAR_BENCH=OFF \
                -DKAR_WEB=OFF && cmake --build "$dir/out" -j 2 --target kard karctl || exit
        [ ! -d "$dir/src/guest" ] || cmake --build "$dir/out" -j 2 --target kard-guest || exit
        [ ! -d "$dir/src/filter" ] || cmake --build "$dir/out" -j 2 --target kard-filter || exit
        touch "$dir/complete"
    ) 9>"$dir/lock" >>"$dir/log" 2>&1 || { tail -n 30 "$dir/log" && exit 1; }
}

[ "${BASH_SOURCE[0]}" != "$0" ] || (release_build "$1") || [ $? = 77 ]
