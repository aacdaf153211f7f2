import { type ChildProcess, spawn } from 'node:child_process';
import { PRESTART_ACTION, type PrestartedAction } from '@holdfast/model';
import { fileVersion } from './hosted-agents.ts';
import { OPERATION_MARK, prestartMark, type SpawnRequest } from './spawn-protocol.ts';

/** After a crash one node runs a monitor and a demotion in a row, and a recurring monitor may just have taken one. */
const POOL_SIZE = 3;
/** Processes are replaced only after a pause, so that their start does not compete with a failover. Milliseconds. */
const REFILL_MS = 700;
/** Processes of an agent that is no longer used are ended. Monitors are rarely further apart. Milliseconds. */
const IDLE_MS = 5 * 60_000;

interface Pool {
  readonly version: string;
  /** The value is true once the process has loaded the agent. */
  readonly waiting: Map<ChildProcess, boolean>;
  readonly refill: NodeJS.Timeout;
  readonly idle: NodeJS.Timeout;
}

/**
 * Keeps processes of agents that have loaded their code and wait for an action. Each runs one action and exits, so it
 * is supervised like any other operation. A waiting process exits when its input ends, as it does with the spawner.
 */
export class PrestartedAgents {
  readonly #baseEnvironment: Readonly<Record<string, string>>;
  readonly #pools = new Map<string, Pool>();

  constructor(baseEnvironment: Readonly<Record<string, string>>) {
    this.#baseEnvironment = baseEnvironment;
  }

  /** Hands over a waiting process of the request's agent. Undefined if none is ready. */
  take({ file, mark }: SpawnRequest): ChildProcess | undefined {
    const version = fileVersion(file);
    // An upgraded agent must not run its old code.
    if (this.#pools.get(file)?.version !== version) this.#close(file);
    const pool = this.#pools.get(file) ?? this.#open(file, version, prestartMark(mark));
    pool.refill.refresh();
    pool.idle.refresh();
    const [child] = [...pool.waiting].find(([, isReady]) => isReady) ?? [];
    if (child) pool.waiting.delete(child);
    return child;
  }

  /** Runs an action that nobody waits for or supervises, like one that an agent puts in the background itself. */
  runInBackground(request: SpawnRequest): void {
    const child = this.take(request) ?? this.#start(request.file, prestartMark(request.mark));
    child?.stdout?.resume();
    child?.stderr?.resume();
    child?.stdin?.on('error', () => {}).end(actionInput(request));
  }

  #open(file: string, version: string, mark: string): Pool {
    const waiting = new Map<ChildProcess, boolean>();
    const fill = () => {
      for (let count = waiting.size; count < POOL_SIZE; count++) {
        const child = this.#start(file, mark);
        if (!child?.stdout) return;
        waiting.set(child, false);
        const drop = () => waiting.delete(child);
        child.on('error', drop).on('exit', drop);
        child.stdout.once('data', () => waiting.has(child) && waiting.set(child, true));
      }
    };
    const pool = {
      version,
      waiting,
      refill: setTimeout(fill, REFILL_MS),
      idle: setTimeout(() => this.#close(file), IDLE_MS),
    };
    this.#pools.set(file, pool);
    return pool;
  }

  /** Undefined: the node has no memory or descriptors for it. */
  #start(file: string, mark: string): ChildProcess | undefined {
    try {
      const env = { ...this.#baseEnvironment, [OPERATION_MARK]: mark };
      return spawn(file, [PRESTART_ACTION], { detached: true, env, cwd: '/' }).on('error', () => {});
    } catch {
      return undefined;
    }
  }

  #close(file: string): void {
    const pool = this.#pools.get(file);
    if (!pool) return;
    this.#pools.delete(file);
    clearTimeout(pool.refill);
    clearTimeout(pool.idle);
    for (const child of pool.waiting.keys()) child.kill('SIGKILL');
  }
}

/** The standard input that makes a prestarted process run a request. */
export function actionInput({ args, env, mark }: SpawnRequest): string {
  const action: PrestartedAction = { action: args[0] ?? '', environment: { ...env, [OPERATION_MARK]: mark } };
  return JSON.stringify(action);
}
