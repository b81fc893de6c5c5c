// One tenant: its exit, subnets, guests and forwards.
import type { LiveObject } from "../api/readings";
import type { Spec } from "../api/types";
import { Action } from "../change/inputs";
import { listOf } from "../change/values";
import { params } from "../frame/router";
import { traceLink } from "../frame/selection";
import { health, network, nodes } from "../live/cluster";
import { useMatcher } from "../live/search";
import { subnetListOf } from "../model/describe";
import { capital, count, joined, plain, someOf } from "../model/format";
import type { Item } from "../model/network";
import {
  capacityOf,
  exitText,
  firewallsOf,
  forwardText,
  guestsOf,
  overlaysOf,
  targetAddress,
  tenantGuestsOf,
} from "../model/tenants";
import { About } from "../ui/About";
import { Chips } from "../ui/Chips";
import { Facts } from "../ui/Facts";
import { ItemState } from "../ui/ItemState";
import { State } from "../ui/State";
import { Balancers } from "./Balancers";
import { actionHead, Card, Comment, ItemButton, Part, RemoveButton, useObject } from "./Card";
import { openAddForward, openAddGuest, openAssign, openRemoveForward } from "./dialogs";
import { Peers } from "./Peers";

const lines = (texts: string[] = []) => texts.map((text) => <div>{text}</div>);
const firewalls = (item: Item) => <Chips items={firewallsOf(network.value, item)} otherwise="none" />;

function Use({ overlay }: { overlay: Item }) {
  const used = guestsOf(network.value, overlay).length;
  const capacity = capacityOf(subnetListOf(overlay));
  return capacity ? (
    <span class="line">
      <meter value={used} max={capacity} aria-label={`Addresses in use in ${overlay.name}`} />
      {used} of {capacity}
    </span>
  ) : (
    <>{count(used, "guest")}</>
  );
}

const guestCells = (port: Item) => [
  <>
    <ItemButton item={port} />
    <small>{joined([port.dns_name, port.vm !== port.name && port.vm])}</small>
    <About spec={port.spec} />
  </>,
  lines(port.addresses),
  someOf(port.guestNodes ?? port.on),
  firewalls(port),
  <>
    <ItemState item={port} />
    {port.connected === false && <div class="mute">no guest</div>}
  </>,
  <a class="btn sm" href={traceLink(port)} aria-label={`Trace from ${port.name}`}>
    Trace
  </a>,
];

function Forwards({ router, object, guests }: { router: Item; object?: LiveObject; guests: Item[] }) {
  const spec = object?.spec ?? router.spec;
  function forwardCells(forward: Spec) {
    const guest = targetAddress(plain(forward.to));
    const port = guests.find(({ name, addresses }) => name === guest || addresses?.includes(guest));
    const openOn = spec.exit_nodes ? [object?.exit_node] : (port?.guestNodes ?? port?.on);
    const outside = forwardText(
      forward,
      spec,
      nodes.value.filter(({ name }) => openOn?.includes(name)),
    );
    return [
      <>
        {capital(outside)}
        <Comment of={forward} />
      </>,
      plain(forward.to),
      port ? <ItemButton item={port} /> : <State state="degraded">no such port</State>,
      <RemoveButton what={outside} onClick={() => openRemoveForward(router, forward, outside)} />,
    ];
  }
  return (
    <Part
      title="Forwards"
      heads={["Outside", "Forwarded to", "Port", ...actionHead()]}
      rows={(listOf(spec.forwards) as Spec[]).filter(({ targets }) => !targets)}
      cellsOf={forwardCells}
      empty={
        spec.nat === false || spec.forwards ? "None." : "None: no connection can be opened from outside."
      }
    >
      <Action look="sm" disabled={!guests[0]} onClick={() => openAddForward(router)}>
        Add forward…
      </Action>
    </Part>
  );
}

export function RouterCard({ item }: { item: Item }) {
  const object = useObject(
    item,
    item.on.find((node) => !health.value.away.has(node)),
  );
  const matches = useMatcher(params.value.q);
  const spec = object?.spec ?? item.spec;
  const overlays = overlaysOf(network.value, item);
  const guests = tenantGuestsOf(network.value, item);
  const matching = guests.filter(matches);
  const hasExit = (spec.exit ?? "none") !== "none";
  const announced = object?.announced?.map(({ prefix }) => prefix);
  return (
    <Card item={item}>
      <div class="part">
        <Facts
          of={{
            Exit: exitText(spec),
            "Exit nodes": hasExit && (plain(spec.exit_nodes) || "each node, for its own guests"),
            "Active exit":
              hasExit &&
              spec.exit_nodes &&
              object &&
              (object.exit_node ?? <State state="failed">none</State>),
            "Host networks": hasExit && (spec.host_networks === "block" ? "blocked" : "reachable"),
            Gateway: plain(spec.gateway),
            "Offered for BGP": announced && (someOf(announced, 6) || "nothing"),
            "DNS servers": plain(spec.dns),
            Nodes: someOf(item.on, 6),
          }}
        />
      </div>
      <Part
        title="Subnets"
        heads={["Overlay", "Subnets", "Addresses in use", "Firewalls", "State"]}
        rows={overlays}
        cellsOf={(overlay) => [
          <>
            <ItemButton item={overlay} />
            <About spec={overlay.spec} />
          </>,
          lines(subnetListOf(overlay)),
          <Use overlay={overlay} />,
          firewalls(overlay),
          <ItemState item={overlay} />,
        ]}
        empty="The router has no overlay yet."
      />
      <Part
        title="Guests"
        heads={["Port", "Addresses", "Node", "Firewalls", "State", "Diagnose"]}
        rows={matching[0] && !matches(item) ? matching : guests}
        cellsOf={guestCells}
        empty="Its overlays have no port yet."
      >
        <Action look="sm" disabled={!overlays[0]} onClick={() => openAddGuest(item)}>
          Add guest…
        </Action>
        <Action look="sm" disabled={!overlays[0]} onClick={() => openAssign(item)}>
          Add firewall…
        </Action>
      </Part>
      {hasExit && <Forwards router={item} object={object} guests={guests} />}
      <Balancers router={item} object={object} />
      <Peers router={item} object={object} />
    </Card>
  );
}
