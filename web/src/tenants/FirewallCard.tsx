// One firewall: where it applies, and its rules with their counters.
import type { Spec } from "../api/types";
import { listOf } from "../change/values";
import { network } from "../live/cluster";
import { capital, someOf, UNKNOWN } from "../model/format";
import { byName, type Item } from "../model/network";
import { protectedBy, routerOf, ruleText } from "../model/tenants";
import { actionHead, Card, Comment, ItemButton, Part, RemoveButton, useObject } from "./Card";
import { openUnassign } from "./dialogs";

const DIRECTIONS = [
  ["in", "Inbound rules", "None: this firewall admits no connection to the guest."],
  [
    "out",
    "Outbound rules",
    "None: guests may open any connection, unless another of their firewalls has rules.",
  ],
] as const;

export function FirewallCard({ item }: { item: Item }) {
  const object = useObject(item);
  const admitted = (direction: string, index: number) =>
    object?.counters?.find((rule) => rule.direction === direction && rule.index === index)?.packets ??
    UNKNOWN;
  const silent = object?.silent?.map(({ node }) => node);
  return (
    <Card item={item}>
      <Part
        title="Applies to"
        heads={["Port or overlay", "Router", "Nodes", ...actionHead()]}
        rows={protectedBy(network.value, item).sort(byName)}
        cellsOf={(target) => [
          <ItemButton item={target} />,
          routerOf(network.value, target)?.name ?? UNKNOWN,
          someOf(target.on),
          <RemoveButton what={`from ${target.name}`} onClick={() => openUnassign(item, target)} />,
        ]}
        empty="Nothing yet. Assign it to a port or an overlay."
      />
      {DIRECTIONS.map(([direction, title, empty]) => (
        <Part
          title={title}
          heads={["Rule", "Allows", "Connections"]}
          rows={listOf((object?.spec ?? item.spec)[direction]) as Spec[]}
          cellsOf={(rule, i) => [
            i + 1,
            <>
              {capital(ruleText(rule, direction))}
              <Comment of={rule} />
            </>,
            admitted(direction, i),
          ]}
          empty={object ? empty : ""}
        />
      ))}
      {silent?.[0] && <p class="part mute">The counters lack those of {someOf(silent)}.</p>}
    </Card>
  );
}
