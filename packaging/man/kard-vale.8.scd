kard-vale(8)

# NAME

kard-vale - the fast switch between the guests of one host

# SYNOPSIS

*kard-vale* [*--dir* _DIR_] [*--controller* _USER_]

# DESCRIPTION

kard-vale forwards Ethernet frames for the objects of kind vale: between vhost-user guests, memif
programs, TAP and veth interfaces, and a parent VLAN. It has no settings of its own. Operators use
*karctl vale*, and *kard*(8) tells it its switches and ports.

It goes on forwarding while kard is stopped. After a restart it has its switches and sockets again,
guests reconnect, and kard attaches the interfaces again. It runs without capabilities and under a
seccomp filter.

# OPTIONS

*--dir* _DIR_
	Keep sockets and state here instead of /run/kard-vale. *vale_dir* of *kard.yaml*(5) must say the
	same.

*--controller* _USER_
	Who may control it, beside root and its own user. Default: kard.

*--version*, *--help*
	Print the version, or the options, and end.

# FILES

_/run/kard-vale/ports/NAME.sock_
	Where the guest of a vhost-user or memif port connects, as root or as the port's *user*.

_/run/kard-vale/control_
	Where kard connects.

_/run/kard-vale/state.json_
	What it restores after a restart.

# SIGNALS

*SIGTERM*, *SIGINT*
	Stop. The state stays.

# SEE ALSO

*karctl*(1), *kard*(8), *kard.yaml*(5)
