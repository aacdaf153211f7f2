import type { ClusterNode } from '@holdfast/node';

type Query =
  | 'configuration'
  | 'audits'
  | 'dashboardTokens'
  | 'dashboardAuthority'
  | 'nodes'
  | 'addressesOf'
  | 'isInMaintenance'
  | 'isLinkSilent'
  | 'detectorTiming'
  | 'attributesOf';

/** The part of `ClusterNode` that the daemon drives. A stand-in may leave out the queries. */
export type NodeCore = Pick<ClusterNode, 'step' | 'nextDeadlineMs' | 'inspect'> &
  Partial<Pick<ClusterNode, Query>>;
