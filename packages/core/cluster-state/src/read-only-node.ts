import type { Consensus } from '@holdfast/consensus';
import type { DeviceLevel, FenceDevice } from '@holdfast/fencing';
import type { Membership } from '@holdfast/membership';
import type { ConfigurationFacts, ResourceHistory, RuleTime } from '@holdfast/model';
import type { LogLevel } from '@holdfast/ports';
import type { ClockReading, FieldsOf, StatusWarning, WaitReport } from '@holdfast/protocol';
import type { ReplicatedState } from './replicated/replicated-state.ts';
import type { QuorumLossAction, TieState } from './tie-state.ts';

/** The current time of the monotonic clock, and the timeouts, in milliseconds. */
export interface NodeClock {
  readonly nowMs: number;
  readonly timing: { readonly heartbeatMs: number; readonly detectionMs: number; readonly leaseMs: number };
}

/**
 * What planning and status may read of a running node. They receive nothing else of its context, so they can neither
 * propose nor send. Add no member that has an effect.
 */
export interface ReadOnlyNode extends NodeClock {
  readonly timing: NodeClock['timing'] & { readonly toleratedMs: number };
  readonly options: {
    readonly name: string;
    readonly clusterUuid: string;
    readonly clusterName: string;
    readonly utcOffsetSeconds?: (wallMs: number) => number;
  };
  readonly incarnation: number;
  readonly wallMs: number;
  readonly replica: {
    readonly state: ReplicatedState;
    readonly facts: ConfigurationFacts;
    readonly ruleTime: RuleTime | undefined;
    readonly appliedIndex: number;
    readonly featureLevel: number;
    readonly isLeader: boolean;
    readonly consensus: Pick<
      Consensus,
      | 'self'
      | 'members'
      | 'previousVoters'
      | 'leader'
      | 'term'
      | 'lastIndex'
      | 'lastTerm'
      | 'isActiveFollower'
      | 'lastLeaderContactMs'
      | 'leaderlessSinceMs'
      | 'commitStalledSinceMs'
      | 'writeStalledSinceMs'
      | 'isDiskReady'
    >;
  };
  readonly membership: Pick<
    Membership,
    | 'peer'
    | 'stateOf'
    | 'progressOf'
    | 'unreached'
    | 'reachDeficit'
    | 'steadySinceMs'
    | 'contactMs'
    | 'toleratedUntilMs'
  >;
  readonly lifecycle: { readonly state: string; readonly isShuttingDown: boolean };
  readonly clock: { readings(nowMs: number): ClockReading[] };
  readonly fenceSetup: {
    readonly enabled: boolean;
    readonly action: 'off' | 'reboot';
    readonly devices: readonly FenceDevice[];
    levelsOf(target: string, action: 'off' | 'reboot'): DeviceLevel[];
  };
  readonly fenceAgents: { traitsOf(agent: string): { readonly unfences: boolean } };
  readonly maintenanceScope: { coversNode(node: string): boolean };
  readonly autonomy: {
    readonly isFencingSuspended: boolean;
    mayRetryStart(instance: string, node: string): boolean;
  };
  readonly oneWayPeers: { problem(name: string, nowMs: number): string | undefined };
  readonly stalledReports: { sinceMs(clock: NodeClock, name: string): number | undefined };
  readonly witnessObjects: { problemOf(store: string): string | undefined };
  readonly wonObjects: { readonly vanishedAgainst: string | undefined };
  readonly boundaries: {
    attempt<T>(part: string, work: () => T): T | undefined;
    warnings(): StatusWarning[];
  };
  readonly waits: { reports(): WaitReport[] };
  readonly tie: () => TieState;
  readonly quorumLossAction: () => QuorumLossAction;
  readonly availability: { readonly isLocal: boolean };
}

interface OwnInstance {
  readonly id: string;
  /** Whether the service is down. Its history says who owns it, and need not show that. */
  readonly isDown: boolean;
  /** What a node without quorum does about that. */
  readonly outage: string | undefined;
  toReport(): ResourceHistory;
}

/** The operation histories and transient attributes of this node. */
export interface OwnRecords {
  readonly slots: {
    all(): Iterable<OwnInstance>;
    possiblyActive(): string[];
  };
  readonly attributes: { get(name: string): string | undefined; toRecord(): Record<string, string> };
}

/** Writes a record to the daemon's log file. */
export type Log = <Name extends string>(
  level: LogLevel,
  event: Name,
  message: string,
  fields: FieldsOf<Name>,
) => void;
