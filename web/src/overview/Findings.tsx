// Each issue: what is wrong, why, what it affects, and what to do.
import { useState } from "preact/hooks";
import { session } from "../api/client";
import { ActionButton, changesOf, isLink, tabsOf } from "../details/actions";
import { Remedy } from "../fix/Remedy";
import { listLink, topologyLink } from "../frame/selection";
import { findings, nodes as members } from "../live/cluster";
import type { Finding } from "../model/findings";
import { age, isolate, joined, someOf } from "../model/format";
import { toneOf } from "../model/states";
import { Age } from "../ui/Age";
import { State } from "../ui/State";
import { useSteady } from "../ui/steady";

const STEP = 8;

function Entry({ finding, gone }: { finding: Finding; gone: boolean }) {
  const {
    state,
    since,
    subject,
    what,
    why,
    item,
    nodes,
    actions = [],
    also = [],
    vms = [],
    idle = [],
  } = finding;
  const silentMs = item?.kind === "node" && members.value.find(({ name }) => name === item.name)?.heard_ms;
  const tab = state === "no-connectivity" ? "Ping" : "Stats";
  const has = (method: string) => actions.some((action) => action.method === method);
  const edit =
    item &&
    item.kind !== "node" &&
    session.value?.role === "write" &&
    !actions.some(({ method, writes, destructive }) => writes && !destructive && method !== "repeat") &&
    changesOf(item).find(({ text }) => text === "Edit");
  return (
    <li class={gone ? "went" : ""}>
      <div>
        <State state={state} />
        {!!silentMs && <div class="dim">for {age(silentMs)}</div>}
        {since && (
          <div class="dim">
            for <Age at={since} />
          </div>
        )}
      </div>
      <div>
        {subject && <p>{subject}</p>}
        <h2>{what}</h2>
        {why && <p>{why}.</p>}
        <p>
          {joined(
            [
              also[0] && `Also affected: ${someOf(also)}.`,
              vms[0] && `Affected VMs: ${someOf(vms.map(isolate), 6)}.`,
              idle[0] && `VMs that are not connected: ${someOf(idle.map(isolate))}.`,
            ],
            " ",
          )}
        </p>
        <Remedy of={finding}>
          {edit && <ActionButton action={{ ...edit, text: `Edit ${item.name}…` }} look="sm writes" />}
          {item && (
            <a class="btn sm" href={(isLink(item) ? topologyLink : listLink)(item, nodes[0])}>
              {isLink(item) ? "Show in topology" : "Show"}
            </a>
          )}
          {item && nodes[0] && toneOf(state) === "look" && tabsOf(item).includes(tab) && !has("ping") && (
            <a class="btn sm" href={listLink(item, nodes[0], tab)}>
              {tab}
            </a>
          )}
        </Remedy>
      </div>
    </li>
  );
}

export function Findings() {
  const [most, setMost] = useState(STEP);
  const { ref, rows, isGone, offer } = useSteady(findings.value);
  return rows.length ? (
    <div class="panel" ref={ref}>
      {offer}
      <ul class="todo" aria-label="Issues">
        {rows.slice(0, most).map((finding) => (
          <Entry key={finding.id} finding={finding} gone={isGone(finding)} />
        ))}
      </ul>
      {rows.length > most && (
        <div class="below">
          <button class="btn sm" onClick={() => setMost(most + 4 * STEP)}>
            {rows.length - most} more
          </button>
        </div>
      )}
    </div>
  ) : null;
}
