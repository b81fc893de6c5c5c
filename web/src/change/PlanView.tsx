// A plan: who is interrupted, what the agents warn of, and each node's steps.
import type { Problem } from "../api/types";
import { count, someOf } from "../model/format";
import { Callout } from "../ui/Callout";
import { State } from "../ui/State";
import { changesAnything, forPage, groupsOf, onlyDeletes, vmsOf, warningsOf } from "./plan";
import { useSome } from "./Some";
import type { Plan } from "./types";

export function Problems({ of, warning }: { of: Problem[]; warning?: boolean }) {
  const [some, more] = useSome(of, 3);
  return (
    <>
      {some.map((problem) => (
        <Callout problem={forPage(problem)} warning={warning} />
      ))}
      {more}
    </>
  );
}

function Interrupted({ plan }: { plan: Plan }) {
  const vms = vmsOf(plan);
  const [some, more] = useSome(vms);
  return vms.length ? (
    <div class="callout">
      <State state="degraded">
        {count(vms.length, "VM")}{" "}
        {onlyDeletes(plan) ? "will lose this network at once" : "will be interrupted"}
      </State>
      {[...new Set(some.map((vm) => vm.node))].map((node) => (
        <div>
          <span class="mute">{node}: </span>
          {some.filter((vm) => vm.node === node).map((vm, i) => [i > 0 && ", ", <bdi>{vm.name}</bdi>])}
        </div>
      ))}
      {more}
    </div>
  ) : null;
}

function Steps({ names, operations, reason, notes = [] }: ReturnType<typeof groupsOf>[number]) {
  const [some, more] = useSome(operations);
  return (
    <li>
      <b>{someOf(names, 12)}</b>{" "}
      <span class="mute">
        {reason
          ? `waiting: ${reason.what}`
          : operations[0]
            ? count(operations.length, "step") + (names[1] ? " each" : "")
            : "nothing to do in the kernel"}
      </span>
      <ol>
        {some.map(({ op, text, disruptive }) => (
          <li class={disruptive ? "cut" : ""}>
            <b>{/create|add$/.test(op) ? "+" : /del/.test(op) ? "−" : "~"}</b>
            {text}
            {disruptive && " (interrupts)"}
          </li>
        ))}
      </ol>
      {more}
      {notes.map(({ what, fix }) => (
        <p>
          {what}. To do: {fix}
        </p>
      ))}
    </li>
  );
}

export function Risks({ of, timed }: { of: Plan["risks"]; timed?: boolean }) {
  if (!of?.length) return null;
  const what = timed ? "This may cut you off, so the countdown stays on" : "This may cut you off";
  const why = someOf(of.map(({ node, text }) => `${node}: ${text}`));
  return <Callout problem={{ code: "management", what, why }} warning />;
}

/** `timed`: the change gets a confirmation timer if it is risky. */
export function PlanView({ plan, timed }: { plan: Plan; timed?: boolean }) {
  const [groups, more] = useSome(groupsOf(plan));
  if (!changesAnything(plan) && !plan.risks?.length)
    return <p class="pad mute">Nothing would change: it is so already.</p>;
  return (
    <>
      <Interrupted plan={plan} />
      <Risks of={plan.risks} timed={timed} />
      <Problems of={warningsOf(plan)} warning />
      <ul class="plan">
        {groups.map((group) => (
          <Steps {...group} />
        ))}
      </ul>
      {more}
    </>
  );
}
