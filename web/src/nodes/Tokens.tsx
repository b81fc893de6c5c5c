// The join command, and the join tokens that a node has created.
import { signal } from "@preact/signals";
import { useState } from "preact/hooks";
import { call } from "../api/client";
import { showProblem } from "../change/dialog";
import { Action, Command, Text } from "../change/inputs";
import { textOf } from "../change/values";
import { useQuery } from "../live/query";
import { dateTime, joined, someOf } from "../model/format";
import { Callout } from "../ui/Callout";
import { Panel } from "../ui/Panel";

interface Token {
  id: string;
  state: string;
  expires: string;
  used_by?: string;
  uses?: number;
  joined?: string[];
  labels?: Record<string, string>;
}

/** Tokens have no events: this counts what was done to them here, to list them again. */
const edits = signal(0);
const until = ({ expires }: Token) => `until ${dateTime(expires)}`;

function describe(token: Token) {
  const { state, used_by, uses = 1, joined: nodes = [], labels } = token;
  const one = uses === 1;
  return joined(
    [
      `${state} ${one && used_by ? `by ${used_by}` : state === "open" ? until(token) : ""}`.trim(),
      !one && `${nodes.length} of ${uses} uses${nodes[0] ? `: ${someOf(nodes)}` : ""}`,
      labels && textOf(labels),
    ],
    "; ",
  );
}

/** "rack=a, tier=db". Undefined if a part is not LABEL=VALUE. */
function labelsOf(text: string) {
  const pairs = text
    .split(/[\s,]+/)
    .filter(Boolean)
    .map((part) => /^([^=]+)=(.+)$/.exec(part)?.slice(1));
  return pairs.every(Boolean)
    ? (Object.fromEntries(pairs as string[][]) as Record<string, string>)
    : undefined;
}

export function JoinLine({
  hours = 24,
  uses = 1,
  labels = "",
}: {
  hours?: number;
  uses?: number;
  labels?: string;
}) {
  const [made, setMade] = useState<Token & { token: string }>();
  const create = () =>
    call<typeof made>("token.create", { expires_s: Math.round(hours * 3600), uses, labels: labelsOf(labels) })
      .then(setMade)
      .then(() => edits.value++, showProblem);
  return (
    <>
      <Action
        disabled={!(hours > 0 && Number.isInteger(uses) && uses > 0 && labelsOf(labels))}
        onClick={create}
      >
        Create a join command
      </Action>
      {made && (
        <div class="whole">
          <Command text={`karctl join ${/[[\]]/.test(made.token) ? `'${made.token}'` : made.token}`} />
          <p class="mute">
            {(made.uses ?? 1) > 1 ? `${made.uses} uses` : "Single-use"}, valid {until(made)}. It will not be
            shown again.
          </p>
        </div>
      )}
    </>
  );
}

function Rows({ node }: { node?: string }) {
  const { data, problem } = useQuery<{ tokens: Token[] }>("token.list", { node }, { on: ["change"] });
  const revoke = (id: string) => call("token.revoke", { id, node }).then(() => edits.value++, showProblem);
  return (
    <>
      <Callout problem={problem} />
      {data?.tokens.length === 0 && <p class="mute">{node ?? "This node"} has no join tokens.</p>}
      {data?.tokens.map((token) => (
        <div class="line" key={token.id}>
          <code>{token.id.slice(0, 8)}</code>
          <p class="grow mute">{describe(token)}</p>
          {token.state === "open" && (
            <Action look="sm end" onClick={() => revoke(token.id)}>
              Revoke
            </Action>
          )}
        </div>
      ))}
    </>
  );
}

export const TokenList = ({ node }: { node?: string }) => <Rows key={edits.value} node={node} />;

export function Tokens() {
  const [hours, setHours] = useState("24");
  const [uses, setUses] = useState("1");
  const [labels, setLabels] = useState("");
  return (
    <Panel title="Add a node">
      <div class="pad review">
        <p class="mute">
          Install kard on the new host. Then run the join command there, or paste it into that host's web UI.
        </p>
        <Text label="Valid for (hours)" value={hours} onChange={setHours} />
        <Text label="Number of hosts" value={uses} onChange={setUses} />
        <Text label="Their labels" hint="rack=a" value={labels} onChange={setLabels} />
        <JoinLine hours={+hours} uses={+uses} labels={labels} />
        <TokenList />
      </div>
    </Panel>
  );
}
