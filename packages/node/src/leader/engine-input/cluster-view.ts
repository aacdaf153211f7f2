import {
  type AttributeBlock,
  type ClusterInformation,
  type Configuration,
  type ConfiguredNode,
  isPoolState,
  isPrivateAttribute,
  isReinitRequest,
  isReplicationReport,
  type NodeState,
  type Primitive,
  type ResourceHistory,
} from '@holdfast/model';
import { type ConfigurationFacts, holdingSubject } from '../../replicated/configuration-facts.ts';
import type { MemberRecord } from '../../replicated/member-record.ts';
import type { ReplicatedState } from '../../replicated/replicated-state.ts';
import type { Definition } from '../../replicated/service-identity.ts';
import type { BoardEntry, MemberBoard } from '../members/member-board.ts';
import { eachPrimitive } from './each-primitive.ts';
import { sentByLostNodes } from './interrupted-migrations.ts';
import { asNeverRan, neverRan } from './never-ran.ts';
import { activeRetired, withoutProbesOfHeirs, withRemoved } from './removed-resources.ts';
import { blockedByFormerNames, unattendedHistories } from './unattended.ts';
import { withUnsureProbes } from './unsure-probes.ts';
import { withUnfencing } from './with-unfencing.ts';
import { withoutUnsupported } from './without-unsupported.ts';

/** Parts of the replicated state that the policy engine gets to see. */
export type ViewedState = Pick<
  ReplicatedState,
  'configuration' | 'members' | 'holders' | 'holdings' | 'stopAll' | 'retired' | 'siteTickets'
>;

export interface ClusterViewOptions {
  readonly state: ViewedState;
  /** The facts of the configuration in `state`. */
  readonly facts: ConfigurationFacts;
  readonly board: MemberBoard;
  readonly leader: string;
  readonly wallMs: number;
  /** Devices exist and fencing is not switched off. */
  readonly fencing: boolean;
  readonly haveWatchdog: boolean;
  /** Nothing is recovered without proof: see `withoutLiveMigration`. */
  readonly liveMigration: boolean;
  /** True if members have to be let in again by this fence agent. */
  readonly unfences: (agent: string) => boolean;
  /** Gives the history that a member tells as it is to be taken. @default as it is told */
  readonly read?: (member: MemberRecord, entry: BoardEntry, history: ResourceHistory) => ResourceHistory;
  /** Offset of this machine: dates in rules are in its time, as in the reference. */
  readonly utcOffsetSeconds: number;
}

/** The policy engine's input: the replicated configuration and what the members reported, in the CIB's terms. */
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
 * The configuration as the policy engine is to see it: members without a node entry get one, witnesses host nothing
 * (rule 12), what was deleted and still runs is to be stopped, and what an absent member may still hold without a way
 * to prove the contrary is left alone (rule 17).
 */
function effectiveConfiguration(options: ClusterViewOptions): Configuration {
  const { state, facts, board, fencing, liveMigration, unfences } = options;
  const removed = activeRetired(state, board);
  const stopping = withRemoved(state.configuration.configuration, removed);
  const configured = withoutProbesOfHeirs(stopping, removed, state, board);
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
  if (state.stopAll) overrides.set('stop-all-resources', 'true');
  const blocked = new Set([
    ...(fencing ? [] : heldBy(state, ['lost'])),
    ...sentByLostNodes(state).map((instance) => holdingSubject(instance).resource),
    ...blockedByFormerNames(state, facts, fencing ? ['left'] : ['left', 'lost']).keys(),
  ]);
  const leave = <T extends Definition>(each: T) =>
    blocked.has(each.id) ? override(each, 'is-managed') : each;
  const stay = (each: Primitive) => (liveMigration ? each : withoutLiveMigration(each));
  const changes = blocked.size > 0 || !liveMigration;
  return {
    ...configuration,
    nodes,
    options: overrides.size > 0 ? overrideOptions(configuration.options, overrides) : configuration.options,
    resources: changes
      ? configuration.resources.map((each) =>
          each.kind === 'bundle' ? leave(each) : eachPrimitive(each, (one) => leave(stay(one))),
        )
      : configuration.resources,
  };
}

/**
 * Exclusive instances that absent members may still hold: `lost` ones without proof, and those that `left` in maintenance
 * while their services went on.
 */
export function heldBy(
  state: Pick<ViewedState, 'holders' | 'members'>,
  absent: readonly MemberRecord['status'][],
): Set<string> {
  const held = new Set<string>();
  for (const [instance, holders] of state.holders) {
    if (holders.some(({ node }) => absent.includes(state.members.get(node)?.status ?? 'new'))) {
      held.add(instance);
      // The engine manages a clone as one: an instance or role held elsewhere leaves all of it alone.
      held.add(holdingSubject(instance).resource);
    }
  }
  return held;
}

function nodeState(options: ClusterViewOptions, member: MemberRecord): NodeState {
  const { state, board, wallMs } = options;
  const { name, status, incarnation } = member;
  const base = { id: name, name };
  const entry = board.current(name, incarnation);
  if (status === 'admitted') {
    const transient = { ...(entry?.attributes ?? {}) };
    if (member.leaving) transient.shutdown = String(Math.floor(wallMs / 1000));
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
  const { templates } = state.configuration.configuration;
  const running =
    status === 'left' ? unattendedHistories(state, { facts: options.facts, templates }, name) : [];
  if (running.length > 0)
    return { ...offlineState(name), unattended: true, resources: running, hasHistory: true };
  const unclean = status === 'lost' && holdsAnything(state, name);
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
  entry: BoardEntry,
): ResourceHistory[] {
  return withUnsureProbes(state, member.name, entry).map((told) => {
    const history = read(member, entry, told);
    const failed = history.triedWith !== undefined;
    return failed && neverRan(state, member, entry, history) ? asNeverRan(history) : history;
  });
}

/**
 * Configured nodes that no member answers to. They host nothing: what runs in this cluster was granted to a member
 * (rule 6). So there is nothing to fence, though nothing was ever heard of them.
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

function holdsAnything(state: ViewedState, node: string): boolean {
  for (const holders of state.holders.values()) if (holders.some((each) => each.node === node)) return true;
  return state.members.get(node)?.status === 'lost';
}

function transientBlock(node: string, attributes: Readonly<Record<string, string>>): AttributeBlock[] {
  const isShown = (name: string) =>
    !isPrivateAttribute(name) || isReplicationReport(name) || isReinitRequest(name) || isPoolState(name);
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
  const shadowed = new Set([...overrides.keys(), 'stonith-enabled']);
  const kept = blocks.map((block) => ({
    ...block,
    pairs: block.pairs.filter(({ name }) => name === undefined || !shadowed.has(name)),
  }));
  const pairs = [...overrides].map(([name, value]) => ({ id: `holdfast-${name}`, name, value }));
  if (!overrides.has('fencing-enabled')) return [...blocks, { id: 'holdfast-derived', rules: [], pairs }];
  return [...kept, { id: 'holdfast-derived', rules: [], pairs }];
}

/**
 * With `unsafe-recovery` a lost member has to have stopped in time what runs there. What is sent to a member that has
 * lost its lease comes too late for that, so services are stopped and started instead.
 */
function withoutLiveMigration(primitive: Primitive): Primitive {
  return override(primitive, 'allow-migrate');
}

/** The primitive with a meta attribute that is false whatever the configuration says. */
function override<T extends Definition>(primitive: T, name: 'is-managed' | 'allow-migrate'): T {
  const id = `${primitive.id}-holdfast-${name}`;
  const block: AttributeBlock = { id, score: 'INFINITY', rules: [], pairs: [{ id, name, value: 'false' }] };
  return { ...primitive, meta: [block, ...primitive.meta] };
}
