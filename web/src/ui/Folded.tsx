// A section that is closed at first.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";

/** Its content is rendered, and asks the agent, only once it is opened. */
export function Folded({ title, children }: { title: string; children: ComponentChildren }) {
  const [open, setOpen] = useState(false);
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{title}</summary>
      {open && children}
    </details>
  );
}
