// One field of the schema with its label, help and error: one value, one per node, or a list of structs.
import type { ComponentChildren } from "preact";
import { useId, useState } from "preact/hooks";
import type { Json, Spec } from "../api/types";
import { capital } from "../model/format";
import { forwardText, ruleText } from "../model/tenants";
import { Icon } from "../ui/Icon";
import {
  Control,
  errorsAt,
  hasCheckboxes,
  isCheckbox,
  pointerOf,
  type ControlProps,
  type FieldProps,
} from "./controls";
import { nextAddress } from "./documents";
import { editDraft, reveal } from "./draft";
import { Mistake } from "./Mistake";
import type { Field } from "./types";
import { isMap, listOf, textOf, valueAt } from "./values";

export const labelOf = ({ label, name, unit }: Field) =>
  capital(label ?? name) + (unit ? ` (${unit === "us" ? "µs" : unit})` : "");

/** The first error of the field, or else its help. */
export function Help({ scope, field, path, id }: ControlProps) {
  const [error] = errorsAt(scope.errors, pointerOf(scope, path));
  const commas = field.list && !field.fields && !hasCheckboxes(field) && " Separate several with commas.";
  return (
    <div id={id + "-help"}>
      {error ? (
        <Mistake
          problem={error}
          value={valueAt(scope.doc, path)}
          onMend={(value) => editDraft(scope.index, path, value)}
        />
      ) : (
        field.help && (
          <p class="hint">
            {capital(field.help)}.{commas}
          </p>
        )
      )}
    </div>
  );
}

interface RadiosProps {
  label: string;
  options: string[];
  value: number;
  onChange: (index: number) => void;
}

export function Radios({ label, options, value, onChange }: RadiosProps) {
  const id = useId();
  return (
    <div role="radiogroup" aria-labelledby={id}>
      <div class="label" id={id}>
        {label}
      </div>
      <div class="checks">
        {options.map((option, i) => (
          <label class="ck">
            <input type="radio" name={id} checked={i === value} onChange={() => onChange(i)} />
            {option}
          </label>
        ))}
      </div>
    </div>
  );
}

/** What a row means, where its empty fields have a meaning too. */
const SUMMARIES: Record<string, (row: Spec, spec: Spec) => string> = {
  "firewall.in": (rule) => `Allows ${ruleText(rule, "in")}.`,
  "firewall.out": (rule) => `Allows ${ruleText(rule, "out")}.`,
  "router.forwards": (forward, router) =>
    `${capital(forwardText(forward, router))} goes to ${textOf(forward.to) || "…"}.`,
};

function Rows({ scope, field, path, id }: ControlProps) {
  const value = valueAt(scope.doc, path);
  const noun = (field.label ?? field.name).replace(/s( and .*)?$/, "");
  const rows = listOf(value);
  const { doc } = scope;
  const parts = field.fields!.map((part) => (part.type === "bool" ? { default: false, ...part } : part));
  const summary = SUMMARIES[`${textOf(doc.kind)}.${field.name}`];
  function add() {
    editDraft(scope.index, path, [...rows, {}]);
    reveal(pointerOf(scope, [...path, rows.length]));
  }
  return (
    <>
      {rows.map((row, i) => {
        const node = textOf(valueAt(row, ["node"]));
        return (
          <div class="row">
            {parts.map((part) => (
              <div title={part.help} class={part.type}>
                <small>{labelOf(part)}</small>
                <Control
                  id={id}
                  scope={node ? { ...scope, nodes: [node] } : scope}
                  field={part}
                  path={[...path, ...(isMap(value) ? [] : [i]), part.name]}
                  label={`${labelOf(part)} of ${noun} ${i + 1}`}
                />
              </div>
            ))}
            <button
              class="btn quiet"
              aria-label={`Remove ${noun} ${i + 1}`}
              onClick={() => editDraft(scope.index, rows[1] ? [...path, i] : path)}
            >
              <Icon name="x" />
            </button>
            {summary && isMap(row) && <p>{summary(row, isMap(doc.spec) ? doc.spec : {})}</p>}
          </div>
        );
      })}
      <button class="btn sm" onClick={add}>
        Add {noun}
      </button>
      {(rows[0] ? parts : []).map((part) => (
        <p class="hint">
          {labelOf(part)}: {part.help}.
        </p>
      ))}
    </>
  );
}

function PerNode({ scope, field, path, id }: ControlProps) {
  const value = valueAt(scope.doc, path);
  const values = isMap(value) ? value : {};
  const [first = "", ...others] = scope.nodes;
  const numbered = others.map((node, i) => [node, nextAddress(textOf(valueAt(values, [first])), i + 1)]);
  const canNumber =
    field.type === "prefix" &&
    others[0] &&
    numbered.every(([node, next]) => next && !valueAt(values, [node!]));
  return (
    <>
      {[...new Set([...scope.nodes, ...Object.keys(values)])].map((node) => (
        <div class="per-node" key={node}>
          <span class="mute">{node}</span>
          <div>
            <Control
              {...{ field, id }}
              scope={{ ...scope, nodes: [node] }}
              path={[...path, node]}
              label={`${labelOf(field)} on ${node}`}
            />
          </div>
        </div>
      ))}
      {canNumber && (
        <button
          class="btn sm"
          onClick={() =>
            editDraft(scope.index, path, { ...values, ...(Object.fromEntries(numbered) as Spec) })
          }
        >
          Number the other nodes consecutively
        </button>
      )}
    </>
  );
}

/** Whether the field has a value for each node, and the button that switches. Addresses begin that way. */
function usePerNode({ scope, field, path }: FieldProps): [boolean, ComponentChildren] {
  const value = valueAt(scope.doc, path);
  const [preferred, setPreferred] = useState(field.type === "prefix");
  const several = scope.nodes.length > 1;
  const on = !!field.per_node && (textOf(value) ? isMap(value) : isMap(value) || (preferred && several));
  function toggle() {
    const each = (shared: Json) => Object.fromEntries(scope.nodes.map((node) => [node, shared]));
    setPreferred(!on);
    editDraft(scope.index, path, isMap(value) ? Object.values(value)[0] : value ? each(value) : undefined);
  }
  const button = field.per_node && (on || several) && (
    <button class="btn sm quiet" onClick={toggle}>
      <span class="sr">{labelOf(field)}: </span>
      {on ? "Same on all nodes" : "Set per node"}
    </button>
  );
  return [on, button];
}

export function FormField(props: FieldProps & Pick<ControlProps, "follow">) {
  const id = useId();
  const { field } = props;
  const [perNode, toggle] = usePerNode(props);
  const note = field.immutable && props.scope.exists ? "fixed at creation" : field.required && "required";
  const inline = isCheckbox(field) && !perNode;
  const Label = perNode || field.fields || hasCheckboxes(field) ? "span" : "label";
  return (
    <div class="f">
      <div class={inline ? "line ck" : "line"}>
        {inline && <Control {...props} id={id} />}
        <Label class="label" id={id + "-label"} {...(Label === "label" && { for: id })}>
          {labelOf(field)}
        </Label>
        <small class="grow">{note}</small>
        {toggle}
      </div>
      {perNode ? (
        <PerNode {...props} id={id} />
      ) : field.fields ? (
        <Rows {...props} id={id} />
      ) : (
        !inline && <Control {...props} id={id} />
      )}
      <Help {...props} id={id} />
    </div>
  );
}
