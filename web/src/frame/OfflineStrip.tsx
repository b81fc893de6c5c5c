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
        {info.value?.node?.name ?? location.host} has not answered since {clockTime(since)}.
      </b>
      <span class="mute grow">
        What you see is from then. The network itself goes on. The page keeps trying.
        {others.length > 0 && (
          <>
            {" "}
            To go on from another node ({someOf(others)}), run <code>karctl web</code> there.
          </>
        )}
      </span>
      <button class="btn sm" onClick={reconnect}>
        Try now
      </button>
    </div>
  );
}
