// The views by their name in the address.
import type { ComponentType } from "preact";

export const views = new Map<string, ComponentType>();
