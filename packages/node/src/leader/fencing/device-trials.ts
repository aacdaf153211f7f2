import { type FenceDevice, levelSteps } from '@holdfast/fencing';
import { withoutSecretValues } from '@holdfast/model';
import { NEVER } from '@holdfast/ports';
import type { NodeContext } from '../../node-context.ts';
import type { TimedPart } from '../../timed-part.ts';
import type { TransitionPlanner } from '../transitions/transition-planner.ts';
import {
  ANSWER_GRACE_MS,
  askDevice,
  type DeviceQuestion,
  endQuestion,
  mayAskDevices,
} from './device-question.ts';
import type { FenceCoordinator } from './fence-coordinator.ts';
import type { FenceHosts } from './fence-hosts.ts';

/** Minimum interval between starting two checks, and between scans for a due one. Milliseconds. */
const PACE_MS = 1000;
/** Pause after checks were cancelled for fencing, so that a flapping node cannot cause endless checks. Milliseconds. */
const CALM_MS = 10_000;
/** Maximum number of concurrent checks. All but one of them are checks that hang. */
const MOST_TRIALS = 8;
/** First attempt id of these checks, far above any that fencing reaches in one term. */
const FIRST_ATTEMPT = 2 ** 40;

/** The leader components that the device health checks use. */
export interface TrialSources {
  readonly fencing: FenceCoordinator;
  readonly hosts: FenceHosts;
  readonly planner: TransitionPlanner;
}

interface Trial extends DeviceQuestion {
  readonly about: string;
  readonly beganAtMs: number;
  readonly deadlineMs: number;
  readonly round: number;
  /** When the device will be reported as unresponsive; undefined once it has been. */
  tellAtMs: number | undefined;
}

/**
 * Periodically has nodes check the fence devices that they may need but do not monitor. Checks run one at a time, apart
 * from those that hang, and only while the leader is idle. Fencing neither waits for a check nor depends on its result.
 */
export class DeviceTrials implements TimedPart {
  readonly #context: NodeContext;
  readonly #sources: TrialSources;
  /** Checks in flight, by device id. */
  readonly #running = new Map<string, Trial>();
  #attempt = FIRST_ATTEMPT;
  #lookAtMs = 0;
  /** Nodes whose fence devices remain to be considered in this round. */
  #targets: string[] = [];

  constructor(context: NodeContext, sources: TrialSources) {
    this.#context = context;
    this.#sources = sources;
  }

  /** Returns true if the attempt id belongs to a health check rather than to fencing. */
  static has(attempt: number): boolean {
    return attempt >= FIRST_ATTEMPT;
  }

  advance(): void {
    const { nowMs, replica } = this.#context;
    for (const trial of this.#running.values()) this.#follow(trial);
    if (this.#running.size > 0 && this.#isFencingNear()) {
      for (const trial of this.#running.values()) this.#end(trial);
      this.#lookAtMs = nowMs + CALM_MS;
    }
    if (!this.#mayBegin() || nowMs < this.#lookAtMs) return;
    this.#lookAtMs = nowMs + PACE_MS;
    const isQuiet = this.#sources.planner.isAtRest && !this.#isFencingNear();
    if (!mayAskDevices(this.#context) || !isQuiet) return;
    if (this.#targets.length === 0) this.#targets = [...replica.state.members.keys()];
    // Handle one target per scan, because in a large cluster each has many devices and candidate nodes.
    const [target = ''] = this.#targets;
    if (this.#tryAgainst(target)) return;
    this.#targets.shift();
    if (this.#targets.length === 0) this.#sources.hosts.answers.forgetOthers();
  }

  answered(attempt: number, ok: boolean, problem: string): void {
    const trial = [...this.#running.values()].find((each) => each.attempt === attempt);
    if (!trial) return;
    const { member, device, about, beganAtMs } = trial;
    this.#running.delete(device.id);
    const said = ok ? '' : withoutSecretValues(problem, device.parameters) || 'no reason given';
    const { nowMs } = this.#context;
    const answer = { member, device: device.id, problem: said };
    this.#sources.hosts.answers.take(answer, about, { nowMs, tookMs: nowMs - beganAtMs });
  }

  nextDeadlineMs(): number {
    const trials = [...this.#running.values()].map(({ tellAtMs = NEVER, deadlineMs }) =>
      Math.min(tellAtMs, deadlineMs),
    );
    const isLooking = this.#sources.fencing.enabled && this.#mayBegin();
    return Math.min(isLooking ? this.#lookAtMs : NEVER, ...trials);
  }

  /**
   * Returns true if another check may start. Several devices may be one power switch that allows a single session, so
   * the previous check must have finished or be considered hung.
   */
  #mayBegin(): boolean {
    const trials = [...this.#running.values()];
    return trials.length < MOST_TRIALS && trials.every(({ tellAtMs }) => tellAtMs === undefined);
  }

  #follow(trial: Trial): void {
    const { nowMs } = this.#context;
    const { answers } = this.#sources.hosts;
    const { attempt, member, device, about, deadlineMs, round, tellAtMs = NEVER } = trial;
    if (deadlineMs <= nowMs) this.answered(attempt, false, 'no answer in time');
    else if (round !== answers.round) this.#end(trial);
    else if (tellAtMs <= nowMs) {
      trial.tellAtMs = undefined;
      answers.isSilent(device.id, member, about);
    }
  }

  /** Returns true if a node is being fenced or may be about to be. */
  #isFencingNear(): boolean {
    const { replica, membership } = this.#context;
    if (this.#sources.fencing.pendingReports().length > 0) return true;
    return [...replica.state.members.values()].some(({ name, status, witness }) => {
      if (status !== 'admitted') return status === 'lost' && !witness;
      return name !== replica.consensus.self && membership.stateOf(name) !== 'alive';
    });
  }

  /** Cancels a check, which could otherwise block fencing on a device that allows only one session. */
  #end(trial: Trial): void {
    this.#running.delete(trial.device.id);
    endQuestion(this.#context, trial);
  }

  /** Starts the first due check of a device that fences this target. Returns whether it started one. */
  #tryAgainst(target: string): boolean {
    const { fencing, hosts } = this.#sources;
    const { state } = this.#context.replica;
    for (const step of fencing.levelsAgainst(target).flatMap((level) => levelSteps(level, 'reboot'))) {
      const { device } = step;
      for (const member of hosts.of(step, target)) {
        if (member === target || hosts.watches(device.id, member)) continue;
        const life = state.members.get(member)?.incarnation;
        const about = JSON.stringify([life, device.agent, device.monitor, device.parameters]);
        const isDue = hosts.answers.isDue(device.id, member, about, this.#context.nowMs);
        if (!isDue || this.#running.has(device.id)) continue;
        this.#begin(device, member, about);
        return true;
      }
    }
    return false;
  }

  #begin(device: FenceDevice, member: string, about: string): void {
    const { timeoutMs } = device.monitor;
    const { answers } = this.#sources.hosts;
    const { nowMs: beganAtMs } = this.#context;
    const deadlineMs = beganAtMs + timeoutMs + ANSWER_GRACE_MS;
    const tellAtMs = beganAtMs + answers.patienceMs(device.id, member);
    const { round } = answers;
    const trial = { attempt: this.#attempt++, member, device, about, beganAtMs, deadlineMs, round, tellAtMs };
    this.#running.set(device.id, trial);
    askDevice(this.#context, trial);
  }
}
