// Without a session: how to get a link. There are no passwords.
import { useState } from "preact/hooks";
import { problemOf, signIn, signInProblem } from "../api/client";
import { Command, Text } from "../change/inputs";
import { Callout } from "../ui/Callout";

export function SignIn() {
  const [link, setLink] = useState("");
  async function submit(event: Event) {
    event.preventDefault();
    signInProblem.value = await signIn(link.split("ticket=").pop()!.trim()).then(() => undefined, problemOf);
  }
  return (
    <form class="gate review" onSubmit={submit}>
      <h1>Sign in</h1>
      <p class="mute">Run this on the node at {location.host}. It prints a link that is good once.</p>
      <Command text="karctl web" />
      <div class="line">
        <Text label="Link" hint="open it, or paste it here" value={link} onChange={setLink} />
        <button class="btn go">Sign in</button>
      </div>
      <div role="alert">
        <Callout problem={signInProblem.value} />
      </div>
      <p class="mute">Members of group kard may do this.</p>
    </form>
  );
}
