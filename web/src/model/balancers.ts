// The entries and documents of load balancers. Pure.
import type { Spec } from "../api/types";
import type { Item } from "./network";
import { entryDoc, filled, numberOf, wordsOf } from "./tenantEdits";

type Picks = Record<
  "address" | "protocols" | "port" | "targets" | "check" | "path" | "affinity" | "comment",
  string
>;

/** Undefined while a required value is missing. */
export function balancerOf(picks: Picks): Spec | undefined {
  const [port, targets] = [picks.port.trim(), wordsOf(picks.targets)];
  if (!port || !targets[0]) return undefined;
  return filled({
    address: picks.address.trim(),
    ...Object.fromEntries(wordsOf(picks.protocols).map((protocol) => [protocol, numberOf(port)])),
    targets,
    check: picks.check,
    check_path: picks.check === "http" ? picks.path.trim() : undefined,
    affinity: picks.affinity,
    comment: picks.comment.trim(),
  });
}

/** Edits only these targets, so that those of a concurrent edit are kept. */
export const targetsDoc = (
  op: "add" | "remove",
  router: Item,
  { address, tcp, udp, family }: Spec,
  targets: string[],
  list: "targets" | "draining" = "targets",
): Spec => ({
  ...entryDoc(op, router, "forwards", filled({ address, tcp, udp, family, [list]: targets })),
  op: `${op}-target`,
});
