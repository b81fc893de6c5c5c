#!/usr/bin/env bash
# Prints the path of netdevsim.ko for the VM's kernel, which Debian does not ship. It is built once,
# from the packages with that kernel's source and headers, and kept in the cache.
set -euo pipefail
source_dir=$(cd "$(dirname "$0")/../.." && pwd)
cache=${KAR_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/kar}
"$source_dir/lab/vm" fetch >&2
release=$(cat "$cache/vm/kernel/version")
module=$cache/netdevsim-$release.ko

if [ ! -f "$module" ]; then
    work=$(mktemp -d "$cache/netdevsim.XXXXXX")
    trap 'rm -rf "$work"' EXIT
    cd "$work"
    series=$(cut -d . -f 1,2 <<<"$release")
    apt-get -q -o APT::Sandbox::User= download "linux-source-$series" "linux-headers-$release" >&2
    for package in $(dpkg-deb -f linux-headers-*.deb Depends | grep -oE 'linux-(headers|kbuild)-[^ ,]+'); do
        apt-get -q -o APT::Sandbox::User= download "$package" >&2
    done
    for package in ./*.deb; do dpkg-deb -x "$package" .; done
    tar -xf "usr/src/linux-source-$series.tar.xz" --strip-components 3 \
        "linux-source-$series/drivers/net/netdevsim"
    headers=$work/usr/src/linux-headers-$release
    sed -i "s| /usr/src/| $work/usr/src/|" "$headers/Makefile"
    make -C "$headers" M="$work/netdevsim" CONFIG_NETDEVSIM=m CONFIG_DEBUG_INFO_BTF_MODULES= \
        KCFLAGS=-g0 modules >&2
    mv netdevsim/netdevsim.ko "$module"
fi
echo "$module"
