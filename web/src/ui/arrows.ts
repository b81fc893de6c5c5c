// Arrow keys, Home and End in tables, lists and the topology.

const ROW = "tbody tr,[role=row],[data-row]";
const stopsIn = (element?: Element) =>
  [...(element?.querySelectorAll<HTMLElement>("a,button:enabled,input") ?? [])].filter(
    (stop) => stop.offsetParent,
  );

/** Up and down stay in the column and skip empty cells; left and right go through the row. */
export function moveFocus(event: KeyboardEvent) {
  const from = event.target as HTMLElement;
  const row = from.closest(ROW);
  if (!row || event.altKey || event.defaultPrevented || (from.matches("input") && event.key !== "ArrowDown"))
    return;
  const column = [...row.children].findIndex((cell) => cell.contains(from));
  const rows = [...(event.currentTarget as Element).querySelectorAll(ROW)];
  const down = rows.map((other) => stopsIn(other.role === "row" ? other.children[column] : other)[0]);
  const across = stopsIn(row);
  const y = rows.indexOf(row);
  const x = across.indexOf(from);
  const to = {
    ArrowUp: down.slice(0, y).reverse(),
    ArrowDown: down.slice(y + 1),
    Home: down,
    End: [...down].reverse(),
    ArrowLeft: [across[x - 1]],
    ArrowRight: [across[x + 1]],
  }[event.key];
  if (!to) return;
  event.preventDefault();
  to.find(Boolean)?.focus();
}
