// From a request to its plan, and on to applying exactly the request whose plan is in sight.
import { useSignal } from "@preact/signals";
import { problemOf, sessionProject } from "../api/client";
import type { Problem } from "../api/types";
import type { Override } from "../fix/advice";
import { canWrite } from "../live/connection";
import { useQuery } from "../live/query";
import { errorsAt } from "./controls";
import { changesAnything, errorsOf, mayLockOut, vmsOf } from "./plan";
import { apply } from "./rollout";
import type { Plan, Request } from "./types";

/** These take no dry_run. */
const UNPLANNED = ["node.rename", "cluster.leave"];

/**
 * Without `params` there is nothing to plan yet. `gaps` are missing values, which the agent may not miss.
 * They withhold the plan, and take the place of its errors about the same values.
 */
export function useReview(method: Request["method"], params?: object, gaps: Problem[] = []) {
  const overrides = useSignal<Partial<Record<Override, true>>>({});
  const countdown = useSignal<boolean>();
  const seconds = useSignal("60");
  const busy = useSignal(false);
  const refusal = useSignal<{ key: string; problem: Problem }>();

  const asked = params && { ...params, ...overrides.value };
  const key = JSON.stringify(asked);
  const planned = !UNPLANNED.includes(method);
  const isApply = method === "change.apply";
  const dry = asked && planned ? { ...asked, dry_run: isApply ? undefined : true } : undefined;
  const refused = refusal.value?.key === key ? refusal.value?.problem : undefined;
  // A refusal means that the plan in sight is out of date.
  const replan = { on: ["change", "member"], everyMs: refused ? 5000 : 15_000 };
  const planMethod = isApply ? "change.plan" : method;
  const { data, problem } = useQuery<Plan>(planMethod, dry, replan);
  const plan = gaps[0] ? undefined : data;

  const canCount = !sessionProject.value && method.startsWith("change.");
  const mustCount = !!plan && mayLockOut(plan);
  const counts = canCount && (mustCount || (countdown.value ?? vmsOf(plan).length > 0));
  const ready = canWrite.value && !busy.value && !!asked && (!planned || (!!plan && changesAnything(plan)));

  async function submit(message: string, onAccepted: () => void) {
    if (!ready || busy.value) return;
    busy.value = true;
    const all = {
      ...asked,
      message: message || undefined,
      confirm_s: counts ? Math.ceil(+seconds.value) : undefined,
    };
    await apply({ method, params: all }, plan, onAccepted).catch((error) => {
      const problem = problemOf(error);
      if (problem.code === "offline")
        problem.fix = `when the node responds again, check ${sessionProject.value ? "" : "in History "}whether the change was applied`;
      refusal.value = { key, problem };
    });
    busy.value = false;
  }

  const reported = errorsOf(problem ?? refused);
  const covered = gaps.flatMap(({ at }) => errorsAt(reported, at!));
  const errors = [...gaps, ...reported.filter((error) => !covered.includes(error))];
  const checking = !!dry && !data && !problem;
  return {
    plan,
    dryRun: dry && { method: planMethod, params: dry },
    errors,
    checking,
    ready,
    overrides,
    countdown,
    seconds,
    canCount,
    mustCount,
    counts,
    submit,
  };
}

export type Review = ReturnType<typeof useReview>;
