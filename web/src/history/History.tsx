// History: the changes, drift, and conflicts.
import { useRef, useState } from "preact/hooks";
import { exportYaml } from "../change/files";
import { titleOf } from "../change/plan";
import type { ChangeRecord } from "../change/types";
import { href, params } from "../frame/router";
import { repairs, standing } from "../live/cluster";
import { placeOfDrift } from "../model/describe";
import { useQuery } from "../live/query";
import { Age } from "../ui/Age";
import { Callout } from "../ui/Callout";
import { FilterBar, Pill } from "../ui/Filters";
import { State } from "../ui/State";
import { useSteady } from "../ui/steady";
import { Conflicts, type Conflict } from "./Conflicts";
import { Details } from "./Details";
import { deedsOf, headline, outcomeOf } from "./words";

const matches = (...texts: (string | undefined)[]) =>
  texts
    .join(" ")
    .toLowerCase()
    .includes(params.value.q?.toLowerCase() ?? "");

const PAGE = 100;

interface Compacted {
  shortened?: unknown;
}

function CompactedNote({ compacted }: { compacted: Compacted }) {
  return (
    <p class="outcome">
      {compacted.shortened
        ? "Older changes were compacted, because the history has reached the size set in history_mib."
        : "Older changes were compacted."}
    </p>
  );
}

function Changes({
  changes,
  limit,
  compacted,
  onOlder,
}: {
  changes: ChangeRecord[];
  compacted?: Compacted;
  limit: number;
  onOlder: () => void;
}) {
  const matching = changes
    .slice(0, limit)
    .filter((row) => matches(row.change, row.message, row.author, row.origin, ...row.docs.map(titleOf)));
  const { ref, rows, offer } = useSteady(
    matching.map((row) => ({ ...row, id: row.change })),
    `${limit} ${params.value.q}`,
  );
  // A newer change does not take the selection, and with it the meaning of Undo.
  const [first] = useState(rows.find((row) => row.docs[0])?.change);
  // An action may name a change by the start of its id.
  const wanted = params.value.change;
  const selected = wanted
    ? (changes.find(({ change }) => change.startsWith(wanted))?.change ?? wanted)
    : first;
  const index = changes.findIndex(({ change }) => change === selected);
  return (
    <div class="hist">
      <div class="panel" ref={ref}>
        {offer}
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
                <bdi>{row.author}</bdi> on {row.origin} {row.message && deedsOf(row)}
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
        {compacted && !changes[limit] && <CompactedNote compacted={compacted} />}
      </div>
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

function Repairs() {
  const rows = [...standing.value, ...repairs.value].filter((row) => matches(placeOfDrift(row), row.text));
  return (
    <section class="panel">
      {rows.map((row) => (
        <div class="entry">
          {row.at ? <Age at={row.at} /> : "now"}
          <div>
            <b>{placeOfDrift(row)}</b> <State state={row.at ? "repaired" : "not repaired"} />
            <p class="mute">{row.text}</p>
          </div>
        </div>
      ))}
      {!rows[0] && <p class="outcome">No drift.</p>}
    </section>
  );
}

export function History() {
  const [limit, setLimit] = useState(PAGE);
  // One more than is shown: the last row needs its predecessor for the diff.
  const list = useQuery<{ changes: ChangeRecord[]; compacted?: Compacted }>(
    "history.list",
    { limit: limit + 1 },
    { on: ["change", "confirm"] },
  );
  const loaded = useRef<ChangeRecord[]>();
  const changes = (loaded.current = list.data?.changes ?? loaded.current);
  const lists = useQuery<Record<string, Conflict[]>>("conflicts.list", {}, { on: ["change"] }).data;
  const conflicts = lists && Object.values(lists).flat();
  const { show } = params.value;
  return (
    <>
      <FilterBar title="History" hint="Object, author, text">
        <Pill param="show">
          Changes <b>{changes?.[limit] ? `${limit}+` : changes?.length}</b>
        </Pill>
        <Pill param="show" value="repairs">
          Drift <b>{standing.value.length + repairs.value.length}</b>
        </Pill>
        <Pill param="show" value="conflicts">
          Conflicts <b>{conflicts?.length}</b>
        </Pill>
        <span class="grow" />
        <button class="btn" onClick={() => exportYaml()}>
          Export as YAML
        </button>
      </FilterBar>
      <Callout problem={list.problem} />
      {show === "repairs" ? (
        <Repairs />
      ) : show === "conflicts" ? (
        conflicts && <Conflicts rows={conflicts.filter((row) => matches(titleOf(row)))} />
      ) : (
        changes && (
          <Changes
            changes={changes}
            limit={limit}
            compacted={list.data?.compacted}
            onOlder={() => setLimit(limit + PAGE)}
          />
        )
      )}
    </>
  );
}
