// Summarizes a plan: its errors, warnings, steps and effect on VMs.
import type { Json, ObjectRef, Problem } from "../api/types";
import { compareNames, count, joined, kindName } from "../model/format";
import { groupBy, isProcess } from "../model/network";
import type { FieldChange, NodePlan, Plan, Step } from "./types";
import { isMap } from "./values";

export const titleOf = ({ kind, name }: ObjectRef) => `${kindName(kind)} ${name}`;

/** Merges the errors that differ only in their node. */
export function errorsOf(problem?: Problem): Problem[] {
  const all = problem?.errors ?? (problem ? [problem] : []);
  const keyOf = ({ at, code, detail, node, what, why = "" }: Problem) =>
    JSON.stringify([at, code, detail, ...[what, why].map((text) => (node ? text.split(node) : text))]);
  return [...groupBy(all, keyOf).values()].map((same) => {
    const [first, ...others] = same.sort((a, b) => compareNames(a.node ?? "", b.node ?? ""));
    return {
      ...first!,
      alsoOn: [...new Set(others.flatMap(({ node }) => (node && node !== first!.node ? node : [])))],
    };
  });
}

/** Leaves out the warnings that only name VMs, if the plan lists the VMs. */
export const warningsOf = (plan: Plan) =>
  plan.warnings.filter(({ detail }) => detail !== "affects-vms" || !vmsOf(plan)[0]);

/** The editor shows a concurrent edit above the form, with its own buttons. */
export const forEditor = (problem: Problem): Problem =>
  problem.code === "stale" && problem.detail === "concurrent-edit"
    ? { ...problem, advice: "choose above which version to keep", actions: [] }
    : problem;

const isEntries = (value?: Json): value is Json[] => Array.isArray(value) && isMap(value[0]);
function without(entries: Json[], others: Json[]) {
  const texts = new Set(others.map((entry) => JSON.stringify(entry)));
  return entries.filter((entry) => !texts.has(JSON.stringify(entry)));
}

/** The values that a change removes and adds. Of rules or forwards, only the entries that differ. */
export function sidesOf({ from, to }: FieldChange): Json[][] {
  const entries = isEntries(from) && isEntries(to) ? [without(from, to), without(to, from)] : [];
  return entries.flat()[0] ? entries : [from, to].map((value) => (value === undefined ? [] : [value]));
}

const byName = (plan: Plan) => [...plan.nodes].sort((a, b) => compareNames(a.node, b.node));

/** A project's plan lists only the guests that lose their port. */
const unpluggedOn = ({ unplugged = [] }: Plan, node: string): NonNullable<NodePlan["vms"]> =>
  unplugged.flatMap(({ node: on, port, name = port }) =>
    on === node ? { port, name, effect: "disconnected" } : [],
  );

/** A VM with several ports counts once. It is `disconnected` if any of them is. */
export const vmsOf = (plan?: Plan) =>
  (plan ? byName(plan) : []).flatMap(({ node, vms = unpluggedOn(plan!, node) }) =>
    [...groupBy(vms, ({ name }) => name)].map(([name, ports]) => ({
      name: isProcess(name) ? `${ports[0]!.port} (${name})` : name,
      node,
      port: ports[0]!.port,
      disconnected: ports.some(({ effect }) => (effect ? effect === "disconnected" : onlyDeletes(plan!))),
    })),
  );

/** The steps that say what changes. A node of version 0.2 sends only operations. */
export const effectsOf = ({ steps, operations }: NodePlan): Step[] =>
  steps?.[0] ? steps.filter(({ internal }) => !internal) : operations;

/** The other steps, under the title of the object that causes them. */
export const internalsOf = ({ steps = [] }: NodePlan) => [
  ...groupBy(
    steps.filter(({ internal }) => internal),
    ({ kind, name }) => (kind && name ? titleOf({ kind, name }) : "Other"),
  ),
];

const lines = (steps: Step[]) => steps.map(({ text, disruptive }) => [text, disruptive]);
const merge = (nodes: NodePlan[], keyOf: (node: NodePlan) => unknown) =>
  [...groupBy(nodes, (node) => JSON.stringify(keyOf(node))).values()].map((same) => ({
    ...same[0]!,
    names: same.map(({ node }) => node),
    same,
  }));

/** Nodes with the same effects share one entry, so that 100 nodes stay readable. */
export const groupsOf = (plan: Plan) =>
  merge(byName(plan), (node) => [lines(effectsOf(node)), node.withheld, node.reason, node.notes]);

/** The nodes of such an entry may still differ in their internal steps and operations. */
export const variantsOf = (nodes: NodePlan[]) =>
  merge(nodes, ({ steps = [], operations }) => lines([...steps, ...operations]));

/** Including those that a summary leaves out. */
export const operationsOf = ({ operations, omitted }: NodePlan) =>
  operations.length + (omitted?.operations ?? 0);

/** Resolving a conflict is a change even if every field stays. */
export const changesAnything = (plan: Plan) =>
  plan.docs.some((doc) => doc.action !== "none") ||
  plan.warnings.some(({ detail }) => detail === "closed-conflict");
const onlyDeletes = (plan: Plan) => plan.docs.every((doc) => doc.action === "delete");
export const mayLockOut = (plan: Plan) =>
  !!plan.risks?.length || plan.warnings.some(({ code }) => code === "management");

/** The text of the button, which says the consequence. */
export function consequence(verb: string, plan?: Plan) {
  const vms = vmsOf(plan);
  const lost = vms.filter(({ disconnected }) => disconnected).length;
  const brief = vms.length - lost;
  if (!plan?.nodes.length) return verb;
  const effects = [lost && `disconnect ${count(lost, "VM")}`, brief && `interrupt ${count(brief, "VM")}`];
  if (vms[0]) return `${verb}, ${lost && brief ? "" : "and "}${joined(effects, " and ")}`;
  return verb === "Apply" ? `Apply to ${count(plan.nodes.length, "node")}` : verb;
}
