import { setTimeout as sleep } from 'node:timers/promises';
import { isOwnAddressAgent, OCF, OP_STATUS, STARTING } from '@holdfast/model';
import { type AgentResult, type AgentRun, type AgentRunner, assert, type Logger } from '@holdfast/ports';
import { CONCURRENT_ACTIONS } from '@holdfast/protocol';
import { errorLineIn } from '@holdfast/text';
import type { OutputRedactor } from '../secrets/output-redactor.ts';
import { type ResolvedParameters, referencesOf } from '../secrets/resolve-secrets.ts';
import {
  outcomeWithoutSecret,
  ResourceSecrets,
  runsWithoutSecret,
  type SecretHost,
} from '../secrets/resource-secrets.ts';
import type { SpawnReport } from '../spawner/spawn-protocol.ts';
import type { SpawnerClient } from '../spawner/spawner-client.ts';
import { type AgentFile, BrokenAgents } from './broken-agents.ts';
import { invocationFor } from './build-invocation.ts';
import { CutOffClients } from './cut-off-clients.ts';
import type { Invocation, InvocationHost } from './invocation.ts';
import type { MetadataCache } from './metadata-cache.ts';
import { protectTrace } from './private-trace.ts';
import { ResourceExitTracker } from './resource-exit-tracker.ts';
import { prepareRunDirectory } from './run-folder.ts';
import { runProcedure } from './run-procedure.ts';
import { type QueuedRun, RunQueue } from './run-queue.ts';

export interface HostAgentRunnerOptions {
  readonly spawner: SpawnerClient;
  readonly host: InvocationHost;
  readonly logger: Logger;
  /** HA_RSCTMP. Created at startup if missing, and emptied if the host has rebooted since its last use. */
  readonly runFolder: string;
  /** Agent metadata, which declares whether an agent is resident and where its pid file is. */
  readonly metadata: MetadataCache;
  readonly redactor: OutputRedactor;
  readonly secretHost: SecretHost;
  /** Maximum number of concurrent runs. Raising it speeds up mass starts until the CPUs are busy. @default 32 */
  readonly maxParallel?: number;
  /** Delay from SIGTERM to SIGKILL on timeout or cancellation. It adds to recovery time. @default 2000 */
  readonly graceMs?: number;
  /** Time after SIGKILL until the outcome of a run is reported as unknown. @default 5000 */
  readonly killWaitMs?: number;
  /** Maximum bytes kept of an operation's stdout and of its stderr. @default 65536 */
  readonly maxOutputBytes?: number;
}

interface Entry extends QueuedRun {
  readonly run: AgentRun;
  readonly queuedAtMs: number;
  startedAtMs: number;
  spawnId: number | undefined;
  /** Whether the run is idempotent and not cancelled, so that it is retried once if the spawner dies. */
  mayRetry: boolean;
  isCancelled?: true;
  /** The run's parameters with their secrets; absent if they contain no reference. */
  resolved?: ResolvedParameters;
  /** The main process of the service, if the run has reported it. */
  mainPid?: number | undefined;
  file?: AgentFile | undefined;
}

/** Output limit for `meta-data`, which in large agents exceeds the limit for other operations. */
const METADATA_MAX_BYTES = 1024 * 1024;
/** Maximum length of a failed operation's stderr that is logged. */
const LOGGED_ERROR_LENGTH = 4096;
/** Delay between a probe and reading a foreign agent's metadata, so that the starts that follow the probe come first. */
const METADATA_DELAY_MS = 500;
/** Idempotent operations, which are safe to retry at any time. */
const IDEMPOTENT = new Set(['monitor', 'stop']);
/** Operations without side effects, which need not wait for other operations on the same resource. */
const STATELESS = new Set(['meta-data', 'validate-all', ...CONCURRENT_ACTIONS]);

/** Runs resource agents as processes of this host. */
export class HostAgentRunner implements AgentRunner {
  readonly #options: HostAgentRunnerOptions;
  readonly #queue: RunQueue<Entry>;
  readonly #running = new Map<number, Entry>();
  readonly #secrets: ResourceSecrets;
  readonly #broken: BrokenAgents;
  readonly #cutOff: CutOffClients;
  /** The files of the agents that have found a resource stopped on this node. */
  readonly #probed = new Set<string>();
  #onResult: ((result: AgentResult) => void) | undefined;
  #idle: (() => void) | undefined;
  #watch: ResourceExitTracker | undefined;

  constructor(options: HostAgentRunnerOptions) {
    this.#options = options;
    this.#queue = new RunQueue({ maxParallel: options.maxParallel ?? 32 });
    this.#secrets = new ResourceSecrets(options.secretHost, options.logger);
    this.#broken = new BrokenAgents(options);
    this.#cutOff = new CutOffClients(options.spawner, options.host.applied);
  }

  async start(
    onResult: (result: AgentResult) => void,
    onProcessEnded?: (resource: string) => void,
  ): Promise<void> {
    this.#onResult = onResult;
    const { metadata, spawner } = this.#options;
    if (onProcessEnded) this.#watch = new ResourceExitTracker({ spawner, metadata, onEnded: onProcessEnded });
    await prepareRunDirectory(this.#options.runFolder).catch((error: Error) =>
      this.#options.logger.log({
        level: 'warn',
        event: 'run-folder-missing',
        message: `cannot prepare the run directory, so agents that keep state will fail: ${error.message}`,
        fields: { runFolder: this.#options.runFolder },
      }),
    );
    this.#options.spawner.start();
  }

  run(run: AgentRun): void {
    assert(this.#onResult !== undefined, 'the agent runner must be started before it runs agents');
    const stateless = STATELESS.has(run.operation);
    const now = performance.now();
    this.#queue.push({
      run,
      recurring: run.intervalMs > 0,
      ...(stateless ? {} : { key: run.resource }),
      queuedAtMs: now,
      startedAtMs: now,
      spawnId: undefined,
      mayRetry: IDEMPOTENT.has(run.operation),
    });
    this.#pump();
  }

  cancel(runId: number): void {
    const waiting = this.#queue.remove((entry) => entry.run.runId === runId);
    if (waiting !== undefined) {
      setImmediate(() => this.#reportResult(waiting, cancelled()));
      return;
    }
    const running = this.#running.get(runId);
    if (running === undefined) return;
    running.isCancelled = true;
    running.mayRetry = false;
    if (running.spawnId !== undefined) this.#options.spawner.cancel(running.spawnId);
  }

  /** Cancels all runs, waits for their results and releases the spawner. */
  async stop(): Promise<void> {
    for (const entry of this.#queue.drain()) this.#reportResult(entry, cancelled());
    for (const runId of this.#running.keys()) this.cancel(runId);
    if (this.#running.size > 0) {
      await new Promise<void>((resolve) => {
        this.#idle = resolve;
      });
    }
    await this.#options.spawner.stop();
  }

  #pump(): void {
    for (let entry = this.#queue.take(); entry !== undefined; entry = this.#queue.take()) this.#launch(entry);
  }

  #launch(entry: Entry): void {
    const { run } = entry;
    entry.startedAtMs = performance.now();
    this.#running.set(run.runId, entry);
    if (run.operation === 'stop') void this.#cutOff.stopBegins(run);
    const exitedPid = entry.key === undefined ? undefined : this.#watch?.operationStarted(run);
    if (exitedPid !== undefined && this.#exitMeansStopped(run)) {
      const outcome = { rcCode: OCF.notRunning, opStatus: OP_STATUS.done, execTimeMs: 0 };
      setImmediate(() => this.#finish(entry, { ...outcome, exitReason: `process ${exitedPid} exited` }));
      return;
    }
    if (run.class === 'ocf' && run.operation !== 'meta-data' && referencesOf(run.attributes).length > 0)
      void this.#resolveAndSpawn(entry);
    else this.#spawn(entry, run.timeoutMs);
  }

  async #resolveAndSpawn(entry: Entry): Promise<void> {
    const { run } = entry;
    entry.resolved = await this.#secrets.resolve(run);
    const { problem } = entry.resolved;
    if (entry.isCancelled) this.#finish(entry, cancelled());
    else if (problem !== undefined && !runsWithoutSecret(run))
      this.#finish(entry, outcomeWithoutSecret(run, problem));
    else this.#spawn(entry, remainingMs(entry));
  }

  #spawn(entry: Entry, timeoutMs: number): void {
    const run = withSecrets(entry);
    const invocation = invocationFor(run, this.#options.host);
    if (!('file' in invocation)) {
      const status = invocation.rcCode === OCF.notInstalled ? OP_STATUS.notInstalled : OP_STATUS.done;
      const { rcCode, reason } = invocation;
      const outcome = { rcCode, opStatus: status, exitReason: reason, execTimeMs: 0, notExecuted: true };
      const fault = rcCode === OCF.notInstalled ? this.#broken.missing(run) : undefined;
      setImmediate(() => this.#finish(entry, { ...outcome, ...fault }));
      return;
    }
    protectTrace(run);
    entry.file = this.#broken.fileOf(run);
    const { file, args, env } = invocation;
    const maxOutputBytes =
      run.operation === 'meta-data'
        ? METADATA_MAX_BYTES
        : (invocation.maxOutputBytes ?? this.#options.maxOutputBytes ?? 65_536);
    const limits = { graceMs: this.#options.graceMs ?? 2000, killWaitMs: this.#options.killWaitMs ?? 5000 };
    const isRepeatable = run.operation === 'monitor';
    const subject =
      entry.key === undefined ? undefined : { resource: entry.key, isStart: STARTING.has(run.operation) };
    const request = {
      file,
      args,
      env,
      timeoutMs,
      ...limits,
      maxOutputBytes,
      isResident: this.#isResident(run),
      isRepeatable,
      subject,
    };
    const onDone = (report: SpawnReport, mainPid?: number) => {
      if (report.cutShort && entry.mayRetry) {
        // Retry: a run lost with its process shows nothing about the service, and a failure would cause a restart or
        // fencing.
        entry.mayRetry = false;
        this.#launch(entry);
        return;
      }
      entry.spawnId = undefined;
      entry.mainPid = mainPid;
      if (report.code === OCF.notRunning) void this.#keepAfterProbe(run, file);
      this.#prepareAddressActions(run);
      void this.#onReport(entry, invocation, report);
    };
    const { spawner } = this.#options;
    if (invocation.procedure === undefined) entry.spawnId = spawner.run(request, onDone);
    else {
      const isSettling = (pid: number) => this.#watch?.isSettling(run.resource, pid) === true;
      void runProcedure(invocation.procedure, { spawner, request, handle: entry, isSettling }).then(
        (report) => onDone(report, report.mainPid),
      );
    }
  }

  async #onReport(entry: Entry, invocation: Invocation, raw: SpawnReport): Promise<void> {
    const { run, resolved } = entry;
    const fault = entry.file && (await this.#broken.check(withSecrets(entry), entry.file, raw));
    const own: Outcome = { ...outcomeOf(run, invocation, raw), ...fault };
    const redact = await this.#options.redactor.after(
      {
        agent: run,
        owner: run.resource,
        parameters: run.attributes,
        resolved: [...(resolved?.secrets.values() ?? [])],
      },
      [raw.stderr, raw.exitReason ?? '', run.operation === 'meta-data' ? '' : (own.output ?? '')],
    );
    const errorOutput = redact.message(raw.stderr.trimEnd()).slice(-LOGGED_ERROR_LENGTH);
    this.#logOutput(run, raw.code, errorOutput);
    const errorLine = errorLineOf(run, own.rcCode, errorOutput);
    const outcome = {
      // Many agents only log why they fail.
      ...(errorLine && { exitReason: errorLine }),
      ...own,
      ...((raw.exitReason !== undefined || fault) && own.exitReason !== undefined
        ? { exitReason: redact.message(own.exitReason) }
        : {}),
      ...(own.output !== undefined && run.operation !== 'meta-data'
        ? { output: redact.data(own.output) }
        : {}),
      ...(errorOutput === '' ? {} : { errorOutput }),
    };
    const problem = resolved?.problem;
    const result = problem === undefined ? outcome : outcomeWithoutSecret(run, problem, outcome);
    const repetition = resolved && this.#secrets.repetitionOf(run, resolved, result);
    if (!repetition) this.#finish(entry, result);
    else {
      entry.resolved = repetition;
      this.#repeat(entry);
    }
  }

  #repeat(entry: Entry): void {
    if (entry.isCancelled) this.#finish(entry, cancelled());
    else this.#spawn(entry, remainingMs(entry));
  }

  /** A trace is for debugging, and shows the agent as other cluster managers run it. */
  #isResident(run: AgentRun): boolean {
    if (run.class !== 'ocf' || run.operation === 'meta-data' || run.attributes.trace_ra !== undefined)
      return false;
    return (
      CONCURRENT_ACTIONS.has(run.operation) || this.#options.metadata.of(run)?.holdfast?.resident === true
    );
  }

  /** Starts an agent's process after its probe, which is the only operation that a standby runs before a failover. */
  async #keepAfterProbe(run: AgentRun, file: string): Promise<void> {
    if (run.class !== 'ocf' || run.operation !== 'monitor' || this.#probed.has(file)) return;
    this.#probed.add(file);
    if (run.provider !== 'holdfast') await sleep(METADATA_DELAY_MS, undefined, { ref: false });
    await this.#options.metadata.read(run);
    if (this.#isResident(run)) this.#options.spawner.keepResident(file);
  }

  /** Starts the process that serves `probe-address` as soon as this node knows an address that may need it. */
  #prepareAddressActions(run: AgentRun): void {
    const { attributes, intervalMs } = run;
    if (intervalMs > 0 || attributes.CRM_meta_guarantee !== 'availability') return;
    const isOwn = isOwnAddressAgent(run);
    if (!isOwn && (attributes.ip ?? attributes.ipv6addr) === undefined) return;
    const file = this.#options.host.locator.ocf('holdfast', isOwn ? run.type : 'vip');
    if (file !== undefined) this.#options.spawner.keepResident(file);
  }

  /**
   * Returns true if the exit of the main process implies "not running", so that the monitor can be skipped. That holds
   * if a resident agent declares a pid file, except for a database, whose monitors publish what they find.
   */
  #exitMeansStopped(run: AgentRun): boolean {
    const metadata = this.#options.metadata.of(run);
    if (run.operation !== 'monitor' || run.intervalMs === 0 || !this.#isResident(run)) return false;
    const isMongo = run.provider === 'holdfast' && run.type === 'mongodb';
    const isDatabase = isMongo || metadata?.actions.some(({ name }) => name === 'promote');
    return !isDatabase && metadata?.holdfast?.pidFile !== undefined;
  }

  #finish(entry: Entry, outcome: Outcome): void {
    this.#running.delete(entry.run.runId);
    this.#queue.release(entry);
    this.#secrets.finished(entry.run, outcome);
    if (entry.key !== undefined) this.#cutOff.operationFinished(entry.run, outcome.rcCode);
    if (entry.key !== undefined) this.#watch?.operationFinished(withSecrets(entry), outcome, entry.mainPid);
    this.#reportResult(entry, outcome);
    this.#pump();
    if (this.#running.size === 0) this.#idle?.();
  }

  #reportResult(entry: Entry, outcome: Outcome): void {
    const queueTimeMs = Math.round(entry.startedAtMs - entry.queuedAtMs);
    this.#onResult!({ runId: entry.run.runId, queueTimeMs, ...outcome });
  }

  #logOutput(run: AgentRun, code: number | undefined, errorOutput: string): void {
    if (errorOutput === '') return;
    this.#options.logger.log({
      level: code === 0 ? 'debug' : 'info',
      event: 'agent-output',
      message: `${run.resource} ${run.operation}: ${errorOutput}`,
      fields: { resource: run.resource, operation: run.operation, runId: run.runId },
    });
  }
}

type Outcome = Omit<AgentResult, 'runId' | 'queueTimeMs'>;

/** Returns the run as the agent receives it. */
function withSecrets({ run, resolved }: Entry): AgentRun {
  return resolved ? { ...run, attributes: resolved.parameters } : run;
}

function remainingMs({ run, startedAtMs }: Entry): number {
  return Math.max(1, Math.round(run.timeoutMs - (performance.now() - startedAtMs)));
}

function cancelled(): Outcome {
  return { rcCode: OCF.error, opStatus: OP_STATUS.cancelled, execTimeMs: 0 };
}

function outcomeOf(run: AgentRun, invocation: Invocation, report: SpawnReport): Outcome {
  const { execTimeMs } = report;
  const unknown = report.unknown ? { unknown: true } : {};
  const failed = { rcCode: OCF.error, execTimeMs, ...unknown };
  if (report.timedOut) {
    const exitReason = report.exitReason ?? timeoutReason(run, report);
    return { ...failed, opStatus: OP_STATUS.timeout, exitReason };
  }
  if (report.cancelled) return { ...failed, opStatus: OP_STATUS.cancelled };
  if (report.error !== undefined) return { ...failed, ...spawnFailure(invocation, report) };
  if (report.code === undefined) {
    const exitReason = `the agent was killed by ${report.signal}`;
    return { ...failed, opStatus: OP_STATUS.error, exitReason };
  }
  return {
    rcCode: invocation.exitCode(report.code, report),
    opStatus: OP_STATUS.done,
    execTimeMs,
    ...(report.exitReason === undefined ? {} : { exitReason: report.exitReason }),
    ...(run.isWatched || STATELESS.has(run.operation) ? { output: report.stdout } : {}),
  };
}

/** Returns the line of an agent's error output that explains its failure. A monitor may log on success too. */
function errorLineOf({ operation }: AgentRun, rcCode: number, errorOutput: string): string | undefined {
  const lines = errorOutput.split('\n');
  if (operation === 'monitor') return rcCode === OCF.error ? errorLineIn(lines) : undefined;
  const hasFailed = rcCode !== OCF.ok && ['start', 'stop', 'promote', 'demote'].includes(operation);
  return hasFailed ? errorLineIn(lines, { orLast: true }) : undefined;
}

function timeoutReason(run: AgentRun, report: SpawnReport): string {
  const killSuffix = report.unknown ? '; it could not be killed' : report.killed ? '; it was killed' : '';
  return `${run.operation} did not finish within ${run.timeoutMs} ms${killSuffix}`;
}

type SpawnFailure = Pick<Outcome, 'rcCode' | 'opStatus' | 'exitReason' | 'notExecuted'>;

function spawnFailure({ file, env }: Invocation, report: SpawnReport): SpawnFailure {
  switch (report.error) {
    case 'SPAWNER_LOST':
      return {
        rcCode: OCF.error,
        opStatus: OP_STATUS.error,
        ...(report.exitReason === undefined ? {} : { exitReason: report.exitReason }),
      };
    case 'ENOENT':
      return {
        rcCode: OCF.notInstalled,
        opStatus: OP_STATUS.notInstalled,
        exitReason: `${file} or its interpreter is missing`,
        notExecuted: true,
      };
    case 'EACCES':
      return {
        rcCode: OCF.insufficientPrivileges,
        opStatus: OP_STATUS.error,
        exitReason: `cannot execute ${file}: permission denied`,
        notExecuted: true,
      };
    case 'E2BIG':
      return {
        rcCode: OCF.notConfigured,
        opStatus: OP_STATUS.error,
        exitReason: tooLongReason(env),
        notExecuted: true,
      };
    default:
      return {
        rcCode: OCF.error,
        opStatus: OP_STATUS.error,
        exitReason: `cannot execute ${file}: ${report.error}`,
      };
  }
}

/** Longest `NAME=VALUE` that Linux accepts: MAX_ARG_STRLEN of execve(2) minus the terminating NUL. */
const LONGEST_VARIABLE_BYTES = 131_071;

/** Explains an E2BIG error, naming the oversized parameter if there is one. */
function tooLongReason(env: Readonly<Record<string, string>>): string {
  for (const [name, value] of Object.entries(env)) {
    const bytes = Buffer.byteLength(`${name}=${value}`);
    if (bytes <= LONGEST_VARIABLE_BYTES) continue;
    const parameter = name.replace(/^OCF_RESKEY_/, '');
    const longest = LONGEST_VARIABLE_BYTES - Buffer.byteLength(`${name}=`);
    return `parameter ${parameter} is too long: ${Buffer.byteLength(value)} bytes (the system limit is ${longest})`;
  }
  return 'the total size of the parameters exceeds the system limit';
}
