// Rates of what is in sight, in one request for the whole page.
import { computed, effect, signal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import { ApiError, call } from "../api/client";
import type { Rate, Rates } from "../api/readings";
import { scaleOf } from "../model/format";
import type { Item } from "../model/network";
import { isLarge } from "./cluster";
import { keepFresh } from "./query";

/** As many selectors as one request takes. */
const SELECTORS_MAX = 256;
/** Scrolling asks once when it rests. */
const REST_MS = 80;

export const ratePeriodMs = computed(() => (isLarge.value ? 10_000 : 2000));

/** The API's selector of an item: on one node, or summed over its nodes. */
export const rateKey = (item: Item, node = item.node, kind = item.kind) =>
  (kind === "node" ? kind : `${kind}/${item.name}`) + (node ? `@${node}` : "");

export async function loadRates(keys: string[], history_s?: number, signal?: AbortSignal) {
  const rates = new Map<string, Rate>();
  for (let i = 0; i < keys.length; i += SELECTORS_MAX) {
    const { rows } = await call<Rates>(
      "rates",
      { of: keys.slice(i, i + SELECTORS_MAX), history_s },
      { signal },
    );
    for (const row of rows) rates.set(row.key, row);
  }
  return rates;
}

function createFeed(history_s?: number, everyMs?: number) {
  const rates = signal(new Map<string, Rate>());
  const keys = new WeakMap<Element, string>();
  const inSight = new Set<Element>();
  const wanted = signal("");
  let timer: ReturnType<typeof setTimeout>;
  function see(element: Element, seen: boolean) {
    if (seen) inSight.add(element);
    else inSight.delete(element);
    clearTimeout(timer);
    timer = setTimeout(
      () => (wanted.value = [...new Set([...inSight].map((one) => keys.get(one)))].sort().join(" ")),
      REST_MS,
    );
  }
  const observer = new IntersectionObserver(
    (entries) => entries.forEach((entry) => see(entry.target, entry.isIntersecting)),
    { rootMargin: "200px" },
  );
  async function load(abort: AbortSignal) {
    rates.value = await loadRates(wanted.peek().split(" ").filter(Boolean), history_s, abort).catch(
      (error) => {
        // Offline, the whole page says that it is old. After a refusal, old rates would look live.
        if (error instanceof ApiError) return new Map<string, Rate>();
        throw error;
      },
    );
  }
  effect(() => keepFresh(load, { everyMs: wanted.value ? (everyMs ?? ratePeriodMs.value) : 0 }));

  /** The rate of `key`, which is asked for while the element that gets `ref` is in sight. */
  function useRate<E extends Element>(key: string) {
    const ref = useRef<E>(null);
    useEffect(() => {
      const element = ref.current!;
      keys.set(element, key);
      observer.observe(element);
      return () => {
        observer.unobserve(element);
        see(element, false);
      };
    }, [key]);
    return { ref, rate: rates.value.get(key) };
  }
  return { rates, useRate };
}

export const current = createFeed();
export const lastMinutes = createFeed(300, 10_000);
export const lastHour = createFeed(3600, 30_000);

export const bothWays = (rate?: Rate) =>
  rate?.rx_bps === undefined ? undefined : rate.rx_bps + (rate.tx_bps ?? 0);

/** The one unit of the columns of rates: that of the largest in sight, at least kb/s. */
export const columnScale = computed(() =>
  scaleOf(Math.max(1000, ...[...current.rates.value.values()].map((rate) => bothWays(rate) ?? 0))),
);
