#!/usr/bin/env bash
# tools.sh [BUILD]: puts go, gofmt and tofu into BUILD/opentofu/bin, and the provider into BUILD/opentofu/mirror.
# A program that is missing or too old is installed from conda-forge into the cache.
set -eu
source=$(cd "$(dirname "$0")/../.." && pwd)
mkdir -p "${1:-$source/build/dev}/opentofu/bin"
into=$(cd "${1:-$source/build/dev}/opentofu" && pwd)
cache=${KAR_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/kar}

locate() { # program, package, least version
    local found version
    found=$(command -v "$1") && version=$("$found" version 2>/dev/null | grep -m 1 -oE '[0-9]+\.[0-9]+' | head -n 1) &&
        printf '%s\n' "$3" "$version" | sort -CV && echo "$found" && return
    if [ ! -x "$cache/$2/bin/$1" ]; then
        command -v micromamba >/dev/null || {
            printf '%s\n  fix: %s\n' "the suite opentofu needs $1 $3 or later, which Debian lacks" \
                "install it, or micromamba, with which this script installs it" >&2
            return 1
        }
        micromamba create -q -y -p "$cache/$2" --override-channels -c conda-forge "$2>=$3" >&2 || return
    fi
    echo "$cache/$2/bin/$1"
}

go=$(locate go go-nocgo 1.27)
tofu=$(locate tofu opentofu 1.8)
ln -sf "$go" "$("$go" env GOROOT)/bin/gofmt" "$tofu" "$into/bin"
rm -rf "$into/mirror"
PATH=$into/bin:$PATH "$source/opentofu/install" "$into/mirror"
