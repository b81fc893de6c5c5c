#!/usr/bin/env bash
# nft_of.sh RELEASE: prints the path of a script that runs the nft of that Debian release. Its versions turn the
# same rule into different instructions.
set -eu
root=${KAR_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/kar}/nft-$1
mkdir -p "$root"
exec 9>"$root.lock"
flock 9
if [ ! -x "$root/nft" ]; then
    system=$(KAR_DEBIAN=$1 "$(dirname "$0")/../../lab/debian" tar nftables)
    tar -C "$root" -xf "$system" --no-same-owner --wildcards ./usr/sbin/nft './usr/lib/*-linux-*/*.so*'
    loader=$(echo "$root"/usr/lib/*-linux-*/ld-linux*)
    printf '#!/bin/sh\nexec "%s" --library-path "%s" "%s" "$@"\n' "$loader" "${loader%/*}" "$root/usr/sbin/nft" >"$root/nft"
    chmod +x "$root/nft"
fi
echo "$root/nft"
