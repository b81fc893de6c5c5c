// The nodes of an object: all, chosen ones, or those with a label.
import { useId, useState } from "preact/hooks";
import { nodes } from "../live/cluster";
import { Checkboxes, TextInput, type Scope } from "./controls";
import { isSelector } from "./documents";
import { editDraft } from "./draft";
import { Help } from "./Field";
import { Radios } from "./inputs";
import type { Field, Kind } from "./types";
import { isMap, valueAt } from "./values";

const MODES = [
  { label: "All nodes", help: "includes nodes that join later" },
  { label: "Chosen nodes" },
  { label: "By label", help: "includes every node with these labels, now or later" },
];
const [ALL, CHOSEN, BY_LABEL] = [0, 1, 2];

export function NodesField({ scope, kind }: { scope: Scope; kind: Kind }) {
  const id = useId();
  const [byLabel, setByLabel] = useState(false);
  const { doc, index } = scope;
  const path = ["nodes"];

  const mode = doc.nodes === "all" ? ALL : byLabel || isSelector(doc.nodes) ? BY_LABEL : CHOSEN;
  const field: Field = { name: "nodes", type: "nodes", required: true, help: MODES[mode]!.help };
  const props = { scope, field, path, id };
  const options = nodes.value.map(({ name, objects }) => ({ name, note: objects ? "" : "unreachable" }));
  function setMode(to: number) {
    setByLabel(to === BY_LABEL);
    editDraft(index, path, ["all", scope.nodes, ""][to]);
  }
  /** A node that is unchecked loses its per-node values. */
  function choose(names: string[]) {
    editDraft(index, path, names);
    for (const { name, per_node } of kind.fields) {
      const values = valueAt(doc, ["spec", name]);
      for (const node of per_node && isMap(values) ? Object.keys(values) : [])
        if (!names.includes(node)) editDraft(index, ["spec", name, node]);
    }
  }
  return (
    <div class="f">
      <Radios label="Nodes" options={MODES.map(({ label }) => label)} value={mode} onChange={setMode} />
      {mode === CHOSEN && <Checkboxes {...props} label="Node list" options={options} onChange={choose} />}
      {mode === CHOSEN && options.length > 5 && (
        <button class="btn sm" onClick={() => choose([])}>
          Select none
        </button>
      )}
      {mode === BY_LABEL && <TextInput {...props} label="Node labels" />}
      <Help {...props} />
    </div>
  );
}
