// The error of a field, with a valid value if one is known. The plan shows its advice and actions.
import type { Json, Problem } from "../api/types";
import { objects } from "../live/cluster";
import { Shape } from "../ui/State";
import { reading } from "./draft";
import { valueAt } from "./values";

const TAG_MAX = 4094;

function nextFreeTag(after: number) {
  const taken = new Set([...objects.value, ...reading.value.docs].map(({ spec }) => valueAt(spec, ["tag"])));
  for (let tag = after + 1; tag <= TAG_MAX; tag++) if (!taken.has(tag)) return tag;
}

interface Props {
  problem: Problem;
  value?: Json;
  onMend: (value: Json) => void;
}

export function Mistake({ problem: { code, what, why }, value, onMend }: Props) {
  const free = code === "vlan-tag-taken" && nextFreeTag(Number(value));
  return (
    <p class="msg">
      <Shape of="stop" />
      <span>
        {what}
        {why && `: ${why}`}{" "}
        {free && (
          <button class="btn sm" onClick={() => onMend(free)}>
            Use {free}, the next free tag
          </button>
        )}
      </span>
    </p>
  );
}
