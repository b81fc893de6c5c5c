// The columns of the topology: their order, their density, and the labels above dots. Pure.
import { compareNames, count, joined } from "../model/format";
import { groupBy } from "../model/network";
import { isAsAsked } from "../model/states";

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

/** Names above the nodes that differ. Neighbours in one state share a name; one that fits on neither of two lines is left out. */
export function flagsOf(racks: Rack[], positions: Map<string, number>, stateOf: (node: string) => string) {
  const lineEnds = [-Infinity, -Infinity];
  return racks.flatMap((rack) => {
    const runs: string[][] = [];
    rack.nodes.forEach((node, i) => {
      if (isAsAsked(stateOf(node))) return;
      if (i > 0 && stateOf(rack.nodes[i - 1]!) === stateOf(node)) runs.at(-1)!.push(node);
      else runs.push([node]);
    });
    return runs.flatMap((run) => {
      const text = run.length > 1 ? joined([rack.name, count(run.length, "node")]) : run[0]!;
      const x = (positions.get(run[0]!)! + positions.get(run.at(-1)!)!) / 2;
      const half = ((text.length + 1) * LETTER_WIDTH) / 2;
      const line = lineEnds.findIndex((end) => end <= x - half);
      if (line < 0) return [];
      lineEnds[line] = x + half;
      return { text, x, line };
    });
  });
}
