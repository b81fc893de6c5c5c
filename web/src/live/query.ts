// Keeps answers of the API fresh: asks again after events, after a time, and after a lost connection.
import { effect } from "@preact/signals";
import { useEffect, useState } from "preact/hooks";
import { call, problemOf } from "../api/client";
import type { Problem } from "../api/types";
import { onEvent, watching } from "./connection";

export interface Refresh {
  /** The types of events that outdate the answer. */
  on?: string[];
  everyMs?: number;
  /** A storm of events costs one request in this time. */
  pauseMs?: number;
}

/** The events of one change come close together: wait for the rest of them. */
const GATHER_MS = 50;

/** Runs `load` whenever it is due, never twice at a time, until the returned function is called. */
export function keepFresh(
  load: (abort: AbortSignal) => Promise<void>,
  { on, everyMs, pauseMs = 1000 }: Refresh,
) {
  return effect(() => {
    if (!watching.value) return;
    const abort = new AbortController();
    let timer: ReturnType<typeof setTimeout>;
    let running = false;
    let outdated = false;
    let startedAt = 0;
    function schedule() {
      if (running || abort.signal.aborted) return;
      clearTimeout(timer);
      const delay = outdated ? Math.max(GATHER_MS, startedAt + pauseMs - performance.now()) : everyMs;
      if (delay) timer = setTimeout(run, delay);
    }
    function run() {
      running = true;
      outdated = false;
      startedAt = performance.now();
      void load(abort.signal)
        .catch(() => (outdated = true))
        .then(() => {
          running = false;
          schedule();
        });
    }
    const stopListening = onEvent((event) => {
      if (outdated || !on?.includes(event.type)) return;
      outdated = true;
      schedule();
    });
    queueMicrotask(run);
    return () => {
      abort.abort();
      clearTimeout(timer);
      stopListening();
    };
  });
}

/** The latest answer of a method; asks nothing while `params` is undefined. Offline, the last answer stays. */
export function useQuery<Result>(
  method: string,
  params: object | undefined,
  refresh: Refresh = {},
): { data?: Result; problem?: Problem } {
  const key = method + JSON.stringify(params);
  const [answer, setAnswer] = useState<{ key: string; data?: Result; problem?: Problem }>();
  useEffect(
    () =>
      params &&
      keepFresh(async (signal) => {
        try {
          setAnswer({ key, data: await call<Result>(method, params, { signal }) });
        } catch (error) {
          const problem = problemOf(error);
          if (problem.code === "offline") throw error;
          setAnswer({ key, problem });
        }
      }, refresh),
    [key, refresh.everyMs],
  );
  return answer?.key === key ? answer : {};
}
