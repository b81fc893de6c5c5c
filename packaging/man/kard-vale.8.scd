kard-vale(8)

# NAME

kard-vale - fast switch for the guests of one host

# SYNOPSIS

*kard-vale* [*--dir* _DIR_] [*--controller* _USER_]

# DESCRIPTION

kard-vale forwards Ethernet frames for the objects of kind vale: between vhost-user guests, memif
programs, TAP and veth interfaces, and a parent VLAN or overlay. It has no settings of its own. Operators use
*karctl vale*, and *kard*(8) configures its switches and ports.

Forwarding continues while kard is stopped. After a restart, kard-vale restores its switches and
sockets, guests reconnect, and kard reattaches the interfaces. It runs without capabilities and under a
seccomp filter.

# OPTIONS

*--dir* _DIR_
	Keep sockets and state in _DIR_ instead of /run/kard-vale. *vale_dir* in *kard.yaml*(5) must match.

*--controller* _USER_
	The user who may control the service, in addition to root and its own user. Default: kard.

*--version*, *--help*
	Print the version or the options, and exit.

# FILES

_/run/kard-vale/ports/NAME.sock_
	The socket of a vhost-user or memif port. Root and the port's *user* may connect.

_/run/kard-vale/control_
	The control socket, used by kard.

_/run/kard-vale/state.json_
	The state that is restored after a restart.

# SIGNALS

*SIGTERM*, *SIGINT*
	Exit, keeping the state.

# SEE ALSO

*karctl*(1), *kard*(8), *kard.yaml*(5)
