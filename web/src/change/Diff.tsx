// The fields that differ, object by object.
import { dateTime, isTimestamp } from "../model/format";
import { sidesOf, titleOf } from "./plan";
import { useSome } from "./Some";
import type { DocChange } from "./types";
import { inline } from "./yaml";

const ACTIONS: Record<string, string> = { create: "new", delete: "deleted" };

export function Diff({ docs }: { docs: DocChange[] }) {
  const [some, more] = useSome(docs);
  return (
    <div class="diff">
      {some.map((doc) => (
        <>
          <div class="fh">
            <b>{titleOf(doc)}</b> {doc.node && `on ${doc.node}`}{" "}
            <span class="mute">{ACTIONS[doc.action]}</span>
          </div>
          {doc.changes.map((change) =>
            sidesOf(change).map((values, added) =>
              values.map((value) => (
                <div class={added ? "p" : "m"}>
                  {added ? "+" : "−"} {change.field.replace("spec.", "")}:{" "}
                  {isTimestamp(value) ? dateTime(value as string) : inline(value)}
                </div>
              )),
            ),
          )}
        </>
      ))}
      {more}
    </div>
  );
}
