// Which items fit what was typed. Only the nodes know where an address lives, so they are asked.
import { useMemo } from "preact/hooks";
import { searchText } from "../model/describe";
import type { Item } from "../model/network";
import { network, seesHosts } from "./cluster";
import { useQuery } from "./query";

const ADDRESS = /^(\d+(\.\d+){3}|[\da-f]{2}(:[\da-f]{2}){5}|[\da-f:]*::[\da-f:]+)$/;

export function useMatcher(text = "") {
  const what = text.trim().toLowerCase();
  const { data } = useQuery<{ steps: { node: string; name: string }[] }>(
    "why",
    seesHosts.value && ADDRESS.test(what) ? { what } : undefined,
    { everyMs: 30_000 },
  );
  const holder = data?.steps.map((step) => network.value.find(step.name, step.node)).find(Boolean)?.id;
  return useMemo(() => {
    const words = what.split(/\s+/);
    return (item: Item) =>
      !what || item.id === holder || words.every((word) => searchText(item).includes(word));
  }, [what, holder]);
}
