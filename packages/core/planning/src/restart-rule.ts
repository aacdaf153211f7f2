import { type ConfigurationFacts, ownershipSubject, parseDurationMs } from '@holdfast/model';

/*
 * When a failed instance runs again. Each node keeps one streak per instance in a transient attribute, so it outlasts a
 * leader. The leader and a node without one read it with the functions in this file.
 */

/** The failures of an instance on one node that no stable run has separated. Times are in epoch milliseconds. */
export interface Streak {
  /** The failures since the last retry. */
  readonly failures: number;
  /** How often the cluster has cleared the failures in order to try again. */
  readonly retries: number;
  readonly beganMs: number;
  /** The time of the last failure or retry. */
  readonly lastMs: number;
}

/** A `restart` follows a failure that leaves the node usable. A `retry` follows those that have used up every node. */
export type Attempt = 'restart' | 'retry';

interface Backoff {
  /** The number of attempts that do not wait. */
  readonly free: number;
  readonly firstMs: number;
  readonly longestMs: number;
}

/** A service must run within two minutes after the cause of its failures has passed (L12). */
const LONGEST_WAIT_MS = 60_000;
const RESTART: Backoff = { free: 3, firstMs: 1000, longestMs: LONGEST_WAIT_MS };
/** With `guarantee=availability`, the usual cause is a link that returns within seconds. */
const RETRY_FOR_AVAILABILITY: Backoff = { free: 0, firstMs: 1000, longestMs: 30_000 };
/** How long a failed start counts against an instance that has not been retried since. */
const FAILED_START_MS = 30 * 60_000;
/** A clock that is further ahead than this is wrong, and must not prolong a wait. Milliseconds. */
const MAX_SKEW_MS = 5000;

/** Returns how long after the streak's last event the next attempt is due, or undefined if it never is. */
export function waitMs(
  facts: ConfigurationFacts,
  instance: string,
  attempt: Attempt,
  { failures, retries }: Pick<Streak, 'failures' | 'retries'>,
): number | undefined {
  const backoff = attempt === 'restart' ? RESTART : retryBackoff(facts, instance);
  if (backoff === undefined) return undefined;
  const excess = (attempt === 'restart' ? failures : retries + 1) - backoff.free;
  return excess <= 0 ? 0 : Math.min(backoff.longestMs, backoff.firstMs * 2 ** (excess - 1));
}

/** Returns how much of that wait is left. */
export function remainingMs(
  facts: ConfigurationFacts,
  instance: string,
  attempt: Attempt,
  streak: Streak,
  wallMs: number,
): number | undefined {
  const wholeMs = waitMs(facts, instance, attempt, streak);
  if (!wholeMs) return wholeMs;
  return streak.lastMs > wallMs + MAX_SKEW_MS ? 0 : Math.max(0, streak.lastMs + wholeMs - wallMs);
}

function retryBackoff(facts: ConfigurationFacts, instance: string): Backoff | undefined {
  const written = facts.resolved.meta(ownershipSubject(instance).resource).get('start-retry-interval');
  const firstMs = parseDurationMs(written ?? '');
  if (firstMs !== 0 && facts.prefersAvailability(instance)) return RETRY_FOR_AVAILABILITY;
  return firstMs ? { free: 0, firstMs, longestMs: Math.max(LONGEST_WAIT_MS, firstMs) } : undefined;
}

const STREAK = /^last-failure-(.+)#streak_0$/;

/** The name has the form of a failure attribute, so it is cleared and hidden like the fail count. */
export function streakAttribute(instance: string): string {
  return `last-failure-${instance}#streak_0`;
}

export function formatStreak({ failures, retries, beganMs, lastMs }: Streak): string {
  return [failures, retries, Math.floor(beganMs), Math.floor(lastMs)].join('/');
}

/** Anyone can set the attribute, so text in another form counts as no streak. */
export function parseStreak(text: string | undefined): Streak | undefined {
  if (text === undefined || !/^\d{1,15}(\/\d{1,15}){3}$/.test(text)) return undefined;
  const [failures = 0, retries = 0, beganMs = 0, lastMs = 0] = text.split('/').map(Number);
  return { failures, retries, beganMs, lastMs };
}

/** Returns the streaks in a node's attributes, by history id. */
function streaksIn(attributes: Readonly<Record<string, string>>): Map<string, Streak> {
  const streaks = new Map<string, Streak>();
  for (const [name, value] of Object.entries(attributes)) {
    const [, instance] = STREAK.exec(name) ?? [];
    const streak = instance === undefined ? undefined : parseStreak(value);
    if (instance !== undefined && streak) streaks.set(instance, streak);
  }
  return streaks;
}

/** Returns the instances whose start has failed on a node with these attributes, and that may still be retried. */
export function failedStarts(attributes: Readonly<Record<string, string>>, wallMs: number): string[] {
  return [...streaksIn(attributes)].flatMap(([instance, { retries, lastMs }]) => {
    const hasFailed = retries > 0 || `fail-count-${instance}#start_0` in attributes;
    return hasFailed && wallMs < lastMs + FAILED_START_MS ? instance : [];
  });
}

/** The wait of one instance on one node before its restart. */
export interface RestartWait {
  readonly instance: string;
  readonly failures: number;
  readonly remainingMs: number;
}

/** Returns the instances that may not be restarted yet on a node with these attributes. */
export function restartWaits(
  facts: ConfigurationFacts,
  attributes: Readonly<Record<string, string>>,
  wallMs: number,
): RestartWait[] {
  return [...streaksIn(attributes)].flatMap(([instance, streak]) => {
    const leftMs = remainingMs(facts, instance, 'restart', streak, wallMs);
    return leftMs ? { instance, failures: streak.failures, remainingMs: leftMs } : [];
  });
}
