// Small networks for the unit tests.
import { Network, type Item } from "../../src/model/network";

/** `item("vlan v10 on eth1", "n1 n2")` */
export function item(text: string, nodes: string, more: Partial<Item> = {}): Item {
  const [kind, name, , ...carriers] = text.split(" ") as [string, string, ...string[]];
  const on = nodes.split(" ");
  const id = `${name} ${nodes}`;
  return {
    id,
    objectId: id,
    kind,
    name,
    carriers,
    on,
    node: on.length === 1 ? nodes : undefined,
    spec: {},
    ...more,
  };
}

export const ITEMS = [
  item("bond bond0 on eth1 eth2", "n1 n2 n3"),
  item("vlan v10 on bond0", "n1 n2 n3"),
  item("vlan v9 on bond0", "n1 n2 n3"),
  item("vlan few on bond0", "n1 n2"),
  item("switch lan on v9", "n1 n2 n3"),
  item("overlay red on v9", "n1 n3"),
  item("switch dmz", "n1"),
  item("switch dmz", "n3"),
  item("switch wan on eth3", "n2"),
  item("port p on red", "n1", { vm: "web" }),
  item("port p on red", "n3", { vm: "db" }),
  item("route lan", "n1"),
];

export const network = new Network(ITEMS);
