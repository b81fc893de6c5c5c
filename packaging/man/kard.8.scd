kard(8)

# NAME

kard - network agent for Linux virtualization hosts

# SYNOPSIS

*kard* [*--root* _DIR_] [*--config* _FILE_] [*--socket* _PATH_] [*--restored*] [*--check-config*]

# DESCRIPTION

kard stores the configuration that operators make with *karctl*(1), applies it to the kernel, repairs
drift, and restores it after a crash or a reboot. Stopping kard leaves the network unchanged.

kard changes an interface that it did not create only if an object refers to it: as a nic, an uplink, a
bond member, a port of type existing, the interface of a route, or an adopted interface. The addresses
and routes of an uplink or member move to its switch or bond. The original settings are restored when the object is deleted. kard
also reattaches a guest's interface when it recreates a switch. It never deletes such an interface.

The agents of a cluster communicate over UDP and TCP port 8747, in encrypted sessions. Packets from
non-members are ignored, except for joining with a token. A host that is not in a cluster, or is its
only node, listens but sends no cluster traffic.

kard serves the web UI and metrics at 127.0.0.1:8748. *karctl web* prints a sign-in link.

kard manages the network namespace in which it is started. It requires CAP_NET_ADMIN, and also
CAP_NET_RAW for connectivity checks, CAP_NET_BIND_SERVICE for DHCP, and CAP_BPF for the kernel fast path
of fast switches. Its systemd unit grants these four capabilities to the user kard.

# OPTIONS

*--root* _DIR_
	Use etc/kard, var/lib/kard and run/kard below _DIR_. The variable KARD_ROOT has the same effect.

*--config* _FILE_
	Read _FILE_ instead of /etc/kard/kard.yaml.

*--socket* _PATH_
	Listen on _PATH_ instead of /run/kard/kard.sock.

*--restored*
	Use this option at the first start after the database was restored by other means
	than *karctl restore*. The node then leaves its running network unchanged until it has
	caught up, and discards its earlier votes in the quorum. Without the option, the other
	nodes detect the restore, unless all of them have restarted since.

*--check-config*
	Validate the configuration file and exit.

*--check-downgrade* _VERSION_
	Check whether that version of kar supports the stored configuration on this node, and exit.
	If it does not, name the first such setting, list the other objects that have one, and exit
	with 3. kard may be running. After such a downgrade of the package, kard.service does not
	start until the next reboot, unless you delete
	_/run/systemd/system/kard.service.d/downgrade.conf_.

*--disown-filter*
	Replace the nftables tables with unowned ones and exit; see *kard-filter*(8). This has no effect
	while another kard is running.

*--version*, *--help*
	Print the version or the options, and exit.

# FILES

_/etc/kard/kard.yaml_
	This node's settings; see *kard.yaml*(5).

_/var/lib/kard_
	The database: the configuration, its history, and the journal with which interrupted kernel
	operations are reverted.

_/var/lib/kard/identity_
	A copy of the node's keys and of the host's own network. With it, kard refills a damaged or missing database from the other nodes.

_/var/lib/kard/join-token_
	A join token. kard joins its cluster, retries until that succeeds, and then deletes the file.

_/run/kard/kard.sock_
	The socket of *karctl*(1). Root and the members of group kard may use it.

_/var/lib/kard/web-cert.pem_, _/var/lib/kard/web-key.pem_
	The node's own certificate and key for HTTPS. They are generated when first needed, and serve until the cluster issues a certificate; see *karctl https*. A certificate that you install here has precedence.

_/etc/network/if-pre-up.d/kar_
	Lets ifupdown2 turn on forwarding for the host where kard has restricted it to guests.

_/etc/nftables.conf_, _/etc/sysconfig/nftables.conf_
	The host's saved firewall. kard only reads it; see *filter_owner* in *kard.yaml*(5).

_/var/lib/kard/traffic-totals_, _/run/kard/traffic-totals_
	The traffic totals of the last 62 days, and a newer copy of them.

_/run/kard/traffic_
	The traffic of the last hour.

_/run/kard/unwritten-records_
	Records of the running network that the database could not store yet. Do not delete it.

_/run/kard/web-sessions.json_
	Sessions of the web UI.

# SIGNALS

*SIGTERM*, *SIGINT*
	Exit, leaving the network unchanged.

# EXIT STATUS

0 after a clean shutdown; otherwise the exit status that *karctl*(1) uses for the printed error.

# SEE ALSO

*karctl*(1), *kard-filter*(8), *kard-guest*(8), *kard-helper*(8), *kard-vale*(8), *kard.yaml*(5), and the manual in /usr/share/doc/kar/docs
