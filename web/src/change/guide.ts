// Opens a guide in the editor.
import { sessionProject } from "../api/client";
import { guests, info, network, nodes, refreshCluster } from "../live/cluster";
import { newDoc } from "./add";
import { begin } from "./Begin";
import { addToDraft, currentDocs, reveal, updateDraft } from "./draft";
import { GUIDES, PROJECT_GUIDE, proposalsOf, TENANT_GUIDE, type Step } from "./guides";
import { toYaml } from "./yaml";

export const guides = () => (sessionProject.value ? [PROJECT_GUIDE] : GUIDES);
export const routerGuide = () => (sessionProject.value ? PROJECT_GUIDE : TENANT_GUIDE);

const INVENTORY_WAIT_MS = 5000;

/** Just after a page load the hosts' interfaces are still unknown. Without them the user chooses. */
const inventoryLoaded = () =>
  new Promise<void>((resolve) => {
    const stop = guests.subscribe((listed) => listed && resolve());
    setTimeout(() => (stop(), resolve()), INVENTORY_WAIT_MS);
  });

export const openGuide = (steps: Step[]) =>
  begin(async () => {
    const [docs] = await Promise.all([currentDocs(), refreshCluster(), inventoryLoaded()]);
    const responding = nodes.value.filter(({ objects }) => objects).map(({ name }) => name);
    const proposals = proposalsOf(steps, { network: network.value, nodes: responding, docs });
    updateDraft({ guide: Object.fromEntries(steps.map(({ kind, explanation }) => [kind, explanation])) });
    const added = steps.map(({ kind, isLocal }, i) =>
      newDoc(kind, { ...proposals[i], ...(isLocal && { nodes: info.value!.node!.name }) }),
    );
    reveal(`/docs/${await addToDraft(toYaml(...added))}`);
  });
