// Who sends and receives: the nodes of a small cluster, and the busiest VMs.
import { useState } from "preact/hooks";
import type { Rates } from "../api/readings";
import { topologyLink } from "../frame/selection";
import { network, nodes } from "../live/cluster";
import { useQuery } from "../live/query";
import { bothWays, rateKey } from "../live/rates";
import { age, UNKNOWN } from "../model/format";
import { nodeItem, type Item } from "../model/network";
import { Icon } from "../ui/Icon";
import { ItemState } from "../ui/ItemState";
import { Name } from "../ui/Name";
import { Panel } from "../ui/Panel";
import { Rate, Sparkline } from "../ui/Rate";

const trafficHeads = (span: string) => (
  <>
    <th class="p2 wide">{span}</th>
    <th class="num">Received</th>
    <th class="num">Sent</th>
  </>
);

const trafficCells = (item: Item) => (
  <>
    <td class="p2">
      <Sparkline of={rateKey(item)} hour={item.kind === "node"} />
    </td>
    <td class="num">
      <Rate of={rateKey(item)} field="rx_bps" />
    </td>
    <td class="num">
      <Rate of={rateKey(item)} field="tx_bps" />
    </td>
  </>
);

function nameCell(item: Item) {
  const name = item.vm ?? item.name;
  return (
    <td>
      <a class="name" aria-label={name} href={topologyLink(item)}>
        <Icon name={item.kind} />
        <Name of={name} />
      </a>
    </td>
  );
}

export function NodeTable() {
  return (
    <Panel
      title="Nodes"
      note={<span class="hide-s">Traffic of the last hour: blue is received, grey is sent</span>}
    >
      <table class="list traffic of-nodes">
        <thead>
          <tr>
            <th>Node</th>
            <th>State</th>
            <th class="p3">Last seen</th>
            {trafficHeads("Last hour")}
          </tr>
        </thead>
        <tbody>
          {nodes.value.map(({ name, self, heard_ms }) => {
            const item = nodeItem(name);
            return (
              <tr key={name}>
                {nameCell(item)}
                <td>
                  <ItemState item={item} />
                </td>
                <td class="p3 mute">
                  {self
                    ? "this node"
                    : heard_ms === undefined
                      ? UNKNOWN
                      : heard_ms < 1000
                        ? "just now"
                        : `${age(heard_ms)} ago`}
                </td>
                {trafficCells(item)}
              </tr>
            );
          })}
        </tbody>
      </table>
    </Panel>
  );
}

export function BusiestVms() {
  const latest =
    useQuery<Rates>("rates", { of: ["port/*@*"], limit: 5 }, { everyMs: 10_000 }).data?.rows.filter(
      bothWays,
    ) ?? [];
  const [shown, show] = useState(latest);
  const ports = shown.flatMap((row) => network.value.find(row.name!, row.node!) ?? []);
  const changed = latest.some((row, i) => row.key !== shown[i]?.key);
  if (changed && !ports.length) show(latest);
  return ports.length ? (
    <Panel
      title="Busiest VMs"
      action={
        changed && (
          <button class="btn sm quiet" onClick={() => show(latest)}>
            Order has changed: sort again
          </button>
        )
      }
    >
      <table class="list traffic">
        <thead>
          <tr>
            <th>VM</th>
            <th class="p2">Node</th>
            <th class="p3">Switch</th>
            {trafficHeads("Last 5 min")}
          </tr>
        </thead>
        <tbody>
          {ports.map((port) => (
            <tr key={port.id}>
              {nameCell(port)}
              <td class="p2 mute">{port.node}</td>
              <td class="p3 mute" title={port.carriers?.join()}>
                {port.carriers}
              </td>
              {trafficCells(port)}
            </tr>
          ))}
        </tbody>
      </table>
    </Panel>
  ) : null;
}
