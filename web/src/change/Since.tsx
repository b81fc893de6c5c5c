// What is seen since a change, so that "Does everything still work?" can be answered.
import type { ObjectRef } from "../api/types";
import { health, info, nodes } from "../live/cluster";
import { useQuery } from "../live/query";
import { compareNames, count, someOf } from "../model/format";
import { nodeItem } from "../model/network";
import { Panel } from "../ui/Panel";
import { State } from "../ui/State";
import { vmsOf } from "./plan";
import type { Plan } from "./types";

const OFTEN = { everyMs: 2000 };

interface FindingProps {
  /** Each thing that was looked at, and whether it is well. */
  of: [name: string, well: unknown][];
  noun: string;
  says: string;
  otherwise?: string;
}

function Finding({ of, noun, says, otherwise = "degraded" }: FindingProps) {
  const unwell = of.filter(([, well]) => !well).map(([name]) => name);
  return of[0] ? (
    <li>
      <State state={unwell[0] ? otherwise : "ok"}>
        {says}: {of.length - unwell.length} of {count(of.length, noun)}
      </State>{" "}
      {unwell[0] && (
        <span class="mute">
          ({otherwise === "waiting" ? "idle" : "failing"}: <bdi>{someOf(unwell.sort(compareNames))}</bdi>)
        </span>
      )}
    </li>
  ) : null;
}

function Gateway({ kind, name, node }: ObjectRef) {
  type Live = Record<string, { gateways?: { state: string }[] }>;
  const live = useQuery<{ live: Live }>("object.show", { kind, name, node }, OFTEN).data?.live ?? {};
  const asked = Object.entries(live).filter(([, { gateways }]) => gateways);
  return (
    <Finding
      says={`Gateway of ${name} responds`}
      noun="node"
      of={asked.map(([on, { gateways }]) => [on, gateways!.every(({ state }) => state === "answers")])}
    />
  );
}

export function Since({ plan }: { plan?: Plan }) {
  const vms = vmsOf(plan).slice(0, 256);
  const keys = vms.map(({ port, node }) => `port/${port}@${node}`);
  const rates = useQuery<{ rows: { key: string; tx_bps?: number }[] }>(
    "rates",
    keys[0] ? { of: keys } : undefined,
    OFTEN,
  ).data?.rows;
  const routed = plan?.docs.filter(
    ({ kind, action }) => action !== "delete" && ["nic", "bond", "vlan", "switch"].includes(kind),
  );
  return (
    <Panel title="Health since the change">
      <ul class="rows">
        <Finding
          says={`Reachable from ${info.value?.node?.name}`}
          noun="node"
          of={nodes.value.map(({ name, member }) => [name, member === "alive"])}
        />
        <Finding
          says="Healthy"
          noun="node"
          of={nodes.value.map(({ name }) => [name, health.value.stateOn(nodeItem(name), name) === "active"])}
        />
        {routed?.slice(0, 3).map((doc) => (
          <Gateway {...doc} />
        ))}
        {rates && (
          <Finding
            says="Sending traffic"
            noun="VM"
            otherwise="waiting"
            of={vms.map(({ name }, i) => [name, rates.find(({ key }) => key === keys[i])?.tx_bps])}
          />
        )}
      </ul>
    </Panel>
  );
}
