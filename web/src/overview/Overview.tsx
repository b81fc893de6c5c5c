// The title is the answer; then what is not as asked, the nodes, and what happened lately.
import type { Guest } from "../api/readings";
import {
  findings,
  guests,
  health,
  isLarge,
  network,
  nodeCount,
  troublesLeftOut,
  unprotected,
} from "../live/cluster";
import { count, joined } from "../model/format";
import { Callout } from "../ui/Callout";
import { Head } from "../ui/Panel";
import { Findings } from "./Findings";
import { RecentChanges, Repairs } from "./Logs";
import { Racks } from "./Racks";
import { BusiestVms, NodeTable } from "./Traffic";

function isCutOff({ port, node }: Guest) {
  const item = network.value.find(port, node);
  return !!item && health.value.stateOn(item, node) === "no-connectivity";
}

function Answer() {
  const things = findings.value.length;
  const connected =
    guests.value &&
    new Set(
      guests.value
        .filter((guest) => guest.connected && !isCutOff(guest))
        .map((guest) => `${guest.vm ?? guest.port}@${guest.node}`),
    ).size;
  const note = joined(
    [
      troublesLeftOut.value
        ? `${troublesLeftOut.value} more objects are in trouble than the page can show: karctl status lists them.`
        : things
          ? `Everything else on ${count(nodeCount.value, "node")} is.`
          : `${count(nodeCount.value, "node answers", "nodes answer")}.`,
      connected !== undefined && `${count(connected, "VM is", "VMs are")} connected.`,
    ],
    " ",
  );
  return (
    <Head
      title={things ? `${count(things, "thing is", "things are")} not as asked` : "Everything is as asked"}
      note={note}
    />
  );
}

export function Overview() {
  return (
    <>
      <Answer />
      <Callout problem={unprotected.value} warning />
      <div class="cols">
        <div class="stack">
          <Findings />
          {isLarge.value ? <Racks /> : <NodeTable />}
          <BusiestVms />
        </div>
        <div class="stack">
          <RecentChanges />
          <Repairs />
        </div>
      </div>
    </>
  );
}
