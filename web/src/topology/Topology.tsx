// A network is a row, a node is a column. The width of a column decides how much of it is drawn.
import { WithDetails } from "../details/Details";
import { href, params } from "../frame/router";
import { activeExits, findings, isLarge } from "../live/cluster";
import { Findings } from "../overview/Findings";
import { GroupBy, Racks, racks } from "../overview/Racks";
import { FilterBar, Pill, Tabs } from "../ui/Filters";
import { isPhone, viewWidth } from "../ui/width";
import { Cabling } from "./Cabling";
import { densityOf } from "./columns";
import { Lanes } from "./Lanes";
import { Matrix } from "./Matrix";

const tabs = (current: string) => (
  <Tabs names={["Networks", "Cabling"]} current={current} linkTo={(list) => href("topology", { list })} />
);

export const Topology = () =>
  params.value.list === "Cabling" ? <Cabling>{tabs("Cabling")}</Cabling> : <Networks />;

function Networks() {
  const nodes = racks.value.flatMap((rack) => rack.nodes);
  const density = isPhone.value
    ? isLarge.value
      ? "racks"
      : "lanes"
    : densityOf(viewWidth.value, nodes.length);
  const lane = nodes.find((node) => node === params.value.node);
  return (
    <>
      <FilterBar title="Topology" hint="Name, VM, MAC, address, tag">
        <Pill param="only" value="sick">
          Issues only <b>{findings.value.length}</b>
        </Pill>
        {density === "lanes" && (
          <Pill param="hide" value="vms">
            Hide VMs
          </Pill>
        )}
        {density !== "racks" && <GroupBy />}
        <span class="grow" />
        <span class="mute p3">
          Each row is one network. Each {density === "dots" ? "dot" : "column"} is one node.
          {density === "dots" && activeExits.value.size > 0 && " Diamonds are exit nodes."}
          {isLarge.value && " Totals update every 10 s."}
        </span>
      </FilterBar>
      {tabs("Networks")}
      {density === "lanes" ? (
        <WithDetails>
          <Lanes nodes={nodes} />
        </WithDetails>
      ) : (
        <div class="stack">
          {density === "racks" ? !lane && <Racks /> : <Matrix nodes={nodes} dots={density === "dots"} />}
          <WithDetails>
            <div class="stack">
              {lane && <Lanes nodes={[lane]} />}
              <Findings />
            </div>
          </WithDetails>
        </div>
      )}
    </>
  );
}
