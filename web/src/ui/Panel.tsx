// The title of a view, and the panels below it.
import type { ComponentChildren } from "preact";

interface Props {
  title: ComponentChildren;
  note?: ComponentChildren;
  children?: ComponentChildren;
}

export function Head({ title, note, children }: Props) {
  return (
    <div class="head">
      <div class="grow">
        <h1>{title}</h1>
        {note && <p>{note}</p>}
      </div>
      {children}
    </div>
  );
}

export function Panel({ title, note, action, children }: Props & { action?: ComponentChildren }) {
  return (
    <section class="panel">
      <header>
        <h2>{title}</h2>
        <p class="grow">{note}</p>
        {action}
      </header>
      {children}
    </section>
  );
}
