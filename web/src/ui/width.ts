// How much room a view has. It follows from the window and the stylesheet, so nothing is laid out twice.
import { computed, signal } from "@preact/signals";
import { params, view } from "../frame/router";

const windowWidth = signal(innerWidth);
addEventListener("resize", () => (windowWidth.value = innerWidth));

export const isPhone = computed(() => windowWidth.value <= 820);
export const viewWidth = computed(() => Math.min(windowWidth.value, 1680) - (isPhone.value ? 34 : 66));
/** What the side panel leaves. */
export const listWidth = computed(
  () =>
    viewWidth.value - ((params.value.sel || view.value === "nodes") && windowWidth.value > 1180 ? 360 : 0),
);
