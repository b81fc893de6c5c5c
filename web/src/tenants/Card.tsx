// The frame of a router or firewall, and the tables in it.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { LiveObject } from "../api/readings";
import type { Spec } from "../api/types";
import { ActionButton, changesOf } from "../details/actions";
import { select } from "../frame/selection";
import { health, isLarge, seesHosts } from "../live/cluster";
import { canWrite, showsEdits } from "../live/connection";
import { useQuery } from "../live/query";
import { plain } from "../model/format";
import type { Item } from "../model/network";
import { toneOf } from "../model/states";
import { About } from "../ui/About";
import { Callout } from "../ui/Callout";
import { Icon } from "../ui/Icon";
import { ItemState } from "../ui/ItemState";

const ROWS_AT_A_TIME = 25;

/** The whole object, because the summary leaves out long lists. Without `node`, all its nodes are queried. */
export const useObject = ({ kind, name }: Item, node?: string) =>
  useQuery<LiveObject>(
    "object.show",
    { kind, name, node },
    { on: ["change", "object", "member"], everyMs: isLarge.value ? 30_000 : 5000 },
  ).data;

export const Comment = ({ of }: { of: Spec }) =>
  of.comment ? <small class="comment">{plain(of.comment)}</small> : null;

/** The head of the column of RemoveButtons. A cell without a head is left out. */
export const actionHead = () => (showsEdits.value ? ["Action"] : []);

export function RemoveButton({ what, onClick }: { what: string; onClick: () => void }) {
  return (
    <button class="btn sm end" aria-label={`Remove ${what}`} disabled={!canWrite.value} onClick={onClick}>
      Remove…
    </button>
  );
}

export const ItemButton = ({ item }: { item: Item }) => (
  <button class="name" onClick={() => select(item)}>
    <Icon name={item.kind} />
    <bdi>{item.name}</bdi>
  </button>
);

export function Card({ item, children }: { item: Item; children: ComponentChildren }) {
  const [trouble] = health.value.troublesOf(item);
  return (
    <section class="panel card" aria-label={`${item.kind} ${item.name}`}>
      <header>
        <h2>
          <ItemButton item={item} />
        </h2>
        {seesHosts.value && item.spec.project && <bdi class="tag">project {plain(item.spec.project)}</bdi>}
        <span class="grow">
          <ItemState item={item} />
        </span>
        <div class="buttons">
          {changesOf(item).map((action) => (
            <ActionButton action={action} look="sm" />
          ))}
        </div>
      </header>
      <About spec={item.spec} />
      {trouble && (
        <Callout
          problem={trouble.reason}
          warning={toneOf(trouble.state) !== "stop"}
          quiet={!health.value.isCause(item)}
        />
      )}
      {children}
    </section>
  );
}

interface PartProps<Row> {
  title: string;
  heads: string[];
  rows: Row[];
  cellsOf: (row: Row, index: number) => ComponentChildren[];
  /** Shown in place of a table without rows. */
  empty: string;
  /** Buttons beside the title. */
  children?: ComponentChildren;
}

/** On a phone each row becomes a list of labelled values. */
export function Part<Row>({ title, heads, rows, cellsOf, empty, children }: PartProps<Row>) {
  const [limit, setLimit] = useState(ROWS_AT_A_TIME);
  return (
    <div class="part">
      <div class="buttons">
        <h3 class="grow">{title}</h3>
        {children}
      </div>
      {rows.length ? (
        <table aria-label={title}>
          <thead>
            <tr>
              {heads.map((head) => (
                <th>{head}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.slice(0, limit).map((row, index) => (
              <tr>
                {cellsOf(row, index)
                  .slice(0, heads.length)
                  .map((cell, i) => (
                    <td data-label={heads[i]}>
                      <div>{cell}</div>
                    </td>
                  ))}
              </tr>
            ))}
          </tbody>
        </table>
      ) : (
        <p class="mute">{empty}</p>
      )}
      {rows.length > limit && (
        <button class="btn sm" onClick={() => setLimit(limit * 4)}>
          Show more ({rows.length - limit} left)
        </button>
      )}
    </div>
  );
}
