// Small controls that the views which write have in common.
import type { ComponentChildren } from "preact";
import { useId, useState } from "preact/hooks";
import { canWrite, showsEdits } from "../live/connection";
import { Icon } from "../ui/Icon";

interface Control<Value> {
  label: string;
  value?: Value;
  onChange: (value: Value) => void;
}

export function Text({ label, value, onChange, hint }: Control<string> & { hint?: string }) {
  return (
    <label class="in labelled">
      <span class="mute">{label}</span>
      <input
        value={value ?? ""}
        dir="auto"
        placeholder={hint}
        autocapitalize="off"
        onInput={(event) => onChange(event.currentTarget.value)}
      />
    </label>
  );
}

export function Check({ label, value, onChange, disabled }: Control<boolean> & { disabled?: boolean }) {
  return (
    <label class="ck">
      <input type="checkbox" checked={!!value} disabled={disabled} onChange={() => onChange(!value)} />
      {label}
    </label>
  );
}

interface RadiosProps {
  label: string;
  options: string[];
  value: number;
  onChange: (index: number) => void;
}

export function Radios({ label, options, value, onChange }: RadiosProps) {
  const id = useId();
  return (
    <div role="radiogroup" aria-labelledby={id}>
      <div class="label" id={id}>
        {label}
      </div>
      <div class="checks">
        {options.map((option, i) => (
          <label class="ck">
            <input type="radio" name={id} checked={i === value} onChange={() => onChange(i)} />
            {option}
          </label>
        ))}
      </div>
    </div>
  );
}

interface ActionProps {
  look?: string;
  disabled?: boolean;
  onClick?: () => void;
  children: ComponentChildren;
}

/** A button that leads to a write: disabled offline and for the read-only role. */
export function Action({ look = "", disabled, onClick, children }: ActionProps) {
  if (!showsEdits.value) return null;
  const off = disabled || !canWrite.value;
  return (
    <button class={`btn ${look}`} disabled={off} onClick={onClick}>
      {children}
    </button>
  );
}

export function Copy({ text }: { text: string }) {
  const [copied, setCopied] = useState<string>();
  return (
    <button
      type="button"
      class="btn sm"
      onClick={() => navigator.clipboard.writeText(text).then(() => setCopied(text))}
    >
      <Icon name="copy" />
      {copied === text ? "Copied" : "Copy"}
    </button>
  );
}

export function Command({ text }: { text: string }) {
  return (
    <div class="cmd">
      <code class="grow">{text}</code>
      <Copy text={text} />
    </div>
  );
}
