// The cluster's API tokens: list, create, revoke.
import { useState } from "preact/hooks";
import { call, problemOf } from "../api/client";
import type { Problem } from "../api/types";
import { closeDialog, showDialog, showProblem } from "../change/dialog";
import { Action, Check, Command, Text } from "../change/inputs";
import { projects } from "../live/cluster";
import { useQuery } from "../live/query";
import { dateTime } from "../model/format";
import { Pick, type Option } from "../tenants/Picks";
import { Callout } from "../ui/Callout";
import { Panel } from "../ui/Panel";

interface ApiToken {
  name: string;
  id: string;
  role: string;
  state: string;
  created_by: string;
  node: string;
  expires?: string;
  project?: string;
}

interface Answer {
  token?: string;
  warnings: Problem[];
}

const DAY_S = 86400;
const DAYS_MAX = 3650;

const Warnings = ({ of }: { of: Answer }) => (
  <>
    {of.warnings.map((warning) => (
      <Callout key={warning.what} problem={warning} warning />
    ))}
  </>
);

function Create({ preset }: { preset: string }) {
  const [project, setProject] = useState(preset);
  const [name, setName] = useState("");
  const [days, setDays] = useState("");
  const [mayWrite, setMayWrite] = useState(false);
  const [isSending, setSending] = useState(false);
  const [created, setCreated] = useState<Answer>();
  const [problem, setProblem] = useState<Problem>();
  const hasValidExpiry = !days || (/^\d+$/.test(days) && +days >= 1 && +days <= DAYS_MAX);
  function submit(event: Event) {
    event.preventDefault();
    setSending(true);
    void call<Answer>("api_token.create", {
      name: name.trim(),
      project: project || undefined,
      role: mayWrite ? "write" : "read",
      expires_s: days ? +days * DAY_S : undefined,
    })
      .then(setCreated, (error) => setProblem(problemOf(error)))
      .then(() => setSending(false));
  }
  return created ? (
    <>
      <p role="status">Copy the token {name} now. It cannot be shown again.</p>
      <Command text={created.token!} />
      <Warnings of={created} />
    </>
  ) : (
    <>
      <form class="review" onSubmit={submit}>
        <Text label="Name" hint="prometheus" value={name} onChange={setName} />
        <Text label="Expires in (days)" hint="never" value={days} onChange={setDays} />
        {!hasValidExpiry && <p role="alert">Enter 1 to {DAYS_MAX} days, or leave the field empty.</p>}
        {projects.value[0] && (
          <Pick
            label="Project"
            options={[
              ["", "None: the whole cluster"],
              ...projects.value.map(({ name }): Option => [name, name]),
            ]}
            value={project}
            onChange={setProject}
          />
        )}
        <Check
          label={`Write access: may change ${project ? `the objects of project ${project}` : "the whole cluster"}`}
          value={mayWrite}
          onChange={setMayWrite}
        />
        <Action look="go" disabled={!name.trim() || !hasValidExpiry || isSending}>
          Create token
        </Action>
      </form>
      <Callout problem={problem} />
    </>
  );
}

export const openNewToken = (project = "") => showDialog("New API token", <Create preset={project} />);

function askToRevoke({ name, id }: ApiToken) {
  const showAnswer = (answer: Answer) =>
    answer.warnings.length ? showDialog(`Revoked ${name}`, <Warnings of={answer} />) : closeDialog();
  // Revoking the token of this session signs the browser out: no dialog may be left for the next session.
  const showFailure = (error: unknown) =>
    problemOf(error).detail === "token-revoked" ? closeDialog() : showProblem(error);
  showDialog(
    `Revoke API token ${name}?`,
    <>
      <p>Browsers and programs that use this token lose access on every node. This cannot be undone.</p>
      <Action
        look="end"
        onClick={() => call<Answer>("api_token.revoke", { name: id }).then(showAnswer, showFailure)}
      >
        Revoke token
      </Action>
    </>,
  );
}

function describe({ role, state, expires, created_by, node, project }: ApiToken) {
  const validity = expires ? `expires ${dateTime(expires)}` : "no expiry";
  return `${project ? `project ${project}, ` : ""}${role}, ${state === "active" ? validity : state}, created by ${created_by} on ${node}`;
}

export function ApiTokens() {
  const { data, problem } = useQuery<{ tokens: ApiToken[] }>(
    "api_token.list",
    {},
    { on: ["change"], everyMs: 60_000 },
  );
  return (
    <Panel title="API tokens">
      <div class="pad review">
        <p class="mute">A token signs a browser in on any node, or gives a script or Prometheus access.</p>
        <Action onClick={() => openNewToken()}>New API token</Action>
        <Callout problem={problem} />
        {data?.tokens.map((token) => (
          <div class="line" key={token.id}>
            <div class="grow">
              <b>{token.name}</b>
              <p class="mute">{describe(token)}</p>
            </div>
            {token.state === "active" && (
              <Action look="sm end" onClick={() => askToRevoke(token)}>
                Revoke<span class="sr"> {token.name}</span>
              </Action>
            )}
          </div>
        ))}
      </div>
    </Panel>
  );
}
