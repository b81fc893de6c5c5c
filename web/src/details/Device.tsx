// The driver's settings, queues and drops of a NIC.
import type { Device as Reading } from "../api/readings";
import { useQuery } from "../live/query";
import { ratePeriodMs } from "../live/rates";
import { quantity } from "../model/format";
import { Callout } from "../ui/Callout";
import { Facts, SmallTable } from "../ui/Facts";

const namesOf = (switches: Record<string, boolean> = {}, on = true) =>
  Object.keys(switches)
    .filter((name) => switches[name] === on)
    .join(", ");

/** One value if all queues have it. */
const cpusOf = (each: string[] = []) =>
  new Set(each).size > 1 ? each.map((cpus) => `[${cpus}]`).join(" ") : each[0];

export function Device({ name, node }: { name: string; node: string }) {
  const nic = useQuery<{ device?: Reading }>("nic.show", { name, node }, { everyMs: ratePeriodMs.value });
  const device = nic.data?.device;
  if (!device) return <Callout problem={nic.problem} warning />;
  const { queues, settings = {}, maxima = {} } = device;
  return (
    <>
      <Facts
        of={{
          "PCI address": device.pci,
          "NUMA node": device.numa_node,
          "Local CPUs": device.local_cpus,
          "Offloads on": namesOf(device.offloads),
          "Offloads off": namesOf(device.offloads, false),
          "Adaptive coalescing": namesOf(device.adaptive),
          "UDP ports hashed": namesOf(device.udp_port_hash),
          "UDP ports not hashed": namesOf(device.udp_port_hash, false),
          "RPS CPUs": cpusOf(device.rps),
          "XPS CPUs": cpusOf(device.xps),
          "Interrupt CPUs": cpusOf(device.irq_affinity),
          "Transmit queue": `${queues.queued_packets} of ${queues.queue_limit} packets`,
          "In transmit rings": quantity(queues.inflight_bytes, "B"),
          "Queue drops": queues.queue_drops,
          "Missed on receive": queues.rx_missed,
        }}
      />
      <SmallTable
        heads={["Setting", "Value", "Maximum"]}
        rows={Object.entries(settings).map(([key, value]) => [key, value, maxima[key]])}
      />
      <SmallTable
        heads={["VF", "MAC", "VLAN", "Spoof check", "Trust"]}
        rows={device.vfs?.map((vf) => [vf.index, vf.mac, vf.vlan || "none", vf.spoof_check, vf.trust])}
      />
    </>
  );
}
