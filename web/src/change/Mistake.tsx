// The error of a field, with a valid value if one is known. The plan shows its advice and actions.
import type { Json, Problem } from "../api/types";
import { network } from "../live/cluster";
import { Shape } from "../ui/State";
import { reading } from "./draft";
import { unusedTag } from "./proposals";

interface Props {
  problem: Problem;
  value?: Json;
  onMend: (value: Json) => void;
}

export function Mistake({ problem: { code, what, why }, value, onMend }: Props) {
  const free =
    code === "vlan-tag-taken" &&
    unusedTag(Number(value) + 1, { network: network.value, docs: reading.value.docs });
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
