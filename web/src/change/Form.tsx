// The documents of the draft as a form, one at a time, built from the agent's schema.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { ObjectRef, Problem } from "../api/types";
import { nodes, objects } from "../live/cluster";
import { useQuery } from "../live/query";
import { count, kindName } from "../model/format";
import { Icon } from "../ui/Icon";
import { Panel } from "../ui/Panel";
import { Shape } from "../ui/State";
import { baseFor } from "./bases";
import { draft, editDraft, focused, kindOf, kinds, reading, shown } from "./draft";
import { errorsAt, FormField, type Scope } from "./Field";
import { openCreate } from "./open";
import { titleOf } from "./plan";
import type { Doc, Field, Kind } from "./types";
import { listOf, textOf, valueAt } from "./values";

/** Optional fields that most objects of a kind have; the others are folded while they are unset. */
const USUAL: Record<string, string[]> = {
  bond: ["mode"],
  vlan: ["address"],
  overlay: ["endpoints", "vlan"],
  switch: ["uplink"],
  vale: ["vlan"],
  port: ["switch", "type", "owner"],
  route: [],
};

const refOf = (doc: Doc): ObjectRef => ({ kind: textOf(doc.kind), name: textOf(doc.name) });

function useScope(index: number, doc: Doc, kind: Kind, errors: Problem[]): Scope {
  const all = nodes.value.map(({ name }) => name);
  const named = all.filter((name) => listOf(doc.nodes).includes(name));
  const nics = useQuery<{ nics: { name: string }[] }>("nic.list", { node: named[0] }).data?.nics ?? [];
  const suggest: Scope["suggest"] = ({ type, refers = [] }) => {
    if (type === "node" || type === "nodes")
      return (type === "node" || kind.single_node ? all : ["all", ...all]).map((name) => [name]);
    const known = [
      ...reading.value.docs.map(refOf),
      ...nics.map(({ name }) => ({ kind: "nic", name })),
      ...objects.value,
    ];
    return [
      ...new Map(
        known
          .filter((other) => refers.includes(other.kind))
          .map((other) => [other.name, kindName(other.kind)]),
      ),
    ];
  };
  return { index, doc, errors, suggest, nodes: named[0] ? named : all };
}

function Fields({ index, doc, kind, errors }: { index: number; doc: Doc; kind: Kind; errors: Problem[] }) {
  const scope = useScope(index, doc, kind, errors);
  // A field that was shown stays, also when it is emptied.
  const [open, setOpen] = useState(new Set<Field>());
  const fields = kind.fields.filter((field) => !field.read_only);
  for (const field of fields)
    if (
      field.required ||
      valueAt(doc, ["spec", field.name]) != null ||
      (USUAL[kind.name]?.includes(field.name) ?? true)
    )
      open.add(field);
  const form = useRef<HTMLDivElement>(null);
  const inputsBefore = useRef(0);
  // The button that led here, or that unfolded the fields, is gone: the first new input takes the focus.
  useLayoutEffect(() => {
    const inputs = form.current!.querySelectorAll<HTMLElement>(".in");
    if (document.activeElement === document.body) inputs[inputsBefore.current]?.focus();
    inputsBefore.current = inputs.length;
  });
  const exists = baseFor(doc, reading.value.docs, draft.value.bases);
  const name: Field = exists
    ? {
        name: "rename to",
        type: "text",
        help: `a new name for ${textOf(doc.name)}; what refers to it follows`,
      }
    : {
        name: "name",
        type: "text",
        required: true,
        help: kind.help,
        refers: kind.name === "nic" ? ["nic"] : [],
      };
  const place: Field = {
    name: "nodes",
    type: "nodes",
    help: kind.single_node ? "the node that has it" : "all, names (n1, n2), or labels (rack=a)",
  };
  return (
    <div class="form" ref={form}>
      {!(exists && ["nic", "node"].includes(kind.name)) && (
        <FormField scope={scope} field={name} path={[exists ? "to" : "name"]} />
      )}
      {!kind.managed && <FormField scope={scope} field={place} path={["nodes"]} />}
      {[...open].map((field) => (
        <FormField key={field.name} scope={scope} field={field} path={["spec", field.name]} />
      ))}
      {open.size < fields.length && (
        <button class="btn quiet" onClick={() => setOpen(new Set([...open, ...fields]))}>
          <Icon name="right" />
          {count(fields.length - open.size, "more field")}, all at their default
        </button>
      )}
      <button
        class="btn quiet"
        onClick={() => {
          editDraft(index, []);
          shown.value = 0;
        }}
      >
        <Icon name="x" />
        Leave it out of this change
      </button>
    </div>
  );
}

function Kinds() {
  return (
    <div class="kinds">
      {kinds.value
        .filter((kind) => !kind.managed)
        .map(({ name, help }) => (
          <button onClick={() => openCreate(name)}>
            <span class="name">
              <Icon name={name} />
              {name === "nic" ? "NIC settings" : `New ${kindName(name)}`}
            </span>
            <span class="mute">{help}</span>
          </button>
        ))}
    </div>
  );
}

function show(index: number) {
  shown.value = index;
  focused.value = `/docs/${index}`;
}

export function Form({ errors }: { errors: Problem[] }) {
  const { docs, problem } = reading.value;
  const index = shown.value;
  const doc = docs[index];
  const kind = kindOf(doc?.kind);
  return (
    <Panel title="Form" note={problem && "waits until the YAML can be read"}>
      <fieldset disabled={!!problem}>
        {docs[0] && (
          <div class="docs">
            {docs.map((each, i) => (
              <button aria-current={i === index} onClick={() => show(i)}>
                {errorsAt(errors, `/docs/${i}`)[0] && <Shape of="stop" />}
                {titleOf(refOf(each)).trim() || i + 1}
              </button>
            ))}
            <button
              aria-current={!doc}
              aria-label="Add an object to this change"
              onClick={() => (shown.value = docs.length)}
            >
              <Icon name="plus" />
            </button>
          </div>
        )}
        {!doc ? (
          <Kinds />
        ) : kind ? (
          <Fields key={index + kind.name} {...{ index, doc, kind, errors }} />
        ) : (
          <p class="pad mute">This document has no form. Edit it as YAML.</p>
        )}
      </fieldset>
    </Panel>
  );
}
