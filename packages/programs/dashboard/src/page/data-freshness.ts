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
