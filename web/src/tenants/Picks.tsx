// A dialog that builds a small change from a few pickers, and shows its plan below them.
import type { ComponentChildren } from "preact";
import { useEffect, useId, useState } from "preact/hooks";
import type { Spec } from "../api/types";
import { ReviewDialog } from "../change/ReviewDialog";

/** The nodes validate the change when typing has paused for so long. */
const SETTLE_MS = 300;

export type Option = [value: string, text: string];

interface PickProps {
  label: string;
  value: string;
  onChange: (value: string) => void;
  /** Without them, the value is typed. */
  options?: Option[];
  hint?: string;
  first?: boolean;
}

export function Pick({ label, value, onChange, options, hint, first }: PickProps) {
  const id = useId();
  const common = { id, class: "in", value, autofocus: first };
  return (
    <div>
      <label class="b" for={id}>
        {label}
      </label>
      {options ? (
        <select {...common} onChange={(event) => onChange(event.currentTarget.value)}>
          {!options.some(([one]) => one === value) && <option value={value}>Choose…</option>}
          {options.map(([one, text]) => (
            <option value={one}>{text}</option>
          ))}
        </select>
      ) : (
        <input
          {...common}
          placeholder={hint}
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          onInput={(event) => onChange(event.currentTarget.value)}
        />
      )}
    </div>
  );
}

/** The values of a dialog's pickers, and the props that bind one of them. */
export function usePicks<Values extends Record<string, string>>(initial: () => Values) {
  const [values, setValues] = useState(initial);
  const bind = (name: keyof Values) => ({
    value: values[name] as string,
    onChange: (value: string) => setValues((old) => ({ ...old, [name]: value })),
  });
  return [values, bind] as const;
}

interface Props {
  title: string;
  note: string;
  /** Undefined while a required value is missing. */
  docs?: Spec[];
  children: ComponentChildren;
}

export function PicksDialog({ title, note, docs, children }: Props) {
  const text = JSON.stringify(docs);
  const [settled, setSettled] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), SETTLE_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return (
    <ReviewDialog
      title={title}
      verb="Apply"
      keep="Cancel"
      note={note}
      method="change.apply"
      params={docs && settled === text ? { docs } : undefined}
    >
      <div class="picks">{children}</div>
    </ReviewDialog>
  );
}
