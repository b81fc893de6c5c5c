// Says since when the page shows old data.
import { info, nodes, nodeUrls } from "../live/cluster";
import { reconnect } from "../live/connection";
import { clockTime, someOf } from "../model/format";
import { Shape } from "../ui/State";

const LINKS_MAX = 5;

/** Only nodes that serve HTTPS can be linked; the others listen on their loopback address. */
function OtherNodes() {
  const others = nodes.value.filter((node) => !node.self && node.member === "alive").map((node) => node.name);
  const links = nodeUrls.value.filter(
    ({ name, url }) => url?.startsWith("https://") && others.includes(name),
  );
  return others[0] ? (
    <>
      {" You can also use the web UI of "}
      {links[0]
        ? links.slice(0, LINKS_MAX).map(({ name, url }, i) => [
            i > 0 && ", ",
            <a href={url} target="_blank" rel="noreferrer">
              {name}
            </a>,
          ])
        : someOf(others)}
      .
    </>
  ) : null;
}

export function OfflineStrip({ since }: { since: number }) {
  return (
    <div class="strip" role="alert">
      <Shape of="look" />
      <b>
        {info.value?.node?.name ?? location.host} has not responded since {clockTime(since)}.
      </b>
      <span class="mute grow">
        The data shown is from that time. The network keeps running. Reconnecting…
        <OtherNodes />
      </span>
      <button class="btn sm" onClick={reconnect}>
        Retry now
      </button>
    </div>
  );
}
