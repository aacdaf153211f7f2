import type { DrainPhase } from '@holdfast/protocol';
import type { Drain, DrainChange, DrainEvent } from '@holdfast/protocol/log';

/** What the leader observes about a drain in progress. */
export interface DrainFacts {
  readonly wallMs: number;
  readonly isMember: boolean;
  readonly hasRebooted: boolean;
  /** For how long the client has been silent although its node was online, in milliseconds. */
  readonly silentMs: number;
  /** What keeps the drain in the phase `moving` or `returning`; undefined if nothing does. */
  readonly obstacle: string | undefined;
  /** Describes a guest that will not leave the node. What must run with it is down until the standby ends. */
  readonly heldGuest?: string | undefined;
  /** Describes a service that is down and cannot run without the node. */
  readonly stranded?: string | undefined;
}

/** Long enough for a shutdown that has killed the client to reach the daemon as well. Milliseconds. */
export const SILENCE_LIMIT_MS = 60_000;

/** The phases in which each event counts. In any other it is late or repeated. */
const VALID_IN: Readonly<Record<DrainEvent['type'], readonly DrainPhase[]>> = {
  begin: [],
  start: ['moving'],
  // The log orders this and `start`, so a drain is either aborted or allowed to run its command.
  abort: ['moving'],
  exited: ['running'],
  rebooting: ['running'],
  rebooted: ['running', 'rebooting'],
  complete: ['returning'],
  // The client may be interrupted after `start` was committed and before it has started the command.
  cancel: ['moving', 'running'],
  fail: ['moving', 'running', 'rebooting', 'returning'],
  // The operator may have called off the reboot.
  clear: ['failed', 'rebooting'],
};

/** Returns the holder of the lock after an event: null if the lock is free, and `drain` itself if the event is void. */
export function nextDrain(drain: Drain | null, { id, node, event, atMs }: DrainChange): Drain | null {
  if (drain === null) {
    if (event.type !== 'begin') return null;
    const { timeoutMs, resources } = event;
    return { id, node, phase: 'moving', standby: true, incarnation: 0, resources, timeoutMs, sinceMs: atMs };
  }
  if (drain.id !== id || drain.node !== node || !VALID_IN[event.type].includes(drain.phase)) return drain;
  const next = { ...drain, sinceMs: atMs };
  switch (event.type) {
    case 'start':
      return { ...next, phase: 'running', incarnation: event.incarnation };
    case 'rebooting':
      return { ...next, phase: 'rebooting' };
    case 'exited':
    case 'rebooted':
      return { ...next, phase: 'returning', standby: false };
    case 'fail': {
      // A node that the command may have left half changed gets no resources. An untouched one may have them back.
      const standby = drain.standby && drain.phase !== 'moving';
      return { ...next, phase: 'failed', standby, problem: event.problem };
    }
    default:
      return null;
  }
}

/** Returns the event that the cluster adds by itself, if any. A timeout fails the drain and never frees the lock. */
export function dueEvent(drain: Drain, facts: DrainFacts): DrainEvent | undefined {
  const { phase } = drain;
  if (phase === 'failed') return undefined;
  if (!facts.isMember) return { type: 'fail', problem: 'the node was removed from the cluster' };
  if (facts.heldGuest !== undefined) return { type: 'fail', problem: facts.heldGuest };
  if (phase === 'moving' && facts.stranded !== undefined) return { type: 'abort', problem: facts.stranded };
  if (VALID_IN.rebooted.includes(phase) && facts.hasRebooted) return { type: 'rebooted' };
  if (phase === 'returning' && facts.obstacle === undefined) return { type: 'complete' };
  if ((phase === 'moving' || phase === 'running') && facts.silentMs >= SILENCE_LIMIT_MS)
    return { type: 'fail', problem: '"holdfast node drain" ended without reporting a result' };
  if (facts.wallMs < drain.sinceMs + drain.timeoutMs) return undefined;
  const problem = {
    moving: 'its resources did not move away in time',
    running: 'the command did not end in time, or the node did not return',
    rebooting: 'the node did not reboot and return in time',
    returning: 'the node was not back in service in time',
  }[phase];
  return { type: 'fail', problem: facts.obstacle ? `${problem} (${facts.obstacle})` : problem };
}
