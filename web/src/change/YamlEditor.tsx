// The draft's text: a textarea over a coloured copy of its lines, with errors at their line.
import { useEffect, useRef } from "preact/hooks";
import { sessionProject } from "../api/client";
import type { Problem } from "../api/types";
import { Panel } from "../ui/Panel";
import { draft, focused, reading, updateDraft } from "./draft";
import { commentOf } from "./edit";
import { Check, Copy, Text } from "./inputs";
import { lineOf } from "./values";

/** A longer text is not coloured, so that typing stays fast. */
const COLOURED_MAX = 500;

function Line({ text, note, lit }: { text: string; note?: string; lit: boolean }) {
  const comment = commentOf(text);
  const key = /^[ -]*[\w.-]+(?=:)/.exec(text)?.[0] ?? "";
  return (
    <div class={note ? "e" : lit ? "at" : ""}>
      <span class="k">{key}</span>
      {text.slice(key.length, text.length - comment.length)}
      <span class="dim">{comment}</span>
      {note && <span class="note">{note}</span>}
    </div>
  );
}

export const lineOfError = ({ at, line }: Problem) => line ?? lineOf(reading.value.lines, at);

export function YamlEditor({ errors }: { errors: Problem[] }) {
  const { text, label, prune, provisional } = draft.value;
  const lines = text.split("\n");
  const lit = lineOf(reading.value.lines, focused.value);
  const notes = new Map([...errors].reverse().map((error) => [lineOfError(error), error.what]));
  const frame = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const box = frame.current!;
    const line = box.querySelector<HTMLElement>(`[aria-hidden] > :nth-child(${lit ?? 0})`);
    if (line) box.scrollTop = line.offsetTop - box.clientHeight / 2;
  }, [lit]);
  return (
    <Panel title="YAML" action={<Copy text={text} />}>
      <div class="editor-frame" ref={frame}>
        <div class="editor">
          {lines.length <= COLOURED_MAX && (
            <div aria-hidden="true">
              {lines.map((line, i) => (
                <Line text={line} note={notes.get(i + 1)} lit={lit === i + 1} />
              ))}
            </div>
          )}
          <textarea
            aria-label="YAML"
            aria-invalid={notes.size > 0}
            spellcheck={false}
            autocapitalize="off"
            value={text}
            onFocus={() => (focused.value = "")}
            onInput={(event) => updateDraft({ text: event.currentTarget.value })}
          />
        </div>
      </div>
      <details class="options" open={!!label || provisional}>
        <summary>Options</summary>
        <div class="review">
          <Text
            label="Label"
            hint="marks these objects as one set"
            value={label}
            onChange={(label) => updateDraft({ label })}
          />
          <Check
            label="Delete objects with this label that are not in this change"
            disabled={!label}
            value={prune}
            onChange={(prune) => updateDraft({ prune })}
          />
          {!sessionProject.value && (
            <Check
              label="Apply without waiting for the quorum to grant names and VNIs"
              value={provisional}
              onChange={(provisional) => updateDraft({ provisional })}
            />
          )}
        </div>
      </details>
    </Panel>
  );
}
