import { calendarFromEpoch, INFINITY_SCORE, parseDurationMs } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Location } from '../state/constraints.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { addLocation } from '../steps/locations.ts';
import { isAvailable } from '../steps/node-available.ts';

/** Name of the meta attribute. Also labels the score of 1 that keeps a resource in place on a tie. */
const MOVE_BACK = 'move-back-after';
const MAX_CLOCK_SKEW_SECONDS = 60;

/**
 * Implements `move-back-after`. While a resource is active elsewhere, a location's preference for a node counts only
 * after the node has been up for that long. Bans and manual moves count at once, and nothing is delayed if the resource
 * must move anyway. Must run after constraints are unpacked and before they are applied.
 */
export function delayFailbacks(state: ClusterState): void {
  if (!state.allResources.some(({ meta }) => meta.has(MOVE_BACK))) return;
  for (const location of [...state.locations]) {
    const { resource } = location;
    const after = delayOf(resource);
    if (after === undefined || location.id.startsWith('cli-prefer-')) continue;
    const here = activeNodesOf(resource, location.role);
    if (!here.some(isAvailable)) continue;
    location.nodes = location.nodes.map((entry) => {
      const node = state.nodes[entry.index] as NodeInstance;
      if (entry.score <= 0 || here.includes(node)) return entry;
      const atSeconds = failbackTime(state, resource, node, after.seconds);
      if (atSeconds === undefined) return entry;
      state.delayedFailbacks.push({ resource, node, score: entry.score, atSeconds, after: after.text });
      return { ...entry, score: 0 };
    });
  }
  for (const resource of state.resources) preferCurrentNodeOnTie(state, resource);
}

/** Keeps a resource in place on a tie, which a newly rejoined node would win by having the fewest resources. */
function preferCurrentNodeOnTie(state: ClusterState, resource: ResourceInstance): void {
  const after = resource.isCollective ? undefined : delayOf(resource);
  const [here, ...others] = new Set(after === undefined ? [] : activeNodesOf(resource, Role.unknown));
  if (after === undefined || here === undefined || others.length > 0 || !isAvailable(here)) return;
  // In an opt-in cluster, add no location unless the current node is already allowed, as that would allow it.
  const isOpen = ({ nodes }: Location) => nodes.some(({ index }) => index === here.index);
  if (!state.options.symmetric && !resource.locations.some(isOpen)) return;
  const isEarly = (node: NodeInstance) =>
    node !== here && isAvailable(node) && failbackTime(state, resource, node, after.seconds) !== undefined;
  // Check every node, so that a recheck is scheduled for the earliest time at which a delay expires.
  if (state.nodes.filter(isEarly).length > 0)
    addLocation(state, { id: MOVE_BACK, resource, nodes: [{ node: here, score: 1 }] });
}

/** Returns the longest `move-back-after` of a resource and its children, which inherit it by default. */
function delayOf(resource: ResourceInstance): { seconds: number; text: string } | undefined {
  let longest: { seconds: number; text: string } | undefined;
  for (const text of [resource, ...resource.children].map(({ meta }) => meta.get(MOVE_BACK))) {
    const seconds = Math.ceil((parseDurationMs(text ?? '') ?? 0) / 1000);
    if (text !== undefined && seconds > (longest?.seconds ?? 0)) longest = { seconds, text };
  }
  return longest;
}

function activeNodesOf(resource: ResourceInstance, role: Role): NodeInstance[] {
  if (resource.children.length > 0) return resource.children.flatMap((child) => activeNodesOf(child, role));
  return role !== Role.promoted || resource.role === Role.promoted ? resource.runningOn : [];
}

/** Returns the epoch second at which the failback delay for a node expires, or undefined if it has expired. */
function failbackTime(
  state: ClusterState,
  resource: ResourceInstance,
  node: NodeInstance,
  delaySeconds: number,
): number | undefined {
  const sinceSeconds = Math.max(
    joinedAt(node),
    ...mandatoryPrimaries(resource).map((each) => startedAt(each, node)),
  );
  const atSeconds = sinceSeconds + delaySeconds;
  // A time further in the future than any plausible clock skew came from a wrong clock and is ignored.
  const isWrong = sinceSeconds > state.nowSeconds + Math.max(delaySeconds, MAX_CLOCK_SKEW_SECONDS);
  if (atSeconds <= state.nowSeconds || isWrong) return undefined;
  state.recheckBy(atSeconds);
  return atSeconds;
}

/** Returns the epoch second at which a node joined, or 0 if that is unrecorded or long ago. */
function joinedAt({ status }: NodeInstance): number {
  const times = [status?.inCcm, status?.crmd].map((text) => (/^\d+$/.test(text ?? '') ? Number(text) : 0));
  return Math.max(...times);
}

/** Returns the primaries of a resource's mandatory colocations, such as a health check resource. */
function mandatoryPrimaries(resource: ResourceInstance): ResourceInstance[] {
  return resource.colocations
    .filter(
      ({ dependent, score, internal }) => dependent === resource && score >= INFINITY_SCORE && !internal,
    )
    .map(({ primary }) => primary);
}

function startedAt(resource: ResourceInstance, node: NodeInstance): number {
  if (resource.children.length > 0)
    return Math.max(...resource.children.map((child) => startedAt(child, node)));
  if (!resource.runningOn.includes(node)) return 0;
  const history = node.status?.resources.find(({ id }) => id === resource.historyId);
  const starts = (history?.operations ?? []).filter(
    ({ operation, rcCode }) => operation === 'start' && rcCode === 0,
  );
  return Math.max(0, ...starts.map(({ lastRcChange }) => lastRcChange ?? 0));
}

/**
 * Describes when a resource will fail back to a node, or returns undefined if it would not move there even without the
 * delay.
 * @param lead margin by which the current node's score is higher
 */
export function describeFailback(
  state: ClusterState,
  { resource, node, lead }: { resource: ResourceInstance; node: NodeInstance; lead: number },
): string | undefined {
  const withParents: ResourceInstance[] = [];
  for (let each: ResourceInstance | undefined = resource; each; each = each.parent) withParents.push(each);
  const waiting = state.delayedFailbacks.filter(
    (each) => each.node === node && withParents.includes(each.resource),
  );
  if (waiting.reduce((sum, { score }) => sum + score, 0) <= lead) return undefined;
  const [last] = waiting.sort((a, b) => b.atSeconds - a.atSeconds);
  return (
    last &&
    `will move back to ${node.name} at ${formatLocalTime(state, last.atSeconds)} (move-back-after=${last.after})`
  );
}

/** Formats a time in the cluster's time zone, rounded up to the minute, with the date if it is not today. */
function formatLocalTime({ nowSeconds, input }: ClusterState, atSeconds: number): string {
  const offset = input.utcOffsetSeconds ?? 0;
  const now = calendarFromEpoch(nowSeconds + offset);
  const at = calendarFromEpoch(Math.ceil((atSeconds + offset) / 60) * 60);
  const two = (part: number) => String(part).padStart(2, '0');
  const time = `${two(at.hour)}:${two(at.minute)}`;
  const isToday = now.year === at.year && now.yearDay === at.yearDay;
  return isToday ? time : `${at.year}-${two(at.month)}-${two(at.day)} ${time}`;
}
