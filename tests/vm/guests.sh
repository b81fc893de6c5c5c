# guests.sh: small QEMU guests with NICs of the test's choice: Debian's kernel, busybox, and a shell
# on a serial line. Unlike lab/vm they boot quickly enough to be nested in it. Source it after
# netns/lib.sh, whose process namespace ends them.
# shellcheck shell=bash
. "$lab_source/lab/lib/say.sh"
. "$lab_source/lab/lib/vm_cache.sh"

guest_wait_s=${KAR_VM_BOOT_S:-120}
guest_memory=192M
guest_accel=tcg,thread=multi,tb-size=256
# In lab/vm an emulator within the emulator is far too slow, but the emulated processor has AMD-V.
if [ -n "${KAR_NESTED:-}" ]; then
    modprobe kvm_amd || exit 1
    guest_accel=kvm
fi
declare -A guest_in guest_out guest_pid qmp_in qmp_out
guest_tool=$LAB_DIR/initramfs/bin/guest_tool # also runs outside the guests

guests_prepare() {
    local root=$LAB_DIR/initramfs
    vm_lab=$lab_source/lab
    cache_prepare
    mkdir -p "$root"/{bin,dev,proc,sys,tmp}
    cp "$vm_kernel/busybox" "$root/bin"
    cc -std=gnu11 -O2 -static -s -D_GNU_SOURCE -o "$guest_tool" "$lab_source/tests/vm/guest_tool.c" || exit 1
    modules_copy "$root/modules" none virtio_pci virtio_net
    cat >"$root/init" <<'INIT'
#!/bin/busybox sh
/bin/busybox --install -s /bin
mount -t devtmpfs dev /dev
mount -t proc proc /proc
mount -t sysfs sys /sys
for module in /modules/*; do insmod $module; done
exec </dev/ttyS1 >/dev/ttyS1 2>&1
stty raw -echo
# A SIGCHLD makes read drop the start of its line, so it runs in a process that has no children.
(while echo "@done $?" && command=$(read -r line && printf %s "$line"); do eval "$command" </dev/null; done)
exit
INIT
    chmod +x "$root/init"
    (cd "$root" && find . | cpio --quiet -o -H newc -R 0:0) >"$root.cpio"
}

# Ends the test, also from a subshell or a command whose output is redirected.
exec {guests_stderr}>&2
guest_is_lost() { # name, message
    say "FAILED  $2" 2>&"$guests_stderr"
    # After a triple fault QEMU exits without a message, but its monitor has a SHUTDOWN event.
    timeout 2 cat "$LAB_DIR/$1.monitor.out" >"$LAB_DIR/$1.events"
    tail -n 20 "$LAB_DIR/$1".{console,qemu,events} "$LAB_DIR"/*.log >&"$guests_stderr"
    kill -TERM $$
    return 1
}
trap 'exit 1' TERM

# What the guest prints until its command ends, and the command's exit code.
guest_answer() { # name
    local line
    while read -rt "$guest_wait_s" -u "${guest_out[$1]}" line; do
        [[ $line != "@done "* ]] || return "${line#* }"
        echo "$line"
    done
    guest_is_lost "$1" "guest $1 does not answer"
}

# Returns at once; guest_answer waits until it has booted.
guest_start() { # name, QEMU's options for its NICs
    local name=$1 base=$LAB_DIR/$1 fd khz
    local append="console=ttyS0 quiet panic=-1 mitigations=off no_timer_check tsc=reliable norandmaps"
    shift
    khz=$("$vm_vmlink" tsc 2>/dev/null) && append+=" tsc_early_khz=$khz"
    # Else the guest writes to every receive buffer, which hides a gap in the switch's dirty page log.
    append+=" init_on_alloc=0"
    mkfifo "$base".{in,out,monitor.in,monitor.out}
    exec {fd}<>"$base.monitor.in" && qmp_in[$name]=$fd
    exec {fd}<>"$base.monitor.out" && qmp_out[$name]=$fd
    exec {fd}<>"$base.in" && guest_in[$name]=$fd
    exec {fd}<>"$base.out" && guest_out[$name]=$fd
    qemu-system-x86_64 -machine q35,sata=off,smbus=off,hpet=off,memory-backend=ram \
        -object "memory-backend-memfd,id=ram,size=$guest_memory,share=on" -m "$guest_memory" \
        -accel "$guest_accel" -smp 2 -nodefaults -no-user-config -display none -no-reboot \
        -serial "file:$base.console" -serial "pipe:$base" -qmp "pipe:$base.monitor" -kernel "$vm_kernel/vmlinux" \
        -initrd "$LAB_DIR/initramfs.cpio" -append "$append cryptomgr.notests" "$@" >"$base.qemu" 2>&1 &
    guest_pid[$name]=$!
    echo '{"execute":"qmp_capabilities"}' >&"${qmp_in[$name]}"
}

# Prints the reply of QEMU's monitor. False if that is an error.
guest_qmp() { # name, command, its arguments in JSON
    local line id=$EPOCHREALTIME
    echo "{\"execute\":\"$2\",\"arguments\":${3:-"{}"},\"id\":\"$id\"}" >&"${qmp_in[$1]}"
    while read -rt "$guest_wait_s" -u "${qmp_out[$1]}" line; do
        [[ $line == *"\"$id\""* ]] || continue
        echo "$line"
        [[ $line == '{"return"'* ]]
        return
    done
    guest_is_lost "$1" "the monitor of guest $1 does not answer"
}

guest_stop() { # name
    kill -KILL "${guest_pid[$1]}" 2>/dev/null
    wait "${guest_pid[$1]}" 2>/dev/null
}

# The option of -chardev with which this QEMU reconnects: it has reconnect-ms since 9.2, and only that
# since 10.2.
guest_reconnect_option() {
    if printf '%s\n' 9.2 "$(qemu-system-x86_64 --version | awk '{ print $4; exit }')" | sort -CV; then
        echo reconnect-ms=1000
    else
        echo reconnect=1
    fi
}

guest() { # name, commands, which are joined into one line
    echo "${2//$'\n'/ }" >&"${guest_in[$1]}"
    guest_answer "$1"
}
