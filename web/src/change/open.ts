// Opens the editor or a review dialog from other views. Nothing here changes the cluster.
import { h } from "preact";
import { call, sessionProject } from "../api/client";
import type { Change, ObjectRef, Spec } from "../api/types";
import { view } from "../frame/router";
import { headline } from "../history/words";
import { objects } from "../live/cluster";
import { count, isolate, kindName, someOf } from "../model/format";
import { addEdit, addNew, addPrepared, addYaml } from "./add";
import { begin } from "./Begin";
import { dialog, showProblem } from "./dialog";
import { titleOf } from "./plan";
import { ReviewDialog, type Question } from "./ReviewDialog";
import type { Doc } from "./types";
import { textOf } from "./values";

/** In the editor, the text joins the draft that is on the screen. */
export const openYaml = (yaml: string) => begin(() => addYaml(yaml), { joins: view.value === "change" });

/**
 * Opens the documents of an action; `inputs` point at the values that the user has to supply. In the
 * editor an action corrects the draft, so it is merged into it.
 */
export const openPrepared = (docs: Doc[], inputs: string[] = []) =>
  begin(() => addPrepared(docs, inputs), { joins: view.value === "change" && !dialog.value });

/** `preset` has members of the document: name, nodes, spec. */
export const openCreate = (kind: string, preset: Spec = {}) => begin(() => addNew(kind, preset));

export const openEdit = (object: ObjectRef) => begin(() => addEdit(object), { object });

export const openNicSettings = (node: string, name: string) => openEdit({ kind: "nic", name, node });

export function openAdopt(node: string, name: string) {
  call<{ adopt?: { kind: string; spec: Spec } }>("nic.show", { name, node }).then(
    ({ adopt }) =>
      adopt ? openCreate(adopt.kind, { name, nodes: node, spec: adopt.spec }) : openNicSettings(node, name),
    showProblem,
  );
}

export const undoNote = () =>
  sessionProject.value ? "There is no undo." : "You can undo this from History.";

export function openReview(question: Question) {
  dialog.value = h(ReviewDialog, question);
}

/** Deleting the settings of a NIC, or an adopted object, leaves the interface in place. */
export function openDelete(what: ObjectRef | ObjectRef[]) {
  const docs = [what].flat().map(({ kind, name, node }) => ({ op: "delete", kind, name, node }));
  const first = docs[0]!;
  const object = objects.value.find(
    ({ kind, name, node }) =>
      kind === first.kind && name === first.name && (!first.node || node === first.node),
  );
  const spec = object?.spec ?? {};
  const verb = first.kind === "nic" ? "Restore" : spec.adopt ? "Release" : "Delete";
  const below =
    verb === "Delete"
      ? (spec.switch ?? spec.vale ?? spec.uplink ?? spec.parent ?? spec.vlan ?? spec.overlay)
      : first.name;
  const several = docs.length > 1;
  openReview({
    title: several
      ? `${verb} ${count(docs.length, kindName(first.kind))}: ${someOf(docs.map(({ name }) => name))}?`
      : `${verb} ${first.kind === "nic" ? "the original settings of " : ""}${titleOf(first)} on ${first.node ?? count(object?.on.length ?? 0, "node")}?`,
    verb,
    keep: verb === "Restore" ? "Cancel" : `Keep ${several ? "them" : first.name}`,
    destroys: true,
    note: `${below && !several ? textOf(below) + " is not deleted. " : ""}${undoNote()}`,
    method: "change.apply",
    params: { docs },
  });
}

export function openDeleteProject(name: string) {
  const members = objects.value.filter(({ spec }) => spec.project === name).length;
  openReview({
    title: `Delete project ${name}${members ? ` with its ${count(members, "object")}` : ""}?`,
    verb: "Delete",
    keep: `Keep ${name}`,
    destroys: true,
    mustType: members ? name : undefined,
    note: `${undoNote()} The project's API tokens end permanently.`,
    method: "change.apply",
    params: { docs: [{ op: "delete", kind: "project", name, ...(members ? { with_members: true } : {}) }] },
  });
}

export function openUndo(record: Change) {
  openReview({
    title: `Undo “${isolate(headline(record))}”?`,
    verb: "Undo",
    keep: "Keep it",
    note: "An undo is recorded as a new change, which can also be undone.",
    defaultMessage: `Undo “${[...headline(record)].slice(0, 60).join("")}”`,
    method: "change.undo",
    params: { change: record.change },
  });
}
