# libvirt.sh: what the tests of the libvirt hook share. Sourced after nodes.sh and guests.sh.
# shellcheck shell=bash

# The packaged hook, for the programs beside $KARD.
hook_install() { # file
    mkdir -p "${1%/*}" && sed "s|@KARD@|$KARD|" "$lab_source/packaging/libvirt-hook" >"$1" && chmod 755 "$1" || exit 1
}

# Merges the printed XML of ports and switches into a domain, as an operator does: one of each
# top-level element, with the children of all.
domain_with() { # file of a domain, printed XML…
    perl -e 'local $/; open(my $f, "<", shift) or die; $_ = <$f>; my ($open, $ports, $devices, $qemu, $overrides, $rest);
        for my $x (@ARGV) {
            ($open, $ports) = ($1, $ports . $2) if $x =~ s|<metadata>\s*(<kar:ports.*?>)(.*)</kar:ports>\s*</metadata>||s;
            $devices .= $1 if $x =~ s|<devices>(.*)</devices>||s;
            $overrides .= $2, $qemu = $1 if $x =~ s|(<qemu:override.*?>)(.*)</qemu:override>||s;
            $rest .= $x if index($rest, $x) < 0;
        }
        $rest .= "<metadata>$open$ports</kar:ports></metadata>" if $open;
        $rest .= "$qemu$overrides</qemu:override>" if $qemu;
        s|</devices>|$devices</devices>$rest|; print' "$@"
}

ask() { node "$1" "${@:3}" -o json | gojq -rc "$2"; } # node, program of gojq, arguments of karctl

# "NODES/NAME:OWNER:STATE" of the ports whose names begin with vm, as one node knows them.
vm_ports() { # node
    ask "$1" '[.[] | select(.name | startswith("vm"))
        | "\(.nodes | join(","))/\(.name):\(.spec.owner // ""):\([.status[].state] | unique | join(","))"]
        | sort | join(" ")' port list
}
