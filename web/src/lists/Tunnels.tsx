// Tunnels: one row for each overlay.
import type { LiveObject } from "../api/readings";
import { isLarge } from "../live/cluster";
import { useQuery } from "../live/query";
import { roundTrip, UNKNOWN } from "../model/format";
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

export function Tunnels() {
  // What this node measures. In a large cluster it is an end of few overlays; the details ask any node.
  const { data } = useQuery<{ objects: LiveObject[] }>(
    "object.list",
    isLarge.value ? undefined : { kind: "overlay" },
    { on: ["object"], everyMs: 10_000 },
  );
  const liveOf = (item: Item) => Object.values(data?.objects.find(({ id }) => id === item.id)?.live ?? {})[0];
  const slowest = (item: Item) =>
    liveOf(item)
      ?.ends?.flatMap((end) => end.rtt_us ?? [])
      .sort((a, b) => b - a)[0];
  const measured = [
    numberColumn("Round trip", 92, 3, (item) => roundTrip(slowest(item))),
    numberColumn("MTU", 64, 5, (item) => liveOf(item)?.mtu ?? UNKNOWN),
  ];
  const columns = [
    stateColumn,
    numberColumn("VNI", 80, 1, (item) => item.vni),
    textColumn("Over", 96, 2, carriersOf),
    { ...nodesColumn, title: "Between" },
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
