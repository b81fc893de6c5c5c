kard-vale(8)

# NAME

kard-vale - fast switch for the guests of one host

# SYNOPSIS

*kard-vale* [*--dir* _DIR_] [*--controller* _USER_] [*--replace*] [*--background*]

# DESCRIPTION

kard-vale forwards Ethernet frames for the objects of kind vale: between vhost-user guests, memif
programs, TAP and veth interfaces, and a parent VLAN or overlay. It has no settings of its own. Operators use
*karctl vale*, and *kard*(8) configures its switches and ports.

Forwarding continues while kard is stopped. kard-vale runs without capabilities and under a seccomp
filter.

After *systemctl reload* or *restart*, the new process takes over, and guests stay connected. After a
crash, or *systemctl stop* and *start*, it restores its switches and sockets, guests have to reconnect,
and kard reattaches the interfaces.

# OPTIONS

*--dir* _DIR_
	Keep sockets and state in _DIR_ instead of /run/kard-vale. *vale_dir* in *kard.yaml*(5) must match.

*--controller* _USER_
	The user who may control the service, in addition to root and its own user. Default: kard.

*--replace*
	Take over from the kard-vale that uses _DIR_, which then exits. Both must run as the same user.
	Under systemd, use *systemctl reload kard-vale* instead.

*--background*
	Return once the service is ready, and keep running in the background.

*--version*, *--help*
	Print the version or the options, and exit.

# FILES

_/run/kard-vale/ports/NAME.sock_
	The socket of a vhost-user or memif port. Root and the port's *user* may connect.

_/run/kard-vale/ports/NAME.d/guest.sock_
	The socket that the guest of a port with *guest_server* creates. It must be group-writable.

_/run/kard-vale/control_
	The control socket, used by kard.

_/run/kard-vale/state.json_
	The state that is restored when there is no take-over.

# SIGNALS

*SIGTERM*, *SIGINT*
	Exit, keeping the state. Under systemd, leave the guests' connections in its descriptor store.

# SEE ALSO

*karctl*(1), *kard*(8), *kard.yaml*(5)
