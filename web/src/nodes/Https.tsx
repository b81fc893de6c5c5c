// What a client on another machine needs besides a token: the trust anchor and the nodes' URLs.
import { call } from "../api/client";
import { closeDialog, showDialog, showProblem } from "../change/dialog";
import { Action, Command } from "../change/inputs";
import { useQuery } from "../live/query";
import { Callout } from "../ui/Callout";
import { download } from "../ui/download";
import { Panel } from "../ui/Panel";

interface Access {
  anchor: { pem: string; fingerprint: string; removed_signers: string[] } | null;
  nodes: { name: string; url?: string; certificate?: string }[];
}

const FILE = "kar-ca.pem";
const SERVERS_MAX = 64; // that the command-line client accepts

// The new anchor is saved at once: without it, this browser may be unable to connect again.
function askToRotate() {
  const save = ({ anchor }: Access) => {
    download(FILE, anchor!.pem);
    closeDialog();
  };
  showDialog(
    "Rotate the trust anchor?",
    <>
      <p>
        Browsers and programs cannot connect by HTTPS until they have the new anchor. This cannot be undone.
      </p>
      <Action look="end" onClick={() => call<Access>("https.rotate", { yes: true }).then(save, showProblem)}>
        Rotate and download
      </Action>
    </>,
  );
}

export function Https() {
  const { data, problem } = useQuery<Access>("https.show", {}, { on: ["member"], everyMs: 10_000 });
  const anchor = data?.anchor;
  const urls = data?.nodes.flatMap((node) => node.url ?? []).slice(0, SERVERS_MAX) ?? [];
  const own = data?.nodes.filter((node) => node.certificate === "own").map((node) => node.name) ?? [];
  return (
    <Panel title="Access from other machines">
      <div class="pad review">
        <Callout problem={problem} />
        {data && !urls.length && (
          <p class="mute">
            No node serves HTTPS. Set web_listen in kard.yaml to an address of the host, and restart kard.
          </p>
        )}
        {urls.length > 0 && (
          <>
            <p class="mute">The URLs of the nodes, as a list for clients that fail over:</p>
            <Command text={urls.join(",")} />
          </>
        )}
        {anchor && (
          <>
            <p class="mute">The trust anchor verifies every node. Its SHA-256 fingerprint:</p>
            <Command text={anchor.fingerprint} />
            <button type="button" class="btn" onClick={() => download(FILE, anchor.pem)}>
              Download the trust anchor
            </button>
            <Action onClick={askToRotate}>Rotate the trust anchor…</Action>
            {own.length > 0 && (
              <p class="mute">On {own.join(", ")}, browsers get the node's own certificate instead.</p>
            )}
            {anchor.removed_signers.length > 0 && (
              <p role="alert">
                A removed node had the anchor's key: {anchor.removed_signers.join(", ")}. Rotate the anchor.
              </p>
            )}
          </>
        )}
      </div>
    </Panel>
  );
}
