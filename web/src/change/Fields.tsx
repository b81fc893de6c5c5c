// The form of one document. Its labels, groups and choices all come from the agent's schema.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { sessionProject } from "../api/client";
import type { Json, Problem } from "../api/types";
import { nodes } from "../live/cluster";
import { capital } from "../model/format";
import { groupBy } from "../model/network";
import { baseFor } from "./bases";
import { errorsAt, pointerOf, type Scope } from "./controls";
import { nodesOf } from "./documents";
import { draft, editDraft, focusRequest, reading } from "./draft";
import { FormField } from "./Field";
import { followName } from "./follow";
import { Radios } from "./inputs";
import { NodesField } from "./NodesField";
import type { Choice, Doc, Field, Kind } from "./types";
import { valueAt } from "./values";

interface Props {
  scope: Scope;
  kind: Kind;
}

const INTERFACE_NAME = "up to 63 characters; with at most 15 it is also the interface's name on the hosts";
const NAME_HELP: Record<string, string> = {
  firewall: "up to 63 characters",
  router: "up to 63 characters; guests are called PORT.NAME.internal",
  project: "up to 24 characters from a-z, 0-9 and -; it cannot be changed later",
};

/** A project's names are stored with its own name and a dot before them. */
const nameHelp = (kind: Kind) =>
  sessionProject.value
    ? `up to ${62 - sessionProject.value.length} characters, unique in the project`
    : (NAME_HELP[kind.name] ?? (kind.interface ? INTERFACE_NAME : undefined));

const RENAME: Field = {
  name: "to",
  type: "text",
  label: "new name",
  help: "renames the object; references to it are updated",
};

const pathTo = (name: string) => (name === "nodes" ? [name] : ["spec", name]);
const fieldOf = (kind: Kind, name?: string) => kind.fields.find((field) => field.name === name);
const isSet = (doc: Doc, name: string) => (valueAt(doc, pathTo(name)) ?? false) !== false;
const namesIn = ({ options }: Choice) => [...new Set(options.flatMap(({ fields }) => fields))];

function Member({ scope, kind, name, required }: Props & { name: string; required?: boolean }) {
  const field = fieldOf(kind, name);
  if (!field) return <NodesField {...{ scope, kind }} />;
  return <FormField scope={scope} field={required ? { ...field, required } : field} path={pathTo(name)} />;
}

/** The value with which an option's first field begins. While it is empty, the form is incomplete. */
function initialValue(field?: Field): Json {
  if (!field) return "all";
  if (field.type === "bool") return true;
  const key = field.fields?.find(({ type }) => type === "node")?.name;
  return key ? [0, 1].map((i) => (nodes.value[i] ? { [key]: nodes.value[i].name } : {})) : "";
}

function Alternatives({ scope, kind, choice }: Props & { choice: Choice }) {
  const { doc, index } = scope;
  const { options } = choice;
  // An option stays selected while its fields are empty.
  const [last, setLast] = useState(0);
  const inUse = options.map(({ fields: [first] }) => !!first && isSet(doc, first));
  const selected = inUse[last] || !inUse.includes(true) ? last : inUse.indexOf(true);
  useLayoutEffect(() => setLast(selected), [selected]);
  const { fields } = options[selected]!;
  function choose(to: number) {
    const [first] = options[to]!.fields;
    for (const name of namesIn(choice))
      if (!options[to]!.fields.includes(name) && valueAt(doc, pathTo(name)) !== undefined)
        editDraft(index, pathTo(name));
    if (first && !isSet(doc, first)) editDraft(index, pathTo(first), initialValue(fieldOf(kind, first)));
    setLast(to);
  }
  const isImplied = (name: string) => name === fields[0] && valueAt(doc, pathTo(name)) === true;
  // A field of another option is shown while it has a value, so that the form hides nothing.
  const names = [
    ...fields.filter((name) => !isImplied(name)),
    ...namesIn(choice).filter((name) => !fields.includes(name) && isSet(doc, name)),
  ];
  return (
    <>
      <Radios
        label={capital(choice.label)}
        options={options.map(({ label }) => label)}
        value={selected}
        onChange={choose}
      />
      {names[0] && (
        <div class="form nested">
          {names.map((name) => (
            <Member key={name} {...{ scope, kind, name }} required={name === fields[0]} />
          ))}
        </div>
      )}
    </>
  );
}

/** Opens when one of its fields has a value or an error. */
function Group({ title, inUse, children }: { title: string; inUse: boolean; children: ComponentChildren }) {
  const box = useRef<HTMLDetailsElement>(null);
  useLayoutEffect(() => {
    if (inUse) box.current!.open = true;
  }, [inUse]);
  return (
    <details class="group" ref={box}>
      <summary>{title}</summary>
      <div class="form">{children}</div>
    </details>
  );
}

/** References within the draft follow the name of a new object. */
function Name({ scope, kind }: Props) {
  const isNic = kind.name === "nic";
  const field: Field = isNic
    ? { name: "name", type: "ref", label: "interface", required: true, refers: [kind.name] }
    : {
        name: "name",
        type: "text",
        required: true,
        help: nameHelp(kind),
      };
  const follow = isNic ? undefined : () => followName(scope.index, kind.name);
  return <FormField {...{ scope, field, follow }} path={["name"]} />;
}

/** Gives the focus to the control that is closest to `focusRequest`, or else to the first. */
function useRequestedFocus(index: number) {
  const form = useRef<HTMLDivElement>(null);
  const request = focusRequest.value;
  useLayoutEffect(() => {
    if (!`${request}/`.startsWith(`/docs/${index}/`)) return;
    const controls = [...form.current!.querySelectorAll<HTMLElement>("input, select")];
    const isRelated = (at: string) => `${request}/`.startsWith(at + "/") || at.startsWith(request + "/");
    const whole = request === `/docs/${index}`;
    const related = controls.find(({ dataset: { at } }) => at && isRelated(at));
    const target = whole ? controls.find((each) => each.matches(":not([type=radio]), :checked")) : related;
    if (!whole) target?.closest("details")?.setAttribute("open", "");
    target?.focus();
    focusRequest.value = "";
  }, [request]);
  return form;
}

export function Fields({
  index,
  doc,
  kind,
  errors,
}: {
  index: number;
  doc: Doc;
  kind: Kind;
  errors: Problem[];
}) {
  const exists = !!baseFor(doc, reading.value.docs, draft.value.bases);
  const scope: Scope = { index, doc, exists, errors, nodes: nodesOf(doc, nodes.value) };
  const form = useRequestedFocus(index);
  const renames = exists && !["nic", "node", "project"].includes(kind.name);
  const groups = groupBy(
    kind.fields.filter((field) => !field.read_only),
    (field) => field.group,
  );
  const hasNodes = sessionProject.value ? kind.name === "port" : !kind.managed && kind.name !== "firewall";
  const basic = [...(hasNodes ? ["nodes"] : []), ...(groups.get(undefined) ?? []).map(({ name }) => name)];
  // A choice takes the place of its first field.
  const rows = new Set(
    basic.map((name) => kind.choices?.find((each) => namesIn(each).includes(name)) ?? name),
  );
  const inUse = ({ name }: Field) =>
    valueAt(doc, pathTo(name)) != null || errorsAt(errors, pointerOf(scope, pathTo(name))).length > 0;
  const folded = [...groups].sort(([a], [b]) => +(a === "Advanced") - +(b === "Advanced"));
  return (
    <div class="form" ref={form}>
      {!exists && <Name {...{ scope, kind }} />}
      {[...rows].map((row) =>
        typeof row === "string" ? (
          <Member key={row} {...{ scope, kind }} name={row} />
        ) : (
          <Alternatives key={row.label} {...{ scope, kind }} choice={row} />
        ),
      )}
      <div>
        {folded.map(
          ([title, fields]) =>
            title && (
              <Group key={title} title={title} inUse={fields.some(inUse)}>
                {fields.map(({ name }) => (
                  <Member key={name} {...{ scope, kind, name }} />
                ))}
              </Group>
            ),
        )}
        {renames && (
          <Group title="Rename" inUse={doc.to != null}>
            <FormField scope={scope} field={RENAME} path={["to"]} />
          </Group>
        )}
      </div>
    </div>
  );
}
