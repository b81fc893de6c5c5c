// One field of the schema as inputs: a value, a value for each node, or a list of structs.
import { useId, useState } from "preact/hooks";
import type { Json, Problem } from "../api/types";
import { editDraft, focused } from "./draft";
import { Mistake } from "./Mistake";
import type { Doc, Field } from "./types";
import { isMap, listOf, textOf, valueAt, valueOf, type Path } from "./values";

/** The document that the form shows, and what is known around it. */
export interface Scope {
  index: number;
  doc: Doc;
  nodes: string[];
  errors: Problem[];
  suggest: (field: Field) => [value: string, about?: string][];
}

interface Props {
  scope: Scope;
  field: Field;
  path: Path;
}

const pointerOf = (scope: Scope, path: Path) => ["/docs", scope.index, ...path].join("/");

export const errorsAt = (errors: Problem[], pointer: string) =>
  errors.filter(({ at }) => `${at}/`.startsWith(pointer + "/"));

function Input({ scope, field, path, id, label }: Props & { id: string; label?: string }) {
  // While it has the focus it shows what was typed, not how the value is spelled.
  const [typed, setTyped] = useState<string>();
  const list = useId();
  const pointer = pointerOf(scope, path);
  const value = typed ?? textOf(valueAt(scope.doc, path));
  const wrong = errorsAt(scope.errors, pointer).length > 0;
  const choices = field.type === "bool" ? ["true", "false"] : field.type === "enum" && field.choices;
  const suggestions = scope.suggest(field);
  const common = {
    id: label ? undefined : id,
    value,
    class: wrong ? "in err" : "in",
    "aria-label": label,
    "aria-invalid": wrong,
    "aria-describedby": id + "-help",
    onFocus: () => (focused.value = pointer),
    onBlur: () => setTyped(undefined),
    onInput: ({ currentTarget: { value } }: { currentTarget: { value: string } }) => {
      if (!choices) setTyped(value);
      editDraft(
        scope.index,
        path,
        valueOf(field, value) ?? (field.required && path.length === 1 ? "" : undefined),
      );
    },
  };
  return choices ? (
    <select {...common}>
      {[...new Set(["", ...choices, value])].map((choice) => (
        <option value={choice}>{choice || "default"}</option>
      ))}
    </select>
  ) : (
    <>
      <input
        {...common}
        list={suggestions[0] && list}
        placeholder={field.map ? "name=value, …" : label && field.name}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
      />
      <datalist id={list}>
        {suggestions.map(([name, about]) => (
          <option value={name}>{about}</option>
        ))}
      </datalist>
    </>
  );
}

/** The only list of structs in the schema: the ends of an overlay. */
function Ends({ scope, field, path, id }: Props & { id: string }) {
  const value = valueAt(scope.doc, path);
  return listOf(value).map((_, i, all) => (
    <div class="line">
      {field.fields!.map((part) => (
        <Input
          {...{ scope, id }}
          field={part}
          path={[...path, ...(isMap(value) ? [] : [i]), part.name]}
          label={`${part.name} of end ${i + 1}`}
        />
      ))}
      <button
        class="btn quiet"
        aria-label={`Remove end ${i + 1}`}
        onClick={() => editDraft(scope.index, all[1] ? [...path, i] : path)}
      >
        ✕
      </button>
    </div>
  ));
}

export function FormField({ scope, field, path }: Props) {
  const id = useId();
  const { name, fields } = field;
  const value = valueAt(scope.doc, path);
  const byNode = field.per_node && isMap(value) ? value : undefined;
  const set = (to?: Json, at = path) => editDraft(scope.index, at, to);
  const toggleByNode = () =>
    set(
      byNode
        ? Object.values(byNode)[0]
        : Object.fromEntries(value == null ? [] : scope.nodes.map((node) => [node, value])),
    );
  function addItem() {
    // The ends of an overlay say where it stands.
    set(undefined, ["nodes"]);
    set([...listOf(value), {}]);
  }
  const errors = errorsAt(scope.errors, pointerOf(scope, path));
  return (
    <div class="f">
      <div class="line">
        <label class="grow" for={id}>
          {name}
        </label>
        <span class="dim">
          {field.default != null && `default ${textOf(field.default)}`} {field.unit}
        </span>
        {field.per_node && (byNode || scope.nodes[1]) && (
          <button class="btn sm quiet" onClick={toggleByNode}>
            <span class="sr">{name} </span>
            {byNode ? "same for all" : "per node"}
          </button>
        )}
        {fields && (
          <button class="btn sm quiet" onClick={addItem}>
            Add an end
          </button>
        )}
      </div>
      {byNode ? (
        [...new Set([...scope.nodes, ...Object.keys(byNode)])].map((node) => (
          <div class="line" key={node}>
            <span class="mute">{node}</span>
            <Input {...{ scope, field, id }} path={[...path, node]} label={`${name} on ${node}`} />
          </div>
        ))
      ) : fields ? (
        <Ends {...{ scope, field, path, id }} />
      ) : (
        <Input {...{ scope, field, path, id }} />
      )}
      <div id={id + "-help"}>
        {errors[0] ? (
          <Mistake problem={errors[0]} value={value} onMend={set} />
        ) : (
          <p class="hint">{field.help}</p>
        )}
      </div>
    </div>
  );
}
