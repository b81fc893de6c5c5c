// A state is a shape and its word; colour comes third.
import type { ComponentChildren } from "preact";
import { toneOf, type Tone } from "../model/states";

const RING = "M6 1.4a4.6 4.6 0 1 0 .01 0";
const SHAPES = {
  ok: "m2.2 6.4 2.5 2.4 5-5.6",
  move: RING + "M6 3.4V6l1.8 1.2",
  spin: "M6 1.4A4.6 4.6 0 1 1 1.4 6",
  look: "M6 .9 11.6 11H.4z",
  calm: "M6 2.6 10 10H2z",
  stop: "M1.5 1.5h9v9h-9z",
  gone: RING,
};

export function Shape({ of }: { of: Tone | "spin" }) {
  return (
    <svg class={`s ${of === "look" || of === "stop" ? "fill" : of}`} aria-hidden="true">
      <path d={SHAPES[of]} />
    </svg>
  );
}

/** `children` replace the state's own word. */
export function State({ state, children }: { state: string; children?: ComponentChildren }) {
  const tone = toneOf(state);
  return (
    <span class={`st ${tone}`}>
      <Shape of={state === "applying" ? "spin" : tone} />
      {children ?? state}
    </span>
  );
}
