/** The inputs that determine how fresh the dashboard's data is. */
export interface FreshnessInput {
  readonly view?: { readonly quorate: boolean; readonly ageMs: number | null };
  /** When the last update arrived from a node, by the browser's clock. Epoch milliseconds. */
  readonly heardMs: number;
  /** The reason why no node responds; absent while one does. */
  readonly problem?: string;
}

/**
 * The freshness of the data. `lost`: no node responds; `minority`: the responding node has no quorum; `old`: the
 * responding node has had no recent contact with the leader.
 */
export type DataFreshness = 'live' | 'old' | 'minority' | 'lost';

/** Data older than this is stale. A node reports its status at least every 5 s. Milliseconds. */
const STALE_MS = 7_000;

export function freshnessOf({ view, heardMs, problem }: FreshnessInput, nowMs: number): DataFreshness {
  if (problem !== undefined || nowMs - heardMs > STALE_MS) return 'lost';
  if (view && !view.quorate) return 'minority';
  return (view?.ageMs ?? 0) > STALE_MS ? 'old' : 'live';
}

/** Returns true if the data describes the past. The data of a minority is current, though incomplete. */
export function isOutdated(freshness: DataFreshness | undefined): boolean {
  return freshness === 'lost' || freshness === 'old';
}

/** What the page has read from a path of its server. Neither field is set while the first read is under way. */
export interface Reading<Value> {
  /** The last response, and when it was requested by the browser's clock, in epoch milliseconds. */
  readonly last?: { readonly value: Value; readonly atMs: number };
  /** Why `last` is absent or may be out of date. */
  readonly problem?: string;
}
