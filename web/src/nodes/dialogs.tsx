// What is done to a node as such. Its labels and roles are edited in Change.
import { useState } from "preact/hooks";
import { Check, Text } from "../change/inputs";
import { PlanView } from "../change/PlanView";
import { ReviewDialog } from "../change/ReviewDialog";
import type { Plan } from "../change/types";
import { ledgerProblem, nodes } from "../live/cluster";
import { useQuery } from "../live/query";

interface Props {
  name: string;
  /** The initial value of the dialog's field. */
  preset?: string;
}

export function Rename({ name, preset = "" }: Props) {
  const [to, setTo] = useState(preset);
  return (
    <ReviewDialog
      title={`Rename node ${name}?`}
      verb="Rename"
      keep="Cancel"
      note="References to this node are updated. Traffic is not affected."
      method="node.rename"
      params={to ? { name, to } : undefined}
    >
      <Text label="New name" value={to} onChange={setTo} />
    </ReviewDialog>
  );
}

export function Pause({ name }: Props) {
  const [minutes, setMinutes] = useState("60");
  return (
    <ReviewDialog
      title={`Pause node ${name}?`}
      verb="Pause"
      keep="Cancel"
      note="For manual maintenance: the node repairs no drift and applies no changes. The pause ends automatically."
      method="node.pause"
      params={{ name, for_s: Math.round(+minutes * 60) || 0 }}
    >
      <Text label="Minutes" value={minutes} onChange={setMinutes} />
    </ReviewDialog>
  );
}

export function Resume({ name }: Props) {
  return (
    <ReviewDialog
      title={`Resume node ${name}?`}
      verb="Resume"
      keep="Keep it paused"
      note="The node applies the pending changes and repairs any drift."
      method="node.resume"
      params={{ name }}
    />
  );
}

const removal = (name: string) => ({
  keep: `Keep ${name}`,
  mustType: name,
  destroys: true,
  note: `${name} loses access to the cluster immediately. Its network stays as it is. This cannot be undone: the host would have to join again.`,
});

export function Replace({ name, preset = "" }: Props) {
  const [by, setBy] = useState(preset);
  return (
    <ReviewDialog
      {...removal(name)}
      title={`Replace node ${name}?`}
      verb="Replace"
      method="node.replace"
      params={by ? { name, by } : undefined}
    >
      <Text label="Replacement node" hint="inherits the name and objects" value={by} onChange={setBy} />
    </ReviewDialog>
  );
}

export function Remove({ name }: Props) {
  const [all, setAll] = useState(false);
  const [lost, setLost] = useState(false);
  const silent = nodes.value
    .filter((node) => node.decides && node.member !== "alive")
    .map((node) => node.name);
  const mayBeLost = ledgerProblem.value && silent.includes(name);
  return (
    <ReviewDialog
      {...removal(name)}
      title={`Remove node ${name}?`}
      verb="Remove"
      method="node.remove"
      params={{ name, with_admitted: all, ...(mayBeLost && lost && { lost, also: silent }) }}
    >
      <Check label="Also remove all nodes that it admitted" value={all} onChange={setAll} />
      {mayBeLost && (
        <Check
          label={`Declare ${silent.join(", ")} permanently lost, and continue without the quorum`}
          value={lost}
          onChange={setLost}
        />
      )}
    </ReviewDialog>
  );
}

export function Leave({ name }: Props) {
  // Leaving has no plan of its own: the others do what a removal asks of them.
  const { data, problem } = useQuery<Plan>("node.remove", { name, dry_run: true, force: true });
  return (
    <ReviewDialog
      {...removal(name)}
      title={`Remove this node, ${name}, from the cluster?`}
      verb="Leave"
      method="cluster.leave"
      params={(data ?? problem) && {}}
    >
      <p>Objects that are configured only on {name} are removed from the cluster.</p>
      {data && <PlanView plan={data} />}
    </ReviewDialog>
  );
}
