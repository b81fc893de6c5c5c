// The actions of a row: the common ones beside it, all of them in its menu.
import { useId, useRef, useState } from "preact/hooks";
import { ActionButton, changesOf, tabsOf, type Action } from "../details/actions";
import { select } from "../frame/selection";
import type { Item } from "../model/network";
import { moveFocus } from "../ui/arrows";
import { Icon } from "../ui/Icon";

export function RowActions({ item, roomy }: { item: Item; roomy: boolean }) {
  const id = useId();
  const button = useRef<HTMLButtonElement>(null);
  const [place, setPlace] = useState<Record<string, number>>();
  const actions: Action[] = [
    ...tabsOf(item).map((tab) => ({
      text: tab,
      common: tab !== "YAML",
      run: () => select(item, undefined, tab),
    })),
    ...changesOf(item),
  ];
  function placeMenu({ newState }: ToggleEvent) {
    if (newState !== "open") return;
    const { top, bottom, right } = button.current!.getBoundingClientRect();
    setPlace({
      right: innerWidth - right,
      ...(top > innerHeight / 2 ? { bottom: innerHeight - top } : { top: bottom }),
    });
  }
  return (
    <div class="acts">
      {roomy &&
        actions.map(
          (action) => action.common && <ActionButton action={action} look="sm quiet rowact" tabIndex={-1} />,
        )}
      <button ref={button} class="btn sm quiet" aria-label={`More for ${item.name}`} popovertarget={id}>
        <Icon name="more" />
      </button>
      <div
        id={id}
        class="menu"
        popover="auto"
        style={place}
        onBeforeToggle={placeMenu}
        onClickCapture={(event) => event.currentTarget.hidePopover()}
        onKeyDown={moveFocus}
      >
        {place &&
          actions.map((action) => (
            <div data-row>
              <ActionButton action={action} look="quiet" />
            </div>
          ))}
      </div>
    </div>
  );
}
