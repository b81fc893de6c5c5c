// What the user decides beside the plan: the countdown, and overriding a refusal.
import { sessionProject } from "../api/client";
import { canOverride, OVERRIDES, type Override } from "../fix/advice";
import { Check } from "./inputs";
import type { Review } from "./review";

export function Consent({ review }: { review: Review }) {
  const { overrides, countdown, seconds } = review;
  if (sessionProject.value) return null;
  return (
    <>
      {review.canCount && (
        <div class="countdown">
          <Check
            label="Roll back automatically unless I confirm within"
            value={review.counts}
            disabled={review.mustCount}
            onChange={(on) => (countdown.value = on)}
          />
          <input
            class="in"
            type="number"
            min={1}
            aria-label="Seconds to confirm"
            value={seconds.value}
            onInput={(event) => (seconds.value = event.currentTarget.value)}
          />
          s
        </div>
      )}
      {(Object.keys(OVERRIDES) as Override[]).map(
        (param) =>
          (overrides.value[param] || review.errors.some((error) => canOverride(error, param))) && (
            <Check
              label={OVERRIDES[param]}
              value={overrides.value[param]}
              onChange={(on) => (overrides.value = { ...overrides.value, [param]: on || undefined })}
            />
          ),
      )}
    </>
  );
}
