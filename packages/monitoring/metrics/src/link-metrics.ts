import type { LinkQuality } from '@holdfast/protocol';
import type { MetricFamily } from './metric-family.ts';

/** Returns the metrics of this node's links. A figure that is unknown has no sample. */
export function linkMetrics(links: readonly LinkQuality[]): MetricFamily[] {
  const family = (name: string, help: string, read: (link: LinkQuality) => number | null): MetricFamily => ({
    name: `holdfast_link_${name}`,
    type: name.endsWith('_total') ? 'counter' : 'gauge',
    help,
    samples: links.flatMap((each) => {
      const value = read(each);
      return value === null ? [] : [{ labels: { peer: each.peer, link: String(each.link) }, value }];
    }),
  });
  return [
    family('round_trip_seconds', 'Round-trip time to a peer on a link', (each) => seconds(each.roundTripMs)),
    family('heartbeats_total', 'Heartbeats that a peer has sent on a link', (each) => each.heartbeats),
    family('late_heartbeats_total', 'Heartbeats that a link delayed or lost', (each) => each.lateHeartbeats),
    family('longest_silence_seconds', 'Longest wait for a heartbeat on a link in the last hour', (each) =>
      seconds(each.longestSilenceMs),
    ),
    family('reconnections_total', 'Connections of a link after its first', (each) => each.reconnections),
  ];
}

function seconds(ms: number | null): number | null {
  return ms === null ? null : Math.round(ms * 1000) / 1e6;
}
