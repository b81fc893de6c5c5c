// Ping from an interface of any node.
import { useState } from "preact/hooks";
import { call, problemOf } from "../api/client";
import type { Problem } from "../api/types";
import { params } from "../frame/router";
import { lostSince } from "../live/connection";
import { addressesOn } from "../model/describe";
import { joined, roundTrip } from "../model/format";
import { carriersOn } from "../model/network";
import { Callout } from "../ui/Callout";
import { Facts } from "../ui/Facts";
import { State } from "../ui/State";
import type { Subject } from "./subject";

interface Ping {
  node: string;
  source?: string;
  to: string;
  sent: number;
  lost: number;
  loss_percent: number;
  min_us?: number;
  avg_us?: number;
  max_us?: number;
  replies: { error?: string }[];
}

function Result({ ping }: { ping: Ping }) {
  return (
    <section>
      <h3>
        <State state={ping.lost ? "degraded" : "ok"}>
          {ping.sent} sent, {ping.lost} lost
        </State>
      </h3>
      <Facts
        of={{
          From: joined([ping.node, ping.source]),
          To: ping.to,
          Loss: `${ping.loss_percent} %`,
          Minimum: roundTrip(ping.min_us),
          Average: roundTrip(ping.avg_us),
          Maximum: roundTrip(ping.max_us),
          Error: ping.replies.find((reply) => reply.error)?.error,
        }}
      />
    </section>
  );
}

function targetsOf({ item, node, live }: Subject) {
  return [
    ...(live?.gateways ?? []),
    ...(live?.ends ?? []),
    ...item.on
      .filter((other) => other !== node)
      .map((other) => ({ node: other, address: addressesOn(item, other).split("/")[0]! })),
  ].filter(({ address }) => /[.:]/.test(address));
}

export function PingTab(subject: Subject) {
  const { item, node } = subject;
  const [typed, setTyped] = useState(params.value.to);
  const [size, setSize] = useState(params.value.size ?? "");
  const [outcome, setOutcome] = useState<{ running?: boolean; ping?: Ping; problem?: Problem }>({});
  const targets = targetsOf(subject);
  const to = typed ?? targets[0]?.address ?? "";
  // An overlay has no address: its ends are reached through what carries it.
  const from =
    item.kind === "overlay" ? carriersOn(item, node)[0] : item.kind === "node" ? undefined : item.name;

  async function send(event: Event) {
    event.preventDefault();
    if (outcome.running) return;
    setOutcome({ running: true });
    setOutcome(
      await call<Ping>("ping", {
        node,
        from,
        to: to.trim() || undefined,
        size: size ? Number(size) : undefined,
      }).then(
        (ping) => ({ ping }),
        (error) => ({ problem: problemOf(error) }),
      ),
    );
  }

  return (
    <>
      <section>
        <label for="ping-to">From {joined([from, node], " on ")} to</label>
        <form class="buttons" onSubmit={send}>
          <input
            id="ping-to"
            class="in grow"
            list="ping-targets"
            placeholder="address (default: the gateway)"
            value={to}
            onInput={(event) => setTyped(event.currentTarget.value)}
          />
          <datalist id="ping-targets">
            {targets.map((target) => (
              <option value={target.address}>{target.node}</option>
            ))}
          </datalist>
          <input
            class="in grow"
            type="number"
            min={80}
            max={65535}
            aria-label="Packet size in bytes"
            placeholder="size in bytes"
            value={size}
            onInput={(event) => setSize(event.currentTarget.value)}
          />
          <button class="btn" disabled={!!lostSince.value}>
            Ping
          </button>
        </form>
      </section>
      <div aria-live="polite">
        {outcome.running && (
          <section>
            <State state="applying">Waiting for replies</State>
          </section>
        )}
        {outcome.ping && <Result ping={outcome.ping} />}
        <Callout problem={outcome.problem} />
      </div>
    </>
  );
}
