import type { ReadOnlyNode, ReportRegistry } from '@holdfast/cluster-state';
import { type ClusterInformation, ownershipSubject, type ResourceHistory } from '@holdfast/model';
import { NEVER } from '@holdfast/ports';
import type { RestartBackoff } from '@holdfast/protocol';
import type { PolicyAnswer } from '../answer/policy-answer.ts';
import type { NodeRestriction } from '../engine-input/node-restrictions.ts';

/** The failures of one instance on one incarnation of a node, each soon after the previous restart. */
interface Streak {
  readonly node: string;
  readonly incarnation: number;
  readonly instance: string;
  /** The revisions of the instance's definition at the time of the last failure. */
  readonly revisions: string;
  /** The call id of the operation that preceded the last failure, so that one run counts once. */
  readonly runCallId: number;
  readonly failures: number;
  /** When the instance may start again. */
  untilMs: number;
  /** Whether the newest transition omits the start because of this wait. */
  isHeldBack: boolean;
  /** Whether a start has had to wait. */
  hasHeld: boolean;
  /** Whether the newest transition leaves the promoted role to another node, until the instance has run stably. */
  isOnProbation: boolean;
}

/** The operations whose failure leads to a restart, besides recurring monitors. */
const RETRIED = ['start', 'promote'];
const IMMEDIATE_RESTARTS = 3;
const FIRST_PAUSE_MS = 1000;
const MAX_PAUSE_MS = 60_000;
/** A failure this long after the last wait has ended begins a new streak. Milliseconds. */
const STABLE_MS = 30_000;

/**
 * Delays the restart of an instance that keeps failing during or soon after its start or promotion, with
 * exponential backoff. That matters where the policy engine finds no other node for it. A cleanup or a change of the
 * resource ends the streak, and a new leader counts again.
 */
export class CrashLoops {
  readonly #context: ReadOnlyNode;
  readonly #reports: ReportRegistry;
  readonly #streaks = new Map<string, Streak>();

  constructor(context: ReadOnlyNode, reports: ReportRegistry) {
    this.#context = context;
    this.#reports = reports;
  }

  /** Counts the failures that have not been recovered yet. Called before each computation. */
  scan(): void {
    const { replica, nowMs } = this.#context;
    for (const [key, streak] of this.#streaks) {
      if (this.#hasEnded(streak)) this.#streaks.delete(key);
      // A return from another node is a failover, which must not wait.
      else if (this.#isOwnedElsewhere(streak)) streak.untilMs = Math.min(streak.untilMs, nowMs);
    }
    for (const { name, status, incarnation } of replica.state.members.values()) {
      const entry = status === 'admitted' ? this.#reports.current(name, incarnation) : undefined;
      for (const history of entry?.histories.values() ?? []) this.#count(name, incarnation, history);
    }
    for (const streak of this.#streaks.values()) streak.isOnProbation = this.#needsProbation(streak);
  }

  /** Returns the bans of the promotions that must wait. */
  bans(): NodeRestriction[] {
    const { facts } = this.#context.replica;
    return [...this.#streaks.values()]
      .filter((each) => this.#needsProbation(each))
      .map(({ node, instance }) => {
        const [resource = instance] =
          facts.primitives.get(ownershipSubject(instance).resource)?.parents ?? [];
        return { node, kind: 'ban', resource, role: 'Promoted', reason: 'probation' };
      });
  }

  /** Returns the input with the starts marked that must wait. */
  restrict(input: ClusterInformation): ClusterInformation {
    const waiting = [...this.#streaks.values()].filter(({ untilMs }) => untilMs > this.#context.nowMs);
    if (waiting.length === 0) return input;
    const byNode = Map.groupBy(waiting, ({ node }) => node);
    const nodes = input.status.nodes.map((node) => {
      const delayedStarts = byNode.get(node.name)?.map(({ instance }) => instance);
      return delayedStarts ? { ...node, delayedStarts } : node;
    });
    return { ...input, status: { ...input.status, nodes } };
  }

  /** Records which waits have had an effect on the newest transition. */
  update({ delayedStarts = [] }: PolicyAnswer): void {
    const held = new Set(delayedStarts.map(({ node, instance }) => keyOf(node, instance)));
    for (const [key, streak] of this.#streaks) {
      streak.isHeldBack = held.has(key);
      streak.hasHeld ||= streak.isHeldBack;
    }
  }

  /** Returns the instances whose wait is over, so that a new transition must start or may promote them. */
  takeDue(): string[] {
    const due: string[] = [];
    for (const streak of this.#streaks.values()) {
      const mayStart = streak.isHeldBack && streak.untilMs <= this.#context.nowMs;
      const mayBePromoted = streak.isOnProbation && !this.#needsProbation(streak);
      if (mayStart) streak.isHeldBack = false;
      if (mayBePromoted) streak.isOnProbation = false;
      if (mayStart || mayBePromoted) due.push(streak.instance);
    }
    return due;
  }

  nextDeadlineMs(): number {
    let soonestMs = NEVER;
    for (const { isHeldBack, isOnProbation, untilMs } of this.#streaks.values())
      if (isHeldBack || isOnProbation)
        soonestMs = Math.min(soonestMs, untilMs + (isHeldBack ? 0 : STABLE_MS));
    return soonestMs;
  }

  /** Returns the waits of a primitive's instances, soonest first. */
  waitsOf(resource: string): RestartBackoff[] {
    const { nowMs, wallMs } = this.#context;
    return this.#heldBack()
      .filter(({ instance }) => ownershipSubject(instance).resource === resource)
      .map(({ node, failures, untilMs }) => ({
        node,
        failures,
        untilMs: Math.round(wallMs + untilMs - nowMs),
      }))
      .sort((a, b) => a.untilMs - b.untilMs);
  }

  #heldBack(): Streak[] {
    return [...this.#streaks.values()].filter(({ isHeldBack }) => isHeldBack);
  }

  #count(node: string, incarnation: number, history: ResourceHistory): void {
    const failure = history.operations.length > 1 ? recordOf(history, '_last_failure_0') : undefined;
    if (failure === undefined || (failure.intervalMs === 0 && !RETRIED.includes(failure.operation))) return;
    const run = recordOf(history, '_last_0');
    const { id: instance } = history;
    const known = this.#streaks.get(keyOf(node, instance));
    if (run === undefined || run.operation === 'stop') return;
    if (run.callId > failure.callId || run.callId === known?.runCallId) return;
    const failures = (known?.failures ?? 0) + 1;
    const excess = failures - IMMEDIATE_RESTARTS;
    const pauseMs = excess > 0 ? Math.min(MAX_PAUSE_MS, FIRST_PAUSE_MS * 2 ** (excess - 1)) : 0;
    this.#streaks.set(keyOf(node, instance), {
      node,
      incarnation,
      instance,
      revisions: this.#revisionsOf(instance),
      runCallId: run.callId,
      failures,
      untilMs: this.#context.nowMs + pauseMs,
      isHeldBack: false,
      hasHeld: known?.hasHeld ?? false,
      isOnProbation: false,
    });
  }

  #hasEnded({ node, incarnation, instance, revisions, untilMs }: Streak): boolean {
    const history = this.#reports.current(node, incarnation)?.histories.get(instance);
    if (history === undefined || recordOf(history, '_last_failure_0') === undefined) return true;
    // A promotable instance must also be stable after its probation, when it may have been promoted.
    const stableMs = this.#context.replica.facts.promotedRole(instance) ? 2 * STABLE_MS : STABLE_MS;
    return this.#context.nowMs > untilMs + stableMs || revisions !== this.#revisionsOf(instance);
  }

  /** A working primary is not demoted for an instance that has only just been restarted. */
  #needsProbation({ node, instance, hasHeld, untilMs }: Streak): boolean {
    const { replica, nowMs } = this.#context;
    const role = replica.facts.promotedRole(instance);
    if (role === undefined || !hasHeld || nowMs >= untilMs + STABLE_MS) return false;
    const holders = replica.state.holders.get(role) ?? [];
    const isAdmitted = (name: string) => replica.state.members.get(name)?.status === 'admitted';
    return holders.length > 0 && holders.every((each) => each.node !== node && isAdmitted(each.node));
  }

  #isOwnedElsewhere({ node, instance }: Streak): boolean {
    const { state, facts } = this.#context.replica;
    return (
      facts.isExclusive(instance) && (state.holders.get(instance) ?? []).some((each) => each.node !== node)
    );
  }

  #revisionsOf(instance: string): string {
    const { state, facts } = this.#context.replica;
    const { resource } = ownershipSubject(instance);
    const ids = [
      facts.definitionOf(instance)?.id ?? resource,
      ...(facts.primitives.get(resource)?.parents ?? []),
    ];
    return ids.map((id) => state.configuration.revisions.get(`resource/${id}`)).join();
  }
}

function recordOf({ operations }: ResourceHistory, suffix: string) {
  return operations.find((each) => each.id.endsWith(suffix));
}

function keyOf(node: string, instance: string): string {
  return `${node} ${instance}`;
}
