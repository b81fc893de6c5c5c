// After a change of a network with leases: how to attach guests, and their leases as they arrive.
import { AttachGuests } from "../details/AttachGuests";
import { Leases } from "../details/Leases";
import { network, seesHosts } from "../live/cluster";
import { hasLeases } from "../model/leases";
import { Panel } from "../ui/Panel";
import type { ChangeRecord } from "./types";

export function GuestSteps({ record }: { record: ChangeRecord }) {
  const [item, another] = network.value.items.filter(
    (one) =>
      hasLeases(one) &&
      record.docs.some(({ op, kind, name }) => op !== "delete" && kind === one.kind && name === one.name),
  );
  if (!item || another || !seesHosts.value) return null;
  return (
    <div class="cols even">
      <Panel title="Attach a guest">
        <div class="pad">
          <AttachGuests item={item} />
        </div>
      </Panel>
      <Panel title="Leases">
        <div class="pad">
          <Leases network={item.name} of={item} />
        </div>
      </Panel>
    </div>
  );
}
