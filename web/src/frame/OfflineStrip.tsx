// Says since when the page shows old data.
import { info } from "../live/cluster";
import { reconnect } from "../live/connection";
import { clockTime } from "../model/format";
import { Shape } from "../ui/State";

export function OfflineStrip({ since }: { since: number }) {
  return (
    <div class="strip" role="alert">
      <Shape of="look" />
      <b>
        {info.value?.node?.name ?? location.host} has not answered since {clockTime(since)}.
      </b>
      <span class="mute grow">
        What you see is from then. The network itself goes on. The page keeps trying.
      </span>
      <button class="btn sm" onClick={reconnect}>
        Try now
      </button>
    </div>
  );
}
