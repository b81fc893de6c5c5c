// An object's description and labels.
import type { Spec } from "../api/types";
import { labelTexts } from "../model/describe";
import { plain } from "../model/format";

export function About({ spec }: { spec: Spec }) {
  const labels = labelTexts(spec.labels);
  return spec.description || labels[0] ? (
    <div class="described">
      {spec.description && <bdi>{plain(spec.description)}</bdi>}
      {labels.map((label) => (
        <bdi class="tag">{label}</bdi>
      ))}
    </div>
  ) : null;
}
