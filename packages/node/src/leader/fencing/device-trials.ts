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

/** Between two trials, and between two looks for one that is due. Milliseconds. */
const PACE_MS = 1000;
/** After a trial that gave way to fencing: a member that comes and goes must not have devices asked without end. */
const CALM_MS = 10_000;
/** Trials at the same time, all but one of devices that hang. */
const MOST_TRIALS = 8;
/** Numbers of trials begin far above those that fencing comes to in one term. */
const FIRST_ATTEMPT = 2 ** 40;

/** Parts of the leader that trials need. */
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
  /** When people are told that the device does not answer; undefined: they were. */
  tellAtMs: number | undefined;
}

/**
 * Has members try the fence devices that they may have to use and do not watch: one at a time, but for those that hang,
 * and only while nothing else is to be done. Fencing neither waits for a trial nor goes by it.
 */
export class DeviceTrials implements TimedPart {
  readonly #context: NodeContext;
  readonly #sources: TrialSources;
  /** By device. */
  readonly #running = new Map<string, Trial>();
  #attempt = FIRST_ATTEMPT;
  #lookAtMs = 0;
  /** Members whose fence devices are still to be looked at in this round. */
  #targets: string[] = [];

  constructor(context: NodeContext, sources: TrialSources) {
    this.#context = context;
    this.#sources = sources;
  }

  /** True if an answer is about a trial, not about fencing. */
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
    // One per look: in a large cluster each has many devices and hosts.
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
   * Several devices may be one power switch, which speaks with one at a time; so the next one is tried once this one
   * has answered, or said nothing for so long that it counts as hanging.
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

  /** Somebody is being fenced, or may be about to be. */
  #isFencingNear(): boolean {
    const { replica, membership } = this.#context;
    if (this.#sources.fencing.pendingReports().length > 0) return true;
    return [...replica.state.members.values()].some(({ name, status, witness }) => {
      if (status !== 'admitted') return status === 'lost' && !witness;
      return name !== replica.consensus.self && membership.stateOf(name) !== 'alive';
    });
  }

  /** Many devices speak with one at a time: a trial that is not over yet would keep fencing from it. */
  #end(trial: Trial): void {
    this.#running.delete(trial.device.id);
    endQuestion(this.#context, trial);
  }

  /** Begins the first trial that is due of a device that is used against this member. */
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
