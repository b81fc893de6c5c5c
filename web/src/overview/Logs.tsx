// Recent changes, and the drift that kar has repaired.
import type { ChangeRecord } from "../change/types";
import { href } from "../frame/router";
import { deedsOf, headline } from "../history/words";
import { repairs } from "../live/cluster";
import { canWrite, lostSince } from "../live/connection";
import { useQuery } from "../live/query";
import { placeOfDrift } from "../model/describe";
import { groupBy } from "../model/network";
import { Age } from "../ui/Age";
import { Panel } from "../ui/Panel";
import { State } from "../ui/State";
import { useSteady } from "../ui/steady";

const ENTRIES = 5;

const isRolledBack = ({ confirm }: ChangeRecord) => confirm?.state === "put-back";

export function RecentChanges() {
  const changes =
    useQuery<{ changes: ChangeRecord[] }>(
      "history.list",
      { limit: 4 * ENTRIES },
      { on: ["change", "confirm"] },
    ).data?.changes ?? [];
  // The agents' own records of their addresses are left to History.
  const { ref, rows, offer } = useSteady(
    changes
      .filter(({ author }) => author !== "kard")
      .slice(0, ENTRIES)
      .map((change) => ({ ...change, id: change.change })),
  );
  return (
    <Panel
      title="Recent changes"
      action={
        <a class="btn sm quiet" href={href("history")}>
          All
        </a>
      }
    >
      <div ref={ref}>
        {offer}
        <ul class="log">
          {rows.map((change) => (
            <li key={change.id}>
              <span class="t">
                <Age at={change.at} />
              </span>
              <div>
                <b>{headline(change)}</b>
                <div class="by">
                  <bdi>{change.author}</bdi> on {change.origin} {change.message && deedsOf(change)}
                </div>
                {isRolledBack(change) && <State state="rolled back" />}
              </div>
              <a class="btn sm" href={href("history", { change: change.id })}>
                {canWrite.value &&
                !isRolledBack(change) &&
                change.docs.some((doc) => !["node", "cluster"].includes(doc.kind))
                  ? "Undo…"
                  : "Show"}
              </a>
            </li>
          ))}
        </ul>
        {!rows[0] && lostSince.value && (
          <p class="pad mute">Not available while the node is not responding.</p>
        )}
      </div>
    </Panel>
  );
}

export function Repairs() {
  const latestOfEach = [...groupBy(repairs.value, ({ name, node }) => `${name}@${node}`).values()].map(
    (all) => all[0]!,
  );
  return latestOfEach.length ? (
    <Panel title="Drift repaired">
      <ul class="log">
        {latestOfEach.slice(0, ENTRIES).map((drift) => (
          <li>
            <span class="t">
              <Age at={drift.at!} />
            </span>
            <div>
              <b>{placeOfDrift(drift)}</b>
              <div class="by">{drift.text}</div>
            </div>
          </li>
        ))}
      </ul>
    </Panel>
  ) : null;
}
