// The views by their name in the address.
import type { ComponentType } from "preact";
import { Applying } from "../change/Applying";
import { ChangeView } from "../change/ChangeView";
import { History } from "../history/History";

export const views = new Map<string, ComponentType>([
  ["change", ChangeView],
  ["applying", Applying],
  ["history", History],
]);
