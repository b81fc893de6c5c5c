// One firewall: where it applies, and its rules with their counters.
import type { Spec } from "../api/types";
import { listOf } from "../change/values";
import { network } from "../live/cluster";
import { capital, someOf, UNKNOWN } from "../model/format";
import type { Item } from "../model/network";
import { protectedBy, ruleText } from "../model/tenants";
import { Chips } from "../ui/Chips";
import { Facts } from "../ui/Facts";
import { Card, Part, useObject } from "./Card";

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
      <div class="part">
        <Facts
          of={{
            "Applies to": (
              <Chips
                items={protectedBy(network.value, item)}
                otherwise="nothing yet: edit a port or an overlay, and select this firewall"
              />
            ),
            Counters: silent && `without those of ${someOf(silent)}`,
          }}
        />
      </div>
      {DIRECTIONS.map(([direction, title, empty]) => (
        <Part
          title={title}
          heads={["Rule", "Allows", "Connections"]}
          rows={listOf((object?.spec ?? item.spec)[direction]) as Spec[]}
          cellsOf={(rule, i) => [i + 1, capital(ruleText(rule, direction)), admitted(direction, i)]}
          empty={object ? empty : ""}
        />
      ))}
    </Card>
  );
}
