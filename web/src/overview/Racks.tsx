// Many nodes: one field for each, grouped by a label.
import { computed } from "@preact/signals";
import { params, setParams } from "../frame/router";
import { topologyLink } from "../frame/selection";
import { health, nodes } from "../live/cluster";
import { bothWays, current } from "../live/rates";
import { quantity, someOf } from "../model/format";
import { nodeItem } from "../model/network";
import { toneOf } from "../model/states";
import { racksOf, type Rack } from "../topology/columns";
import { moveFocus } from "../ui/arrows";
import { Panel } from "../ui/Panel";
import { Shape } from "../ui/State";

const labels = computed(() =>
  [...new Set(nodes.value.flatMap((node) => Object.keys(node.labels ?? {})))].sort(),
);
const groupLabel = computed(
  () => params.value.group ?? (labels.value.includes("rack") ? "rack" : labels.value[0]),
);
// Through text, so that an answer with the same racks renders nothing.
const racksAsText = computed(() => JSON.stringify(racksOf(nodes.value, groupLabel.value)));
export const racks = computed(() => JSON.parse(racksAsText.value) as Rack[]);

export function GroupBy() {
  return labels.value.length > 1 ? (
    <select
      class="pill"
      aria-label="Group by"
      value={groupLabel.value}
      onChange={(event) => setParams({ group: event.currentTarget.value })}
    >
      {labels.value.map((label) => (
        <option value={label}>Group by {label}</option>
      ))}
    </select>
  ) : null;
}

function RackTraffic({ rack }: { rack: Rack }) {
  const { ref } = current.useRate<HTMLElement>("node@*");
  const known = rack.nodes.flatMap((node) => bothWays(current.rates.value.get(`node@${node}`)) ?? []);
  return <span ref={ref}>{quantity(known.length ? known.reduce((a, b) => a + b) : null)}</span>;
}

function field(node: string, index: number) {
  const item = nodeItem(node);
  const state = health.value.stateOn(item, node);
  const tone = toneOf(state);
  return (
    <a
      key={node}
      class={`h ${tone}`}
      href={topologyLink(item)}
      title={`${node}: ${state}`}
      tabIndex={index ? -1 : 0}
    >
      {tone !== "ok" && <Shape of={tone} />}
    </a>
  );
}

function Culprits({ rack }: { rack: Rack }) {
  const names = rack.nodes.filter(
    (node) => !["ok", "calm"].includes(toneOf(health.value.stateOn(nodeItem(node), node))),
  );
  return names.length ? <small>{someOf(names)}</small> : null;
}

export function Racks() {
  return (
    <Panel
      title="Nodes"
      note="One tile per node. Grey means that the cause is elsewhere. Totals update every 10 s."
      action={<GroupBy />}
    >
      <div class="racks" onKeyDown={moveFocus}>
        {racks.value.map((rack) => (
          <div class="rack" data-row>
            <h3>
              <bdi>{rack.name || "No label"}</bdi>
              <RackTraffic rack={rack} />
            </h3>
            <div class="hosts">{rack.nodes.map(field)}</div>
            <Culprits rack={rack} />
          </div>
        ))}
      </div>
    </Panel>
  );
}
