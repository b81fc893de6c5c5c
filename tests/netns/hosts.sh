# hosts.sh: a lab whose nodes have the profiles of lab/profiles, in the test's own namespaces. Sourced after
# lib.sh. The test's header lists the profiles' packages.
#
#     hosts_make proxmox libvirt bare    # n1, n2, n3, wired as lab/topologies/site; /etc can now be edited
#     lab boot                           # starts their programs and kar; `lab join` forms the cluster
#     lab exec n1 karctl status          # also reload, reboot, plug, cut and the other verbs of lab/lab
# shellcheck shell=bash
export PATH=$PATH:/usr/sbin

lab() { bash "$lab_source/lab/lib/lab_inside.sh" "$LAB_DIR" "$@"; }

hosts_make() { # the profile of each node
    local i
    cp "$lab_source/lab/topologies/site" "$LAB_DIR/topology" && touch "$LAB_DIR/sysfs" || exit 1
    for ((i = 1; i <= $#; i++)); do [ "${!i}" = bare ] || echo "profile ${!i} n$i"; done >>"$LAB_DIR/topology"
    printf '%s=%q\n' kard_bin "$KARD" karctl_bin "$KARCTL" lab_count $# >"$LAB_DIR/settings"
    for ((i = 1; i <= $#; i++)); do ln -s "n$i/log" "$LAB_DIR/n$i.log"; done
    lab wire || exit 1
}
