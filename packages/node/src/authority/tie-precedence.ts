import { type FenceDevice, isMeantFor, readDelayByTarget } from '@holdfast/fencing';
import { holdingSubject, ResolvedResources, scoreOr } from '@holdfast/model';
import type { NodeContext } from '../node-context.ts';
import { ALL_OWNERS_LEVEL, isLimited } from '../replicated/possibly-active.ts';
import { detectionTimeouts } from '../timing.ts';

/** Assumed duration of fencing that has never been measured, capped by the device timeout. Milliseconds. */
const ASSUMED_FENCING_MS = 20_000;
/** Two partitioned nodes notice the partition up to this many detection timeouts apart. */
const DETECTION_SKEW = 1;

/** The peer in a tie, and whether this node was the leader while both were in contact. */
export interface TiePeer {
  readonly peer: string;
  readonly wasLeader: boolean;
}

/**
 * Returns how long this node waits before it fences the other of two voters (rule 14). The wait is a number of turns,
 * each longer than fencing takes, so the first node has won before the second starts. Precedence goes to the node with
 * the higher total resource `priority`, then to one that runs any resource, then to the operator's preference, then to
 * the one with more resources, then to the last leader. A node that is shutting down, or knows that its clients cannot
 * reach it, goes after a node for which neither is true.
 *
 * The nodes must choose different turns even if one log is slightly shorter. The leader learns of every commit first,
 * so a follower whose last entry is not known to be committed waits longer than any turn that the leader may choose.
 *
 * @param timeoutMs longest timeout of the devices that can fence this node; 0 if there is none, so the peer cannot go
 * first
 */
export function tieDelayMs(
  context: NodeContext,
  peer: TiePeer,
  timeoutMs: number,
  ownAttributes: Readonly<Record<string, string>>,
): number {
  const turn = tieTurn(context, peer, ownAttributes);
  return turn === 0 ? 0 : turn * turnLengthMs(context, timeoutMs);
}

/** Returns the number of turns that this node waits before it acts in a tie, from 0 (first) to 5. */
export function tieTurn(
  context: NodeContext,
  { peer, wasLeader }: TiePeer,
  ownAttributes: Readonly<Record<string, string>>,
): number {
  const { consensus } = context.replica;
  const isFirst = comparePrecedence(context, peer, wasLeader) > 0;
  const hasUncommittedTail = !wasLeader && consensus.lastIndex > consensus.commitIndex;
  // The peer may not know that this node yields, so the penalty must exceed every turn that the peer can choose.
  const yields = context.autonomy.yieldsInTie || isCutOffFromClients(context, ownAttributes);
  return (hasUncommittedTail ? 2 : isFirst ? 0 : 1) + (yields ? 3 : 0);
}

/** Returns the length of a turn: the time needed to fence this node, or `priority-fencing-delay` if longer. */
function turnLengthMs(context: NodeContext, timeoutMs: number): number {
  const wantedMs = context.replica.facts.value('priority-fencing-delay');
  return Math.max(wantedMs, fencingDurationMs(context, context.options.name, timeoutMs));
}

/** Estimates the ms needed to fence the target, with a margin, from its last fencing or else from `timeoutMs`. */
export function fencingDurationMs(
  { replica, timing }: NodeContext,
  target: string,
  timeoutMs: number,
): number {
  const tookMs = replica.state.proofs.get(target)?.tookMs ?? Math.min(ASSUMED_FENCING_MS, timeoutMs);
  return Math.ceil(tookMs * 1.25) + DETECTION_SKEW * Math.max(...detectionTimeouts(replica.state, timing));
}

/** Returns a positive number if this node goes first. Given the same log, the peer gets the opposite sign. */
function comparePrecedence(
  { replica, options, fenceSetup }: NodeContext,
  peer: string,
  wasLeader: boolean,
): number {
  const { state, facts } = replica;
  const { holders, members } = state;
  // Both nodes must reach the same result. An older peer counts every record, and reads no template, default or rule.
  const mayBeOlder = state.featureLevel < ALL_OWNERS_LEVEL;
  const resolved = mayBeOlder
    ? ResolvedResources.of({ ...state.configuration.configuration, templates: [], resourceDefaults: [] })
    : facts.resolved;
  const weights = new Map([options.name, peer].map((name) => [name, { importance: 0, count: 0 }]));
  for (const [holding, owners] of holders) {
    if (!mayBeOlder && !isLimited(state, facts, holding)) continue;
    const { resource, promotedRole } = holdingSubject(holding);
    const priority = scoreOr(resolved.meta(resource).get('priority'), 0);
    // As in Pacemaker's `priority-fencing-delay`, a promoted instance adds 1 unless its priority is 0.
    const importance = priority + (promotedRole && priority !== 0 ? 1 : 0);
    for (const { node } of owners) {
      const weight = weights.get(node);
      if (!weight) continue;
      weight.importance += importance;
      weight.count++;
    }
  }
  const own = weights.get(options.name)!;
  const other = weights.get(peer)!;
  const { devices } = fenceSetup;
  const leaves = (name: string) => Number(members.get(name)?.leaving === true);
  return (
    leaves(peer) - leaves(options.name) ||
    own.importance - other.importance ||
    Math.min(1, own.count) - Math.min(1, other.count) ||
    headStartMs(devices, options.name) - headStartMs(devices, peer) ||
    own.count - other.count ||
    (wasLeader ? 1 : -1)
  );
}

/**
 * Returns the longest `pcmk_delay_base` for fencing the target. Operators use that delay to mark the preferred node.
 * Reads only the configuration, which both nodes share, because their agent metadata may differ. `pcmk_delay_max` is
 * ignored: it is random and expresses no preference.
 */
function headStartMs(devices: readonly FenceDevice[], target: string): number {
  const able = devices.filter((device) => isMeantFor(device, target));
  return Math.max(0, ...able.map(({ delayBase }) => readDelayByTarget(delayBase, target)));
}

/** Returns true if a `ping` resource on this node reports that none of its targets responds. */
function isCutOffFromClients(
  { replica }: NodeContext,
  attributes: Readonly<Record<string, string>>,
): boolean {
  for (const { primitive } of replica.facts.primitives.values()) {
    if (primitive.type !== 'ping') continue;
    const name = replica.facts.resolved.params(primitive.id).get('name') ?? 'pingd';
    if (attributes[name] === '0') return true;
  }
  return false;
}
