import { type FencingConfirmation, POWER_ON_LEVEL } from '@holdfast/cluster-state';
import {
  canConfirm,
  deviceAgainst,
  deviceOn,
  type FenceDevice,
  HostRotation,
  targetName,
} from '@holdfast/fencing';
import { NEVER } from '@holdfast/ports';
import type { NodeContext } from '../../node-context.ts';
import { RESPONSE_GRACE_MS } from './device-check-request.ts';
import type { FenceCommands } from './fence-commands.ts';
import type { FenceHosts } from './fence-hosts.ts';

/** First attempt id of these runs: above any that fencing reaches in a term, below those of device checks. */
const FIRST_ATTEMPT = 2 ** 38;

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
  running?: { readonly attempt: number; readonly host: string; readonly timeoutAtMs: number } | undefined;
}

/**
 * Switches nodes on again after a reboot was confirmed at `off`. The log records that this is due and that it was tried,
 * so that a new leader completes it, but does not start a host that somebody has since begun to repair.
 */
export class PowerOn {
  readonly #context: NodeContext;
  readonly #hosts: Pick<FenceHosts, 'of'>;
  readonly #commands: FenceCommands;
  readonly #jobs = new Map<string, Job>();
  /** Confirmations whose `powerOn` the log cannot record, because of the feature level. */
  readonly #unlogged = new Map<string, FencingConfirmation>();
  #attempt = FIRST_ATTEMPT;

  constructor(context: NodeContext, hosts: Pick<FenceHosts, 'of'>, commands: FenceCommands) {
    this.#context = context;
    this.#hosts = hosts;
    this.#commands = commands;
  }

  /** Returns a fencing confirmation as the log can record it. */
  admit<Confirmation extends FencingConfirmation>(confirmation: Confirmation): Confirmation {
    if (this.#context.replica.state.featureLevel >= POWER_ON_LEVEL) return confirmation;
    this.#unlogged.set(confirmation.target, confirmation);
    const { powerOn: _, ...rest } = confirmation;
    return rest as Confirmation;
  }

  /** @param isFencing whether a fencing is in progress. It goes first, as a device may allow only one session. */
  advance(isFencing: boolean): void {
    const { replica, nowMs } = this.#context;
    const { confirmations, members } = replica.state;
    for (const [target, logged] of confirmations) {
      const own = this.#unlogged.get(target);
      const confirmation = own?.atMs === logged.atMs ? own : logged;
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
    for (const job of this.#jobs.values()) {
      if (job.running && nowMs >= job.running.timeoutAtMs + RESPONSE_GRACE_MS)
        this.handleResult(job.running.attempt, false, 'timed out waiting for the fence agent');
      while (!isFencing && !job.running && job.devices.length > 0 && nowMs >= job.notBeforeMs)
        this.#runNext(job);
    }
  }

  /** Handles the result of an agent. Returns false if the attempt is not one of these runs. */
  handleResult(attempt: number, ok: boolean, problem: string): boolean {
    const job = [...this.#jobs.values()].find(({ running }) => running?.attempt === attempt);
    if (!job?.running) return false;
    this.#commands.answered(attempt);
    const { nowMs, timing } = this.#context;
    if (nowMs >= job.running.timeoutAtMs) job.rotation.markTimedOut(job.running.host);
    job.running = undefined;
    job.problem = problem;
    if (ok) this.#finishDevice(job);
    else job.notBeforeMs = nowMs + timing.detectionMs;
    return true;
  }

  nextDeadlineMs(): number {
    const dues = [...this.#jobs.values()].map(({ running, notBeforeMs }) =>
      running ? running.timeoutAtMs + RESPONSE_GRACE_MS : notBeforeMs,
    );
    return Math.min(...dues.filter((dueMs) => dueMs > this.#context.nowMs));
  }

  #drop(target: string): void {
    const running = this.#jobs.get(target)?.running;
    if (running) this.#commands.answered(running.attempt);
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
    const { agentAction, timeoutMs } = device.actions.on;
    const attemptId = this.#attempt++;
    job.rotation.markStarted(host);
    job.running = { attempt: attemptId, host, timeoutAtMs: this.#context.nowMs + timeoutMs };
    const run = { agentAction, timeoutMs, targetName: targetName(device, target) };
    this.#commands.send({ attemptId, host, target, targetIncarnation, device, ...run });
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
    if (replica.state.featureLevel >= POWER_ON_LEVEL)
      replica.propose([{ kind: 'poweredOn', target, atMs, ...(error && { error }) }]);
  }
}
