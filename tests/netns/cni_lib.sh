# cni_lib.sh: calls the CNI plug-in as a runtime does. Source it in place of tenant_lib.sh.
# shellcheck shell=bash
. "$(dirname "${BASH_SOURCE[0]}")/tenant_lib.sh"
plugin=$(dirname "$KARD")/kard-cni

# Prints the answer. The container is the namespace of its name. $config has further members.
cni() { # node, command, container, interface
    KARD_ROOT=$LAB_DIR/n$1 CNI_COMMAND=$2 CNI_CONTAINERID=${3:-} CNI_NETNS=${netns-/run/netns/${3:-}} \
        CNI_IFNAME=${4:-eth0} CNI_ARGS=${args:-} on "n$1" env PATH= "$plugin" \
        <<<"{\"cniVersion\": \"${version:-1.1.0}\", \"name\": \"${network:-net}\", \"type\": \"kar\",
            \"overlay\": \"${overlay:-web}\"${config:+, $config}}"
}
code() { # as cni; prints the error's code, or 0
    local out
    out=$(cni "$@") && echo 0 || gojq .code <<<"$out"
}
