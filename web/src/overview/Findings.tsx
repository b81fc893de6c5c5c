// Each thing that is not as asked: what, why and whom it hurts, what to do.
import { useState } from "preact/hooks";
import { tabsOf } from "../details/actions";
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
  const { state, since, what, why, fix, item, nodes, also = [], vms = [], idle = [] } = finding;
  const silentMs = item?.kind === "node" && members.value.find(({ name }) => name === item.name)?.heard_ms;
  const tab = state === "no-connectivity" ? "Ping" : "Stats";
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
        <h2>{what}</h2>
        {why && <p>{why}.</p>}
        <p>
          {joined(
            [
              also[0] && `It also affects ${someOf(also)}.`,
              vms[0] && `VMs behind it: ${someOf(vms.map(isolate), 6)}.`,
              idle[0] && `Behind it, but not connected: ${someOf(idle.map(isolate))}.`,
            ],
            " ",
          )}
        </p>
        {fix && (
          <p class="fix">
            <b>To do:</b> {fix}
          </p>
        )}
      </div>
      {item && (
        <div class="acts">
          <a class="btn sm" href={(item.kind === "route" ? listLink : topologyLink)(item, nodes[0])}>
            Show
          </a>
          {toneOf(state) === "look" && tabsOf(item).includes(tab) && (
            <a class="btn sm" href={listLink(item, nodes[0], tab)}>
              {tab}
            </a>
          )}
        </div>
      )}
    </li>
  );
}

export function Findings() {
  const [most, setMost] = useState(STEP);
  const { ref, rows, isGone, offer } = useSteady(findings.value);
  return rows.length ? (
    <div class="panel" ref={ref}>
      {offer}
      <ul class="todo" aria-label="Not as asked">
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
