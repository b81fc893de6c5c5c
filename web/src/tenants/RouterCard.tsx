// One tenant: its exit, subnets, guests and forwards.
import type { Spec } from "../api/types";
import { listOf } from "../change/values";
import { params } from "../frame/router";
import { traceLink } from "../frame/selection";
import { health, network } from "../live/cluster";
import { useMatcher } from "../live/search";
import { subnetListOf } from "../model/describe";
import { capital, count, joined, plain, someOf } from "../model/format";
import { byName, type Item } from "../model/network";
import {
  capacityOf,
  exitText,
  firewallsOf,
  forwardText,
  guestsOf,
  overlaysOf,
  targetAddress,
} from "../model/tenants";
import { Chips } from "../ui/Chips";
import { Facts } from "../ui/Facts";
import { ItemState } from "../ui/ItemState";
import { State } from "../ui/State";
import { Card, ItemButton, Part, useObject } from "./Card";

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
    <small>{joined([port.dns_name, port.vm])}</small>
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

export function RouterCard({ item }: { item: Item }) {
  const object = useObject(
    item,
    item.on.find((node) => !health.value.away.has(node)),
  );
  const matches = useMatcher(params.value.q);
  const spec = object?.spec ?? item.spec;
  const overlays = overlaysOf(network.value, item);
  const guests = overlays.flatMap((overlay) => guestsOf(network.value, overlay)).sort(byName);
  const matching = guests.filter(matches);
  const hasExit = (spec.exit ?? "none") !== "none";
  function target({ to }: Spec) {
    const guest = targetAddress(plain(to));
    const port = guests.find(({ name, addresses }) => name === guest || addresses?.includes(guest));
    return port ? <ItemButton item={port} /> : "no such port";
  }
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
          <ItemButton item={overlay} />,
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
      />
      {hasExit && (
        <Part
          title="Forwards"
          heads={["Outside", "Forwarded to", "Port"]}
          rows={listOf(spec.forwards) as Spec[]}
          cellsOf={(forward) => [capital(forwardText(forward, spec)), plain(forward.to), target(forward)]}
          empty={spec.nat === false ? "None." : "None: no connection can be opened from outside."}
        />
      )}
    </Card>
  );
}
