// Asks before a change that has no form: shows its plan, with the focus on not doing it.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Dialog } from "../ui/Dialog";
import { State } from "../ui/State";
import { Consent } from "./Consent";
import { closeDialog } from "./dialog";
import { Diff } from "./Diff";
import { Action, Text } from "./inputs";
import { consequence } from "./plan";
import { PlanView, Problems } from "./PlanView";
import { useReview } from "./review";

export interface Question {
  title: string;
  verb: string;
  /** The button that leaves everything as it is. */
  keep: string;
  /** What stays, and whether it can be undone. */
  note: string;
  method: string;
  params?: object;
  destroys?: boolean;
  /** A name that has to be typed first. */
  mustType?: string;
  /** The title in History if the user gives no reason. */
  defaultMessage?: string;
  children?: ComponentChildren;
}

function Body({
  title,
  verb,
  keep,
  note,
  method,
  params,
  destroys,
  mustType = "",
  defaultMessage = "",
  children,
}: Question) {
  const review = useReview(method, params);
  const [message, setMessage] = useState("");
  const [typed, setTyped] = useState("");
  const { plan } = review;
  // The title names what is destroyed; only what goes with it needs a list.
  const docs = !destroys
    ? plan?.docs
    : plan?.docs[1] && plan.docs.map((doc) => (doc.action === "delete" ? { ...doc, changes: [] } : doc));
  const actions = (
    <>
      <button class="btn" autofocus onClick={closeDialog}>
        {keep}
      </button>
      <Action
        look={destroys ? "go end verb" : "go verb"}
        disabled={!review.ready || typed !== mustType}
        onClick={() => review.submit(message || defaultMessage, closeDialog)}
      >
        {consequence(verb, plan)}
      </Action>
    </>
  );
  return (
    <Dialog title={title} onClose={closeDialog} actions={actions}>
      <div class="review">
        {children}
        {review.checking && <State state="applying">validating on the nodes</State>}
        <Problems of={review.errors} />
        {plan && <PlanView plan={plan} dryRun={review.dryRun} timed={review.canCount} />}
        {docs && <Diff docs={docs} />}
        <p class="mute">{note}</p>
        {mustType && <Text label={`Type ${mustType} to confirm`} value={typed} onChange={setTyped} />}
        <Text label="Reason" value={message} onChange={setMessage} />
        <Consent review={review} />
      </div>
    </Dialog>
  );
}

/** Another question does not inherit what was typed or overridden. */
export function ReviewDialog(question: Question) {
  return <Body key={question.title} {...question} />;
}
