kard-helper(8)

# NAME

kard-helper - privileged helper of kard

# SYNOPSIS

*kard-helper* [*--root* _DIR_] [*--read-only*] [_VERB_ [_KEY_=_VALUE_]...]

# DESCRIPTION

*kard*(8) runs as its own user. To set name servers and reconfigure network managers, it calls
kard-helper, which systemd starts as root for each connection to its socket. Only root and the user
kard may connect.

The verb *guests* has a second socket. Its instances run as the user kard-guests with *--read-only*,
and with the capabilities CAP_SYS_PTRACE and CAP_DAC_READ_SEARCH. A kard that has CAP_SYS_PTRACE
itself starts kard-helper from its own directory instead.

A request is one line: a verb and its arguments. A value is an interface name, an IP address, a
domain or a number, never a path or a command. The response is one line of JSON. Every verb can safely
be repeated.

Operators use *karctl*(1). If kard is not running, root can give a request on the command line:

	kard-helper release && kard-helper hand-back

# VERBS

*dns* [*link*=_NAME_ [*server*=_IP_]... [*search*=_DOMAIN_]... [*from*|*port*=_NAME_]...]...
	Set these name servers and search domains in systemd-resolved, resolvconf or /etc/resolv.conf,
	and remove all others that kar has set. *from* and *port* name the link's bridge ports or bond
	members, whose settings in systemd-resolved are restored when they leave the link. With *from*,
	the link also inherits those settings.

*take-over-check* [*link*=_NAME_]...
	Report the effect of *take-over*, and change nothing.

*take-over* [*link*=_NAME_]...
	Make ifupdown, ifupdown2, systemd-networkd, netplan and NetworkManager ignore the links.

*release* [*link*=_NAME_]...
	Restore their files, for these links or for all.

*hand-back*
	Make the running managers configure the released links again.

*bgp*
	Report how many sessions FRR's *bgpd*(8) has established, and the prefixes that it advertises. It
	sends only show commands to _/run/frr/bgpd.vty_.

*frr-forwarding*
	Report whether FRR's *zebra*(8) runs, and its configuration file turns IPv6 forwarding on.

*dhcpcd-duid*
	Report the DUID of *dhcpcd*(8), with which kar continues its lease on a switch or bond.

*tune* *link*=_NAME_ [*rps*|*xps*|*irq*=_NUMBER_:_MASK_]... [*vfs*=_COUNT_]
	Set the CPU mask of receive queues, transmit queues and interrupts of the link, and its number of
	SR-IOV virtual functions. An interrupt of another device is refused.

*guests* [*pid*=_NUMBER_]...
	Report the names of the VMs that have a TAP open, of the containers in other network namespaces,
	and of the given processes, which use vhost-user or memif ports. A VM's *host_mtu* is reported
	too. It reads /proc, Docker's _daemon.json_ and _config.v2.json_, and Proxmox VE's
	_/var/lib/lxc/ID/config_, and changes nothing.

# OPTIONS

*--root* _DIR_
	Use the files and programs below _DIR_.

*--read-only*
	Refuse every verb except *guests* and *bgp*.

*--version*, *--help*
	Print the version or the options, and exit.

# FILES

_/run/kard-helper.sock_
	The socket, of the unit kard-helper.socket.

_/run/kard-helper-guests.sock_
	The socket for *guests*, of the unit kard-helper-guests.socket.

_/var/lib/kard-helper/interfaces_
	The interfaces that are taken over.

_/run/kard-helper/_
	The interfaces that have name servers from kar, and the settings of their ports.

# SEE ALSO

*karctl*(1), *kard*(8)
