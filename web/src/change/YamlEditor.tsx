// The draft's text: a textarea over a coloured copy of its lines, with errors at their line.
import { useEffect, useRef } from "preact/hooks";
import type { Problem } from "../api/types";
import { Panel } from "../ui/Panel";
import { draft, focused, reading, updateDraft } from "./draft";
import { commentOf } from "./edit";
import { chooseFiles } from "./files";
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

export const lineOfError = ({ at, what }: Problem) =>
  lineOf(reading.value.lines, at) ?? Number(/^line (\d+)/.exec(what)?.[1]);

export function YamlEditor({ errors }: { errors: Problem[] }) {
  const { text, label, prune, provisional } = draft.value;
  const lines = text.split("\n");
  const lit = lineOf(reading.value.lines, focused.value);
  const notes = new Map(
    [...errors].reverse().map((error) => [lineOfError(error), error.what.replace(/^line .*?: /, "")]),
  );
  const frame = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const box = frame.current!;
    const line = box.querySelector<HTMLElement>(`[aria-hidden] > :nth-child(${lit ?? 0})`);
    if (line) box.scrollTop = line.offsetTop - box.clientHeight / 2;
  }, [lit]);
  const actions = [
    <button class="btn sm" onClick={chooseFiles}>
      Open a file
    </button>,
    <Copy text={text} />,
  ];
  return (
    <Panel title="The same as YAML" action={actions}>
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
            hint="what these objects belong to"
            value={label}
            onChange={(label) => updateDraft({ label })}
          />
          <Check
            label="Delete what has this label and is not named here"
            disabled={!label}
            value={prune}
            onChange={(prune) => updateDraft({ prune })}
          />
          <Check
            label="Do not wait for names and VNIs to be granted"
            value={provisional}
            onChange={(provisional) => updateDraft({ provisional })}
          />
        </div>
      </details>
    </Panel>
  );
}
