#!/usr/bin/env bash
# The Ansible role installs kar on a clean Debian under systemd: from a package file, and then a newer
# version from a signed apt source. Ansible runs on this machine, and its ssh is the VM's channel.
#
# test: system 600s 100%
. "$(dirname "$0")/lib.sh"
. "$lab_source/tests/vm/package.sh"
. "$lab_source/tests/ansible/lib.sh"

make_source() ( # the package as version 9.0, in $vm_work/source, and its key
    set -e
    export GNUPGHOME=$vm_work/gnupg
    mkdir -m 700 "$GNUPGHOME"
    trap 'gpgconf --kill gpg-agent' EXIT
    mkdir "$vm_work/source" && cd "$vm_work/source"
    dpkg-deb -R "$deb" ../unpacked
    sed -i 's/^Version: .*/Version: 9.0/' ../unpacked/DEBIAN/control
    dpkg-deb --root-owner-group -Znone -b ../unpacked kar.deb
    dpkg-scanpackages . >Packages
    printf 'Date: Sat, 01 Jan 2000 00:00:00 UTC\nSHA256:\n %s %s Packages\n' "$(sha256sum <Packages | cut -c 1-64)" "$(wc -c <Packages)" >Release
    gpg --batch --passphrase '' --quick-generate-key test ed25519 sign never
    gpg --batch --clearsign -o InRelease Release
    gpg --armor --export >../kar.asc
)

deb=$(package_from_build "$KAR_BUILD" "$vm_work/deb") || exit 1
umask 022
make_source >"$vm_work/out" 2>&1
[ $? = 0 ] || { cat "$vm_work/out" && exit 1; }
trim_boot "$vm_work/files"
mkdir -p "$vm_work/files/srv" && cp -r "$vm_work/source" "$vm_work/files/srv/kar"
# shellcheck disable=SC2046
KAR_DEBIAN_FILES=$vm_work/files "$lab_source/lab/debian" image "$vm_work/debian.ext4" $(package_needs "$deb") python3-apt gpgv || exit 1
vm_up --root "$vm_work/debian.ext4" --cpus 1
vm systemctl is-system-running --wait >/dev/null
vm sh -c ': >/etc/apt/sources.list' # the VM reaches no mirror

printf '#!/bin/bash\nexec "%s" exec --id "%s" -- sh -c "${*: -1}"\n' "$lab_source/lab/vm" "$vm_id" >"$vm_work/ssh"
chmod +x "$vm_work/ssh"
ansible_start "$vm_work" "$vm_work/ssh"
printf '[kar]\nn1\n' >inventory
ln -s "$deb" kar.deb
role() { # variables, options of ansible-playbook
    echo "- {hosts: kar, roles: [kar.net.kar], vars: {$1}}" >role.yml
    play role.yml "${@:2}"
}
version() { vm dpkg-query -W -f '${Version}' kar 2>/dev/null; }
from_file='kar_deb: kar.deb, kar_settings: {node: hv1, listen: [127.0.0.1]}, kar_node_spec: {labels: {rack: a}}'
from_source='kar_apt_source: "deb [signed-by=/etc/apt/keyrings/kar.asc] file:/srv/kar ./", kar_apt_key: kar.asc'

check_play "without a package" "failed n1" role ""
check_has "the role asks for one" "$(cat ansible.log)" "Set kar_deb or kar_apt_source"
check_play "check mode on a new host" "changed n1" role "$from_file" --check
check "installs nothing" "$(version || echo none)" none

check_play "from a file" "changed n1" role "$from_file"
check "the service runs" "$(version) $(vm systemctl is-active kard)" "$(dpkg-deb -f "$deb" Version) active"
check "with the settings and labels" "$(vm karctl node list -o json | gojq -r '.[] | "\(.name) \(.spec.labels.rack)"')" "hv1 a"
check_play "again" unchanged role "$from_file"
check_play "invalid settings" "failed n1" role 'kar_settings: {colour: red}'
check_has "are not written" "$(vm cat /etc/kard/kard.yaml)" "node: hv1"

check_play "from a source" "changed n1" role "$from_source, kar_version: '9.0'"
check "upgrades the member" "$(version) $(vm karctl node list -o name)" "9.0 hv1"
check_has "and keeps its settings" "$(vm cat /etc/kard/kard.yaml)" "node: hv1"
check_play "again" unchanged role "$from_source"
vm_end
