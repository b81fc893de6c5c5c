// The MAC addresses that a switch has learned, with the node and port where each lives.
import { useQuery } from "../live/query";
import { count, someOf } from "../model/format";
import type { Item } from "../model/network";
import { Callout } from "../ui/Callout";
import { downloadCsv } from "../ui/download";
import { SmallTable } from "../ui/Facts";

interface Macs {
  total: number;
  macs: { mac: string; node: string; port: string; behind?: string; ips?: string[] }[];
  silent?: { node: string }[];
}

const HEADS = ["MAC", "Node", "Port"];
const ROWS_MAX = 100;

export function MacTable({ item, node }: { item: Item; node?: string }) {
  const { data, problem } = useQuery<Macs>(
    item.kind === "vale" ? "vale.macs" : "switch.macs",
    { name: item.name, node },
    { everyMs: 10_000 },
  );
  if (!data) return <Callout problem={problem} />;
  const hasIps = data.macs.some((entry) => entry.ips);
  const heads = hasIps ? [...HEADS, "IP"] : HEADS;
  const rows = data.macs.map((entry) => [
    entry.mac,
    entry.node,
    entry.behind ? `to ${entry.behind}` : entry.port,
    ...(hasIps ? [entry.ips?.join(" ") ?? ""] : []),
  ]);
  return (
    <>
      <div class="buttons mute">
        <span class="grow">
          {data.total > ROWS_MAX && `${ROWS_MAX} of `}
          {count(data.total, "entry", "entries")}
          {data.silent?.[0] && `, no response from ${someOf(data.silent.map((silent) => silent.node))}`}
        </span>
        <button class="btn sm" onClick={() => downloadCsv(`${item.name}-macs`, [heads, ...rows])}>
          Export {rows.length} as CSV
        </button>
      </div>
      <SmallTable heads={heads} rows={rows.slice(0, ROWS_MAX)} />
    </>
  );
}
