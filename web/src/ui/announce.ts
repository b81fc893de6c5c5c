// What a screen reader says without being asked: new troubles, results of changes, the countdown.
import { signal } from "@preact/signals";

export const announcement = signal("");
