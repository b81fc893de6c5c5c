// A router's peers, and the dialogs that give and withdraw its consent.
import type { LiveObject } from "../api/readings";
import { dialog } from "../change/dialog";
import { Action } from "../change/inputs";
import { plain } from "../model/format";
import type { Item } from "../model/network";
import { entryDoc } from "../model/tenantEdits";
import { namesIn } from "../model/tenants";
import { State } from "../ui/State";
import { actionHead, Part, RemoveButton } from "./Card";
import { openRemoval } from "./dialogs";
import { Pick, PicksDialog, usePicks } from "./Picks";

function AddPeer({ router }: { router: Item }) {
  const [picks, bind] = usePicks(() => ({ name: "", prefixes: "" }));
  const name = picks.name.trim();
  const prefixes = picks.prefixes.split(/[\s,]+/).filter(Boolean);
  const spec = { peers: [name], ...(prefixes.length > 0 && { peer_prefixes: [{ peer: name, prefixes }] }) };
  return (
    <PicksDialog
      title={`Add a peer to ${router.name}`}
      note="The guests of both routers reach each other once the other router lists this one too."
      docs={name ? [{ ...entryDoc("add", router, "peers", name), spec }] : undefined}
    >
      <Pick label="Router" first hint="NAME or PROJECT.NAME" {...bind("name")} />
      <Pick label="Accepted prefixes" hint="all subnets, also later ones" {...bind("prefixes")} />
    </PicksDialog>
  );
}

export function Peers({ router, object }: { router: Item; object?: LiveObject }) {
  function cellsOf(name: string) {
    const peer = object?.peers?.find((one) => one.name === name);
    const remove = () =>
      openRemoval(
        `Remove peer ${name}?`,
        "Open connections between the two routers end.",
        entryDoc("remove", router, "peers", name),
      );
    return [
      <bdi>{name}</bdi>,
      plain(peer?.subnets),
      peer && plain(peer.prefixes ?? "all"),
      peer && (
        <>
          <State state={peer.state}>{peer.state}</State>
          <small>{peer.reason}</small>
        </>
      ),
      <RemoveButton what={`peer ${name}`} onClick={remove} />,
    ];
  }
  return (
    <Part
      title="Peers"
      heads={["Router", "Subnets", "Accepted", "State", ...actionHead()]}
      rows={namesIn((object ?? router).spec.peers)}
      cellsOf={cellsOf}
      empty="None."
    >
      <Action look="sm" onClick={() => (dialog.value = <AddPeer key={router.id} router={router} />)}>
        Add peer…
      </Action>
    </Part>
  );
}
