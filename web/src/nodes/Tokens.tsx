// The join command, and the join tokens that a node has created.
import { signal } from "@preact/signals";
import { useState } from "preact/hooks";
import { call } from "../api/client";
import { showProblem } from "../change/dialog";
import { Action, Command, Text } from "../change/inputs";
import { useQuery } from "../live/query";
import { dateTime } from "../model/format";
import { Callout } from "../ui/Callout";
import { Panel } from "../ui/Panel";

interface Token {
  id: string;
  state: string;
  expires: string;
  used_by?: string;
}

/** Tokens have no events: this counts what was done to them here, to list them again. */
const edits = signal(0);
const until = ({ expires }: Token) => `until ${dateTime(expires)}`;

export function JoinLine({ hours = 24 }: { hours?: number }) {
  const [made, setMade] = useState<Token & { token: string }>();
  const create = () =>
    call<typeof made>("token.create", { expires_s: Math.round(hours * 3600) })
      .then(setMade)
      .then(() => edits.value++, showProblem);
  return (
    <>
      <Action disabled={!(hours > 0)} onClick={create}>
        Create a join command
      </Action>
      {made && (
        <div class="whole">
          <Command text={`karctl join ${/[[\]]/.test(made.token) ? `'${made.token}'` : made.token}`} />
          <p class="mute">Single-use, valid {until(made)}. It will not be shown again.</p>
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
          <p class="grow mute">
            {token.state} {token.used_by ? `by ${token.used_by}` : token.state === "open" && until(token)}
          </p>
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
  return (
    <Panel title="Add a node">
      <div class="pad review">
        <p class="mute">
          Install kard on the new host. Then run the join command there, or paste it into that host's web UI.
        </p>
        <Text label="Valid for (hours)" value={hours} onChange={setHours} />
        <JoinLine hours={+hours} />
        <TokenList />
      </div>
    </Panel>
  );
}
