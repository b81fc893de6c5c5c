// Configuration for other programs that an object's live state carries, to be copied.
import type { Live } from "../api/readings";
import { Copy } from "../change/inputs";
import { Folded } from "../ui/Folded";

const SNIPPETS = [
  ["libvirt", "libvirt domain XML"],
  ["proxmox", "Proxmox VE stanza for /etc/network/interfaces"],
] as const;

export function Snippets({ live }: { live: Live }) {
  return (
    <>
      {SNIPPETS.map(([member, title]) => {
        const text = live[member];
        return (
          text && (
            <Folded title={title}>
              <pre>{text}</pre>
              <Copy text={text} />
            </Folded>
          )
        );
      })}
    </>
  );
}
