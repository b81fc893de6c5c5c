// What every tab of the side panel is given.
import type { Live, LiveObject } from "../api/readings";
import type { Item } from "../model/network";

export interface Subject {
  item: Item;
  /** The node that the user chose; without one, sums and lists are of all nodes. */
  chosen?: string;
  /** The node whose kernel is shown: the chosen one, else one that answers. */
  node: string;
  object?: LiveObject;
  live?: Live;
}
