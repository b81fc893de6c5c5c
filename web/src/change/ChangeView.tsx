// Change: the form, the same as YAML, and what each node will do.
import { useEffect, useRef } from "preact/hooks";
import { session } from "../api/client";
import type { Problem } from "../api/types";
import { watching } from "../live/connection";
import { Head, Panel } from "../ui/Panel";
import { State } from "../ui/State";
import { baseFor } from "./bases";
import { Consent } from "./Consent";
import { Diff } from "./Diff";
import { closeDraft, draft, isRead, readDraft, reading, updateDraft } from "./draft";
import { dropZone } from "./files";
import { Form } from "./Form";
import { Action, Text } from "./inputs";
import { Outdated } from "./Outdated";
import { consequence, mayLockOut, vmsOf } from "./plan";
import { PlanView, Problems } from "./PlanView";
import { useReview, type Review } from "./review";
import { Taken, takenIn } from "./Taken";
import { valueAt } from "./values";
import { lineOfError, YamlEditor } from "./YamlEditor";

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

/** A field that is not filled in yet is no mistake. */
const isBlank = ({ code, at = "" }: Problem) =>
  code === "field-missing" || valueAt(reading.value.docs, at.split("/").slice(2)) === "";

function PlanPanel({ review, mistakes }: { review: Review; mistakes: Problem[] }) {
  const { plan } = review;
  const existing = plan?.docs.filter(({ action }) => action === "change" || action === "delete");
  const state = plan ? (
    <State state="ok">checked</State>
  ) : (
    (review.checking || !isRead.value) && <State state="applying">checking</State>
  );
  return (
    <Panel title="What each node will do" action={state}>
      <Problems
        of={mistakes.map((error) =>
          error.at && lineOfError(error)
            ? { ...error, what: `line ${lineOfError(error)}: ${error.what}` }
            : error,
        )}
      />
      {review.errors.filter(isBlank).map(({ what, code, at }) => (
        <p class="pad">To fill in: {code === "field-missing" ? what : at?.split("/").pop()}</p>
      ))}
      {plan ? (
        <PlanView plan={plan} timed />
      ) : (
        <p class="pad mute">
          The plan comes by itself {mistakes[0] ? "when that is mended" : "as you write"}. No node has been
          asked to do anything.
        </p>
      )}
      {existing?.[0] && <Diff docs={existing} />}
    </Panel>
  );
}

export function ChangeView() {
  const { text, message, bases, previous } = draft.value;
  const { docs, problem } = reading.value;
  const review = useReview("change.apply", draftParams());
  const columns = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (watching.value) void readDraft();
  }, [watching.value]);
  useEffect(() => {
    const timer = setTimeout(() => watching.value && !isRead.value && void readDraft(), TYPING_MS);
    return () => clearTimeout(timer);
  }, [draft.value]);

  const { plan } = review;
  const mistakes = problem ? [problem] : review.errors.filter((error) => !isBlank(error));
  const taken = takenIn(plan);
  const submit = () => review.submit(message, closeDraft);
  function onKeyDown(event: KeyboardEvent) {
    if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey) || !plan || taken) return;
    const panel = columns.current!.lastElementChild!;
    const { top } = panel.getBoundingClientRect();
    if (top < 0 || top > innerHeight / 2) panel.scrollIntoView();
    else if (!plan.warnings[0] && !vmsOf(plan)[0] && !mayLockOut(plan)) void submit();
  }
  return (
    <div onKeyDown={onKeyDown} {...dropZone}>
      <Head
        title="Change"
        note={
          session.value?.role === "write"
            ? "Nothing happens before you apply it."
            : "You may only read: you can see a plan, but not apply it."
        }
      >
        {previous && !text && (
          <button class="btn" onClick={() => updateDraft(previous)}>
            Bring back the last text
          </button>
        )}
      </Head>
      {docs.map((doc, index) => {
        const base = baseFor(doc, docs, bases);
        return base && <Outdated base={base} index={index} />;
      })}
      {taken && <Taken {...taken} />}
      <div class="edit" ref={columns}>
        <Form errors={mistakes} />
        <YamlEditor errors={mistakes} />
        <PlanPanel review={review} mistakes={mistakes} />
      </div>
      <div class="foot">
        <Text label="Why" value={message} onChange={(message) => updateDraft({ message })} />
        <Consent review={review} />
        <span class="grow" />
        <button class="btn" disabled={!text} onClick={closeDraft}>
          Discard
        </button>
        <Action look="go verb" disabled={!review.ready || !!taken} onClick={submit}>
          {consequence("Apply", plan)}
        </Action>
      </div>
    </div>
  );
}
