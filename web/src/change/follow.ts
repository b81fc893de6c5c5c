// Makes the references within the draft follow the name of a new object while it is typed.
import type { Json } from "../api/types";
import { referencesTo } from "./documents";
import { editDraft, generation, kinds, reading } from "./draft";
import { textOf } from "./values";

/**
 * By an object and the name that was last typed for it: the references that had this name before the object
 * did. They mean something else, such as the NIC eth1 while a VLAN is on its way to being called eth10.
 */
const foreign = new Map<number, { key: string; places: string[] }>();

const placeOf = ({ index, path }: { index: number; path: unknown[] }) => [index, ...path].join("/");

/** Called when the name gets the focus. The result takes each name that is typed from then on. */
export function followName(index: number, kind: string) {
  const keyOf = (name: string) => `${generation.value} ${name}`;
  const referring = (name: string) => referencesTo({ kind, name }, reading.value.docs, kinds.value);
  const name = textOf(reading.value.docs[index]?.name);
  const last = foreign.get(index);
  const excluded = last?.key === keyOf(name) ? last.places : undefined;
  // Empty references belong to an empty name only if they were emptied with it.
  const own = name || excluded ? referring(name).filter((each) => !excluded?.includes(placeOf(each))) : [];
  const owned = own.map(placeOf);
  return (value: Json) => {
    const typed = textOf(value);
    const places = referring(typed).map(placeOf);
    foreign.set(index, { key: keyOf(typed), places: places.filter((place) => !owned.includes(place)) });
    for (const { index, path, suffix } of own) editDraft(index, path, typed + suffix);
  };
}
