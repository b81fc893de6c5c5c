// The cluster as the page knows it: its nodes, its objects and their states.
import { batch, signal } from "@preact/signals";
import { call } from "../api/client";
import type { AgentInfo, KarObject, NodeStatus, Spec } from "../api/types";
import { keepFresh } from "./query";

export const info = signal<AgentInfo>();
export const nodes = signal<NodeStatus[]>([]);
export const objects = signal<
  { id: string; kind: string; name: string; node?: string; spec: Spec; on: string[] }[]
>([]);

export async function refreshCluster() {
  const agent = await call<AgentInfo>("agent.info");
  const status = agent.cluster && (await call<{ nodes: NodeStatus[] }>("status"));
  const list = agent.cluster && (await call<{ objects: KarObject[] }>("object.list"));
  batch(() => {
    info.value = agent;
    nodes.value = status?.nodes ?? [];
    objects.value = (list?.objects ?? []).map((object) => ({
      ...object,
      on: Object.keys(object.status ?? {}),
    }));
  });
}

export function followCluster() {
  keepFresh(refreshCluster, { on: ["object", "change", "member"] });
}
