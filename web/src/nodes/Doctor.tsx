// The checks of `karctl doctor` on one node; what is not well comes first.
import type { Problem } from "../api/types";
import { useSome } from "../change/Some";
import { useQuery } from "../live/query";
import { Callout } from "../ui/Callout";
import { State } from "../ui/State";

export function Doctor({ node }: { node: string }) {
  const { data, problem } = useQuery<{ checks: (Problem & { name: string; result: string })[] }>("doctor", {
    node,
  });
  const checks = data?.checks.map((check) => ({ ...check, what: `${check.name}: ${check.what}` })) ?? [];
  const [passed, more] = useSome(
    checks.filter(({ result }) => result === "ok"),
    6,
  );
  if (!data)
    return problem ? (
      <Callout problem={problem} />
    ) : (
      <State state="applying">running the checks on {node}</State>
    );
  return (
    <>
      {checks.map(
        (check) => check.result !== "ok" && <Callout problem={check} warning={check.result === "warn"} />,
      )}
      {passed.map(({ what }) => (
        <State state="ok">{what}</State>
      ))}
      {more}
    </>
  );
}
