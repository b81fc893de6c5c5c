// What the firewalls and the guard of a port have dropped lately, and how to allow it.
import type { Problem } from "../api/types";
import { Remedy } from "../fix/Remedy";
import { useQuery } from "../live/query";
import { count, joined } from "../model/format";
import { Age } from "../ui/Age";
import { Callout } from "../ui/Callout";
import { SmallTable } from "../ui/Facts";

interface Entry {
  node: string;
  cause: "firewall" | "invalid" | "address" | "mac";
  direction: "in" | "out";
  address?: string;
  mac?: string;
  service?: string;
  packets: number;
  last_seen: string;
  reason: Problem;
}

interface Port {
  drops: { entries: Entry[]; filtered: boolean; unrecorded: number; omitted: number; timeout_s: number };
  silent?: { node: string; reason: Problem }[];
}

function trafficOf({ cause, direction, address, mac, service }: Entry) {
  const isPeer = cause === "firewall" || cause === "invalid";
  const toPeer = isPeer && direction === "out" && address;
  return joined([service, toPeer ? "to" : "from", address ?? mac], " ");
}

const rowOf = (entry: Entry) => [
  <>
    <b>{trafficOf(entry)}</b>
    <div>{joined([entry.reason.what, entry.reason.why], ": ")}</div>
    <Remedy of={entry.reason.actions ? { actions: entry.reason.actions } : entry.reason} />
  </>,
  entry.packets,
  <Age at={entry.last_seen} />,
];

export function Drops({ name, node }: { name: string; node?: string }) {
  const { data, problem } = useQuery<Port>(
    "object.show",
    { kind: "port", name, node, drops: true },
    { everyMs: 10_000, on: ["change"] },
  );
  if (!data) return <Callout problem={problem} />;
  const { entries, filtered, unrecorded, omitted, timeout_s } = data.drops;
  const missing = joined([
    unrecorded > 0 && `${count(unrecorded, "packet was", "packets were")} not recorded`,
    omitted > 0 && `${count(omitted, "older entry is", "older entries are")} not shown`,
  ]);
  return (
    <>
      {data.silent?.map(({ reason }) => (
        <Callout problem={reason} warning />
      ))}
      {missing && (
        <Callout
          problem={{
            what: "The list is incomplete",
            why: `Too many different packets were dropped: ${missing}.`,
          }}
          warning
        />
      )}
      {!entries[0] && !data.silent && (
        <p class="mute">
          {filtered
            ? `No drops were recorded in the last ${timeout_s / 60} minutes.`
            : "The port has neither a firewall nor a guard."}
        </p>
      )}
      <SmallTable heads={["Traffic", "Packets", "Last"]} rows={entries.map(rowOf)} />
    </>
  );
}
