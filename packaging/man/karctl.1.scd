karctl(1)

# NAME

karctl - manage the network configuration of a cluster of Linux hosts

# SYNOPSIS

*karctl* _OBJECT_ _VERB_ [_NAME_] [_options_]

*karctl* _COMMAND_ [_options_]

# DESCRIPTION

*karctl* connects to the agent *kard*(8) on this host through its UNIX socket. All network configuration is changed this way or in the web UI; it is not kept in editable files.

The configuration consists of objects: NIC settings, bonds, VLANs, loopbacks, switches, overlays, fast switches, ports, routes, nodes and the cluster itself. An object is described by a YAML or JSON document, or by the equivalent options:

```
kind: vlan
name: storage
nodes: [n1]
spec: {parent: eth1, tag: 110, address: 10.0.110.1/24}

karctl vlan create storage --node n1 --parent eth1 --tag 110 --address 10.0.110.1/24
```

*karctl explain* lists the kinds, *karctl explain vlan* the fields of one. Every command has *--help* with an example.

A change is validated as a whole before it is applied. All errors are reported together, with file and line, and a rejected change has no effect. If a change would disconnect guests, *karctl* warns and asks for confirmation; without a terminal it requires *--yes*.

A change that touches the management interface, an SSH session, the default route or the path to other nodes prints *risk:* lines. If standard input and standard error are terminals, *karctl* asks first; the answer *c* applies the change with *--confirm 60s*. It also asks before it deletes a port, moves the port of a running guest, removes a node or leaves the cluster. *--yes* skips these questions. Without a terminal these commands go ahead, with two exceptions that need *--yes* or *--force*: *apply --prune* that deletes the port of a running guest, and *node remove* of a reachable node that has guests. A node rolls back a change that cuts it off, unless *--force* or *--confirm* was given.

# COMMANDS

*karctl init \[options\]*
	Found a cluster on this node.

	Makes the node's key, the cluster and its first member\. The node works alone from then on;
	others join with a token\.

	```
	karctl init --cluster lab --node n1
	```

*karctl token create \[options\]*
	Make a token with which one node can join.

	It is good once\. Who has it can join: hand it on as you would a password\.

	```
	karctl token create
	karctl token create --expires 30m
	```

*karctl token list \[options\]*
	List the tokens that a node made, without their secrets.

	```
	karctl token list
	karctl token list --node n2
	```

*karctl token revoke TOKEN \[options\]*
	Make a token good for nothing.

	```
	karctl token revoke 9f2c11d0
	```

*karctl join TOKEN \[options\]*
	Join a cluster with a token.

	Asks the node that made the token, directly or through another one\. The token's secret is
	never sent\. This host's network stays as it is until the cluster asks something of it\.
	\- reads the token from standard input: other users of this host see the arguments of programs\.
	\-\-dry\-run shows what the cluster would do to this host; the token stays valid\.

	```
	karctl join KARD1-4ce1… --dry-run
	karctl join KARD1-4ce1…
	karctl join - --name n2
	```

*karctl leave \[options\]*
	Take this node out of its cluster.

	The others forget what stood on this node alone; this host's network stays as it is\. The
	node can join again with a new token\. Asks on a terminal\. Needs \-\-force while no other
	node is known to have the changes that were made here\.

	```
	karctl leave -m 'the host is retired'
	```

*karctl status \[options\]*
	Show how the cluster is, and what is not as it should be.

	Ends with 1 when an object is blocked, failed or otherwise in trouble\.

	```
	karctl status
	karctl status -w
	```

*karctl apply \-f FILE \[options\]*
	Make the network as files say.

	Checks all documents at once, keeps the change durably, then shows each node's result\.
	Objects that the files do not name stay as they are\. A refused file changes nothing\.
	A directory is all \*\.yaml, \*\.yml and \*\.json in it\.

	```
	karctl apply -f net.yaml -m 'storage network'
	karctl apply -f network.d --prune
	karctl vlan show storage -o yaml | sed 's/mtu: 1500/mtu: 9000/' | karctl apply -f -
	```

*karctl confirm \[CHANGE\] \[options\]*
	Keep a change that was made with \-\-confirm.

	Works on any node\. Refused while a node that the change touches does not answer: that node
	puts the old state back when its time runs out, and all others follow\.

	```
	karctl confirm
	karctl confirm --prolong 1m
	karctl confirm --put-back
	```

*karctl plan \-f FILE \[options\]*
	Show what apply would do, operation by operation.

	Every node that is touched computes its own kernel operations against its live kernel\.
	Nothing is changed\.

	```
	karctl plan -f net.yaml
	```

*karctl diff \-f FILE \[options\]*
	Show what differs between files and what is asked for now.

	Ends with 0 when nothing does, with 1 when something does\.

	```
	karctl diff -f net.yaml && echo up to date
	```

*karctl import \[options\]*
	Print the host's live network configuration as documents.

	Bonds, VLANs, bridges, addresses, gateways and routes\. Applying the documents adopts the
	interfaces without interrupting traffic\. Settings that they cannot express are listed on
	standard error\. With \-\-take\-over, kar becomes the only program that configures them\.

	```
	karctl import > host.yaml
	karctl import --node n2 -o json
	karctl import --take-over --dry-run
	```

*karctl adopt switch NAME \[options\]*
	Take over a bridge that another program made.

	The bridge becomes a switch as it is, with its ports, addresses and guests: no packet is
	lost\. The program that made it may make it again at each start\.

	```
	karctl adopt switch vmbr0
	karctl adopt switch vmbr0 --node n2 --dry-run
	```

*karctl adopt bond NAME \[options\]*
	Take over a bond that another program made.

	The interface becomes a bond as it is, with its members and addresses\.

	```
	karctl adopt bond bond0
	```

*karctl adopt vlan NAME \[options\]*
	Take over a VLAN interface that another program made.

	The interface becomes a VLAN as it is, with its addresses\.

	```
	karctl adopt vlan eno1.50
	```

*karctl release \[COMMAND\] \[options\]*
	Give interfaces back that were taken over or adopted.

	Without a command it undoes karctl import \-\-take\-over on this host: it restores the network
	manager's files, deletes the imported objects, and has the manager configure the interfaces\.

	```
	karctl release --dry-run
	karctl release
	```

*karctl release switch NAME \[options\]*
	Give an adopted bridge back.

	It goes on as it is, without kar\.

	```
	karctl release switch vmbr0
	```

*karctl release bond NAME \[options\]*
	Give an adopted bond back.

	It goes on as it is, without kar\.

	```
	karctl release bond bond0
	```

*karctl release vlan NAME \[options\]*
	Give an adopted VLAN interface back.

	It goes on as it is, without kar\.

	```
	karctl release vlan eno1.50
	```

*karctl nic list \[options\]*
	List physical interfaces as they are.

	```
	karctl nic list
	karctl nic list -o wide
	```

*karctl nic show NAME \[options\]*
	Show a physical interface in full.

	```
	karctl nic show eth1 --stats
	```

*karctl nic set NAME \[options\]*
	Set MTU and addresses of a physical interface.

	kar borrows what it sets: \-\-unset gives back the value that was there before\.

	```
	karctl nic set eth1 --mtu 9000
	karctl nic set eth1 --unset mtu
	```

*karctl nic edit NAME \[options\]*
	Edit the settings of a physical interface as a text.

	VISUAL or EDITOR names the editor\. What it changes is shown first; a text that is refused is
	kept\.

	```
	karctl nic edit eth1
	```

*karctl nic delete NAME… \[options\]*
	Give back everything that was set on physical interfaces.

	The interface stays; it gets back what it had before kar set anything\.

	```
	karctl nic delete eth1
	```

*karctl bond list \[options\]*
	List bonds.

	```
	karctl bond list
	karctl bond list --node n1 -o wide
	```

*karctl bond show NAME \[options\]*
	Show a bond in full.

	```
	karctl bond show up0
	```

*karctl bond create NAME \-\-members NIC\|BOND \[options\]*
	Make a bond.

	Addresses and routes that the host has on a member move into the bond, and back when it is deleted\.

	```
	karctl bond create up0 --node n1 --members eth1,eth2
	karctl bond create up0 --node n1,n2 --members eth1,eth2 --mode 802.3ad --hash-policy layer3+4 --lacp-rate fast
	```

*karctl bond set NAME \[options\]*
	Change a bond.

	```
	karctl bond set up0 --members eth1,eth2,eth3
	karctl bond set up0 --mode active-backup
	```

*karctl bond edit NAME \[options\]*
	Edit a bond as a text.

	VISUAL or EDITOR names the editor\. What it changes is shown first; a text that is refused is
	kept\.

	```
	karctl bond edit up0
	```

*karctl bond rename NAME NEW \[options\]*
	Give a bond another name.

	It stays the same object with the same interface, and what names it follows in the same change\.

	```
	karctl bond rename up0 trunk0
	```

*karctl bond delete NAME… \[options\]*
	Delete bonds.

	Its members are given back as they were\.

	```
	karctl bond delete up0
	```

*karctl vlan list \[options\]*
	List VLAN interfaces.

	```
	karctl vlan list
	karctl vlan list --node n1 -o json
	```

*karctl vlan show NAME \[options\]*
	Show a VLAN interface in full.

	```
	karctl vlan show storage
	```

*karctl vlan create NAME \-\-parent NIC\|BOND\|VLAN\|SWITCH \-\-tag N \[options\]*
	Make a VLAN interface.

	```
	karctl vlan create storage --parent eth1 --tag 110 --address 10.0.110.1/24
	karctl vlan create storage --node n1,n2 --parent eth1 --tag 110 --address n1=10.0.110.1/24 --address n2=10.0.110.2/24
	```

*karctl vlan set NAME \[options\]*
	Change a VLAN interface.

	```
	karctl vlan set storage --mtu 9000
	karctl vlan set storage --unset gateway
	```

*karctl vlan edit NAME \[options\]*
	Edit a VLAN interface as a text.

	VISUAL or EDITOR names the editor\. What it changes is shown first; a text that is refused is
	kept\.

	```
	karctl vlan edit storage
	```

*karctl vlan rename NAME NEW \[options\]*
	Give a VLAN interface another name.

	It stays the same object with the same interface, and what names it follows in the same change\.

	```
	karctl vlan rename storage san
	```

*karctl vlan delete NAME… \[options\]*
	Delete VLAN interfaces.

	Warns with the names of the switches, overlays and VMs that lose their uplink\.

	```
	karctl vlan delete storage
	```

*karctl loopback list \[options\]*
	List loopbacks.

	```
	karctl loopback list
	karctl loopback list --node n1 -o json
	```

*karctl loopback show NAME \[options\]*
	Show a loopback in full.

	```
	karctl loopback show ends
	```

*karctl loopback create NAME \[options\]*
	Make a loopback.

	Others reach its addresses by routes, which kar's own can be (karctl route create) or those of a
	routing daemon\. Tunnels stand on it: karctl overlay create blue \-\-node n1,n2 \-\-underlay ends

	```
	karctl loopback create ends --node n1,n2 --address n1=10.255.0.1/32 --address n2=10.255.0.2/32
	```

*karctl loopback set NAME \[options\]*
	Change a loopback.

	```
	karctl loopback set ends --address n1=10.255.0.1/32,2001:db8::1/128
	```

*karctl loopback edit NAME \[options\]*
	Edit a loopback as a text.

	VISUAL or EDITOR names the editor\. What it changes is shown first; a text that is refused is
	kept\.

	```
	karctl loopback edit ends
	```

*karctl loopback rename NAME NEW \[options\]*
	Give a loopback another name.

	It stays the same object with the same interface, and what names it follows in the same change\.

	```
	karctl loopback rename ends vtep
	```

*karctl loopback delete NAME… \[options\]*
	Delete loopbacks.

	Warns with the names of the overlays that lose their ends\.

	```
	karctl loopback delete ends
	```

*karctl overlay list \[options\]*
	List overlays.

	```
	karctl overlay list
	```

*karctl overlay show NAME \[options\]*
	Show an overlay in full.

	```
	karctl overlay show tenant1
	```

*karctl overlay create NAME \[options\]*
	Make an overlay and its switch.

	An end without a node is outside the cluster and known by its address\.

	```
	karctl overlay create tenant1 --vni 5001 --endpoint node=n1,vlan=storage --endpoint address=10.0.110.9
	```

*karctl overlay set NAME \[options\]*
	Change an overlay.

	```
	karctl overlay set tenant1 --mtu 1400
	```

*karctl overlay edit NAME \[options\]*
	Edit an overlay as a text.

	VISUAL or EDITOR names the editor\. What it changes is shown first; a text that is refused is
	kept\.

	```
	karctl overlay edit tenant1
	```

*karctl overlay rename NAME NEW \[options\]*
	Give an overlay and its switch another name.

	It stays the same object with the same interface, and what names it follows in the same change\.

	```
	karctl overlay rename tenant1 red
	```

*karctl overlay delete NAME… \[options\]*
	Delete overlays and their switches.

	```
	karctl overlay delete tenant1
	```

*karctl switch list \[options\]*
	List virtual switches.

	```
	karctl switch list
	karctl switch list -o wide
	```

*karctl switch show NAME \[options\]*
	Show a virtual switch with its ports and MAC table.

	```
	karctl switch show br0
	```

*karctl switch macs \[SWITCH\] \[options\]*
	Show which MAC addresses switches have learned, on all nodes.

	Behind which port of which node each is, and who that is: a guest's own port, the network on the
	uplink, or the node at the other end of a tunnel\. Switches of overlays have tables, too\. Nodes
	that do not answer are named\.

	```
	karctl switch macs
	karctl switch macs lan --node n2
	karctl switch macs --limit 10000 -o json
	```

*karctl switch create NAME \[options\]*
	Make a virtual switch.

	Without an uplink it is an isolated segment\.

	```
	karctl switch create br0 --uplink storage --dry-run
	karctl switch create br0 --uplink storage
	```

*karctl switch set NAME \[options\]*
	Change a virtual switch.

	```
	karctl switch set br0 --stp --stp-priority 4096
	karctl switch set br0 --unset uplink
	```

*karctl switch edit NAME \[options\]*
	Edit a virtual switch as a text.

	VISUAL or EDITOR names the editor\. What it changes is shown first; a text that is refused is
	kept\.

	```
	karctl switch edit lan
	```

*karctl switch rename NAME NEW \[options\]*
	Give a virtual switch another name.

	It stays the same object with the same interface, and what names it follows in the same change\.

	```
	karctl switch rename lan office
	```

*karctl switch delete NAME… \[options\]*
	Delete virtual switches.

	Warns with the names of the VMs that are attached\.

	```
	karctl switch delete br0
	karctl switch delete 'test-*'
	```

*karctl vale list \[options\]*
	List fast switches with labels, rates and totals.

	Fully Connected: it has guest ports and a parent VLAN\. Isolated: guest ports only\. Unused: no
	guest ports\.

	```
	karctl vale list
	karctl vale list --node n2 -o wide
	```

*karctl vale show NAME \[options\]*
	Show a fast switch with its ports.

	```
	karctl vale show fast
	```

*karctl vale stats \[VALE\] \[options\]*
	Show counters and rates of the ports of fast switches.

	RX is what the switch received from the port\. Rates are those of the last second\.

	```
	karctl vale stats
	karctl vale stats fast -o wide
	```

*karctl vale macs \[VALE\] \[options\]*
	Show which MAC addresses fast switches have learned.

	```
	karctl vale macs
	karctl vale macs fast --node n2
	```

*karctl vale create NAME \[options\]*
	Make a fast switch.

	Without a parent VLAN its guests reach only each other\.

	```
	karctl vale create fast
	karctl vale create fast --vlan guests --cpu 1
	```

*karctl vale set NAME \[options\]*
	Change a fast switch.

	```
	karctl vale set fast --vlan guests
	karctl vale set fast --unset vlan
	```

*karctl vale edit NAME \[options\]*
	Edit a fast switch as a text.

	VISUAL or EDITOR names the editor\. What it changes is shown first; a text that is refused is
	kept\.

	```
	karctl vale edit fast
	```

*karctl vale rename NAME NEW \[options\]*
	Give a fast switch another name.

	Its ports follow in the same change; guests on sockets have to reconnect\.

	```
	karctl vale rename fast lane
	```

*karctl vale delete NAME… \[options\]*
	Delete fast switches.

	Warns with the names of the VMs that are attached\.

	```
	karctl vale delete fast
	```

*karctl vale destroy\-unused \[options\]*
	Delete all fast switches that have no guest ports.

	They are shown first\. A vale on several nodes is deleted only if it is unused on all of them,
	and not with \-\-node\.

	```
	karctl vale destroy-unused --dry-run
	karctl vale destroy-unused --node n2
	```

*karctl port list \[options\]*
	List ports.

	```
	karctl port list
	```

*karctl port show NAME \[options\]*
	Show a port in full.

	```
	karctl port show web1
	```

*karctl port create NAME \[options\]*
	Attach a VM or a container to a switch.

	```
	karctl port create web1 --switch br0 --type tap --owner web1
	karctl port create db1 --switch br0 --type veth --vlan 20
	karctl port create vm1 --vale fast --type vhost-user
	```

*karctl port set NAME \[options\]*
	Change a port.

	```
	karctl port set web1 --vlan 30
	```

*karctl port edit NAME \[options\]*
	Edit a port as a text.

	VISUAL or EDITOR names the editor\. What it changes is shown first; a text that is refused is
	kept\.

	```
	karctl port edit web1
	```

*karctl port rename NAME NEW \[options\]*
	Give a port another name.

	It stays the same object with the same interface, and what names it follows in the same change\.

	```
	karctl port rename web1 web2
	```

*karctl port delete NAME… \[options\]*
	Detach and delete ports.

	Several names, and patterns as in 'web\*'; what a pattern fits is shown first\.
	Asks on a terminal, unless \-\-yes is given\.

	```
	karctl port delete web1
	karctl port delete web1 'db*'
	```

*karctl route list \[options\]*
	List routes.

	```
	karctl route list
	karctl route list --node n1 -o json
	```

*karctl route show NAME \[options\]*
	Show a route in full.

	```
	karctl route show spine
	```

*karctl route create NAME \-\-to NETWORK/LENGTH \-\-via ROUTER,ROUTER \[options\]*
	Make a route.

	Several routers share the packets; one whose interface has no link is left out until it has one\.

	```
	karctl route create lab --to 10.20.0.0/16 --via 10.0.1.254
	karctl route create spine --to 10.20.0.0/16 --via 10.0.1.1,10.0.2.1 --metric 100
	karctl route create spine6 --to fd20::/32 --via fe80::1%eth1
	```

*karctl route set NAME \[options\]*
	Change a route.

	```
	karctl route set spine --metric 200
	karctl route set spine --unset table
	```

*karctl route edit NAME \[options\]*
	Edit a route as a text.

	VISUAL or EDITOR names the editor\. What it changes is shown first; a text that is refused is
	kept\.

	```
	karctl route edit spine
	```

*karctl route rename NAME NEW \[options\]*
	Give a route another name.

	It stays the same object\.

	```
	karctl route rename spine fabric
	```

*karctl route delete NAME… \[options\]*
	Delete routes.

	```
	karctl route delete spine
	```

*karctl cluster show \[options\]*
	Show the cluster's settings.

	```
	karctl cluster show
	```

*karctl cluster set \[options\]*
	Change the cluster's settings.

	```
	karctl cluster set --switches-per-node-max 200
	```

*karctl cluster edit \[options\]*
	Edit the cluster's settings as a text.

	```
	karctl cluster edit
	```

*karctl cluster rename NEW \[options\]*
	Give the cluster another name.

	```
	karctl cluster rename production
	```

*karctl node list \[options\]*
	List the members of the cluster.

	```
	karctl node list
	```

*karctl node show NAME \[options\]*
	Show a member in full.

	```
	karctl node show n1
	```

*karctl node set NAME \[options\]*
	Set labels, roles and the management interface of a member.

	```
	karctl node set n1 --label rack=a --role uplink=eno1
	```

*karctl node edit NAME \[options\]*
	Edit labels, roles and management interface of a member as a text.

	VISUAL or EDITOR names the editor\. What it changes is shown first; a text that is refused is
	kept\.

	```
	karctl node edit n1
	```

*karctl node rename NAME NEW \[options\]*
	Give a member another name, in all that names it.

	```
	karctl node rename n3 db1
	```

*karctl node label NAME LABEL=VALUE… \[options\]*
	Set or take away labels of a member.

	The same as node set \-\-label; an empty value takes a label away\.

	```
	karctl node label n1 rack=a tier=db
	karctl node label n1 rack=
	```

*karctl node replace OLD \[NEW\] \[options\]*
	Let a new host take the place of one that is gone.

	The new host joins under a name of its own\. Then it gets the other one's name, labels and
	roles, and all objects that name it: VLANs, switches, ports, ends of tunnels\. What would
	be done is shown first\. Without NEW it is this node\. The old one is locked out, and must be
	switched off: its host would go on with the same addresses\.

	```
	karctl node replace n3 --dry-run
	karctl node replace n3 -m 'new mainboard'
	```

*karctl node pause \[NAME\] \[options\]*
	Leave a member's kernel as it is for a while.

	For work by hand: kard shows drift there and does not repair it, and changes are kept and
	wait\. It ends by itself, also when the host is started anew; not when kard is\.
	Without a name it is this node\.

	```
	karctl node pause n2 --for 30m -m 'new cables'
	karctl node pause
	```

*karctl node resume \[NAME\] \[options\]*
	End a pause now.

	What waits is applied and drift is repaired; \-\-dry\-run shows it before\.

	```
	karctl node resume n2 --dry-run
	karctl node resume n2
	```

*karctl node retry \[NAME\] \[options\]*
	Apply the changes again that a member has rolled back.

	A node rolls back a change that cuts it off, and keeps the previous configuration until the
	object is edited or this command is run\. The new attempt is checked too, unless \-\-force is
	given\. Without a name it is this node\.

	```
	karctl node retry n2
	karctl node retry n2 --force
	```

*karctl node remove NAME… \[options\]*
	Take a member out of the cluster, also one that is lost.

	It is locked out at once\. What stood on it alone is deleted, lists of nodes lose it; its
	host's network stays as it is\. Its name and what it held are free again\.
	Asks on a terminal\. Without one, a reachable node with guests needs \-\-yes or \-\-force\.

	```
	karctl node remove n3 -m 'burnt'
	karctl node remove n3 --dry-run
	karctl node remove n3 --with-admitted -m 'somebody else had its key'
	karctl node remove n1 n3 --lost --force
	```

*karctl drift \[options\]*
	Show where somebody changed the kernel behind kar's back.

	Standing differences and those repaired lately\. Ends with 1 when one stands\.

	```
	karctl drift
	```

*karctl history \[COMMAND\] \[options\]*
	Show who changed what, when, on which node and why.

	```
	karctl history --limit 10
	karctl history --kind vlan --name storage
	```

*karctl history show CHANGE \[options\]*
	Show one change in full, with its signature.

	```
	karctl history show 7f3a12c0
	```

*karctl history diff FROM \[TO\] \[options\]*
	Show what differs between two moments.

	Without the second change: between the first and now\. Ends with 1 when something differs\.

	```
	karctl history diff 7f3a12c0
	karctl history diff 7f3a12c0 91bb0d2e
	```

*karctl undo CHANGE \[options\]*
	Take one change back.

	What it set becomes what it was before, as a new change; what others set since stays\.
	Refused when something that it set was set anew since, unless \-\-force\.

	```
	karctl undo 7f3a12c0 -m 'wrong parent'
	```

*karctl export \[KIND\]… \[options\]*
	Print objects as documents that apply takes.

	All of them, or those of the kinds named; in the order of kind and name, so that two
	exports can be compared\. Without cluster and node it fits another cluster\.

	```
	karctl export > net.yaml
	karctl export vlan switch
	karctl export --at 7f3a12c0
	```

*karctl watch \[options\]*
	Show changes, states, drift and links as they happen.

	```
	karctl watch
	karctl watch --kind vlan -o json
	```

*karctl top \[KIND\] \[NAME\] \[options\]*
	Show the busiest interfaces, switches and VMs of the cluster.

	On a terminal it is drawn anew every 2 s\. KIND may also be tunnel, the VXLAN device of an
	overlay\. A port receives what its VM receives, and a switch what its ports receive\.

	```
	karctl top
	karctl top port --limit 5
	karctl top node
	karctl top overlay --sum
	```

*karctl traffic KIND \[NAME\] \[options\]*
	Show the traffic of the last hour.

	In steps of a minute; of 10 s for the last 5 minutes\. Without \-\-node it is summed over all
	nodes\. KIND is as for top\.

	```
	karctl traffic vlan storage
	karctl traffic nic eth1 --node n2 --last 5m
	karctl traffic node n1
	```

*karctl metrics \[options\]*
	Print this node's metrics as Prometheus reads them.

	```
	karctl metrics
	karctl metrics --openmetrics
	```

*karctl conflicts \[COMMAND\] \[options\]*
	Show edits that were made at once, claims that were lost, what a node left over.

	Each with the command that settles it\. Edits that wait for the ledger are shown, too\.
	Ends with 1 when there is something to settle\.

	```
	karctl conflicts
	```

*karctl conflicts settle KIND NAME \[options\]*
	Keep what is in force of edits that were made at once, or take another of them.

	Makes one edit that knows them all\. Every one of them stays in the history\.

	```
	karctl conflicts settle vlan storage
	karctl conflicts settle vlan storage --take 91bb0d2e
	```

*karctl web \[COMMAND\] \[options\]*
	Print and open a one\-time link to this node's web page.

	The link signs one browser in for 12 hours, with your name and your rights\. On a
	terminal it is opened by the program in BROWSER, or on a desktop by xdg\-open\.

	```
	karctl web
	karctl web --read-only --no-open
	```

*karctl web revoke \[options\]*
	Sign out every browser on this node, and cancel unused links.

	```
	karctl web revoke
	```

*karctl doctor \[options\]*
	Check this node: kernel, store, rights, neighbours of kar.

	Ends with 1 when a check fails\. Each finding comes with what to do\.

	```
	karctl doctor
	```

*karctl why WHAT \[options\]*
	Follow the way to an address, a guest or an object, and say where it breaks.

	WHAT is a MAC or IP address, a VNI, or the name of an object, an interface, a guest or a node;
	also NODE/NAME\. From what has it through port, switch, tunnel and VLAN to the wire, then from
	there to the switches of other nodes: what is asked for, what the forwarding tables know, and
	whether it works\. Ends with 1 where the way breaks\.

	```
	karctl why 52:54:00:12:34:56
	karctl why 10.0.110.2
	karctl why web1
	```

*karctl ping \[ADDRESS\] \[options\]*
	Ping a gateway or any address, from an interface of any node.

	Without ADDRESS: the gateway\. Ends with 1 when no reply came\.

	```
	karctl ping --from n2/storage
	karctl ping fd00::1 --node n2 --count 20
	```

*karctl explain \[KIND\[\.FIELD\]\] \[options\]*
	Explain a kind of object or one of its fields.

	```
	karctl explain
	karctl explain vlan
	karctl explain vlan.tag
	```

*karctl version \[options\]*
	Show the versions of karctl and of the agent.

	```
	karctl version
	```

*karctl completion SHELL*
	Print the completion script of a shell.

	```
	source <(karctl completion bash)
	karctl completion zsh > ~/.zsh/completion/_karctl
	```

*karctl help \[COMMAND\]…*
	Show the help of a command.

	```
	karctl help vlan create
	```

# OPTIONS

*\-f*, *\-\-file* _FILE_
	YAML or JSON, or a directory of them; \- is standard input; may be repeated, and \-f left out.

*\-\-prune*
	Delete what the same files asked for before and no longer name; it is shown first, and the port of a running guest needs confirmation.

*\-\-label* _NAME_
	What the documents belong to for \-\-prune, whatever file they come from (default: the file or directory on this host).

*\-\-node* _NODE_
	List only what is on this node.

*\-\-node* _NODE_
	The node that has it alone (also: NODE/NAME); needed where several have one of that name; of interfaces it is this node otherwise.

*\-\-node* _NODE_
	Where it shall be: a node, n1,n2, all, or labels as in rack=a (default: this node).

*\-\-nodes* _NODES_
	Where it shall be from now on: n1,n2, all, or labels as in rack=a.

*\-\-unset* _FIELD_
	Take a field's value away, so that its default holds; may be repeated.

*\-\-stats*
	With packets, bytes, errors and drops.

*\-\-at* _CHANGE_
	As it was right after this change.

*\-\-limit* _N_
	At most the last N.

*\-\-limit* _N_
	At most N addresses, up to 10000 (default: 1000).

*\-\-limit* _N_
	The busiest N, up to 10000 (default: 20).

*\-\-sum*
	One row for each name, summed over the nodes.

*\-\-last* _TIME_
	How far back: 5m, 1h (default, and the most).

*\-\-openmetrics*
	In the OpenMetrics format.

*\-\-kind* _KIND_
	Only this kind of object.

*\-\-name* _NAME_
	Only the object of this name.

*\-\-cluster* _NAME_
	The cluster's name (default: kar).

*\-\-node* _NAME_
	This node's name (default: the host's).

*\-\-name* _NAME_
	This node's name in the cluster (default: the host's).

*\-\-expires* _TIME_
	How long the token is good for: 24h (default), 30m.

*\-\-node* _NODE_
	The node that made the token (default: this one).

*\-\-node* _NODE_
	Ask this node (default: this one).

*\-\-for* _TIME_
	How long: 1h (default), 30m; at most 7 days (168h).

*\-\-from* _NAME_
	Interface or object to send from; also NODE/NAME (default: as routes lead).

*\-c*, *\-\-count* _N_
	How many requests: 5 (default), up to 100.

*\-\-interval* _TIME_
	Between two requests: 200ms (default), 10ms to 1s.

*\-\-size* _BYTES_
	Of each IP packet, as in an MTU: 80 to 65535; it is not fragmented.

*\-\-read\-only*
	The link's user may look, not change.

*\-\-no\-open*
	Only print the link.

*\-\-take\-over*
	Apply the documents, and make the host's network manager leave the interfaces alone.

*\-\-keep\-objects*
	Do not delete the imported objects: both programs configure the interfaces.

*\-\-dry\-run*
	Show the plan and change nothing.

*\-m*, *\-\-message* _TEXT_
	Why; kept in the history.

*\-y*, *\-\-yes*
	Accept warnings and risks without asking.

*\-\-force*
	Do also what is refused for good reasons, unless it is impossible.

*\-\-provisional*
	Do not wait for names and VNIs to be granted; may end conflicted, and is taken down then.

*\-\-confirm* _TIME_
	Put the change back unless karctl confirm follows within this time: 60s, 5m.

*\-\-prolong* _TIME_
	Let it wait so much longer instead.

*\-\-put\-back*
	Put the old state back now instead.

*\-\-take* _CHANGE_
	What this change made of it, instead of what is in force.

*\-\-with\-admitted*
	And every node that it let in, and those that they did.

*\-\-lost*
	Go on although most of the nodes that decide are gone for good.

*\-\-no\-wait*
	End as soon as the change is durable, before the nodes have applied it.

*\-\-timeout* _TIME_
	How long to wait for the nodes: 30s (default), 2m, 500ms.

*\-o*, *\-\-output* _FORMAT_
	Table, wide, json, yaml or name.

*\-w*, *\-\-watch*
	Show it again whenever it changes.

*\-\-version*
	Show karctl's version.

*\-\-color* _WHEN_
	Auto, always or never; NO\_COLOR in the environment means never.

*\-\-socket* _PATH_
	Speak to the agent that listens there (default: KARD\_SOCKET, else KARD\_ROOT/run/kard/kard\.sock).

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
:  a difference was found (*diff*, *history diff*, *drift*), a problem was found (*status*, *doctor*, *conflicts*), or a node could not apply a change (blocked, failed, rolled-back)
|  2
:  usage error
|  3
:  rejected by validation, or not confirmed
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

*kard*(8), *kard.yaml*(5)
