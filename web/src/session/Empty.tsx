// A cluster without objects offers three ways to begin.
import { chooseFiles, dropZone } from "../change/files";
import { Action } from "../change/inputs";
import { openYaml } from "../change/open";
import { toYaml } from "../change/yaml";
import { info } from "../live/cluster";
import { useQuery } from "../live/query";
import { count } from "../model/format";
import { JoinLine } from "../nodes/Tokens";
import { Step } from "./Step";

const FIRST_NETWORK = toYaml(
  { kind: "vlan", name: "guests", nodes: "all", spec: {} },
  { kind: "switch", name: "lan", nodes: "all", spec: { uplink: "guests" } },
);

export function Empty() {
  const nics = useQuery<{ nics: { link: boolean }[] }>("nic.list", {}, { on: ["nic"] }).data?.nics;
  return (
    <div class="gate wide review" {...dropZone}>
      <h1>{info.value?.cluster?.name} has no network of its own yet</h1>
      <p class="mute">
        {nics &&
          `${info.value?.node?.name} has ${count(nics.length, "interface")}, ${nics.filter(({ link }) => link).length} with a link. `}
        Nothing is changed on this host.
      </p>
      <ul class="panel steps">
        <Step
          title="Make a VLAN and a switch"
          note="So that VMs reach a network of yours. You see the plan before anything happens."
        >
          <Action look="go" onClick={() => openYaml(FIRST_NETWORK)}>
            Make a network
          </Action>
        </Step>
        <Step title="Bring a file" note="The same YAML as karctl apply -f. Drop it here, or open it.">
          <Action onClick={chooseFiles}>Open a file</Action>
        </Step>
        <Step title="Let another host in" note="Install kard there, then run the join line on it.">
          <JoinLine />
        </Step>
      </ul>
    </div>
  );
}
