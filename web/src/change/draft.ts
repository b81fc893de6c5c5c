// The change being written. Its YAML text is the truth; the form is a view of what the agent read in it.
// The browser stores it, so it survives a reload, a restart of the agent and a sign-out.
import { batch, computed, signal } from "@preact/signals";
import { call, problemOf } from "../api/client";
import type { Json, Problem } from "../api/types";
import type { Base } from "./bases";
import { appendText, editText } from "./edit";
import type { Doc, Kind, Lines } from "./types";
import { withValue, type Path } from "./values";

export interface Draft {
  text: string;
  message: string;
  bases: Base[];
  /** As karctl's --label, --prune and --provisional. */
  label?: string;
  prune?: boolean;
  provisional?: boolean;
  /** It was begun with New, so it must not replace an object unasked. */
  creates?: boolean;
  /** The draft that was last applied or discarded, in case it is wanted again. */
  previous?: Draft;
}

interface Reading {
  text: string;
  docs: Doc[];
  /** Absent while `docs` is only what the form expects the agent to read. */
  lines?: Lines[];
  problem?: Problem;
}

const EMPTY: Draft = { text: "", message: "", bases: [] };
/** A text of the API has at most 64 KiB, a character at most 4 bytes. */
const PART = /.{1,16000}/gsu;

const stored = () => ({ ...EMPTY, ...(JSON.parse(localStorage.getItem("draft") ?? "{}") as Partial<Draft>) });

export const draft = signal<Draft>(stored());
export const reading = signal<Reading>({ text: "", docs: [], lines: [] });
export const isRead = computed(() => reading.value.text === draft.value.text && !!reading.value.lines);
export const kinds = signal<Kind[]>([]);
/** The document that the form shows, and the pointer of its focused field. */
export const shown = signal(0);
export const focused = signal("");

addEventListener("storage", () => (draft.value = stored()));

export function updateDraft(changed: Partial<Draft>) {
  draft.value = { ...draft.value, ...changed };
  try {
    localStorage.setItem("draft", JSON.stringify(draft.value));
  } catch {
    // The browser stores more than the agent reads, which says that such a text is too long.
  }
}

export function closeDraft() {
  const previous = { ...draft.value, previous: undefined };
  draft.value = EMPTY;
  shown.value = 0;
  updateDraft({ previous });
  reading.value = { text: "", docs: [], lines: [] };
}

export const kindOf = (name?: Json) =>
  kinds.value.find((kind) => name && (kind.name === name || kind.alias === name));

export async function loadKinds() {
  if (!kinds.value.length) kinds.value = (await call<{ kinds: Kind[] }>("schema")).kinds;
}

/** Has the agent read the text. After a syntax error the form keeps showing the last documents. */
export async function readDraft() {
  const { text } = draft.value;
  let result: Omit<Reading, "text">;
  try {
    await loadKinds();
    result = await call("yaml.parse", { text: text.match(PART) ?? [] });
    for (const doc of result.docs) if (doc.op === "put") delete doc.op;
  } catch (error) {
    result = { docs: reading.value.docs, lines: [], problem: problemOf(error) };
  }
  if (text === draft.value.text) reading.value = { ...result, text };
}

let edits = Promise.resolve();

export const afterEdits = (run: () => void) => void edits.then(run);

/** Sets or removes a member of a document, or with an empty path removes the document. */
export function editDraft(index: number, path: Path, value?: Json) {
  edits = edits.then(async () => {
    while (reading.value.text !== draft.value.text) await readDraft();
    const { docs, problem } = reading.value;
    if (problem || !docs[index]) return;
    const edited = withValue(docs[index], path, value) as Doc | undefined;
    const text = editText(draft.value.text, docs, index, edited, path);
    batch(() => {
      reading.value = { text, docs: withValue(docs, [index], edited) as Doc[] };
      updateDraft({ text });
    });
  });
}

/** Adds YAML after what is written already, and shows its first document. */
export function addToDraft(yaml: string) {
  edits = edits.then(async () => {
    if (reading.value.text !== draft.value.text) await readDraft();
    shown.value = reading.value.docs.length;
    updateDraft({ text: appendText(draft.value.text, yaml) });
    await readDraft();
  });
}
