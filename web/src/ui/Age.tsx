// How long ago something was; the full time shows on hover and focus.
import { signal } from "@preact/signals";
import { age, dateTime } from "../model/format";

const now = signal(0);
setInterval(() => (now.value = Date.now()), 5000);

export function Age({ at }: { at: string }) {
  const time = new Date(at);
  return (
    <time dateTime={at} title={dateTime(at)}>
      {age(Math.max(now.value, Date.now()) - +time)}
    </time>
  );
}
