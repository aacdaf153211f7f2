import { join } from 'node:path';
import { parseAgentMetadata } from '@holdfast/formats';
import { FENCE_SBD } from '@holdfast/model';
import { assert, type FenceResult, type FenceRun, type FenceRunner, type Logger } from '@holdfast/ports';
import { isExecutable } from '../host/is-executable.ts';
import type { OutputRedactor } from '../secrets/output-redactor.ts';
import { type ResolvedParameters, referencesOf, resolveSecrets } from '../secrets/resolve-secrets.ts';
import type { SecretHost } from '../secrets/resource-secrets.ts';
import type { SpawnReport } from '../spawner/spawn-protocol.ts';
import type { SpawnerClient } from '../spawner/spawner-client.ts';
import { capabilitiesOf, type FenceAgentCapabilities, listsTarget } from './fence-agent-capabilities.ts';
import { explainFailure, shortenReason } from './fence-failure.ts';
import { defaultParameters, fenceInput } from './fence-input.ts';
import { localSbdProblem } from './local-sbd.ts';

export interface HostFenceRunnerOptions {
  readonly spawner: SpawnerClient;
  readonly logger: Logger;
  readonly redactor: OutputRedactor;
  readonly secretHost: SecretHost;
  /** Directories searched for fence agents, in order. @default /usr/sbin, /usr/local/sbin */
  readonly folders?: readonly string[];
  /** Directory of the cluster commands, such as `corosync-cmapctl`. */
  readonly commandDirectory?: string | undefined;
  /** Delay from SIGTERM to SIGKILL. @default 1000 */
  readonly graceMs?: number;
  /** Time after SIGKILL until a run is abandoned. @default 3000 */
  readonly killWaitMs?: number;
}

interface Entry {
  readonly run: FenceRun;
  readonly startedAtMs: number;
  /** When the current step times out: the query for the target, or the action. */
  endsAtMs: number;
  spawnId: number | undefined;
  cancelled: boolean;
  /** Number of attempts at the action so far. */
  runs: number;
  /** The device's parameters with their secrets; absent if they contain no reference. */
  resolved?: ResolvedParameters;
}

/**
 * Signals to the agents' shared library (fencing.py) that the caller enforces the timeout. Without it, an agent gives
 * up after 20 seconds regardless of the device's timeout.
 */
const ENVIRONMENT = { PCMK_service: 'pacemaker-fenced' };
/** Delay between two attempts at an action. */
const RETRY_MS = 500;
const OUTPUT_MAX_BYTES = 256 * 1024;
/** Timeout for fetching an agent's metadata. The action's remaining time also limits it. */
const METADATA_TIMEOUT_MS = 10_000;

interface AgentCall {
  readonly args: readonly string[];
  readonly input: string;
}

/** An action, the parameters that receive its target, and parameters that override those of the device. */
interface Invocation {
  readonly action: string;
  readonly names: readonly string[];
  readonly overrides?: Readonly<Record<string, string>>;
}

/** Tried first, because an agent that starts slowly may handle this form without fully starting. */
const METADATA_BY_ARGUMENT: AgentCall = { args: ['-o', 'metadata'], input: '' };
const METADATA_BY_STDIN: AgentCall = { args: [], input: 'action=metadata\n' };

/** Runs fence agents as local processes. Each run gets exactly one result, and a timeout is a failure. */
export class HostFenceRunner implements FenceRunner {
  readonly #options: HostFenceRunnerOptions;
  readonly #running = new Map<number, Entry>();
  /** Cached capabilities by agent path. Failures are not cached, so a repaired agent is queried again. */
  readonly #capabilities = new Map<string, FenceAgentCapabilities>();
  #onResult: ((result: FenceResult) => void) | undefined;
  #idle: (() => void) | undefined;

  constructor(options: HostFenceRunnerOptions) {
    this.#options = options;
  }

  async start(onResult: (result: FenceResult) => void): Promise<void> {
    this.#onResult = onResult;
    this.#options.spawner.start();
  }

  run(run: FenceRun): void {
    assert(this.#onResult !== undefined, 'the fence runner must be started before it runs agents');
    const entry: Entry = {
      run,
      startedAtMs: performance.now(),
      endsAtMs: performance.now() + run.timeoutMs,
      spawnId: undefined,
      cancelled: false,
      runs: 0,
    };
    this.#running.set(run.runId, entry);
    const file = this.#find(run.agent);
    if (file === undefined) {
      setImmediate(() =>
        this.#finish(entry, {
          timedOut: false,
          output: '',
          reason: `fence agent ${run.agent} is not installed`,
        }),
      );
      return;
    }
    if (referencesOf(run.parameters).length > 0) void this.#resolveAndBegin(entry, file);
    else this.#begin(entry, file);
  }

  /** Fails the run if a secret is unavailable, so that another node is asked. */
  async #resolveAndBegin(entry: Entry, file: string): Promise<void> {
    const { parameters, device: owner, timeoutMs } = entry.run;
    entry.resolved = await resolveSecrets(parameters, { ...this.#options.secretHost, owner, timeoutMs });
    const reason = entry.cancelled ? 'cancelled' : entry.resolved.problem;
    if (reason === undefined) this.#begin(entry, file);
    else this.#report(entry, { timedOut: false, output: '', reason });
  }

  #begin(entry: Entry, file: string): void {
    const { run } = entry;
    const known = this.#capabilities.get(file);
    const needsFacts =
      run.target !== undefined && (run.targetArgument === undefined || run.targetCheck !== undefined);
    if (!needsFacts) this.#runAction(entry, file, givenArguments(run));
    else if (known !== undefined) this.#check(entry, file, known);
    else this.#loadMetadataAndRun(entry, file);
  }

  cancel(runId: number): void {
    const entry = this.#running.get(runId);
    if (entry === undefined) return;
    entry.cancelled = true;
    if (entry.spawnId !== undefined) this.#options.spawner.cancel(entry.spawnId);
  }

  async stop(): Promise<void> {
    for (const runId of this.#running.keys()) this.cancel(runId);
    if (this.#running.size > 0) {
      await new Promise<void>((resolve) => {
        this.#idle = resolve;
      });
    }
    await this.#options.spawner.stop();
  }

  #find(agent: string): string | undefined {
    if (!/^[A-Za-z0-9_][A-Za-z0-9_.-]*$/.test(agent)) return undefined;
    const directories = this.#options.folders ?? ['/usr/sbin', '/usr/local/sbin'];
    return directories.map((directory) => join(directory, agent)).find(isExecutable);
  }

  #loadMetadataAndRun(entry: Entry, file: string): void {
    const timeoutMs = () => Math.min(METADATA_TIMEOUT_MS, remainingMs(entry));
    entry.spawnId = this.#fetchMetadata(file, timeoutMs(), METADATA_BY_ARGUMENT, (first) => {
      const facts = this.#cacheCapabilities(file, first);
      if (facts !== undefined || first.timedOut || entry.cancelled) {
        this.#onMetadata(entry, file, { facts, report: first });
        return;
      }
      entry.spawnId = this.#fetchMetadata(file, timeoutMs(), METADATA_BY_STDIN, (second) => {
        this.#onMetadata(entry, file, { facts: this.#cacheCapabilities(file, second), report: second });
      });
    });
  }

  #onMetadata(
    entry: Entry,
    file: string,
    answer: { facts: FenceAgentCapabilities | undefined; report: SpawnReport },
  ): void {
    const { facts, report } = answer;
    if (facts !== undefined) {
      this.#check(entry, file, facts);
      return;
    }
    const reason = `no usable metadata: ${describe(report, entry.run)}`;
    this.#finish(entry, { timedOut: report.timedOut === true, output: report.stderr, reason });
  }

  #fetchMetadata(
    file: string,
    timeoutMs: number,
    call: AgentCall,
    onDone: (report: SpawnReport) => void,
  ): number {
    return this.#spawn({ file, timeoutMs, ...call }, onDone);
  }

  #cacheCapabilities(file: string, report: SpawnReport): FenceAgentCapabilities | undefined {
    const parsed = report.code === 0 ? parseAgentMetadata(report.stdout) : undefined;
    if (!parsed?.ok) return undefined;
    const facts = capabilitiesOf(parsed.metadata);
    this.#capabilities.set(file, facts);
    return facts;
  }

  /** Runs the action, first checking that the agent knows the target if the configuration does not list it. */
  #check(entry: Entry, file: string, facts: FenceAgentCapabilities): void {
    const { run } = entry;
    const targetArguments = run.targetArgument === undefined ? facts.targetArguments : givenArguments(run);
    if (run.targetCheck === undefined) {
      this.#runAction(entry, file, targetArguments);
    } else if (run.targetCheck === 'list' && !facts.lists) {
      const reason = `${run.agent} cannot list its targets and the target is not in pcmk_host_list`;
      setImmediate(() => this.#finish(entry, { timedOut: false, output: '', reason }));
    } else {
      if (run.checkTimeoutMs !== undefined) limitStep(entry, run.checkTimeoutMs);
      this.#query(entry, file, targetArguments, run.checkAttempts ?? 1);
    }
  }

  /** Runs the query of `targetCheck`, and then the action if the agent knows the target. */
  #query(entry: Entry, file: string, names: readonly string[], attempts: number): void {
    const { run } = entry;
    const { targetCheck = 'list', checkAction: action = targetCheck } = run;
    this.#invoke(entry, file, { action, names: targetCheck === 'list' ? [] : names }, (report) => {
      const reason = targetProblem(run, report);
      if (reason === undefined) {
        limitStep(entry, run.timeoutMs - (run.checkTimeoutMs ?? 0));
        this.#runAction(entry, file, names);
      } else if (attempts > 1 && mayRetry(entry, report))
        setTimeout(() => this.#query(entry, file, names, attempts - 1), RETRY_MS);
      else this.#finish(entry, { timedOut: report.timedOut === true, output: report.stderr, reason });
    });
  }

  /** Prefetches the metadata of a device monitored on this node, so that fencing does not wait for it. */
  #prefetchMetadata(file: string): void {
    if (this.#capabilities.has(file)) return;
    this.#fetchMetadata(file, METADATA_TIMEOUT_MS, METADATA_BY_ARGUMENT, (report) =>
      this.#cacheCapabilities(file, report),
    );
  }

  #runAction(entry: Entry, file: string, names: readonly string[]): void {
    entry.runs++;
    const { action, attempts = 1 } = entry.run;
    const isSbdReboot = entry.run.agent === FENCE_SBD && action === 'reboot';
    this.#invoke(entry, file, isSbdReboot ? sbdReboot(names) : { action, names }, (report) => {
      if (entry.runs < attempts && mayRetry(entry, report)) {
        setTimeout(() => this.#runAction(entry, file, names), RETRY_MS);
        return;
      }
      if (entry.run.agent === FENCE_SBD) this.#finishSbd(entry, file, names, report);
      else this.#finish(entry, resultOf(report, entry.run));
      if (action === 'monitor' && report.code === 0) this.#prefetchMetadata(file);
    });
  }

  /** Finishes a run of `fence_sbd`, whose success does not always mean what it means for other agents. */
  #finishSbd(entry: Entry, file: string, names: readonly string[], report: SpawnReport): void {
    const { action, target } = entry.run;
    const result = resultOf(report, entry.run);
    if (action === 'monitor' && result.rcCode === 0) {
      entry.spawnId = undefined;
      const { devices = '' } = (entry.resolved ?? entry.run).parameters;
      void localSbdProblem(devices).then((reason) =>
        this.#finish(entry, reason === undefined ? result : { timedOut: false, output: '', reason }),
      );
    } else if (result.rcCode === 0 && report.stdout.includes('Already OFF')) {
      // The agent found a pill in the slot and returned at once, but the target may not have read it yet. A reboot
      // always writes a pill and waits for msgwait, and a host that is already off stays off.
      this.#invoke(entry, file, sbdReboot(names), (second) =>
        this.#finish(entry, resultOf(second, entry.run)),
      );
    } else if (result.rcCode !== 0 && entry.run.parameters.devices === undefined) {
      const reason = `${describe(report, entry.run)}: set the parameter devices, because SBD_DEVICE is not passed on`;
      this.#finish(entry, { ...result, reason });
    } else if (result.timedOut && target !== undefined) {
      const reason = `${describe(report, entry.run)}: the fencing timeout must be longer than the msgwait of the disks`;
      this.#finish(entry, { ...result, reason });
    } else {
      this.#finish(entry, result);
    }
  }

  /** Runs the agent with the device's options and an action, passing the target as the parameters `names`. */
  #invoke(
    entry: Entry,
    file: string,
    { action, names, overrides = {} }: Invocation,
    onDone: (report: SpawnReport) => void,
  ): void {
    if (entry.cancelled) {
      this.#finish(entry, { timedOut: false, output: '', reason: 'cancelled' });
      return;
    }
    const defaults = defaultParameters(entry.run.agent, this.#options.commandDirectory);
    const parameters = { ...defaults, ...(entry.resolved ?? entry.run).parameters, ...overrides };
    const input = fenceInput({ ...entry.run, parameters, action }, names);
    if (typeof input !== 'string') {
      setImmediate(() => this.#finish(entry, { timedOut: false, output: '', reason: input.refused }));
      return;
    }
    const timeoutMs = remainingMs(entry);
    entry.spawnId = this.#spawn({ file, args: [], input, timeoutMs }, onDone);
  }

  #spawn(
    program: AgentCall & { file: string; timeoutMs: number },
    onDone: (report: SpawnReport) => void,
  ): number {
    const { graceMs = 1000, killWaitMs = 3000 } = this.#options;
    const run = { ...program, env: ENVIRONMENT, graceMs, killWaitMs, maxOutputBytes: OUTPUT_MAX_BYTES };
    return this.#options.spawner.run(run, onDone);
  }

  /** Reports a result after removing the device's secrets from it. */
  #finish(entry: Entry, result: Omit<FenceResult, 'runId' | 'execTimeMs'>): void {
    const { agent: type, device = type, parameters } = entry.run;
    const resolved = [...(entry.resolved?.secrets.values() ?? [])];
    const given = { agent: { class: 'stonith', type }, owner: device, parameters, resolved };
    const { output, reason } = result;
    entry.spawnId = undefined;
    void this.#options.redactor.after(given, [output, reason ?? '']).then((redact) => {
      const redacted = {
        output: (entry.run.action === 'list' && result.rcCode === 0 ? redact.data : redact.message)(output),
        ...(reason === undefined ? {} : { reason: shortenReason(redact.message(reason)) }),
      };
      this.#report(entry, entry.run.action === 'metadata' ? result : { ...result, ...redacted });
    });
  }

  #report(entry: Entry, result: Omit<FenceResult, 'runId' | 'execTimeMs'>): void {
    const { run } = entry;
    this.#running.delete(run.runId);
    this.#options.logger.log({
      level: result.rcCode === 0 ? 'debug' : 'warn',
      event: 'fence-agent-ended',
      message: `${run.agent} ${run.action} ${run.target ?? ''}: ${result.reason ?? `exit code ${result.rcCode}`}`,
      fields: { agent: run.agent, action: run.action, target: run.target, runId: run.runId },
    });
    this.#onResult!({
      runId: run.runId,
      execTimeMs: Math.round(performance.now() - entry.startedAtMs),
      ...result,
    });
    if (this.#running.size === 0) this.#idle?.();
  }
}

function remainingMs(entry: Entry): number {
  return Math.max(1, Math.round(entry.endsAtMs - performance.now()));
}

/** Gives the next step its own timeout, within that of the run. */
function limitStep(entry: Entry, timeoutMs: number): void {
  entry.endsAtMs = Math.min(performance.now() + timeoutMs, entry.startedAtMs + entry.run.timeoutMs);
}

/** Many devices allow only one session at a time and briefly refuse others, so a quick failure may be retried. */
function mayRetry(entry: Entry, { code, timedOut, cancelled }: SpawnReport): boolean {
  return code !== 0 && !timedOut && !cancelled && remainingMs(entry) > RETRY_MS;
}

/** Returns the target parameter configured by `pcmk_host_argument`, or none if there is no target. */
function givenArguments({ target, targetArgument }: FenceRun): readonly string[] {
  return target === undefined || targetArgument === undefined || targetArgument === 'none'
    ? []
    : [targetArgument];
}

/** Exit codes of `status` for a target that the agent knows. */
const STATUS_ON = 0;
const STATUS_OFF = 2;

/** Returns why the `list` or `status` check did not confirm the target, or undefined if it did. */
function targetProblem(run: FenceRun, report: SpawnReport): string | undefined {
  const { targetCheck, target = '' } = run;
  const { code, timedOut, stdout } = report;
  if (timedOut || report.cancelled) return describe(report, run);
  if (targetCheck === 'status')
    return code === STATUS_ON || code === STATUS_OFF
      ? undefined
      : `the status action failed: ${describe(report, run)}`;
  if (code !== 0) return `the list action failed: ${describe(report, run)}`;
  return listsTarget(stdout, target) ? undefined : `the agent does not list ${target} among its targets`;
}

function resultOf(report: SpawnReport, run: FenceRun): Omit<FenceResult, 'runId' | 'execTimeMs'> {
  const clean = report.code !== undefined && !report.timedOut && !report.cancelled;
  // On success omit stderr, to keep warnings out of the list or metadata. On failure all output may be useful.
  const texts = clean && report.code === 0 ? [report.stdout] : [report.stdout, report.stderr];
  const output = texts.filter((text) => text !== '').join('\n');
  return {
    ...(clean ? { rcCode: report.code } : {}),
    timedOut: report.timedOut === true,
    output,
    ...(report.code === 0 && clean ? {} : { reason: describe(report, run) }),
  };
}

function describe(report: SpawnReport, run: FenceRun): string {
  const withErrors = (outcome: string) => [outcome, explainFailure(report, run)].filter(Boolean).join(': ');
  if (report.timedOut) return withErrors(report.unknown ? 'timed out and could not be killed' : 'timed out');
  if (report.cancelled) return 'cancelled';
  if (report.error !== undefined) return report.exitReason ?? report.error;
  if (report.signal !== undefined) return `killed by ${report.signal}`;
  return withErrors(`exit code ${report.code}`);
}

/** With `method=onoff`, `fence_sbd` would clear a pill that the target has not read yet, and report success. */
function sbdReboot(names: readonly string[]): Invocation {
  return { action: 'reboot', names, overrides: { method: 'cycle' } };
}
