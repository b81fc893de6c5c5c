// The DHCP leases of a switch or overlay, or of all, with buttons that keep or release one.
import { useState } from "preact/hooks";
import type { Lease } from "../api/readings";
import { dialog } from "../change/dialog";
import { Action, Text } from "../change/inputs";
import { openReview, undoNote } from "../change/open";
import { Confirm } from "../fix/dialogs";
import { isLarge } from "../live/cluster";
import { useQuery } from "../live/query";
import { count, dateTime, joined } from "../model/format";
import { isLeaseOf, matchingLeases, staticLeaseDoc } from "../model/leases";
import type { Item } from "../model/network";
import { Callout } from "../ui/Callout";

const ROWS_MAX = 50;
const ROWS_WITHOUT_FILTER = 8;

const STATES = {
  offered: "offered",
  leased: "leased",
  static: "static",
  held: "held while its node is unreachable",
};

const openKeep = (lease: Lease) =>
  openReview({
    title: `Keep the lease of ${lease.address}?`,
    verb: "Keep",
    keep: "Cancel",
    note: `The guest always gets this address, and can be the target of a port forward. ${undoNote()}`,
    method: "change.apply",
    params: { docs: [staticLeaseDoc("add", lease)] },
  });

function openRelease(lease: Lease) {
  const label = `Release ${lease.address}`;
  if (lease.state === "static")
    return openReview({
      title: `${label}?`,
      verb: "Release",
      keep: "Cancel",
      note: `The static lease is removed, so the guest may get another address. ${undoNote()}`,
      method: "change.apply",
      params: { docs: [staticLeaseDoc("remove", lease)] },
    });
  // Switches of one name on different nodes may lease the same address.
  const params = { guest: lease.mac, network: lease.network };
  dialog.value = (
    <Confirm
      action={{ label, method: "dhcp.release", params, destructive: true }}
      note="The address and the name become free. A guest that still runs keeps using the address, and asks for it again when it renews."
    />
  );
}

function Row({ lease, withNetwork }: { lease: Lease; withNetwork: boolean }) {
  const { address, name, refused_name: refused, state, expires } = lease;
  const which = <span class="sr"> {address}</span>;
  return (
    <li>
      <div class="grow">
        <b>{address}</b> <bdi>{name}</bdi>
        {refused && (
          <span class="mute">
            (the name <bdi>{refused}</bdi> is taken)
          </span>
        )}
        <p class="mute">
          {joined([withNetwork && lease.network, lease.mac], " · ")}
          {lease.interface && " · "}
          <bdi>{lease.interface}</bdi>
          {lease.node && ` on ${lease.node}`}
        </p>
        <p class="mute">
          {STATES[state] ?? state}
          {state === "leased" && expires && ` until ${dateTime(expires)}`}
        </p>
      </div>
      <div class="buttons">
        {state !== "static" && (
          <Action look="sm" onClick={() => openKeep(lease)}>
            Keep…{which}
          </Action>
        )}
        <Action look="sm" onClick={() => openRelease(lease)}>
          Release…{which}
        </Action>
      </div>
    </li>
  );
}

interface Props {
  /** Without it, the leases of all networks. */
  network?: string;
  /** Tells switches of the same name apart. */
  of?: Item;
  node?: string;
  /** The first text of the filter. */
  guest?: string;
}

export function Leases({ network, of, node, guest = "" }: Props) {
  const [filter, setFilter] = useState(guest);
  // A new lease causes no event.
  const { data, problem } = useQuery<{ leases: Lease[] }>(
    "dhcp.leases",
    { network, node },
    { on: ["change"], everyMs: isLarge.value ? 10_000 : 2000 },
  );
  if (!data) return <Callout problem={problem} />;
  const all = data.leases.filter((lease) => !of || isLeaseOf(of, lease));
  const shown = matchingLeases(all, filter).slice(0, ROWS_MAX);
  return (
    <>
      <p class="mute" role="status">
        {all[0]
          ? `${shown.length < all.length ? `${shown.length} of ` : ""}${count(all.length, "lease")}`
          : "No guest has a lease yet. Guests appear here when they ask for an address by DHCP."}
      </p>
      {(guest || filter || all.length > ROWS_WITHOUT_FILTER) && (
        <Text label="Find a lease" hint="Name, address, MAC" value={filter} onChange={setFilter} />
      )}
      <ul class="leases">
        {shown.map((lease) => (
          <Row
            key={[lease.network, lease.network_node, lease.address].join()}
            lease={lease}
            withNetwork={!network}
          />
        ))}
      </ul>
    </>
  );
}
