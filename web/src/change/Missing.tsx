// The fields that are still to be filled in. They are not shown as errors.
import type { Problem } from "../api/types";
import { capital } from "../model/format";
import { kindOf, reading, reveal, titleOfDoc } from "./draft";
import { rowNoun } from "./Rows";
import { textOf, valueAt } from "./values";

export function isBlank({ code, at = "" }: Problem) {
  const value = valueAt(reading.value.docs, at.split("/").slice(2));
  return code === "field-missing" || (at.split("/").length > 3 && value !== undefined && !textOf(value));
}

function describe({ at = "", what }: Problem) {
  const [, , index, member, name, row = ""] = at.split("/");
  const doc = reading.value.docs[Number(index)];
  const field = kindOf(doc?.kind)?.fields.find((each) => each.name === name);
  const label =
    member !== "spec"
      ? member
      : field?.fields && /^\d+$/.test(row)
        ? `${rowNoun(field)} ${+row + 1}`
        : field?.label;
  return capital(doc && label ? `${label} of ${titleOfDoc(doc)}` : what);
}

export function Missing({ of }: { of: Problem[] }) {
  const places = new Map(of.map((problem) => [describe(problem), problem.at]));
  return places.size ? (
    <div class="pad missing">
      <h3>Still to fill in</h3>
      <ul>
        {[...places].map(([text, at]) => (
          <li>
            <button class="btn quiet" disabled={!at} onClick={() => reveal(at!)}>
              {text}
            </button>
          </li>
        ))}
      </ul>
    </div>
  ) : null;
}
