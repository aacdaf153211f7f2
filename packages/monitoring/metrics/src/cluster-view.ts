import type { ConfigurationFacts } from '@holdfast/model';
import type { LinkState } from '@holdfast/ports';
import type { DaemonView, StatusReport } from '@holdfast/protocol';

/** A consistent snapshot of the cluster, from which one scrape is served. */
export interface ClusterView {
  readonly cluster: DaemonView;
  readonly facts: ConfigurationFacts;
  readonly status: StatusReport;
  /** This node's links to its peers. */
  readonly links: readonly LinkState[];
  /** This node's addresses, one `HOST:PORT` per link. */
  readonly addresses: readonly string[];
  /** A link that has been silent for longer than this counts as down. */
  readonly detectionTimeoutMs: number;
  /** Time of the last configuration change in epoch milliseconds, if known. */
  readonly changedAtMs: number | undefined;
}

/** Whether a leader has reported the resource state. Until then no resource metrics may be exported. */
export function knowsResources({ status }: ClusterView): boolean {
  return status.ageMs !== null;
}

/** Whether this node receives heartbeats from the peer on the link. */
export function isLinkUp({ detectionTimeoutMs }: ClusterView, { connected, silentMs }: LinkState): boolean {
  return connected && silentMs < detectionTimeoutMs;
}

/** Returns for each link number whether it reaches all online peers. */
export function linksUp(view: ClusterView): Map<number, boolean> {
  const { nodes } = view.status;
  const online = new Set(nodes.filter(({ state }) => state === 'online').map(({ name }) => name));
  const up = new Map<number, boolean>();
  for (const each of view.links)
    if (online.has(each.peer)) up.set(each.link, (up.get(each.link) ?? true) && isLinkUp(view, each));
  return up;
}
