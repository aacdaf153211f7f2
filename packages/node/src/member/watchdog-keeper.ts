import { NEVER } from '@holdfast/ports';
import type { NodeContext } from '../node-context.ts';
import type { MemberRecord } from '../replicated/member-record.ts';

/** Questions that the keeper asks of the member it belongs to. */
export interface WatchdogHooks {
  /** This member's record, once the log has it. */
  readonly record: () => MemberRecord | undefined;
  /** Rule 6: a leader has acknowledged this very life. */
  readonly admitted: () => boolean;
  /** The lease holds, or the end of the watchdog's time would prove nothing to anybody. */
  readonly mayRunOn: () => boolean;
  /** Something that must not run twice may be active here, or on its way here. */
  readonly hostsExclusive: () => boolean;
  /** A stop failed: nothing but the watchdog can end what runs here. */
  readonly selfFence: () => boolean;
}

/** A member's word about its watchdog; later words have higher numbers. */
export interface WatchdogWord {
  readonly watchdogMs: number | null;
  readonly watchdogRound: number;
}

/**
 * Rule 11: arms this host's watchdog as `fencing-watchdog-timeout` asks, feeds it, and has the log say so. Others count
 * on the time in the log, so the order is strict: armed first and recorded then; for another time, or none, the record
 * is taken back first and the device let go then. A device that was let go, or set to a longer time, while the log
 * still has the old one would prove the end of a member that goes on.
 */
export class WatchdogKeeper {
  readonly #context: NodeContext;
  readonly #hooks: WatchdogHooks;
  #device: 'idle' | 'arming' | 'armed' | 'disarming' = 'idle';
  /** Timeout that the device was last asked for; a host without one is not asked again for the same. */
  #askedMs = 0;
  /** The timeout in force while the device is armed. */
  #armedMs = 0;
  #word: WatchdogWord = { watchdogMs: null, watchdogRound: 0 };
  /** The probes of this life were recorded: what runs here is known. */
  #surveyed = false;
  #petAtMs = NEVER;
  /** Time at which a date rule may begin or end a maintenance. */
  #recheckAtMs = NEVER;

  constructor(context: NodeContext, hooks: WatchdogHooks) {
    this.#context = context;
    this.#hooks = hooks;
  }

  /** The host is reset when this daemon ends without letting go. */
  get isArmed(): boolean {
    return this.#device === 'armed';
  }

  /** Others may count on its time, now or soon. */
  get mayCount(): boolean {
    return this.#device !== 'idle' || (this.#hooks.record()?.watchdogMs ?? null) !== null;
  }

  /** The newest word about the watchdog, for the leader. */
  get said(): WatchdogWord {
    return this.#word;
  }

  /** The leader has to be told: the log does not have the last word. */
  get mustTell(): boolean {
    return (this.#hooks.record()?.watchdogRound ?? 0) < this.#word.watchdogRound;
  }

  /** The device answered: the timeout in force, or null when it is not armed. */
  answered(armedTimeoutMs: number | null): void {
    this.#device = armedTimeoutMs === null ? 'idle' : 'armed';
    this.#petAtMs = armedTimeoutMs === null ? NEVER : this.#context.nowMs;
    if (armedTimeoutMs === null) return;
    this.#armedMs = armedTimeoutMs;
    this.#say(armedTimeoutMs);
  }

  advance(): void {
    this.#recheckAtMs = NEVER;
    if (this.#hooks.admitted()) {
      this.#surveyed ||= this.#hooks.record()?.probed === true;
      this.#follow();
    }
    this.#feed();
  }

  /** Disarms the device at the exit of the daemon. */
  letGo(): void {
    if (this.#device === 'idle' || this.#device === 'disarming') return;
    this.#device = 'disarming';
    this.#context.outbox.emit({ kind: 'watchdog', action: 'disarm' });
  }

  nextDeadlineMs(): number {
    return Math.min(this.#petAtMs, this.#recheckAtMs);
  }

  #follow(): void {
    const { replica, outbox, autonomy, handsOff, nowMs, wallMs } = this.#context;
    const configuredMs = replica.facts.value('fencing-watchdog-timeout');
    // Rule 21: in maintenance the watchdog is disarmed, in the same order as when it is switched off.
    const wantedMs = configuredMs > 0 && autonomy.maySelfFence ? configuredMs : 0;
    if (configuredMs > 0) this.#recheckAtMs = nowMs + handsOff.changesAtMs - wallMs;
    if (this.#device === 'idle') {
      if (wantedMs > 0 && wantedMs !== this.#askedMs) {
        this.#device = 'arming';
        outbox.emit({ kind: 'watchdog', action: 'arm', timeoutMs: wantedMs });
      }
      this.#askedMs = wantedMs;
      return;
    }
    if (this.#device !== 'armed') return;
    const wantedWord = wantedMs === this.#askedMs ? this.#armedMs : null;
    // The log has taken the word back, as something has become exclusive: this member knows of that now.
    const record = this.#hooks.record();
    const isTakenBack =
      record?.watchdogRound === this.#word.watchdogRound && record.watchdogMs !== this.#word.watchdogMs;
    if (this.#word.watchdogMs !== wantedWord || isTakenBack) this.#say(wantedWord);
    if (wantedWord !== null || this.mustTell) return;
    this.#device = 'disarming';
    this.#askedMs = 0;
    this.#petAtMs = NEVER;
    outbox.emit({ kind: 'watchdog', action: 'disarm' });
  }

  #say(watchdogMs: number | null): void {
    this.#word = { watchdogMs, watchdogRound: this.#word.watchdogRound + 1 };
  }

  /**
   * Rules 11 and 15: fed while the lease holds or nobody counts on its end, or while nothing exclusive may run here;
   * never once a stop has failed.
   * Nothing is sent here by a live migration before this member has said that it knows of it.
   */
  #feed(): void {
    const { nowMs, outbox } = this.#context;
    if (nowMs < this.#petAtMs) return;
    this.#petAtMs = nowMs + Math.floor(this.#armedMs / 8);
    const mayStay = this.#hooks.mayRunOn() || !this.mayHost;
    if (this.#hooks.selfFence() || !mayStay) return;
    outbox.emit({ kind: 'watchdog', action: 'pet' });
  }

  /** Before its probes are recorded a life does not know what an earlier one has left running. */
  get mayHost(): boolean {
    return !this.#surveyed || this.#hooks.hostsExclusive();
  }
}
