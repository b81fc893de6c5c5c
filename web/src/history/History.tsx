// History: the changes, what kar put right by itself, and conflicts.
import { useRef, useState } from "preact/hooks";
import type { ObjectRef } from "../api/types";
import { exportYaml } from "../change/files";
import { titleOf } from "../change/plan";
import type { ChangeRecord } from "../change/types";
import { href, params } from "../frame/router";
import { useQuery } from "../live/query";
import { Age } from "../ui/Age";
import { Callout } from "../ui/Callout";
import { State } from "../ui/State";
import { Conflicts, type Conflict } from "./Conflicts";
import { Details } from "./Details";
import { FilterHead, matches } from "./FilterHead";
import { deedsOf, headline, outcomeOf } from "./words";

interface Drift extends ObjectRef {
  text: string;
  at?: string;
}

const PAGE = 100;

function Changes({
  changes,
  limit,
  onOlder,
}: {
  changes: ChangeRecord[];
  limit: number;
  onOlder: () => void;
}) {
  // Rows do not move by themselves: newer changes wait until they are asked for.
  const [top, setTop] = useState(changes[0]?.change);
  const newer = Math.max(
    0,
    changes.findIndex(({ change }) => change === top),
  );
  const rows = changes
    .slice(newer, limit)
    .filter((row) => matches(row.change, row.message, row.author, row.origin, ...row.docs.map(titleOf)));
  const selected = params.value.change ?? rows[0]?.change;
  const index = changes.findIndex(({ change }) => change === selected);
  return (
    <div class="hist">
      <section class="panel">
        {newer > 0 && (
          <button class="btn sm newer" onClick={() => setTop(changes[0]!.change)}>
            {newer} new
          </button>
        )}
        {rows.map((row) => (
          <a
            key={row.change}
            class="entry"
            aria-current={row.change === selected}
            href={href("history", { ...params.value, change: row.change })}
          >
            <Age at={row.at} />
            <div>
              <b>
                <bdi>{headline(row)}</bdi>
              </b>
              <p class="mute">
                <bdi>{row.author}</bdi> on {row.origin} {deedsOf(row)}
              </p>
              {outcomeOf(row)}
            </div>
          </a>
        ))}
        {!rows[0] && <p class="outcome">No change matches.</p>}
        {changes[limit] && (
          <button class="btn quiet more" onClick={onOlder}>
            Older changes
          </button>
        )}
      </section>
      {selected && (
        <Details
          key={selected}
          change={selected}
          before={index < 0 ? undefined : changes[index + 1]?.change}
        />
      )}
    </div>
  );
}

function Repairs({ rows }: { rows: Drift[] }) {
  return (
    <section class="panel">
      {rows.map((row) => (
        <div class="entry">
          {row.at ? <Age at={row.at} /> : "now"}
          <div>
            <b>
              {titleOf(row)} on {row.node}
            </b>{" "}
            <State state={row.at ? "repaired" : "not repaired"} />
            <p class="mute">{row.text}</p>
          </div>
        </div>
      ))}
      {!rows[0] && <p class="outcome">No repairs.</p>}
    </section>
  );
}

export function History() {
  const [limit, setLimit] = useState(PAGE);
  // One more than is shown: the last row needs its predecessor for the diff.
  const list = useQuery<{ changes: ChangeRecord[] }>(
    "history.list",
    { limit: limit + 1 },
    { on: ["change", "confirm"] },
  );
  const loaded = useRef<ChangeRecord[]>();
  const changes = (loaded.current = list.data?.changes ?? loaded.current);
  const drift = useQuery<{ standing: Drift[]; repaired: Drift[] }>(
    "inventory",
    { parts: ["drift"] },
    { on: ["drift"], everyMs: 30_000 },
  ).data;
  const lists = useQuery<Record<string, Conflict[]>>("conflicts.list", {}, { on: ["change"] }).data;
  const conflicts = lists && Object.values(lists).flat();
  const { show } = params.value;
  return (
    <>
      <FilterHead
        title="History"
        hint="Object, person, words"
        pills={[
          [undefined, "Changes", changes?.[limit] ? `${limit}+` : changes?.length],
          ["repairs", "Put right by itself", drift?.repaired.length],
          ["conflicts", "Conflicts", conflicts?.length],
        ]}
      >
        <button class="btn" onClick={() => exportYaml()}>
          Export as YAML
        </button>
      </FilterHead>
      <Callout problem={list.problem} />
      {show === "repairs"
        ? drift && (
            <Repairs
              rows={[...drift.standing, ...drift.repaired].filter((row) =>
                matches(titleOf(row), row.node, row.text),
              )}
            />
          )
        : show === "conflicts"
          ? conflicts && <Conflicts rows={conflicts.filter((row) => matches(titleOf(row)))} />
          : changes && <Changes changes={changes} limit={limit} onOlder={() => setLimit(limit + PAGE)} />}
    </>
  );
}
