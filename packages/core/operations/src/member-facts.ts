import type { EndingTimeout, GraphAction } from '@holdfast/model';

/** The facts about the local node that `OperationExecutor` needs. */
export interface MemberFacts {
  readonly name: string;
  readonly incarnation: number;
  readonly appliedIndex: number;
  /** Returns why this node may not start resources now, or null (rules 5 and 6). */
  startsRefused(nowMs: number): string | null;
  /** Returns why this start no longer has a grant in the log, or null (S2). */
  notGranted(action: GraphAction): string | null;
  /** Returns true if the log shows other owners that forbid this start or promotion (S2). */
  hasRivals(action: GraphAction): boolean;
  /** Whether this node has no lease, and the others can take over only after it has been fenced (rule 15). */
  readonly keepsInstances: boolean;
  /** Returns true if the log shows a grant of this resource to any incarnation on this boot of the host. */
  mayHold(resource: string): boolean;
  /** Returns the timeout of a stop on this node's own initiative, or undefined if maintenance forbids one (rule 21). */
  ownStopTimeout(instance: string): EndingTimeout | undefined;
  /** Returns the meta attributes that can change between two runs of one recurring operation. */
  currentMeta(resource: NonNullable<GraphAction['resource']>): Record<string, string> | undefined;
  /** Returns true if this node may put back the deleted address of an instance that runs here. */
  mayRestore(instance: string, nowMs: number): boolean;
  /** Returns true if this node has no quorum, and may restart the instance in place (rule 15). */
  restartsInPlace(instance: string): boolean;
  /** Returns true if this node may start an instance without a leader's command (rule 30). */
  prefersAvailability(instance: string): boolean;
  /** Returns a text that changes when the instance's resource, group or clone is edited. */
  revisionsOf(instance: string): string;
  /** Returns true if the log assigns an exclusive instance to another node. */
  isOwnedElsewhere(instance: string): boolean;
  /** Returns false for an instance of a resource that was deleted or renamed. */
  isConfigured(instance: string): boolean;
  /** Returns true if a failed migration of this instance is followed by a probe. It needs an ownership record. */
  checksMigration(instance: string): boolean;
  /** Returns false if maintenance or a disabled monitor may keep the leader from ordering a monitor. */
  expectsMonitor(instance: string): boolean;
  /** Returns `monitor-retries`: how often a monitor that timed out is retried before it counts as failed. */
  monitorRetries(resource: string): number;
  /** The cluster option `start-failure-is-fatal`. */
  readonly startFailureIsFatal: boolean;
}
