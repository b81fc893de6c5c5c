karctl(1)

# NAME

karctl - manage the network configuration of a cluster of Linux hosts

# SYNOPSIS

*karctl* _OBJECT_ _VERB_ [_NAME_] [_options_]

*karctl* _COMMAND_ [_options_]

# DESCRIPTION

*karctl* connects to the agent *kard*(8) on this host through its UNIX socket. All network configuration is changed this way or in the web UI; it is not kept in editable files.

The configuration consists of objects: NIC settings, bonds, VLANs, loopbacks, switches, overlays, routers, firewalls, projects, fast switches, ports, routes, policy rules, nodes and the cluster itself. An object is described by a YAML or JSON document, or by the equivalent options:

```
kind: vlan
name: storage
nodes: [n1]
spec: {parent: eth1, tag: 110, address: 10.0.110.1/24}

karctl vlan create storage --node n1 --parent eth1 --tag 110 --address 10.0.110.1/24
```

*karctl explain* lists the kinds, *karctl explain vlan* the fields of one. Every command has *--help* with an example.

A change is validated as a whole before it is applied. All errors are reported together, with file and line, and a rejected change has no effect. If a change would disconnect guests, *karctl* warns and asks for confirmation; without a terminal it requires *--yes*.

A change that touches the management interface, an SSH session, the default route or the path to other nodes prints *risk:* lines. If standard input and standard error are terminals, *karctl* asks first; the answer *c* applies the change with *--confirm 60s*. It also asks before it deletes a port, moves the port of a running guest, removes a node or leaves the cluster. *--yes* skips these questions. Without a terminal these commands go ahead, with one exception that needs *--yes* or *--force*: *apply --prune* that deletes the port of a running guest. A node rolls back a change that cuts it off, unless *--force* or *--confirm* was given.

# COMMANDS

*karctl init \[options\]*
	Create a cluster on this node.

	Generates the node's key and creates a cluster with this node as its first member\. A single node is fully functional; other nodes join with a token\.

	*\-\-cluster* _NAME_
		The cluster's name (default: kar).

	*\-\-node* _NAME_
		This node's name (default: the host name).

	Common options: *\-\-yes*, *\-\-output*.

	```
	karctl init --cluster lab --node n1
	```

*karctl token create \[options\]*
	Create a join token.

	The token is single\-use unless \-\-uses is given\. Anyone who has it can join the cluster, so treat it like a password\.

	*\-\-expires* _TIME_
		How long the token is valid: 24h (default), 30m.

	*\-\-uses* _N_
		How many nodes can join with the token, up to 1000 (default: 1).

	*\-\-label* _LABEL=VALUE_
		A label for each node that joins with the token; may be repeated.

	Common options: *\-\-yes*, *\-\-output*.

	```
	karctl token create
	karctl token create --expires 30m
	karctl token create --uses 40 --label rack=a
	```

*karctl token list \[options\]*
	List a node's join tokens, without their secrets.

	*\-\-node* _NODE_
		The node that created the token (default: this node).

	Common options: *\-\-output*, *\-\-watch*.

	```
	karctl token list
	karctl token list --node n2
	```

*karctl token revoke TOKEN \[options\]*
	Revoke a join token.

	*\-\-node* _NODE_
		The node that created the token (default: this node).

	Common options: *\-\-yes*, *\-\-output*.

	```
	karctl token revoke 9f2c11d0
	```

*karctl join TOKEN \[options\]*
	Join a cluster with a token.

	Contacts the node that created the token, directly or through another member\. The token's secret is never sent\. The host's network changes only if objects of the cluster apply to this node; \-\-dry\-run shows those changes and leaves the token valid\. On a member of the token's cluster it succeeds and does not use the token; if the token's creator is unreachable, it looks for it at the addresses in the token\.
	
	Give \- as TOKEN to read it from standard input, because other users of the host can see command arguments\.

	*\-\-name* _NAME_
		This node's name in the cluster (default: the host name).

	Common options: *\-\-dry\-run*, *\-\-verbose*, *\-\-yes*, *\-\-no\-wait*, *\-\-output*.

	```
	karctl join KARD1-4ce1… --dry-run
	karctl join KARD1-4ce1…
	karctl join - --name n2
	```

*karctl leave \[options\]*
	Remove this node from its cluster.

	Objects that exist only on this node are deleted from the cluster\. The host keeps its own network, also across reboots; overlays, routers, firewalls and fast switches end at the next reboot\. The node can join again with a new token\. Asks for confirmation on a terminal\. Requires \-\-force if changes made on this node have not reached another node\.

	Common options: *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-output*.

	```
	karctl leave -m 'the host is retired'
	```

*karctl backup FILE \[options\]*
	Copy this node's database to a file.

	Works while kard runs, and requires root\. The file has the cluster's configuration and history, and this node's secret key\. \-\-force replaces an existing file\.

	Common options: *\-\-yes*, *\-\-force*, *\-\-output*.

	```
	karctl backup n1.backup
	```

*karctl restore \[FILE\] \[options\]*
	Replace this node's database by a backup, or refill it from the other nodes.

	Stop kard first, and start it afterwards\. The node then leaves a running network unchanged until it has caught up with the other nodes, or until \-\-alone\. \-\-force accepts the backup of another node\. With \-\-from\-peers the node keeps its name and keys, and the former file stays as kard\.mdb\.damaged\.

	*\-\-alone*
		Apply the restored database now, because no other node is left.

	*\-\-from\-peers*
		Set the database aside, and refill it from the other nodes.

	Common options: *\-\-yes*, *\-\-force*, *\-\-output*.

	```
	karctl restore --from-peers
	karctl restore n1.backup
	karctl restore --alone
	```

*karctl accept \[options\]*
	Apply the configuration although it disconnects running guests.

	After init, join or restore, a node leaves its kernel unchanged while the configuration would remove guests or addresses that kar set up earlier\. karctl status names them, and karctl drift shows the changes\. Asks for confirmation on a terminal\.

	Common options: *\-\-yes*, *\-\-output*.

	```
	karctl accept
	```

*karctl status \[options\]*
	Show the health of the cluster and the cause of each problem.

	Exits with 1 if an object is unhealthy, for example degraded, blocked or failed, or if a node that is not drained is unreachable or stopped\. In a project, shows the project's objects that are not active, and its quotas\.

	Common options: *\-\-output*, *\-\-watch*.

	```
	karctl status
	karctl status -w
	```

*karctl apply \-f FILE \[options\]*
	Create or update objects from files.

	Validates all documents together, stores them as one change, and shows each node's result\. If any document is invalid, nothing is changed\. Objects that are not in the files are left unchanged\. A directory stands for its \*\.yaml, \*\.yml and \*\.json files\.

	*\-f*, *\-\-file* _FILE_
		A YAML or JSON file, a directory of them, or \- for standard input; may be repeated; \-f is optional.

	*\-\-prune*
		Delete objects that were applied from the same files and are no longer in them; lists them first, and asks about ports of running guests.

	*\-\-label* _NAME_
		Record the objects under NAME; \-\-prune deletes only objects recorded under it (default: the path of the file or directory on this host).

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl apply -f net.yaml -m 'storage network'
	karctl apply -f network.d --prune
	karctl vlan show storage -o yaml | sed 's/mtu: 1500/mtu: 9000/' | karctl apply -f -
	```

*karctl confirm \[CHANGE\] \[options\]*
	Confirm a change that was made with \-\-confirm.

	Stops the rollback timer\. Works on any node\. Refused while an affected node is unreachable: that node rolls the change back when the timer expires, and the others follow\.

	*\-\-extend* _TIME_
		Extend the rollback timer by TIME instead.

	*\-\-rollback*
		Roll the change back now, as karctl rollback does.

	Common options: *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-output*.

	```
	karctl confirm
	karctl confirm --extend 1m
	```

*karctl rollback \[CHANGE\] \[options\]*
	Roll back a change that is waiting for confirmation.

	Restores the previous configuration now, without waiting for the timer of \-\-confirm\. To revert any other change, use karctl undo\.

	Common options: *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-output*.

	```
	karctl rollback
	karctl rollback 7f3a12c0 -m 'storage is unreachable'
	```

*karctl plan \-f FILE \[options\]*
	Show the steps that apply would perform.

	Each affected node computes its kernel operations from its live state\. Nothing is changed\.

	*\-f*, *\-\-file* _FILE_
		A YAML or JSON file, a directory of them, or \- for standard input; may be repeated; \-f is optional.

	*\-\-prune*
		Delete objects that were applied from the same files and are no longer in them; lists them first, and asks about ports of running guests.

	*\-\-label* _NAME_
		Record the objects under NAME; \-\-prune deletes only objects recorded under it (default: the path of the file or directory on this host).

	Common options: *\-\-verbose*, *\-\-details*, *\-\-force*, *\-\-output*.

	```
	karctl plan -f net.yaml
	```

*karctl diff \-f FILE \[options\]*
	Compare files with the current configuration.

	Exits with 0 if there is no difference, and with 1 otherwise\.

	*\-f*, *\-\-file* _FILE_
		A YAML or JSON file, a directory of them, or \- for standard input; may be repeated; \-f is optional.

	*\-\-prune*
		Delete objects that were applied from the same files and are no longer in them; lists them first, and asks about ports of running guests.

	*\-\-label* _NAME_
		Record the objects under NAME; \-\-prune deletes only objects recorded under it (default: the path of the file or directory on this host).

	Common options: *\-\-force*, *\-\-output*.

	```
	karctl diff -f net.yaml && echo up to date
	```

*karctl import \[options\]*
	Print the host's live network configuration as documents.

	Covers bonds, VLANs, bridges, addresses, routes and policy rules\. Applying the documents adopts the interfaces without interrupting traffic\. Unsupported settings are listed on standard error\. With \-\-take\-over, kar becomes the only program that configures these interfaces\.

	*\-\-node* _NODE_
		Run on NODE (default: this node).

	*\-\-take\-over*
		Apply the documents, and stop the host's network manager from configuring the interfaces.

	*\-\-kept*
		Add the objects that this host has kept from its former cluster to this one.

	Common options: *\-\-dry\-run*, *\-\-verbose*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-timeout*, *\-\-output*.

	```
	karctl import > host.yaml
	karctl import --node n2 -o json
	karctl import --take-over --dry-run
	```

*karctl adopt switch NAME \[options\]*
	Manage an existing bridge as a switch.

	The bridge keeps its ports, addresses and guests, and traffic is not interrupted\. The program that created it may continue to create it at boot\.

	*\-\-node* _NODE_
		Where to create it: a node, a list (n1,n2), all, or a label selector (rack=a) (default: this node).

	Common options: *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl adopt switch vmbr0
	karctl adopt switch vmbr0 --node n2 --dry-run
	```

*karctl adopt bond NAME \[options\]*
	Manage an existing bond.

	The bond keeps its members and addresses\.

	*\-\-node* _NODE_
		Where to create it: a node, a list (n1,n2), all, or a label selector (rack=a) (default: this node).

	Common options: *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl adopt bond bond0
	```

*karctl adopt vlan NAME \[options\]*
	Manage an existing VLAN interface.

	The interface keeps its addresses\.

	*\-\-node* _NODE_
		Where to create it: a node, a list (n1,n2), all, or a label selector (rack=a) (default: this node).

	Common options: *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl adopt vlan eno1.50
	```

*karctl release \[COMMAND\] \[options\]*
	Stop managing interfaces that were taken over or adopted.

	Without a subcommand, undoes karctl import \-\-take\-over on this host: restores the network manager's files, deletes the imported objects, and has the manager configure the interfaces again\.

	*\-\-keep\-objects*
		Keep the imported objects; both programs then configure the interfaces.

	*\-\-kept*
		Stop restoring the network that this host has kept from its former cluster; it runs until the next reboot.

	Common options: *\-\-dry\-run*, *\-\-verbose*, *\-\-message*, *\-\-yes*, *\-\-timeout*, *\-\-output*.

	```
	karctl release --dry-run
	karctl release
	```

*karctl release switch NAME \[options\]*
	Stop managing an adopted bridge.

	The interface remains in the kernel, unchanged\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl release switch vmbr0
	```

*karctl release bond NAME \[options\]*
	Stop managing an adopted bond.

	The interface remains in the kernel, unchanged\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl release bond bond0
	```

*karctl release vlan NAME \[options\]*
	Stop managing an adopted VLAN interface.

	The interface remains in the kernel, unchanged\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl release vlan eno1.50
	```

*karctl nic list \[options\]*
	List the host's own interfaces and their state.

	*\-\-node* _NODE_
		List only objects on NODE.

	Common options: *\-\-selector*, *\-\-output*, *\-\-watch*.

	```
	karctl nic list
	karctl nic list --node all -o wide
	```

*karctl nic show NAME \[options\]*
	Show the details of a physical interface.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	*\-\-stats*
		Include packet, byte, error and drop counters.

	Common options: *\-\-output*, *\-\-watch*.

	```
	karctl nic show eth1 --stats
	```

*karctl nic set NAME \[options\]*
	Set the addresses, MTU and tuning of a physical interface.

	kar saves the original value of each setting, and \-\-unset restores it\. \-\-node also takes all, a list or a selector: these nodes then share the settings, and the name alone refers to them\. A node's own settings override shared ones\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Fields (see *\-\-help*): *\-\-mtu*, *\-\-address*, *\-\-address\-pool*, *\-\-peer*, *\-\-dhcp*, *\-\-gateway*, *\-\-gateway6*, *\-\-gateway\-metric*, *\-\-onlink*, *\-\-forwarding*, *\-\-dns*, *\-\-dns\-search*, *\-\-tso*, *\-\-gso*, *\-\-gro*, *\-\-lro*, *\-\-rx\-checksum*, *\-\-tx\-checksum*, *\-\-scatter\-gather*, *\-\-tunnel\-offload*, *\-\-vlan\-offload*, *\-\-channels*, *\-\-rx\-ring*, *\-\-tx\-ring*, *\-\-adaptive\-rx*, *\-\-adaptive\-tx*, *\-\-rx\-usecs*, *\-\-tx\-usecs*, *\-\-rx\-frames*, *\-\-tx\-frames*, *\-\-udp\-port\-hash*, *\-\-rps*, *\-\-xps*, *\-\-irq\-affinity*, *\-\-sriov\-vfs*, *\-\-vf*, *\-\-description*, *\-\-label*.

	Common options: *\-\-nodes*, *\-\-unset*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl nic set eth1 --mtu 9000
	karctl nic set eth1 --unset mtu
	karctl nic set uplink --node all --mtu 9000 --channels auto
	```

*karctl nic edit NAME \[options\]*
	Edit the settings of a physical interface in a text editor.

	Uses the editor in VISUAL or EDITOR, and shows the changes before applying them\. If they are rejected, the edited file is kept\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*.

	```
	karctl nic edit eth1
	```

*karctl nic delete NAME… \[options\]*
	Restore the original settings of physical interfaces.

	Deletes only kar's settings, never the interface\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-if\-present*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl nic delete eth1
	```

*karctl bond list \[options\]*
	List bonds.

	*\-\-node* _NODE_
		List only objects on NODE.

	Common options: *\-\-where*, *\-\-selector*, *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl bond list
	karctl bond list --node n1 -o wide
	```

*karctl bond show NAME \[options\]*
	Show the details of a bond.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl bond show up0
	```

*karctl bond create NAME \-\-members NIC\|BOND \[options\]*
	Create a bond.

	The host's addresses and routes on a member move to the bond, and move back when the bond is deleted\.

	*\-\-node* _NODE_
		Where to create it: a node, a list (n1,n2), all, or a label selector (rack=a) (default: this node).

	Fields (see *\-\-help*): *\-\-members*, *\-\-mode*, *\-\-hash\-policy*, *\-\-lacp*, *\-\-lacp\-rate*, *\-\-min\-links*, *\-\-miimon*, *\-\-updelay*, *\-\-downdelay*, *\-\-arp\-interval*, *\-\-arp\-ip\-target*, *\-\-arp\-validate*, *\-\-primary*, *\-\-mac*, *\-\-address*, *\-\-address\-pool*, *\-\-peer*, *\-\-dhcp*, *\-\-gateway*, *\-\-gateway6*, *\-\-gateway\-metric*, *\-\-onlink*, *\-\-forwarding*, *\-\-mtu*, *\-\-adopt*, *\-\-dns*, *\-\-dns\-search*, *\-\-description*, *\-\-label*.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl bond create up0 --node n1 --members eth1,eth2
	karctl bond create up0 --node n1,n2 --members eth1,eth2 --mode 802.3ad --hash-policy layer3+4 --lacp-rate fast
	```

*karctl bond set NAME \[options\]*
	Change a bond.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Fields (see *\-\-help*): *\-\-members*, *\-\-mode*, *\-\-hash\-policy*, *\-\-lacp*, *\-\-lacp\-rate*, *\-\-min\-links*, *\-\-miimon*, *\-\-updelay*, *\-\-downdelay*, *\-\-arp\-interval*, *\-\-arp\-ip\-target*, *\-\-arp\-validate*, *\-\-primary*, *\-\-mac*, *\-\-address*, *\-\-address\-pool*, *\-\-peer*, *\-\-dhcp*, *\-\-gateway*, *\-\-gateway6*, *\-\-gateway\-metric*, *\-\-onlink*, *\-\-forwarding*, *\-\-mtu*, *\-\-adopt*, *\-\-dns*, *\-\-dns\-search*, *\-\-description*, *\-\-label*.

	Common options: *\-\-nodes*, *\-\-unset*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl bond set up0 --members eth1,eth2,eth3
	karctl bond set up0 --mode active-backup
	```

*karctl bond edit NAME \[options\]*
	Edit a bond in a text editor.

	Uses the editor in VISUAL or EDITOR, and shows the changes before applying them\. If they are rejected, the edited file is kept\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*.

	```
	karctl bond edit up0
	```

*karctl bond rename NAME NEW \[options\]*
	Rename a bond.

	The interface is kept, and references to the object are updated in the same change\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl bond rename up0 trunk0
	```

*karctl bond delete NAME… \[options\]*
	Delete bonds.

	The members' original settings are restored\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-if\-present*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl bond delete up0
	```

*karctl vlan list \[options\]*
	List VLAN interfaces.

	*\-\-node* _NODE_
		List only objects on NODE.

	Common options: *\-\-where*, *\-\-selector*, *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl vlan list
	karctl vlan list --node n1 -o json
	```

*karctl vlan show NAME \[options\]*
	Show the details of a VLAN interface.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl vlan show storage
	```

*karctl vlan create NAME \-\-parent NIC\|BOND\|VLAN\|SWITCH \-\-tag N \[options\]*
	Create a VLAN interface.

	*\-\-node* _NODE_
		Where to create it: a node, a list (n1,n2), all, or a label selector (rack=a) (default: this node).

	Fields (see *\-\-help*): *\-\-parent*, *\-\-tag*, *\-\-protocol*, *\-\-address*, *\-\-address\-pool*, *\-\-peer*, *\-\-dhcp*, *\-\-gateway*, *\-\-gateway6*, *\-\-gateway\-metric*, *\-\-onlink*, *\-\-forwarding*, *\-\-mtu*, *\-\-adopt*, *\-\-dns*, *\-\-dns\-search*, *\-\-description*, *\-\-label*.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl vlan create storage --parent eth1 --tag 110 --address 10.0.110.1/24
	karctl vlan create storage --node n1,n2 --parent eth1 --tag 110 --address n1=10.0.110.1/24 --address n2=10.0.110.2/24
	```

*karctl vlan set NAME \[options\]*
	Change a VLAN interface.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Fields (see *\-\-help*): *\-\-address*, *\-\-address\-pool*, *\-\-peer*, *\-\-dhcp*, *\-\-gateway*, *\-\-gateway6*, *\-\-gateway\-metric*, *\-\-onlink*, *\-\-forwarding*, *\-\-mtu*, *\-\-adopt*, *\-\-dns*, *\-\-dns\-search*, *\-\-description*, *\-\-label*.

	Common options: *\-\-nodes*, *\-\-unset*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl vlan set storage --mtu 9000
	karctl vlan set storage --unset gateway
	```

*karctl vlan edit NAME \[options\]*
	Edit a VLAN interface in a text editor.

	Uses the editor in VISUAL or EDITOR, and shows the changes before applying them\. If they are rejected, the edited file is kept\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*.

	```
	karctl vlan edit storage
	```

*karctl vlan rename NAME NEW \[options\]*
	Rename a VLAN interface.

	The interface is kept, and references to the object are updated in the same change\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl vlan rename storage san
	```

*karctl vlan delete NAME… \[options\]*
	Delete VLAN interfaces.

	Warns about the switches, overlays and VMs that would lose their uplink\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-if\-present*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl vlan delete storage
	```

*karctl loopback list \[options\]*
	List loopbacks.

	*\-\-node* _NODE_
		List only objects on NODE.

	Common options: *\-\-where*, *\-\-selector*, *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl loopback list
	karctl loopback list --node n1 -o json
	```

*karctl loopback show NAME \[options\]*
	Show the details of a loopback.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl loopback show vtep
	```

*karctl loopback create NAME \[options\]*
	Create a loopback.

	Other hosts need routes to its addresses, from karctl route create or from a routing daemon\. To use it as the underlay of an overlay: karctl overlay create blue \-\-node n1,n2 \-\-underlay vtep

	*\-\-node* _NODE_
		Where to create it: a node, a list (n1,n2), all, or a label selector (rack=a) (default: this node).

	Fields (see *\-\-help*): *\-\-address*, *\-\-address\-pool*, *\-\-description*, *\-\-label*.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl loopback create vtep --node n1,n2 --address n1=10.255.0.1/32 --address n2=10.255.0.2/32
	```

*karctl loopback set NAME \[options\]*
	Change a loopback.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Fields (see *\-\-help*): *\-\-address*, *\-\-address\-pool*, *\-\-description*, *\-\-label*.

	Common options: *\-\-nodes*, *\-\-unset*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl loopback set vtep --address n1=10.255.0.1/32,2001:db8::1/128
	```

*karctl loopback edit NAME \[options\]*
	Edit a loopback in a text editor.

	Uses the editor in VISUAL or EDITOR, and shows the changes before applying them\. If they are rejected, the edited file is kept\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*.

	```
	karctl loopback edit vtep
	```

*karctl loopback rename NAME NEW \[options\]*
	Rename a loopback.

	The interface is kept, and references to the object are updated in the same change\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl loopback rename vtep vtep0
	```

*karctl loopback delete NAME… \[options\]*
	Delete loopbacks.

	Warns about overlays that would lose an endpoint\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-if\-present*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl loopback delete vtep
	```

*karctl project list \[options\]*
	List projects, and how much of each quota they use.

	*\-\-node* _NODE_
		List only objects on NODE.

	Common options: *\-\-where*, *\-\-selector*, *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl project list
	karctl project list -o wide
	```

*karctl project show NAME \[options\]*
	Show the settings, quotas and members of a project.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl project show acme
	```

*karctl project members NAME \[options\]*
	List the routers, overlays, firewalls and ports of a project.

	The operator sees their full names and their live state on each node\. For the columns of one kind: karctl port list \-\-where project=acme

	Common options: *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl project members acme
	```

*karctl project create NAME \[options\]*
	Create a project.

	The project's routers and overlays get its nodes, underlay and exit\. Without \-\-node, it is on all nodes\.
	
	To work in it: karctl \-\-project acme router create main
	
	To give a tenant access: karctl api\-token create ci \-\-project acme \-\-role write
	
	To move an existing router into it, with its overlays and their ports: karctl router set legacy \-\-project acme

	*\-\-node* _NODE_
		Where to create it: a node, a list (n1,n2), all, or a label selector (rack=a) (default: this node).

	Fields (see *\-\-help*): *\-\-vlan*, *\-\-underlay*, *\-\-encrypt*, *\-\-exit*, *\-\-exit\-nodes*, *\-\-addresses*, *\-\-gateway*, *\-\-host\-ports*, *\-\-quota*, *\-\-changes\-per\-minute*, *\-\-rate\-mbit*, *\-\-connections\-max*, *\-\-description*, *\-\-label*.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl project create acme --vlan fabric --exit host
	karctl project create acme --node all --vlan fabric --exit public --addresses 198.51.100.96/28 --gateway 198.51.100.254/24 --quota routers=1,ports=200
	```

*karctl project set NAME \[options\]*
	Change a project.

	The members follow a change of the nodes, the exit or a limit\. Lowering a quota deletes nothing\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Fields (see *\-\-help*): *\-\-vlan*, *\-\-underlay*, *\-\-encrypt*, *\-\-exit*, *\-\-exit\-nodes*, *\-\-addresses*, *\-\-gateway*, *\-\-host\-ports*, *\-\-quota*, *\-\-changes\-per\-minute*, *\-\-rate\-mbit*, *\-\-connections\-max*, *\-\-description*, *\-\-label*.

	Common options: *\-\-nodes*, *\-\-unset*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl project set acme --quota ports=500
	```

*karctl project edit NAME \[options\]*
	Edit a project in a text editor.

	Uses the editor in VISUAL or EDITOR, and shows the changes before applying them\. If they are rejected, the edited file is kept\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*.

	```
	karctl project edit acme
	```

*karctl project delete NAME… \[options\]*
	Delete projects.

	Without \-\-with\-members, the project must be empty: delete its members first, or release them with \-\-unset project\. The project's API tokens end, even if the change is undone\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	*\-\-with\-members*
		Also delete the project's routers, overlays, firewalls and ports.

	Common options: *\-\-if\-present*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl project delete acme
	karctl project delete acme --with-members
	```

*karctl firewall list \[options\]*
	List firewalls.

	*\-\-node* _NODE_
		List only objects on NODE.

	Common options: *\-\-where*, *\-\-selector*, *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl firewall list
	karctl firewall list -o json
	```

*karctl firewall show NAME \[options\]*
	Show the details of a firewall.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl firewall show https
	```

*karctl firewall create NAME \[options\]*
	Create a firewall.

	Each \-\-in or \-\-out is one rule\. Replies to allowed connections always pass\. To apply the firewall: karctl port set vm1 \-\-firewall https

	*\-\-node* _NODE_
		Where to create it: a node, a list (n1,n2), all, or a label selector (rack=a) (default: this node).

	Fields (see *\-\-help*): *\-\-in*, *\-\-out*, *\-\-description*, *\-\-label*.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl firewall create https --in tcp=80,443 --in tcp=22,icmp,from=192.0.2.0/24
	karctl firewall create db --in tcp=5432,from=https --out to=none
	karctl firewall create vpn --in udp=500,4500,protocol=esp --in protocol=vrrp
	karctl firewall create internet --out to=0.0.0.0/0,except=10.0.0.0/8
	```

*karctl firewall set NAME \[options\]*
	Change a firewall.

	\-\-in and \-\-out replace all rules of that direction\. To keep the others, use add\-rule\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Fields (see *\-\-help*): *\-\-in*, *\-\-out*, *\-\-project*, *\-\-description*, *\-\-label*.

	Common options: *\-\-nodes*, *\-\-unset*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl firewall set https --in tcp=443 --in udp=443
	```

*karctl firewall add\-rule NAME \[options\]*
	Add rules to a firewall.

	*\-\-comment* _TEXT_
		The comment of the given entries, also of those that exist; an empty text removes it.

	Fields (see *\-\-help*): *\-\-in*, *\-\-out*.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl firewall add-rule https --in tcp=8080-8090,from=10.0.0.0/8
	karctl firewall add-rule https --in tcp=22,from=192.0.2.7 --comment backup
	```

*karctl firewall remove\-rule NAME \[options\]*
	Remove rules from a firewall.

	Connections that no rule allows any more end\. The last outbound rule cannot be removed this way, because everything could then go out\.

	Fields (see *\-\-help*): *\-\-in*, *\-\-out*.

	Common options: *\-\-if\-present*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl firewall remove-rule https --in tcp=8080-8090,from=10.0.0.0/8
	```

*karctl firewall edit NAME \[options\]*
	Edit a firewall in a text editor.

	Uses the editor in VISUAL or EDITOR, and shows the changes before applying them\. If they are rejected, the edited file is kept\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*.

	```
	karctl firewall edit https
	```

*karctl firewall rename NAME NEW \[options\]*
	Rename a firewall.

	The interface is kept, and references to the object are updated in the same change\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl firewall rename https frontend
	```

*karctl firewall delete NAME… \[options\]*
	Delete firewalls.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-if\-present*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl firewall delete https
	```

*karctl router list \[options\]*
	List routers.

	*\-\-node* _NODE_
		List only objects on NODE.

	Common options: *\-\-where*, *\-\-selector*, *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl router list
	karctl router list -o json
	```

*karctl router show NAME \[options\]*
	Show the details of a router.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl router show acme
	```

*karctl router create NAME \[options\]*
	Create a router.

	Without \-\-node, the router is on all nodes\. To give it a network: karctl overlay create web \-\-node all \-\-vlan fabric \-\-router acme

	*\-\-node* _NODE_
		Where to create it: a node, a list (n1,n2), all, or a label selector (rack=a) (default: this node).

	Fields (see *\-\-help*): *\-\-exit*, *\-\-host\-networks*, *\-\-exit\-nodes*, *\-\-address*, *\-\-gateway*, *\-\-nat*, *\-\-announce*, *\-\-forward*, *\-\-peers*, *\-\-peer\-prefix*, *\-\-dns*, *\-\-connections\-max*, *\-\-resolve\-pps*, *\-\-vni*, *\-\-description*, *\-\-label*.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl router create acme --node all --exit host
	karctl router create acme --exit public --exit-nodes n1,n2 --address 198.51.100.100/24 --gateway 198.51.100.254
	```

*karctl router set NAME \[options\]*
	Change a router.

	\-\-forward replaces all forwards\. To keep the others, use add\-forward\.
	
	As the only field, \-\-project gives the router to that project, with its overlays, their ports and their firewalls; \-\-unset project releases them\. Beside another field, or before the command, \-\-project selects the project to work in\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Fields (see *\-\-help*): *\-\-exit*, *\-\-host\-networks*, *\-\-exit\-nodes*, *\-\-address*, *\-\-gateway*, *\-\-nat*, *\-\-announce*, *\-\-forward*, *\-\-peers*, *\-\-peer\-prefix*, *\-\-dns*, *\-\-connections\-max*, *\-\-resolve\-pps*, *\-\-project*, *\-\-description*, *\-\-label*.

	Common options: *\-\-nodes*, *\-\-unset*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl router set acme --forward tcp=2222,to=10.1.0.12:22 --forward address=198.51.100.101,to=10.1.0.12
	karctl router set legacy --project acme
	```

*karctl router add\-forward NAME \[options\]*
	Add port forwards, floating addresses or load balancers.

	*\-\-comment* _TEXT_
		The comment of the given entries, also of those that exist; an empty text removes it.

	Fields (see *\-\-help*): *\-\-forward*.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl router add-forward acme --forward tcp=8080,to=vm1:80
	karctl router add-forward acme --forward udp=10000-20000,to=pbx
	karctl router add-forward acme --forward address=10.1.0.50,tcp=80,targets=web1,web2
	```

*karctl router remove\-forward NAME \[options\]*
	Remove port forwards, floating addresses or load balancers.

	For a load balancer, its address and ports are enough\.

	Fields (see *\-\-help*): *\-\-forward*.

	Common options: *\-\-if\-present*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl router remove-forward acme --forward tcp=8080,to=vm1:80
	karctl router remove-forward acme --forward address=10.1.0.50,tcp=80
	```

*karctl router add\-target NAME TARGET… \[options\]*
	Add targets to a load balancer.

	A target is the name of a port or an address, with an optional :PORT\. If the router has several load balancers, \-\-forward selects one by its address and port\.

	Fields (see *\-\-help*): *\-\-forward*.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl router add-target acme web3
	karctl router add-target acme web3:8080 web4:8080 --forward address=10.1.0.50,tcp=80
	```

*karctl router remove\-target NAME TARGET… \[options\]*
	Remove targets from a load balancer.

	A target is the name of a port or an address, with an optional :PORT\. If the router has several load balancers, \-\-forward selects one by its address and port\. Clients of a removed target get a reset; to let them finish, use drain\-target first\.

	Fields (see *\-\-help*): *\-\-forward*.

	Common options: *\-\-if\-present*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl router remove-target acme web1
	```

*karctl router drain\-target NAME TARGET… \[options\]*
	Give targets of a load balancer no new connections.

	A target is the name of a port or an address, with an optional :PORT\. If the router has several load balancers, \-\-forward selects one by its address and port\. The open connections of a draining target continue\.

	Fields (see *\-\-help*): *\-\-forward*.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl router drain-target acme web1
	```

*karctl router undrain\-target NAME TARGET… \[options\]*
	Give draining targets new connections again.

	A target is the name of a port or an address, with an optional :PORT\. If the router has several load balancers, \-\-forward selects one by its address and port\.

	Fields (see *\-\-help*): *\-\-forward*.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl router undrain-target acme web1
	```

*karctl router add\-peer NAME PEER… \[options\]*
	Agree to exchange packets with other routers.

	The peering begins when the other router lists this one too\. Without \-\-prefixes, the router accepts all present and later subnets of the peer\.

	*\-\-prefixes* _PREFIX,…_
		Accept only these networks from the peer, beside those that are listed for it.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl router add-peer acme globex
	karctl router add-peer globex acme --prefixes 10.1.0.0/16
	```

*karctl router remove\-peer NAME PEER… \[options\]*
	End the peering with other routers.

	Common options: *\-\-if\-present*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl router remove-peer acme globex
	```

*karctl router edit NAME \[options\]*
	Edit a router in a text editor.

	Uses the editor in VISUAL or EDITOR, and shows the changes before applying them\. If they are rejected, the edited file is kept\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*.

	```
	karctl router edit acme
	```

*karctl router rename NAME NEW \[options\]*
	Rename a router.

	The DNS names of its guests change with it\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl router rename acme globex
	```

*karctl router delete NAME… \[options\]*
	Delete routers.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-if\-present*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl router delete acme
	```

*karctl overlay list \[options\]*
	List overlays.

	*\-\-node* _NODE_
		List only objects on NODE.

	Common options: *\-\-where*, *\-\-selector*, *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl overlay list
	```

*karctl overlay show NAME \[options\]*
	Show the details of an overlay.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	*\-\-for* _PROGRAM_
		Print only the configuration for libvirt, libvirt\-interface, proxmox, qemu or qemu\-9\.2.

	Common options: *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl overlay show tenant1
	```

*karctl overlay create NAME \[options\]*
	Create an overlay and its switch.

	An endpoint with an address but no node is a VTEP outside the cluster\.

	*\-\-node* _NODE_
		Where to create it: a node, a list (n1,n2), all, or a label selector (rack=a) (default: this node).

	Fields (see *\-\-help*): *\-\-encapsulation*, *\-\-endpoint*, *\-\-vlan*, *\-\-underlay*, *\-\-vni*, *\-\-router*, *\-\-firewall*, *\-\-subnet*, *\-\-ntp*, *\-\-boot\-server*, *\-\-boot\-file*, *\-\-boot\-file\-uefi*, *\-\-boot\-file\-http*, *\-\-boot\-file\-ipxe*, *\-\-dhcp\-range*, *\-\-lease\-s*, *\-\-leases\-per\-port*, *\-\-static\-lease*, *\-\-port*, *\-\-source\-ports*, *\-\-udp\-checksum*, *\-\-group*, *\-\-multicast\-snooping*, *\-\-multicast\-querier*, *\-\-learning*, *\-\-static*, *\-\-ageing\-s*, *\-\-limit*, *\-\-ttl*, *\-\-tos*, *\-\-mtu*, *\-\-filter*, *\-\-encrypt*, *\-\-description*, *\-\-label*.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl overlay create tenant1 --vni 5001 --endpoint node=n1,vlan=storage --endpoint address=10.0.110.9
	```

*karctl overlay set NAME \[options\]*
	Change an overlay.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Fields (see *\-\-help*): *\-\-endpoint*, *\-\-vlan*, *\-\-underlay*, *\-\-router*, *\-\-firewall*, *\-\-subnet*, *\-\-ntp*, *\-\-boot\-server*, *\-\-boot\-file*, *\-\-boot\-file\-uefi*, *\-\-boot\-file\-http*, *\-\-boot\-file\-ipxe*, *\-\-dhcp\-range*, *\-\-lease\-s*, *\-\-leases\-per\-port*, *\-\-static\-lease*, *\-\-port*, *\-\-source\-ports*, *\-\-udp\-checksum*, *\-\-group*, *\-\-multicast\-snooping*, *\-\-multicast\-querier*, *\-\-learning*, *\-\-static*, *\-\-ageing\-s*, *\-\-limit*, *\-\-ttl*, *\-\-tos*, *\-\-mtu*, *\-\-filter*, *\-\-encrypt*, *\-\-project*, *\-\-description*, *\-\-label*.

	Common options: *\-\-nodes*, *\-\-unset*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl overlay set tenant1 --mtu 1400
	```

*karctl overlay import NAME FILE \[options\]*
	Replace the static entries of an overlay with a SmartOS mapping.

	FILE is the JSON file of the SmartOS or illumos overlay plugin files, or \- for standard input\. Its members ip, port, arp and ndp are used\. dhcp\-proxy is ignored, because broadcasts are sent to every endpoint\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl overlay import tenant1 hosts.json
	```

*karctl overlay edit NAME \[options\]*
	Edit an overlay in a text editor.

	Uses the editor in VISUAL or EDITOR, and shows the changes before applying them\. If they are rejected, the edited file is kept\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*.

	```
	karctl overlay edit tenant1
	```

*karctl overlay rename NAME NEW \[options\]*
	Rename an overlay and its switch.

	The interface is kept, and references to the object are updated in the same change\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl overlay rename tenant1 red
	```

*karctl overlay unfreeze NAME \[options\]*
	Let the duplicate addresses of an overlay move again.

	With learning by gossip, an address that keeps moving between two guests is frozen at one of them\. Run this after correcting the duplicate\. It acts on all nodes; \-\-node is needed only on a node that is not in the overlay\.

	*\-\-node* _NODE_
		Run on NODE (default: this node).

	Common options: *\-\-yes*, *\-\-output*.

	```
	karctl overlay unfreeze tenant1
	```

*karctl overlay delete NAME… \[options\]*
	Delete overlays and their switches.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-if\-present*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl overlay delete tenant1
	```

*karctl switch list \[options\]*
	List virtual switches.

	*\-\-node* _NODE_
		List only objects on NODE.

	Common options: *\-\-where*, *\-\-selector*, *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl switch list
	karctl switch list -o wide
	```

*karctl switch show NAME \[options\]*
	Show a virtual switch with its ports and MAC table.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	*\-\-for* _PROGRAM_
		Print only the configuration for libvirt, libvirt\-interface, proxmox, qemu or qemu\-9\.2.

	Common options: *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl switch show br0
	karctl switch show br0 --for libvirt
	```

*karctl switch macs \[SWITCH\] \[options\]*
	Show the MAC tables of the switches on all nodes.

	Shows the node and port on which each address was learned: a guest's port, the uplink, or the tunnel to another node\. Includes the switches of overlays\. Nodes that do not respond are listed\.

	*\-\-node* _NODE_
		List only objects on NODE.

	*\-\-limit* _N_
		At most N addresses, up to 10000 (default: 1000).

	Common options: *\-\-output*, *\-\-watch*.

	```
	karctl switch macs
	karctl switch macs lan --node n2
	karctl switch macs --limit 10000 -o json
	```

*karctl switch create NAME \[options\]*
	Create a virtual switch.

	A switch without an uplink is an isolated segment\. With \-\-nat, its guests get addresses, names and a way out\. With \-\-dhcp\-range, they get addresses of the uplink's network\.

	*\-\-node* _NODE_
		Where to create it: a node, a list (n1,n2), all, or a label selector (rack=a) (default: this node).

	Fields (see *\-\-help*): *\-\-uplink*, *\-\-stp*, *\-\-stp\-priority*, *\-\-vlan\-filtering*, *\-\-uplink\-vlans*, *\-\-native\-vlan*, *\-\-mac*, *\-\-ageing\-s*, *\-\-mac\-table\-max*, *\-\-address*, *\-\-address\-pool*, *\-\-peer*, *\-\-dhcp*, *\-\-gateway*, *\-\-gateway6*, *\-\-gateway\-metric*, *\-\-onlink*, *\-\-forwarding*, *\-\-multicast\-snooping*, *\-\-multicast\-querier*, *\-\-mtu*, *\-\-adopt*, *\-\-dns*, *\-\-dns\-search*, *\-\-subnet*, *\-\-nat*, *\-\-nat\-interfaces*, *\-\-reach\-nodes*, *\-\-forward*, *\-\-dhcp\-range*, *\-\-dhcp\-gateway*, *\-\-dhcp\-dns*, *\-\-dhcp\-vlan*, *\-\-lease\-s*, *\-\-leases\-per\-port*, *\-\-static\-lease*, *\-\-firewall*, *\-\-isolate*, *\-\-description*, *\-\-label*.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl switch create br0 --uplink storage --dry-run
	karctl switch create br0 --uplink storage
	karctl switch create guests --subnet 10.20.0.0/24 --nat
	karctl switch create office --node all --uplink vlan20 --dhcp-range 192.168.20.100-192.168.20.199/24 --dhcp-gateway 192.168.20.1
	```

*karctl switch set NAME \[options\]*
	Change a virtual switch.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Fields (see *\-\-help*): *\-\-uplink*, *\-\-stp*, *\-\-stp\-priority*, *\-\-vlan\-filtering*, *\-\-uplink\-vlans*, *\-\-native\-vlan*, *\-\-mac*, *\-\-ageing\-s*, *\-\-mac\-table\-max*, *\-\-address*, *\-\-address\-pool*, *\-\-peer*, *\-\-dhcp*, *\-\-gateway*, *\-\-gateway6*, *\-\-gateway\-metric*, *\-\-onlink*, *\-\-forwarding*, *\-\-multicast\-snooping*, *\-\-multicast\-querier*, *\-\-mtu*, *\-\-adopt*, *\-\-dns*, *\-\-dns\-search*, *\-\-subnet*, *\-\-nat*, *\-\-nat\-interfaces*, *\-\-reach\-nodes*, *\-\-forward*, *\-\-dhcp\-range*, *\-\-dhcp\-gateway*, *\-\-dhcp\-dns*, *\-\-dhcp\-vlan*, *\-\-lease\-s*, *\-\-leases\-per\-port*, *\-\-static\-lease*, *\-\-firewall*, *\-\-isolate*, *\-\-description*, *\-\-label*.

	Common options: *\-\-nodes*, *\-\-unset*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl switch set br0 --stp --stp-priority 4096
	karctl switch set br0 --uplink eth1,eth2 --stp
	karctl switch set br0 --unset uplink
	```

*karctl switch add\-forward NAME \[options\]*
	Forward ports of the host to guests.

	The target is an address, or the name of a static lease\.

	*\-\-comment* _TEXT_
		The comment of the given entries, also of those that exist; an empty text removes it.

	Fields (see *\-\-help*): *\-\-forward*, *\-\-static\-lease*.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl switch add-forward guests --forward tcp=2222,to=10.20.0.12:22
	karctl switch add-forward guests --forward tcp=443,to=web1
	```

*karctl switch remove\-forward NAME \[options\]*
	Remove port forwards.

	Fields (see *\-\-help*): *\-\-forward*, *\-\-static\-lease*.

	Common options: *\-\-if\-present*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl switch remove-forward guests --forward tcp=443,to=web1
	```

*karctl switch add\-lease NAME \[options\]*
	Add static leases.

	The others stay\. To remove one: karctl lease release GUEST\.

	Fields (see *\-\-help*): *\-\-forward*, *\-\-static\-lease*.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl switch add-lease guests --static-lease mac=52:54:00:12:34:56,address=10.20.0.5,name=web1
	```

*karctl switch edit NAME \[options\]*
	Edit a virtual switch in a text editor.

	Uses the editor in VISUAL or EDITOR, and shows the changes before applying them\. If they are rejected, the edited file is kept\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*.

	```
	karctl switch edit lan
	```

*karctl switch rename NAME NEW \[options\]*
	Rename a virtual switch.

	The interface is kept, and references to the object are updated in the same change\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl switch rename lan office
	```

*karctl switch delete NAME… \[options\]*
	Delete virtual switches.

	Warns about the attached VMs\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-if\-present*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl switch delete br0
	karctl switch delete 'test-*'
	```

*karctl vale list \[options\]*
	List fast switches with labels, rates and totals.

	A switch is labelled Fully Connected if it has guest ports and a parent, Isolated if it has only guest ports, and Unused if it has none\.

	*\-\-node* _NODE_
		List only objects on NODE.

	Common options: *\-\-selector*, *\-\-output*, *\-\-watch*.

	```
	karctl vale list
	karctl vale list --node n2 -o wide
	```

*karctl vale show NAME \[options\]*
	Show a fast switch with its ports.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl vale show fast
	```

*karctl vale stats \[VALE\] \[options\]*
	Show counters and rates of the ports of fast switches.

	RX is traffic that the switch received from the port\. Rates cover the last second\.

	*\-\-node* _NODE_
		List only objects on NODE.

	Common options: *\-\-output*, *\-\-watch*.

	```
	karctl vale stats
	karctl vale stats fast -o wide
	```

*karctl vale macs \[VALE\] \[options\]*
	Show the MAC tables of fast switches.

	*\-\-node* _NODE_
		List only objects on NODE.

	*\-\-limit* _N_
		At most N addresses, up to 10000 (default: 1000).

	Common options: *\-\-output*, *\-\-watch*.

	```
	karctl vale macs
	karctl vale macs fast --node n2
	```

*karctl vale create NAME \[options\]*
	Create a fast switch.

	Without a parent VLAN or overlay, the guests can reach only each other\.

	*\-\-node* _NODE_
		Where to create it: a node, a list (n1,n2), all, or a label selector (rack=a) (default: this node).

	Fields (see *\-\-help*): *\-\-vlan*, *\-\-overlay*, *\-\-cpu*, *\-\-batch*, *\-\-ring*, *\-\-spin\-us*, *\-\-ageing\-s*, *\-\-flood\-pps*, *\-\-backend*, *\-\-description*, *\-\-label*.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl vale create fast
	karctl vale create fast --vlan guests --cpu 1
	karctl vale create fast --node all --overlay blue
	```

*karctl vale set NAME \[options\]*
	Change a fast switch.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Fields (see *\-\-help*): *\-\-vlan*, *\-\-overlay*, *\-\-cpu*, *\-\-batch*, *\-\-ring*, *\-\-spin\-us*, *\-\-ageing\-s*, *\-\-flood\-pps*, *\-\-description*, *\-\-label*.

	Common options: *\-\-nodes*, *\-\-unset*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl vale set fast --vlan guests
	karctl vale set fast --unset vlan
	```

*karctl vale edit NAME \[options\]*
	Edit a fast switch in a text editor.

	Uses the editor in VISUAL or EDITOR, and shows the changes before applying them\. If they are rejected, the edited file is kept\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*.

	```
	karctl vale edit fast
	```

*karctl vale rename NAME NEW \[options\]*
	Rename a fast switch.

	Its ports are updated in the same change\. Guests on vhost\-user or memif sockets must reconnect\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl vale rename fast lane
	```

*karctl vale delete NAME… \[options\]*
	Delete fast switches.

	Warns about the attached VMs\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-if\-present*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl vale delete fast
	```

*karctl vale destroy\-unused \[options\]*
	Delete all fast switches that have no guest ports.

	Lists them first\. A fast switch on several nodes is deleted only if it is unused on all of them\. With \-\-node, such switches are skipped\.

	*\-\-node* _NODE_
		List only objects on NODE.

	Common options: *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl vale destroy-unused --dry-run
	karctl vale destroy-unused --node n2
	```

*karctl port list \[options\]*
	List ports.

	*\-\-node* _NODE_
		List only objects on NODE.

	Common options: *\-\-where*, *\-\-selector*, *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl port list
	```

*karctl port show NAME \[options\]*
	Show the details of a port.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	*\-\-for* _PROGRAM_
		Print only the configuration for libvirt, libvirt\-interface, proxmox, qemu or qemu\-9\.2.

	*\-\-drops*
		List what its firewalls and its guard have dropped in the last 10 minutes.

	Common options: *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl port show web1
	karctl port show web1 --for libvirt
	karctl port show web1 --drops
	```

*karctl port create NAME \[options\]*
	Attach a VM or a container to a switch.

	*\-\-node* _NODE_
		Where to create it: a node, a list (n1,n2), all, or a label selector (rack=a) (default: this node).

	Fields (see *\-\-help*): *\-\-switch*, *\-\-vale*, *\-\-type*, *\-\-mac*, *\-\-mtu*, *\-\-vlan*, *\-\-trunk*, *\-\-owner*, *\-\-user*, *\-\-multi\-queue*, *\-\-queues*, *\-\-queue\-length*, *\-\-qdisc*, *\-\-peer*, *\-\-direct*, *\-\-guest\-server*, *\-\-guest\-mac*, *\-\-address*, *\-\-shared*, *\-\-routes*, *\-\-guard*, *\-\-firewall*, *\-\-rate\-mbit*, *\-\-flood\-pps*, *\-\-connections\-max*, *\-\-addresses\-max*, *\-\-macs\-max*, *\-\-mirror*, *\-\-boot\-server*, *\-\-boot\-file*, *\-\-boot\-file\-uefi*, *\-\-boot\-file\-http*, *\-\-boot\-file\-ipxe*, *\-\-description*, *\-\-label*.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl port create web1 --switch br0 --type tap --owner web1
	karctl port create db1 --switch br0 --type veth --vlan 20
	karctl port create vm1 --vale fast --type vhost-user
	karctl port create vm2 --switch br0 --node n1,n2
	```

*karctl port set NAME \[options\]*
	Change a port.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Fields (see *\-\-help*): *\-\-switch*, *\-\-vale*, *\-\-mac*, *\-\-mtu*, *\-\-vlan*, *\-\-trunk*, *\-\-owner*, *\-\-user*, *\-\-multi\-queue*, *\-\-queues*, *\-\-queue\-length*, *\-\-qdisc*, *\-\-peer*, *\-\-direct*, *\-\-guest\-server*, *\-\-guest\-mac*, *\-\-address*, *\-\-shared*, *\-\-routes*, *\-\-guard*, *\-\-firewall*, *\-\-rate\-mbit*, *\-\-flood\-pps*, *\-\-connections\-max*, *\-\-addresses\-max*, *\-\-macs\-max*, *\-\-mirror*, *\-\-boot\-server*, *\-\-boot\-file*, *\-\-boot\-file\-uefi*, *\-\-boot\-file\-http*, *\-\-boot\-file\-ipxe*, *\-\-project*, *\-\-description*, *\-\-label*.

	Common options: *\-\-nodes*, *\-\-unset*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl port set web1 --vlan 30
	```

*karctl port edit NAME \[options\]*
	Edit a port in a text editor.

	Uses the editor in VISUAL or EDITOR, and shows the changes before applying them\. If they are rejected, the edited file is kept\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*.

	```
	karctl port edit web1
	```

*karctl port rename NAME NEW \[options\]*
	Rename a port.

	The interface is kept, and references to the object are updated in the same change\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl port rename web1 web2
	```

*karctl port move NAME \[options\]*
	Move a port to another node, following its guest.

	Adds the new node to the port, waits until the guest runs there, and removes the port from its other nodes\. Migrate the guest with its hypervisor meanwhile\. A port without a guest moves at once, and so does any port with \-\-force\. After a time\-out, an interruption or \-\-no\-wait the port stays on both nodes, and repeating the command continues the move\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	*\-\-to* _NODE_
		The new node.

	Common options: *\-\-dry\-run*, *\-\-verbose*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl port move web1 --to n2
	karctl port move web1 --to n2 --timeout 1h
	```

*karctl port delete NAME… \[options\]*
	Detach and delete ports.

	Accepts several names and patterns such as 'web\*', and lists the matches first\. Asks for confirmation on a terminal, unless \-\-yes is given\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-if\-present*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl port delete web1
	karctl port delete web1 'db*'
	```

*karctl route list \[options\]*
	List routes.

	*\-\-node* _NODE_
		List only objects on NODE.

	Common options: *\-\-where*, *\-\-selector*, *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl route list
	karctl route list --node n1 -o json
	```

*karctl route show NAME \[options\]*
	Show the details of a route.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl route show spine
	```

*karctl route create NAME \-\-to NETWORK/LENGTH \[options\]*
	Create a route.

	Several next hops give an ECMP route\. A next hop is not used while its interface has no link\.

	*\-\-node* _NODE_
		Where to create it: a node, a list (n1,n2), all, or a label selector (rack=a) (default: this node).

	Fields (see *\-\-help*): *\-\-to*, *\-\-via*, *\-\-type*, *\-\-metric*, *\-\-table*, *\-\-description*, *\-\-label*.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl route create lab --to 10.20.0.0/16 --via 10.0.1.254
	karctl route create spine --to 10.20.0.0/16 --via 10.0.1.1,10.0.2.1 --metric 100
	karctl route create spine6 --to fd20::/32 --via fe80::1%eth1
	karctl route create unused --to 10.30.0.0/16 --type blackhole
	```

*karctl route set NAME \[options\]*
	Change a route.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Fields (see *\-\-help*): *\-\-to*, *\-\-via*, *\-\-type*, *\-\-metric*, *\-\-table*, *\-\-description*, *\-\-label*.

	Common options: *\-\-nodes*, *\-\-unset*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl route set spine --metric 200
	karctl route set spine --unset table
	```

*karctl route edit NAME \[options\]*
	Edit a route in a text editor.

	Uses the editor in VISUAL or EDITOR, and shows the changes before applying them\. If they are rejected, the edited file is kept\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*.

	```
	karctl route edit spine
	```

*karctl route rename NAME NEW \[options\]*
	Rename a route.

	The kernel route is not changed\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl route rename spine fabric
	```

*karctl route delete NAME… \[options\]*
	Delete routes.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-if\-present*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl route delete spine
	```

*karctl rule list \[options\]*
	List policy rules.

	*\-\-node* _NODE_
		List only objects on NODE.

	Common options: *\-\-where*, *\-\-selector*, *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl rule list
	karctl rule list --node n1 -o json
	```

*karctl rule show NAME \[options\]*
	Show the details of a policy rule.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl rule show second
	```

*karctl rule create NAME \-\-priority N \[options\]*
	Create a policy rule.

	Routes are added to the rule's table with route create \-\-table\.

	*\-\-node* _NODE_
		Where to create it: a node, a list (n1,n2), all, or a label selector (rack=a) (default: this node).

	Fields (see *\-\-help*): *\-\-priority*, *\-\-from*, *\-\-to*, *\-\-table*, *\-\-action*, *\-\-family*, *\-\-iif*, *\-\-oif*, *\-\-fwmark*, *\-\-fwmask*, *\-\-invert*, *\-\-suppress\-prefix*, *\-\-description*, *\-\-label*.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl rule create second --priority 1000 --from 198.51.100.0/24 --table 100
	```

*karctl rule set NAME \[options\]*
	Change a policy rule.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Fields (see *\-\-help*): *\-\-priority*, *\-\-from*, *\-\-to*, *\-\-table*, *\-\-action*, *\-\-family*, *\-\-iif*, *\-\-oif*, *\-\-fwmark*, *\-\-fwmask*, *\-\-invert*, *\-\-suppress\-prefix*, *\-\-description*, *\-\-label*.

	Common options: *\-\-nodes*, *\-\-unset*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl rule set second --priority 900
	```

*karctl rule edit NAME \[options\]*
	Edit a policy rule in a text editor.

	Uses the editor in VISUAL or EDITOR, and shows the changes before applying them\. If they are rejected, the edited file is kept\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*.

	```
	karctl rule edit second
	```

*karctl rule rename NAME NEW \[options\]*
	Rename a policy rule.

	The kernel's rule is not changed\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl rule rename second vswitch
	```

*karctl rule delete NAME… \[options\]*
	Delete policy rules.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-if\-present*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl rule delete second
	```

*karctl cluster show \[options\]*
	Show the cluster's settings.

	Common options: *\-\-output*, *\-\-watch*.

	```
	karctl cluster show
	```

*karctl cluster set \[options\]*
	Change the cluster's settings.

	Fields (see *\-\-help*): *\-\-vni\-range*, *\-\-vni\-pool*, *\-\-subnet\-pool*, *\-\-switches\-per\-node\-max*, *\-\-routed\-overlays\-per\-node\-max*, *\-\-vlan\-tags\-unique*, *\-\-probe\-targets*, *\-\-history\-days*, *\-\-history\-mib*, *\-\-description*, *\-\-label*.

	Common options: *\-\-unset*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl cluster set --switches-per-node-max 200
	```

*karctl cluster edit \[options\]*
	Edit the cluster's settings in a text editor.

	Common options: *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*.

	```
	karctl cluster edit
	```

*karctl cluster rename NEW \[options\]*
	Rename the cluster.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl cluster rename production
	```

*karctl node list \[options\]*
	List the nodes of the cluster.

	*\-\-node* _NODE_
		List only objects on NODE.

	Common options: *\-\-where*, *\-\-selector*, *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl node list
	```

*karctl node show NAME \[options\]*
	Show the details of a node.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl node show n1
	```

*karctl node set NAME \[options\]*
	Set a node's labels, roles, management interface and public address.

	Fields (see *\-\-help*): *\-\-label*, *\-\-role*, *\-\-management*, *\-\-public\-address*, *\-\-public\-port*, *\-\-site*, *\-\-description*.

	Common options: *\-\-unset*, *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl node set n1 --label rack=a --role uplink=eno1
	karctl node set n2 --public-address 203.0.113.2 --public-port 51820
	```

*karctl node edit NAME \[options\]*
	Edit a node's settings in a text editor.

	Uses the editor in VISUAL or EDITOR, and shows the changes before applying them\. If they are rejected, the edited file is kept\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	Common options: *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*.

	```
	karctl node edit n1
	```

*karctl node rename NAME NEW \[options\]*
	Rename a node and update all references to it.

	Common options: *\-\-message*, *\-\-yes*, *\-\-output*.

	```
	karctl node rename n3 db1
	```

*karctl node label NAME LABEL=VALUE… \[options\]*
	Set or remove labels of a node.

	Equivalent to node set \-\-label\. An empty value removes the label\.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl node label n1 rack=a tier=db
	karctl node label n1 rack=
	```

*karctl node find ADDRESS… \[options\]*
	Look for unreachable nodes at new addresses.

	Reunites a cluster whose hosts were all renumbered\. Run it on one node, with the new addresses of the others in any order\. It needs no quorum, and nodes authenticate each other as usual\. Exits with 1 if a node remains unreachable\.

	Common options: *\-\-yes*, *\-\-timeout*, *\-\-output*.

	```
	karctl node find 192.0.2.2 192.0.2.3
	```

*karctl node replace OLD \[NEW\] \[options\]*
	Replace a lost node with a new host.

	First join the new host under a temporary name\. This command then gives it the old node's name, labels, roles and objects: VLANs, switches, ports and tunnel endpoints\. It shows the plan first\. NEW defaults to this node\.
	
	The old node's access is revoked\. Keep that host powered off, or it continues to use the same addresses\.

	Common options: *\-\-dry\-run*, *\-\-verbose*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl node replace n3 --dry-run
	karctl node replace n3 -m 'new mainboard'
	```

*karctl node pause \[NAME\] \[options\]*
	Suspend changes and drift repair on a node.

	Use this for manual maintenance\. kard reports drift without repairing it, and new changes wait\. The pause ends at its timeout or at a reboot\. Restarting kard does not end it\. NAME defaults to this node\.

	*\-\-for* _TIME_
		Duration of the pause, up to 168h (default: 1h).

	Common options: *\-\-dry\-run*, *\-\-verbose*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-output*.

	```
	karctl node pause n2 --for 30m -m 'new cables'
	karctl node pause
	```

*karctl node resume \[NAME\] \[options\]*
	End the pause of a node.

	Applies the waiting changes and repairs drift\. \-\-dry\-run shows the operations\.

	Common options: *\-\-dry\-run*, *\-\-verbose*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-output*.

	```
	karctl node resume n2 --dry-run
	karctl node resume n2
	```

*karctl node drain \[NAME\] \[options\]*
	Put a node into maintenance.

	The node hands over its vote and its exits, and raises no alerts until karctl node undrain is run, also across reboots\. Lists the guests that are still connected; kar does not move them\. Exits with 0 if the host can be stopped, and with 1 if guests remain or are unknown, an exit cannot move, or the quorum needs its vote\. Run it again to check again\. NAME defaults to this node\.

	Common options: *\-\-dry\-run*, *\-\-verbose*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-timeout*, *\-\-output*.

	```
	karctl node drain n2 -m 'kernel upgrade'
	karctl node drain
	```

*karctl node undrain \[NAME\] \[options\]*
	End the maintenance of a node.

	Its faults raise alerts again, and it can become a voting node\. NAME defaults to this node\.

	Common options: *\-\-dry\-run*, *\-\-verbose*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-output*.

	```
	karctl node undrain n2
	```

*karctl node retry \[NAME\] \[options\]*
	Reapply the changes that a node has rolled back.

	A node rolls back a change that cuts it off, and keeps the previous configuration until the object is edited or this command is run\. The new attempt is checked too, unless \-\-force is given\. NAME defaults to this node\.

	Common options: *\-\-yes*, *\-\-force*, *\-\-no\-wait*, *\-\-output*.

	```
	karctl node retry n2
	karctl node retry n2 --force
	```

*karctl node rebuild \[NAME\] \[options\]*
	Delete and recreate a node's interfaces, without a reboot.

	Recreates the bonds, VLANs, switches and tunnels that kar created on the node, which interrupts their traffic briefly\. Guests keep their interfaces and are reattached\. Adopted interfaces remain\. Asks for confirmation on a terminal, and requires \-\-yes without one\. NAME defaults to this node\.

	Common options: *\-\-dry\-run*, *\-\-yes*, *\-\-force*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl node rebuild n2 --dry-run
	karctl node rebuild n2
	```

*karctl node remove NAME… \[options\]*
	Remove a node from the cluster, even if it is unreachable.

	Requires the quorum\. Revokes the node's access, deletes the objects that exist only on it, and removes it from node lists\. Its name and VNIs become available again\. The host's network is left unchanged\. Asks for confirmation on a terminal\. Without a terminal, prints its warnings and continues\.

	*\-\-with\-admitted*
		Also remove all nodes that it admitted, recursively.

	*\-\-lost*
		Remove without a quorum, if most voting nodes are permanently lost; requires \-\-force.

	Common options: *\-\-dry\-run*, *\-\-verbose*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-output*.

	```
	karctl node remove n3 -m 'hardware failure'
	karctl node remove n3 --dry-run
	karctl node remove n3 --with-admitted -m 'key compromised'
	karctl node remove n1 n3 --lost --force
	```

*karctl guest list \[SEARCH\] \[options\]*
	List the guests of all nodes, with their addresses and traffic.

	Lists each network interface of a VM or container, with or without a port\. SEARCH is a part of a name, MAC address or IP address\. With \-o wide, each IP address is followed by its source\. No packet is sent to a guest\.

	*\-\-node* _NODE_
		List only objects on NODE.

	*\-\-network* _NAME_
		List only guests of this switch, overlay, fast switch or bridge.

	Common options: *\-\-output*, *\-\-watch*.

	```
	karctl guest list
	karctl guest list bc-24-11
	karctl guest list --network lan --node n2 -o json
	```

*karctl lease list \[NETWORK\] \[options\]*
	List the DHCP leases of guests without a port.

	NETWORK is a switch or an overlay\. A lease is held past its time while the node of its guest is unreachable\. A name that is marked as taken belongs to another guest\.

	*\-\-node* _NODE_
		List only objects on NODE.

	Common options: *\-\-output*, *\-\-watch*.

	```
	karctl lease list
	karctl lease list guests --node n2 -o json
	```

*karctl lease keep GUEST \[NETWORK\] \[options\]*
	Make a lease static.

	GUEST is the name, MAC address or IP address of a lease\. All three are added to the static\_leases of its switch or overlay, and no longer expire\.

	Common options: *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl lease keep web1
	karctl lease keep 10.20.0.12 guests
	```

*karctl lease release GUEST \[NETWORK\] \[options\]*
	End the lease of a former guest.

	Frees the address and the name\. A static lease is removed from its switch or overlay\.

	Common options: *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl lease release 52:54:00:12:34:56
	```

*karctl drift \[COMMAND\] \[options\]*
	Show drift: changes made to the kernel outside kar.

	Lists unresolved and recently repaired drift\. Exits with 1 if any is unresolved\.

	*\-\-node* _NODE_
		Run on NODE (default: this node).

	Common options: *\-\-output*, *\-\-watch*.

	```
	karctl drift
	```

*karctl drift resolve \[NAME\] \[options\]*
	Resolve differences between objects and the host's network manager.

	kar does not undo what the network manager changes on an adopted or imported interface\. \-\-take host edits the objects to match the host, and deletes those whose interface is gone\. \-\-take kar applies the objects, now and after each reload and boot\. NAME defaults to all objects that differ on the node\.

	*\-\-node* _NODE_
		Run on NODE (default: this node).

	*\-\-take* _host\|kar_
		Host: edit the objects to match the host; kar: apply the objects to the host.

	Common options: *\-\-dry\-run*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl drift resolve --take host
	karctl drift resolve vmbr0 --take kar --node n2 --dry-run
	```

*karctl issue list \[options\]*
	List present and past issues.

	Each root cause is one issue, and ongoing ones come first\. A fault that returns within 15 minutes is the same issue: COUNT is how often it occurred, and DURATION the sum\. Exits with 0 even if an issue is ongoing\.

	*\-\-limit* _N_
		Show only the last N entries.

	*\-\-since* _TIME_
		Only from this age or time in UTC on: 24h, 2026\-01\-31, 2026\-01\-31T12:00.

	*\-\-node* _NODE_
		Only issues on NODE.

	*\-\-object* _NAME_
		Only issues that concern this object.

	*\-\-guest* _GUEST_
		Only issues that affected this guest.

	*\-\-search* _TEXT_
		Only entries that contain TEXT, in any case.

	Common options: *\-\-output*, *\-\-watch*.

	```
	karctl issue list --since 24h
	karctl issue list --guest web1 -o json
	```

*karctl issue show ISSUE \[options\]*
	Show an issue, what it affected and the changes before it.

	Common options: *\-\-output*, *\-\-watch*.

	```
	karctl issue show 3c9e51a7
	```

*karctl history \[COMMAND\] \[options\]*
	Show who changed what, when, on which node and why.

	\-\-search looks through the whole history: IDs, messages, authors, nodes, and the kinds and names of objects\.

	*\-\-limit* _N_
		Show only the last N entries.

	*\-\-kind* _KIND_
		Only this kind of object.

	*\-\-name* _NAME_
		Only the object with this name.

	*\-\-by* _AUTHOR_
		Only changes by this author.

	*\-\-since* _TIME_
		Only from this age or time in UTC on: 24h, 2026\-01\-31, 2026\-01\-31T12:00.

	*\-\-search* _TEXT_
		Only entries that contain TEXT, in any case.

	*\-\-before* _CHANGE_
		Only changes older than CHANGE.

	Common options: *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl history --limit 10
	karctl history --kind vlan --name storage
	karctl history --search payroll --since 30d
	```

*karctl history show CHANGE \[options\]*
	Show one change in full, with its signature.

	Common options: *\-\-output*.

	```
	karctl history show 7f3a12c0
	```

*karctl history diff FROM \[TO\] \[options\]*
	Compare the configuration after two changes.

	TO defaults to the current configuration\. Exits with 1 if there is a difference\.

	Common options: *\-\-output*.

	```
	karctl history diff 7f3a12c0
	karctl history diff 7f3a12c0 91bb0d2e
	```

*karctl undo CHANGE \[options\]*
	Revert an earlier change.

	Records a new change that restores the previous values of the fields that CHANGE set\. Other fields keep their current values\. Requires \-\-force if one of these fields was changed again since\.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl undo 7f3a12c0 -m 'wrong parent'
	```

*karctl export \[KIND\]… \[options\]*
	Print objects as documents for karctl apply.

	Prints all objects, or those of the given kinds\. They are sorted by kind and name, so that exports can be compared\. To reuse an export in another cluster, omit the kinds cluster and node\. In a project, prints its members with the fields that it can set\.

	*\-\-at* _CHANGE_
		Use the configuration as it was right after CHANGE.

	*\-\-for* _frr_
		Print a configuration by which FRR announces the routers.

	*\-\-asn* _NUMBER_
		The AS number of the exit nodes.

	*\-\-peer* _ADDRESS_
		A BGP peer, or its interface.

	*\-\-peer\-asn* _NUMBER_
		The AS number of the peers (default: any other).

	Common options: *\-\-current*, *\-\-output*.

	```
	karctl export > net.yaml
	karctl export vlan switch
	karctl export --at 7f3a12c0
	karctl export --for frr --asn 65001 --peer 192.0.2.254
	```

*karctl watch \[options\]*
	Stream changes, state transitions, drift and link events.

	*\-\-kind* _KIND_
		Only this kind of object.

	*\-\-after* _CURSOR_
		Resume after the event that has this cursor in \-o json.

	Common options: *\-\-output*.

	```
	karctl watch
	karctl watch --kind vlan -o json
	```

*karctl top \[KIND\] \[NAME\] \[options\]*
	Show the busiest interfaces, switches and VMs of the cluster.

	Refreshes every 2 s on a terminal\. KIND can also be tunnel, the VXLAN device of an overlay\. RX of a port is traffic to its VM, and RX of a switch is the sum over its ports\.

	*\-\-node* _NODE_
		List only objects on NODE.

	*\-\-limit* _N_
		The busiest N, up to 10000 (default: 20).

	*\-\-sum*
		One row for each name, summed over the nodes.

	Common options: *\-\-output*, *\-\-watch*.

	```
	karctl top
	karctl top port --limit 5
	karctl top node
	karctl top overlay --sum
	```

*karctl traffic \[KIND\] \[NAME\] \[options\]*
	Show the traffic of guests, projects or an interface, for up to two months.

	KIND is guest (default), project, or one of karctl top\. Without NAME, guests and projects are listed with their totals\. Otherwise the history is shown, summed over all nodes\. \-\-node selects one node, but not for guests and projects\. RX is traffic to the guest\.

	*\-\-node* _NODE_
		List only objects on NODE.

	*\-\-limit* _N_
		The busiest N, up to 10000 (default: 20).

	*\-\-last* _TIME_
		The period, such as 5m, 24h or 30d (default: 24h for guests and projects, else 1h).

	*\-\-since* _DATE_
		The start of the period in UTC: 2026\-01\-01 or 2026\-01\-01T22:00.

	*\-\-until* _DATE_
		The end of the period, which is not included (default: now).

	Common options: *\-\-output*, *\-\-watch*.

	```
	karctl traffic
	karctl traffic project --last 30d
	karctl traffic guest web --last 24h
	karctl traffic vlan storage
	karctl traffic nic eth1 --node n2 --last 5m
	karctl traffic node n1
	```

*karctl metrics \[options\]*
	Print this node's metrics in the Prometheus format.

	*\-\-openmetrics*
		Use the OpenMetrics format.

	Common options: *\-\-output*.

	```
	karctl metrics
	karctl metrics --openmetrics
	```

*karctl conflicts \[COMMAND\] \[options\]*
	List concurrent edits, objects that collide, and references to removed nodes.

	Shows the command that resolves each conflict, and the edits that wait for the quorum\. Exits with 1 if a conflict is unresolved\.

	Common options: *\-\-current*, *\-\-output*, *\-\-watch*.

	```
	karctl conflicts
	```

*karctl conflicts resolve KIND NAME \[options\]*
	Resolve concurrent edits: merge them, keep the current version or choose another.

	Records one change that supersedes all conflicting edits\. They remain in the history\.

	*\-\-node* _NODE_
		The object's node (or write NODE/NAME); required if the name exists on several nodes; for NICs the default is this node.

	*\-\-take* _CHANGE_
		Use the whole version from CHANGE instead of the current one; a warning lists the edits that this discards.

	*\-\-merge*
		Keep the edits of all versions; a field that both sides changed keeps its current value.

	Common options: *\-\-current*, *\-\-dry\-run*, *\-\-verbose*, *\-\-details*, *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-provisional*, *\-\-confirm*, *\-\-idempotency\-key*, *\-\-no\-wait*, *\-\-timeout*, *\-\-output*.

	```
	karctl conflicts resolve vlan storage
	karctl conflicts resolve vlan storage --take 91bb0d2e
	karctl conflicts resolve firewall web --merge
	```

*karctl web \[COMMAND\] \[options\]*
	Print and open a single\-use sign\-in link for the web UI.

	The link signs one browser in for 12 hours, with your user name and permissions\. On a terminal it is opened with the program in BROWSER, or with xdg\-open on a desktop\.

	*\-\-read\-only*
		Give read\-only access.

	*\-\-no\-open*
		Print the link without opening a browser.

	Common options: *\-\-yes*, *\-\-output*.

	```
	karctl web
	karctl web --read-only --no-open
	```

*karctl web revoke \[options\]*
	Sign out every browser on this node, and cancel unused links.

	Common options: *\-\-yes*, *\-\-output*.

	```
	karctl web revoke
	```

*karctl session list \[options\]*
	List who is signed in to the web UI, on all nodes.

	With read access, only your own sessions are listed\.

	Common options: *\-\-output*, *\-\-watch*.

	```
	karctl session list
	```

*karctl session end ID \[options\]*
	Sign out one browser, on whichever node.

	Its user can sign in again\. To end all access, revoke the API token or the user\.

	Common options: *\-\-yes*, *\-\-output*.

	```
	karctl session end 3f9a1c07b2e4
	```

*karctl user revoke USER \[options\]*
	End a person's sessions and unused sign\-in links on every node.

	USER is the name in karctl session list or in the history\. The command names the API tokens, join tokens and nodes that the user created and that still work\. It does not prevent a new sign\-in: also disable the account on the nodes, or at the identity provider\.

	*\-\-with\-created*
		Also revoke the API tokens and join tokens that it created, recursively.

	Common options: *\-\-message*, *\-\-yes*, *\-\-output*.

	```
	karctl user revoke ann
	karctl user revoke oidc:ann@example.org --with-created
	```

*karctl api\-token create NAME \[options\]*
	Create an API token and print its secret.

	The token is valid on every node\. It signs a browser in to the web UI, and works as a bearer token for the HTTP API and /metrics\. The secret is shown only once\. With \-\-project it is limited to that project\. Without \-\-expires it never expires\.

	*\-\-role* _ROLE_
		Read (default) or write.

	*\-\-expires* _TIME_
		How long the token is valid: 12h, 90d (default: until it is revoked).

	Common options: *\-\-message*, *\-\-yes*, *\-\-force*, *\-\-output*.

	```
	karctl api-token create prometheus
	karctl api-token create ann@example.org --role write --expires 90d
	karctl api-token create ci --project acme --role write
	```

*karctl api\-token list \[options\]*
	List the API tokens with their last use, without their secrets.

	Revoked and expired tokens are listed for 30 days\. The last use is collected from all nodes; it is unknown if none has recorded one and a node does not respond\.

	Common options: *\-\-output*, *\-\-watch*.

	```
	karctl api-token list
	```

*karctl api\-token revoke TOKEN \[options\]*
	Revoke an API token and end its sessions on every node.

	TOKEN is a name, PROJECT/NAME or an id\. A revocation cannot be undone\. The command names the API tokens, join tokens and nodes that the token created and that still work\.

	*\-\-with\-created*
		Also revoke the API tokens and join tokens that it created, recursively.

	Common options: *\-\-message*, *\-\-yes*, *\-\-output*.

	```
	karctl api-token revoke prometheus
	karctl api-token revoke ann@example.org --with-created
	```

*karctl api\-token keep TOKEN \[options\]*
	Keep an API token whose creator was revoked.

	TOKEN is a name, PROJECT/NAME or an id\. This ends the warning of karctl doctor about it and about the tokens that it created\.

	Common options: *\-\-message*, *\-\-yes*, *\-\-output*.

	```
	karctl api-token keep nightly -m 'only the backup host has it'
	```

*karctl https \[COMMAND\] \[options\]*
	Show the nodes' URLs and the trust anchor, for access from other machines.

	Common options: *\-\-output*.

	```
	karctl https
	```

*karctl https anchor \[options\]*
	Print the certificate that verifies the HTTPS of all nodes.

	It is one PEM certificate, for \-\-ca\-file, curl \-\-cacert or a browser\. Exits with 5 if the cluster has none yet\.

	Common options: *\-\-output*.

	```
	karctl https anchor
	```

*karctl https urls \[options\]*
	Print the nodes' URLs as a list for \-\-server.

	Prints at most 64\. Exits with 5 if no node serves HTTPS\.

	Common options: *\-\-output*.

	```
	karctl https urls
	```

*karctl https rotate \[options\]*
	Replace the trust anchor and its key, and print the new anchor.

	Do this after removing a node that had the key, or that was compromised\. Clients cannot connect until they have the new anchor\.

	Common options: *\-\-yes*, *\-\-output*.

	```
	karctl https rotate --yes
	```

*karctl alert test \[options\]*
	Send a test alert through a node's alert hook.

	The hook is a command or a webhook, configured in kard\.yaml\. Waits for the delivery, and prints the reason if it fails\.

	*\-\-node* _NODE_
		Run on NODE (default: this node).

	Common options: *\-\-yes*, *\-\-output*.

	```
	karctl alert test
	karctl alert test --node n2
	```

*karctl doctor \[options\]*
	Check this node: kernel, database, permissions, other network managers.

	Prints a fix for each finding\. Exits with 1 if a check fails\.

	*\-\-node* _NODE_
		Run on NODE (default: this node).

	Common options: *\-\-output*.

	```
	karctl doctor
	```

*karctl why WHAT \[TO\] \[PORT\] \[options\]*
	Trace the path to an address, guest or object, or a packet between two guests.

	WHAT is a MAC address, IP address or VNI, or the name of an object, interface, guest or node (also NODE/NAME)\. Traces the path from its owner through port, switch, tunnel and VLAN to the NIC, and on to the switches of other nodes\. Each step shows its state and its forwarding entry\. Exits with 1 if the path is broken\. With TO, follows a packet from WHAT to TO through guards, firewalls, routers, tunnels and exits, and names the rule that allows it or the step that drops it\. Both are then IP addresses, ports or guests\. PORT is 443, tcp/443, udp/53, esp, protocol/50 or ping (the default); tcp6, udp6, esp6 and ping6 select IPv6\. Exits with 1 unless the packet passes\.

	Common options: *\-\-output*.

	```
	karctl why 52:54:00:12:34:56
	karctl why 10.0.110.2
	karctl why web1
	karctl why web1 db1 5432
	karctl why web1 192.0.2.53 udp/53
	```

*karctl topology \[options\]*
	Show the cabling: what each NIC is connected to.

	Reads the LLDP neighbors, MAC tables and neighbor tables of all nodes\. Exits with 1 if two hosts on the same switches are cabled differently\.

	*\-\-node* _NODE_
		List only objects on NODE.

	Common options: *\-\-output*, *\-\-watch*.

	```
	karctl topology
	karctl topology --node n2 -o json
	```

*karctl ping \[ADDRESS\] \[options\]*
	Ping a gateway or any address, from an interface of any node.

	The default ADDRESS is the gateway\. Exits with 1 if there is no reply\.

	*\-\-node* _NODE_
		Run on NODE (default: this node).

	*\-\-from* _NAME_
		Source interface or object, also as NODE/NAME (default: chosen by the routing table).

	*\-c*, *\-\-count* _N_
		Number of requests, up to 100 (default: 5).

	*\-\-interval* _TIME_
		Time between requests, 10ms to 1s (default: 200ms).

	*\-\-size* _BYTES_
		IP packet size including headers, 80 to 65535; packets are not fragmented.

	Common options: *\-\-output*.

	```
	karctl ping --from n2/storage
	karctl ping fd00::1 --node n2 --count 20
	```

*karctl capture GUEST \[FILTER\]… \[options\]*
	Capture the packets of a guest on any node, for Wireshark or tcpdump.

	GUEST is a name, port, interface, MAC address or IP address from karctl guest list\. FILTER is written as for tcpdump\. The output has the pcap format\. A capture requires write access, and is logged\.

	*\-\-node* _NODE_
		The guest's node (or write NODE/GUEST), if several guests match.

	*\-\-for* _TIME_
		End after this time, up to 1h (default: 60s).

	*\-c*, *\-\-count* _N_
		End after N packets.

	*\-\-max\-mib* _N_
		End at N MiB, up to 4096 (default: 100).

	*\-s*, *\-\-snaplen* _BYTES_
		Keep only the start of each frame, 64 to 65535 (default: 65535).

	*\-w*, *\-\-write* _FILE_
		Write to FILE instead of standard output.

	Common options: *\-\-yes*, *\-\-output*.

	```
	karctl capture web1 | wireshark -k -i -
	karctl capture 10.20.0.12 'udp port 53' --for 5m --write dns.pcap
	```

*karctl explain \[KIND\[\.FIELD\]\] \[options\]*
	Describe a kind of object or one of its fields.

	Common options: *\-\-output*.

	```
	karctl explain
	karctl explain vlan
	karctl explain vlan.tag
	```

*karctl version \[options\]*
	Show the versions of karctl and of the agent.

	Common options: *\-\-output*.

	```
	karctl version
	```

*karctl completion SHELL*
	Print a shell completion script.

	```
	source <(karctl completion bash)
	karctl completion zsh > ~/.zsh/completion/_karctl
	```

*karctl help \[COMMAND\]…*
	Show the help of a command.

	```
	karctl help vlan create
	```

# COMMON OPTIONS

*\-\-nodes* _NODES_
	Change the object's nodes: a list (n1,n2), all, or a label selector (rack=a).

*\-\-unset* _FIELD_
	Reset a field to its default; may be repeated.

*\-\-if\-present*
	Succeed if it is already absent.

*\-\-where* _FIELD=VALUE_
	List only objects whose field has or contains VALUE; repeat for other fields.

*\-l*, *\-\-selector* _SELECTOR_
	List only objects whose labels match, such as env=prod,tier!=db.

*\-\-current*
	First get all acknowledged changes; exit with 4 if this node is cut off.

*\-\-dry\-run*
	Show the plan and change nothing.

*\-v*, *\-\-verbose*
	Show a plan as kernel operations instead of steps.

*\-\-details* _NODES_
	Do not summarize the plans of these nodes: a list (n1,n2), or all.

*\-m*, *\-\-message* _TEXT_
	The reason for the change, recorded in the history.

*\-y*, *\-\-yes*
	Accept warnings and risks without asking.

*\-\-force*
	Override safety checks.

*\-\-provisional*
	Do not wait for the quorum to grant names and VNIs; if one turns out to be taken, the object is marked conflicted and taken down, unless a guest is attached.

*\-\-confirm* _TIME_
	Roll the change back unless karctl confirm is run within TIME: 60s, 5m.

*\-\-idempotency\-key* _KEY_
	A unique text; repeating the command with it, on any node, has the effect only once.

*\-\-no\-wait*
	Exit when the change is stored, without waiting for the nodes to apply it.

*\-\-timeout* _TIME_
	How long to wait, such as 2m (default: 30s plus any connectivity check; port move: 10m).

*\-o*, *\-\-output* _FORMAT_
	Table, wide, json, yaml or name.

*\-w*, *\-\-watch*
	Keep the output up to date.

*\-\-version*
	Show karctl's version.

*\-\-color* _WHEN_
	Auto, always or never; setting NO\_COLOR means never.

*\-\-project* _NAME_
	Work in this project, with its names and permissions (default: KAR\_PROJECT).

*\-\-socket* _PATH_
	The agent's socket (default: KARD\_SOCKET, or KARD\_ROOT/run/kard/kard\.sock).

*\-\-server* _URL,\.\.\._
	Use the first of these nodes that responds, over HTTPS (default: KAR\_SERVER).

*\-\-token\-file* _FILE_
	The API token for \-\-server (default: KAR\_TOKEN\_FILE, or the token in KAR\_TOKEN).

*\-\-ca\-file* _FILE_
	The trust anchor for \-\-server (default: KAR\_CA\_FILE, or the system's).

*\-h*, *\-\-help*
	Show this help.

# OUTPUT

Data goes to standard output, messages to standard error.

|[ *table*
:< aligned columns with human-readable numbers (the default)
|  *wide*
:  the same with more columns
|  *json*
:  the agent's exact response; errors are JSON on standard error
|  *yaml*
:  the same as YAML; *karctl apply -f -* accepts it
|  *name*
:  names only, one per line

Colour is used only on a terminal, and carries no information of its own.

# EXIT STATUS

|[ 0
:< success; also when nodes will apply a change later (pending, waiting)
|  1
:  a difference was found (*diff*, *history diff*, *drift*), a problem was found (*status*, *doctor*, *conflicts*), or a change left an object unhealthy (such as blocked, degraded, failed or rolled-back)
|  2
:  usage error
|  3
:  rejected by validation, not confirmed, or a certificate is not trusted
|  4
:  the agent cannot be reached
|  5
:  not found, or in conflict with another edit
|  6
:  timed out; the agent continues to apply the change
|  7
:  permission denied

# ENVIRONMENT

*KARD_SOCKET*
	The agent's socket. *--socket* takes precedence.

*KARD_ROOT*
	The agent's root directory: the socket is _KARD_ROOT_/run/kard/kard.sock.

*KAR_SERVER*
	The nodes to use over HTTPS instead of the socket, separated by commas; each is a URL, _HOST_ or _HOST_:_PORT_. *--server* and *--socket* take precedence.

*KAR_TOKEN_FILE*, *KAR_TOKEN*
	A file with the API token for those nodes, or the token itself. *--token-file* takes precedence, then *KAR_TOKEN_FILE*.

*KAR_CA_FILE*
	The only certificates that are trusted for those nodes (default: the system's). *--ca-file* takes precedence.

*KAR_PROJECT*
	The project in which every command runs. *--project* takes precedence.

*VISUAL*, *EDITOR*
	The editor for *edit*: the first one that is set, otherwise vi.

*BROWSER*
	The program that *web* opens its link with, through a private file in *XDG_RUNTIME_DIR*.

*TMPDIR*
	The directory for the file that *edit* opens (default: _/tmp_). A rejected file is kept there.

*NO_COLOR*
	When set and not empty: no colour.

*LC_ALL*, *LC_CTYPE*, *LANG*
	If the first of these that is set selects UTF-8, status symbols are ✓ and ✗; otherwise + and x.

# FILES

_/run/kard/kard.sock_
	The agent's socket: for root and the group *kard*.

# SEE ALSO

*kard*(8), *kard.yaml*(5), and the manual in /usr/share/doc/kar/docs, where reference/glossary.md defines the terms
