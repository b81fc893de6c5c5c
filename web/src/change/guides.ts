// The guides: ways to a guest network, each a short series of forms. Pure.
import type { Spec } from "../api/types";
import { freeLink, underlay, unusedName, unusedTag, vlanParent, type Surroundings } from "./proposals";

export interface Step {
  kind: string;
  /** The name of the first such object. Later ones are numbered. */
  name: string;
  /** The object is proposed for this node only. */
  isLocal?: boolean;
  /** `previous` is the name of the previous step's object. */
  spec: (around: Surroundings, previous: string) => Spec;
  explanation: string;
}

export interface Guide {
  title: string;
  note: string;
  button: string;
  steps: Step[];
}

const FIRST_TAG = 100;

const port = (advice = "Remove this step if your hypervisor attaches its guests to the switch."): Step => ({
  kind: "port",
  name: "vm1",
  spec: (_, previous) => ({ switch: previous }),
  explanation: `A port connects one guest: a TAP for a VM, a veth for a container. ${advice}`,
});

const UNDERLAY = "The nodes must have IP addresses on the underlay, and reach each other there.";

export const TENANT_GUIDE: Guide = {
  title: "Guests of a tenant",
  note: "A router gives the guests of its overlays IP addresses, DNS names, a gateway and access to the outside.",
  button: "Use a router",
  steps: [
    {
      kind: "router",
      name: "tenant1",
      spec: () => ({ exit: "host" }),
      explanation:
        "Name the tenant. With the exit “host”, its guests reach the outside through their own node, with NAT.",
    },
    {
      kind: "overlay",
      name: "net1",
      spec: (around, router) => ({ ...underlay(around), router }),
      explanation: `${UNDERLAY} Unused subnets are chosen automatically unless you enter them.`,
    },
    port(
      "Only a guest with a port gets an address. If your hypervisor creates the interface, enter its name, the type “existing” and the guest’s MAC address.",
    ),
  ],
};

export const PROJECT_GUIDE: Guide = {
  ...TENANT_GUIDE,
  button: "Create a network",
  steps: [
    {
      kind: "router",
      name: "main",
      spec: () => ({}),
      explanation: "The router connects its overlays to each other, and through its exit to the outside.",
    },
    {
      kind: "overlay",
      name: "net1",
      spec: (_, router) => ({ router }),
      explanation:
        "An overlay is a network for guests on any node. Unused subnets are chosen automatically unless you enter them.",
    },
    port("Only a guest with a port gets an address."),
  ],
};

export const NAT_GUIDE: Guide = {
  title: "A guest network with NAT",
  note: "VMs and containers get an address, each other's names and access to the outside. One host is enough.",
  button: "Use NAT",
  steps: [
    {
      kind: "switch",
      name: "guests",
      isLocal: true,
      spec: () => ({ nat: true }),
      explanation:
        "The host is the gateway, DHCP server and name server of this switch, which needs no uplink. Unused subnets are chosen automatically unless you enter one.",
    },
  ],
};

export const GUIDES: Guide[] = [
  NAT_GUIDE,
  {
    title: "Guests on a VLAN",
    note: "The physical switch delivers a tagged VLAN to the nodes.",
    button: "Use a VLAN",
    steps: [
      {
        kind: "vlan",
        name: "guests",
        spec: (around) => ({ parent: vlanParent(around), tag: unusedTag(FIRST_TAG, around) ?? "" }),
        explanation:
          "The physical switch must deliver this tag to the parent interface, so check both. The hosts need no IP address on the VLAN.",
      },
      {
        kind: "switch",
        name: "lan",
        spec: (_, uplink) => ({ uplink }),
        explanation: "Guests connect to this switch, and reach the VLAN through its uplink.",
      },
      port(),
    ],
  },
  {
    title: "Guests on a NIC's network",
    note: "Guests share the untagged network of a NIC, as with vmbr0 on Proxmox VE.",
    button: "Use a NIC",
    steps: [
      {
        kind: "switch",
        name: "vmbr0",
        spec: (around) => ({ uplink: freeLink(around) }),
        explanation:
          "The uplink is the NIC that leads to the guests' network. If it has IP addresses, they move to the switch.",
      },
      port(),
    ],
  },
  {
    title: "Guests on a private overlay",
    note: "VXLAN tunnels connect the guests of all nodes. The physical switch needs no configuration.",
    button: "Use an overlay",
    steps: [{ kind: "overlay", name: "private", spec: underlay, explanation: UNDERLAY }, port()],
  },
  TENANT_GUIDE,
];

/** The name and the spec that each step proposes. */
export function proposalsOf(steps: Step[], around: Surroundings) {
  const names = steps.map(({ name }) => unusedName(name, around));
  return steps.map(({ spec }, i) => ({ name: names[i]!, spec: spec(around, names[i - 1] ?? "") }));
}
