kard(8)

# NAME

kard - keeps this host's network as its operators asked for

# SYNOPSIS

*kard* [*--root* _DIR_] [*--config* _FILE_] [*--socket* _PATH_] [*--restored*] [*--check-config*]

# DESCRIPTION

kard holds what operators asked for with *karctl*(1), makes the kernel agree, and keeps it so: what
somebody else changes on an interface of its own is put back, and everything is restored after a
crash or a reboot. Interfaces that it did not make are never changed or deleted, except for the
settings that an object of kind nic names; these get their earlier value back when the object is
deleted. Stopping kard leaves the network as it is.

The agents of a cluster speak to each other by UDP and TCP, port 8747, in encrypted sessions; who was
not let in with a token is not answered. A host that is in no cluster, or alone in one, listens and
sends nothing.

It serves a web page and metrics at 127.0.0.1:8748; *karctl web* prints a link that signs in.

It works in the network namespace that it is started in and needs the capability CAP_NET_ADMIN, to ask
whether other hosts answer CAP_NET_RAW, to renew DHCP leases CAP_NET_BIND_SERVICE, and to forward between
the TAPs of a fast switch in the kernel CAP_BPF. Its systemd unit gives these four to the user kard.

# OPTIONS

*--root* _DIR_
	Put etc/kard, var/lib/kard and run/kard below _DIR_. The variable KARD_ROOT means the same.

*--config* _FILE_
	Read this instead of /etc/kard/kard.yaml.

*--socket* _PATH_
	Listen here instead of /run/kard/kard.sock.

*--restored*
	The store was put back from a backup. Give it at the first start afterwards:
	the node then relies on none of its earlier votes. Without it the other nodes
	notice a backup too, unless all of them restarted meanwhile.

*--check-config*
	Read the settings, say whether they are right, and end.

*--version*, *--help*
	Print the version, or the options, and end.

# FILES

_/etc/kard/kard.yaml_
	Settings of this node alone, see *kard.yaml*(5).

_/var/lib/kard_
	The store: what was asked for, its history, and what is to be undone after a crash.

_/run/kard/kard.sock_
	The socket of *karctl*(1). Root and the members of group kard may use it.

_/var/lib/kard/web-cert.pem_, _/var/lib/kard/web-key.pem_
	Certificate and key for HTTPS. Made when first needed; they may be replaced by your own.

_/run/kard/web-sessions.json_
	The sessions of browsers.

# SIGNALS

*SIGTERM*, *SIGINT*
	Stop. The network stays.

# EXIT STATUS

0 after an orderly stop; otherwise the code of *karctl*(1) for the error that is printed.

# SEE ALSO

*karctl*(1), *kard-vale*(8), *kard.yaml*(5)
