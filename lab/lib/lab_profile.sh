# lab_profile.sh: nodes that other programs manage too, as lab/profiles/NAME describes them. Sourced by
# lab/lab and lab_inside.sh.
#
# Such a node has its own host name, /etc, /run and /var. Its /usr also shows the profile's files and
# packages, so programs and printed commands run unchanged. Its disk is /run/disks/NODE of the lab.
# The lab's own namespace is the site's router, with one more host behind it:
#
#      n1 ── management, fd00:10::N ── router ── 203.0.113.80, 2001:db8::80: outside
# shellcheck shell=bash

profile_is() { [[ $1 =~ ^[a-z]+$ && $1 != outside && -f $lab_home/profiles/$1/profile.sh ]]; }

# Prints the folders that a profile adds to a node. Downloads what the cache lacks.
profile_layers() ( # profile
    local package
    # shellcheck source=/dev/null
    . "$lab_home/profiles/$1/profile.sh"
    echo "$lab_home/profiles/$1"
    for package in $packages; do "$lab_home/../scripts/fetch-package" "$package" || exit; done
)

# The lab itself has no network to do this.
profiles_fetch() {
    local profile
    for profile in "${topo_profile[@]}"; do
        profile_layers "$profile" >/dev/null && profile_layers outside >/dev/null || exit
    done
}

# --- inside the lab ------------------------------------------------------------------------------

# Prints the folders that exist, each followed by a colon. Debian 12's packages have /lib beside /usr/lib.
layers_with() { # folder…; reads layers
    local layer folder
    for layer in "${layers[@]}"; do
        for folder; do [ ! -d "$layer/$folder" ] || printf %s: "$layer/$folder"; done
    done
}

# Runs in the new namespaces of a place. kard finds /etc and /run below its root directory.
profile_mount() { # place, profile
    local disk=/run/disks/$1 root=$lab_dir/$1 layers folder lower
    lower=$(profile_layers "$2") && mapfile -t layers <<<"$lower" || return
    rm -rf "$root/run" "$disk/work"
    mkdir -p "$disk"/{etc,work,lib,log,cache} "$root"/{etc,run/{netns,lock,network}}
    for folder in bin sbin lib libexec share; do
        lower=$(layers_with "usr/$folder" "$folder")
        [ -z "$lower" ] || mount -t overlay -o "lowerdir=$lower/usr/$folder" none "/usr/$folder" || return
    done
    cat /proc/sys/kernel/random/uuid >"$disk/boot_id" && hostname "$1" &&
        mount --bind "$disk/boot_id" /proc/sys/kernel/random/boot_id &&
        mount -t overlay -o "lowerdir=$root/etc:$(layers_with etc)/etc,upperdir=$disk/etc,workdir=$disk/work" none /etc &&
        mount --bind /etc "$root/etc" || return
    for folder in lib log cache; do mount --bind "$disk/$folder" "/var/$folder" || return; done
    mount --rbind /run/netns "$root/run/netns" && mount --rbind "$root/run" /run || return
    mount -t tmpfs none /run/network # as on a real host: kard finds the lock of ifupdown2 by its device
}

on_host() { # place, verb of lab_host.sh, its words
    local at=()
    place_entering "$1"
    "${at[@]}" bash "$lab_home/lib/lab_host.sh" "${topo_profile[$1]:-outside}" "${@:2}"
}

site_make() {
    local node
    ip netns add outside || exit
    place_keep outside site outside
    batch ip <<END
address add fd00:10::fe/64 dev management nodad
link add wan up type veth peer name eth0 netns outside
address add 203.0.113.1/24 dev wan
address add 2001:db8::1/64 dev wan nodad
END
    sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1
    on_host outside install "${#topo_nodes[@]}" && on_host outside boot || die "the host outside did not start"
    for node in "${!topo_profile[@]}"; do
        topo_nth "$topo_management" "${topo_number[$node]}"
        on_host "$node" install "${topo_number[$node]}" "$topo_address" "${topo_gateway%/*}" || die "cannot set up $node"
    done
}
