// What a plan comes to, in the page's words.
import type { ObjectRef, Problem } from "../api/types";
import { compareNames, count, kindName, someOf } from "../model/format";
import { groupBy } from "../model/network";
import type { NodePlan, Plan } from "./types";

export const titleOf = ({ kind, name }: ObjectRef) => `${kindName(kind)} ${name}`;

/** What several nodes say of the same field is said once: "tag 120 is taken on n1, n2, n3". */
export function errorsOf(problem?: Problem): Problem[] {
  const ON_NODE = / on (\S+)$/;
  const all = problem?.errors ?? (problem ? [problem] : []);
  return [...groupBy(all, ({ at, what, why }) => [at, what.replace(ON_NODE, ""), why].join()).values()].map(
    (same) => {
      const nodes = same.flatMap(({ what }) => ON_NODE.exec(what)?.[1] ?? []).sort(compareNames);
      return { ...same[0]!, what: same[0]!.what.replace(ON_NODE, () => ` on ${someOf(nodes)}`) };
    },
  );
}

/** Leaves out a warning that only names VMs, where the plan lists them. */
export const warningsOf = (plan: Plan) =>
  plan.warnings.filter(({ what }) => {
    const named = / (?:isolates|touches) (.*)/.exec(what)?.[1]?.split(", ");
    const listed = vmsOf(plan).map(({ name }) => `VM ${name}`);
    return !named?.every((name) => listed.includes(name));
  });

/** The agent's advice names karctl's option for consent; here that is the button. */
export const forPage = (problem: Problem): Problem => ({
  ...problem,
  fix: problem.fix
    ?.replace("see what it does with --dry-run,", "read the plan, then")
    .replace(/karctl .*, then edit again/, "choose above which edit is to stay")
    .replace(/accept it with --yes|say --yes/, "go ahead"),
});

const byName = (plan: Plan) => [...plan.nodes].sort((a, b) => compareNames(a.node, b.node));

/** A VM with several ports counts once. */
export const vmsOf = (plan?: Plan) =>
  (plan ? byName(plan) : []).flatMap(({ node, vms = [] }) => [
    ...new Map(vms.map((vm) => [vm.name, { ...vm, node }])).values(),
  ]);

/** Nodes that will do the same share one entry, so that 100 nodes stay readable. */
export function groupsOf(plan: Plan) {
  const groups = new Map<string, NodePlan & { names: string[] }>();
  for (const node of byName(plan)) {
    const key = JSON.stringify([
      node.operations.map((step) => [step.text, step.disruptive]),
      node.reason,
      node.notes,
    ]);
    groups.set(key, { ...node, names: [...(groups.get(key)?.names ?? []), node.node] });
  }
  return [...groups.values()];
}

export const changesAnything = (plan: Plan) => plan.docs.some((doc) => doc.action !== "none");
export const onlyDeletes = (plan: Plan) => plan.docs.every((doc) => doc.action === "delete");
export const mayLockOut = (plan: Plan) =>
  !!plan.risks?.length || plan.warnings.some(({ code }) => code === "management");

/** The text of the button, which says the consequence. */
export function consequence(verb: string, plan?: Plan) {
  const vms = vmsOf(plan).length;
  if (!plan?.nodes.length) return verb;
  if (vms) return `${verb}, and ${onlyDeletes(plan) ? "cut off" : "interrupt"} ${count(vms, "VM")}`;
  return verb === "Apply" ? `Apply to ${count(plan.nodes.length, "node")}` : verb;
}
