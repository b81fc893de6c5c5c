// Says since when the page shows old data.
import { info, nodes } from "../live/cluster";
import { reconnect } from "../live/connection";
import { clockTime, someOf } from "../model/format";
import { Shape } from "../ui/State";

export function OfflineStrip({ since }: { since: number }) {
  const others = nodes.value.filter((node) => !node.self && node.member === "alive").map((node) => node.name);
  return (
    <div class="strip" role="alert">
      <Shape of="look" />
      <b>
        {info.value?.node?.name ?? location.host} has not responded since {clockTime(since)}.
      </b>
      <span class="mute grow">
        The data shown is from that time. The network keeps running. Reconnecting…
        {others[0] && ` You can also use the web UI of ${someOf(others)}.`}
      </span>
      <button class="btn sm" onClick={reconnect}>
        Retry now
      </button>
    </div>
  );
}
