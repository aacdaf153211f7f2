import type { TimedPart } from '@holdfast/cluster-state';
import { deviceOn, type FenceDevice, levelSteps } from '@holdfast/fencing';
import { redactOutput, secretParameterValues } from '@holdfast/model';
import { NEVER } from '@holdfast/ports';
import type { NodeContext } from '../../node-context.ts';
import type { TransitionPlanner } from '../transitions/transition-planner.ts';
import {
  cancelDeviceCheck,
  type DeviceCheckRequest,
  mayCheckDevices,
  RESPONSE_GRACE_MS,
  startDeviceCheck,
} from './device-check-request.ts';
import type { FenceCoordinator } from './fence-coordinator.ts';
import type { FenceHosts } from './fence-hosts.ts';

/** Minimum interval between starting two checks, and between scans for a due one. Milliseconds. */
const PACE_MS = 1000;
/** Pause in ms after checks were cancelled for fencing, so that a flapping node cannot cause endless checks. */
const COOLDOWN_MS = 10_000;
/** Maximum number of concurrent checks. Checks overlap only if all but one of them hang. */
const MAX_CHECKS = 8;
/** First attempt id of these checks, far above any that fencing reaches in one term. */
const FIRST_ATTEMPT = 2 ** 40;

/** The leader components that the device health checks use. */
export interface HealthCheckSources {
  readonly fencing: FenceCoordinator;
  readonly hosts: FenceHosts;
  readonly planner: TransitionPlanner;
}

interface RunningCheck extends DeviceCheckRequest {
  readonly about: string;
  readonly beganAtMs: number;
  readonly deadlineMs: number;
  readonly round: number;
  /** When the device will be reported as unresponsive; undefined after it has been reported. */
  overdueAtMs: number | undefined;
}

/**
 * Periodically has nodes check the fence devices that they may need but do not monitor. Checks run one at a time, apart
 * from those that hang, and only while the leader is idle. Fencing neither waits for a check nor depends on its result.
 */
export class DeviceHealthChecks implements TimedPart {
  readonly #context: NodeContext;
  readonly #sources: HealthCheckSources;
  /** Checks in flight, by device id. */
  readonly #running = new Map<string, RunningCheck>();
  #attempt = FIRST_ATTEMPT;
  #nextScanMs = 0;
  /** Nodes whose fence devices remain to be considered in this round. */
  #targets: string[] = [];

  constructor(context: NodeContext, sources: HealthCheckSources) {
    this.#context = context;
    this.#sources = sources;
  }

  /** Returns true if the attempt id belongs to a health check rather than to fencing. */
  static has(attempt: number): boolean {
    return attempt >= FIRST_ATTEMPT;
  }

  advance(): void {
    const { nowMs, replica } = this.#context;
    for (const check of this.#running.values()) this.#checkDeadlines(check);
    if (this.#running.size > 0 && this.#isFencingNear()) {
      for (const check of this.#running.values()) this.#cancel(check);
      this.#nextScanMs = nowMs + COOLDOWN_MS;
    }
    if (!this.#mayStart() || nowMs < this.#nextScanMs) return;
    this.#nextScanMs = nowMs + PACE_MS;
    const isQuiet = this.#sources.planner.isAtRest && !this.#isFencingNear();
    if (!mayCheckDevices(this.#context) || !isQuiet) return;
    if (this.#targets.length === 0) this.#targets = [...replica.state.members.keys()];
    // Handle one target per scan, because in a large cluster each has many devices and candidate nodes.
    const [target = ''] = this.#targets;
    if (this.#startDueCheck(target)) return;
    this.#targets.shift();
    if (this.#targets.length === 0) this.#sources.hosts.health.pruneUnused();
  }

  handleResult(attempt: number, ok: boolean, problem: string): void {
    const check = [...this.#running.values()].find((each) => each.attempt === attempt);
    if (!check) return;
    const { member, device, about, beganAtMs } = check;
    this.#running.delete(device.id);
    // A node of a version before 0.10.0 sends the output of the agent as it is.
    const message = ok
      ? ''
      : redactOutput(problem, secretParameterValues(device.parameters)) || 'no reason given';
    const { nowMs } = this.#context;
    const answer = { member, device: device.id, problem: message };
    this.#sources.hosts.health.record(answer, about, { nowMs, tookMs: nowMs - beganAtMs });
  }

  nextDeadlineMs(): number {
    const checks = [...this.#running.values()].map(({ overdueAtMs = NEVER, deadlineMs }) =>
      Math.min(overdueAtMs, deadlineMs),
    );
    const isScanning = this.#sources.fencing.enabled && this.#mayStart();
    return Math.min(isScanning ? this.#nextScanMs : NEVER, ...checks);
  }

  /**
   * Returns true if another check may start. Several devices may be one power switch that allows a single session, so
   * the previous check must have finished or be considered hung.
   */
  #mayStart(): boolean {
    const checks = [...this.#running.values()];
    return checks.length < MAX_CHECKS && checks.every(({ overdueAtMs }) => overdueAtMs === undefined);
  }

  #checkDeadlines(check: RunningCheck): void {
    const { nowMs } = this.#context;
    const { health } = this.#sources.hosts;
    const { attempt, member, device, about, deadlineMs, round, overdueAtMs = NEVER } = check;
    if (deadlineMs <= nowMs) this.handleResult(attempt, false, 'timed out');
    else if (round !== health.round) this.#cancel(check);
    else if (overdueAtMs <= nowMs) {
      check.overdueAtMs = undefined;
      health.markUnresponsive(device.id, member, about);
    }
  }

  #isFencingNear(): boolean {
    const { replica, membership } = this.#context;
    if (this.#sources.fencing.pendingReports().length > 0) return true;
    return [...replica.state.members.values()].some(({ name, status, witness }) => {
      if (status !== 'admitted') return status === 'lost' && !witness;
      return name !== replica.consensus.self && membership.stateOf(name) !== 'alive';
    });
  }

  /** Cancels a check, which could otherwise block fencing on a device that allows only one session. */
  #cancel(check: RunningCheck): void {
    this.#running.delete(check.device.id);
    cancelDeviceCheck(this.#context, check);
  }

  /** Starts the first due check of a device that fences this target. Returns whether it started one. */
  #startDueCheck(target: string): boolean {
    const { fencing, hosts } = this.#sources;
    const { state } = this.#context.replica;
    for (const step of fencing.levelsAgainst(target).flatMap((level) => levelSteps(level, 'reboot'))) {
      for (const member of hosts.of(step, target)) {
        const device = deviceOn(step.device, member) ?? step.device;
        if (member === target || hosts.monitors(device.id, member)) continue;
        const incarnation = state.members.get(member)?.incarnation;
        const about = JSON.stringify([incarnation, device.agent, device.monitor, device.parameters]);
        const isDue = hosts.health.isDue(device.id, member, about, this.#context.nowMs);
        if (!isDue || this.#running.has(device.id)) continue;
        this.#start(device, member, about);
        return true;
      }
    }
    return false;
  }

  #start(device: FenceDevice, member: string, about: string): void {
    const { timeoutMs } = device.monitor;
    const { health } = this.#sources.hosts;
    const { nowMs: beganAtMs } = this.#context;
    const deadlineMs = beganAtMs + timeoutMs + RESPONSE_GRACE_MS;
    const overdueAtMs = beganAtMs + health.overdueAfterMs(device.id, member);
    const { round } = health;
    const check = {
      attempt: this.#attempt++,
      member,
      device,
      about,
      beganAtMs,
      deadlineMs,
      round,
      overdueAtMs,
    };
    this.#running.set(device.id, check);
    startDeviceCheck(this.#context, check);
  }
}
