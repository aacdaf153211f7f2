import { ELECTION_DETECTIONS, type NodeRecord } from '@holdfast/cluster-state';
import type { WatchdogKind } from '@holdfast/model';
import type { ArmedWatchdogRecord, WatchdogRequest } from '@holdfast/operations';
import { NEVER } from '@holdfast/ports';
import type { Uses } from '../node-context.ts';
import { toleranceOf, WATCHDOG_FEEDINGS } from '../timing.ts';

type Context = Uses<
  | 'timing'
  | 'timers'
  | 'outbox'
  | 'replica'
  | 'incarnation'
  | 'maintenanceScope'
  | 'autonomy'
  | 'nowMs'
  | 'wallMs'
>;

/** How often a node without a suitable device looks for one that has been added since. */
const SEARCH_MS = 10_000;

/** After so many withheld feedings, a watchdog has failed. They are counted, because a pause stops its timer too. */
const FEEDINGS_TO_FAIL = 1.5 * WATCHDOG_FEEDINGS;

/** The facts about the local node that the watchdog controller needs. */
export interface WatchdogHooks {
  readonly record: () => NodeRecord | undefined;
  /** Returns true if a leader has admitted the current incarnation (rule 6). */
  readonly admitted: () => boolean;
  readonly leaseHolds: () => boolean;
  /** Returns the end of the lease, or Infinity if no other node could treat the watchdog's expiry as fencing. */
  readonly mayRunUntilMs: () => number;
  /** Returns true if any instance may be active here or migrating here. */
  readonly hostsInstances: () => boolean;
  /** Returns true if a stop has failed, so that only the watchdog can stop the resources here. */
  readonly selfFence: () => boolean;
}

/** A node's announcement of its watchdog timeout. Later announcements have higher round numbers. */
export interface WatchdogAnnouncement {
  readonly watchdogMs: number | null;
  readonly watchdogRound: number;
}

/**
 * Arms and feeds this host's watchdog according to `fencing-watchdog-timeout`, and has the timeout recorded in the log
 * (rule 11). Other nodes rely on the recorded timeout, so the order is strict: the device is armed before the timeout
 * is recorded, and the record is withdrawn before the device is changed or disarmed. Otherwise the stale record would
 * let a node that is still running count as fenced.
 *
 * No lease is renewed during an election. If the device's timeout is too short to outlast one, the node records a
 * longer timeout, and makes up the difference by feeding the device for that long after its lease has expired.
 */
export class WatchdogController {
  readonly #context: Context;
  readonly #hooks: WatchdogHooks;
  readonly #stored: ArmedWatchdogRecord;
  /** The device that a killed predecessor has left running, until this incarnation has opened it. */
  #inherited: WatchdogRequest | undefined;
  #device: 'idle' | 'arming' | 'armed' | 'disarming' = 'idle';
  /** The timeout and the kind last requested. A device from the node's settings is not requested again if it fails. */
  #requestedMs = 0;
  #requestedKind: WatchdogKind | undefined;
  #searchAtMs = NEVER;
  /** The timeout in force while the device is armed. */
  #armedMs = 0;
  #announcement: WatchdogAnnouncement = { watchdogMs: null, watchdogRound: 0 };
  /** Whether this incarnation's probes have been recorded, so that the active resources are known. */
  #probed = false;
  /** The shortest timeout that may be in the log, which this node sees only with a delay. */
  #promisedMs = NEVER;
  #petAtMs = NEVER;
  /** Whether the last feeding was withheld. The next one is then due as soon as it is allowed. */
  #isOverdue = false;
  #withheld = 0;

  constructor(context: Context, stored: ArmedWatchdogRecord, hooks: WatchdogHooks) {
    this.#stored = stored;
    this.#inherited = stored.inherited;
    this.#context = context;
    this.#hooks = hooks;
  }

  /** Whether the host will be reset if the daemon exits without disarming the watchdog. */
  get isArmed(): boolean {
    return this.#device === 'armed';
  }

  /** Whether other nodes may rely on the watchdog timeout, now or soon. */
  get mayBeReliedOn(): boolean {
    return this.#device !== 'idle' || (this.#hooks.record()?.watchdogMs ?? null) !== null;
  }

  /** Whether the log has ordered this incarnation to let its armed watchdog reset the host. Nothing revokes that. */
  get isResetting(): boolean {
    return this.isArmed && this.#hooks.record()?.resetIncarnation === this.#context.incarnation;
  }

  /** The newest announcement, to be sent to the leader. */
  get announcement(): WatchdogAnnouncement {
    return this.#announcement;
  }

  /** Whether the newest announcement is not in the log yet and must be sent to the leader. */
  get mustAnnounce(): boolean {
    return (this.#hooks.record()?.watchdogRound ?? 0) < this.#announcement.watchdogRound;
  }

  /** Whether the device is being armed, or the log does not have its timeout yet. */
  get isBeingRecorded(): boolean {
    return this.#device === 'arming' || this.mustAnnounce;
  }

  /** Handles the device's response: the timeout in force, or null if it is not armed. */
  deviceResponded(armedTimeoutMs: number | null): void {
    this.#device = armedTimeoutMs === null ? 'idle' : 'armed';
    this.#petAtMs = armedTimeoutMs === null ? NEVER : this.#context.nowMs;
    if (armedTimeoutMs === null) return;
    this.#armedMs = armedTimeoutMs;
    this.#stored.armed(requestFor(armedTimeoutMs, this.#requestedKind));
    this.#announce(this.#effectiveMs());
  }

  advance(): void {
    if (this.#hooks.admitted()) {
      this.#probed ||= this.#hooks.record()?.probed === true;
      this.#reconcile();
    }
    this.#feed();
  }

  /** Disarms the device when the daemon exits. */
  disarm(): void {
    if (this.#device === 'idle' || this.#device === 'disarming' || this.isResetting) return;
    this.#device = 'disarming';
    this.#stored.disarmed();
    this.#context.outbox.emit({ kind: 'watchdog', action: 'disarm' });
  }

  #reconcile(): void {
    const { replica, outbox, autonomy, maintenanceScope, timers, timing, wallMs } = this.#context;
    const configuredMs = replica.facts.value('fencing-watchdog-timeout');
    // The tolerance delays the stops and the tiebreaker, for which the operator has chosen the timeout.
    // Rule 21: in maintenance the watchdog is disarmed, with the same steps as when the option is switched off.
    const wantedMs =
      configuredMs > 0 && autonomy.maySelfFence && !this.#stored.hasFailed
        ? Math.max(configuredMs + toleranceOf(replica), timing.shortestWatchdogMs)
        : 0;
    if (configuredMs > 0) timers.after('end of maintenance', maintenanceScope.changesAtMs - wallMs);
    const weakest = this.#hooks.record()?.witness ? undefined : replica.facts.value('fencing-watchdog');
    if (this.#device === 'idle') this.#arm(wantedMs, weakest);
    if (this.#device !== 'armed') return;
    const isAsWanted = wantedMs === this.#requestedMs && weakest === this.#requestedKind;
    const timeoutToAnnounce = isAsWanted ? this.#effectiveMs() : null;
    // A forced recovery withdraws the timeout. It is then announced again.
    const record = this.#hooks.record();
    if (!this.mustAnnounce) this.#promisedMs = record?.watchdogMs ?? NEVER;
    const isWithdrawn =
      record?.watchdogRound === this.#announcement.watchdogRound &&
      record.watchdogMs !== this.#announcement.watchdogMs;
    if (this.#announcement.watchdogMs !== timeoutToAnnounce || isWithdrawn) this.#announce(timeoutToAnnounce);
    if (timeoutToAnnounce !== null || this.mustAnnounce) return;
    this.#device = 'disarming';
    this.#requestedMs = 0;
    this.#petAtMs = NEVER;
    this.#stored.disarmed();
    outbox.emit({ kind: 'watchdog', action: 'disarm' });
  }

  #arm(wantedMs: number, wantedKind: WatchdogKind | undefined): void {
    const { outbox, timers, nowMs } = this.#context;
    // Only a process that has opened the device can stop it, so an inherited one is armed even if it is not wanted.
    const timeoutMs = wantedMs || (this.#inherited?.timeoutMs ?? 0);
    const weakest = this.#inherited ? this.#inherited.weakest : wantedKind;
    this.#inherited = undefined;
    const isNew = timeoutMs !== this.#requestedMs || weakest !== this.#requestedKind;
    this.#requestedMs = timeoutMs;
    this.#requestedKind = weakest;
    if (timeoutMs === 0) return;
    // While a device is being armed, a node without a lease must stop its resources. A search is not worth that.
    const searches = weakest !== undefined && this.#hooks.leaseHolds();
    if (!isNew && !(searches && timers.hasPassed('watchdog search', this.#searchAtMs))) return;
    this.#device = 'arming';
    this.#searchAtMs = nowMs + SEARCH_MS;
    outbox.emit({ kind: 'watchdog', action: 'arm', ...requestFor(timeoutMs, weakest) });
  }

  /** Absent nodes count too, because an election can follow their return before a longer timeout is recorded. */
  #effectiveMs(): number {
    const { replica, timing } = this.#context;
    const others = [...replica.state.members.values()].map(({ detectionMs = 0 }) => detectionMs);
    const electionMs = ELECTION_DETECTIONS * Math.max(timing.detectionMs, ...others);
    return Math.max(this.#armedMs, electionMs, timing.shortestWatchdogMs);
  }

  #announce(watchdogMs: number | null): void {
    this.#promisedMs = Math.min(this.#promisedMs, watchdogMs ?? NEVER);
    this.#announcement = { watchdogMs, watchdogRound: this.#announcement.watchdogRound + 1 };
  }

  /**
   * Feeds the watchdog while the lease holds, or no node relies on its expiry, or nothing may be active here. Never
   * feeds it after a failed stop (rules 11 and 15). A live migration cannot arrive unnoticed, because none is sent
   * before this node has acknowledged it.
   */
  #feed(): void {
    const { nowMs, outbox, timers } = this.#context;
    const isDue = timers.hasPassed('watchdog feeding', this.#petAtMs);
    if (!isDue && !(this.#isOverdue && this.isArmed)) return;
    if (isDue)
      this.#petAtMs = timers.after('watchdog feeding', Math.floor(this.#armedMs / WATCHDOG_FEEDINGS));
    const graceMs = Math.max(0, this.#promisedMs - this.#armedMs);
    const mayStay = nowMs - graceMs < this.#hooks.mayRunUntilMs() || !this.mayHost;
    this.#isOverdue = this.isResetting || this.#hooks.selfFence() || !mayStay;
    this.#withheld = this.#isOverdue ? this.#withheld + Number(isDue) : 0;
    if (!this.#isOverdue) outbox.emit({ kind: 'watchdog', action: 'pet' });
    if (this.#withheld <= FEEDINGS_TO_FAIL || this.#stored.hasFailed) return;
    this.#stored.failed();
    const text =
      'the watchdog has expired without resetting this host, and is not used again until the next boot';
    outbox.log('error', 'watchdog-unavailable', text, {});
  }

  /** Whether an instance may be here. Before its probes, an incarnation cannot know what was left running. */
  get mayHost(): boolean {
    return !this.#probed || this.#hooks.hostsInstances();
  }
}

function requestFor(timeoutMs: number, weakest: WatchdogKind | undefined): WatchdogRequest {
  return { timeoutMs, ...(weakest && { weakest }) };
}
