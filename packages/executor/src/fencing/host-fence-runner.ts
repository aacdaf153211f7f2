import { join } from 'node:path';
import { parseAgentMetadata } from '@holdfast/formats';
import { assert, type FenceResult, type FenceRun, type FenceRunner, type Logger } from '@holdfast/ports';
import { isExecutable } from '../agents/agent-locator.ts';
import type { SpawnReport } from '../spawner/spawn-protocol.ts';
import type { SpawnerClient } from '../spawner/spawner-client.ts';
import { type FenceAgentFacts, factsOf, listsTarget } from './agent-facts.ts';
import { fenceInput } from './fence-input.ts';

export interface HostFenceRunnerOptions {
  readonly spawner: SpawnerClient;
  readonly logger: Logger;
  /** Directories searched for fence agents, in order. @default /usr/sbin, /usr/local/sbin */
  readonly folders?: readonly string[];
  /** Delay from SIGTERM to SIGKILL. @default 1000 */
  readonly graceMs?: number;
  /** Time after SIGKILL until a run is abandoned. @default 3000 */
  readonly killWaitMs?: number;
}

interface Entry {
  readonly run: FenceRun;
  readonly startedAtMs: number;
  spawnId: number | undefined;
  cancelled: boolean;
  /** Number of attempts at the action so far. */
  runs: number;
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

/** Arguments and stdin of one call to a fence agent. */
interface Question {
  readonly args: readonly string[];
  readonly input: string;
}

/** Tried first, because an agent that starts slowly may handle this form without fully starting. */
const ASK_BY_ARGUMENT: Question = { args: ['-o', 'metadata'], input: '' };
const ASK_BY_INPUT: Question = { args: [], input: 'action=metadata\n' };

/** Runs fence agents as local processes. Each run gets exactly one result, and a timeout is a failure. */
export class HostFenceRunner implements FenceRunner {
  readonly #options: HostFenceRunnerOptions;
  readonly #running = new Map<number, Entry>();
  /** Cached capabilities by agent path. Failures are not cached, so a repaired agent is queried again. */
  readonly #facts = new Map<string, FenceAgentFacts>();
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
    assert(this.#onResult !== undefined, 'the fence runner is started before it runs agents');
    const entry: Entry = {
      run,
      startedAtMs: performance.now(),
      spawnId: undefined,
      cancelled: false,
      runs: 0,
    };
    this.#running.set(run.runId, entry);
    const file = this.#find(run.agent);
    if (file === undefined) {
      setImmediate(() =>
        this.#end(entry, { timedOut: false, output: '', reason: `there is no agent ${run.agent}` }),
      );
      return;
    }
    const known = this.#facts.get(file);
    const needsFacts =
      run.target !== undefined && (run.targetArgument === undefined || run.targetCheck !== undefined);
    if (!needsFacts) this.#act(entry, file, givenArguments(run));
    else if (known !== undefined) this.#check(entry, file, known);
    else this.#learn(entry, file);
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
    const folders = this.#options.folders ?? ['/usr/sbin', '/usr/local/sbin'];
    return folders.map((folder) => join(folder, agent)).find(isExecutable);
  }

  /** Fetches the agent's metadata to find its target parameters and actions, then runs the action. */
  #learn(entry: Entry, file: string): void {
    const timeoutMs = () => Math.min(METADATA_TIMEOUT_MS, remainingMs(entry));
    entry.spawnId = this.#askMetadata(file, timeoutMs(), ASK_BY_ARGUMENT, (first) => {
      const facts = this.#learned(file, first);
      if (facts !== undefined || first.timedOut || entry.cancelled) {
        this.#actAsLearned(entry, file, { facts, report: first });
        return;
      }
      entry.spawnId = this.#askMetadata(file, timeoutMs(), ASK_BY_INPUT, (second) => {
        this.#actAsLearned(entry, file, { facts: this.#learned(file, second), report: second });
      });
    });
  }

  #actAsLearned(
    entry: Entry,
    file: string,
    answer: { facts: FenceAgentFacts | undefined; report: SpawnReport },
  ): void {
    const { facts, report } = answer;
    if (facts !== undefined) {
      this.#check(entry, file, facts);
      return;
    }
    const reason = `no usable metadata: ${describe(report)}`;
    this.#end(entry, { timedOut: report.timedOut === true, output: report.stderr, reason });
  }

  #askMetadata(
    file: string,
    timeoutMs: number,
    question: Question,
    onDone: (report: SpawnReport) => void,
  ): number {
    return this.#spawn({ file, timeoutMs, ...question }, onDone);
  }

  #learned(file: string, report: SpawnReport): FenceAgentFacts | undefined {
    const parsed = report.code === 0 ? parseAgentMetadata(report.stdout) : undefined;
    if (!parsed?.ok) return undefined;
    const facts = factsOf(parsed.metadata);
    this.#facts.set(file, facts);
    return facts;
  }

  /** Runs the action, first checking that the agent knows the target if the configuration does not list it. */
  #check(entry: Entry, file: string, facts: FenceAgentFacts): void {
    const { run } = entry;
    const targetArguments = run.targetArgument === undefined ? facts.targetArguments : givenArguments(run);
    if (run.targetCheck === undefined) {
      this.#act(entry, file, targetArguments);
    } else if (run.targetCheck === 'list' && !facts.lists) {
      const reason = `${run.agent} cannot list its targets and no pcmk_host_list names this one`;
      setImmediate(() => this.#end(entry, { timedOut: false, output: '', reason }));
    } else {
      const question = {
        action: run.checkAction ?? run.targetCheck,
        names: run.targetCheck === 'list' ? [] : targetArguments,
      };
      this.#ask(entry, file, question, (report) => {
        const reason = targetProblem(run, report);
        if (reason === undefined) this.#act(entry, file, targetArguments);
        else this.#end(entry, { timedOut: report.timedOut === true, output: report.stderr, reason });
      });
    }
  }

  /** Prefetches the metadata of a device monitored on this node, so that fencing does not wait for it. */
  #learnAhead(file: string): void {
    if (this.#facts.has(file)) return;
    this.#askMetadata(file, METADATA_TIMEOUT_MS, ASK_BY_ARGUMENT, (report) => this.#learned(file, report));
  }

  #act(entry: Entry, file: string, names: readonly string[]): void {
    entry.runs++;
    const { action, attempts = 1 } = entry.run;
    this.#ask(entry, file, { action, names }, (report) => {
      // Many devices allow only one session at a time and briefly refuse others, so retry.
      const again = entry.runs < attempts && report.code !== 0 && !report.timedOut && !report.cancelled;
      if (again && remainingMs(entry) > RETRY_MS) {
        setTimeout(() => this.#act(entry, file, names), RETRY_MS);
        return;
      }
      this.#end(entry, resultOf(report));
      if (action === 'monitor' && report.code === 0) this.#learnAhead(file);
    });
  }

  /** Runs the agent with the device's options and an action, passing the target as the parameters `names`. */
  #ask(
    entry: Entry,
    file: string,
    { action, names }: { action: string; names: readonly string[] },
    onDone: (report: SpawnReport) => void,
  ): void {
    if (entry.cancelled) {
      this.#end(entry, { timedOut: false, output: '', reason: 'cancelled' });
      return;
    }
    const input = fenceInput({ ...entry.run, action }, names);
    if (typeof input !== 'string') {
      setImmediate(() => this.#end(entry, { timedOut: false, output: '', reason: input.refused }));
      return;
    }
    const timeoutMs = remainingMs(entry);
    entry.spawnId = this.#spawn({ file, args: [], input, timeoutMs }, onDone);
  }

  #spawn(
    program: Question & { file: string; timeoutMs: number },
    onDone: (report: SpawnReport) => void,
  ): number {
    const { graceMs = 1000, killWaitMs = 3000 } = this.#options;
    const run = { ...program, env: ENVIRONMENT, graceMs, killWaitMs, maxOutputBytes: OUTPUT_MAX_BYTES };
    return this.#options.spawner.run(run, onDone);
  }

  #end(entry: Entry, result: Omit<FenceResult, 'runId' | 'execTimeMs'>): void {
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

/** Returns the time left of the run's timeout, which all its steps share. */
function remainingMs(entry: Entry): number {
  return Math.max(1, Math.round(entry.run.timeoutMs - (performance.now() - entry.startedAtMs)));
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
function targetProblem({ targetCheck, target = '' }: FenceRun, report: SpawnReport): string | undefined {
  const { code, timedOut, stdout } = report;
  if (timedOut || report.cancelled) return describe(report);
  if (targetCheck === 'status')
    return code === STATUS_ON || code === STATUS_OFF ? undefined : `its status: ${describe(report)}`;
  if (code !== 0) return `its list of targets: ${describe(report)}`;
  return listsTarget(stdout, target) ? undefined : `the agent does not list ${target} among its targets`;
}

function resultOf(report: SpawnReport): Omit<FenceResult, 'runId' | 'execTimeMs'> {
  const clean = report.code !== undefined && !report.timedOut && !report.cancelled;
  // On success keep warnings out of the list or metadata. On failure all output may be useful.
  const texts = clean && report.code === 0 ? [report.stdout] : [report.stdout, report.stderr];
  const output = texts.filter((text) => text !== '').join('\n');
  return {
    ...(clean ? { rcCode: report.code } : {}),
    timedOut: report.timedOut === true,
    output,
    ...(report.code === 0 && clean ? {} : { reason: describe(report) }),
  };
}

function describe(report: SpawnReport): string {
  if (report.timedOut) return report.unknown ? 'timed out and could not be killed' : 'timed out';
  if (report.cancelled) return 'cancelled';
  if (report.error !== undefined) return report.exitReason ?? report.error;
  if (report.signal !== undefined) return `ended by ${report.signal}`;
  // Some agents print errors to stderr, others to stdout.
  const lastLine = (report.stderr.trim() || report.stdout.trim()).split('\n').at(-1);
  return lastLine ? `exit code ${report.code}: ${lastLine}` : `exit code ${report.code}`;
}
