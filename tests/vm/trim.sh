# trim.sh: leaves out of a boot what is unrelated to the network and slow under emulation.
# shellcheck shell=bash
trim_boot() { # root
    local etc=$1/etc name
    mkdir -p "$etc"/{modprobe.d,modules-load.d,systemd/{journald.conf.d,system-generators,system/systemd-udev-trigger.service.d}}
    for name in getty.target timers.target {e2scrub_reap,ldconfig,modprobe@,kmod-static-nodes}.service \
        systemd-{logind,binfmt,pstore,journal-catalog-update,journal-flush,update-utmp{,-runlevel},random-seed}.service \
        {dev-{hugepages,mqueue},sys-kernel-{debug,tracing,config},sys-fs-fuse-connections}.mount; do
        ln -s /dev/null "$etc/systemd/system/$name"
    done
    for name in cryptsetup debug fstab getty gpt-auto hibernate-resume integritysetup rc-local run system-update sysv \
        veritysetup; do
        ln -s /dev/null "$etc/systemd/system-generators/systemd-$name-generator"
    done
    # udev still loads the driver of the NICs, so they appear as late as on any host.
    printf '[Service]\nExecStart=\nExecStart=udevadm trigger --action=add --subsystem-match=virtio --subsystem-match=net\n' \
        >"$etc/systemd/system/systemd-udev-trigger.service.d/trim.conf"
    printf '[Journal]\nStorage=volatile\nReadKMsg=no\n' >"$etc/systemd/journald.conf.d/trim.conf"
    # systemd-networkd probes these while it creates its bridges, and gives up on those after 25 s.
    printf 'blacklist %s\n' cfg80211 wireguard fou l2tp_netlink macsec batman_adv >"$etc/modprobe.d/trim.conf"
    echo 'options bonding max_bonds=0' >>"$etc/modprobe.d/trim.conf"
    printf '%s\n' bridge bonding 8021q >"$etc/modules-load.d/trim.conf"
}
