// A router's load balancers, with the health of their targets and their dialogs.
import type { LiveObject, TargetHealth } from "../api/readings";
import type { Spec } from "../api/types";
import { dialog } from "../change/dialog";
import { Action } from "../change/inputs";
import { openReview } from "../change/open";
import { listOf } from "../change/values";
import { network } from "../live/cluster";
import { canWrite, showsEdits } from "../live/connection";
import { balancerOf, targetsDoc } from "../model/balancers";
import { capital, someOf } from "../model/format";
import type { Item } from "../model/network";
import { entryDoc, wordsOf } from "../model/tenantEdits";
import { forwardText, namesIn, tenantGuestsOf } from "../model/tenants";
import { State } from "../ui/State";
import { actionHead, Comment, Part, RemoveButton } from "./Card";
import { openRemoval, PROTOCOLS } from "./dialogs";
import { Pick, PicksDialog, usePicks, type Option } from "./Picks";

const CHECKS: Option[] = [
  ["", "The port is open"],
  ["http", "HTTP request"],
  ["ping", "Ping"],
  ["none", "None"],
];
const AFFINITIES: Option[] = [
  ["", "Each connection separately"],
  ["client", "A client keeps its target"],
];
const STATES = {
  up: "active",
  down: "failed",
  pending: "pending",
  missing: "degraded",
  draining: "waiting",
} as const;

const targetsNote = (router: Item) =>
  `A target is an address or a port (${someOf(tenantGuestsOf(network.value, router).map(({ name }) => name))}), with an optional :PORT.`;

function AddBalancer({ router }: { router: Item }) {
  const [picks, bind] = usePicks(() => ({
    address: "",
    protocols: "tcp",
    port: "",
    targets: "",
    check: "",
    path: "",
    affinity: "",
    comment: "",
  }));
  const entry = balancerOf(picks);
  const hasExit = (router.spec.exit ?? "none") !== "none";
  return (
    <PicksDialog
      title={`Add a load balancer to ${router.name}`}
      note={targetsNote(router)}
      docs={entry && [entryDoc("add", router, "forwards", entry)]}
    >
      <Pick label="Address" first hint={hasExit ? "the exit's" : "a free address"} {...bind("address")} />
      <Pick label="Protocol" options={PROTOCOLS} {...bind("protocols")} />
      <Pick label="Port" hint="e.g. 443" {...bind("port")} />
      <Pick label="Targets" hint="e.g. vm1, vm2:8443" {...bind("targets")} />
      <Pick label="Health check" options={CHECKS} {...bind("check")} />
      {picks.check === "http" && <Pick label="Path" hint="/" {...bind("path")} />}
      <Pick label="Affinity" options={AFFINITIES} {...bind("affinity")} />
      <Pick label="Comment" {...bind("comment")} />
    </PicksDialog>
  );
}

function AddTargets({ router, entry }: { router: Item; entry: Spec }) {
  const [picks, bind] = usePicks(() => ({ targets: "" }));
  const targets = wordsOf(picks.targets);
  return (
    <PicksDialog
      title={`Add targets for ${forwardText(entry, router.spec)}`}
      note={targetsNote(router)}
      docs={targets[0] ? [targetsDoc("add", router, entry, targets)] : undefined}
    >
      <Pick label="Targets" first {...bind("targets")} />
    </PicksDialog>
  );
}

function Targets({ router, entry, health }: { router: Item; entry: Spec; health: TargetHealth[] }) {
  const targets = namesIn(entry.targets);
  const remove = (target: string) =>
    openRemoval(
      `Remove target ${target}?`,
      "Its open connections are reset. To let them finish, drain it first.",
      targetsDoc("remove", router, entry, [target]),
    );
  const drain = (target: string, isDraining: boolean) =>
    openReview({
      title: `${isDraining ? "Undrain" : "Drain"} target ${target}?`,
      verb: isDraining ? "Undrain" : "Drain",
      keep: "Cancel",
      note: isDraining
        ? "It gets new connections again."
        : "It gets no new connections. Its open ones continue.",
      method: "change.apply",
      params: { docs: [targetsDoc(isDraining ? "remove" : "add", router, entry, [target], "draining")] },
    });
  return (
    <>
      {targets.map((target, i) => {
        const own = health.find(({ index }) => index === i);
        const isDraining = own?.state === "draining" || namesIn(entry.draining).includes(target);
        return (
          <div class="buttons">
            <bdi>{target}</bdi>
            {own && <State state={STATES[own.state]}>{own.state}</State>}
            <small class="grow">{own?.reason}</small>
            {showsEdits.value && (
              <button
                class="btn sm"
                aria-label={`${isDraining ? "Undrain" : "Drain"} target ${target}`}
                disabled={!canWrite.value}
                onClick={() => drain(target, isDraining)}
              >
                {isDraining ? "Undrain…" : "Drain…"}
              </button>
            )}
            {showsEdits.value && targets[1] && (
              <RemoveButton what={`target ${target}`} onClick={() => remove(target)} />
            )}
          </div>
        );
      })}
    </>
  );
}

export function Balancers({ router, object }: { router: Item; object?: LiveObject }) {
  const spec = object?.spec ?? router.spec;
  const entries = listOf(spec.forwards) as Spec[];
  function cellsOf(entry: Spec) {
    const service = forwardText(entry, spec);
    const health = object?.targets?.filter(({ forward }) => entries[forward] === entry) ?? [];
    const remove = () =>
      openRemoval(
        `Remove the load balancer of ${service}?`,
        "Its open connections end.",
        entryDoc("remove", router, "forwards", entry),
      );
    return [
      <>
        {capital(service)}
        <Comment of={entry} />
      </>,
      <Targets {...{ router, entry, health }} />,
      <div class="buttons">
        <Action look="sm" onClick={() => (dialog.value = <AddTargets {...{ router, entry }} />)}>
          Add targets…
        </Action>
        <RemoveButton what={service} onClick={remove} />
      </div>,
    ];
  }
  return (
    <Part
      title="Load balancers"
      heads={["Service", "Targets", ...actionHead()]}
      rows={entries.filter(({ targets }) => targets)}
      cellsOf={cellsOf}
      empty="None."
    >
      <Action
        look="sm"
        disabled={!tenantGuestsOf(network.value, router)[0]}
        onClick={() => (dialog.value = <AddBalancer key={router.id} router={router} />)}
      >
        Add load balancer…
      </Action>
    </Part>
  );
}
