// The first-run guide: ways to a first guest network, each a short series of forms.
import type { Spec } from "../api/types";
import { newDoc } from "./add";
import { begin } from "./Begin";
import { addToDraft, reveal, updateDraft } from "./draft";
import { toYaml } from "./yaml";

type Step = [kind: string, preset: Spec, explanation: string];

const port = (
  on: string,
  advice = "Remove this step if your hypervisor attaches its guests to the switch.",
): Step => [
  "port",
  { name: "vm1", spec: { switch: on } },
  `A port connects one guest: a TAP for a VM, a veth for a container. ${advice}`,
];

interface Guide {
  title: string;
  note: string;
  button: string;
  steps: Step[];
}

export const TENANT_GUIDE: Guide = {
  title: "Guests of a tenant",
  note: "A router gives the guests of its overlays IP addresses, DNS names, a gateway and access to the outside.",
  button: "Use a router",
  steps: [
    [
      "router",
      { name: "tenant1", spec: { exit: "host", host_networks: "block" } },
      "Name the tenant. With the exit “host”, its guests reach the outside through their own node, with NAT.",
    ],
    [
      "overlay",
      { name: "net1", spec: { underlay: "", router: "tenant1" } },
      "Choose an underlay interface on which the nodes have IP addresses and reach each other. The subnets are chosen automatically unless you enter them.",
    ],
    port(
      "net1",
      "Only a guest with a port gets an address. If your hypervisor creates the interface, enter its name, the type “existing” and the guest’s MAC address.",
    ),
  ],
};

export const GUIDES: Guide[] = [
  {
    title: "Guests on a VLAN",
    note: "The physical switch delivers a tagged VLAN to the nodes.",
    button: "Use a VLAN",
    steps: [
      [
        "vlan",
        { name: "guests" },
        "Choose the NIC and the tag of the guests' VLAN. The hosts need no IP address on it.",
      ],
      [
        "switch",
        { name: "lan", spec: { uplink: "guests" } },
        "Guests connect to this switch, and reach the VLAN through its uplink.",
      ],
      port("lan"),
    ],
  },
  {
    title: "Guests on a NIC's network",
    note: "Guests share the untagged network of a NIC, as with vmbr0 on Proxmox VE.",
    button: "Use a NIC",
    steps: [
      [
        "switch",
        { name: "vmbr0", spec: { uplink: "" } },
        "Choose the NIC as the uplink. If it has IP addresses, they move to the switch.",
      ],
      port("vmbr0"),
    ],
  },
  {
    title: "Guests on a private overlay",
    note: "VXLAN tunnels connect the guests of all nodes. The physical switch needs no configuration.",
    button: "Use an overlay",
    steps: [
      [
        "overlay",
        { name: "private", spec: { underlay: "" } },
        "Choose an underlay interface on which the nodes have IP addresses and reach each other.",
      ],
      port("private"),
    ],
  },
  TENANT_GUIDE,
];

export const openGuide = (steps: Step[]) =>
  begin(async () => {
    updateDraft({ guide: Object.fromEntries(steps.map(([kind, , text]) => [kind, text])) });
    reveal(`/docs/${await addToDraft(toYaml(...steps.map(([kind, preset]) => newDoc(kind, preset))))}`);
  });
