// A row as dots. All dots of one class of states are a single path, however many nodes there are.
import { computed } from "@preact/signals";
import { params, setParams } from "../frame/router";
import { select } from "../frame/selection";
import { health, network } from "../live/cluster";
import { rateKey } from "../live/rates";
import { groupBy, nodeItem } from "../model/network";
import { toneOf, worstOf, type Tone } from "../model/states";
import { racks } from "../overview/Racks";
import { Traffic } from "../ui/Rate";
import { viewWidth } from "../ui/width";
import { flagsOf, NAMES_WIDTH, positionsOf, TOTALS_WIDTH } from "./columns";
import type { Row } from "./layout";
import { roleOn } from "./picture";

const positions = computed(() => positionsOf(racks.value, viewWidth.value - NAMES_WIDTH - TOTALS_WIDTH));
const xOf = (node: string) => positions.value.get(node) ?? 0;

const RING = "m0-4a4 4 0 1 0 .01 0";
const MARKS: Record<Tone, string> = {
  ok: "h0",
  move: RING + "m0 4h0",
  gone: RING,
  calm: "m0-3.5 3.5 6.5h-7z",
  look: "m0-5 5 9h-10z",
  stop: "m-4.5-4.5h9v9h-9z",
};

export function DotHeads() {
  const { node: chosen } = params.value;
  const flags = flagsOf(racks.value, positions.value, (node) =>
    node === chosen ? "selected" : health.value.stateOn(nodeItem(node), node),
  );
  return (
    <>
      <div role="columnheader" class="num">
        Ports
      </div>
      <div role="columnheader">
        <span class="sr">States</span>
        <svg class="score" height={68} aria-hidden="true">
          {flags.map(({ x, line }) => (
            <path class="lead" d={`M${x} ${20 + 16 * line}V48`} />
          ))}
          {flags.map(({ text, x, line }) => (
            <text class="b" x={x} y={16 + 16 * line}>
              {text}
            </text>
          ))}
          {racks.value.map(({ name, nodes }) => (
            <text x={(xOf(nodes[0]!) + xOf(nodes.at(-1)!)) / 2} y={62}>
              {name}
            </text>
          ))}
        </svg>
      </div>
      <div role="columnheader" class="num">
        Nodes
      </div>
      <div role="columnheader" class="num">
        Traffic
      </div>
    </>
  );
}

/** Where each node is its own exit, the caption says so instead. */
function exitMarks(row: Row, nodes: string[]) {
  const router = !row.folded && row.items.find(({ spec }) => spec.exit_nodes);
  return (router ? nodes : []).map((node) => {
    const role = router && roleOn(router, node);
    return (
      role && <path class={role === "exit" ? "exit active" : "exit"} d={`M${xOf(node)} 5l7 8-7 8-7-8z`} />
    );
  });
}

export function Dots({ row }: { row: Row }) {
  const { node: chosen = "" } = params.value;
  const nodes = [...positions.value.keys()].filter((node) => row.cells.has(node));
  const ports = row.items.flatMap((item) => network.value.portsOf(item));
  // Ports have no dots, so a sick one shows in the dot of its switch.
  const sickPorts = ports.filter((port) => health.value.isSick(port));
  const stateOn = (node: string) =>
    worstOf([row.cells.get(node)!, ...sickPorts].map((item) => health.value.stateOn(item, node)));
  const emphasisOn = (node: string) =>
    worstOf([row.cells.get(node)!, ...sickPorts].map((item) => health.value.emphasisOn(item, node)));
  const byTone = groupBy(nodes, (node) => toneOf(emphasisOn(node)));
  // A mesh that has only lost another node's end still works here.
  const working =
    (byTone.get("ok")?.length ?? 0) +
    (byTone.get("calm")?.filter((node) => stateOn(node) === "degraded").length ?? 0);
  const tally = `${working} of ${nodes.length}`;

  function open(event: MouseEvent) {
    const x = event.detail ? event.offsetX : xOf(chosen);
    const [node] = [...nodes].sort((a, b) => Math.abs(xOf(a) - x) - Math.abs(xOf(b) - x));
    if (node) select(row.folded ? nodeItem(node) : row.cells.get(node)!, node);
  }
  function step(event: KeyboardEvent) {
    const node = nodes[nodes.indexOf(chosen) + ({ ArrowLeft: -1, ArrowRight: 1 }[event.key] ?? NaN)];
    if (!node) return;
    event.preventDefault();
    setParams({ node });
  }

  return (
    <>
      <div role="gridcell" class="num">
        {ports.length || ""}
      </div>
      <div role="gridcell">
        <button
          tabIndex={-1}
          aria-label={
            row.cells.has(chosen)
              ? `${row.name} on ${chosen}, ${stateOn(chosen)}`
              : `${row.name}, works on ${tally} nodes`
          }
          onClick={open}
          onKeyDown={step}
        >
          <svg class="score" height={26} aria-hidden="true">
            {chosen && <path class="sel" d={`M${xOf(chosen) - 6} 0h12v27h-12z`} />}
            {row.kind === "overlay" && (
              <path
                class="lead"
                d={[11.5, 14.5].map((y) => `M${xOf(nodes[0]!)} ${y}H${xOf(nodes.at(-1)!)}`).join("")}
              />
            )}
            {exitMarks(row, nodes)}
            {Object.entries(MARKS).map(([tone, mark]) => {
              const some = byTone.get(tone as Tone);
              return some && <path class={tone} d={some.map((node) => `M${xOf(node)} 13${mark}`).join("")} />;
            })}
          </svg>
        </button>
      </div>
      <div role="gridcell" class="num">
        {working < nodes.length ? <b>{tally}</b> : nodes.length}
      </div>
      <div role="gridcell" class="num">
        {!row.folded && row.kind !== "router" && (
          <Traffic of={row.items.length > 1 ? row.id : rateKey(row.items[0]!)} />
        )}
      </div>
    </>
  );
}
