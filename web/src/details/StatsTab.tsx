// The traffic of the last hour, and the counters.
import type { Counters, Nic, Rates } from "../api/readings";
import { view } from "../frame/router";
import { useQuery } from "../live/query";
import { rateKey, ratePeriodMs } from "../live/rates";
import { quantity, UNKNOWN } from "../model/format";
import { Callout } from "../ui/Callout";
import { SmallTable } from "../ui/Facts";
import { Legend } from "../ui/Rate";
import { Chart } from "./Chart";
import type { Subject } from "./subject";

const COUNTERS = ["packets", "bytes", "errors", "dropped"] as const;

function CounterTable({ title, stats }: { title: string; stats?: Counters }) {
  const rows =
    stats &&
    COUNTERS.map((name) => [
      name,
      ...[stats[`rx_${name}`], stats[`tx_${name}`]].map((n) =>
        name === "bytes" ? quantity(n, "B") : (n?.toLocaleString("en") ?? UNKNOWN),
      ),
    ]);
  return <SmallTable heads={[title, "Received", "Sent"]} rows={rows} />;
}

export function StatsTab({ item, chosen, node, live }: Subject) {
  const key = rateKey(
    item,
    chosen,
    view.value === "tunnels" && item.kind === "overlay" ? "tunnel" : item.kind,
  );
  const hour = useQuery<Rates>("rates", { of: [key], history_s: 3600 }, { everyMs: ratePeriodMs.value });
  const nic = useQuery<Nic>(
    "nic.show",
    item.kind === "nic" ? { name: item.name, node, stats: true } : undefined,
    { everyMs: ratePeriodMs.value },
  );
  const stats = item.kind === "nic" ? nic.data?.stats : live?.stats;
  return (
    <>
      <Callout problem={nic.problem ?? hour.problem} warning />
      <section>
        <Legend of={key} />
        <Chart rates={hour.data} />
      </section>
      {stats && (
        <section class="counters">
          <h3>Counters, as {node} sees them</h3>
          <CounterTable title={item.name} stats={stats} />
          <CounterTable title="Tunnel" stats={live?.device?.stats} />
          {live?.attached?.map((port) => (
            <CounterTable title={`Port ${port.name}`} stats={port.stats} />
          ))}
        </section>
      )}
    </>
  );
}
