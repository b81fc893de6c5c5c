// The first-run guide of a cluster that has no objects.
import { chooseFiles, dropZone } from "../change/files";
import { guides, openGuide } from "../change/guide";
import { Action } from "../change/inputs";
import { info, nodes } from "../live/cluster";
import { count, someOf } from "../model/format";
import { JoinLine } from "../nodes/Tokens";
import { Step } from "./Step";

export function Empty() {
  const names = nodes.value.map(({ name }) => name);
  return (
    <div class="gate wide review" {...dropZone}>
      <h1>{info.value?.cluster?.name} has no networks yet</h1>
      <p class="mute">The hosts' networks stay as they are until you have seen a plan and applied it.</p>
      <h2>1. Add the other hosts, now or later</h2>
      <ul class="panel steps">
        <Step
          title={`${count(names.length, "node")}: ${someOf(names, 8)}`}
          note="To add a host, install kard on it and run a join command there."
        >
          <JoinLine />
        </Step>
      </ul>
      <h2>2. Create a guest network</h2>
      <ul class="panel steps">
        {guides().map(({ title, note, button, steps }) => (
          <Step title={title} note={note}>
            <Action onClick={() => openGuide(steps)}>{button}</Action>
          </Step>
        ))}
        <Step title="Import a configuration" note="Open a YAML file, or drop it here.">
          <Action onClick={chooseFiles}>Open a file</Action>
        </Step>
      </ul>
    </div>
  );
}
