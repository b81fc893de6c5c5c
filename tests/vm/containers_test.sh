#!/usr/bin/env bash
# containers_test.sh [podman] [incus] [docker]: the commands of docs/containers.md, with Debian 13's
# runtimes and the packaged build directory. containers_guest.sh runs them in the VM.
#
# test.docker: guests 700s 200% docker
# test.podman: guests 700s 200% podman
# test.incus: guests 700s 200% incus
here=$(dirname "$(readlink -f "$0")")
. "$here/lib.sh"
. "$here/package.sh"

deb=$(package_from_build "$KAR_BUILD" "$vm_work/deb") || exit 1
files=$vm_work/files image=$vm_work/debian.ext4
umask 022
trim_boot "$files"
for unit in {docker,incus,incus-user}.{service,socket} {containerd,incus-startup,lxcfs}.service; do
    ln -s /dev/null "$files/etc/systemd/system/$unit" # each runtime starts when its turn comes
done
# A build on Debian 12 needs one library that Debian 13 has under another name.
if package_needs "$deb" | grep -qx libmsgpackc2; then
    library=$("$lab_source/scripts/fetch-package" libmsgpackc2) || exit 1
    mkdir -p "$files/usr" && cp -a "$library/usr/lib" "$files/usr"
fi
# shellcheck disable=SC2046
KAR_DEBIAN=13 KAR_VM_DISK_SIZE=2G KAR_DEBIAN_FILES=$files "$lab_source/lab/debian" image "$image" \
    $(package_needs "$deb" | grep -vx libmsgpackc2) dbus iputils-ping busybox-static \
    docker.io docker-cli podman crun incus-base || exit 1

vm_up --root "$image" --cpus 1 --mem 2G
vm systemctl is-system-running --wait >/dev/null
vm dpkg -i --ignore-depends=libmsgpackc2 "/run/kar-vm/host$deb" >"$vm_work/out" 2>&1
check "kar is installed" $? 0
[ "$lab_failed" = 0 ] || { cat "$vm_work/out" && vm_end; }
vm env LAB_VERBOSE="${LAB_VERBOSE:-}" "/run/kar-vm/host$here/containers_guest.sh" "$@"
check "the recipes work" $? 0
vm_end
