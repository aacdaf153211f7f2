import type { ConfigurationFacts } from '@holdfast/node';
import type { Cluster } from '@holdfast/pacemaker-tools';
import type { LinkState } from '@holdfast/ports';
import type { StatusReport } from '@holdfast/protocol';

/** All that one scrape tells is from one moment. */
export interface ClusterView {
  readonly cluster: Cluster;
  readonly facts: ConfigurationFacts;
  readonly status: StatusReport;
  /** This member's own links to the others. */
  readonly links: readonly LinkState[];
  /** Addresses of this member, `HOST:PORT` for each link. */
  readonly addresses: readonly string[];
  /** A link that has been silent for longer does not work. */
  readonly detectionTimeoutMs: number;
  /** Time of the last change of the configuration. Epoch milliseconds; undefined: not known. */
  readonly changedAtMs: number | undefined;
}

/** True if a leader has told this member of the resources: else nothing must be said of them. */
export function knowsResources({ status }: ClusterView): boolean {
  return status.ageMs !== null;
}

/** True if this member hears another one on a link. */
export function isLinkUp({ detectionTimeoutMs }: ClusterView, { connected, silentMs }: LinkState): boolean {
  return connected && silentMs < detectionTimeoutMs;
}

/** Links by number, and whether they work. What leads to a member that is not there is no link. */
export function linksUp(view: ClusterView): Map<number, boolean> {
  const { nodes } = view.status;
  const online = new Set(nodes.filter(({ state }) => state === 'online').map(({ name }) => name));
  const up = new Map<number, boolean>();
  for (const each of view.links)
    if (online.has(each.peer)) up.set(each.link, (up.get(each.link) ?? true) && isLinkUp(view, each));
  return up;
}
