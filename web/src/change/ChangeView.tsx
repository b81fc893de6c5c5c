// The editor: the form, the plan, and on request the YAML.
import { useEffect, useRef } from "preact/hooks";
import { session, sessionProject } from "../api/client";
import type { Problem } from "../api/types";
import { watching } from "../live/connection";
import { Head, Panel } from "../ui/Panel";
import { State } from "../ui/State";
import { baseFor } from "./bases";
import { Consent } from "./Consent";
import { Diff } from "./Diff";
import { closeDraft, draft, isRead, kinds, readDraft, reading, updateDraft, yamlShown } from "./draft";
import { chooseFiles, dropZone } from "./files";
import { Form } from "./Form";
import { gapsOf } from "./gaps";
import { Action, Check, Text } from "./inputs";
import { isBlank, Missing } from "./Missing";
import { Outdated } from "./Outdated";
import { consequence, mayLockOut, vmsOf } from "./plan";
import { PlanView, Problems } from "./PlanView";
import { useReview, type Review } from "./review";
import { isTaken, Taken } from "./Taken";
import { YamlEditor } from "./YamlEditor";

/** The nodes are asked when typing pauses for so long. */
const TYPING_MS = 250;

/** The parameters of change.plan, once the agent has read the text as it is now. */
function draftParams() {
  const { docs, problem } = reading.value;
  const { bases, label, prune, provisional } = draft.value;
  if (!isRead.value || problem || !docs.length) return undefined;
  const source = label || undefined;
  const aimed = docs.map((doc) => {
    const base = baseFor(doc, docs, bases);
    return { rev: base?.rev, node: base?.ref.node, source, ...doc };
  });
  return { docs: source && prune ? [...aimed, { op: "prune", source }] : aimed, provisional };
}

function PlanPanel({ review, mistakes }: { review: Review; mistakes: Problem[] }) {
  const { plan } = review;
  const existing = plan?.docs.filter(({ action }) => action === "change" || action === "delete");
  const state = plan ? (
    <State state="ok">validated</State>
  ) : (
    (review.checking || !isRead.value) && <State state="applying">validating</State>
  );
  return (
    <Panel title="Plan" action={state}>
      <Problems of={mistakes.filter((error) => !isTaken(error))} />
      <Missing of={review.errors.filter(isBlank)} />
      {plan ? (
        <PlanView plan={plan} dryRun={review.dryRun} timed />
      ) : (
        <p class="pad mute" hidden={!!state}>
          The plan appears when {mistakes[0] ? "the errors are corrected" : "the form is complete"}.
        </p>
      )}
      {existing?.[0] && <Diff docs={existing} />}
    </Panel>
  );
}

function Heading() {
  const { text, previous } = draft.value;
  return (
    <Head
      title="Change"
      note={
        session.value?.role === "write"
          ? "Nothing changes until you apply it."
          : "You have read-only access: you can see a plan, but not apply it."
      }
    >
      {previous && !text && (
        <button class="btn" onClick={() => updateDraft(previous)}>
          Restore the last draft
        </button>
      )}
      <button class="btn" onClick={chooseFiles}>
        Open a file
      </button>
      <Check label="Show YAML" value={yamlShown.value} onChange={(on) => (yamlShown.value = on)} />
    </Head>
  );
}

export function ChangeView() {
  const { text, message, bases } = draft.value;
  const { docs, problem } = reading.value;
  const review = useReview("change.apply", draftParams(), gapsOf(docs, kinds.value));
  const columns = useRef<HTMLDivElement>(null);
  const foot = useRef<HTMLDivElement>(null);
  // The form's Next button stays above this bar, whose height depends on how it wraps.
  useEffect(() => {
    const [bar, style] = [foot.current!, columns.current!.style];
    const observer = new ResizeObserver(() => style.setProperty("--foot", `${bar.offsetHeight}px`));
    observer.observe(bar);
    return () => observer.disconnect();
  }, []);
  useEffect(() => {
    if (watching.value) void readDraft();
  }, [watching.value]);
  useEffect(() => {
    const timer = setTimeout(() => watching.value && !isRead.value && void readDraft(), TYPING_MS);
    return () => clearTimeout(timer);
  }, [draft.value]);

  const { plan } = review;
  const mistakes = problem ? [problem] : review.errors.filter((error) => !isBlank(error));
  const taken = mistakes.find(isTaken);
  // Only the YAML can correct a syntax error, so it stays open afterwards.
  useEffect(() => {
    if (problem && problem.code !== "offline") yamlShown.value = true;
  }, [problem]);
  const submit = () => review.submit(message, closeDraft);
  function onKeyDown(event: KeyboardEvent) {
    if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey) || !plan) return;
    const panel = columns.current!.lastElementChild!;
    const { top } = panel.getBoundingClientRect();
    if (top < 0 || top > innerHeight / 2) panel.scrollIntoView();
    else if (!plan.warnings[0] && !vmsOf(plan)[0] && !mayLockOut(plan)) void submit();
  }
  return (
    <div onKeyDown={onKeyDown} {...dropZone}>
      <Heading />
      {docs.map((doc, index) => {
        const base = baseFor(doc, docs, bases);
        return base && <Outdated base={base} index={index} />;
      })}
      {taken && <Taken error={taken} />}
      <div class={yamlShown.value ? "edit with-yaml" : "edit"} ref={columns}>
        <Form errors={mistakes} />
        {yamlShown.value && <YamlEditor errors={mistakes} />}
        <PlanPanel review={review} mistakes={mistakes} />
      </div>
      <div class="foot" ref={foot}>
        <Text
          label="Reason"
          hint={sessionProject.value ? "optional" : "optional, for the history"}
          value={message}
          onChange={(message) => updateDraft({ message })}
        />
        <Consent review={review} />
        <span class="grow" />
        <button class="btn" disabled={!text} onClick={closeDraft}>
          Discard
        </button>
        <Action look="go verb" disabled={!review.ready} onClick={submit}>
          {consequence("Apply", plan)}
        </Action>
      </div>
    </div>
  );
}
