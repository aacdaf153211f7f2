import {
  type AttributeBlock,
  type Clone,
  type ClusterInformation,
  type Configuration,
  type ConfigurationFacts,
  type ConfiguredNode,
  type Definition,
  holdingSubject,
  isDrbdState,
  isPoolState,
  isPrivateAttribute,
  isReinitRequest,
  isReplicationReport,
  isTrue,
  type NodeState,
  type Primitive,
  primitivesOf,
  promotedHolding,
  RENAMED_OPTIONS,
  type Resource,
  type ResourceHistory,
} from '@holdfast/model';
import type { MemberRecord } from '../../replicated/member-record.ts';
import { instanceLimit, isLimited } from '../../replicated/possibly-active.ts';
import type { ReplicatedState } from '../../replicated/replicated-state.ts';
import type { ReportedState, ReportRegistry } from '../members/report-registry.ts';
import { withAgentMissingFailures } from './agent-missing-probes.ts';
import { sentByLostNodes } from './interrupted-migrations.ts';
import { mapPrimitives } from './map-primitives.ts';
import { asNeverRan, neverRan } from './never-ran.ts';
import { activeRetired, withoutProbesOfRenamed, withRemoved } from './removed-resources.ts';
import { blockedByFormerNames, unattendedHistories } from './unattended-instances.ts';
import { withUnfencing } from './with-unfencing.ts';
import { withoutUnsupported } from './without-unsupported.ts';

/** The parts of the replicated state from which the policy engine's input is built. */
export type ViewedState = Pick<
  ReplicatedState,
  'configuration' | 'members' | 'holders' | 'holdings' | 'stopAll' | 'retired' | 'siteTickets'
>;

export interface ClusterViewOptions {
  readonly state: ViewedState;
  readonly facts: ConfigurationFacts;
  readonly reports: ReportRegistry;
  readonly leader: string;
  /** The node that a drain keeps in standby. */
  readonly drained?: string | undefined;
  readonly wallMs: number;
  /** Whether fencing is enabled, with fence devices or with watchdogs. */
  readonly fencing: boolean;
  /** Whether watchdogs take the place of fence devices. */
  readonly haveWatchdog: boolean;
  /** Whether live migration is allowed. It is only if recovery requires fencing; see `withoutLiveMigration`. */
  readonly liveMigration: boolean;
  /** Returns true if nodes must be unfenced with this fence agent. */
  readonly unfences: (agent: string) => boolean;
  /** Adjusts a history that a node reported before the policy engine sees it. @default unchanged */
  readonly read?: (member: MemberRecord, entry: ReportedState, history: ResourceHistory) => ResourceHistory;
  /** UTC offset of this host. As in Pacemaker, dates in rules are in local time. */
  readonly utcOffsetSeconds: number;
}

/** Builds the policy engine's input, in CIB terms, from the replicated configuration and the nodes' reports. */
export function clusterView(options: ClusterViewOptions): ClusterInformation {
  const { state, leader, wallMs } = options;
  const view: ClusterInformation = {
    header: {
      'have-quorum': '1',
      'dc-uuid': leader,
      epoch: String(state.configuration.counter),
      'execution-date': String(Math.floor(wallMs / 1000)),
      'have-watchdog': String(options.haveWatchdog),
    },
    utcOffsetSeconds: options.utcOffsetSeconds,
    configuration: effectiveConfiguration(options),
    status: {
      nodes: [
        ...[...state.members.values()]
          .filter(({ witness }) => !witness)
          .map((each) => nodeState(options, each)),
        ...neverJoined(state).map(offlineState),
      ],
      tickets: state.siteTickets.list,
    },
  };
  return withoutUnsupported(view, state.configuration.configuration);
}

/**
 * Returns the configuration for the policy engine. Nodes without an entry get one, and witnesses are omitted (rule 12).
 * Deleted resources that still run are added so that they are stopped. Resources that may still run on an absent node
 * that cannot be fenced become unmanaged (rule 17).
 */
function effectiveConfiguration(options: ClusterViewOptions): Configuration {
  const { state, facts, reports, fencing, liveMigration, unfences } = options;
  const removed = activeRetired(state, reports);
  const stopping = withRemoved(state.configuration.configuration, removed);
  const configured = withoutProbesOfRenamed(stopping, removed, state, reports);
  const configuration = fencing ? withUnfencing(configured, unfences) : configured;
  const witnesses = new Set(
    [...state.members.values()].filter(({ witness }) => witness).map(({ name }) => name),
  );
  const named = new Set(configuration.nodes.map(({ name }) => name));
  const added: ConfiguredNode[] = [...state.members.values()]
    .filter(({ name }) => !named.has(name))
    .map(({ name }) => ({ id: name, name, attributes: [], utilization: [] }));
  const nodes = [...configuration.nodes, ...added].filter(({ name }) => !witnesses.has(name));
  const overrides = new Map<string, string>();
  if (!fencing) overrides.set('fencing-enabled', 'false');
  if (options.haveWatchdog) overrides.set('have-watchdog', 'true');
  if (state.stopAll) overrides.set('stop-all-resources', 'true');
  const blocked = new Set([
    ...(fencing ? [] : heldBy(state, facts, 'lost')),
    ...sentByLostNodes(state).map((instance) => holdingSubject(instance).resource),
    ...blockedByFormerNames(state, facts, fencing ? ['left'] : ['left', 'lost']).keys(),
  ]);
  const unmanageIfBlocked = <T extends Definition>(each: T) =>
    blocked.has(each.id) ? override(each, 'is-managed') : each;
  const isShared = ({ id }: Primitive) => !facts.isExclusive(id) && isLimited(state, facts, id);
  const restrictMigration = (each: Primitive) =>
    liveMigration && !isShared(each) ? each : withoutLiveMigration(each);
  const changesAll = blocked.size > 0 || !liveMigration;
  const hasUnfenceable = !fencing && [...state.members.values()].some(({ status }) => status === 'lost');
  const migratesShared = (each: Primitive) =>
    isShared(each) && isTrue(facts.resolved.meta(each.id).get('allow-migrate'));
  const changes = (each: Resource) =>
    changesAll || (each.kind === 'clone' && (hasUnfenceable || primitivesOf(each).some(migratesShared)));
  const adjusted = (each: Resource): Resource => {
    if (each.kind === 'bundle') return unmanageIfBlocked(each);
    const top = each.kind === 'clone' && hasUnfenceable ? withoutLostInstances(each, state, facts) : each;
    return mapPrimitives(top, (one) => unmanageIfBlocked(restrictMigration(one)));
  };
  return {
    ...configuration,
    nodes,
    options: overrides.size > 0 ? overrideOptions(configuration.options, overrides) : configuration.options,
    resources: configuration.resources.some(changes)
      ? configuration.resources.map((each) => (changes(each) ? adjusted(each) : each))
      : configuration.resources,
  };
}

/** Lowers the limits of a clone by what lost nodes may run, so that its other instances can stay managed. */
function withoutLostInstances(clone: Clone, state: ViewedState, facts: ConfigurationFacts): Clone {
  const ids = primitivesOf(clone).map(({ id }) => id);
  let lowered = clone;
  for (const [name, holdings] of [
    ['clone-max', ids],
    ['promoted-max', ids.map(promotedHolding)],
  ] as const) {
    const limit = instanceLimit(state, facts, holdings[0] ?? '');
    const owners = new Set(holdings.flatMap((each) => state.holders.get(each) ?? []).map(({ node }) => node));
    const lost = [...owners].filter((node) => state.members.get(node)?.status === 'lost').length;
    if (lost > 0 && limit > 1 && Number.isFinite(limit))
      lowered = override(lowered, name, String(Math.max(0, limit - lost)));
  }
  return lowered;
}

/**
 * Returns the instances that absent nodes keep from starting elsewhere: the exclusive ones on `lost` nodes that are not
 * fenced yet, or all that nodes have `left` running in maintenance.
 */
export function heldBy(
  state: Pick<ViewedState, 'holdings' | 'members'>,
  facts: ConfigurationFacts,
  absence: 'lost' | 'left',
): Set<string> {
  const held = new Set<string>();
  for (const { name, status } of state.members.values()) {
    for (const instance of status === absence ? state.holdings.heldAt(name) : []) {
      if (absence === 'lost' && !facts.isExclusive(instance)) continue;
      held.add(instance);
      // The policy engine manages a clone as a whole, so one instance or role on an absent node makes all of it
      // unmanaged.
      held.add(holdingSubject(instance).resource);
    }
  }
  return held;
}

function nodeState(options: ClusterViewOptions, member: MemberRecord): NodeState {
  const { state, reports, wallMs } = options;
  const { name, status, incarnation } = member;
  const base = { id: name, name };
  const entry = reports.current(name, incarnation);
  if (status === 'admitted') {
    const transient = { ...(entry?.attributes ?? {}) };
    if (member.leaving) transient.shutdown = String(Math.floor(wallMs / 1000));
    if (name === options.drained) transient.standby = 'on';
    return {
      ...base,
      inCcm: member.sinceMs === undefined ? 'true' : String(Math.floor(member.sinceMs / 1000)),
      crmd: 'online',
      join: entry ? 'member' : 'pending',
      expected: 'member',
      transientAttributes: transientBlock(name, transient),
      resources: entry ? resourcesOf(options, member, entry) : [],
      hasHistory: entry !== undefined,
    };
  }
  const running = status === 'left' ? unattendedHistories(state, options.facts, name) : [];
  if (running.length > 0)
    return { ...offlineState(name), unattended: true, resources: running, hasHistory: true };
  const unclean = status === 'lost';
  return {
    ...base,
    inCcm: 'false',
    crmd: 'offline',
    join: unclean ? 'member' : 'down',
    expected: unclean ? 'member' : 'down',
    transientAttributes: [],
    resources: unclean ? [...(entry?.histories.values() ?? [])] : [],
    hasHistory: unclean,
  };
}

function resourcesOf(
  { state, read = (_member, _entry, history) => history }: ClusterViewOptions,
  member: MemberRecord,
  entry: ReportedState,
): ResourceHistory[] {
  return withAgentMissingFailures(state, member.name, entry).map((reported) => {
    const history = read(member, entry, reported);
    const failed = history.triedWith !== undefined;
    return failed && neverRan(state, member, entry, history) ? asNeverRan(history) : history;
  });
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
    [isReplicationReport, isReinitRequest, isPoolState, isDrbdState].some((matches) => matches(name));
  const shown = Object.entries(attributes).filter(([name]) => isShown(name));
  const pairs = shown.map(([name, value]) => ({
    id: `status-${node}-${name}`,
    name,
    value,
  }));
  return pairs.length === 0 ? [] : [{ id: `status-${node}`, rules: [], pairs }];
}

function overrideOptions(
  blocks: readonly AttributeBlock[],
  overrides: ReadonlyMap<string, string>,
): AttributeBlock[] {
  const kept = blocks.map((block) => ({
    ...block,
    pairs: block.pairs.filter(
      ({ name }) => name === undefined || !overrides.has(RENAMED_OPTIONS.get(name) ?? name),
    ),
  }));
  const pairs = [...overrides].map(([name, value]) => ({ id: `holdfast-${name}`, name, value }));
  return [...kept, { id: 'holdfast-derived', rules: [], pairs }];
}

/**
 * Disables live migration, so that the resource is stopped and started instead. With `unsafe-recovery` a lost node must
 * stop its resources by a deadline, which it cannot meet for an instance that arrives after the node's lease has
 * expired. An anonymous instance would count twice against `clone-max` while it migrates.
 */
function withoutLiveMigration(primitive: Primitive): Primitive {
  return override(primitive, 'allow-migrate');
}

/** Returns the resource with a meta attribute forced to a value, overriding the configuration. */
export function override<T extends Resource>(resource: T, name: string, value = 'false'): T {
  const id = `${resource.id}-holdfast-${name}`;
  const block: AttributeBlock = { id, score: 'INFINITY', rules: [], pairs: [{ id, name, value }] };
  return { ...resource, meta: [block, ...resource.meta] };
}
