// A long list shows its first items, and the rest when asked.
import { useState } from "preact/hooks";

export function useSome<Item>(items: Item[], most = 12) {
  const [all, setAll] = useState(false);
  const more = !all && items.length > most && (
    <button class="btn quiet more" onClick={() => setAll(true)}>
      and {items.length - most} more
    </button>
  );
  return [all ? items : items.slice(0, most), more] as const;
}
