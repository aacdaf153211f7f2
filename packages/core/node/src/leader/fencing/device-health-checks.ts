import type { TimedPart } from '@holdfast/cluster-state';
import {
  type AgentRun,
  type AgentRuns,
  checkCommand,
  deviceOn,
  type FenceDevice,
  levelSteps,
} from '@holdfast/fencing';
import { NEVER } from '@holdfast/ports';
import type { Uses } from '../../node-context.ts';
import type { TransitionPlanner } from '../transitions/transition-planner.ts';
import type { FenceCoordinator } from './fence-coordinator.ts';
import type { FenceHosts } from './fence-hosts.ts';

type Context = Uses<
  | 'options'
  | 'timing'
  | 'timers'
  | 'outbox'
  | 'replica'
  | 'membership'
  | 'random'
  | 'fenceSetup'
  | 'dirtyFlags'
  | 'nowMs'
>;

/** Minimum interval between starting two checks, and between scans for a due one. Milliseconds. */
const PACE_MS = 1000;
/** Pause in ms after checks were cancelled for fencing, so that a flapping node cannot cause endless checks. */
const COOLDOWN_MS = 10_000;
/** Maximum number of concurrent checks. Checks overlap only if all but one of them hang. */
const MAX_CHECKS = 8;

/** The leader components that the device health checks use. */
export interface HealthCheckSources {
  readonly fencing: FenceCoordinator;
  readonly hosts: FenceHosts;
  readonly planner: TransitionPlanner;
  readonly runs: AgentRuns;
}

interface RunningCheck {
  readonly run: AgentRun;
  readonly member: string;
  readonly about: string;
  readonly round: number;
  /** When the device will be reported as unresponsive; Infinity after it has been reported. */
  overdueAtMs: number;
}

/**
 * Periodically has nodes check the fence devices that they may need but do not monitor. Checks run one at a time, apart
 * from those that hang, and only while the leader is idle. Fencing neither waits for a check nor depends on its result.
 */
export class DeviceHealthChecks implements TimedPart {
  readonly #context: Context;
  readonly #sources: HealthCheckSources;
  /** Checks in flight, by device id. */
  readonly #running = new Map<string, RunningCheck>();
  #nextScanMs = 0;
  /** Nodes whose fence devices remain to be considered in this round. */
  #targets: string[] = [];

  constructor(context: Context, sources: HealthCheckSources) {
    this.#context = context;
    this.#sources = sources;
  }

  advance(): void {
    const { nowMs, replica, timers } = this.#context;
    const { health } = this.#sources.hosts;
    const isFencingNear = this.#running.size > 0 && this.#isFencingNear();
    if (isFencingNear) this.#nextScanMs = nowMs + COOLDOWN_MS;
    for (const [device, check] of this.#running) {
      // A check could block fencing on a device that allows only one session.
      if (isFencingNear || check.round !== health.round) {
        check.run.cancel();
        this.#running.delete(device);
      } else if (timers.hasPassed('device check', check.overdueAtMs)) {
        check.overdueAtMs = NEVER;
        health.markUnresponsive(device, check.member, check.about);
      }
    }
    if (
      !this.#sources.fencing.enabled ||
      !this.#mayStart() ||
      !timers.hasPassed('device check', this.#nextScanMs)
    )
      return;
    this.#nextScanMs = timers.after('device check', PACE_MS);
    const isQuiet = this.#sources.planner.isAtRest && !this.#isFencingNear();
    if (!isQuiet) return;
    if (this.#targets.length === 0) this.#targets = [...replica.state.members.keys()];
    // Handle one target per scan, because in a large cluster each has many devices and candidate nodes.
    const [target = ''] = this.#targets;
    if (this.#startDueCheck(target)) return;
    this.#targets.shift();
    if (this.#targets.length === 0) this.#sources.hosts.health.pruneUnused();
  }

  /**
   * Returns true if another check may start. Several devices may be one power switch that allows a single session, so
   * the previous check must have finished or be considered hung.
   */
  #mayStart(): boolean {
    const checks = [...this.#running.values()];
    return checks.length < MAX_CHECKS && checks.every(({ overdueAtMs }) => overdueAtMs === NEVER);
  }

  #isFencingNear(): boolean {
    const { replica, membership } = this.#context;
    if (this.#sources.fencing.pendingReports().length > 0) return true;
    return [...replica.state.members.values()].some(({ name, status, witness }) => {
      if (status !== 'admitted') return status === 'lost' && !witness;
      return name !== replica.consensus.self && membership.stateOf(name) !== 'alive';
    });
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
    const { hosts, runs } = this.#sources;
    const { nowMs: beganAtMs, timers } = this.#context;
    const run = runs.order(
      member,
      checkCommand(device, member, device.monitor.timeoutMs),
      ({ ok, problem }) => {
        const { nowMs, dirtyFlags } = this.#context;
        this.#running.delete(device.id);
        const text = ok ? '' : problem || 'no reason given';
        hosts.health.record({ member, device: device.id, problem: text }, about, {
          nowMs,
          tookMs: nowMs - beganAtMs,
        });
        dirtyFlags.dirty = true;
      },
    );
    const overdueAtMs = timers.after('device check', hosts.health.overdueAfterMs(device.id, member));
    this.#running.set(device.id, { run, member, about, round: hosts.health.round, overdueAtMs });
  }
}
