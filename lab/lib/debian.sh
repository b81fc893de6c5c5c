# debian.sh: clean Debian systems for tests, made by mmdebstrap from the mirror that this machine's
# apt uses, kept in the cache for a week and for as long as their recipe stays the same. No root
# needed: in a user namespace where this is not root. Sourced by lab/debian.
# shellcheck shell=bash

debian_cache=${KAR_CACHE:-${XDG_CACHE_HOME:-${HOME:-/tmp}/.cache}/kar}/debian

# Owners of files must be kept: as root, or as the root of a namespace with a range of users.
debian_as_root() {
    if [ "$(id -u)" = 0 ]; then "$@"; else unshare --map-root-user --map-auto -- "$@"; fi
}

# The codename of the release that KAR_DEBIAN names, else of this machine's.
debian_codename() {
    local release=${KAR_DEBIAN:-$(. /etc/os-release && echo "${VERSION_ID:-}")}
    case $release in
    12) echo bookworm ;;
    13) echo trixie ;;
    *) die "there is no clean system of Debian \"$release\"" "set KAR_DEBIAN to 12 or 13" ;;
    esac
}

# debian_mirror LABEL APT-GET…: the first of apt's sources whose Release file has this label. Other
# archives use Debian's codenames too.
debian_mirror() {
    local uri
    uri=$("${@:2}" indextargets --format '$(REPO_URI)' 'Created-By: Packages' "Label: $1" | head -n 1)
    if [[ $uri = mirror+file:* ]]; then # cloud images: a file that lists mirrors
        uri=${uri#mirror+file:}
        uri=$(awk '/^[a-z]/ { print $1; exit }' "${uri%/}")
    fi
    echo "$uri"
}

# debian_sources CODENAME: the lines of its sources.list, with security updates where this machine has
# a source of them.
debian_sources() {
    local apt=(apt-get) main security
    main=$(debian_mirror Debian "${apt[@]}")
    if [ -z "$main" ]; then # this machine has no package lists
        apt=(apt_private apt-get)
        "${apt[@]}" -q update >/dev/null 2>&1
        main=$(debian_mirror Debian "${apt[@]}")
    fi
    [ -n "$main" ] || die "none of apt's sources is a Debian mirror that answers" \
        "add one to /etc/apt/sources.list, and check it with apt-get update"
    security=$(debian_mirror Debian-Security "${apt[@]}")
    echo "deb $main $1 main"
    [ -z "$security" ] || echo "deb $security $1-security main"
}

# What apt needs to reach those mirrors. A snapshot of the archive needs the checks of dates off.
debian_apt_options() { apt-config dump | grep -iE '^Acquire::(https?::Proxy|Check-Valid-Until|Check-Date) '; }

# debian_tar PACKAGE…: prints the path of a tar of the minimal system with these packages.
debian_tar() {
    local include out codename sources options=()
    include=$(printf '%s\n' "$@" | sort -u | paste -sd,)
    codename=$(debian_codename) && sources=$(debian_sources "$codename") || exit
    out=$debian_cache/base-$({
        echo "$include $sources"
        date +%G-%V
    } | sha256sum | cut -c1-16).tar
    mkdir -p "$debian_cache"
    exec {debian_lock}>"$out.lock"
    flock "$debian_lock"
    if [ ! -f "$out" ]; then
        need mmdebstrap
        say "debian: making a clean system (a minute, once a week)"
        while read -r line; do options+=(--aptopt="$line"); done < <(debian_apt_options)
        mmdebstrap --quiet --variant=minbase ${include:+--include="$include"} "${options[@]}" \
            "$codename" "${out%.tar}.new.tar" - <<<"$sources" >"$out.log" 2>&1 || {
            tail -n 20 "$out.log" >&2
            die "mmdebstrap could not make a Debian" "see the lines above; is apt's Debian mirror reachable?"
        }
        find "$debian_cache" -name 'base-*' -mtime +14 -delete
        mv "${out%.tar}.new.tar" "$out"
    fi
    exec {debian_lock}>&-
    echo "$out"
}

# debian_image FILE PACKAGE…: an ext4 image that lab/vm --root boots: systemd, no kernel, no password.
# The directory that KAR_DEBIAN_FILES names is copied over its root.
debian_image() {
    local file=$1 tar size=${KAR_VM_DISK_SIZE:-1G} work
    shift
    tar=$(debian_tar systemd-sysv udev kmod iproute2 procps "$@") || exit
    need mke2fs
    work=$(mktemp -d "${TMPDIR:-/tmp}/kar-debian.XXXXXX")
    truncate -s "$size" "$file"
    debian_as_root sh -c '
        mkdir "$1/root" && tar -C "$1/root" --numeric-owner -xf "$2" && : >"$1/root/etc/machine-id" &&
        echo kar-debian >"$1/root/etc/hostname" &&
        { [ -z "$4" ] || tar -C "$4" -c . | tar -C "$1/root" --no-same-owner --no-overwrite-dir --keep-directory-symlink -x; } &&
        mke2fs -q -t ext4 -d "$1/root" "$3"
        code=$?
        rm -rf "$1/root"
        exit $code' sh "$work" "$tar" "$file" "${KAR_DEBIAN_FILES:-}" || die "cannot make the image $file"
    rmdir "$work"
}
