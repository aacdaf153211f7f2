/** @holdfast/dashboard: the cluster's web UI and the server for it. See README.md. */

export type { ClusterView, StoryView } from './view/cluster-view.ts';
