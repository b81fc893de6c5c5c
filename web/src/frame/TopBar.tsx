// The bar at the top: cluster, views, who answers, Change.
import { session, signOut } from "../api/client";
import { info } from "../live/cluster";
import { canWrite } from "../live/connection";
import { Icon } from "../ui/Icon";
import { go, href, view } from "./router";
import { toggleTheme } from "./settings";

const TITLES = ["Overview", "Topology", "Interfaces", "Switches", "Tunnels", "History", "Nodes"];

export function TopBar() {
  const cluster = session.value && info.value?.cluster;
  return (
    <header class="top">
      <a class="brand" href="#/">
        {cluster?.name ?? "kar"}
      </a>
      {cluster && (
        <nav aria-label="Views">
          {TITLES.map((title) => (
            <a
              href={href(title.toLowerCase())}
              aria-current={view.value === title.toLowerCase() ? "page" : undefined}
            >
              {title}
            </a>
          ))}
        </nav>
      )}
      <span class="grow" />
      {cluster && (
        <button class="btn go" disabled={!canWrite.value} onClick={() => go("change")}>
          Change
        </button>
      )}
      <button class="btn quiet" aria-label="Dark or light" onClick={toggleTheme}>
        <Icon name="moon" />
      </button>
      {session.value && (
        <button class="btn quiet" aria-label="Sign out" onClick={signOut}>
          <Icon name="leave" />
        </button>
      )}
    </header>
  );
}
