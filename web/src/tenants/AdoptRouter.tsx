// Moves a router with its contents into a project, or out of it.
import { dialog } from "../change/dialog";
import { network, projects } from "../live/cluster";
import { plain } from "../model/format";
import { byName, type Item } from "../model/network";
import { Pick, PicksDialog, usePicks, type Option } from "./Picks";

const NONE = "-";

const optionOf = ({ name }: Item): Option => [name, name];

/** `from` is the router or the project. The other one is chosen. */
function AdoptRouter({ from }: { from: Item }) {
  const isRouter = from.kind === "router";
  const [{ router, project }, bind] = usePicks(() =>
    isRouter
      ? { router: from.name, project: plain(from.spec.project) || NONE }
      : { router: "", project: from.name },
  );
  const free = network.value.ofKind("router").filter(({ spec }) => !spec.project);
  const spec = { project: project === NONE ? null : project };
  return (
    <PicksDialog
      title={isRouter ? `Set the project of router ${from.name}` : `Adopt a router into project ${from.name}`}
      note="The router's overlays, their ports and their firewalls go with it. A project's tokens can see, change and delete its objects."
      docs={router ? [{ op: "set", kind: "router", name: router, spec }] : undefined}
    >
      {isRouter ? (
        <Pick
          label="Project"
          first
          options={[[NONE, "None"], ...projects.value.map(optionOf)]}
          {...bind("project")}
        />
      ) : (
        <Pick label="Router" first options={free.sort(byName).map(optionOf)} {...bind("router")} />
      )}
    </PicksDialog>
  );
}

export const openAdoptRouter = (from: Item) => (dialog.value = <AdoptRouter key={from.id} from={from} />);
