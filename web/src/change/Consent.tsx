// What the user decides beside the plan: the countdown, and overriding a refusal.
import { Check } from "./inputs";
import type { Review } from "./review";

export function Consent({ review }: { review: Review }) {
  const { force, countdown, seconds } = review;
  return (
    <>
      {review.canCount && (
        <div class="countdown">
          <Check
            label="Put it back by itself unless I confirm within"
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
      {(force.value || review.errors.some(({ fix }) => fix?.includes("--force"))) && (
        <Check
          label="Override the refusal (--force)"
          value={force.value}
          onChange={(on) => (force.value = on)}
        />
      )}
    </>
  );
}
