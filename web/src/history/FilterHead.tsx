// A title with a search field and counts that filter. Both live in the address.
import type { ComponentChildren } from "preact";
import { params, setParams } from "../frame/router";
import { UNKNOWN } from "../model/format";

interface Props {
  title: string;
  hint: string;
  pills: [show: string | undefined, label: string, count?: number | string][];
  children: ComponentChildren;
}

export const matches = (...texts: (string | undefined)[]) =>
  texts
    .join(" ")
    .toLowerCase()
    .includes(params.value.q?.toLowerCase() ?? "");

export function FilterHead({ title, hint, pills, children }: Props) {
  return (
    <div class="head">
      <h1>{title}</h1>
      <div class="filters">
        <input
          class="in"
          type="search"
          aria-label={hint}
          placeholder={hint}
          value={params.value.q ?? ""}
          onInput={(event) => setParams({ q: event.currentTarget.value })}
        />
        {pills.map(([show, label, count]) => (
          <button class="pill" aria-pressed={params.value.show === show} onClick={() => setParams({ show })}>
            {label} <b>{count ?? UNKNOWN}</b>
          </button>
        ))}
        <span class="grow" />
        {children}
      </div>
    </div>
  );
}
