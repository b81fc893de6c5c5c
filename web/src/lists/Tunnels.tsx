// Tunnels: one row for each overlay.
import type { LiveObject } from "../api/readings";
import { isLarge } from "../live/cluster";
import { useQuery } from "../live/query";
import { percent, roundTrip, UNKNOWN } from "../model/format";
import type { Item } from "../model/network";
import {
  carriersOf,
  nodesColumn,
  numberColumn,
  projectColumns,
  stateColumn,
  textColumn,
  trafficColumns,
} from "../table/columns";
import { List } from "../table/List";

export function Tunnels() {
  // The worst that any end measures. In a large cluster only the details ask the nodes.
  const { data } = useQuery<{ objects: LiveObject[] }>(
    "object.list",
    isLarge.value ? undefined : { kind: "overlay", everywhere: true },
    { on: ["object"], everyMs: 10_000 },
  );
  const livesOf = (item: Item) => Object.values(data?.objects.find(({ id }) => id === item.id)?.live ?? {});
  const worst = (item: Item, measure: "rtt_us" | "loss_percent") =>
    livesOf(item)
      .flatMap((live) => live.ends ?? [])
      .flatMap((end) => end[measure] ?? [])
      .sort((a, b) => b - a)[0];
  const measured = [
    numberColumn("Round trip", 92, 3, (item) => roundTrip(worst(item, "rtt_us"))),
    numberColumn("Loss", 60, 2, (item) => percent(worst(item, "loss_percent"))),
    numberColumn("MTU", 64, 5, (item) => livesOf(item)[0]?.mtu ?? UNKNOWN),
  ];
  const columns = [
    stateColumn,
    ...projectColumns(),
    numberColumn("VNI", 80, 1, (item) => item.vni),
    textColumn("Underlay", 88, 2, carriersOf),
    { ...nodesColumn, width: 104 },
    ...(isLarge.value ? [] : measured),
    ...trafficColumns("tunnel"),
  ];
  return (
    <List
      title="Tunnels"
      noun="Overlay"
      hint="Name, VNI, node, address"
      kinds={["overlay"]}
      columns={columns}
    />
  );
}
