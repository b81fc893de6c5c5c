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
}

export function Rename({ name }: Props) {
  const [to, setTo] = useState("");
  return (
    <ReviewDialog
      title={`Rename node ${name}?`}
      verb="Rename"
      keep="Keep the name"
      note="What names it follows. No network changes."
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
      keep="Keep it going"
      note="For work by hand: nothing is repaired there, and changes wait. It ends by itself."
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
      note="What waited is applied, and what was changed by hand is put right."
      method="node.resume"
      params={{ name }}
    />
  );
}

const removal = (name: string) => ({
  keep: `Keep ${name}`,
  mustType: name,
  destroys: true,
  note: `${name} is locked out at once; the network of its host stays as it is. This cannot be undone: it would have to join again.`,
});

export function Replace({ name }: Props) {
  const [by, setBy] = useState("");
  return (
    <ReviewDialog
      {...removal(name)}
      title={`Replace node ${name}?`}
      verb="Replace"
      method="node.replace"
      params={by ? { name, by } : undefined}
    >
      <Text label="By node" hint="it takes the name and the objects" value={by} onChange={setBy} />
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
      <Check label="And every node that it let in" value={all} onChange={setAll} />
      {mayBeLost && (
        <Check
          label={`Give up ${silent.join(", ")} as lost, and decide without them`}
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
      title={`Let ${name} leave the cluster?`}
      verb="Leave"
      method="cluster.leave"
      params={(data ?? problem) && {}}
    >
      <p>The cluster forgets the objects that stand on {name} alone.</p>
      {data && <PlanView plan={data} />}
    </ReviewDialog>
  );
}
