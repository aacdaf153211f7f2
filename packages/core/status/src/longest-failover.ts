import type { NodeRecord } from '@holdfast/cluster-state';
import {
  type DeviceLevel,
  type FenceDevice,
  fenceTimeoutsMs,
  headStartMs,
  tieTurnMs,
} from '@holdfast/fencing';
import type { FailoverTime } from '@holdfast/protocol';
import type { StatusView } from './status-view.ts';

/** The last turn that a node takes in a tie unless it is impaired itself. */
const TURNS = 2;

/** The levels of each node. Finding them takes longer with more devices, whose array is replaced when they change. */
const knownLevels = new WeakMap<readonly FenceDevice[], Map<string, DeviceLevel[]>>();

/**
 * Returns how long the resources of a hung node wait at most, if its fencing succeeds in the first attempt. Returns
 * undefined if a node cannot be fenced, because its resources then wait for an operator.
 */
export function longestFailover(view: StatusView): FailoverTime | undefined {
  const { state, facts } = view.replica;
  if (state.members.size < 2 || !facts.value('fencing-enabled') || facts.value('unsafe-recovery'))
    return undefined;
  let longest: FailoverTime | undefined;
  for (const member of state.members.values()) {
    if (member.witness) continue;
    const time = failoverOf(view, member);
    if (!time) return undefined;
    if (!longest || time.totalMs > longest.totalMs) longest = time;
  }
  return longest;
}

function failoverOf(view: StatusView, { name, watchdogMs }: NodeRecord): FailoverTime | undefined {
  const { replica, timing, fenceSetup } = view;
  const { voters, object } = replica.consensus.members.members;
  const others = voters.filter((each) => each.name !== name);
  if (others.length === 0) return undefined;
  const survivor = voters.length === 2 && others.length === 1 && !object ? others[0]?.name : undefined;
  const levels = levelsOf(view, name);
  const hasWatchdog =
    watchdogMs !== null && survivor === undefined && replica.facts.value('fencing-watchdog-timeout') > 0;
  if (levels.length === 0 && !hasWatchdog) return undefined;
  const priorityDelayMs = replica.facts.value('priority-fencing-delay');
  const waitMs =
    survivor === undefined
      ? levels
          .flat()
          .reduce(
            (sumMs, each) => sumMs + Math.max(each.delayMaxMs, headStartMs([each], name)),
            priorityDelayMs,
          )
      : TURNS *
        tieTurnMs(fenceSetup, {
          waiting: survivor,
          peer: name,
          levels: levelsOf(view, survivor),
          lastFencing: replica.state.confirmations.get(survivor),
          priorityDelayMs,
          skewMs: timing.detectionMs,
        });
  const detectionMs = Math.max(timing.detectionMs, timing.toleratedMs);
  const fencingMs = Math.max(
    fenceTimeoutsMs(fenceSetup, name, levels),
    hasWatchdog ? timing.leaseMs + 2 * watchdogMs : 0,
  );
  return { totalMs: detectionMs + waitMs + fencingMs, detectionMs, waitMs, fencingMs };
}

function levelsOf({ fenceSetup }: StatusView, node: string): DeviceLevel[] {
  const { devices, action } = fenceSetup;
  const byNode = knownLevels.get(devices) ?? new Map<string, DeviceLevel[]>();
  const levels = byNode.get(node) ?? fenceSetup.levelsOf(node, action);
  knownLevels.set(devices, byNode.set(node, levels));
  return levels;
}
