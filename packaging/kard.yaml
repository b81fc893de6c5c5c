# kard.yaml: settings of this node alone; read when kard starts. What concerns the network is set with
# karctl. See kard.yaml(5). `kard --check-config` says whether the file is right.

# Members of this group may use the socket /run/kard/kard.sock, so administer the network.
#group: kard

# Members of this group may look, not change.
#read_group: adm

# error, warn, note, info or detail
#log_level: info

# This node's name when a cluster is founded or joined; the host's name when it is not said.
#node: n1

# Where the other nodes are listened to, UDP and TCP: one address or several, each with :PORT where it is
# not 8747; none keeps the node alone.
#listen: [0.0.0.0, "::"]

# Where the other nodes reach this one, where that is not what the host's interfaces say (NAT).
#addresses: [192.0.2.7]

# Where the service kard-vale has its sockets: its option --dir.
#vale_dir: /run/kard-vale

# Where the web page is served (karctl web prints a link), or none. HTTPS unless it is a loopback address.
#web_listen: 127.0.0.1:8748

# Whether /metrics there can be read without signing in, as Prometheus needs.
#web_metrics: false

# How many seconds kard leaves an interface to the host's own network manager at boot, at most.
#boot_wait_s: 60
