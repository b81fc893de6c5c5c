// The columns of the topology: their order, their density, and the labels above dots. Pure.
import { compareNames, count, joined } from "../model/format";
import { groupBy } from "../model/network";
import { isHealthy, rankOf } from "../model/states";

export interface Rack {
  name: string;
  nodes: string[];
}

export function racksOf(nodes: { name: string; labels?: Record<string, string> }[], label = ""): Rack[] {
  return [...groupBy(nodes, (node) => node.labels?.[label] ?? "")]
    .map(([name, members]) => ({ name, nodes: members.map((node) => node.name).sort(compareNames) }))
    .sort((a, b) => compareNames(a.name, b.name));
}

/** What the names of rows take, and the totals beside dots. */
export const NAMES_WIDTH = 250;
export const TOTALS_WIDTH = 210;

export function densityOf(width: number, nodes: number) {
  if (width / nodes >= 200) return "lanes";
  return (width - NAMES_WIDTH) / nodes >= 60 ? "cells" : "dots";
}

/** Where the dot of each node is. Racks are one dot apart. */
export function positionsOf(racks: Rack[], width: number) {
  const slots = racks.flatMap((rack) => ["", ...rack.nodes]);
  return new Map(
    slots.flatMap((node, i) =>
      node ? [[node, Math.round((10 * i * width) / slots.length) / 10] as const] : [],
    ),
  );
}

const LETTER_WIDTH = 7.5;

/** The nodes of a rack that differ, neighbours in one state together. */
function runsOf(rack: Rack, stateOf: (node: string) => string) {
  const runs: { rack: string; state: string; nodes: string[] }[] = [];
  for (const node of rack.nodes) {
    const state = stateOf(node);
    if (runs.at(-1)?.state === state) runs.at(-1)!.nodes.push(node);
    else runs.push({ rack: rack.name, state, nodes: [node] });
  }
  return runs.filter(({ state }) => !isHealthy(state) && state !== "affected");
}

/** Names above the nodes that differ, on two lines. The worst choose first; what fits on neither is left out. */
export function flagsOf(racks: Rack[], positions: Map<string, number>, stateOf: (node: string) => string) {
  const runs = racks
    .flatMap((rack) => runsOf(rack, stateOf))
    .sort((a, b) => rankOf(a.state) - rankOf(b.state));
  const flags: { text: string; x: number; line: number }[] = [];
  for (const { rack, nodes } of runs) {
    const text = nodes.length > 1 ? joined([rack, count(nodes.length, "node")]) : nodes[0]!;
    const x = (positions.get(nodes[0]!)! + positions.get(nodes.at(-1)!)!) / 2;
    const near = flags.filter(
      (flag) => 2 * Math.abs(flag.x - x) < (flag.text.length + text.length + 2) * LETTER_WIDTH,
    );
    const line = [0, 1].find((free) => near.every((flag) => flag.line !== free));
    if (line !== undefined) flags.push({ text, x, line });
  }
  return flags;
}
