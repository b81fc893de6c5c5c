// A few items as buttons that open their details.
import { select } from "../frame/selection";
import { byName, type Item } from "../model/network";
import { Icon } from "./Icon";

const CHIPS_MAX = 12;

export function Chips({ items, otherwise }: { items: Item[]; otherwise?: string }) {
  if (!items.length) return <span class="mute">{otherwise}</span>;
  return (
    <div class="vms">
      {items
        .sort(byName)
        .slice(0, CHIPS_MAX)
        .map((item) => (
          <button class="vm" onClick={() => select(item)}>
            <Icon name={item.kind} />
            <bdi>{item.vm ?? item.name}</bdi>
          </button>
        ))}
      {items.length > CHIPS_MAX && `and ${items.length - CHIPS_MAX} more`}
    </div>
  );
}
