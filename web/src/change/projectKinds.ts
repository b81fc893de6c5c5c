// Narrows a project's schema to the objects and values that the project may use. Pure.
import type { Spec } from "../api/types";
import type { Field, Kind } from "./types";
import { textOf } from "./values";

export function projectKinds(kinds: Kind[], { exit = "none" }: Spec): Kind[] {
  const exits = [...new Set([textOf(exit), "none"])];
  const narrowed: Record<string, Partial<Field>> = {
    "router.exit": {
      required: true,
      choices: exits,
      refers: undefined,
      default: undefined,
      help: "the project's way to the outside; with none, guests reach only each other",
    },
    "overlay.router": { required: true, help: "the router that is the gateway of the overlay's guests" },
    "port.switch": { required: true, label: "overlay", help: "the overlay that the guest is connected to" },
    "port.type": { choices: ["tap", "veth"], help: "a TAP for a VM, a veth for a container" },
  };
  return kinds
    .filter(({ name }) => name !== "project")
    .map((kind) => ({
      ...kind,
      fields: kind.fields.map((field) => ({ ...field, ...narrowed[`${kind.name}.${field.name}`] })),
    }));
}
