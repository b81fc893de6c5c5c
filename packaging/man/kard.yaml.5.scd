kard.yaml(5)

# NAME

kard.yaml - settings of one node

# SYNOPSIS

_/etc/kard/kard.yaml_

# DESCRIPTION

One setting a line, KEY: VALUE. The file may be absent or empty. It is read when *kard*(8) starts. What
concerns the network is not here but set with *karctl*(1).

*group*: _NAME_
	The group whose members may use the socket. Default: kard.

*read_group*: _NAME_
	The group whose members may look, not change. Default: none.

*log_level*: _LEVEL_
	error, warn, note, info or detail. Default: info.

*node*: _NAME_
	This node's name when a cluster is founded or joined. Default: the host's name.

*listen*: _ADDRESS_, or [_ADDRESS_, ...], or none
	Where the other nodes are listened to, by UDP and TCP: an address, ADDRESS:PORT or [IPv6]:PORT. An
	address that the host does not have yet is waited for. With none the node stays alone. Default:
	0.0.0.0 and ::, port 8747.

*addresses*: _ADDRESS_, or [_ADDRESS_, ...]
	Where the other nodes reach this one, when that is not what its interfaces say: behind NAT, or to
	keep the cluster's traffic on one network. Default: the listened ones, else those of the host's
	interfaces.

*vale_dir*: _DIR_
	Where *kard-vale*(8) has its sockets. Default: /run/kard-vale, below the root that kard is given.

*web_listen*: _ADDRESS_, or none
	Where the web page and the metrics are served: an address, ADDRESS:PORT or [IPv6]:PORT. "::" is every
	address, IPv4 too. Any but a loopback address is served by HTTPS only. Default: 127.0.0.1:8748.

*web_metrics*: true or false
	Whether /metrics can be read without signing in. Default: false.

*boot_wait_s*: _SECONDS_
	How long kard leaves an interface to ifupdown, systemd-networkd or NetworkManager at boot, at most;
	0 to 3600. Default: 60.

# EXAMPLE

```
log_level: note
read_group: adm
listen: [192.0.2.7, "[2001:db8::7]:8747"]
```

# SEE ALSO

*kard*(8), *karctl*(1)
