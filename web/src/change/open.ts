// How the other views begin a change. Nothing here changes the cluster.
import { h } from "preact";
import { call, problemOf } from "../api/client";
import type { Change, KarObject, ObjectRef, Spec } from "../api/types";
import { go } from "../frame/router";
import { headline } from "../history/words";
import { info, objects } from "../live/cluster";
import { count, isolate, kindName, someOf } from "../model/format";
import { baseFor, baseOf } from "./bases";
import { dialog, showProblem } from "./dialog";
import { addToDraft, draft, kindOf, loadKinds, readDraft, reading, shown, updateDraft } from "./draft";
import { titleOf } from "./plan";
import { ReviewDialog, type Question } from "./ReviewDialog";
import { textOf } from "./values";
import { toYaml } from "./yaml";

export function openYaml(yaml: string) {
  addToDraft(yaml);
  go("change");
}

/** `preset` has members of the document: name, nodes, spec. */
export function openCreate(kind: string, preset: Spec = {}) {
  loadKinds().then(() => {
    const nodes = kindOf(kind)?.single_node ? info.value!.node!.name : "all";
    if (!preset.name) updateDraft({ creates: true });
    openYaml(toYaml({ kind, name: "", nodes, spec: {}, ...preset }));
  }, showProblem);
}

async function edit({ kind, name, node }: ObjectRef) {
  await readDraft();
  const base = baseOf(await call<KarObject>("object.show", { kind, name, node }), kindOf(kind));
  const { docs } = reading.value;
  const bases = docs.map((doc) => baseFor(doc, docs, draft.value.bases));
  const index = bases.findIndex((other) => JSON.stringify(other?.ref) === JSON.stringify(base.ref));
  if (index < 0) {
    updateDraft({
      bases: [...(reading.value.problem ? draft.value.bases : bases.filter((other) => !!other)), base],
    });
    addToDraft(toYaml(base.doc));
  } else shown.value = index;
  go("change");
}

export const openEdit = (object: ObjectRef) => void edit(object).catch(showProblem);

export function openNicSettings(node: string, name: string) {
  edit({ kind: "nic", name, node }).catch((error) =>
    problemOf(error).code === "not-found" ? openCreate("nic", { name, nodes: node }) : showProblem(error),
  );
}

export function openAdopt(node: string, name: string) {
  call<{ adopt?: { kind: string; spec: Spec } }>("nic.show", { name, node }).then(
    ({ adopt }) =>
      adopt ? openCreate(adopt.kind, { name, nodes: node, spec: adopt.spec }) : openNicSettings(node, name),
    showProblem,
  );
}

export function openReview(question: Question) {
  dialog.value = h(ReviewDialog, question);
}

/** Deleting the settings of a NIC, or what was adopted, gives the interface back. */
export function openDelete(what: ObjectRef | ObjectRef[]) {
  const docs = [what].flat().map(({ kind, name, node }) => ({ op: "delete", kind, name, node }));
  const first = docs[0]!;
  const object = objects.value.find(
    ({ kind, name, node }) =>
      kind === first.kind && name === first.name && (!first.node || node === first.node),
  );
  const spec = object?.spec ?? {};
  const verb = first.kind === "nic" || spec.adopt ? "Give back" : "Delete";
  const below =
    verb === "Delete" ? (spec.switch ?? spec.vale ?? spec.uplink ?? spec.parent ?? spec.vlan) : first.name;
  const several = docs.length > 1;
  openReview({
    title: several
      ? `${verb} ${count(docs.length, kindName(first.kind))}: ${someOf(docs.map(({ name }) => name))}?`
      : `${verb} ${first.kind === "nic" ? "the settings of " : ""}${titleOf(first)} on ${first.node ?? count(object?.on.length ?? 0, "node")}?`,
    verb,
    keep: `Keep ${several ? "them" : first.name}`,
    destroys: true,
    note: `${below && !several ? textOf(below) + " stays. " : ""}You can undo this from History.`,
    method: "change.apply",
    params: { docs },
  });
}

export function openUndo(record: Change) {
  openReview({
    title: `Undo “${isolate(headline(record))}”?`,
    verb: "Undo",
    keep: "Keep it",
    note: "The undo is a change of its own and can be undone too.",
    method: "change.undo",
    params: { change: record.change },
  });
}
