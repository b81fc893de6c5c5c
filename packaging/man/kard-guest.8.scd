kard-guest(8)

# NAME

kard-guest - DHCP, router advertisements and DNS for the guests of one host

# SYNOPSIS

*kard-guest* [*--socket* _PATH_] [*--controller* _USER_]

# DESCRIPTION

kard-guest serves the guests of overlays that have a router, and of switches that have a subnet or a
DHCP range. It answers DHCPv4 with the address of the guest's port or lease, sends IPv6 router
advertisements, resolves _GUEST_._ROUTER_.internal and _GUEST_._SWITCH_.internal, and relays other DNS
queries. It has no settings of its own. *kard*(8) grants the leases, and passes it a table and the
sockets of each network.

systemd starts it through *kard-guest.socket* when the node gets its first such network. It exits after
the last one. It serves without capabilities and under a seccomp filter, and limits the request rate of
each port.

Guests with a port or a lease are served while kard is stopped. At its start kard-guest reads the table that kard has saved,
opens its sockets with CAP_NET_RAW and CAP_NET_BIND_SERVICE, and drops these capabilities.

# OPTIONS

*--socket* _PATH_
	Listen for kard on _PATH_ instead of /run/kard-guest.sock, unless systemd passes the socket.
	*kard --root* _DIR_ connects to _DIR_/run/kard-guest.sock. Without systemd it keeps running when
	the node has no router.

*--controller* _USER_
	The user who may control the service, in addition to root and its own user. Default: kard.

# FILES

/run/kard-guest/table
	The saved table; with *--socket*, kard-guest/table beside that socket. It is valid until the host
	reboots or the node leaves its cluster.

# SEE ALSO

*karctl*(1), *kard*(8)
