// One way to begin.
import type { ComponentChildren } from "preact";

export function Step({
  title,
  note,
  children,
}: {
  title: string;
  note: string;
  children: ComponentChildren;
}) {
  return (
    <li>
      <div>
        <h2>{title}</h2>
        <p class="mute">{note}</p>
      </div>
      {children}
    </li>
  );
}
