// How libvirt and Incus attach a guest to a network that has leases.
import type { LiveObject } from "../api/readings";
import { Copy } from "../change/inputs";
import { useQuery } from "../live/query";
import type { Item } from "../model/network";
import { Callout } from "../ui/Callout";

function Recipe({ title, note, text }: { title: string; note: string; text: string }) {
  return (
    <div class="recipe" role="group" aria-label={title}>
      <p>
        <b>{title}.</b> {note}
      </p>
      <pre>{text}</pre>
      <Copy text={text} />
    </div>
  );
}

export function AttachGuests({ item }: { item: Item }) {
  const { data, problem } = useQuery<LiveObject>(
    "object.show",
    { kind: item.kind, name: item.name, node: item.node },
    { on: ["change", "object"] },
  );
  const xml = Object.values(data?.live ?? {}).find(({ libvirt }) => libvirt)?.libvirt;
  return (
    <>
      <Callout problem={problem} />
      {xml && <Recipe title="libvirt" note="Add this interface to the domain with virsh edit." text={xml} />}
      <Recipe
        title="Incus"
        note="Start a container on this network."
        text={`incus launch IMAGE c1 --network ${item.interface ?? item.name}`}
      />
      <p class="mute">
        A guest needs only a DHCP client. The host name that it sends becomes its name in DNS.
      </p>
    </>
  );
}
