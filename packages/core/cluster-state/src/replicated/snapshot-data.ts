import type { DlmSnapshot } from '@holdfast/dlm';
import {
  parseInSlices,
  type RevisionedConfiguration,
  readConfigurationInSlices,
  type TicketState,
} from '@holdfast/model';
import type { DrainSnapshot } from '@holdfast/operator-state';
import type { AuditRecord, DashboardAuthority, DashboardToken, RecoveryReport } from '@holdfast/protocol';
import type { Owner, StopFencingRecord } from '@holdfast/protocol/log';
import type { ClaimsSnapshot } from './claims.ts';
import type { ClusterTiming } from './cluster-timing.ts';
import type { FencingConfirmation, Invitation, NodeRecord } from './node-record.ts';
import type { ReplacedIdentity } from './replaced-identities.ts';
import type { OwnAttributes } from './replicated-attributes.ts';
import type { Retirement } from './retirement.ts';
import type { StateFields } from './state-fields.ts';
import type { UnprobedSnapshot } from './unprobed-resources.ts';

/** Content of a snapshot of the replicated state, as JSON. */
export interface SnapshotData<C = unknown> extends ClaimsSnapshot, DrainSnapshot, UnprobedSnapshot {
  readonly members: readonly NodeRecord[];
  /** Invitations that have not been used yet. */
  readonly tickets: readonly Invitation[];
  readonly holders: readonly (readonly [string, readonly Owner[]])[];
  // The stored name for fencing confirmations.
  readonly proofs: readonly FencingConfirmation[];
  readonly audits: readonly AuditRecord[];
  readonly replaced: readonly ReplacedIdentity[];
  // In the next two stored names, "page" means the dashboard.
  /** Absent when there are none. */
  readonly pageTokens?: readonly DashboardToken[];
  /** Absent when there is none. */
  readonly pageAuthority?: DashboardAuthority;
  /** Absent when there are none. */
  readonly siteTickets?: readonly TicketState[];
  /** Absent when there are none. */
  readonly retired?: readonly Retirement[];
  /** Absent if no DLM controller has ever registered. */
  readonly dlm?: DlmSnapshot;
  readonly configuration: C;
  readonly configIndex: number;
  readonly stopAll: boolean;
  readonly recovery: RecoveryReport | null;
  readonly featureLevel: number;
  readonly unsafeSince: number;
  readonly unsafeKnown: boolean;
  /** Removed node names with their last incarnations. Absent when there are none. */
  readonly removed?: readonly (readonly [string, number])[];
  /** Staged changes. Absent when there are none. */
  readonly staged?: unknown;
  /** Transient attributes by node. Absent when there are none. */
  readonly attributes?: readonly (readonly [string, OwnAttributes])[];
  /** Absent if the log has never set it. */
  readonly timing?: ClusterTiming;
  /** Absent when there are none. */
  readonly stopFencings?: readonly StopFencingRecord[];
  /** Absent when there are none. */
  readonly withdrawn?: StateFields['withdrawn'];
  readonly hash: string;
}

export type ReadSnapshot = SnapshotData<RevisionedConfiguration>;

/** Parses the output of `snapshotText` in slices, so that `restore` takes almost no time. */
export function* readSnapshot(text: string): Generator<void, ReadSnapshot> {
  const data = (yield* parseInSlices(text)) as SnapshotData;
  yield;
  return { ...data, configuration: yield* readConfigurationInSlices(data.configuration) };
}
