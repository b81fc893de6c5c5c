# ifupdown2.sh: Proxmox VE's manager. It reads the same file as ifupdown.
# shellcheck shell=bash
. "$(dirname "${BASH_SOURCE[0]}")/ifupdown.sh"
manager_packages=(ifupdown2 isc-dhcp-client)
slaac_method=manual # it has no method auto; the kernel autoconfigures the interface
