// The traffic of the last hour, and the counters.
import { useState } from "preact/hooks";
import type { Counters, Nic, Rates } from "../api/readings";
import { view } from "../frame/router";
import { seesHosts } from "../live/cluster";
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

function Traffic({ item, chosen }: Subject) {
  const key = rateKey(
    item,
    chosen,
    view.value === "tunnels" && item.kind === "overlay" ? "tunnel" : item.kind,
  );
  const [seconds, setSeconds] = useState(3600);
  const [packets, setPackets] = useState(false);
  const traffic = useQuery<Rates>(
    "rates",
    { of: [key], history_s: seconds, detail: packets },
    { everyMs: ratePeriodMs.value },
  );
  return (
    <>
      <Callout problem={traffic.problem} warning />
      <section>
        <Legend of={key} />
        <Chart key={packets} rates={traffic.data} packets={packets} />
        <div class="buttons">
          <select
            class="pill"
            aria-label="Time range"
            value={seconds}
            onChange={(event) => setSeconds(+event.currentTarget.value)}
          >
            <option value={3600}>Last hour</option>
            <option value={300}>Last 5 min</option>
          </select>
          <select
            class="pill"
            aria-label="Unit"
            onChange={(event) => setPackets(event.currentTarget.selectedIndex > 0)}
          >
            <option>Bits/s</option>
            <option>Packets/s</option>
          </select>
        </div>
      </section>
    </>
  );
}

export function StatsTab(subject: Subject) {
  const { item, node, live } = subject;
  const nic = useQuery<Nic>(
    "nic.show",
    item.kind === "nic" ? { name: item.name, node, stats: true } : undefined,
    { everyMs: ratePeriodMs.value },
  );
  const stats = item.kind === "nic" ? nic.data?.stats : live?.stats;
  return (
    <>
      <Callout problem={nic.problem} warning />
      {seesHosts.value && <Traffic {...subject} />}
      {stats && (
        <section class="counters">
          <h3>Counters on {node}</h3>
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
