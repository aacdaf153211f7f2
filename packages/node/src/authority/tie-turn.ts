import { canFence, type FenceDevice, readDelayByTarget } from '@holdfast/fencing';
import { type Configuration, parseScore, type Resource } from '@holdfast/model';
import type { NodeContext } from '../node-context.ts';
import { holdingSubject, plainValue } from '../replicated/configuration-facts.ts';

/** Time assumed for a device that was never used here, unless its own timeout is shorter. Milliseconds. */
const UNTRIED_MS = 20_000;
/** Two that are cut off see it up to one detection time apart. */
const DETECTIONS_APART = 1;

/** The member on the other side, and whether this one led when both were together. */
export interface TiePeer {
  readonly peer: string;
  readonly led: boolean;
}

/**
 * Rule 14: how long this member waits before it has the other one of two voters fenced, in turns that are longer
 * than a device takes: who goes first has won before the other one begins. First comes who holds the more important
 * services, by `priority`, then who has any at all, then whom the operator prefers, then who has more of them, then who
 * led. A node that is shutting down, or knows that its clients cannot reach it, comes after one that is neither.
 *
 * Both have to come to different answers, from logs of which one may end a little earlier. The leader knows every
 * commit first. So the other one, if its log ends with something that it does not know to be committed, waits
 * longer than any turn that the leader may take.
 *
 * @param timeoutMs longest timeout of the devices that could end this member; 0: there is none, so nobody is ahead
 */
export function tieTurnMs(
  context: NodeContext,
  peer: TiePeer,
  timeoutMs: number,
  ownAttributes: Readonly<Record<string, string>>,
): number {
  const turn = tieTurn(context, peer, ownAttributes);
  return turn === 0 ? 0 : turn * turnLengthMs(context, timeoutMs);
}

/** Turns that this member leaves to the other one before it acts: 0 for the first, whole numbers up to 5. */
export function tieTurn(
  context: NodeContext,
  { peer, led }: TiePeer,
  ownAttributes: Readonly<Record<string, string>>,
): number {
  const { consensus } = context.replica;
  const isFirst = comparePrecedence(context, peer, led) > 0;
  const isUnsure = !led && consensus.lastIndex > consensus.commitIndex;
  // The other node may know neither of these facts, so they must outweigh every turn that it can take.
  const yields = context.autonomy.yieldsInTie || isCutOffFromClients(context, ownAttributes);
  return (isUnsure ? 2 : isFirst ? 0 : 1) + (yields ? 3 : 0);
}

/** Longer than the other one's device takes to end this member, or as long as the operator asks for. */
function turnLengthMs(context: NodeContext, timeoutMs: number): number {
  const wantedMs = context.replica.facts.value('priority-fencing-delay');
  return Math.max(wantedMs, deviceMs(context, context.options.name, timeoutMs));
}

/**
 * Longer than power control takes to end this machine: by the last time, else by its timeout, with room. Milliseconds.
 */
export function deviceMs({ replica, timing }: NodeContext, target: string, timeoutMs: number): number {
  const tookMs = replica.state.proofs.get(target)?.tookMs ?? Math.min(UNTRIED_MS, timeoutMs);
  return Math.ceil(tookMs * 1.25) + DETECTIONS_APART * timing.detectionMs;
}

/** Above 0: this member goes first. The other one comes to the opposite, by the same log. */
function comparePrecedence(
  { replica, options, fenceSetup }: NodeContext,
  peer: string,
  led: boolean,
): number {
  const { holders, configuration, members } = replica.state;
  const priorities = prioritiesOf(configuration.configuration);
  const weights = new Map([options.name, peer].map((name) => [name, { importance: 0, count: 0 }]));
  for (const [holding, lives] of holders) {
    const { resource, promotedRole } = holdingSubject(holding);
    const priority = priorities.get(resource) ?? 0;
    // As documented for `priority-fencing-delay`: a promoted copy counts one more, unless it counts nothing.
    const importance = priority + (promotedRole && priority !== 0 ? 1 : 0);
    for (const { node } of lives) {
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
    (led ? 1 : -1)
  );
}

/**
 * Operators prefer a machine by a longer `pcmk_delay_base` of the device that ends it. Read of the configuration alone,
 * which both have: what each knows of its agents may differ. `pcmk_delay_max` is random, and prefers nobody.
 */
function headStartMs(devices: readonly FenceDevice[], target: string): number {
  const able = devices.filter((device) => canFence(device, target));
  return Math.max(0, ...able.map(({ delayBase }) => readDelayByTarget(delayBase, target)));
}

/** `priority` of each primitive, its own or that of what it is in. */
function prioritiesOf({ resources }: Configuration): ReadonlyMap<string, number> {
  const priorities = new Map<string, number>();
  const visit = (resource: Resource, around: number) => {
    const priority = parseScore(plainValue(resource.meta, 'priority') ?? '') ?? around;
    if (resource.kind === 'primitive') priorities.set(resource.id, priority);
    else if (resource.kind === 'group') for (const member of resource.members) visit(member, priority);
    else if (resource.child) visit(resource.child, priority);
  };
  for (const resource of resources) visit(resource, 0);
  return priorities;
}

/** A `ping` resource here says that none of the addresses it asks answers. */
function isCutOffFromClients(
  { replica }: NodeContext,
  attributes: Readonly<Record<string, string>>,
): boolean {
  for (const { primitive } of replica.facts.primitives.values()) {
    if (primitive.type !== 'ping') continue;
    const name = plainValue(primitive.params, 'name') ?? 'pingd';
    if (attributes[name] === '0') return true;
  }
  return false;
}
