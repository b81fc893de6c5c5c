// The frame of every view: top bar, at most one strip, the view.
import { session } from "../api/client";
import { info } from "../live/cluster";
import { lostSince } from "../live/connection";
import { announcement } from "../ui/announce";
import { OfflineStrip } from "./OfflineStrip";
import { view } from "./router";
import { TopBar } from "./TopBar";
import { views } from "./views";

function Content() {
  if (!session.value || !info.value?.cluster) return null;
  const View = views.get(view.value) ?? views.get("overview");
  return View ? <View /> : null;
}

export function App() {
  const offline = session.value && lostSince.value;
  return (
    <>
      <TopBar />
      {offline && <OfflineStrip since={offline} />}
      <main class={offline ? "stale" : ""} tabIndex={-1}>
        <Content />
      </main>
      <div class="sr" role="status">
        {announcement}
      </div>
    </>
  );
}
