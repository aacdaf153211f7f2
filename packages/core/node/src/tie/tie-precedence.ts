import { isLimited } from '@holdfast/cluster-state';
import { type DeviceLevel, headStartMs, tieTurnMs } from '@holdfast/fencing';
import { isTrue, ownershipSubject, plainValue, scoreOr } from '@holdfast/model';
import { NEVER } from '@holdfast/ports';
import type { Uses } from '../node-context.ts';
import { detectionTimeouts } from '../timing.ts';

type Context = Uses<
  'options' | 'timing' | 'replica' | 'membership' | 'fenceSetup' | 'maintenanceScope' | 'autonomy'
>;

/** The peer in a tie, and what this node knew while both were in contact. */
export interface TiePeer {
  readonly peer: string;
  readonly wasLeader: boolean;
  /** For the leader: the highest log index of which the peer is known to have learned that it is committed. */
  readonly settledIndex: number;
  /** Whether this node may have been silent on the network of the fence devices. */
  readonly mayHaveBeenSilent: boolean;
}

type Attributes = Readonly<Record<string, string>>;

/**
 * Returns how long this node waits before it fences the other of two voters, unless there is evidence that the peer is
 * down (rule 14). The wait is a number of turns, each longer than fencing takes, so the first node has won before the
 * second starts. A node that could not take over never fences one that runs resources.
 *
 * @param ownLevels the levels that fence this node; empty if there is none, so the peer cannot go first
 */
export function tieDelay(
  context: Context,
  peer: TiePeer,
  ownLevels: readonly DeviceLevel[],
  ownAttributes: Attributes,
): { readonly delayMs: number; readonly reason: string } {
  if (context.replica.state.ownershipRecords.mayHold(peer.peer) && !canTakeOver(context, ownAttributes))
    return { delayMs: NEVER, reason: 'this node could not take over, and fences only a peer that is down' };
  const { replica, options, fenceSetup } = context;
  const turnMs = tieTurnMs(fenceSetup, {
    waiting: options.name,
    peer: peer.peer,
    levels: ownLevels,
    lastFencing: replica.state.confirmations.get(options.name),
    priorityDelayMs: replica.facts.value('priority-fencing-delay'),
    skewMs: detectionSkewMs(context),
  });
  const { turn, reason } = tieTurn(context, peer, ownAttributes);
  return { delayMs: turn * turnMs, reason };
}

/**
 * Returns the number of turns that this node waits before it acts in a tie, from 0 (first) to 5, and why.
 *
 * The nodes must choose different turns even if one log is slightly shorter. The leader learns of every commit first,
 * so its view decides: a follower that may lack one takes turn 1, and the leader goes either before or after that.
 */
export function tieTurn(
  context: Context,
  { peer, wasLeader, settledIndex, mayHaveBeenSilent }: TiePeer,
  ownAttributes: Attributes,
): { readonly turn: number; readonly reason: string } {
  const { replica, autonomy, membership } = context;
  const { lastIndex, commitIndex } = replica.consensus;
  const preference = whyPeerIsPreferred(context, peer, wasLeader);
  const isFirst = preference === undefined;
  let turn = isFirst ? 0 : 1;
  if (!wasLeader && lastIndex > commitIndex) turn = 1;
  if (wasLeader && !isFirst && lastIndex > settledIndex) turn = 2;
  // The peer may not know that this node yields, so the penalty must exceed every turn that the peer can choose.
  const yielding = [
    autonomy.yieldsInTie && 'this node is shutting down',
    mayHaveBeenSilent && 'this node may have been the silent one',
    membership.ownHealth === 'isolated' && 'this node has lost the non-voters too',
    isCutOffFromClients(context, ownAttributes) && 'this node does not reach its clients',
  ].find(Boolean);
  if (yielding) return { turn: turn + 3, reason: yielding };
  return { turn, reason: preference ? `${peer} ${preference}` : 'this node may lack the last commit' };
}

/** Returns the difference between the times at which two partitioned nodes notice the partition, at most. */
export function detectionSkewMs({ replica, timing }: Context): number {
  return Math.max(...detectionTimeouts(replica.state, timing));
}

/** Returns false if this node would start nothing, because it is in standby, drained or in maintenance. */
function canTakeOver(context: Context, transient: Attributes): boolean {
  const { name } = context.options;
  return !isStandby(context, name, transient) && !context.maintenanceScope.coversNode(name);
}

function isStandby({ replica }: Context, name: string, transient: Attributes): boolean {
  const { drain, configuration } = replica.state;
  const node = configuration.configuration.nodes.find((each) => each.name === name);
  const permanent = plainValue(node?.attributes ?? [], 'standby');
  return isTrue(transient.standby) || isTrue(permanent) || drain.standbyNode === name;
}

/** Returns true if the log shows that a node is to stop everything that it runs. */
function isBeingVacated(context: Context, name: string): boolean {
  const { attributes, ownershipRecords } = context.replica.state;
  return (
    isStandby(context, name, attributes.of(name)) &&
    ![...ownershipRecords.heldAt(name)].some((instance) =>
      context.maintenanceScope.coversInstance(instance, name),
    )
  );
}

/** Returns the criterion by which the peer goes first, if it does. Given the same log, exactly one node goes first. */
function whyPeerIsPreferred(context: Context, peer: string, wasLeader: boolean): string | undefined {
  const { replica, options, fenceSetup } = context;
  const { state, facts } = replica;
  const { owners, ownershipRecords, members } = state;
  const weights = new Map([options.name, peer].map((name) => [name, { importance: 0, count: 0 }]));
  for (const [ownershipName, held] of owners) {
    if (!isLimited(state, facts, ownershipName)) continue;
    const { resource, promotedRole } = ownershipSubject(ownershipName);
    const priority = scoreOr(facts.resolved.meta(resource).get('priority'), 0);
    // As in Pacemaker's `priority-fencing-delay`, a promoted instance adds 1 unless its priority is 0.
    const importance = priority + (promotedRole && priority !== 0 ? 1 : 0);
    for (const { node } of held) {
      const weight = weights.get(node);
      if (!weight) continue;
      weight.importance += importance;
      weight.count++;
    }
  }
  const countOf = (name: string) => weights.get(name)?.count ?? 0;
  // The first criterion that differs decides, and the higher value goes first.
  const criteria: readonly (readonly [string, (name: string) => number | boolean])[] = [
    ['is not shutting down', (name) => members.get(name)?.leaving !== true],
    ['is not in standby', (name) => !isBeingVacated(context, name)],
    ['runs resources', (name) => ownershipRecords.mayHold(name)],
    ['runs resources of a higher priority', (name) => weights.get(name)?.importance ?? 0],
    ['runs exclusive resources', (name) => countOf(name) > 0],
    ['has the longer pcmk_delay_base', (name) => headStartMs(fenceSetup.devices, name)],
    ['runs more resources', countOf],
    ['was the leader', (name) => wasLeader === (name !== peer)],
  ];
  const [text, measure] = criteria.find(([, each]) => each(peer) !== each(options.name)) ?? [];
  return measure && measure(peer) > measure(options.name) ? text : undefined;
}

/** Returns true if a `ping` resource on this node reports that none of its targets responds. */
function isCutOffFromClients({ replica }: Context, attributes: Attributes): boolean {
  for (const { primitive } of replica.facts.primitives.values()) {
    if (primitive.type !== 'ping') continue;
    const name = replica.facts.resolved.params(primitive.id).get('name') ?? 'pingd';
    if (attributes[name] === '0') return true;
  }
  return false;
}
