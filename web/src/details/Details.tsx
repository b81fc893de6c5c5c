// The panel at the side: View, Stats, Ping and YAML of the selected item.
import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import type { LiveObject } from "../api/readings";
import { toYaml } from "../change/yaml";
import { href, params, setParams, view } from "../frame/router";
import { deselect, focusDetails, selected } from "../frame/selection";
import { Conflicts, type Conflict } from "../history/Conflicts";
import { guests, health } from "../live/cluster";
import { useQuery } from "../live/query";
import { ratePeriodMs } from "../live/rates";
import type { Item } from "../model/network";
import { RemainingExits } from "../nodes/Maintenance";
import { Callout } from "../ui/Callout";
import { Tabs } from "../ui/Filters";
import { Icon } from "../ui/Icon";
import { ActionButton, changesOf, tabsOf } from "./actions";
import { PingTab } from "./PingTab";
import { StatsTab } from "./StatsTab";
import type { Subject } from "./subject";
import { ViewTab } from "./ViewTab";

function YamlTab({ object }: Subject) {
  if (!object) return null;
  const { kind, name, nodes, spec } = object;
  return (
    <section>
      <pre>{toYaml({ kind, name, ...(nodes ? { nodes } : {}), spec })}</pre>
    </section>
  );
}

const TABS = { View: ViewTab, Stats: StatsTab, Ping: PingTab, YAML: YamlTab };

function Body({ item }: { item: Item }) {
  const chosen = item.node ?? item.on.find((node) => node === params.value.node);
  const node = chosen ?? item.on.find((one) => !health.value.away.has(one)) ?? item.on[0] ?? "";
  const tab = tabsOf(item).find((one) => one === params.value.tab) ?? "View";
  const Tab = TABS[tab];
  const { data, problem } = useQuery<LiveObject & { conflict?: Conflict }>(
    "object.show",
    item.objectId ? { kind: item.kind, name: item.name, node: node || undefined } : undefined,
    { on: ["change", "object"], everyMs: tab === "Stats" ? ratePeriodMs.value : 10_000 },
  );
  return (
    <>
      <div class="buttons choice">
        <Tabs
          names={tabsOf(item)}
          current={tab}
          linkTo={(name) => href(view.value, { ...params.value, tab: name })}
        />
        {!item.node && (
          <select
            class="pill"
            aria-label="Node"
            value={chosen ?? ""}
            onChange={(event) => setParams({ node: event.currentTarget.value })}
          >
            <option value="">All nodes</option>
            {item.on.map((one) => (
              <option>{one}</option>
            ))}
          </select>
        )}
      </div>
      <Callout problem={problem} />
      {item.kind === "node" && <RemainingExits name={item.name} />}
      {data?.conflict && <Conflicts rows={[data.conflict]} />}
      <Tab
        key={params.value.to}
        item={item}
        chosen={chosen}
        node={node}
        object={data}
        live={data?.live?.[node]}
      />
      <section class="buttons">
        {changesOf(item).map((action) => (
          <ActionButton action={action} />
        ))}
      </section>
    </>
  );
}

function Details() {
  const item = selected.value;
  // Who comes by a link or the search is taken here too: on a phone the panel is below the list.
  useEffect(() => {
    if (document.activeElement?.closest("main")) return;
    document.querySelector("tr.on")?.scrollIntoView({ block: "nearest" });
    focusDetails();
  }, [item?.id]);
  return (
    <section class="panel side" aria-label="Details">
      <header>
        <h2 class="name grow" tabIndex={-1}>
          {item ? (
            <>
              <Icon name={item.kind} />
              {item.name}
              {item.kind !== "node" && item.node && ` on ${item.node}`}
            </>
          ) : guests.value ? (
            "This object no longer exists"
          ) : (
            "Details"
          )}
        </h2>
        <button class="btn quiet" aria-label="Close details" onClick={deselect}>
          <Icon name="x" />
        </button>
      </header>
      {item && <Body key={item.id} item={item} />}
    </section>
  );
}

export function WithDetails({ children, aside }: { children: ComponentChildren; aside?: ComponentChildren }) {
  const open = params.value.sel;
  return (
    <div class={open || aside ? "withside" : ""}>
      {children}
      {open ? <Details /> : aside}
    </div>
  );
}
