// What each NIC is connected to: a tree for each switch, segment and node.
import type { ComponentChildren } from "preact";
import type { Problem } from "../api/types";
import { useSome } from "../change/Some";
import { params } from "../frame/router";
import { isLarge } from "../live/cluster";
import { useQuery } from "../live/query";
import { count, joined, someOf } from "../model/format";
import { Callout } from "../ui/Callout";
import { FilterBar } from "../ui/Filters";
import { State } from "../ui/State";

interface Peer {
  name: string;
  port?: string;
}
interface Member {
  port?: string;
  node: string;
  nic: string;
}
interface Nic {
  name: string;
  link: boolean;
  role?: string;
  bond?: string;
  peer?: Peer;
}
interface Cables {
  nodes: { name: string; rack?: string; nics: Nic[] }[];
  switches: { name: string; chassis: string; address?: string; nics: Member[] }[];
  segments: { name: string; nics: Member[]; neighbors: Peer[] }[];
  differences: Problem[];
  differences_total: number;
  silent?: { node: string }[];
}

interface Tree {
  name: string;
  note: string;
  differs?: boolean;
  branches: { from: string; to?: string; note?: string; down?: boolean }[];
}

function treesOf({ nodes, switches, segments, differences }: Cables): Record<string, Tree[]> {
  return {
    "Physical switches": switches.map(({ name, chassis, address, nics }) => ({
      name,
      note: joined([chassis, address]),
      branches: nics.map(({ port, node, nic }) => ({ from: port!, to: `${node} ${nic}` })),
    })),
    Segments: segments.map(({ name, nics, neighbors }) => ({
      name,
      note: "inferred: a switch without LLDP",
      branches: [
        ...nics.map(({ node, nic }) => ({ from: node, to: nic })),
        ...neighbors.map(({ name, port }) => ({ from: name, to: port })),
      ],
    })),
    Nodes: nodes.map(({ name, rack, nics }) => ({
      name,
      note: joined([rack && `rack ${rack}`, !nics[0] && "no physical NIC"]),
      differs: differences.some(({ node }) => node === name),
      branches: nics.map(({ name, link, role, bond, peer }) => ({
        from: name,
        to: peer && joined([peer.name, peer.port], " "),
        note: joined([role, bond && `in ${bond}`]),
        down: !link,
      })),
    })),
  };
}

const matches = ({ name, note, branches }: Tree, query: string) =>
  [name, note, ...branches.flatMap(({ from, to, note }) => [from, to, note])].some((text) =>
    text?.toLowerCase().includes(query),
  );

function Card({ tree }: { tree: Tree }) {
  const [branches, more] = useSome(tree.branches);
  return (
    <li class="panel">
      <h3>
        <bdi>{tree.name}</bdi> <small>{tree.note}</small>
      </h3>
      {tree.differs && <State state="warn">cabled differently</State>}
      <ul>
        {branches.map(({ from, to, note, down }) => (
          <li>
            <b>{from}</b>
            <span>
              {down ? (
                <State state="no cable">no link</State>
              ) : (
                <bdi class={to ? "" : "mute"}>{to ?? "unknown"}</bdi>
              )}{" "}
              <small>{note}</small>
            </span>
          </li>
        ))}
      </ul>
      {more}
    </li>
  );
}

function Group({ title, trees }: { title: string; trees: Tree[] }) {
  const [shown, more] = useSome(trees, 24);
  return trees[0] ? (
    <section aria-label={title}>
      <h2>{title}</h2>
      <ul class="trees">
        {shown.map((tree) => (
          <Card tree={tree} />
        ))}
      </ul>
      {more}
    </section>
  ) : null;
}

function Trees({ cables }: { cables: Cables }) {
  const { differences, differences_total, silent } = cables;
  const query = params.value.q?.trim().toLowerCase() ?? "";
  const [shown, more] = useSome(differences, 3);
  const groups = Object.entries(treesOf(cables)).map(([title, trees]) => ({
    title,
    trees: trees.filter((tree) => matches(tree, query)),
  }));
  return (
    <>
      {shown.map((difference) => (
        // Its only action opens this view.
        <Callout problem={{ ...difference, actions: [] }} warning />
      ))}
      {more}
      {differences_total > differences.length && <p>{count(differences_total, "node")} differ in all.</p>}
      {silent && (
        <Callout problem={{ what: `No response from ${someOf(silent.map(({ node }) => node))}` }} quiet />
      )}
      {groups.map((group) => (
        <Group key={group.title} {...group} />
      ))}
      {!groups.some(({ trees }) => trees[0]) && <p class="mute">Nothing matches the filter.</p>}
    </>
  );
}

export function Cabling({ children }: { children: ComponentChildren }) {
  // Every node is asked.
  const { data, problem } = useQuery<Cables>("topology", {}, { everyMs: isLarge.value ? 60_000 : 10_000 });
  return (
    <>
      <FilterBar title="Topology" hint="Node, switch, port">
        <span class="grow" />
        <span class="mute p3">From LLDP, MAC tables and neighbor tables.</span>
      </FilterBar>
      {children}
      <div class="stack cabling">
        {data ? (
          <Trees cables={data} />
        ) : problem ? (
          <Callout problem={problem} />
        ) : (
          <State state="applying">asking the nodes</State>
        )}
      </div>
    </>
  );
}
