# netboot.sh: a boot server, and QEMU guests that boot from it. Sourced after guests.sh.
# shellcheck shell=bash

boot_files=$LAB_DIR/boot
mkdir -p "$boot_files"

# Serves $boot_files by TFTP. The log is $LAB_DIR/NAMESPACE.tftp.
tftp_start() { # namespace, further options of dnsmasq
    nsenter --net="/run/netns/$1" -- dnsmasq -d -C /dev/null -p 0 --enable-tftp --tftp-root="$boot_files" "${@:2}" \
        >"$LAB_DIR/$1.tftp" 2>&1 &
    # shellcheck disable=SC2034
    tftp_pid=$!
    until_none "the TFTP server of $1 starts" lacks "TFTP root" cat "$LAB_DIR/$1.tftp"
}

# Starts a guest without a disk. Its serial console is $LAB_DIR/console.
qemu_start() { # namespace, TAP, options of the network card, further options of QEMU
    : >"$LAB_DIR/console"
    nsenter --net="/run/netns/$1" -- qemu-system-x86_64 -accel tcg -m 256 -nodefaults -display none -no-reboot \
        -serial "file:$LAB_DIR/console" -netdev "tap,id=n,ifname=$2,script=no,downscript=no" \
        -device "virtio-net-pci,netdev=n,bootindex=0,$3" "${@:4}" 2>"$LAB_DIR/qemu.log" &
    qemu_pid=$!
}

qemu_stop() {
    kill "$qemu_pid"
    wait "$qemu_pid"
    # shellcheck disable=SC2154 # of check.sh
    [ "$lab_failed" = 0 ] || cat "$LAB_DIR"/{console,qemu.log} | tr -d '\033' | tail -n 30
}
