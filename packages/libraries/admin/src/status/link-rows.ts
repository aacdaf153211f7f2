import type { LinkQuality } from '@holdfast/protocol';

const STATE_RANKS = { down: 0, lossy: 1, up: 2 } as const;

/** A link with its figures formatted for display. */
export interface LinkRow extends Pick<LinkQuality, 'peer' | 'link' | 'state' | 'reconnections'> {
  readonly roundTrip: string;
  readonly late: string;
  readonly longestSilence: string;
}

/** Formats links for display. The worst come first, because a long list is cut short. */
export function linkRows(links: readonly LinkQuality[]): LinkRow[] {
  const byName = new Intl.Collator('en', { numeric: true }).compare;
  return links
    .toSorted(
      (a, b) =>
        STATE_RANKS[a.state] - STATE_RANKS[b.state] ||
        b.lateHeartbeats - a.lateHeartbeats ||
        byName(a.peer, b.peer),
    )
    .map(({ roundTripMs, heartbeats, lateHeartbeats, longestSilenceMs, ...link }) => ({
      ...link,
      roundTrip: roundTripMs === null ? '-' : `${roundTripMs.toFixed(roundTripMs < 10 ? 1 : 0)} ms`,
      late: `${lateHeartbeats} of ${heartbeats}`,
      longestSilence: longestSilenceMs === null ? '-' : `${(longestSilenceMs / 1000).toFixed(1)} s`,
    }));
}
