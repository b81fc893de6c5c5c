// The frame of every view: top bar, strips, the view.
import { computed } from "@preact/signals";
import { session } from "../api/client";
import { ChangeStrip } from "../change/Countdown";
import { dialog } from "../change/dialog";
import { RolledBackStrip } from "../change/RolledBack";
import { info, nodes, objects, seesHosts } from "../live/cluster";
import { lostSince } from "../live/connection";
import { Empty } from "../session/Empty";
import { Found } from "../session/Found";
import { SignIn } from "../session/SignIn";
import { announcement } from "../ui/announce";
import { OfflineStrip } from "./OfflineStrip";
import { view } from "./router";
import { TopBar } from "./TopBar";
import { views } from "./views";

const isEmpty = computed(
  () => !objects.value.length && nodes.value.every(({ member }) => member === "alive"),
);

function Content() {
  if (session.value === null) return <SignIn />;
  if (!session.value || !info.value) return null;
  if (!info.value.cluster) return <Found />;
  if (view.value === "overview" && isEmpty.value) return <Empty />;
  const View = views.get(view.value) ?? views.get("overview");
  return View ? <View /> : null;
}

export function App() {
  // Laying out the frame now would delay the first request; it is done while the agent answers.
  if (session.value === undefined) return null;
  const offline = session.value && lostSince.value;
  return (
    <>
      <TopBar />
      {offline ? <OfflineStrip since={offline} /> : session.value && <ChangeStrip />}
      {session.value && seesHosts.value && <RolledBackStrip />}
      <main class={offline ? "stale" : ""} tabIndex={-1}>
        <Content />
      </main>
      {session.value && dialog.value}
      <div class="sr" role="status">
        {announcement}
      </div>
    </>
  );
}
