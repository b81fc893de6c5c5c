// Switches: the kernel's, those of overlays, and VALE with its labels and totals.
import type { Inventory } from "../api/readings";
import { openDelete } from "../change/open";
import { refOf } from "../details/actions";
import { isLarge, network } from "../live/cluster";
import { canWrite } from "../live/connection";
import { useQuery } from "../live/query";
import { labelsOf, subnetsOf } from "../model/describe";
import { count, joined, plain } from "../model/format";
import type { Item } from "../model/network";
import {
  carriersOf,
  nodesColumn,
  numberColumn,
  stateColumn,
  textColumn,
  trafficColumns,
} from "../table/columns";
import { List } from "../table/List";
import type { Groups } from "../table/Table";

function ValeHead() {
  const totals = useQuery<{ totals: Record<"vales" | "active" | "ports" | "taps", number> }>(
    "vale.list",
    {},
    { on: ["change"], everyMs: isLarge.value ? 60_000 : 10_000 },
  ).data?.totals;
  const unused = network.value.ofKind("vale").filter((vale) => labelsOf(vale).join() === "Unused");
  return (
    <>
      <b>Fast (VALE)</b>
      <span class="grow">
        For VMs with heavy traffic
        {totals &&
          `. All nodes: ${totals.active} of ${totals.vales} active, ${count(totals.ports, "port")}, ${count(totals.taps, "TAP")}`}
      </span>
      {unused.length > 0 && (
        <button class="btn sm" disabled={!canWrite.value} onClick={() => openDelete(unused.map(refOf))}>
          Delete {unused.length} unused…
        </button>
      )}
    </>
  );
}

const groups: Groups = {
  keyOf: (item) => (item.kind === "vale" ? "vale" : "switch"),
  Head: ({ name }) =>
    name === "vale" ? (
      <ValeHead />
    ) : (
      <>
        <b>Virtual</b>
        <span class="grow">Linux bridges that connect VMs to each other and to the uplink</span>
      </>
    ),
};

const tunnelsOf = ({ spec }: Item) =>
  spec.encapsulation === "geneve" ? "Geneve" : spec.encapsulation === "gretap" ? "GRE" : "VXLAN";

const uplinkOf = (item: Item) =>
  item.kind === "overlay"
    ? `${tunnelsOf(item)} tunnels`
    : carriersOf(item) || (item.spec.nat ? "NAT" : "none");

const guestAddressesOf = (item: Item) => subnetsOf(item) || plain(item.spec.dhcp_range);

export function Switches() {
  const tables = useQuery<Inventory>("inventory", { parts: ["switches"] }, { everyMs: 30_000 }).data
    ?.switches;
  function learned({ name, spec, interface: link }: Item) {
    const macs = tables?.find((table) => table.name === name || table.name === link)?.macs;
    return macs !== undefined && spec.mac_table_max ? `${macs} of ${plain(spec.mac_table_max)}` : macs;
  }
  const columns = [
    stateColumn,
    textColumn("Uplink", 120, 1, uplinkOf),
    ...(network.value.ofKind("vale")[0]
      ? [textColumn("Usage", 176, 3, (item) => joined(labelsOf(item)))]
      : []),
    ...(network.value.ofKind("switch").some(guestAddressesOf)
      ? [textColumn("Guest addresses", 160, 3, guestAddressesOf)]
      : []),
    nodesColumn,
    numberColumn("Ports", 64, 2, (item) => network.value.portsOf(item).length),
    // Older kernels do not count what a bridge has learned.
    ...(tables?.length ? [numberColumn("MAC entries", 96, 5, learned)] : []),
    ...trafficColumns(),
  ];
  return (
    <List
      title="Switches"
      noun="Switch"
      hint="Name, VM, MAC, node"
      kinds={["switch", "overlay", "vale"]}
      creates={["switch", "vale"]}
      columns={columns}
      groups={groups}
      tagsOf={labelsOf}
    />
  );
}
