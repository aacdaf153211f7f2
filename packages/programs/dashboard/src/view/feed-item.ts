import type { ClusterView, HistoryView, TimelineView } from './cluster-view.ts';

/** An update for the dashboard clients. Each `kind` is the name of a server-sent event. */
export type FeedItem =
  /** `cachedForMs`: how long ago the node sent the status, if the view is replayed to a new client. */
  | { readonly kind: 'view'; readonly value: ClusterView & { readonly cachedForMs?: number } }
  /** The view is unchanged except for its age and the measurements of links. */
  | { readonly kind: 'age'; readonly value: Pick<ClusterView, 'ageMs' | 'links'> }
  | { readonly kind: 'stories'; readonly value: HistoryView }
  | { readonly kind: 'access'; readonly value: { readonly isReadOnly: boolean } }
  | { readonly kind: 'timeline'; readonly value: TimelineView }
  /** The signed-in user, and the origins of the other nodes' dashboards. It is the first item of a stream. */
  | {
      readonly kind: 'visitor';
      readonly value: { readonly user: string; readonly others: readonly string[] };
    }
  /** No node is reachable. */
  | { readonly kind: 'silent'; readonly value: { readonly problem: string } }
  /** The cluster has denied this user access. No further items follow. */
  | { readonly kind: 'refused'; readonly value: { readonly message: string } };
