import type {
  NodeRecord,
  RecordedState,
  ReplicatedState,
  ReportedState,
  ReportRegistry,
} from '@holdfast/cluster-state';
import {
  type Absence,
  type AttributeBlock,
  type ClusterInformation,
  type ConfigurationFacts,
  cibHeader,
  isPrivateAttribute,
  isReplicationReport,
  type NodeState,
  type OwnedInstance,
  type ResourceHistory,
  TRANSIENT_UTILIZATION,
} from '@holdfast/model';
import { isPoolState } from '@holdfast/pool';
import { MONITOR_ADVICE_ATTRIBUTE, monitorAdviceFromText } from '@holdfast/protocol';
import { isCheckpointRequest, isDrbdState, isReinitRequest } from '@holdfast/replication';
import { restartWaits } from '../restart-rule.ts';
import { ownedInstances } from './owned-instances.ts';

/** The parts of the replicated state from which the policy engine's input is built. */
export type ViewedState = RecordedState &
  Pick<
    ReplicatedState,
    | 'configuration'
    | 'owners'
    | 'stopAll'
    | 'retired'
    | 'siteTickets'
    | 'dlm'
    | 'featureLevel'
    | 'confirmations'
  >;

/** Returns those parts of a state, with some of them replaced by assumptions. */
export function assuming(state: ViewedState, assumed: Partial<ViewedState>): ViewedState {
  return { ...state, ...assumed };
}

export interface ClusterViewOptions {
  readonly state: ViewedState;
  readonly facts: ConfigurationFacts;
  readonly reports: ReportRegistry;
  readonly leader: string;
  /** The node that a drain keeps in standby. */
  readonly drained?: string | undefined;
  /** The nodes whose links have stalled, so that they receive no commands. */
  readonly cutOff?: readonly string[];
  /** Per fenced node, the instances whose end is yet to be announced to their clones. It owns nothing else. */
  readonly unannounced?: ReadonlyMap<string, readonly OwnedInstance[]>;
  /** Whether restarts wait as `restart-rule.ts` demands. A forecast looks beyond those waits. */
  readonly delaysRestarts?: boolean;
  /** Returns true if the last attempt to fence a node has failed. */
  readonly hasFailedToFence?: (node: string) => boolean;
  readonly wallMs: number;
  /** Whether fencing is enabled, with fence devices or with watchdogs. */
  readonly fencing: boolean;
  /** Whether watchdogs take the place of fence devices. */
  readonly haveWatchdog: boolean;
  /** Whether live migration is allowed. It is only if recovery requires fencing; see `coldMoves`. */
  readonly liveMigration: boolean;
  /** Returns true if nodes must be unfenced with this fence agent. */
  readonly unfences: (agent: string) => boolean;
  /** UTC offset of this host. As in Pacemaker, dates in rules are in local time. */
  readonly utcOffsetSeconds: number;
}

type ReadHistories = (member: NodeRecord, entry: ReportedState) => readonly ResourceHistory[];

/** Translates the replicated configuration and the nodes' reports into CIB terms. `engineInput` adjusts the result. */
export function clusterView(options: ClusterViewOptions, read: ReadHistories): ClusterInformation {
  const { state, leader, wallMs } = options;
  return {
    header: {
      'have-quorum': '1',
      'dc-uuid': leader,
      ...cibHeader(state.configuration.counter),
      'execution-date': String(Math.floor(wallMs / 1000)),
    },
    utcOffsetSeconds: options.utcOffsetSeconds,
    avoidsNeedlessStops: true,
    ...monitorAdviceOf(options),
    configuration: state.configuration.configuration,
    status: {
      nodes: [
        ...[...state.members.values()]
          .filter(({ witness }) => !witness)
          .map((each) => nodeState(options, each, read)),
        ...neverJoined(state).map(offlineState),
      ],
      tickets: state.siteTickets.list,
    },
  };
}

/** Hosts can have different versions of an agent. The last of them in the list of nodes decides. */
function monitorAdviceOf({ state, reports }: ClusterViewOptions): Pick<ClusterInformation, 'monitorAdvice'> {
  const entries = [...state.members.values()].flatMap(({ name, incarnation }) => {
    const text = reports.current(name, incarnation)?.attributes[MONITOR_ADVICE_ATTRIBUTE];
    return text === undefined ? [] : Object.entries(monitorAdviceFromText(text));
  });
  return entries.length === 0 ? {} : { monitorAdvice: Object.fromEntries(entries) };
}

function nodeState(options: ClusterViewOptions, member: NodeRecord, read: ReadHistories): NodeState {
  const { reports, wallMs } = options;
  const { name, status, incarnation } = member;
  const base = { id: name, name };
  const entry = reports.current(name, incarnation);
  if (status === 'admitted' && options.cutOff?.includes(name)) return absentState(options, name, 'stalled');
  if (status === 'admitted') {
    const transient = { ...(entry?.attributes ?? {}) };
    if (member.leaving) transient.shutdown = String(Math.floor(wallMs / 1000));
    if (name === options.drained) transient.standby = 'on';
    const waits = options.delaysRestarts ? restartWaits(options.facts, transient, wallMs) : [];
    return {
      ...base,
      inCcm: member.sinceMs === undefined ? 'true' : String(Math.floor(member.sinceMs / 1000)),
      crmd: 'online',
      join: entry ? 'member' : 'pending',
      expected: 'member',
      transientAttributes: transientBlock(name, transient),
      ...transientUtilization(name, transient),
      resources: entry ? read(member, entry) : [],
      hasHistory: entry !== undefined,
      ...(waits.length > 0 && { delayedStarts: waits.map(({ instance }) => instance) }),
      ...(options.hasFailedToFence?.(name) && { hasFailedFencing: true }),
    };
  }
  if (status === 'left') return absentState(options, name, 'left');
  const owns = options.unannounced?.get(name);
  if (owns) return { ...offlineState(name), ...(owns.length > 0 && { absence: { cause: 'fenced', owns } }) };
  // A node that was cut off from a fabric needs no more fencing, but keeps what does not depend on that fabric.
  const absent = absentState(options, name, 'lost');
  if (status !== 'lost') return absent;
  const absence = absent.absence ?? { cause: 'lost', owns: [] };
  return { ...absent, join: 'member', expected: 'member', hasHistory: true, absence };
}

/**
 * Returns the configured nodes that have never joined. They need no fencing although their state is unknown, because
 * only a node that has joined can be granted a resource (rule 6).
 */
export function neverJoined(state: ViewedState): string[] {
  return state.configuration.configuration.nodes
    .filter(({ name, type }) => (type === undefined || type === 'member') && !state.members.has(name))
    .map(({ name }) => name);
}

/** Returns the state of a node that takes no commands, with whatever it owns. */
function absentState({ state, facts }: ClusterViewOptions, name: string, cause: Absence['cause']): NodeState {
  // The other nodes take over what prefers availability, whatever the log says (rule 30).
  const owns = ownedInstances(state, facts, name).filter(
    ({ id }) => cause !== 'lost' || !facts.prefersAvailability(id),
  );
  return { ...offlineState(name), ...(owns.length > 0 && { absence: { cause, owns } }) };
}

function offlineState(name: string): NodeState {
  return {
    id: name,
    name,
    inCcm: 'false',
    crmd: 'offline',
    join: 'down',
    expected: 'down',
    transientAttributes: [],
    resources: [],
    hasHistory: false,
  };
}

function transientBlock(node: string, attributes: Readonly<Record<string, string>>): AttributeBlock[] {
  const isShown = (name: string) =>
    !isPrivateAttribute(name) ||
    [isReplicationReport, isReinitRequest, isCheckpointRequest, isPoolState, isDrbdState].some((matches) =>
      matches(name),
    );
  const shown = Object.entries(attributes).filter(
    ([name]) => isShown(name) && !name.startsWith(TRANSIENT_UTILIZATION),
  );
  const pairs = shown.map(([name, value]) => ({
    id: `status-${node}-${name}`,
    name,
    value,
  }));
  return pairs.length === 0 ? [] : [{ id: `status-${node}`, rules: [], pairs }];
}

function transientUtilization(
  node: string,
  attributes: Readonly<Record<string, string>>,
): Partial<NodeState> {
  const id = `status-utilization-${node}`;
  const pairs = Object.entries(attributes).flatMap(([key, value]) => {
    if (!key.startsWith(TRANSIENT_UTILIZATION)) return [];
    const name = key.slice(TRANSIENT_UTILIZATION.length);
    return { id: `${id}-${name}`, name, value };
  });
  return pairs.length === 0 ? {} : { transientUtilization: [{ id, rules: [], pairs }] };
}
