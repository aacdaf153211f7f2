import type { FencingConfirmation } from '@holdfast/cluster-state';
import {
  type AgentRun,
  type AgentRuns,
  canConfirm,
  deviceAgainst,
  deviceOn,
  type FenceDevice,
  HostRotation,
  powerOnCommand,
} from '@holdfast/fencing';
import { NEVER } from '@holdfast/ports';
import type { Uses } from '../../node-context.ts';
import type { FenceHosts } from './fence-hosts.ts';

type Context = Uses<'timing' | 'timers' | 'outbox' | 'replica' | 'fenceSetup' | 'dirtyFlags' | 'nowMs'>;

/** The progress of switching one node on. */
interface Job {
  readonly confirmation: FencingConfirmation;
  /** The devices that have neither succeeded nor finally failed. The first is the current one. */
  readonly devices: string[];
  readonly errors: string[];
  rotation: HostRotation;
  problem: string;
  /** A new leader may not have its lease or the nodes' reports yet, so attempts are spread out. */
  notBeforeMs: number;
  readonly sinceMs: number;
  running?: AgentRun | undefined;
}

/**
 * Switches nodes on again after a reboot was confirmed at `off`. The log records that this is due and that it was tried,
 * so that a new leader completes it, but does not start a host that somebody has since begun to repair.
 */
export class PowerOn {
  readonly #context: Context;
  readonly #hosts: Pick<FenceHosts, 'of'>;
  readonly #runs: AgentRuns;
  readonly #jobs = new Map<string, Job>();

  constructor(context: Context, hosts: Pick<FenceHosts, 'of'>, runs: AgentRuns) {
    this.#context = context;
    this.#hosts = hosts;
    this.#runs = runs;
  }

  /** @param isFencing whether a fencing is in progress. It goes first, as a device may allow only one session. */
  advance(isFencing: boolean): void {
    const { replica, nowMs, timers } = this.#context;
    const { confirmations, members } = replica.state;
    for (const [target, confirmation] of confirmations) {
      if (
        !confirmation.powerOn ||
        (members.get(target)?.incarnation ?? NEVER) > confirmation.targetIncarnation
      ) {
        this.#drop(target);
      } else if (this.#jobs.get(target)?.confirmation.atMs !== confirmation.atMs) {
        this.#drop(target);
        const fresh = {
          errors: [],
          rotation: new HostRotation(),
          problem: '',
          notBeforeMs: 0,
          sinceMs: nowMs,
        };
        this.#jobs.set(target, { confirmation, devices: [...confirmation.powerOn], ...fresh });
      }
    }
    for (const job of this.#jobs.values())
      while (
        !isFencing &&
        !job.running &&
        job.devices.length > 0 &&
        timers.hasPassed('power-on', job.notBeforeMs)
      )
        this.#runNext(job);
  }

  #drop(target: string): void {
    this.#jobs.get(target)?.running?.cancel();
    this.#jobs.delete(target);
  }

  #runNext(job: Job): void {
    const { fenceSetup, nowMs, timing } = this.#context;
    const { target } = job.confirmation;
    const configured = fenceSetup.devices.find(({ id }) => id === job.devices[0]);
    const device = configured && deviceAgainst(configured, target, canConfirm);
    const hosts = device ? this.#hosts.of({ device, action: 'on' }, target) : [];
    const others = hosts.filter((name) => name !== target);
    const host = job.rotation.next(others, device?.actions.on.attempts ?? 0);
    if (device && host !== undefined) this.#send(job, deviceOn(device, host) ?? device, host);
    else if (job.problem === '' && nowMs < job.sinceMs + timing.requestMs)
      job.notBeforeMs = nowMs + timing.detectionMs;
    else this.#finishDevice(job, job.problem || 'no node can run the fence agent');
  }

  #send(job: Job, device: FenceDevice, host: string): void {
    const { target, targetIncarnation } = job.confirmation;
    const timeoutAtMs = this.#context.nowMs + device.actions.on.timeoutMs;
    job.rotation.markStarted(host);
    job.running = this.#runs.order(
      host,
      powerOnCommand(device, target, targetIncarnation),
      ({ ok, problem }) => {
        const { nowMs, timing, dirtyFlags } = this.#context;
        if (nowMs >= timeoutAtMs) job.rotation.markTimedOut(host);
        job.running = undefined;
        job.problem = problem;
        if (ok) this.#finishDevice(job);
        else job.notBeforeMs = nowMs + timing.detectionMs;
        dirtyFlags.dirty = true;
      },
    );
  }

  /** Goes on to the next device, even after an error, because one power supply is enough to start a host. */
  #finishDevice(job: Job, problem?: string): void {
    const { replica, outbox } = this.#context;
    const id = job.devices.shift();
    if (problem !== undefined) job.errors.push(`${id}: ${problem}`);
    job.rotation = new HostRotation();
    job.problem = '';
    if (job.devices.length > 0) return;
    const { target, atMs } = job.confirmation;
    const error = job.errors.join('; ');
    if (error)
      outbox.log('warn', 'power-on-failed', `${target} could not be switched on: ${error}`, { target });
    replica.propose([{ kind: 'poweredOn', target, atMs, ...(error && { error }) }]);
  }
}
